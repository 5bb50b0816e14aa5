package secrets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// forbiddenRecheck is the retry interval for a Secret that the hub may not read. The hub cannot watch RoleBindings.
const forbiddenRecheck = 5 * time.Second

// reconciler reconciles one Secret of the hub, which need not exist.
type reconciler struct {
	hubClient  client.Client // reads from the cache
	hubReader  client.Reader // reads live
	dispatcher *ocm.Dispatcher
	ring       func() *sign.Ring
	// hubAccount is NAMESPACE:NAME of the hub's ServiceAccount, for messages.
	hubAccount string
	watches    *watches
	reports    *Reports
}

// Reconcile delivers a Secret to the clusters that need it, and removes it from the others.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	key := request.NamespacedName
	// 1. Find the clusters that need or have the Secret.
	state, err := r.observe(ctx, key)
	if err != nil {
		return reconcile.Result{}, err
	}
	// 2. Read the Secret. Clusters keep their copy while it is unreadable.
	source, unusable, readErr := r.read(ctx, key, len(state.listers) > 0)
	// 3. Deliver and withdraw.
	plans := decide(state)
	findings := make([]finding, len(plans))
	failure := rollout.InParallel(len(plans), func(i int) (err error) {
		switch plan := plans[i]; {
		case plan.withdraw:
			return r.withdraw(ctx, plan.carrier)
		case source != nil && len(plan.receivers) > 0:
			findings[i], err = r.deliver(ctx, source, plan)
		}
		return err
	})
	// 4. Re-sign retained works after a change of the signing key.
	failure = errors.Join(readErr, failure, r.dispatcher.Resign(ctx, ownerOf(key), func(object *unstructured.Unstructured) (*dispatch.Content, error) {
		return verifiedContent(object, key, r.ring())
	}))
	if readErr == nil {
		r.reports.publish(key, summarize(state.listers, unusable, plans, findings))
	}
	if failure == nil && unusable.reason == condition.ReasonSecretForbidden {
		return reconcile.Result{RequeueAfter: forbiddenRecheck}, nil
	}
	return reconcile.Result{}, failure
}

func (r *reconciler) observe(ctx context.Context, key types.NamespacedName) (state, error) {
	found := state{listers: map[string]lister{}, users: map[string][]user{}, carriers: map[string]*workv1.ManifestWork{}, unsettled: map[string][]string{}}
	apps := &corev1alpha1.ApplicationList{}
	if err := r.hubClient.List(ctx, apps, client.MatchingFields{secretIndex: key.String()}, client.UnsafeDisableDeepCopy); err != nil {
		return found, fmt.Errorf("listing the Applications of Secret %s: %w", key, err)
	}
	for i := range apps.Items {
		app := &apps.Items[i]
		fleet, selection, err := rollout.Select(ctx, r.hubClient, app.Namespace, app.Spec.Placement)
		if err != nil {
			return found, err
		}
		found.fleet = fleet
		entry, namespaces := entryOf(app, key.Name)
		found.listers[app.Name] = lister{
			selects: sets.New(selection.Clusters...), leaving: !app.DeletionTimestamp.IsZero() || app.Spec.Retirement != nil,
			restart: entry.RestartWorkloads, namespaces: namespaces,
			account: app.Spec.ServiceAccountName,
		}
	}
	works, err := r.works(ctx, client.MatchingFields{secretIndex: key.String()})
	if err != nil {
		return found, err
	}
	for i := range works {
		found.add(&works[i])
	}
	for cluster := range found.carriers {
		for _, app := range found.formerUsers(cluster) {
			unsettled, err := r.isUnsettled(ctx, types.NamespacedName{Namespace: key.Namespace, Name: app}, cluster)
			if err != nil {
				return found, err
			}
			if unsettled {
				found.unsettled[cluster] = append(found.unsettled[cluster], app)
			}
		}
	}
	return found, nil
}

// isUnsettled reports whether an Application may still need a Secret that its Components on a cluster no longer list.
func (r *reconciler) isUnsettled(ctx context.Context, key types.NamespacedName, cluster string) (bool, error) {
	works, err := r.works(ctx, client.InNamespace(cluster), client.MatchingFields{applicationIndex: key.String()})
	if err != nil {
		return false, err
	}
	app := &corev1alpha1.Application{}
	if err := r.hubClient.Get(ctx, key, app); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("reading Application %s: %w", key, err)
	}
	return slices.ContainsFunc(works, func(work workv1.ManifestWork) bool {
		return !isCarrier(&work) && (!dispatch.IsHealthy(&work) || mayRollBack(app))
	}), nil
}

