package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/hub"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/hub/vald"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// valdClusters is the number of clusters that the ValdOperatorRelease targets. They exist only as objects on the hub.
var valdClusters = rounds(1000, 20)

// valdHub is a hub with many clusters and an in-process ValdOperatorRelease controller, without client-side rate
// limits.
type valdHub struct {
	client client.WithWatch
	vor    *valdv1.ValdOperatorRelease
	// writes counts the controller's write requests.
	writes atomic.Int64
	wake   chan event.GenericEvent
}

// valdOnHub measures what one ValdOperatorRelease for 1,000 clusters costs a hub.
func valdOnHub(ctx context.Context, config *rest.Config) (results []record, err error) {
	h := &valdHub{wake: make(chan event.GenericEvent)}
	if err := h.prepare(ctx, unthrottled(config)); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	defer func() { cancel(); err = errors.Join(err, <-done) }()
	if err := h.run(ctx, unthrottled(config), done); err != nil {
		return nil, err
	}
	return h.measure(ctx)
}

// prepare creates the clusters, and builds a ValdOperatorRelease for all of them without creating it.
func (h *valdHub) prepare(ctx context.Context, config *rest.Config) (err error) {
	scheme := runtime.NewScheme()
	if err := hub.AddToScheme(scheme); err != nil {
		return err
	}
	if h.client, err = client.NewWithWatch(config, client.Options{Scheme: scheme}); err != nil {
		return err
	}
	h.vor = &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(examples.Vald, h.vor); err != nil {
		return err
	}
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "all"}}
	set.Spec.ClusterSelector = clusterv1beta2.ManagedClusterSelector{SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{}}
	err = h.create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: h.vor.Namespace}}, set, &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: h.vor.Namespace, Name: "all"}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "all"},
	})
	if err != nil {
		return err
	}
	h.vor.Spec.Infrastructure = h.vor.Spec.Infrastructure[:1]
	h.vor.Spec.Infrastructure[0].Clusters = nil
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelWriters)
	for n := range valdClusters {
		name := fmt.Sprintf("cluster-%04d", n)
		h.vor.Spec.Infrastructure[0].Clusters = append(h.vor.Spec.Infrastructure[0].Clusters, valdv1.Cluster{ID: name, Name: name})
		group.Go(func() error { return h.join(ctx, name) })
	}
	return group.Wait()
}

func (h *valdHub) create(ctx context.Context, objects ...client.Object) error {
	for _, object := range objects {
		if err := h.client.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %s: %w", object.GetName(), err)
		}
	}
	return nil
}

func (h *valdHub) join(ctx context.Context, name string) error {
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
	addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{
		Namespace: name, Name: dispatch.AddonName, Finalizers: []string{dispatch.AddonFinalizer},
	}}
	if err := h.create(ctx, cluster, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}, addon); err != nil {
		return err
	}
	trueCondition := func(typ string) metav1.Condition {
		return metav1.Condition{Type: typ, Status: metav1.ConditionTrue, Reason: "Measured"}
	}
	meta.SetStatusCondition(&cluster.Status.Conditions, trueCondition(clusterv1.ManagedClusterConditionAvailable))
	meta.SetStatusCondition(&addon.Status.Conditions, trueCondition(addonv1alpha1.ManagedClusterAddOnManifestApplied))
	meta.SetStatusCondition(&addon.Status.Conditions, trueCondition(addonv1alpha1.ManagedClusterAddOnConditionAvailable))
	return errors.Join(h.client.Status().Update(ctx, cluster), h.client.Status().Update(ctx, addon))
}

// run starts the controller. It sends to done when the controller stops or fails to start.
func (h *valdHub) run(ctx context.Context, config *rest.Config, done chan<- error) error {
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if request.Method != http.MethodGet {
				h.writes.Add(1)
			}
			return next.RoundTrip(request)
		})
	})
	mgr, err := h.manager(ctx, config)
	if err != nil {
		done <- nil
		return err
	}
	go func() { done <- mgr.Start(ctx) }()
	return nil
}

func (h *valdHub) manager(ctx context.Context, config *rest.Config) (ctrl.Manager, error) {
	settings, err := vald.ReadConfig(os.Getenv)
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme: h.client.Scheme(), Cache: cache.Options{ByObject: hub.CacheOptions()}, Metrics: metricsserver.Options{BindAddress: "0"},
	})
	if err != nil {
		return nil, err
	}
	if err := ocm.Index(ctx, mgr.GetFieldIndexer()); err != nil {
		return nil, err
	}
	ring := sign.NewRing()
	dispatcher := ocm.New(ocm.Options{
		HubClient: mgr.GetClient(), HubReader: mgr.GetAPIReader(), Features: dispatch.Features{FeedbackWatch: true},
		Ring: func() *sign.Ring { return ring }, ProgressDeadline: time.Hour,
	})
	return mgr, vald.Setup(mgr, vald.Options{
		Engine: rollout.New(dispatcher, rollout.Options{}), Config: settings, Workers: 1, KeyChanges: h.wake,
	})
}

// reconciles returns the controller's total number of reconciles.
func reconciles() (float64, error) {
	families, err := metrics.Registry.Gather()
	if err != nil {
		return 0, err
	}
	total := 0.0
	for _, family := range families {
		if family.GetName() != "controller_runtime_reconcile_total" {
			continue
		}
		for _, metric := range family.GetMetric() {
			for _, label := range metric.GetLabel() {
				if label.GetValue() == "vald" {
					total += metric.GetCounter().GetValue()
				}
			}
		}
	}
	return total, nil
}
