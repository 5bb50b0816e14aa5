package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"time"

	"wheelwright.dev/wheelwright/agent/background"
	"wheelwright.dev/wheelwright/agent/outbound"
	"wheelwright.dev/wheelwright/agent/workflow"
)

// Name is the action's name in `#do`.
const Name = "notify"

// IdempotencyKey is the header whose value is the same for all attempts of a step.
const IdempotencyKey = "Idempotency-Key"

const (
	maxBody     = 64 << 10
	maxResponse = 4 << 10
	timeout     = 10 * time.Second
	// defaultURLKey is the Secret key used if urlSecretRef specifies none.
	defaultURLKey = "url"
)

// Options are set by the agent's operator.
type Options struct {
	// DefaultURL is used if a step has no URL. Without it, such a step succeeds without sending anything.
	DefaultURL string
	// AllowLinkLocal lets steps reach link-local addresses, such as those of cloud metadata services.
	AllowLinkLocal bool
}

// Notifier implements the notify action.
type Notifier struct {
	options Options
	pool    *background.Pool
}

// New returns a Notifier that sends on the pool's goroutines.
func New(pool *background.Pool, options Options) *Notifier {
	return &Notifier{options: options, pool: pool}
}

// Actions returns the actions to register in engine.Options.
func (n *Notifier) Actions() map[string]workflow.Action {
	return map[string]workflow.Action{Name: n.notify}
}

// notify sends one request per attempt. The workflow engine handles retries and backoff.
func (n *Notifier) notify(ctx context.Context, request workflow.Request) (workflow.Outcome, error) {
	parameters, err := decode(request.Parameters)
	if err != nil {
		return workflow.Outcome{}, &workflow.FailureError{Err: err}
	}
	body, err := parameters.body(request.Identity)
	if err != nil {
		return workflow.Outcome{}, &workflow.FailureError{Err: err}
	}
	if parameters.URL == "" && parameters.URLSecretRef == nil && n.options.DefaultURL == "" {
		return workflow.Outcome{
			Progress: workflow.Progress{Done: true, Message: "no notification was sent: neither the step nor the agent has a URL"},
			Returns:  map[string]any{"delivered": false, "status": 0, "response": ""},
		}, nil
	}
	return n.pool.Advance(background.Work{
		Identity: request.Identity, Name: Name, Limit: 2 * timeout,
		Do: func(ctx context.Context) (map[string]any, error) {
			target, err := n.target(ctx, request, parameters)
			if err != nil {
				return nil, err
			}
			return n.send(ctx, request.Identity, target, parameters.Headers, body)
		},
	})
}

// send makes one request. Its errors never include the URL, which may be secret.
func (n *Notifier) send(
	ctx context.Context, identity workflow.Identity, target string, headers map[string]string, body []byte,
) (map[string]any, error) {
	policy := outbound.Options{PlainHTTP: anyHost, LinkLocal: n.options.AllowLinkLocal}
	client, err := outbound.NewClient(policy)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(body))
	if err != nil {
		return nil, &workflow.FailureError{Err: errors.New("the URL is invalid: use one such as https://host/path")}
	}
	if err := policy.CheckURL(request.URL); err != nil {
		return nil, &workflow.FailureError{Err: fmt.Errorf("the URL cannot be used: %w", err)}
	}
	request.Header.Set("Content-Type", "application/json")
	for name, value := range headers {
		request.Header.Set(name, value)
	}
	request.Header.Set(IdempotencyKey, identity.Hash())
	response, err := client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("the receiver cannot be reached: %w", withoutURL(err))
	}
	defer response.Body.Close()
	responseBody, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return nil, fmt.Errorf("the receiver's response was truncated: %w", withoutURL(err))
	}
	return classifyResponse(response.StatusCode, string(responseBody))
}

func anyHost(string) bool { return true }

// classifyResponse converts a response into a result, a retryable error or a terminal failure.
func classifyResponse(status int, responseBody string) (map[string]any, error) {
	switch {
	case status >= 200 && status < 300:
		return map[string]any{"delivered": true, "status": status, "response": responseBody}, nil
	case status >= 500, status == http.StatusRequestTimeout, status == http.StatusTooEarly, status == http.StatusTooManyRequests:
		return nil, fmt.Errorf("the receiver answered %d %s", status, http.StatusText(status))
	}
	return nil, &workflow.FailureError{Err: fmt.Errorf("the receiver answered %d %s", status, http.StatusText(status))}
}

// withoutURL strips the url.Error wrappers, which include the URL.
func withoutURL(err error) error {
	for wrapped := (*url.Error)(nil); errors.As(err, &wrapped); {
		err = wrapped.Err
	}
	return err
}

// body returns the request body: the standard fields, overridden by the step's own.
func (p *parameters) body(identity workflow.Identity) ([]byte, error) {
	content := map[string]any{
		"component": identity.Component.Name, "namespace": identity.Component.Namespace, "event": p.Event,
		"message": p.Message, "step": identity.Step, "identity": identity.Hash(), "time": time.Now().UTC().Format(time.RFC3339),
	}
	maps.Copy(content, p.Body)
	encoded, err := json.Marshal(content)
	if err != nil {
		return nil, fmt.Errorf("its body cannot be encoded: %w", err)
	}
	if len(encoded) > maxBody {
		return nil, fmt.Errorf("its body has %d bytes; at most %d are sent", len(encoded), maxBody)
	}
	return encoded, nil
}
