package integration_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// A call with side effects is not repeated if the Component is modified during it.
func TestStatusConflictDoesNotRepeatCall(t *testing.T) {
	s := newSpoke(t)
	for name, test := range map[string]struct {
		patch    string
		revision string
		calls    int64
	}{
		"annotated": {`{"metadata":{"annotations":{"note":"x"}}}`, "r1", 1},
		"revised":   {`{"spec":{"revision":"r2"}}`, "r2", 1},
		"restarted": {`{"metadata":{"annotations":{"` + corev1alpha1.WorkflowRequestAnnotation + `":"restart/1"}}}`, "r1", 2},
	} {
		t.Run(name, func(t *testing.T) {
			var calls atomic.Int64
			receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				if calls.Add(1) > 1 {
					return
				}
				component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}}
				if err := s.client.Patch(t.Context(), component, client.RawPatch(types.MergePatchType, []byte(test.patch))); err != nil {
					t.Error(err)
				}
			}))
			defer receiver.Close()
			step := &corev1alpha1.WorkflowStepDefinition{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "-" + name}}
			step.Spec.Files = map[string]string{"template.cue": fmt.Sprintf(
				"import \"vela/http\"\npost: http.#HTTPDo & {$params: {method: \"POST\", url: %q}}", receiver.URL)}
			s.create(step)
			s.create(s.component(name, "r1", flow(fmt.Sprintf(`{type: "dispatch"}, {type: %q}`, step.Name), ""), `{"text":"a"}`))
			testkit.Until(s.t, waitTimeout, "the workflow has finished", func() string {
				status := s.get(name).Status
				done := len(status.Health) == 1 && status.Health[0] == corev1alpha1.RevisionHealth{Revision: test.revision, IsHealthy: true}
				if !done || calls.Load() < test.calls || name == "restarted" && status.WorkflowRequest == "" {
					return pretty(status)
				}
				return ""
			})
			if got := calls.Load(); got != test.calls {
				t.Errorf("%d calls were made, want %d", got, test.calls)
			}
			s.deleteComponent(name)
			testkit.Must(s.t, s.client.Delete(t.Context(), step))
		})
	}
}
