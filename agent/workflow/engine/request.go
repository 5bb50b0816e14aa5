package engine

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubevela/workflow/pkg/cue/model"
	wfhttp "github.com/kubevela/workflow/pkg/providers/http"
	"github.com/kubevela/workflow/pkg/providers/legacy/http/ratelimiter"
	providertypes "github.com/kubevela/workflow/pkg/providers/types"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/outbound"
	"wheelwright.dev/wheelwright/agent/workflow"
)

const (
	// maxBody limits the size of a response, in bytes.
	maxBody = 1 << 20
	// defaultTimeout matches kubevela/workflow.
	defaultTimeout = 3 * time.Second
	// maxRates is the number of URLs that the rate limiter tracks, as in kubevela/workflow.
	maxRates = 128
)

var rates = ratelimiter.NewRateLimiter(maxRates)

// do overrides the upstream HTTP function, which limits neither destination, duration nor response size.
func do(ctx context.Context, params *wfhttp.DoParams) (*wfhttp.DoReturns, error) {
	response, err := request(ctx, params.Params, params.RuntimeParams)
	if err != nil {
		return nil, err
	}
	return &wfhttp.DoReturns{Returns: *response}, nil
}

func legacyDo(ctx context.Context, params *providertypes.LegacyParams[wfhttp.RequestVars]) (*wfhttp.ResponseVars, error) {
	return request(ctx, params.Params, params.RuntimeParams)
}

// request sends an HTTP request within the step's time budget.
func request(ctx context.Context, vars wfhttp.RequestVars, runtime providertypes.RuntimeParams) (*wfhttp.ResponseVars, error) {
	if vars.Request == nil {
		vars.Request = &wfhttp.Request{}
	}
	timeout := defaultTimeout
	if vars.Request.Timeout != "" {
		var err error
		if timeout, err = time.ParseDuration(vars.Request.Timeout); err != nil {
			return nil, failed(workflow.ReasonInput, "its timeout is not a duration such as 5s: %w", err)
		}
	}
	if err := checkRate(vars); err != nil {
		return nil, err
	}
	req, err := newRequest(ctx, vars)
	if err != nil {
		return nil, err
	}
	options, err := requestOptions(ctx, vars.TLSConfig, runtime)
	if err != nil {
		return nil, err
	}
	httpClient, err := outbound.NewClient(options)
	if err != nil {
		return nil, err
	}
	httpClient.Timeout = timeout
	var sent atomic.Bool
	req = req.WithContext(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		WroteRequest: func(written httptrace.WroteRequestInfo) { sent.Store(written.Err == nil) },
	}))
	response, err := httpClient.Do(req)
	if err != nil && sent.Load() && !isRepeatable(req.Method) {
		return nil, failed(workflow.ReasonOutput, "the request got no response, and is not safe to repeat: %w", err)
	}
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := outbound.ReadAll(response.Body, maxBody)
	if err != nil {
		return nil, failed(workflow.ReasonOutput, "reading the response from %s: %w", req.URL.Host, err)
	}
	return &wfhttp.ResponseVars{Body: string(body), Header: response.Header, Trailer: response.Trailer, StatusCode: response.StatusCode}, nil
}

// isRepeatable reports whether method is a safe HTTP method.
func isRepeatable(method string) bool {
	return slices.Contains([]string{"", "GET", "HEAD", "OPTIONS", "TRACE"}, method)
}

func newRequest(ctx context.Context, vars wfhttp.RequestVars) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, vars.Method, vars.URL, strings.NewReader(vars.Request.Body))
	if err != nil {
		return nil, err
	}
	for name, value := range vars.Request.Header {
		req.Header.Add(name, value)
	}
	if len(req.Header) == 0 {
		req.Header.Set("Content-Type", "application/json")
	}
	req.Trailer = http.Header{}
	for name, value := range vars.Request.Trailer {
		req.Trailer.Add(name, value)
	}
	return req, nil
}

func checkRate(vars wfhttp.RequestVars) error {
	limit := vars.Request.RateLimiter
	if limit == nil {
		return nil
	}
	period, err := time.ParseDuration(limit.Period)
	if err != nil {
		return failed(workflow.ReasonInput, "the period of its rate is not a duration such as 1m: %w", err)
	}
	address, _, _ := strings.Cut(vars.URL, "?")
	if !rates.Allow(vars.Method+"-"+address, limit.Limit, period) {
		return fmt.Errorf("more than %d requests in %s are not allowed by its rate", limit.Limit, period)
	}
	return nil
}

// anyScheme allows plain HTTP, since templates choose the URL anyway.
var anyScheme = outbound.Options{PlainHTTP: func(string) bool { return true }}

// requestOptions returns the client options, with the certificates from the Secret in config, if any.
func requestOptions(ctx context.Context, config *wfhttp.TLSConfig, runtime providertypes.RuntimeParams) (outbound.Options, error) {
	options := anyScheme
	if config == nil {
		return options, nil
	}
	key := client.ObjectKey{Namespace: config.Namespace, Name: config.Secret}
	if key.Namespace == "" {
		key.Namespace = fmt.Sprint(runtime.ProcessContext.GetData(model.ContextNamespace))
	}
	secret := &corev1.Secret{}
	if err := runtime.KubeClient.Get(ctx, key, secret); err != nil {
		return options, fmt.Errorf("reading the Secret of its tls_config: %w", err)
	}
	options.CA = pemOf(secret.Data["ca.crt"])
	if certificate := secret.Data["client.crt"]; len(certificate) > 0 {
		pair, err := tls.X509KeyPair(pemOf(certificate), pemOf(secret.Data["client.key"]))
		if err != nil {
			return options, fmt.Errorf("reading the client certificate in Secret %s: %w", key, err)
		}
		options.Certificates = []tls.Certificate{pair}
	}
	return options, nil
}

// metricsTransport applies the same restrictions to Prometheus queries.
type metricsTransport struct{}

func (metricsTransport) RoundTrip(query *http.Request) (*http.Response, error) {
	httpClient, err := outbound.NewClient(anyScheme)
	if err != nil {
		return nil, err
	}
	response, err := httpClient.Transport.RoundTrip(query)
	if err != nil {
		return nil, err
	}
	response.Body = http.MaxBytesReader(nil, response.Body, maxBody)
	return response, nil
}

// pemOf accepts plain PEM, and the base64-encoded PEM that kubevela/workflow expects.
func pemOf(data []byte) []byte {
	if decoded, err := base64.StdEncoding.DecodeString(string(data)); err == nil {
		return decoded
	}
	return data
}
