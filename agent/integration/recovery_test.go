package integration_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// gadgets manages a custom kind whose group is unique to the test.
type gadgets struct {
	s     *spoke
	group string
}

func (g gadgets) definition() *apiextensionsv1.CustomResourceDefinition {
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: "gadgets." + g.group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: g.group, Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: "gadgets", Singular: "gadget", Kind: "Gadget", ListKind: "GadgetList"},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
					Type: "object", XPreserveUnknownFields: ptr.To(true),
				}},
			}},
		},
	}
}

func (g gadgets) install() {
	testkit.Until(g.s.t, waitTimeout, "an earlier CRD is not being deleted", func() string {
		earlier := &metav1.PartialObjectMetadata{}
		earlier.SetGroupVersionKind(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
		testkit.Must(g.s.t, client.IgnoreNotFound(g.s.client.Get(g.s.t.Context(), client.ObjectKeyFromObject(g.definition()), earlier)))
		if earlier.DeletionTimestamp != nil {
			return "it still is"
		}
		return ""
	})
	_, err := envtest.InstallCRDs(spokeConfig, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{g.definition()}, MaxTime: waitTimeout})
	testkit.Must(g.s.t, err)
}

func (g gadgets) uninstall() {
	testkit.Must(g.s.t, envtest.UninstallCRDs(spokeConfig, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{g.definition()}}))
}

// serveOnly replaces v1 with another served version, as an operator upgrade may.
func (g gadgets) serveOnly(version string) {
	moved := g.definition()
	next := *moved.Spec.Versions[0].DeepCopy()
	next.Name, next.Storage = version, false
	moved.Spec.Versions[0].Served = false
	moved.Spec.Versions = append(moved.Spec.Versions, next)
	_, err := envtest.InstallCRDs(spokeConfig, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{moved}, MaxTime: waitTimeout})
	testkit.Must(g.s.t, err)
	testkit.Until(g.s.t, waitTimeout, "v1 is not served", func() string {
		_, err := g.s.client.RESTMapper().RESTMapping(schema.GroupKind{Group: g.group, Kind: "Gadget"}, version)
		gone := &unstructured.Unstructured{}
		gone.SetGroupVersionKind(schema.GroupVersionKind{Group: g.group, Version: "v1", Kind: "Gadget"})
		readErr := g.s.client.Get(g.s.t.Context(), client.ObjectKey{Namespace: g.s.ns, Name: "first"}, gone)
		if err != nil || !apierrors.IsNotFound(readErr) && !meta.IsNoMatchError(readErr) {
			return fmt.Sprint(err, readErr)
		}
		return ""
	})
}

func (g gadgets) object(name string) string {
	return fmt.Sprintf(`{apiVersion: %s/v1, kind: Gadget, metadata: {name: %s}, spec: {size: 1}}`, g.group, name)
}

// forbid denies the agent all access to gadgets.
func (g gadgets) forbid() {
	g.s.calls().stubResponses(func(request *http.Request) int {
		if strings.HasPrefix(request.URL.Path, "/apis/"+g.group+"/v1/") {
			return http.StatusForbidden
		}
		return 0
	})
}

func (g gadgets) allow() { g.s.calls().stubResponses(nil) }

func newGadgets(s *spoke) gadgets { return gadgets{s: s, group: s.ns + ".example.com"} }

