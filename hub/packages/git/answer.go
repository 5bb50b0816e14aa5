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
	// maxAnswer bounds what a server says beside packs, in bytes: its branches and tags, and errors. The library has all of it in memory.
	maxAnswer = 64 << 20
	// maxPack bounds a pack, in bytes. Before that, limitSize says what to do about a repository that is too large.
	maxPack = 2 * maxCopy
	// maxMessage bounds the server's messages in an error, in bytes.
	maxMessage = 2 << 10
)

// The library has one client for each protocol, for all who use it.
func init() {
	bounded := githttp.NewClient(&http.Client{Transport: bounded{}})
	client.InstallProtocol("http", bounded)
	client.InstallProtocol("https", bounded)
	client.InstallProtocol("ssh", sshTransport{})
	// Azure DevOps requires multi_ack, which the library hides by default. It sends all it has in one round, so it only needs to skip the extra ACKs.
	transport.UnsupportedCapabilities = []capability.Capability{capability.ThinPack}
}

// bounded ends answers that are too long, and trusts the CA of the repository that is called.
type bounded struct{}

// RoundTrip implements http.RoundTripper.
func (bounded) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := outbound.Check(request); err != nil {
		return nil, err
	}
	next, limit := http.DefaultTransport, int64(maxAnswer)
	if remote := called(request.Context()); remote != nil {
		next, limit = remote.http, remote.all.maxAnswer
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

func (l *limitedReader) Read(part []byte) (int, error) {
	if l.read > l.limit {
		return 0, fmt.Errorf("the server's response is larger than %d MiB: delete unused branches and tags, or put the packages into a repository of their own", l.limit>>20)
	}
	n, err := l.ReadCloser.Read(part)
	l.read += int64(n)
	return n, err
}

// messages keeps the beginning of what a server writes for people, such as the output of its hooks.
type messages struct {
	mutex sync.Mutex
	text  []byte
}

func (m *messages) Write(part []byte) (int, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.text = append(m.text, part[:min(len(part), maxMessage-len(m.text))]...)
	return len(part), nil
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

// withBody adds the body of an HTTP error, which the library drops. Only a server that has answered as a git server gets a POST, so this does not
// reveal the pages of other services that the hub can reach.
func withBody(err error) error {
	unexpected, failed := (*plumbing.UnexpectedError)(nil), (*githttp.Err)(nil)
	if errors.As(err, &unexpected) && errors.As(unexpected.Err, &failed) && failed.Response.Request.Method == http.MethodPost {
		return withMessage(err, failed.Reason)
	}
	return err
}
