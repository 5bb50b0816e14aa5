package git

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"unicode"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/client"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
)

const (
	// maxResponse bounds responses other than packs, such as reference lists and errors, in bytes. go-git holds them in
	// memory.
	maxResponse = 64 << 20
	// maxPack bounds a pack, in bytes. It is a backstop: limitSize normally triggers first, with an actionable error.
	maxPack = 2 * maxCloneSize
	// maxMessage bounds the server's messages in an error, in bytes.
	maxMessage = 2 << 10
)

// go-git has one global client per protocol.
func init() {
	bounded := githttp.NewClient(&http.Client{Transport: boundedTransport{}})
	client.InstallProtocol("http", bounded)
	client.InstallProtocol("https", bounded)
	client.InstallProtocol("ssh", sshTransport{})
	// Azure DevOps requires multi_ack, which go-git hides by default. It sends all it has in one round, so it only needs to skip the extra ACKs.
	transport.UnsupportedCapabilities = []capability.Capability{capability.ThinPack}
}

// boundedTransport limits response sizes, and uses the transport of the Remote in the context, which trusts its CA.
type boundedTransport struct{}

// RoundTrip implements http.RoundTripper.
func (boundedTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := outbound.Check(request); err != nil {
		return nil, err
	}
	next, limit := http.DefaultTransport, int64(maxResponse)
	if remote := remoteFromContext(request.Context()); remote != nil {
		next, limit = remote.http, remote.pool.maxResponse
	}
	response, err := next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK && strings.HasSuffix(request.URL.Path, "/git-upload-pack") {
		limit = maxPack
	}
	response.Body = &limitedReader{ReadCloser: response.Body, limit: limit}
	return response, nil
}

// limitedReader fails once more than limit bytes were read.
type limitedReader struct {
	io.ReadCloser
	limit, read int64
}

func (l *limitedReader) Read(buf []byte) (int, error) {
	if l.read > l.limit {
		return 0, fmt.Errorf("the server's response is larger than %d MiB: delete unused branches and tags, or put the packages into a repository of their own", l.limit>>20)
	}
	n, err := l.ReadCloser.Read(buf)
	l.read += int64(n)
	return n, err
}

// messages buffers the start of a server's human-readable output, such as hook messages.
type messages struct {
	mutex sync.Mutex
	text  []byte
}

func (m *messages) Write(buf []byte) (int, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.text = append(m.text, buf[:min(len(buf), maxMessage-len(m.text))]...)
	return len(buf), nil
}

func (m *messages) String() string {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return string(m.text)
}

// addTo appends the messages to an error.
func (m *messages) addTo(err error) error { return withMessage(err, m.String()) }

// withMessage appends a server's text to an error, as one line without control characters.
func withMessage(err error, text string) error {
	text = strings.ToValidUTF8(text[:min(len(text), maxMessage)], "")
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	if err == nil || len(words) == 0 {
		return err
	}
	return fmt.Errorf("%w; the server says: %s", err, strings.Join(words, " "))
}

// withBody adds the body of an HTTP error, which go-git drops. Only a server that has answered as a git server gets a POST, so this does not
// reveal the pages of other services that the hub can reach.
func withBody(err error) error {
	unexpected, httpErr := (*plumbing.UnexpectedError)(nil), (*githttp.Err)(nil)
	if errors.As(err, &unexpected) && errors.As(unexpected.Err, &httpErr) && httpErr.Response.Request.Method == http.MethodPost {
		return withMessage(err, httpErr.Reason)
	}
	return err
}
