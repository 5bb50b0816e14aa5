package lifecycle

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/event"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/hub"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/hub/vald"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// timeout bounds each wait for an expected state.
const timeout = 3 * time.Minute

var hubConfig *rest.Config

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(testplane.Run(m, embedded.Options{Name: "hub", NoScheduler: true, NoNodes: true}, func(plane *embedded.ControlPlane) error {
		hubConfig = plane.RESTConfig()
		return nil
	}, testplane.HubCRDs, "../../../manifests/crds"))
}

// fleet is one test's view of the hub: a namespace, clusters of its own, and a running controller.
type fleet struct {
	t      *testing.T
	ns     string
	client client.Client
	// writes counts the controller's write requests.
	writes atomic.Int64
	// ring is the signing key ring. keyChanges notifies the controller of a new one.
	ring       atomic.Pointer[sign.Ring]
	keyChanges chan event.GenericEvent
}

// newFleet creates a namespace bound to the clusters "one" and "two", and starts the controller.
func newFleet(t *testing.T, environment map[string]string) *fleet {
	t.Helper()
	scheme := runtime.NewScheme()
	testkit.Must(t, hub.AddToScheme(scheme))
	hubClient, err := client.New(hubConfig, client.Options{Scheme: scheme})
	testkit.Must(t, err)
	f := &fleet{t: t, client: hubClient, keyChanges: make(chan event.GenericEvent, 1)}
	f.ring.Store(sign.NewRing())
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	f.create(namespace)
	f.ns = namespace.Name
	f.create(&clusterv1beta2.ManagedClusterSet{
		ObjectMeta: metav1.ObjectMeta{Name: f.ns},
		Spec: clusterv1beta2.ManagedClusterSetSpec{ClusterSelector: clusterv1beta2.ManagedClusterSelector{
			SelectorType: clusterv1beta2.ExclusiveClusterSetLabel,
		}},
	})
	f.create(&clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: f.ns}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: f.ns},
	})
	f.join("one")
	f.join("two")
	f.run(scheme, environment)
	return f
}

// run starts the controller until the test ends.
func (f *fleet) run(scheme *runtime.Scheme, environment map[string]string) {
	f.t.Helper()
	kubeconfig := rest.CopyConfig(hubConfig)
	kubeconfig.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if request.Method != http.MethodGet {
				f.writes.Add(1)
			}
			return next.RoundTrip(request)
		})
	})
	mgr, err := ctrl.NewManager(kubeconfig, ctrl.Options{
		Scheme: scheme, Cache: cache.Options{ByObject: hub.CacheOptions()}, Metrics: metricsserver.Options{BindAddress: "0"},
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	testkit.Must(f.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	testkit.Must(f.t, ocm.Index(ctx, mgr.GetFieldIndexer()))
	settings, err := vald.ReadConfig(func(name string) string { return environment[name] })
	testkit.Must(f.t, err)
	dispatcher := ocm.New(ocm.Options{HubClient: mgr.GetClient(), HubReader: mgr.GetAPIReader(), Ring: f.ring.Load, ProgressDeadline: time.Minute})
	testkit.Must(f.t, vald.Setup(mgr, vald.Options{
		Engine: rollout.New(dispatcher, rollout.Options{}), Signer: dispatcher, Config: settings, Workers: 2, KeyChanges: f.keyChanges,
	}))
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	f.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			f.t.Errorf("the controller failed: %v", err)
		}
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (r roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return r(request) }

func (f *fleet) cluster(name string) string { return f.ns + "-" + name }

// join creates an available cluster with an agent.
func (f *fleet) join(name string) {
	f.t.Helper()
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{
		Name: f.cluster(name), Labels: map[string]string{clusterv1beta2.ClusterSetLabel: f.ns},
	}}
	f.create(cluster)
	f.create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: cluster.Name}})
	f.setCluster(name, func(cluster *clusterv1.ManagedCluster) {
		meta.SetStatusCondition(&cluster.Status.Conditions, metav1.Condition{
			Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue, Reason: "Tested",
		})
	})
	addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{
		Namespace: cluster.Name, Name: dispatch.AddonName, Finalizers: []string{dispatch.AddonFinalizer},
	}}
	f.create(addon)
	for _, typ := range []string{addonv1alpha1.ManagedClusterAddOnManifestApplied, addonv1alpha1.ManagedClusterAddOnConditionAvailable} {
		meta.SetStatusCondition(&addon.Status.Conditions, metav1.Condition{Type: typ, Status: metav1.ConditionTrue, Reason: "Tested"})
	}
	testkit.Must(f.t, f.client.Status().Update(f.t.Context(), addon))
}

func (f *fleet) setCluster(name string, change func(*clusterv1.ManagedCluster)) {
	f.t.Helper()
	cluster := &clusterv1.ManagedCluster{}
	testkit.Must(f.t, f.client.Get(f.t.Context(), client.ObjectKey{Name: f.cluster(name)}, cluster))
	before := cluster.DeepCopy()
	change(cluster)
	testkit.Must(f.t, f.client.Status().Patch(f.t.Context(), cluster, client.MergeFrom(before)))
}

func (f *fleet) create(object client.Object) {
	f.t.Helper()
	testkit.Must(f.t, f.client.Create(f.t.Context(), object))
}

