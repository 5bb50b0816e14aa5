package integration_test

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// leaf takes its health and its exported host from its properties.
const leaf = `
parameters: {host: string, up: *true | bool}
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: {host: parameters.host, up: "\(parameters.up)"}}}]
isHealthy: context.status.config != _|_ && parameters.up
exports: host: parameters.host
`

// middle renders a leaf and re-exports its host.
const middle = `
parameters: {host: string, up: *true | bool}
outputs: [{name: "leaf", type: "component", value: {definition: "LEAF", parameters: {host: "db.\(parameter.host)", up: parameter.up}}}]
isHealthy: true
exports: host: context.outputs.leaf.status.exports.host
`

// stack renders a middle, and a ConfigMap from its exports.
const stack = `
parameters: {host: string, up: *true | bool, small: *false | bool}
outputs: [
	{name: "app", value: {apiVersion: "v1", kind: "ConfigMap", data: url: "http://\(context.outputs.db.status.exports.host)"}},
	{name: "db", type: "component", value: {type: "MIDDLE", properties: {host: parameters.host, up: parameters.up}}, statusPaths: [{name: "host", path: ".status.exports.host"}]},
	if !parameters.small {{name: "second", type: "component", value: {type: "LEAF", properties: host: "second"}}},
]
exports: host: context.status.db.host
`

// install installs a component definition under a name that is unique to the test.
func (s *spoke) install(name, source string) *corev1alpha1.ComponentDefinition {
	s.t.Helper()
	def := &corev1alpha1.ComponentDefinition{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "-" + name}}
	def.Spec.Files = map[string]string{"template.cue": s.expandNames(source)}
	s.create(def)
	s.t.Cleanup(func() { testkit.Must(s.t, s.client.Delete(context.Background(), def)) })
	return def
}

// expandNames replaces LEAF and MIDDLE with the names of the installed definitions.
func (s *spoke) expandNames(source string) string {
	return strings.NewReplacer("LEAF", s.ns+"-leaf", "MIDDLE", s.ns+"-middle").Replace(source)
}

func (s *spoke) stack(properties string) {
	s.t.Helper()
	s.install("leaf", leaf)
	s.install("middle", middle)
	s.create(s.component("shop", "r1", inline("stack", s.expandNames(stack)), properties))
}

func TestCompositionOfTwoLevels(t *testing.T) {
	s := newSpoke(t)
	s.stack(`{"host":"one"}`)
	shop := s.awaitHealth("shop", "r1", true)
	if diff := cmp.Diff(map[string]string{"url": "http://db.one"}, s.configData("shop")); diff != "" {
		t.Errorf("the ConfigMap with the child's export (-want +got):\n%s", diff)
	}
	if got := string(shop.Status.Exports.Raw); got != `{"host":"db.one"}` {
		t.Errorf("the parent exports %s", got)
	}
	child := s.get("shop-db")
	if child.Spec.Revision != "" || child.Spec.DefinitionSnapshot != nil || child.Labels[corev1alpha1.ComponentUIDLabel] != string(shop.UID) {
		t.Errorf("the child is %s", pretty(child))
	}
	if got := s.get("shop-db-leaf").Annotations[corev1alpha1.ComposedByAnnotation]; got != "stack,"+s.ns+"-middle" {
		t.Errorf("the child of the child is composed by %q", got)
	}

	t.Log("a changed export propagates, and the parent is not healthy before it has arrived")
	s.dispatch("shop", "r2", `{"host":"two"}`)
	s.awaitHealth("shop", "r2", true)
	for _, seen := range s.record.statuses("shop") {
		if health := seen.Status.Health; len(health) == 1 && health[0].Revision == "r2" && health[0].IsHealthy {
			if diff := cmp.Diff(map[string]string{"url": "http://db.two"}, s.record.configAt("shop", parseVersion(seen.ResourceVersion))); diff != "" {
				t.Errorf("healthy at r2 with (-want +got):\n%s", diff)
			}
		}
	}

	t.Log("a child that is not healthy makes everything above it unhealthy, whatever their isHealthy says")
	s.dispatch("shop", "r3", `{"host":"two","up":false}`)
	s.awaitHealth("shop", "r3", false)
	s.awaitReason("shop-db", condition.Healthy, condition.ReasonUnhealthy)
	waiting := s.awaitReason("shop", condition.Applied, condition.ReasonWaitingForOutput)
	if want := "Waiting for output db: output app reads context.outputs.db.status.exports.host, which does not exist yet."; waiting.Message != want {
		t.Errorf("got message %q, want %q", waiting.Message, want)
	}
	if got := s.configData("shop")["url"]; got != "http://db.two" {
		t.Errorf("the output that waits has url %q, want it to stay", got)
	}

	t.Log("a removed child is pruned, but not while another output is pending")
	s.dispatch("shop", "r4", `{"host":"two","up":false,"small":true}`)
	s.awaitHealth("shop", "r4", false)
	s.get("shop-second")
	s.dispatch("shop", "r5", `{"host":"two","small":true}`)
	s.awaitHealth("shop", "r5", true)
	s.awaitGone("shop-second")
}

