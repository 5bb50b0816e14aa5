package helm

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync"

	"golang.org/x/sync/errgroup"
	"helm.sh/helm/v3/pkg/kube"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// maxSharedBytes bounds the responses that one update keeps. Further objects are read each time.
const maxSharedBytes = 8 << 20

// sharedReads answers repeated reads of an object during one update, in which Helm reads each object three times and kubeClient once more.
//
// Any write discards all responses, because controllers may react to it by changing other objects. A change by another client can still
// be missed, but it can be without sharing too: Helm's patches have no precondition. Errors are never kept, so Helm creates an object only
// after a fresh read. Decisions to adopt or delete an object, and all waiting, must stay outside of start and stop.
type sharedReads struct {
	mutex sync.Mutex
	// paths holds the URL paths of the objects being updated. It is nil outside of an update.
	paths     map[string]bool
	responses map[string]sharedResponse
	size      int
}

type sharedResponse struct {
	header http.Header
	body   []byte
}

// wrap returns a configuration whose reads can be shared.
func (s *sharedReads) wrap(config *rest.Config) *rest.Config {
	config = rest.CopyConfig(config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return sharingTransport{s, next} })
	return config
}

// start shares the reads of these objects until stop is called, and reads them concurrently, because Helm reads one at a time. The caller
// must not write while it reads.
func (s *sharedReads) start(ctx context.Context, objects kube.ResourceList) {
	objects = objects.Filter(func(object *resource.Info) bool { return object.Name != "" })
	paths := map[string]bool{}
	for _, object := range objects {
		paths[readRequest(object).URL().Path] = true
	}
	s.mutex.Lock()
	s.paths, s.responses, s.size = paths, map[string]sharedResponse{}, 0
	s.mutex.Unlock()
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for _, object := range objects {
		if failed.Err() != nil || s.isFull() {
			break
		}
		group.Go(func() error { return client.IgnoreNotFound(readRequest(object).Do(ctx).Error()) })
	}
	_ = group.Wait() // a later read of the object reports the error
}

func (s *sharedReads) stop() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.paths, s.responses, s.size = nil, nil, 0
}

func (s *sharedReads) discard() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	clear(s.responses)
	s.size = 0
}

func (s *sharedReads) isFull() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.size >= maxSharedBytes
}

// find returns the response to an earlier read. Without one, its body is nil.
func (s *sharedReads) find(path string) (response sharedResponse, isShared bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.responses[path], s.paths[path]
}

func (s *sharedReads) keep(path string, response sharedResponse) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.paths[path] && s.size < maxSharedBytes {
		s.responses[path] = response
		s.size += len(response.body)
	}
}

// readRequest returns the request with which Helm reads an object.
func readRequest(object *resource.Info) *rest.Request {
	return object.Client.Get().NamespaceIfScoped(object.Namespace, object.Mapping.Scope.Name() == meta.RESTScopeNameNamespace).
		Resource(object.Mapping.Resource.Resource).Name(object.Name)
}

type sharingTransport struct {
	reads *sharedReads
	next  http.RoundTripper
}

func (t sharingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Method != http.MethodGet {
		defer t.reads.discard() // a write that failed may have had an effect too
		return t.next.RoundTrip(request)
	}
	kept, isShared := t.reads.find(request.URL.Path)
	if !isShared {
		return t.next.RoundTrip(request)
	}
	if kept.body == nil {
		response, err := t.next.RoundTrip(request)
		if err != nil || response.StatusCode != http.StatusOK {
			return response, err
		}
		defer response.Body.Close()
		if kept.body, err = io.ReadAll(response.Body); err != nil {
			return nil, err
		}
		kept.header = response.Header
		t.reads.keep(request.URL.Path, kept)
	}
	return &http.Response{
		Status: "200 OK", StatusCode: http.StatusOK, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: kept.header.Clone(), ContentLength: int64(len(kept.body)), Body: io.NopCloser(bytes.NewReader(kept.body)), Request: request,
	}, nil
}