// vor returns the example ValdOperatorRelease, targeting the clusters "one" and "two".
func (f *fleet) vor(name string) *valdv1.ValdOperatorRelease {
	f.t.Helper()
	vor := &valdv1.ValdOperatorRelease{}
	testkit.Must(f.t, yaml.UnmarshalStrict(examples.Vald, vor))
	vor.Namespace, vor.Name = f.ns, name
	vor.Spec.Infrastructure[0].Clusters[0] = valdv1.Cluster{ID: f.cluster("one"), Name: "one"}
	vor.Spec.Infrastructure[1].Clusters[0] = valdv1.Cluster{ID: f.cluster("two"), Name: "two"}
	return vor
}

func (f *fleet) edit(vor *valdv1.ValdOperatorRelease, change func(*valdv1.ValdOperatorRelease)) {
	f.t.Helper()
	testkit.Must(f.t, f.client.Get(f.t.Context(), client.ObjectKeyFromObject(vor), vor))
	before := vor.DeepCopy()
	change(vor)
	testkit.Must(f.t, f.client.Patch(f.t.Context(), vor, client.MergeFrom(before)))
}

// await waits until a condition of the current generation has the reason and contains the message.
func (f *fleet) await(vor *valdv1.ValdOperatorRelease, typ, reason, message string) {
	f.t.Helper()
	testkit.Eventually(f.t, timeout, func() string {
		testkit.Must(f.t, f.client.Get(f.t.Context(), client.ObjectKeyFromObject(vor), vor))
		found := meta.FindStatusCondition(vor.Status.Conditions, typ)
		if found != nil && found.Reason == reason && found.ObservedGeneration == vor.Generation && contains(found.Message, message) {
			return ""
		}
		return fmt.Sprintf("%s is not %s with %q, but %s", typ, reason, message, pretty(vor.Status))
	})
}

func (f *fleet) awaitCompleted(vor *valdv1.ValdOperatorRelease) {
	f.t.Helper()
	f.await(vor, condition.Completed, condition.ReasonSucceeded, "")
}

// work returns the Vald work of a cluster, or nil.
func (f *fleet) work(cluster string) *workv1.ManifestWork {
	f.t.Helper()
	work := &workv1.ManifestWork{}
	err := f.client.Get(f.t.Context(), client.ObjectKey{Namespace: f.cluster(cluster), Name: dispatch.WorkName("ValdRelease", f.ns, f.ns)}, work)
	if client.IgnoreNotFound(err) != nil {
		f.t.Fatal(err)
	}
	if err != nil {
		return nil
	}
	return work
}

// release returns the ValdRelease in a cluster's work.
func (f *fleet) release(cluster string) map[string]any {
	f.t.Helper()
	release := map[string]any{}
	testkit.Must(f.t, json.Unmarshal(f.work(cluster).Spec.Workload.Manifests[0].Raw, &release))
	return release
}

// reportHealth waits for a cluster's work and sets its feedback, as the work agent would.
func (f *fleet) reportHealth(cluster string, healthy bool) {
	f.t.Helper()
	testkit.Eventually(f.t, timeout, func() string {
		work := f.work(cluster)
		if work == nil {
			return "there is no work on cluster " + cluster + f.statuses()
		}
		before := work.DeepCopy()
		report(work, healthy)
		if err := f.client.Status().Patch(f.t.Context(), work, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
			return err.Error()
		}
		return ""
	})
}

func report(work *workv1.ManifestWork, healthy bool) {
	trueCondition := func(typ string) metav1.Condition {
		return metav1.Condition{Type: typ, Status: metav1.ConditionTrue, Reason: "Tested", ObservedGeneration: work.Generation, LastTransitionTime: metav1.Now()}
	}
	meta.SetStatusCondition(&work.Status.Conditions, trueCondition(workv1.WorkApplied))
	work.Status.ResourceStatus.Manifests = nil
	for i, config := range work.Spec.ManifestConfigs {
		object := &metav1.PartialObjectMetadata{}
		_ = json.Unmarshal(work.Spec.Workload.Manifests[i].Raw, object) // stored manifests are valid JSON
		kind := object.GroupVersionKind()
		manifest := workv1.ManifestCondition{
			ResourceMeta: workv1.ManifestResourceMeta{
				Ordinal: int32(i), Group: kind.Group, Version: kind.Version, Kind: kind.Kind, Resource: config.ResourceIdentifier.Resource,
				Namespace: object.Namespace, Name: object.Name,
			},
			Conditions: []metav1.Condition{trueCondition(workv1.ManifestApplied), trueCondition(workv1.ManifestAvailable)},
		}
		for _, rule := range config.FeedbackRules {
			manifest.StatusFeedbacks.Values = append(manifest.StatusFeedbacks.Values, workv1.FeedbackValue{
				Name: rule.JsonPaths[0].Name, Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: &healthy},
			})
		}
		work.Status.ResourceStatus.Manifests = append(work.Status.ResourceStatus.Manifests, manifest)
	}
}

func pretty(value any) string {
	text, err := json.Marshal(value)
	return string(text) + errorText(err)
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// statuses formats the statuses of the test's ValdOperatorReleases.
func (f *fleet) statuses() (all string) {
	list := &valdv1.ValdOperatorReleaseList{}
	testkit.Must(f.t, f.client.List(f.t.Context(), list, client.InNamespace(f.ns)))
	for _, vor := range list.Items {
		all += "; " + vor.Name + " has status " + pretty(vor.Status)
	}
	return all
}