func TestCompositionDeletionOrder(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.stack(`{"host":"one"}`)
	s.awaitHealth("shop", "r1", true)
	s.patch("v1", "ConfigMap", "shop-db-leaf", `{"metadata":{"finalizers":["example.com/hold"]}}`)
	s.calls().take()
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("shop")))
	testkit.Until(s.t, waitTimeout, "the innermost object is being deleted", func() string {
		if s.object("v1", "ConfigMap", "shop-db-leaf").GetDeletionTimestamp() == nil {
			return "it is not"
		}
		return ""
	})
	for _, name := range []string{"shop", "shop-db", "shop-db-leaf"} {
		if s.get(name).DeletionTimestamp == nil {
			t.Errorf("Component %s is not being deleted", name)
		}
	}
	if s.configData("shop") == nil {
		t.Error("the parent's ConfigMap was deleted before its children")
	}
	s.patch("v1", "ConfigMap", "shop-db-leaf", `{"metadata":{"finalizers":null}}`)
	s.awaitGone("shop")
	for _, name := range []string{"shop-db", "shop-second", "shop-db-leaf"} {
		if s.object("core.wheelwright.dev/v1alpha1", "Component", name) != nil {
			t.Errorf("Component %s is left", name)
		}
	}
}

// chained renders a leaf from the exports of another. Their names sort in the opposite order.
const chained = `
parameters: {host: string, up: *true | bool}
outputs: [
	{name: "z", type: "component", value: {type: "LEAF", properties: {host: parameters.host, up: parameters.up}}},
	{name: "a", type: "component", value: {type: "LEAF", properties: host: context.outputs.z.status.exports.host}},
]
isHealthy: true
`

// A consumer of exports is deleted before their producer.
func TestChainIsDeletedInReverse(t *testing.T) {
	s := newSpoke(t)
	s.install("leaf", leaf)
	s.create(s.component("shop", "r1", inline("chained", s.expandNames(chained)), `{"host":"one"}`))
	s.awaitHealth("shop", "r1", true)
	s.patch("v1", "ConfigMap", "shop-a", `{"metadata":{"finalizers":["example.com/hold"]}}`)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("shop")))
	testkit.Until(s.t, waitTimeout, "the end of the chain is being deleted", func() string {
		if s.object("v1", "ConfigMap", "shop-a").GetDeletionTimestamp() == nil {
			return "it is not"
		}
		return ""
	})
	message := s.awaitReason("shop", condition.Ready, condition.ReasonDeleting).Message
	if first := s.get("shop-z"); first.DeletionTimestamp != nil {
		t.Errorf("the producer is being deleted too; the message is: %s", message)
	}
	s.patch("v1", "ConfigMap", "shop-a", `{"metadata":{"finalizers":null}}`)
	s.awaitGone("shop")
}

func TestChildDriftIsCorrected(t *testing.T) {
	s := newSpoke(t)
	s.stack(`{"host":"one"}`)
	s.awaitHealth("shop", "r1", true)
	s.edit("shop-db", func(c *corev1alpha1.Component) {
		c.Spec.Properties = &runtime.RawExtension{Raw: []byte(`{"host":"drifted"}`)}
		delete(c.Annotations, corev1alpha1.ComposedByAnnotation)
	})
	testkit.Until(s.t, waitTimeout, "the child is as rendered", func() string {
		child := s.get("shop-db")
		if child.Annotations[corev1alpha1.ComposedByAnnotation] != "stack" {
			return pretty(child.Annotations)
		}
		return cmp.Diff(`{"host":"one","up":true}`, string(child.Spec.Properties.Raw))
	})
	uid := string(s.get("shop").UID)
	s.edit("shop-db", func(c *corev1alpha1.Component) { delete(c.Labels, corev1alpha1.ComponentUIDLabel) })
	testkit.Until(s.t, waitTimeout, "the child has its owner's label", func() string {
		return cmp.Diff(uid, s.get("shop-db").Labels[corev1alpha1.ComponentUIDLabel])
	})
	before := s.get("shop-db").UID
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("shop-db")))
	testkit.Until(s.t, waitTimeout, "the child is recreated", func() string {
		if found := s.object("core.wheelwright.dev/v1alpha1", "Component", "shop-db"); found == nil || found.GetUID() == before {
			return "not recreated yet"
		}
		return ""
	})
	s.awaitHealth("shop", "r1", true)
	testkit.Until(s.t, waitTimeout, "the outputs are those of the child", func() string { return cmp.Diff("http://db.one", s.configData("shop")["url"]) })
}

