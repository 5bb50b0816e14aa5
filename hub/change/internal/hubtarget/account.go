package hubtarget

import (
	"context"
	"fmt"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/retry"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const fieldManager = "wheelwright-space"

func impersonate(mgr ctrl.Manager, account hubset.Account) (client.Client, error) {
	config := rest.CopyConfig(mgr.GetConfig())
	config.Impersonate = rest.ImpersonationConfig{UserName: account.User()}
	accountClient, err := client.New(config, client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return nil, fmt.Errorf("connecting as %s: %w", account.User(), err)
	}
	return client.WithFieldValidation(client.WithFieldOwner(accountClient, fieldManager), metav1.FieldValidationStrict), nil
}

// checkImpersonation verifies that the hub may impersonate the account. The API server's errors do not distinguish this
// from a permission that the account lacks.
func checkImpersonation(ctx context.Context, hubClient client.Client, space *changev1alpha1.Space) error {
	account := hubset.AccountOf(space)
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "impersonate", Resource: "serviceaccounts", Namespace: account.Namespace, Name: account.Name},
	}}
	if err := hubClient.Create(ctx, review); err != nil {
		return fmt.Errorf("asking whether the hub can act as %s: %w", account.User(), err)
	}
	if !review.Status.Allowed {
		return refusal{fmt.Errorf("the hub may not act as ServiceAccount %s: grant the ServiceAccount wheelwright-hub the verb impersonate on it, or run wheel deploy %s --git %s --hub -n %s",
			account.Name, space.Name, space.Spec.Git.Repo, space.Namespace)}
	}
	return nil
}

// actor performs all writes of a Space as its ServiceAccount.
type actor struct {
	accountClient client.Client
	user          string
	now           func() time.Time
}

// get returns nil if the object does not exist.
func (a actor) get(ctx context.Context, object client.Object) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(object.GetObjectKind().GroupVersionKind())
	if err := a.accountClient.Get(ctx, client.ObjectKeyFromObject(object), live); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return live, nil
}

// tryCreate dry-runs the creation of an object. A dry run needs an existing namespace, so kube-public stands in for a
// new one: it always exists, and only cluster-wide permissions apply there too.
func (a actor) tryCreate(ctx context.Context, object *unstructured.Unstructured, inNewNamespace bool) error {
	trial := object.DeepCopy()
	if !inNewNamespace {
		return a.accountClient.Create(ctx, trial, client.DryRunAll)
	}
	trial.SetNamespace(metav1.NamespacePublic)
	if err := client.IgnoreAlreadyExists(a.accountClient.Create(ctx, trial, client.DryRunAll)); err != nil {
		return fmt.Errorf("%w (checked in %s, since namespace %s does not exist yet)", err, metav1.NamespacePublic, object.GetNamespace())
	}
	return nil
}

// tryUpdate reports whether an update would change the object after server-side defaulting. It signs next if the
// ChangeRecord of the edit needs the account's name.
func (a actor) tryUpdate(ctx context.Context, live, next *unstructured.Unstructured) (bool, error) {
	if isSame(live, next) {
		return false, nil
	}
	protection, result := protectionOf(live), next.DeepCopy()
	err := a.accountClient.Update(ctx, result, client.DryRunAll)
	if protection != nil && protection.Enforced && apierrors.IsForbidden(err) { // signing is itself a protected edit, so sign only when required
		a.sign(next)
		result = next.DeepCopy()
		err = a.accountClient.Update(ctx, result, client.DryRunAll)
	}
	if err != nil || isSame(live, result) {
		return false, err
	}
	if protection != nil && !protection.Enforced {
		a.sign(next)
	}
	return true, nil
}

// remove deletes an object, unless it was replaced or edited since it was listed.
func (a actor) remove(ctx context.Context, listed *metav1.PartialObjectMetadata) error {
	expected := fingerprint(listed)
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		live, err := a.get(ctx, listed)
		if live == nil || fingerprint(live) != expected {
			return err // the edit triggers another reconcile
		}
		protection := protectionOf(live)
		isRecorded := protection != nil && (protection.Gated || protection.Base == live.GetName())
		if isRecorded && live.GetAnnotations()[changev1alpha1.ChangedByAnnotation] != a.user {
			a.sign(live)
			if err := a.accountClient.Update(ctx, live); err != nil {
				return err
			}
			expected = fingerprint(live)
		}
		uid, version := live.GetUID(), live.GetResourceVersion()
		return client.IgnoreNotFound(a.accountClient.Delete(ctx, live, client.Preconditions{UID: &uid, ResourceVersion: &version}))
	})
}

func (a actor) sign(space *unstructured.Unstructured) {
	space.SetAnnotations(labels.Merge(space.GetAnnotations(), labels.Set{
		changev1alpha1.ChangedByAnnotation: a.user, changev1alpha1.ChangedAtAnnotation: a.now().UTC().Format(time.RFC3339Nano),
	}))
}

// protectionOf reads the status.protection of a Space. Other kinds have none.
func protectionOf(live *unstructured.Unstructured) *changev1alpha1.SpaceProtection {
	fields, found, _ := unstructured.NestedMap(live.Object, "status", "protection")
	protection := &changev1alpha1.SpaceProtection{}
	if !found || runtime.DefaultUnstructuredConverter.FromUnstructured(fields, protection) != nil {
		return nil
	}
	return protection
}

func isSame(a, b *unstructured.Unstructured) bool {
	return equality.Semantic.DeepEqual(a.Object["spec"], b.Object["spec"]) && labels.Equals(a.GetLabels(), b.GetLabels()) && labels.Equals(a.GetAnnotations(), b.GetAnnotations())
}
