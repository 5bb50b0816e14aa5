package valdoperator

import (
	"context"
	"errors"
	"fmt"

	"helm.sh/helm/v3/pkg/chart"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet/apply"
)

// finalizer is the finalizer used by Operator SDK.
const finalizer = "uninstall-helm-release"

// Kind is the kind that the operator reconciles.
var Kind = schema.GroupVersionKind{Group: "vald.vdaas.org", Version: "v1", Kind: "ValdRelease"}

type operator struct {
	spokeClient client.Client
	config      *rest.Config
	chart       *chart.Chart
}

// Install installs the ValdRelease CRD.
func Install(ctx context.Context, spoke *rest.Config) error {
	crd, err := examples.ValdStandIn.Open("vald/valdrelease-crd.yaml")
	if err != nil {
		return err
	}
	return apply.Stream(ctx, spoke, crd)
}

// Run reconciles ValdReleases in the given namespaces, or in all if none are given, until ctx is done. The CRD must be
// installed. Two instances must not watch the same namespace.
func Run(ctx context.Context, spoke *rest.Config, namespaces ...string) error {
	chart, err := loadChart()
	if err != nil {
		return err
	}
	watched := map[string]cache.Config{}
	for _, namespace := range namespaces {
		watched[namespace] = cache.Config{}
	}
	mgr, err := ctrl.NewManager(spoke, ctrl.Options{
		Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: ptr.To(true)},
		Cache: cache.Options{DefaultNamespaces: watched},
	})
	if err != nil {
		return fmt.Errorf("creating the stand-in's manager: %w", err)
	}
	releases := &unstructured.Unstructured{}
	releases.SetGroupVersionKind(Kind)
	err = ctrl.NewControllerManagedBy(mgr).Named("vald-stand-in").For(releases).WithEventFilter(predicate.GenerationChangedPredicate{}).
		Complete(&operator{spokeClient: mgr.GetClient(), config: spoke, chart: chart})
	if err != nil {
		return fmt.Errorf("setting up the stand-in: %w", err)
	}
	return mgr.Start(ctx)
}

// Reconcile installs, upgrades or uninstalls the Helm release of a ValdRelease.
func (o *operator) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(Kind)
	if err := o.spokeClient.Get(ctx, request.NamespacedName, object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	helm, err := configuration(o.config, request.Namespace)
	if err != nil {
		return reconcile.Result{}, err
	}
	if !object.GetDeletionTimestamp().IsZero() {
		if err := uninstall(helm, request.Name); err != nil {
			return reconcile.Result{}, err
		}
		return reconcile.Result{}, o.patchFinalizer(ctx, object, controllerutil.RemoveFinalizer)
	}
	if err := o.patchFinalizer(ctx, object, controllerutil.AddFinalizer); err != nil {
		return reconcile.Result{}, err
	}
	values, _, err := unstructured.NestedMap(object.Object, "spec")
	if err != nil {
		return reconcile.Result{}, err
	}
	_, deployErr := deploy(helm, request.Name, request.Namespace, o.chart, values)
	return reconcile.Result{}, errors.Join(deployErr, o.updateStatus(ctx, object, deployErr))
}

func (o *operator) patchFinalizer(ctx context.Context, object *unstructured.Unstructured, change func(client.Object, string) bool) error {
	before := object.DeepCopy()
	if !change(object, finalizer) {
		return nil
	}
	return client.IgnoreNotFound(o.spokeClient.Patch(ctx, object, client.MergeFrom(before)))
}

// updateStatus sets the same conditions as Operator SDK.
func (o *operator) updateStatus(ctx context.Context, object *unstructured.Unstructured, deployErr error) error {
	conditions := []any{map[string]any{"type": "Initialized", "status": "True"}}
	if deployErr == nil {
		conditions = append(conditions, map[string]any{"type": "Deployed", "status": "True", "reason": "InstallSuccessful"})
	} else {
		conditions = append(conditions, map[string]any{"type": "ReleaseFailed", "status": "True", "reason": "InstallError", "message": deployErr.Error()})
	}
	before := object.DeepCopy()
	if err := unstructured.SetNestedSlice(object.Object, conditions, "status", "conditions"); err != nil {
		return err
	}
	return client.IgnoreNotFound(o.spokeClient.Status().Patch(ctx, object, client.MergeFrom(before)))
}
