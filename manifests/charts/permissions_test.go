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

// everything turns on all that has permissions of its own.
var everything = map[string]any{
	"clusterAdmin": true,
	"trustedKeys":  "{}", "clusterName": "dev-eu", "addon": map[string]any{"enabled": true, "leaseNamespace": "open-cluster-management-agent-addon"},
}

// The page explains exactly what is delivered: a rule that is added or changed needs a row that says why.
func TestEveryPermissionIsExplained(t *testing.T) {
	content, err := os.ReadFile("../../docs/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	explained := map[string]bool{}
	for line := range strings.Lines(string(content)) {
		cells := strings.Split(strings.TrimSpace(line), " | ")
		if len(cells) == 4 && strings.HasPrefix(cells[0], "| `") {
			explained[strings.Join(cells[:3], " | ")] = len(strings.Trim(cells[3], " |")) > 0
		}
	}
	for _, name := range both {
		for _, permission := range permissions(t, name) {
			if !explained[permission] {
				t.Errorf("docs/permissions.md does not say why %s needs this:\n%s | … |", name, permission)
			}
			delete(explained, permission)
		}
	}
	for permission := range explained {
		t.Errorf("docs/permissions.md explains what is not delivered: %s", permission)
	}
}

// The hub manager never sees the Secrets of the fleet's clusters that OCM and others keep on the hub.
func TestTheHubReadsNoSecretsFleetWide(t *testing.T) {
	delivered := map[string]bool{}
	for _, object := range rbac(t, charts.Hub) {
		role, ok := object.(*rbacv1.ClusterRole)
		if !ok {
			continue
		}
		delivered[role.Name] = true
		if role.AggregationRule != nil {
			t.Errorf("ClusterRole %s collects the rules of others, whatever they allow", role.Name)
		}
		for _, rule := range role.Rules {
			core := slices.Contains(rule.APIGroups, "") || slices.Contains(rule.APIGroups, "*")
			if core && role.Name != secretsRole && (slices.Contains(rule.Resources, "secrets") || slices.Contains(rule.Resources, "*")) {
				t.Errorf("ClusterRole %s allows to %v secrets in all namespaces", role.Name, rule.Verbs)
			}
		}
	}
	for _, object := range rbac(t, charts.Hub) {
		if binding, ok := object.(*rbacv1.ClusterRoleBinding); ok && !delivered[binding.RoleRef.Name] {
			t.Errorf("ClusterRoleBinding %s gives the rights of %s, which are not ours to know", binding.Name, binding.RoleRef.Name)
		}
		if binding, ok := object.(*rbacv1.ClusterRoleBinding); ok && binding.RoleRef.Name == secretsRole {
			t.Errorf("ClusterRoleBinding %s lets the hub read the Secrets of all namespaces", binding.Name)
		}
	}
}

// secretsRole is for RoleBindings that users create.
const secretsRole = "wheelwright-hub-secrets"

// extends names the role whose rules each role for people starts with. The page lists only what it adds.
var extends = map[string]string{
	"wheelwright-deployer": "wheelwright-viewer", "wheelwright-approver": "wheelwright-viewer", "wheelwright-admin": "wheelwright-deployer",
}

// permissions of a chart as the first three cells of their rows: role, resources and verbs. The roles of others that it binds
// count too.
func permissions(t *testing.T, name string) []string {
	var rows []string
	delivered := map[string]bool{}
	rulesOf := map[string][]rbacv1.PolicyRule{}
	add := func(role string, rules []rbacv1.PolicyRule) {
		delivered[role], rulesOf[role] = true, rules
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
		if !delivered[role] {
			rows = append(rows, fmt.Sprintf("| `%s` | all of it | all of them", role))
		}
	}
	return rows
}

// resources of a rule with their group, and the names that it is limited to.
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

// rbac are the roles and bindings of a chart, typed.
func rbac(t *testing.T, name string) []runtime.Object {
	t.Helper()
	chart, err := charts.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	rendered, err := charts.Render(chart, "wheelwright-system", everything)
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
