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

// fakeFleet simulates a hub and its clusters. Each list of the clusters advances it by one work update.
type fakeFleet struct {
	t      *testing.T
	api    client.WithWatch
	out    bytes.Buffer
	idle   bool
	calls  int
	before func(call int)
}

func newFakeFleet(t *testing.T, clusters ...string) *fakeFleet {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), workv1.Install(scheme), clusterv1.Install(scheme), addonv1alpha1.Install(scheme),
		corev1alpha1.AddToScheme(scheme), valdv1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	f := &fakeFleet{t: t, api: fake.NewClientBuilder().WithScheme(scheme).Build(), before: func(int) {}}
	if _, err := keys.Load(t.Context(), f.api, namespace); err != nil {
		t.Fatal(err)
	}
	for _, cluster := range clusters {
		f.join(cluster)
	}
	for f.step() {
	}
	return f
}

func (f *fakeFleet) ring() *sign.Ring {
	f.t.Helper()
	ring, err := keys.Read(context.Background(), f.api, namespace)
	testkit.Must(f.t, err)
	return ring
}

// join adds a cluster with the addon, and two works. One whose name ends with -away is not available.
func (f *fakeFleet) join(cluster string) {
	f.t.Helper()
	status := metav1.ConditionTrue
	if strings.HasSuffix(cluster, "-away") {
		status = metav1.ConditionUnknown
	}
	joined := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: cluster}}
	joined.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: status}}
	testkit.Must(f.t, f.api.Create(f.t.Context(), joined))
	addon := &addonv1alpha1.ManagedClusterAddOn{
		ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: dispatch.AddonName, Finalizers: []string{dispatch.AddonFinalizer}},
	}
	addon.Status.Conditions = []metav1.Condition{{Type: addonv1alpha1.ManagedClusterAddOnManifestApplied, Status: metav1.ConditionTrue}}
	testkit.Must(f.t, f.api.Create(f.t.Context(), addon))
	f.work(cluster, "addon-wheelwright-deploy-0", addonv1alpha1.AddonLabelKey, dispatch.AddonName)
	for _, name := range []string{"web", "api"} {
		f.work(cluster, name, dispatch.KindLabel, dispatch.KindObject)
	}
	f.work(cluster, "question", dispatch.KindLabel, dispatch.KindQuestion)
}

func (f *fakeFleet) work(cluster, name, label, value string) {
	f.t.Helper()
	work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
		Namespace: cluster, Name: name, Annotations: map[string]string{dispatch.ObjectAnnotation: "Component shop/" + name},
		Labels: map[string]string{label: value, dispatch.SigningEpochLabel: f.ring().SigningEpoch()},
	}}
	if label == addonv1alpha1.AddonLabelKey {
		delete(work.Labels, dispatch.SigningEpochLabel)
	}
	testkit.Must(f.t, f.api.Create(f.t.Context(), work))
}

// step performs the next update of the hub or a work agent, keys first, and reports whether there was one.
func (f *fakeFleet) step() bool {
	f.t.Helper()
	ring, works := f.ring(), &workv1.ManifestWorkList{}
	testkit.Must(f.t, f.api.List(context.Background(), works))
	published, err := ring.Publish()
	testkit.Must(f.t, err)
	encoded, err := sign.Encode(published)
	testkit.Must(f.t, err)
	config, err := json.Marshal(&corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{Kind: "ConfigMap"}, ObjectMeta: metav1.ObjectMeta{Name: trust.DeliveredKeys}, Data: map[string]string{trust.KeysEntry: encoded},
	})
	testkit.Must(f.t, err)
	slices.SortStableFunc(works.Items, func(a, b workv1.ManifestWork) int {
		return strings.Compare(a.Labels[dispatch.KindLabel], b.Labels[dispatch.KindLabel])
	})
	for i := range works.Items {
		work := &works.Items[i]
		switch {
		case work.Labels[dispatch.OwnerUIDLabel] != "" && work.Annotations[dispatch.OwnerAnnotation] == "": // its owner is being deleted
			continue
		case work.Labels[dispatch.KindLabel] == dispatch.KindObject && work.Labels[dispatch.SigningEpochLabel] != ring.SigningEpoch():
			work.Labels[dispatch.SigningEpochLabel] = ring.SigningEpoch()
		case work.Labels[dispatch.KindLabel] == "" && (len(work.Spec.Workload.Manifests) == 0 || !bytes.Equal(work.Spec.Workload.Manifests[0].Raw, config)):
			work.Spec.Workload.Manifests = []workv1.Manifest{{RawExtension: runtime.RawExtension{Raw: config}}}
			work.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, ObservedGeneration: work.Generation}}
		default:
			continue
		}
		testkit.Must(f.t, f.api.Update(context.Background(), work))
		return true
	}
	return false
}

// hub returns a Hub backed by the fake.
func (f *fakeFleet) hub() Hub {
	countCall := func() {
		f.calls++
		f.before(f.calls)
	}
	return Hub{Namespace: namespace, Steps: terminal.NewSteps(&f.out), Poll: time.Millisecond, Client: interceptor.NewClient(f.api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			countCall()
			return errors.Join(ctx.Err(), c.Get(ctx, key, object, options...))
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			countCall()
			if _, ok := list.(*clusterv1.ManagedClusterList); ok && !f.idle {
				f.step()
			}
			return errors.Join(ctx.Err(), c.List(ctx, list, options...))
		},
		Update: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.UpdateOption) error {
			countCall()
			f.check()
			return errors.Join(ctx.Err(), c.Update(ctx, object, options...))
		},
	})}
}

// check verifies that each cluster trusts the keys that signed its works.
func (f *fakeFleet) check() {
	f.t.Helper()
	works := &workv1.ManifestWorkList{}
	testkit.Must(f.t, f.api.List(context.Background(), works))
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
			f.t.Errorf("%s/%s is signed by %s, and its cluster trusts %v", work.Namespace, work.Name, id, trusted[work.Namespace])
		}
	}
}
