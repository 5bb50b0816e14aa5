package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Objects of the hub's chart.
const (
	applierRole = "wheelwright-fleet-applier"
	hubBinding  = "wheelwright-hub"
)

// planHub sets the defaults of a Space that targets the hub, and rejects flags that do not apply to it.
func (d *Deployment) planHub(space *spaceChange) error {
	spec := &space.desired.Spec
	switch {
	case space.current != nil && d.Target != nil && d.Target.Hub && !space.current.TargetsHub():
		return fmt.Errorf("the Space %s exists and does not target the hub: choose another name", d.Name)
	case !space.desired.TargetsHub():
		return nil
	case d.Target != nil && !d.Target.Hub:
		return fmt.Errorf("the Space %s targets the hub, and cannot have clusters: choose another name", d.Name)
	case len(d.Secrets) > 0 || d.DeletionProtection != nil:
		return errors.New("--secret and --deletion-protection are for clusters, and cannot be used for the hub")
	}
	if space.current == nil {
		spec.DeletionProtection = nil
	}
	spec.ServiceAccountName = cmp.Or(spec.ServiceAccountName, d.Name)
	return nil
}

// bootstrap creates what a Space needs to target the hub: its namespace, its account, and the hub's permission to act as that account.
func (d *Deployment) bootstrap(ctx context.Context, space *spaceChange) error {
	account := hubset.AccountOf(space.desired)
	if problems := validation.IsDNS1123Label(account.Namespace); len(problems) > 0 {
		return fmt.Errorf("namespace %q is invalid: %s", account.Namespace, problems[0])
	}
	binding := &rbacv1.ClusterRoleBinding{}
	switch err := d.Hub.Client.Get(ctx, client.ObjectKey{Name: hubBinding}, binding); {
	case apierrors.IsForbidden(err) && (space.current != nil || d.ServiceAccount != ""):
		return nil // an administrator may have prepared the account, and the hub checks in any case
	case apierrors.IsForbidden(err):
		return fmt.Errorf("creating a ServiceAccount for the Space takes an administrator of the hub: ask one, or name an account with --service-account (%w)", err)
	case err != nil:
		return fmt.Errorf("finding the hub manager's ServiceAccount: %w", err)
	case len(binding.Subjects) == 0:
		return fmt.Errorf("the ClusterRoleBinding %s has no subjects: install the hub's chart again", hubBinding)
	}
	applier := rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: account.Namespace, Name: account.Name}
	if err := d.ensureAccount(ctx, applier, space.current == nil && d.ServiceAccount == ""); err != nil {
		return err
	}
	hub := binding.Subjects[0]
	err := d.grant(ctx, "wheelwright-hub-as-"+account.Name, authorizationv1.ResourceAttributes{Verb: "impersonate", Resource: "serviceaccounts", Name: account.Name}, hub)
	if git := space.desired.Spec.Git; err == nil && git != nil && git.SecretRef != nil {
		// The hub fetches with the Secret, and the account needs it to apply Spaces that name it, such as this one.
		name := git.SecretRef.Name
		err = d.grant(ctx, "wheelwright-"+account.Name+"-reads-"+name, authorizationv1.ResourceAttributes{Verb: "get", Resource: "secrets", Name: name}, hub, applier)
	}
	return err
}

