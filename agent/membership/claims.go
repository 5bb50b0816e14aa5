package membership

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/version"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// Claims maintains the ClusterClaims that report the cluster's node pools and the agent's version and capabilities to
// the hub. A cluster without pools claims "none", which distinguishes it from one that has not reported yet.
type Claims struct {
	spokeClient client.Client // reads from the manager's cache
	spokeReader client.Reader // reads live
	publicKey   string
}

const (
	// none is the claim of a cluster without pools. OCM rejects an empty value.
	none = "none"
	// ownerRole is the ClusterRole that owns the claims.
	ownerRole = "wheelwright-agent-membership"
)

// SetupClaims adds the controller that keeps the claims.
//
// Deprecated: Use SetupClaimsWithKey.
func SetupClaims(mgr ctrl.Manager) error { return SetupClaimsWithKey(mgr, "") }

// SetupClaimsWithKey is SetupClaims with one more claim, unless it is empty: the public key for which the hub encrypts Secrets.
func SetupClaimsWithKey(mgr ctrl.Manager, publicKey string) error {
	names := []string{nodepool.ClaimName, version.ClaimName, capability.ClaimName}
	if publicKey != "" {
		names = append(names, encryption.ClaimName)
	}
	claims := func(context.Context, client.Object) []reconcile.Request {
		requests := make([]reconcile.Request, len(names))
		for i, name := range names {
			requests[i].Name = name
		}
		return requests
	}
	ours := predicate.NewPredicateFuncs(func(object client.Object) bool { return slices.Contains(names, object.GetName()) })
	err := ctrl.NewControllerManagedBy(mgr).
		Named("cluster-claims").
		For(&clusterv1alpha1.ClusterClaim{}, builder.WithPredicates(ours)).
		WatchesMetadata(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(claims), builder.WithPredicates(predicate.LabelChangedPredicate{})).
		Complete(&Claims{spokeClient: mgr.GetClient(), spokeReader: mgr.GetAPIReader(), publicKey: publicKey})
	if err != nil {
		return fmt.Errorf("setting up the ClusterClaim controller: %w", err)
	}
	return nil
}

// Reconcile creates or updates one ClusterClaim.
func (c *Claims) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	switch request.Name {
	case version.ClaimName:
		return reconcile.Result{}, c.write(ctx, request.Name, version.Version)
	case capability.ClaimName:
		return reconcile.Result{}, c.write(ctx, request.Name, capability.Claim())
	case encryption.ClaimName:
		return reconcile.Result{}, c.write(ctx, request.Name, c.publicKey)
	}
	nodes := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "NodeList"}}
	if err := c.spokeClient.List(ctx, nodes, client.UnsafeDisableDeepCopy); err != nil {
		return reconcile.Result{}, fmt.Errorf("listing the nodes: %w", err)
	}
	value, complete := nodepool.Claim(func(yield func(map[string]string) bool) {
		for i := range nodes.Items {
			if !yield(nodes.Items[i].Labels) {
				return
			}
		}
	})
	if !complete {
		ctrl.LoggerFrom(ctx).Info("There are more node pools than fit into a ClusterClaim, so the hub does not see the last ones")
	}
	if value == "" {
		value = none
	}
	return reconcile.Result{}, c.write(ctx, request.Name, value)
}

// write sets a claim's value and owner. Claims are garbage collected with the agent, because they would go stale
// without it.
func (c *Claims) write(ctx context.Context, name, value string) error {
	claim := &clusterv1alpha1.ClusterClaim{}
	err := c.spokeClient.Get(ctx, types.NamespacedName{Name: name}, claim)
	isNew := apierrors.IsNotFound(err)
	if err == nil && claim.Spec.Value == value && len(claim.OwnerReferences) > 0 {
		return nil
	}
	if err == nil || isNew {
		claim.Name, claim.Spec.Value = name, value
		claim.OwnerReferences, err = c.owner(ctx)
	}
	switch {
	case err != nil:
	case isNew:
		err = c.spokeClient.Create(ctx, claim)
	default:
		err = c.spokeClient.Update(ctx, claim)
	}
	if err != nil {
		return fmt.Errorf("reporting to the hub in ClusterClaim %s: %w", name, err)
	}
	return nil
}

// owner returns a reference to the ClusterRole that lets the agent write claims. It is installed with the agent, and
// cluster-scoped like the claims. It is read for each write, because a recreated role has a new UID and no claim may be
// written once it is gone.
func (c *Claims) owner(ctx context.Context) ([]metav1.OwnerReference, error) {
	role := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "ClusterRole"}}
	if err := c.spokeReader.Get(ctx, types.NamespacedName{Name: ownerRole}, role); err != nil {
		return nil, fmt.Errorf("reading ClusterRole %s: %w", ownerRole, err)
	}
	return []metav1.OwnerReference{{APIVersion: role.APIVersion, Kind: role.Kind, Name: role.Name, UID: role.UID}}, nil
}
