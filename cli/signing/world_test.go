package signing

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/sign"
)

const namespace = "wheelwright-system"

// world is a hub with clusters. Its manager does one thing at a time: whenever somebody looks at the clusters, it writes the next work that
// is due.
type world struct {
	t      *testing.T
	api    client.WithWatch
	out    bytes.Buffer
	idle   bool
	calls  int
	before func(call int)
}

func newWorld(t *testing.T, clusters ...string) *world {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), workv1.Install(scheme), clusterv1.Install(scheme), addonv1alpha1.Install(scheme),
		corev1alpha1.AddToScheme(scheme), valdv1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	w := &world{t: t, api: fake.NewClientBuilder().WithScheme(scheme).Build(), before: func(int) {}}
	if _, err := keys.Load(t.Context(), w.api, namespace); err != nil {
		t.Fatal(err)
	}
	for _, cluster := range clusters {
		w.join(cluster)
	}
	for w.act() {
	}
	return w
}

func (w *world) ring() *sign.Ring {
	w.t.Helper()
	ring, err := keys.Read(context.Background(), w.api, namespace)
	testkit.Must(w.t, err)
	return ring
}

// join adds a cluster with the addon, and two works. One whose name ends with -away is not available.
func (w *world) join(cluster string) {
	w.t.Helper()
	status := metav1.ConditionTrue
	if strings.HasSuffix(cluster, "-away") {
		status = metav1.ConditionUnknown
	}
	joined := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: cluster}}
	joined.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: status}}
	testkit.Must(w.t, w.api.Create(w.t.Context(), joined))
	addon := &addonv1alpha1.ManagedClusterAddOn{
		ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: dispatch.AddonName, Finalizers: []string{dispatch.AddonFinalizer}},
	}
	addon.Status.Conditions = []metav1.Condition{{Type: addonv1alpha1.ManagedClusterAddOnManifestApplied, Status: metav1.ConditionTrue}}
	testkit.Must(w.t, w.api.Create(w.t.Context(), addon))
	w.work(cluster, "addon-wheelwright-deploy-0", addonv1alpha1.AddonLabelKey, dispatch.AddonName)
	for _, name := range []string{"web", "api"} {
		w.work(cluster, name, dispatch.KindLabel, dispatch.KindObject)
	}
	w.work(cluster, "question", dispatch.KindLabel, dispatch.KindQuestion)
}

func (w *world) work(cluster, name, label, value string) {
	w.t.Helper()
	work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
		Namespace: cluster, Name: name, Annotations: map[string]string{dispatch.ObjectAnnotation: "Component shop/" + name},
		Labels: map[string]string{label: value, dispatch.SigningEpochLabel: w.ring().SigningEpoch()},
	}}
	if label == addonv1alpha1.AddonLabelKey {
		delete(work.Labels, dispatch.SigningEpochLabel)
	}
	testkit.Must(w.t, w.api.Create(w.t.Context(), work))
}

// act does the next thing that the hub's manager and the work agents would do, keys first, and tells whether there was any.
func (w *world) act() bool {
	w.t.Helper()
	ring, works := w.ring(), &workv1.ManifestWorkList{}
	testkit.Must(w.t, w.api.List(context.Background(), works))
	published, err := ring.Publish()
	testkit.Must(w.t, err)
	encoded, err := sign.Encode(published)
	testkit.Must(w.t, err)
	config, err := json.Marshal(&corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{Kind: "ConfigMap"}, ObjectMeta: metav1.ObjectMeta{Name: trust.DeliveredKeys}, Data: map[string]string{trust.KeysEntry: encoded},
	})
	testkit.Must(w.t, err)
	slices.SortStableFunc(works.Items, func(a, b workv1.ManifestWork) int {
		return strings.Compare(a.Labels[dispatch.KindLabel], b.Labels[dispatch.KindLabel])
	})
	for i := range works.Items {
		work := &works.Items[i]
		switch {
		case work.Labels[dispatch.OwnerUIDLabel] != "" && work.Annotations[dispatch.OwnerAnnotation] == "": // which is being deleted
			continue
		case work.Labels[dispatch.KindLabel] == dispatch.KindObject && work.Labels[dispatch.SigningEpochLabel] != ring.SigningEpoch():
			work.Labels[dispatch.SigningEpochLabel] = ring.SigningEpoch()
		case work.Labels[dispatch.KindLabel] == "" && (len(work.Spec.Workload.Manifests) == 0 || !bytes.Equal(work.Spec.Workload.Manifests[0].Raw, config)):
			work.Spec.Workload.Manifests = []workv1.Manifest{{RawExtension: runtime.RawExtension{Raw: config}}}
			work.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, ObservedGeneration: work.Generation}}
		default:
			continue
		}
		testkit.Must(w.t, w.api.Update(context.Background(), work))
		return true
	}
	return false
}

// hub is what a command works on.
func (w *world) hub() Hub {
	looked := func() {
		w.calls++
		w.before(w.calls)
	}
	return Hub{Namespace: namespace, Steps: terminal.NewSteps(&w.out), Poll: time.Millisecond, Client: interceptor.NewClient(w.api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			looked()
			return errors.Join(ctx.Err(), c.Get(ctx, key, object, options...))
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			looked()
			if _, ok := list.(*clusterv1.ManagedClusterList); ok && !w.idle {
				w.act()
			}
			return errors.Join(ctx.Err(), c.List(ctx, list, options...))
		},
		Update: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.UpdateOption) error {
			looked()
			w.check()
			return errors.Join(ctx.Err(), c.Update(ctx, object, options...))
		},
	})}
}

// check makes sure that each cluster that is reached trusts whatever its works are signed by.
func (w *world) check() {
	w.t.Helper()
	works := &workv1.ManifestWorkList{}
	testkit.Must(w.t, w.api.List(context.Background(), works))
	trusted := map[string][]string{}
	for _, work := range works.Items {
		for _, manifest := range work.Spec.Workload.Manifests {
			for _, key := range keysIn(manifest.Raw).Keys {
				trusted[work.Namespace] = append(trusted[work.Namespace], key.ID())
			}
		}
	}
	for _, work := range works.Items {
		_, id, _ := strings.Cut(work.Labels[dispatch.SigningEpochLabel], "-")
		if work.Labels[dispatch.KindLabel] == dispatch.KindObject && !slices.Contains(trusted[work.Namespace], id) {
			w.t.Errorf("%s/%s is signed by %s, and its cluster trusts %v", work.Namespace, work.Name, id, trusted[work.Namespace])
		}
	}
}
