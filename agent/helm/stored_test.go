package helm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func (s *spoke) toyGroup() string { return s.component.Namespace + ".example.org" }

func (s *spoke) toy(version, rest string) *chart.File {
	return template("toy", fmt.Sprintf("apiVersion: %s/%s\nkind: Toy\nmetadata:\n  name: ball\n%s\n", s.toyGroup(), version, rest))
}

// serveToys makes the cluster serve the kind Toy in exactly these of its versions, v1 and v1beta1.
func (s *spoke) serveToys(served ...string) {
	s.t.Helper()
	const schema = "schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}"
	crd := &unstructured.Unstructured{}
	testkit.Must(s.t, yaml.Unmarshal(fmt.Appendf(nil, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: toys.%s},
spec: {group: %[1]s, scope: Namespaced, names: {kind: Toy, plural: toys},
versions: [{name: v1, served: %[3]v, storage: true, %[2]s}, {name: v1beta1, served: %[4]v, storage: false, %[2]s}]}}`,
		s.toyGroup(), schema, slices.Contains(served, "v1"), slices.Contains(served, "v1beta1")), &crd.Object))
	testkit.Must(s.t, spokeClient.Patch(s.t.Context(), crd, client.Apply, client.FieldOwner("test")))
	testkit.Until(s.t, waitTimeout, "discovery follows the CRD", func() string {
		_, lists, _ := discovery.NewDiscoveryClientForConfigOrDie(spokeConfig).ServerGroupsAndResources()
		var found []string
		for _, list := range lists {
			if version, ok := strings.CutPrefix(list.GroupVersion, s.toyGroup()+"/"); ok && len(list.APIResources) > 0 {
				found = append(found, version)
			}
		}
		if slices.Sort(found); !slices.Equal(found, served) {
			return fmt.Sprint(found)
		}
		return ""
	})
}

// toySpec returns the spec of the Toy, or "gone".
func (s *spoke) toySpec() string {
	s.t.Helper()
	toy := &unstructured.Unstructured{Object: map[string]any{"apiVersion": s.toyGroup() + "/v1", "kind": "Toy"}}
	err := spokeClient.Get(s.t.Context(), client.ObjectKey{Namespace: s.component.Namespace, Name: "ball"}, toy)
	if apierrors.IsNotFound(err) {
		return "gone"
	}
	testkit.Must(s.t, err)
	return fmt.Sprint(toy.Object["spec"])
}

func TestRemovedAPIVersionDoesNotBlock(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		next func(*spoke)
		want string
	}{
		"upgrade": {func(s *spoke) {
			s.must(helm.Upgrade, "next", s.packaged(newChart("3.0.0", s.toy("v1", "spec: {size: 2}")), nil))
		}, "map[size:2]"},
		"prune":     {func(s *spoke) { s.must(helm.Upgrade, "next", s.packaged(newChart("3.0.0"), nil)) }, "gone"},
		"uninstall": {func(s *spoke) { s.must(helm.Uninstall, "delete", map[string]any{"managed": true}) }, "gone"},
		"the new revision has it too": {func(s *spoke) {
			s.fails(helm.Upgrade, "next", s.packaged(newChart("1.0.0", s.toy("v1beta1", "spec: {color: red}")), nil), "no matches for kind")
		}, "map[color:red]"},
		"rollback": {func(s *spoke) {
			parameters := s.packaged(newChart("3.0.0", s.toy("v1", "spec: {color: red}"), invalidTemplate()), map[string]any{"rollbackOnFailure": true})
			s.fails(helm.Upgrade, "next", parameters, "has been rolled back")
		}, "map[color:red]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSpoke(t)
			s.serveToys("v1", "v1beta1")
			toy := s.toy("v1beta1", "spec: {color: red}")
			s.must(helm.Upgrade, "install", s.packaged(newChart("1.0.0", toy), nil))
			s.fails(helm.Upgrade, "broken", s.packaged(newChart("2.0.0", toy, invalidTemplate()), nil), "NOT_A_NAME")
			s.serveToys("v1")
			if test.next(s); s.toySpec() != test.want {
				t.Errorf("the Toy is %s, want %s", s.toySpec(), test.want)
			}
		})
	}
}

func TestRemovedKindDoesNotBlock(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	s.serveToys("v1")
	hook := s.toy("v1", "  annotations: {helm.sh/hook: pre-delete}")
	hook.Name = "templates/hook.yaml"
	other := s.packaged(newChart("1.0.0", s.toy("v1", ""), hook), map[string]any{"release": "other", "managed": false})
	s.must(helm.Upgrade, "other", other)
	s.serveToys()
	s.must(helm.Uninstall, "delete", map[string]any{"release": "other"})
	s.wantRecords("other")

	s.serveToys("v1")
	s.must(helm.Upgrade, "install", s.packaged(newChart("1.0.0", template("toy", strings.Replace(string(s.toy("v1", "").Data), "ball", "kite", 1))), nil))
	s.serveToys()
	s.must(helm.Upgrade, "upgrade", s.packaged(newChart("2.0.0"), nil))
}

func TestInvalidStoredHookDoesNotBlock(t *testing.T) {
	t.Parallel()
	for name, hook := range map[string]string{
		"no name":        "apiVersion: batch/v1\nkind: Job\nmetadata: {%s}",
		"a slash":        "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a/b, %s}",
		"no pod":         "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a, %s}",
		"the wrong type": "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a, %s}\nspec: {backoffLimit: many}",
		"no kind":        "apiVersion: batch/v1\nmetadata: {name: a, %s}",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSpoke(t)
			hookAt := func(event string) *chart.File {
				return template("hook", fmt.Sprintf(hook, "annotations: {helm.sh/hook: "+event+", helm.sh/hook-delete-policy: hook-succeeded}"))
			}
			s.fails(helm.Upgrade, "broken", s.packaged(newChart("1.0.0", hookAt("pre-install")), nil), "pre-install")
			s.must(helm.Upgrade, "corrected", s.packaged(newChart("2.0.0", hookAt("pre-delete"), runCounter("pre-delete")), nil))
			s.must(helm.Uninstall, "delete", map[string]any{"managed": true})
			if s.wantRecords("db"); s.configMap("runs") == nil {
				t.Error("the valid delete hook did not run")
			}
		})
	}
}

func TestGeneratedHookFollowsDeletePolicy(t *testing.T) {
	t.Parallel()
	for policy, want := range map[string]int{"hook-succeeded": 0, "hook-failed": 1, "before-hook-creation": 1} {
		s := newSpoke(t)
		hook := template("hook", `apiVersion: v1
kind: ConfigMap
metadata:
  generateName: migrate-
  labels: {role: hook}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-delete-policy: `+policy+`}`)
		s.must(helm.Upgrade, "install", s.packaged(newChart("1.0.0", hook), nil))
		s.must(helm.Upgrade, "upgrade", s.packaged(newChart("2.0.0", hook), nil))
		remaining := &corev1.ConfigMapList{}
		testkit.Must(t, spokeClient.List(t.Context(), remaining, client.InNamespace(s.component.Namespace), client.MatchingLabels{"role": "hook"}))
		if len(remaining.Items) != want {
			t.Errorf("with %s, %d objects are left, want %d", policy, len(remaining.Items), want)
		}
	}
}

func TestRecreateRequiresAnnotation(t *testing.T) {
	t.Parallel()
	const recreate = `core.wheelwright.dev/recreate-on-immutable: "true"`
	s := newSpoke(t)
	frozen := func(value, annotations string) *chart.File {
		return template("frozen", fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: frozen, annotations: {%s}}\nimmutable: true\ndata: {value: %s}", annotations, value))
	}
	want := func(value string) {
		t.Helper()
		if got := s.configMap("frozen")["value"]; got != value {
			t.Fatalf("the value is %q, want %q", got, value)
		}
	}
	s.must(helm.Upgrade, "install", s.packaged(newChart("1.0.0", frozen("a", "")), nil))
	s.fails(helm.Upgrade, "plain", s.packaged(newChart("2.0.0", frozen("b", "")), nil), "immutable", recreate)
	want("a")
	broken := s.packaged(newChart("3.0.0", frozen("b", recreate), invalidHook("post-upgrade")), map[string]any{"rollbackOnFailure": true})
	s.fails(helm.Upgrade, "rolled back", broken, "has been rolled back")
	want("a")
	s.must(helm.Upgrade, "annotated", s.packaged(newChart("4.0.0", frozen("b", recreate+", helm.sh/resource-policy: keep")), nil))
	want("b")
	s.fails(helm.Upgrade, "kept", s.packaged(newChart("5.0.0", frozen("c", recreate)), nil), "is not recreated", "keep")
	want("b")
}
