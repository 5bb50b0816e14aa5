package upgrade

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// snapshot holds the state that an upgrade must not change, by "NAMESPACE/NAME KIND CLUSTER". Jobs and steps reveal a
// workflow that ran again, and Secrets a new Helm revision.
type snapshot map[string]string

func takeSnapshot(t *testing.T) snapshot {
	t.Helper()
	result := snapshot{}
	for _, spoke := range spokes() {
		for _, kind := range []schema.GroupVersionKind{deployment, statefulSet, job, service, configMap, secret, component} {
			for _, object := range spoke.list(t, kind) {
				state := fmt.Sprintf("uid %s, generation %d", object.GetUID(), object.GetGeneration())
				switch kind {
				case service, configMap: // they have no generation
					state += ", version " + object.GetResourceVersion()
				case component:
					state += ", change " + field(&object, "status.event.id") + field(&object, "status.lifecycle.id") +
						", state " + field(&object, "status.workflow") + ", steps " + steps(&object)
				}
				result[fmt.Sprintf("%s %s %s", client.ObjectKeyFromObject(&object), kind.Kind, spoke.Name)] = state
			}
		}
	}
	for _, object := range hub.list(t, work, client.MatchingLabels{dispatch.KindLabel: dispatch.KindObject}) {
		_, key, _ := strings.Cut(object.GetAnnotations()[dispatch.ObjectAnnotation], " ")
		result[key+" ManifestWork "+object.GetNamespace()] = fmt.Sprintf("uid %s, generation %d", object.GetUID(), object.GetGeneration())
	}
	return result.without("kube-", "open-cluster-management")
}

func steps(component *unstructured.Unstructured) (text string) {
	all, _, _ := unstructured.NestedSlice(component.Object, "status", "workflowRun", "steps")
	for _, item := range all {
		step := item.(map[string]any)
		text += fmt.Sprintln(step["id"], step["phase"], step["startedAt"], step["finishedAt"])
	}
	return text
}

func (s snapshot) without(prefixes ...string) snapshot {
	kept := maps.Clone(s)
	maps.DeleteFunc(kept, func(key, _ string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
	})
	return kept
}

// check fails if anything changed except the keys with the given prefixes, and returns the new snapshot.
func (s snapshot) check(t *testing.T, changed ...string) snapshot {
	t.Helper()
	after := takeSnapshot(t)
	if diff := cmp.Diff(s.without(changed...), after.without(changed...)); diff != "" {
		t.Errorf("unexpected changes (-before +after):\n%s", diff)
	}
	return after
}

// awaitReconciled returns once the agents have reconciled every Component. They acknowledge a request with an unknown verb, and do nothing.
func awaitReconciled(t *testing.T, id string) {
	t.Helper()
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: "probe/%s"}}}`, corev1alpha1.WorkflowRequestAnnotation, id)
	for _, spoke := range spokes() {
		for _, object := range spoke.list(t, component) {
			testkit.Must(t, spoke.client.Patch(t.Context(), &object, client.RawPatch(types.MergePatchType, patch)))
			spoke.await(t, component, client.ObjectKeyFromObject(&object).String(), "status.workflowRequest", "probe/"+id)
		}
	}
}

// watchHealth fails the test if a Component or Application loses its health without a change of its spec, however briefly, until stop.
func watchHealth(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var group sync.WaitGroup
	stop = func() {
		cancel()
		group.Wait()
	}
	t.Cleanup(stop)
	for c, kind := range map[*cluster]schema.GroupVersionKind{hub: application, dev: component, prod: component} {
		// Use an informer, because updating a CRD closes all its watches.
		_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
			ObjectType: &unstructured.Unstructured{},
			ListerWatcher: &cache.ListWatch{
				ListWithContextFunc: func(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
					list := listOf(kind)
					return list, c.client.List(ctx, list)
				},
				WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
					return c.client.Watch(ctx, listOf(kind), &client.ListOptions{Raw: &options})
				},
			},
			Handler: cache.ResourceEventHandlerFuncs{UpdateFunc: func(a, b any) {
				before, after := a.(*unstructured.Unstructured), b.(*unstructured.Unstructured)
				if before.GetGeneration() == after.GetGeneration() && isReady(before) && !isReady(after) && after.GetNamespace() != correctedNamespace {
					t.Errorf("%s %s on %s lost its health: %s", kind.Kind, client.ObjectKeyFromObject(after), c.Name, field(after, "status.conditions"))
				}
			}},
		})
		group.Go(func() { informer.Run(ctx.Done()) })
		cache.WaitForCacheSync(ctx.Done(), informer.HasSynced)
	}
	return stop
}
