package worklist

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/pager"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned"
	workv1 "open-cluster-management.io/api/work/v1"
)

// twoWorks has its fields in the order of the API server, with the resource version last.
const twoWorks = `{"apiVersion":"work.open-cluster-management.io/v1","items":[` +
	`{"metadata":{"namespace":"a","managedFields":[{"manager":"hub"}]}},{"metadata":{"namespace":"b"}}` +
	`],"kind":"ManifestWorkList","metadata":{"continue":"","resourceVersion":"7"}}`

// serveWorks returns a ListWatch backed by a fake server. responses is keyed by query string, without the selector.
// Other queries time out.
func serveWorks(t *testing.T, responses map[string]string) *toolscache.ListWatch {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		query := request.URL.Query()
		if selector := query.Get("labelSelector"); selector != "ours" {
			t.Errorf("the selector is %q", selector)
		}
		query.Del("labelSelector")
		w.Header().Set("Content-Type", "application/json")
		response, known := responses[query.Encode()]
		if !known {
			w.WriteHeader(http.StatusGatewayTimeout)
		}
		fmt.Fprint(w, response)
	}))
	t.Cleanup(server.Close)
	works := workclient.NewForConfigOrDie(&rest.Config{Host: server.URL}).WorkV1().RESTClient()
	pages := toolscache.NewFilteredListWatchFromClient(works, "manifestworks", "", func(options *metav1.ListOptions) { options.LabelSelector = "ours" })
	return Source{Pages: pages, Client: works, Selector: "ours", PageSize: 10, Transform: func(work any) (any, error) {
		work.(*workv1.ManifestWork).ManagedFields = nil
		return work, nil
	}}.ListWatch()
}

func TestListTransformsWorks(t *testing.T) {
	const (
		first = `{"apiVersion":"work.open-cluster-management.io/v1","kind":"ManifestWorkList","items":[{"metadata":{"namespace":"a","managedFields":[{"manager":"hub"}]}}],"metadata":{"continue":"b","resourceVersion":"7"}}`
		last  = `{"apiVersion":"work.open-cluster-management.io/v1","kind":"ManifestWorkList","items":[{"metadata":{"namespace":"b"}}],"metadata":{"resourceVersion":"7"}}`
	)
	for name, responses := range map[string]map[string]string{
		"from the cache":            {"": twoWorks},
		"in pages after a timeout":  {"limit=10": first, "continue=b&limit=10": last},
		"in pages after truncation": {"": twoWorks[:130], "limit=10": first, "continue=b&limit=10": last},
	} {
		t.Run(name, func(t *testing.T) {
			list, _, err := pager.New(serveWorks(t, responses).ListWithContext).List(t.Context(), metav1.ListOptions{ResourceVersion: "0"})
			if err != nil {
				t.Fatal(err)
			}
			items, err := meta.ExtractList(list)
			if err != nil || len(items) != 2 || list.(metav1.ListInterface).GetResourceVersion() != "7" ||
				items[0].(*workv1.ManifestWork).ManagedFields != nil || items[1].(*workv1.ManifestWork).Namespace != "b" {
				t.Errorf("the list is %+v: %v", list, err)
			}
		})
	}
}

func TestUnpagedListRejectsTruncatedResponse(t *testing.T) {
	for length := range len(twoWorks) {
		source := serveWorks(t, map[string]string{"": twoWorks[:length], "limit=10": twoWorks})
		if found, err := source.ListWithContext(t.Context(), metav1.ListOptions{}); err == nil {
			t.Errorf("%q was read as %+v", twoWorks[:length], found)
		}
	}
}

func TestListOptionsWithoutClient(t *testing.T) {
	var got metav1.ListOptions
	source := Source{PageSize: 10, Pages: &toolscache.ListWatch{ListWithContextFunc: func(_ context.Context, options metav1.ListOptions) (runtime.Object, error) {
		got = options
		return &workv1.ManifestWorkList{}, nil
	}}}
	for requested, want := range map[metav1.ListOptions]metav1.ListOptions{
		{ResourceVersion: "0", Limit: 500}: {Limit: 10},
		{Continue: "next", Limit: 500}:     {Continue: "next", Limit: 10},
		{ResourceVersion: "7"}:             {},
	} {
		if _, err := source.list(t.Context(), requested); err != nil || got != want {
			t.Errorf("%+v became %+v (%v)", requested, got, err)
		}
	}
}