// works returns cached works, which must not be changed.
func (r *reconciler) works(ctx context.Context, options ...client.ListOption) ([]workv1.ManifestWork, error) {
	list := &workv1.ManifestWorkList{}
	if err := r.hubClient.List(ctx, list, append(options, client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, fmt.Errorf("listing the works that concern Secrets: %w", err)
	}
	return list.Items, nil
}

// read returns a listed Secret, or why it cannot be delivered. It is read live, so that the hub caches no plain text.
func (r *reconciler) read(ctx context.Context, key types.NamespacedName, listed bool) (*corev1.Secret, finding, error) {
	if !listed {
		r.watches.stop(key)
		return nil, finding{}, nil
	}
	secret := &corev1.Secret{}
	err := r.watches.ensure(ctx, key) // first, so that no change is missed
	if err == nil {
		err = r.hubReader.Get(ctx, key, secret)
	}
	switch {
	case apierrors.IsForbidden(err):
		return nil, finding{condition.ReasonSecretForbidden, fmt.Sprintf("the hub is not allowed to get and watch Secret %s: run kubectl create rolebinding "+
			"wheelwright-hub-secrets -n %s --clusterrole=wheelwright-hub-secrets --serviceaccount=%s", key, key.Namespace, r.hubAccount)}, nil
	case apierrors.IsNotFound(err):
		return nil, finding{condition.ReasonSecretMissing, fmt.Sprintf(
			"there is no Secret %s on the hub: create it, or remove it from spec.secrets; clusters keep the copy that they have", key)}, nil
	case err != nil:
		return nil, finding{}, fmt.Errorf("reading Secret %s: %w", key, err)
	}
	if problem := check(secret); problem != "" {
		return nil, finding{condition.ReasonSecretInvalid, fmt.Sprintf("Secret %s cannot be delivered: %s", key, problem)}, nil
	}
	return secret, finding{}, nil
}

// deliver writes the work of one cluster unless it is current, and returns what the cluster still lacks.
func (r *reconciler) deliver(ctx context.Context, source *corev1.Secret, plan plan) (finding, error) {
	key := client.ObjectKeyFromObject(source)
	noKey := finding{condition.ReasonEncryptionKeyMissing, fmt.Sprintf("Secret %s cannot be encrypted for cluster %s, which reports no valid ClusterClaim %s: "+
		"OCM reports only 20 custom claims by default, so raise the klusterlet's limit or delete other claims", key.Name, plan.cluster, encryption.ClaimName)}
	waiting := finding{condition.ReasonWaitingForSecret, fmt.Sprintf("Secret %s is not current on cluster %s yet; for details, run "+
		"kubectl describe encryptedsecret %s -n %s --context %s", key.Name, plan.cluster, key.Name, key.Namespace, plan.cluster)}
	if plan.recipient == "" {
		return noKey, nil
	}
	if isCurrent(source, plan, r.ring().SigningEpoch()) {
		if dispatch.IsHealthy(plan.carrier) {
			return finding{}, nil
		}
		return waiting, nil
	}
	if verified, err := r.verifyAccounts(ctx, key, plan); err != nil {
		return finding{condition.ReasonDispatchFailed, err.Error()}, err
	} else if !verified {
		return waiting, nil
	}
	delivery, err := newDelivery(source, plan)
	if err == nil {
		err = r.dispatcher.Deliver(ctx, delivery)
	}
	closed := (*dispatch.ClosedError)(nil)
	switch {
	case errors.Is(err, encryption.ErrPublicKey):
		return noKey, nil
	case errors.As(err, &closed):
		return finding{closed.Reason, fmt.Sprintf("Secret %s: %s", key.Name, closed.Message)}, nil
	case err != nil && !errors.Is(err, dispatch.ErrTerminating):
		return finding{condition.ReasonDispatchFailed, err.Error()}, err
	}
	return waiting, nil
}

// withdraw deletes a work, unless the addon is being disabled. The addon's controller then decides whether the Secret stays.
func (r *reconciler) withdraw(ctx context.Context, work *workv1.ManifestWork) error {
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	err := r.hubClient.Get(ctx, types.NamespacedName{Namespace: work.Namespace, Name: dispatch.AddonName}, addon)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading the addon of cluster %s: %w", work.Namespace, err)
	}
	if !addon.DeletionTimestamp.IsZero() {
		return nil
	}
	return r.dispatcher.Withdraw(ctx, dispatch.Work{
		UID: work.UID, Cluster: work.Namespace, Name: work.Name, Object: work.Annotations[dispatch.ObjectAnnotation], Deleting: !work.DeletionTimestamp.IsZero(),
	})
}
