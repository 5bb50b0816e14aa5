package githost

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
	"wheelwright.dev/wheelwright/internal/platform/version"
)

const (
	requestTimeout = 20 * time.Second
	maxResponse    = 1 << 20
	maxMessage     = 300
	maxRedirects   = 3
)

// api is the REST API of one server, as one account uses it.
type api struct {
	root  *url.URL
	http  *http.Client
	limit *limit
}

// newAPI applies the rules for outbound requests. ca has PEM certificates that are trusted too, and insecure allows plain HTTP.
func newAPI(root *url.URL, ca string, insecure bool, limit *limit) (*api, error) {
	if root.Scheme == "http" && !insecure {
		return nil, fmt.Errorf("the API at %s has no TLS: use https", root)
	}
	client, err := outbound.NewClient(outbound.Options{CA: []byte(ca), PlainHTTP: func(string) bool { return insecure }})
	if err != nil {
		return nil, fmt.Errorf("reading ca.crt of the Secret: %w", err)
	}
	client.Timeout, client.CheckRedirect = requestTimeout, checkRedirect
	return &api{root: root, http: client, limit: limit}, nil
}

// checkRedirect follows a renamed repository. It refuses other servers, which must not see the token, and redirects that turn a POST into a
// GET, which would look like a success.
func checkRedirect(request *http.Request, via []*http.Request) error {
	if len(via) > maxRedirects || !isSameServer(request.URL, via[0].URL) || request.Method != via[0].Method {
		return http.ErrUseLastResponse
	}
	return nil
}

// authorization is an Authorization header value and the secret that it contains.
type authorization struct{ header, secret string }

func bearer(token string) authorization {
	return authorization{header: "Bearer " + token, secret: token}
}

// responseError is an unsuccessful response.
type responseError struct {
	code    int
	message string
}

func (e *responseError) Error() string {
	return strings.TrimSuffix(fmt.Sprintf("%d %s: %s", e.code, http.StatusText(e.code), e.message), ": ")
}

// codeOf returns the HTTP status of an error, or 0.
func codeOf(err error) int {
	if target := (*responseError)(nil); errors.As(err, &target) {
		return target.code
	}
	return 0
}

// call sends JSON, or a GET if body is nil, and decodes the response. path must be escaped.
func call[Request, Response any](ctx context.Context, a *api, auth authorization, path string, body *Request) (*Response, error) {
	method, encoded := http.MethodGet, []byte(nil)
	if body != nil {
		var err error
		if encoded, err = json.Marshal(body); err != nil {
			return nil, fmt.Errorf("encoding a request: %w", err)
		}
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, a.root.String()+path, bytes.NewReader(encoded))
	if err != nil {
		return nil, err
	}
	request.Header = http.Header{
		"Authorization": {auth.header}, "Accept": {"application/json"}, "Content-Type": {"application/json"}, "User-Agent": {"wheelwright/" + version.Version},
	}
	text, err := a.send(request, auth.secret)
	if err != nil {
		return nil, err
	}
	decoded := new(Response)
	if err := json.Unmarshal(text, decoded); err != nil {
		return nil, fmt.Errorf("the response of %s does not come from a git host API: check the provider and the address of the API", a.root)
	}
	return decoded, nil
}

// send returns the body of a successful response.
func (a *api) send(request *http.Request, secret string) ([]byte, error) {
	if err := a.limit.wait(request.Context()); err != nil {
		return nil, err
	}
	response, err := a.http.Do(request)
	if err != nil {
		err = fmt.Errorf("calling %s: %w", a.root, withoutURL(err))
		if request.Context().Err() == nil {
			a.limit.markUnreachable(err)
		}
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := outbound.ReadAll(response.Body, maxResponse)
	if err != nil {
		return nil, fmt.Errorf("reading the response of %s: %w", a.root, err)
	}
	var failure *responseError
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusCreated {
		failure = &responseError{code: response.StatusCode, message: messageOf(text, secret)}
	}
	if limited := a.limit.observeResponse(a.root.Host, response.Header, failure); failure != nil && limited != nil {
		return nil, limited
	} else if failure != nil {
		return nil, failure
	}
	return text, nil
}

// withoutURL removes the URL from the error of an http.Client, which differs for each commit.
func withoutURL(err error) error {
	if target := (*url.Error)(nil); errors.As(err, &target) {
		return target.Err
	}
	return err
}

// messageOf returns the explanation in the JSON of an error, as one short line. Any other body is left out, so that a Space cannot read the
// pages of other services that the hub can reach. Some servers quote the token.
func messageOf(body []byte, secret string) string {
	var failure struct{ Message, Error json.RawMessage }
	if json.Unmarshal(body, &failure) != nil {
		return ""
	}
	raw := failure.Message
	if raw == nil {
		raw = failure.Error
	}
	var text string
	if json.Unmarshal(raw, &text) != nil { // GitLab lists the errors of each field
		text = string(raw)
	}
	words := strings.FieldsFunc(strings.ReplaceAll(text, secret, "***"), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	return fmt.Sprintf("%.*s", maxMessage, strings.Join(words, " "))
}