func TestRecursiveCompositionIsRefused(t *testing.T) {
	s := newSpoke(t)
	const self = `
parameters: {}
outputs: [
	{name: "config", value: {apiVersion: "v1", kind: "ConfigMap"}},
	{name: "again", type: "component", value: type: "MIDDLE"},
]`
	s.install("middle", self)
	direct := s.component("direct", "r1", inline(s.ns+"-middle", s.expandNames(self)), `{}`)
	s.create(direct)
	refused := s.awaitReason("direct", condition.Rendered, condition.ReasonCompositionRefused)
	for _, part := range []string{"direct-again", s.ns + "-middle > " + s.ns + "-middle"} {
		if !strings.Contains(refused.Message, part) {
			t.Errorf("the message does not say %q: %s", part, refused.Message)
		}
	}

	t.Log("recursion below another Component")
	s.create(s.component("outer", "r1", inline("outer", s.expandNames(`
parameters: {}
outputs: [{name: "in", type: "component", value: type: "MIDDLE"}]`)), `{}`))
	s.awaitReason("outer", condition.Healthy, condition.ReasonUnhealthy)
	s.awaitReason("outer-in", condition.Rendered, condition.ReasonCompositionRefused)
	if s.object("core.wheelwright.dev/v1alpha1", "Component", "outer-in-again") != nil {
		t.Error("the recursive child was created")
	}
}

func TestCompositionIsBounded(t *testing.T) {
	s := newSpoke(t)
	s.install("leaf", leaf)
	deep := s.component("deep", "r1", inline("deep", s.expandNames(`
parameters: {}
outputs: [{name: "leaf", type: "component", value: {type: "LEAF", properties: host: "x"}}]`)), `{}`)
	deep.Annotations = map[string]string{corev1alpha1.ComposedByAnnotation: "a,b,c,d,e,f"}
	s.create(deep)
	s.awaitHealth("deep", "r1", true)
	s.edit("deep", func(c *corev1alpha1.Component) {
		c.Annotations[corev1alpha1.ComposedByAnnotation] = "a,b,c,d,e,f,g"
		c.Spec.Revision = "r2"
	})
	refused := s.awaitReason("deep", condition.Rendered, condition.ReasonCompositionRefused)
	if !strings.Contains(refused.Message, "a > b > c > d > e > f > g > deep > "+s.ns+"-leaf") {
		t.Errorf("the message lacks the composition path: %s", refused.Message)
	}
}

func TestForeignComponentIsNotAdopted(t *testing.T) {
	s := newSpoke(t)
	s.install("leaf", leaf)
	own := s.component("shop-leaf", "", inline("leaf", leaf), `{"host":"mine"}`)
	s.create(own)
	s.awaitReason("shop-leaf", condition.Ready, condition.ReasonReady)
	shop := inline("shop", s.expandNames(`
parameters: {}
outputs: [{name: "leaf", type: "component", value: {type: "LEAF", properties: host: "x"}}]`))
	s.create(s.component("shop", "r1", shop, `{}`))
	refused := s.awaitReason("shop", condition.Applied, condition.ReasonOwnedByAnother)
	if !strings.Contains(refused.Message, "Component.core.wheelwright.dev "+s.ns+"/shop-leaf: already exists") {
		t.Errorf("the message does not name the Component: %s", refused.Message)
	}
	if got := string(s.get("shop-leaf").Spec.Properties.Raw); got != `{"host":"mine"}` {
		t.Errorf("the foreign Component has properties %s", got)
	}

	t.Log("the child of another Component is not adopted either")
	other := s.component("shop2", "r1", inline("shop2", shop.Files["template.cue"]), `{}`)
	s.create(other)
	s.awaitHealth("shop2", "r1", true)
	s.create(s.component("third", "r1", inline("third", s.expandNames(`
parameters: {}
outputs: [{name: "c", value: {apiVersion: "core.wheelwright.dev/v1alpha1", kind: "Component", metadata: name: "shop2-leaf", spec: {type: "LEAF", properties: host: "y"}}}]`)), `{}`))
	refused = s.awaitReason("third", condition.Applied, condition.ReasonOwnedByAnother)
	if !strings.Contains(refused.Message, "belongs to Component "+s.ns+"/shop2") {
		t.Errorf("the message does not name the owner: %s", refused.Message)
	}
}

