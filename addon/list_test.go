package addon

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
)

// twoWorks has its fields in the order of the API server, with the resource version last.
const twoWorks = `{"apiVersion":"work.open-cluster-management.io/v1","items":[` +
	`{"metadata":{"namespace":"a","managedFields":[{"manager":"hub"}]}},{"metadata":{"namespace":"b"}}` +
	`],"kind":"ManifestWorkList","metadata":{"continue":"","resourceVersion":"7"}}`

// listFrom lists as a reflector does, from a server that answers with body and refuses pages.
func listFrom(t *testing.T, body string) (runtime.Object, error) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		query := request.URL.Query()
		if query.Has("limit") || query.Get("resourceVersion") != "0" || query.Get("labelSelector") != addonv1alpha1.AddonLabelKey+"="+dispatch.AddonName {
			t.Errorf("the query %q does not ask the cache for all of the agents' works", request.URL.RawQuery)
		}
		fmt.Fprint(w, body)
	}))
	defer server.Close()
	works := workclient.NewForConfigOrDie(&rest.Config{Host: server.URL}).WorkV1().RESTClient()
	return agentWorks(works, newAbbreviations().transform).ListWithContext(t.Context(), metav1.ListOptions{ResourceVersion: "0", Limit: 500})
}

func TestAgentWorksAreListedFromTheCacheAndTransformed(t *testing.T) {
	found, err := listFrom(t, twoWorks)
	if err != nil {
		t.Fatal(err)
	}
	list := found.(*workv1.ManifestWorkList)
	if list.ResourceVersion != "7" || len(list.Items) != 2 || list.Items[0].ManagedFields != nil || list.Items[1].Namespace != "b" {
		t.Errorf("the list is %+v", list)
	}
}

func TestATruncatedListOfAgentWorksFails(t *testing.T) {
	for length := range len(twoWorks) {
		if found, err := listFrom(t, twoWorks[:length]); err == nil {
			t.Errorf("%q was read as %+v", twoWorks[:length], found)
		}
	}
}
