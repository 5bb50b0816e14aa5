package testplane

import (
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// AwaitRight waits until the API server allows the request in spec. The RBAC authorizer is cached, so new bindings take
// effect with a delay.
func AwaitRight(t testing.TB, config *rest.Config, spec authorizationv1.SubjectAccessReviewSpec) {
	t.Helper()
	admin, err := kubernetes.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	denial := Await(time.Minute, func() string {
		review := &authorizationv1.SubjectAccessReview{Spec: spec}
		response, err := admin.AuthorizationV1().SubjectAccessReviews().Create(t.Context(), review, metav1.CreateOptions{})
		switch {
		case err != nil:
			return err.Error()
		case !response.Status.Allowed:
			return "denied: " + response.Status.Reason
		}
		return ""
	})
	if denial != "" {
		t.Fatalf("timed out waiting for the permissions of %s: %s", spec.User, denial)
	}
}

// Grant grants a user permissions in a namespace and waits for them to take effect.
func Grant(t testing.TB, config *rest.Config, namespace, user string, rules ...rbacv1.PolicyRule) {
	t.Helper()
	admin, err := kubernetes.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	objectMeta := metav1.ObjectMeta{Namespace: namespace, Name: user}
	if _, err := admin.RbacV1().Roles(namespace).Create(t.Context(), &rbacv1.Role{ObjectMeta: objectMeta, Rules: rules}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.RbacV1().RoleBindings(namespace).Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: objectMeta, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: user},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: user}},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	rule := rules[0] // the rules of a Role take effect together
	resource, subresource, _ := strings.Cut(rule.Resources[0], "/")
	AwaitRight(t, config, authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: &authorizationv1.ResourceAttributes{
		Namespace: namespace, Verb: rule.Verbs[0], Group: rule.APIGroups[0], Resource: resource, Subresource: subresource,
	}})
}