func configMap(name, text string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {text: %s}}`, name, text)
}

func TestUnwatchableKindBlocksOnlyItsObjects(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	kinds := newGadgets(s)
	kinds.install()
	kinds.forbid()
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, configMap("beside", "a"), kinds.object("first"))))
	refused := s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)
	for _, want := range []string{"Gadget", "is not allowed to list and watch", "core.wheelwright.dev/aggregate-to-agent"} {
		if !strings.Contains(refused.Message, want) {
			t.Errorf("the message lacks %q: %s", want, refused.Message)
		}
	}
	if got := s.configData("beside")["text"]; got != "a" {
		t.Errorf("the ConfigMap beside it has the text %q, want a", got)
	}

	s.dispatch("app", "r2", objectsOf(t, configMap("beside", "b")))
	s.awaitHealth("app", "r2", true)
	if got := s.configData("beside")["text"]; got != "b" {
		t.Errorf("the ConfigMap has the text %q after the change, want b", got)
	}
	s.dispatch("app", "r3", objectsOf(t, configMap("beside", "c"), kinds.object("first")))
	s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)
	s.deleteComponent("app")
}

// An object that the agent may no longer watch is unhealthy, whatever its last known state.
func TestRevokedWatchPermissionIsReported(t *testing.T) {
	for name, ownership := range map[string]string{"owned": corev1alpha1.OwnershipTakeOver, "read": corev1alpha1.OwnershipReadOnly} {
		t.Run(name, func(t *testing.T) {
			s := newSpokeWithAgent(t, agent.Options{})
			kinds := newGadgets(s)
			kinds.install()
			gadget := &unstructured.Unstructured{}
			testkit.Must(s.t, yaml.Unmarshal([]byte(kinds.object("first")), &gadget.Object))
			gadget.SetNamespace(s.ns)
			if name == "read" {
				s.create(gadget)
			}
			rendered := gadget.DeepCopy()
			rendered.SetAnnotations(map[string]string{corev1alpha1.OwnershipAnnotation: ownership})
			s.create(s.component("app", "r1", objectsDefinition(), fmt.Sprintf(`{"objects":[%s]}`, pretty(rendered.Object))))
			s.awaitHealth("app", "r1", true)

			kinds.forbid()
			s.calls().cutWatches()
			testkit.Must(s.t, s.client.Delete(t.Context(), gadget))
			s.awaitHealth("app", "r1", false)
			refused := s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)
			if !strings.Contains(refused.Message, "is not allowed to list and watch Gadget") {
				t.Errorf("the message does not name the permission: %s", refused.Message)
			}
			kinds.allow()
		})
	}
}

func TestDeniedDeletionNamesPermission(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	kinds := newGadgets(s)
	kinds.install()
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, configMap("beside", "a"), configMap("other", "a"), kinds.object("first"))))
	s.awaitHealth("app", "r1", true)

	kinds.forbid()
	s.dispatch("app", "r2", objectsOf(t, configMap("beside", "b")))
	s.awaitHealth("app", "r2", true)
	pruning := s.awaitReason("app", condition.Pruning, condition.ReasonDeleting)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("app")))
	deleting := s.awaitReason("app", condition.Ready, condition.ReasonDeleting)
	testkit.Until(s.t, waitTimeout, "all else is gone", func() string {
		deleting = s.awaitReason("app", condition.Ready, condition.ReasonDeleting)
		if s.configData("beside") != nil || s.configData("other") != nil {
			return deleting.Message
		}
		return ""
	})
	testkit.Until(s.t, waitTimeout, "the message names the permission", func() string {
		deleting = s.awaitReason("app", condition.Ready, condition.ReasonDeleting)
		if !strings.Contains(deleting.Message, "Gadget") {
			return deleting.Message
		}
		return ""
	})
	for _, message := range []string{pruning.Message, deleting.Message} {
		if !strings.Contains(message, "Gadget") || !strings.Contains(message, "core.wheelwright.dev/aggregate-to-agent") {
			t.Errorf("the message names neither the object nor the label: %s", message)
		}
	}
	kinds.allow()
	s.patch("core.wheelwright.dev/v1alpha1", "Component", "app", `{"metadata":{"annotations":{"look":"again"}}}`)
}

// After any random sequence of bad specs and cluster faults, a valid spec must become healthy.
func TestValidSpecAlwaysRecovers(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	kinds := newGadgets(s)
	kinds.install()
	refuseObjects(s)
	steps := map[string]func(){}
	bad := map[string][]string{
		"a kind that may be forbidden": {kinds.object("first"), kinds.object("second")},
		"an unknown kind":              {`{apiVersion: nowhere.example.com/v1, kind: Nothing, metadata: {name: x}}`},
		"a kind that cannot be listed": {`{apiVersion: authorization.k8s.io/v1, kind: SelfSubjectAccessReview, metadata: {name: x}, spec: {nonResourceAttributes: {path: /, verb: get}}}`},
		"an invalid name":              {configMap("Not_a_name", "x")},
		"an invalid object":            {`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: -1}}`},
		"a field of another type":      {`{apiVersion: v1, kind: ConfigMap, metadata: {name: typed}, data: [1]}`},
		"a foreign finalizer":          {`{apiVersion: v1, kind: ConfigMap, metadata: {name: held, finalizers: [example.com/hold]}}`},
		"a denied creation":            {`{apiVersion: v1, kind: ConfigMap, metadata: {name: refused, labels: {refuse: create}}}`},
		"a denied deletion":            {`{apiVersion: v1, kind: ConfigMap, metadata: {name: protected, labels: {refuse: delete}}}`},
		"nothing":                      {},
	}
	revision := 0
	next := func(documents ...string) string {
		revision++
		s.dispatch("app", fmt.Sprintf("r%d", revision), objectsOf(t, documents...))
		return fmt.Sprintf("r%d", revision)
	}
	for name, documents := range bad {
		steps[name] = func() { next(append(documents, configMap("beside", "x"))...) }
	}
	steps["forbid gadgets"], steps["allow gadgets"] = kinds.forbid, kinds.allow
	steps["uninstall gadgets"], steps["install gadgets"] = kinds.uninstall, kinds.install
	steps["restart the agent"] = s.restartAgent

	s.create(s.component("app", "r0", objectsDefinition(), `{"objects":[]}`))
	s.awaitHealth("app", "r0", true)
	names := sortedKeys(steps)
	rounds := 12
	if testing.Short() {
		rounds = 3
	}
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	for round := range rounds {
		var order []string
		for range 2 + random.IntN(5) {
			name := names[random.IntN(len(names))]
			order = append(order, name)
			steps[name]()
			if random.IntN(2) == 0 {
				s.awaitObserved("app")
			}
		}
		text := fmt.Sprintf("good%d", round)
		good := next(configMap("beside", text))
		t.Logf("seed %d, round %d: %s", seed, round, strings.Join(order, ", "))
		s.awaitHealth("app", good, true)
		if got := s.configData("beside")["text"]; got != text {
			t.Errorf("the ConfigMap has the text %q, want %s", got, text)
		}
	}
	// Remove everything that would block the deletion.
	kinds.allow()
	testkit.Must(s.t, client.IgnoreNotFound(s.client.Delete(t.Context(), &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: s.ns}})))
	if s.configData("held") != nil || s.object("v1", "ConfigMap", "held") != nil {
		s.patch("v1", "ConfigMap", "held", `{"metadata":{"finalizers":null}}`)
	}
	kinds.install()
	s.deleteComponent("app")
	kinds.uninstall()
}

// awaitObserved waits until the status reflects the Component's current generation.
func (s *spoke) awaitObserved(name string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "the agent has seen Component "+name, func() string {
		if component := s.get(name); component.Status.ObservedGeneration != component.Generation {
			return pretty(component.Status)
		}
		return ""
	})
}

func sortedKeys[V any](m map[string]V) []string {
	names := make([]string, 0, len(m))
	for name := range m {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// refuseObjects installs an admission policy that denies creating or deleting ConfigMaps, according to their refuse
// label.
func refuseObjects(s *spoke) {
	policy := &admissionv1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: s.ns},
		Spec: admissionv1.ValidatingAdmissionPolicySpec{
			MatchConstraints: &admissionv1.MatchResources{
				NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"kubernetes.io/metadata.name": s.ns}},
				ResourceRules: []admissionv1.NamedRuleWithOperations{{RuleWithOperations: admissionv1.RuleWithOperations{
					Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Delete},
					Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
				}}},
			},
			Validations: []admissionv1.Validation{{
				Expression: `!(request.operation == "CREATE" ? object : oldObject).metadata.?labels.?refuse.orValue("").startsWith(request.operation.lowerAscii())`,
				Message:    "it is protected",
			}},
		},
	}
	s.create(policy)
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: s.ns},
		Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: s.ns, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
		},
	}
	s.create(binding)
	s.t.Cleanup(func() {
		for _, object := range []client.Object{binding, policy} {
			testkit.Must(s.t, client.IgnoreNotFound(s.client.Delete(context.Background(), object)))
		}
	})
	testkit.Until(s.t, waitTimeout, "the policy is in force", func() string {
		probe := &unstructured.Unstructured{}
		probe.SetAPIVersion("v1")
		probe.SetKind("ConfigMap")
		probe.SetNamespace(s.ns)
		probe.SetName("probe")
		probe.SetLabels(map[string]string{"refuse": "create"})
		if err := s.client.Create(s.t.Context(), probe, client.DryRunAll); err == nil {
			return "it lets everything pass"
		}
		return ""
	})
}