// Outputs of any kind can be chained.
func TestOutputReadsLiveValue(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", inline("web", `
parameters: {}
outputs: [
	{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: ip: context.outputs.service.spec.clusterIP}},
	{name: "service", value: {apiVersion: "v1", kind: "Service", spec: {selector: app: "x", ports: [{port: 80}]}}},
]`), `{}`))
	s.awaitHealth("web", "r1", true)
	service := &corev1.Service{}
	testkit.Must(s.t, s.client.Get(t.Context(), client.ObjectKey{Namespace: s.ns, Name: "web"}, service))
	if got := s.configData("web")["ip"]; got == "" || got != service.Spec.ClusterIP {
		t.Errorf("the ConfigMap has ip %q, want %q", got, service.Spec.ClusterIP)
	}
}

func TestOutputCycleIsRefused(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", inline("web", `
parameters: {}
outputs: [
	{name: "a", value: {apiVersion: "v1", kind: "ConfigMap", data: x: context.outputs.b.data.x}},
	{name: "b", value: {apiVersion: "v1", kind: "ConfigMap", data: x: context.outputs.a.data.x}},
]`), `{}`))
	refused := s.awaitReason("web", condition.Rendered, condition.ReasonRenderFailed)
	for _, part := range []string{"web/template.cue:4:2", "a reads b reads a"} {
		if !strings.Contains(refused.Message, part) {
			t.Errorf("the message does not say %q: %s", part, refused.Message)
		}
	}
}

// A settled composition causes no writes, even after a watch event of a child that changes nothing.
func TestCompositionSettles(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.stack(`{"host":"one"}`)
	s.awaitHealth("shop", "r1", true)
	s.awaitCompositionQuiet()
	s.calls().take()
	s.patch("core.wheelwright.dev/v1alpha1", "Component", "shop-db", `{"metadata":{"labels":{"example.com/note":"hello"}}}`)
	s.awaitCompositionQuiet()
	if calls := s.calls().take(); len(calls) > 0 {
		t.Errorf("a foreign label on a child led to %q", calls)
	}

	t.Log("a change two levels down causes a bounded number of writes")
	s.dispatch("shop", "r2", `{"host":"two"}`)
	s.awaitHealth("shop", "r2", true)
	s.awaitCompositionQuiet()
	calls := s.calls().take()
	if limit := 20; len(calls) > limit {
		t.Errorf("got %d writes, want at most %d: %q", len(calls), limit, calls)
	}

	t.Log("after a restart, a revision without a change writes only the status")
	s.calls().take()
	s.restartAgent()
	s.dispatch("shop", "r3", `{"host":"two"}`)
	s.awaitHealth("shop", "r3", true)
	s.awaitCompositionQuiet()
	want := []string{"PATCH /apis/core.wheelwright.dev/v1alpha1/namespaces/" + s.ns + "/components/shop/status"}
	if diff := cmp.Diff(want, s.calls().take()); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
}

// A completed workflow does not rerun when an output starts waiting for an export that has disappeared.
func TestPendingOutputDoesNotRerunWorkflow(t *testing.T) {
	s := newSpoke(t)
	part := s.install("leaf", leaf)
	s.install("middle", middle)
	def := inline("stack", s.expandNames(stack))
	def.Files["workflow.cue"] = "workflow: create: [" + job("migrate", `"up"`) + "]\n"
	s.create(s.component("shop", "r1", def, `{"host":"one"}`))
	s.awaitHealth("shop", "r1", true)
	part.Spec.Files["template.cue"] = strings.Replace(leaf, "&& parameters.up", "&& false", 1)
	testkit.Must(s.t, s.client.Update(t.Context(), part))
	s.awaitReason("shop", condition.Applied, condition.ReasonWaitingForOutput)
	s.awaitStill("shop")
	s.dispatch("shop", "r2", `{"host":"one"}`)
	s.awaitHealth("shop", "r2", false)
	s.wantJobs(map[string]int{"migrate": 1})
}

// awaitCompositionQuiet waits until no Component of the namespace has changed for twenty consecutive polls, and returns
// the resource versions.
func (s *spoke) awaitCompositionQuiet() string {
	s.t.Helper()
	last := ""
	for same := 0; same < 20; {
		components := &corev1alpha1.ComponentList{}
		testkit.Must(s.t, s.client.List(s.t.Context(), components, client.InNamespace(s.ns)))
		versions := map[string]string{"ConfigMap": versionOf(s.object("v1", "ConfigMap", "shop"))}
		for _, component := range components.Items {
			versions[component.Name] = component.ResourceVersion
		}
		if now := pretty(versions); now == last {
			same++
		} else {
			last, same = now, 0
		}
	}
	return last
}
