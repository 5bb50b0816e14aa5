package charts_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/manifests/charts"
)

// allFeatures enables every feature that adds permissions.
var allFeatures = map[string]any{
	"clusterAdmin": true,
	"trustedKeys":  "{}", "clusterName": "dev-eu", "addon": map[string]any{"enabled": true, "leaseNamespace": "open-cluster-management-agent-addon"},
}

// docs/permissions.md must match the charts exactly: each RBAC rule needs a row with its reason.
func TestPermissionsAreDocumented(t *testing.T) {
	content, err := os.ReadFile("../../docs/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	documented := map[string]bool{}
	for line := range strings.Lines(string(content)) {
		cells := strings.Split(strings.TrimSpace(line), " | ")
		if len(cells) == 4 && strings.HasPrefix(cells[0], "| `") {
			documented[strings.Join(cells[:3], " | ")] = len(strings.Trim(cells[3], " |")) > 0
		}
	}
	for _, name := range allCharts {
		for _, permission := range permissions(t, name) {
			if !documented[permission] {
				t.Errorf("docs/permissions.md does not say why %s needs this:\n%s | … |", name, permission)
			}
			delete(documented, permission)
		}
	}
	for permission := range documented {
		t.Errorf("docs/permissions.md lists a permission that no chart grants: %s", permission)
	}
}

// The hub manager must not be able to read the cluster Secrets that OCM and others keep on the hub.
func TestHubHasNoClusterWideSecretAccess(t *testing.T) {
	inChart := map[string]bool{}
	for _, object := range rbac(t, charts.Hub) {
		role, ok := object.(*rbacv1.ClusterRole)
		if !ok {
			continue
		}
		inChart[role.Name] = true
		if role.AggregationRule != nil {
			t.Errorf("ClusterRole %s aggregates other roles, which may allow anything", role.Name)
		}
		for _, rule := range role.Rules {
			core := slices.Contains(rule.APIGroups, "") || slices.Contains(rule.APIGroups, "*")
			if core && role.Name != secretsRole && (slices.Contains(rule.Resources, "secrets") || slices.Contains(rule.Resources, "*")) {
				t.Errorf("ClusterRole %s allows %v on secrets in all namespaces", role.Name, rule.Verbs)
			}
		}
	}
	for _, object := range rbac(t, charts.Hub) {
		if binding, ok := object.(*rbacv1.ClusterRoleBinding); ok && !inChart[binding.RoleRef.Name] {
			t.Errorf("ClusterRoleBinding %s binds the external role %s, whose rules are unknown", binding.Name, binding.RoleRef.Name)
		}
		if binding, ok := object.(*rbacv1.ClusterRoleBinding); ok && binding.RoleRef.Name == secretsRole {
			t.Errorf("ClusterRoleBinding %s lets the hub read the Secrets of all namespaces", binding.Name)
		}
	}
}

// secretsRole is for RoleBindings that users create.
const secretsRole = "wheelwright-hub-secrets"

// extends maps each user-facing role to the role whose rules it starts with. The docs list only the additional rules.
var extends = map[string]string{
	"wheelwright-deployer": "wheelwright-viewer", "wheelwright-approver": "wheelwright-viewer", "wheelwright-admin": "wheelwright-deployer",
}

// permissions returns a chart's RBAC rules as the first three cells of their table rows: role, resources and verbs. It
// includes external roles that the chart binds.
func permissions(t *testing.T, name string) []string {
	var rows []string
	inChart := map[string]bool{}
	rulesOf := map[string][]rbacv1.PolicyRule{}
	add := func(role string, rules []rbacv1.PolicyRule) {
		inChart[role], rulesOf[role] = true, rules
		inherited := rulesOf[extends[role]]
		if len(inherited) > 0 && (len(rules) < len(inherited) || !reflect.DeepEqual(rules[:len(inherited)], inherited)) {
			t.Fatalf("%s does not start with the rules of %s", role, extends[role])
		}
		for _, rule := range rules[len(inherited):] {
			rows = append(rows, fmt.Sprintf("| `%s` | %s | %s", role, resources(rule), strings.Join(rule.Verbs, " ")))
		}
	}
	var bound []string
	for _, object := range rbac(t, name) {
		switch object := object.(type) {
		case *rbacv1.ClusterRole:
			add(object.Name, object.Rules)
		case *rbacv1.Role:
			add(object.Name, object.Rules)
		case *rbacv1.ClusterRoleBinding:
			bound = append(bound, object.RoleRef.Name)
		}
	}
	for _, role := range bound {
		if !inChart[role] {
			rows = append(rows, fmt.Sprintf("| `%s` | all of it | all of them", role))
		}
	}
	return rows
}

// resources formats a rule's resources, API groups and resource names.
func resources(rule rbacv1.PolicyRule) string {
	text := strings.Join(append(rule.Resources, rule.NonResourceURLs...), ", ")
	if group := strings.Join(rule.APIGroups, ", "); group != "" {
		text += " of " + group
	}
	if len(rule.ResourceNames) > 0 {
		text += " named " + strings.Join(rule.ResourceNames, ", ")
	}
	return text
}

// rbac returns the typed roles and bindings of a chart.
func rbac(t *testing.T, name string) []runtime.Object {
	t.Helper()
	chart, err := charts.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	rendered, err := charts.Render(chart, "wheelwright-system", allFeatures)
	if err != nil {
		t.Fatal(err)
	}
	var found []runtime.Object
	for _, file := range rendered {
		objects, err := apply.Decode(strings.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		for _, object := range objects {
			if object.GroupVersionKind().Group != rbacv1.GroupName {
				continue
			}
			typed, err := scheme.Scheme.New(object.GroupVersionKind())
			if err != nil {
				t.Fatal(err)
			}
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed); err != nil {
				t.Fatal(err)
			}
			found = append(found, typed)
		}
	}
	return found
}
