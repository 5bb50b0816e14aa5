package e2e

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// teamRoles returns the hub and spoke objects that docs/security.md lists for a team.
func teamRoles(t *testing.T, namespace string) (hub, spoke []*unstructured.Unstructured) {
	t.Helper()
	content, err := os.ReadFile("../../docs/security.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(content), -1)
	if len(blocks) != 2 {
		t.Fatalf("docs/security.md has %d blocks of YAML, want one for the hub and one for each cluster", len(blocks))
	}
	decode := func(text string) (objects []*unstructured.Unstructured) {
		for _, document := range strings.Split(strings.ReplaceAll(text, "team-a", namespace), "---\n") {
			object := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
				t.Fatal(err)
			}
			objects = append(objects, object)
		}
		return objects
	}
	return decode(blocks[0][1]), decode(blocks[1][1])
}

// teamClient acts as a member of the team of a namespace.
func teamClient(t *testing.T, namespace string) client.Client {
	t.Helper()
	config := rest.CopyConfig(shared.fleet.Hub().Config)
	config.Impersonate = rest.ImpersonationConfig{UserName: "member", Groups: []string{namespace, "system:authenticated"}}
	member, err := client.New(config, client.Options{Scheme: shared.hubClient.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	return member
}

// A definition that applies arbitrary objects must not let a team escalate its privileges.
func TestTeamIsLimitedToItsServiceAccount(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	hubObjects, spokeObjects := teamRoles(t, namespace)
	for _, object := range hubObjects {
		create(t, object)
	}
	for name, spokeClient := range shared.spokeClients {
		err := spokeClient.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}})
		if err != nil && !apierrors.IsAlreadyExists(err) {
			t.Fatal(err)
		}
		for _, object := range spokeObjects {
			if err := spokeClient.Create(t.Context(), object.DeepCopy()); err != nil {
				t.Fatalf("creating %s %s on %s: %v", object.GetKind(), object.GetName(), name, err)
			}
		}
	}
	typ := newObjectsDefinition(t)
	adminBinding := map[string]any{
		"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding", "metadata": map[string]any{"name": namespace},
		"roleRef":  map[string]any{"apiGroup": rbacv1.GroupName, "kind": "ClusterRole", "name": "cluster-admin"},
		"subjects": []any{map[string]any{"kind": "ServiceAccount", "namespace": namespace, "name": "deployer"}},
	}
	member := teamClient(t, namespace)
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "tool"}}
	app.Spec.ServiceAccountName = "deployer"
	app.Spec.Placement.Clusters = []string{"dev-eu"}
	component("raw", typ, objects(settings("a")))(app)
	if err := member.Create(t.Context(), app); err != nil {
		t.Fatalf("a member of the team cannot create an Application with the roles of docs/security.md: %v", err)
	}
	awaitReady(t, app)

	edit(t, app, setProperties("raw", objects(settings("a"), adminBinding)))
	spokeClient := shared.spokeClients["dev-eu"]
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		delivered := &corev1alpha1.Component{}
		if err := spokeClient.Get(ctx, types.NamespacedName{Namespace: namespace, Name: "tool-raw"}, delivered); err != nil {
			return err
		}
		applied := meta.FindStatusCondition(delivered.Status.Conditions, condition.Applied)
		if applied == nil || applied.Reason != condition.ReasonApplyFailed || !strings.Contains(applied.Message, "ServiceAccount "+namespace+"/deployer") {
			return fmt.Errorf("the Component does not name the account that lacks the permission: %+v", applied)
		}
		return nil
	})
	err := spokeClient.Get(t.Context(), types.NamespacedName{Name: namespace}, &rbacv1.ClusterRoleBinding{})
	if !apierrors.IsNotFound(err) {
		t.Errorf("the team made itself an administrator of the cluster (%v)", err)
	}
}
