package objectwatch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
)

// The hub may watch the Secrets that Applications list, but not list any.
func TestSubscribeByName(t *testing.T) {
	closeWatch, cancelled := make(chan struct{}), make(chan struct{}, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		if r.URL.Path != "/api/v1/namespaces/shop/secrets" || query.Get("watch") != "true" || query.Get("fieldSelector") != "metadata.name=token" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintln(w, `{"type":"ADDED","object":{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata","metadata":{"namespace":"shop","name":"token"}}}`)
		w.(http.Flusher).Flush()
		select {
		case <-closeWatch:
		case <-r.Context().Done():
			cancelled <- struct{}{}
		}
	}))
	defer server.Close()
	watcher, events := New(&rest.Config{Host: server.URL}), make(chan string, 8)
	defer watcher.Close()
	subscribe := func(name string) (*Subscription, error) {
		return watcher.SubscribeByName(t.Context(), schema.GroupVersionResource{Version: "v1", Resource: "secrets"},
			types.NamespacedName{Namespace: "shop", Name: name}, func() { events <- "changed" }, func() { events <- "ended" })
	}

	if refused, err := subscribe("other"); !apierrors.IsForbidden(err) || refused.Active() {
		t.Fatalf("got %v, want Forbidden", err)
	}
	first, err := subscribe("token")
	if err != nil {
		t.Fatal(err)
	}
	if event := <-events; event != "changed" || !first.Active() {
		t.Fatalf("got %q for an object that exists", event)
	}
	closeWatch <- struct{}{}
	if event := <-events; event != "ended" || first.Active() {
		t.Fatalf("got %q after the server closed the watch", event)
	}
	second, err := subscribe("token")
	if err != nil {
		t.Fatal(err)
	}
	if event := <-events; event != "changed" || !second.Active() || first.Active() {
		t.Fatalf("got %q after subscribing again", event)
	}
	second.Cancel()
	<-cancelled
}
