package hubset

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var account = Account{Namespace: "home", Name: "fleet"}

func space(name, spec string) string {
	return "{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: " + name + "}, spec: {package: {repository: r, name: p}, " + spec + "}}\n"
}

func TestObjectsAreOrderedAndCompleted(t *testing.T) {
	set, err := Of(t.Context(), content.Files{
		"a.yaml": space("a", "target: {hub: true}"),
		"b.yaml": space("b", "git: {repo: x}, automaticOrders: {promoteTo: prod}"),
		"c.yaml": space("c", "cloneUpstream: true, proposedBy: alice"),
		"d.yaml": "{apiVersion: change.wheelwright.dev/v1alpha1, kind: ChangeWindow, metadata: {name: d, namespace: stray}, spec: {reason: r}}",
		"e.yaml": "{apiVersion: v1, kind: Namespace, metadata: {name: e, uid: exported}, status: {phase: Active}}",
	}, account)
	testkit.Must(t, err)
	var order []string
	for _, object := range set.Objects {
		order = append(order, ID(object).String())
	}
	if got := strings.Join(order, " "); got != "Namespace/e ChangeWindow/d Space/home/b Space/home/c Space/home/a" {
		t.Fatalf("the order is %s", got)
	}
	author, _, _ := unstructured.NestedString(set.Objects[2].Object, "spec", "automaticOrders", "author")
	proposer, _, _ := unstructured.NestedString(set.Objects[3].Object, "spec", "proposedBy")
	if author != account.User() || proposer != account.User() || strings.Join(set.Replaced, ",") != "spec.proposedBy of Space/home/c" || set.Objects[0].GetUID() != "" {
		t.Errorf("the author is %q, the proposer %q, and these were replaced: %v", author, proposer, set.Replaced)
	}
}

func TestOfErrors(t *testing.T) {
	for text, want := range map[string]string{
		"# nothing": "nothing to apply",
		space("a, annotations: {change.wheelwright.dev/owned-by: b}", "upstream: b"):                "the variant of a stage",
		"{apiVersion: v1, kind: Secret, metadata: {name: a}}":                                       "a.yaml:1: Secret a: this kind cannot be applied",
		"{apiVersion: example.com/v1, kind: Space, metadata: {name: a}}":                            "Space a: this kind cannot be applied",
		"{apiVersion: cluster.open-cluster-management.io/v1, kind: Placement, metadata: {name: a}}": "must be cluster.open-cluster-management.io/v1beta1",
		"{apiVersion: v1, kind: Namespace, metadata: {name: a}, labels: {a: b}}":                    `unknown field "labels"`,
		space("a", "targets: {}"): `unknown field "spec.targets"`,
		space("a", "upstream: b") + "---\n" + space("a, namespace: home", "upstream: b"):                                                  "also declared at a.yaml:1",
		"{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: a}, roleRef: {apiGroup: g, kind: Role, name: a}}": "RoleBinding a: this kind",
	} {
		if _, err := Of(t.Context(), content.Files{"a.yaml": text}, account); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
