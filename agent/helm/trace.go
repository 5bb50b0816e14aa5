package helm

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/agent/internal/immutable"
)

const (
	// maxDenials bounds the requests, including bodies, that are kept per attempt.
	maxDenials = 16
	// maxRetryAfter bounds the time that a server can ask for. Docker Hub counts pulls over six hours.
	maxRetryAfter = 6 * time.Hour
)

// trace records the failures of one attempt at a step. It inspects HTTP responses, because Helm flattens most errors to
// text.
type trace struct {
	mutex   sync.Mutex
	denials []denial
	missing []schema.GroupVersionKind
	// immutable are the objects whose patch changed an immutable field.
	immutable  sets.Set[objectPath]
	retryAfter time.Duration
	// disruptive is set once the attempt has had side effects that must not be repeated indefinitely.
	disruptive bool
}

type objectPath struct{ group, namespace, resource, name string }

var objectURL = regexp.MustCompile(`/(?:api|apis/([^/]+))/[^/]+(?:/namespaces/([^/]+))?/([^/]+)/([^/]+)$`)

// observe returns a configuration whose failed requests are recorded.
func (t *trace) observe(config *rest.Config) *rest.Config {
	config = rest.CopyConfig(config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return observer{next, t.recordFailure} })
	return config
}

// observer passes each failed response to a function, which must leave its body readable.
type observer struct {
	next   http.RoundTripper
	failed func(*http.Request, *http.Response)
}

func (o observer) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := o.next.RoundTrip(request)
	if err == nil && response.StatusCode >= http.StatusBadRequest {
		o.failed(request, response)
	}
	return response, err
}

func (t *trace) recordFailure(request *http.Request, response *http.Response) {
	isDenied := isDenial(request.Method, response.StatusCode)
	if !isDenied && response.StatusCode != http.StatusUnprocessableEntity {
		return
	}
	status := statusOf(response)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if isDenied && status.Message != "" {
		t.denials = append(t.denials[max(0, len(t.denials)-maxDenials+1):], newDenial(request, status))
	}
	if path := objectURL.FindStringSubmatch(request.URL.Path); path != nil && len(immutable.Fields(&apierrors.StatusError{ErrStatus: status})) > 0 {
		t.immutable = t.immutable.Union(sets.New(objectPath{path[1], path[2], path[3], path[4]}))
	}
}

// statusOf returns the Status in a response of the API server, or an empty one.
func statusOf(response *http.Response) (status metav1.Status) {
	var content bytes.Buffer
	_, err := content.ReadFrom(response.Body)
	_ = response.Body.Close() // it was read
	response.Body = io.NopCloser(&content)
	if err == nil {
		_, _, _ = scheme.Codecs.UniversalDeserializer().Decode(content.Bytes(), nil, &status) // a proxy may answer with any text
	}
	return status
}

// takeImmutable reports, once, that a patch of the object was rejected for an immutable field.
func (t *trace) takeImmutable(object *resource.Info) bool {
	key := keyOf(object)
	path := objectPath{key.Group, key.Namespace, object.Mapping.Resource.Resource, key.Name}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	defer t.immutable.Delete(path)
	return t.immutable.Has(path)
}

// recordRetryAfter records the Retry-After delay of a repository or registry.
func (t *trace) recordRetryAfter(_ *http.Request, response *http.Response) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.retryAfter = max(t.retryAfter, parseRetryAfter(response.Header.Get("Retry-After"), time.Now()))
}

// parseRetryAfter reads a number of seconds or a date, as in RFC 9110. Anything else is 0.
func parseRetryAfter(header string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 64); err == nil {
		return time.Duration(min(seconds, uint64(maxRetryAfter/time.Second))) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return min(max(date.Sub(now), 0), maxRetryAfter)
	}
	return 0
}

func (t *trace) recordMissing(kinds []schema.GroupVersionKind) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.missing = append(t.missing, kinds...)
}

func (t *trace) markDisruptive() {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.disruptive = true
}

// beforeWrite is called before objects of the release are written. With rollbacks, each failed attempt changes the
// workloads twice.
func (o *operation) beforeWrite() {
	if o.parameters.RollbackOnFailure {
		o.trace.markDisruptive()
	}
}