// ensureAccount binds the role only to an account that it creates. One that exists may be in use for something else.
func (d *Deployment) ensureAccount(ctx context.Context, account rbacv1.Subject, mayCreate bool) error {
	key := client.ObjectKey{Namespace: account.Namespace, Name: account.Name}
	switch err := d.Hub.Client.Get(ctx, key, &corev1.ServiceAccount{}); {
	case err == nil, apierrors.IsForbidden(err) && !mayCreate:
		return nil
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("reading ServiceAccount %s: %w", key, err)
	case !mayCreate:
		return fmt.Errorf("there is no ServiceAccount %s on the hub: create it, and bind the ClusterRole %s or a narrower one to it", key, applierRole)
	}
	if err := d.Hub.Client.Get(ctx, client.ObjectKey{Name: applierRole}, &rbacv1.ClusterRole{}); err != nil {
		return fmt.Errorf("the hub's chart may be too old for --hub: %w", err)
	}
	// Create the account last, so that a rerun completes an interrupted setup.
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: applierRole + ":" + account.Namespace + ":" + account.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: applierRole}, Subjects: []rbacv1.Subject{account},
	}
	for _, step := range []struct {
		kind   string
		object client.Object
	}{
		{"ClusterRoleBinding", binding},
		{"Namespace", &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: account.Namespace}}},
		{"ServiceAccount", &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: account.Namespace, Name: account.Name}}},
	} {
		if err := d.createIfMissing(ctx, step.kind, step.object); err != nil {
			return err
		}
	}
	d.reportf("warning: anyone who can push to the repository, or run pods in namespace %s of the hub, can change the whole fleet", account.Namespace)
	return d.awaitPermission(ctx, account, authorizationv1.ResourceAttributes{Verb: "create", Group: v1alpha1.GroupVersion.Group, Resource: "spaces"})
}

// grant gives ServiceAccounts one verb on one object of the namespace, unless they have it.
func (d *Deployment) grant(ctx context.Context, name string, permission authorizationv1.ResourceAttributes, subjects ...rbacv1.Subject) error {
	permission.Namespace = d.Hub.Namespace
	var lacking []rbacv1.Subject
	for _, subject := range subjects {
		if allowed, err := d.isAllowed(ctx, subject, permission); apierrors.IsForbidden(err) {
			return nil // the hub reports what is missing
		} else if err != nil {
			return err
		} else if !allowed {
			lacking = append(lacking, subject)
		}
	}
	if len(lacking) == 0 {
		return nil
	}
	objectMeta := metav1.ObjectMeta{Namespace: d.Hub.Namespace, Name: name}
	rule := rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{permission.Resource}, ResourceNames: []string{permission.Name}, Verbs: []string{permission.Verb}}
	if err := d.createIfMissing(ctx, "Role", &rbacv1.Role{ObjectMeta: objectMeta, Rules: []rbacv1.PolicyRule{rule}}); err != nil {
		return err
	}
	binding := &rbacv1.RoleBinding{ObjectMeta: objectMeta, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name}, Subjects: subjects}
	if err := d.createIfMissing(ctx, "RoleBinding", binding); err != nil {
		return err
	}
	return d.awaitPermission(ctx, lacking[0], permission)
}

func (d *Deployment) createIfMissing(ctx context.Context, kind string, object client.Object) error {
	switch err := d.Hub.Client.Create(ctx, object); {
	case err == nil:
		d.reportf("%s %s is created", kind, object.GetName())
	case !apierrors.IsAlreadyExists(err):
		return fmt.Errorf("creating %s %s: %w", kind, object.GetName(), err)
	}
	return nil
}

func (d *Deployment) isAllowed(ctx context.Context, subject rbacv1.Subject, permission authorizationv1.ResourceAttributes) (bool, error) {
	user := hubset.Account{Namespace: subject.Namespace, Name: subject.Name}.User()
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: &permission}}
	if err := d.Hub.Client.Create(ctx, review); err != nil {
		return false, fmt.Errorf("checking the permissions of %s: %w", user, err)
	}
	return review.Status.Allowed, nil
}

// awaitPermission waits until the authorizer has seen a new binding, which no watch reveals.
func (d *Deployment) awaitPermission(ctx context.Context, subject rbacv1.Subject, permission authorizationv1.ResourceAttributes) error {
	err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		return d.isAllowed(ctx, subject, permission)
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return fmt.Errorf("the ServiceAccount %s/%s still cannot %s %s: check whether its role or binding was edited", subject.Namespace, subject.Name, permission.Verb, permission.Resource)
	}
	return err
}
