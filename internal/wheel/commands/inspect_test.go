package commands

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// pickySource renders a Deployment that is unschedulable by default.
const pickySource = `parameters: {where: *"nowhere" | string, replicas: *1 | int}
#labels: app: context.name
outputs: [
	{name: "settings", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "\(context.name)-settings", data: where: parameters.where}},
	{name: "workload", value: {
		apiVersion: "apps/v1", kind: "Deployment", metadata: name: context.name
		spec: {replicas: parameters.replicas, selector: matchLabels: #labels, template: {metadata: labels: #labels, spec: {
			nodeSelector: zone: parameters.where
			containers: [{name: "main", image: "picky:1"}]
		}}}
	}, statusPaths: [{name: "ready", path: ".status.readyReplicas"}]},
]
isHealthy: *(context.status.workload.ready == parameters.replicas) | (parameters.replicas == 0)
message:   "it wants \(parameters.replicas) pods in \(parameters.where)"
`

const plainSource = `parameters: text: *"hello" | string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "\(context.name)-config", data: text: parameters.text}}]
`

const parentSource = `parameters: {}
outputs: [{name: "inner", type: "component", value: {type: "picky"}}]
`

const heldSource = `parameters: {}
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "\(context.name)-config"}}]
workflow: create: [{type: "suspend", name: "approve"}, {type: "dispatch"}]
`

func inline(name, source string) definition.Definition {
	return definition.Definition{Name: name, APIVersion: "v1", Files: map[string]string{"template.cue": source}}
}

func (f *fixture) component(name string, def definition.Definition, mutators ...func(*corev1alpha1.ComponentSpec)) *corev1alpha1.Component {
	f.t.Helper()
	component := &corev1alpha1.Component{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: name},
		Spec:       corev1alpha1.ComponentSpec{Type: def.Name, DefinitionSnapshot: def.Snapshot()},
	}
	for _, mutate := range mutators {
		mutate(&component.Spec)
	}
	f.create(component)
	return component
}

func properties(text string) func(*corev1alpha1.ComponentSpec) {
	return func(spec *corev1alpha1.ComponentSpec) { spec.Properties = &runtime.RawExtension{Raw: []byte(text)} }
}

func dependsOn(names ...string) func(*corev1alpha1.ComponentSpec) {
	return func(spec *corev1alpha1.ComponentSpec) {
		for _, name := range names {
			spec.DependsOn = append(spec.DependsOn, corev1alpha1.Dependency{Name: name})
		}
	}
}

// TestInspectComponents runs the inspection commands against a real agent and control plane.
func TestInspectComponents(t *testing.T) {
	f := newFixture(t)
	f.startAgent()
	picky := inline("picky", pickySource)

	t.Run("healthy", func(t *testing.T) {
		f := f.forSubtest(t)
		f.component("plain", inline("plain", plainSource))
		f.awaitOutput(whyCommand, []string{"component", "plain"}, "Component "+f.namespace+"/plain is healthy: nothing to do.")
		if _, code := f.wheel(whyCommand(), "component", "plain"); code != 0 {
			t.Errorf("the exit code of a healthy Component is %d", code)
		}
		f.awaitOutput(treeCommand, []string{"component", "plain"}, "Component plain - Current", "└─ ConfigMap plain-config config Current")
		f.awaitOutput(getCommand, []string{"component", "plain"}, "Generation: 1, seen by the agent", "Change: create", "Rendered True", "Next: wheel tree component plain")
		f.awaitOutput(eventsCommand, []string{"component", "plain"}, "Component "+f.namespace+"/plain Applied Applied ConfigMap "+f.namespace+"/plain-config.")
	})
	t.Run("unschedulable pods", func(t *testing.T) {
		f := f.forSubtest(t)
		f.component("picky", picky)
		out := f.awaitOutput(whyCommand, []string{"component", "picky"}, "Unschedulable", "Next: kubectl -n "+f.namespace+" describe pod picky-")
		if strings.Count(out, "\n") != 2 {
			t.Errorf("got %q, want one sentence and one command", out)
		}
		f.awaitOutput(treeCommand, []string{"component", "picky"}, "Deployment picky", "└─ ReplicaSet picky-", "└─ Pod picky-", "InProgress (Unschedulable)")
		f.awaitOutput(eventsCommand, []string{"component", "picky"}, "FailedScheduling", "SuccessfulCreate")
		f.failPods("ImagePullBackOff", `Back-off pulling image "picky:1"`)
		f.awaitOutput(whyCommand, []string{"component", "picky"}, `ImagePullBackOff, container main is waiting: Back-off pulling image "picky:1".`, "Next: fix the image name")
		f.awaitOutput(treeCommand, []string{"component", "picky"}, "Failed (ImagePullBackOff)")
	})
	t.Run("dependencies", func(t *testing.T) {
		f := f.forSubtest(t)
		f.component("front", inline("plain", plainSource), dependsOn("middle"))
		f.component("middle", inline("plain", plainSource), dependsOn("picky"))
		f.awaitOutput(whyCommand, []string{"component", "front"},
			"/front waits for Component "+f.namespace+"/middle, which waits for Component "+f.namespace+"/picky, which is not healthy:", "ImagePullBackOff")
		f.component("lonely", inline("plain", plainSource), dependsOn("absent"))
		f.awaitOutput(whyCommand, []string{"component", "lonely"}, "waits for Component "+f.namespace+"/absent, which is not on this cluster.")
		f.component("egg", inline("plain", plainSource), dependsOn("hen"))
		f.component("hen", inline("plain", plainSource), dependsOn("egg"))
		f.awaitOutput(whyCommand, []string{"component", "egg"}, "dependency cycle: "+f.namespace+"/egg → "+f.namespace+"/hen → "+f.namespace+"/egg.")
	})
	t.Run("render errors", func(t *testing.T) {
		f := f.forSubtest(t)
		f.component("wrong", inline("plain", plainSource), properties(`{"text": 5}`))
		f.awaitOutput(whyCommand, []string{"component", "wrong"}, "is not rendered: spec.properties do not fit plain", "Next: kubectl -n "+f.namespace+" edit component.core.wheelwright.dev wrong")
		f.component("broken", inline("broken", "parameters: {}\noutputs: [\n"))
		f.awaitOutput(whyCommand, []string{"component", "broken"}, "is not rendered", "correct line 2 of broken/template.cue in definition broken, then wheel vet DIR")
	})
	t.Run("composition", func(t *testing.T) {
		f := f.forSubtest(t)
		f.component("site", inline("parent", parentSource), func(spec *corev1alpha1.ComponentSpec) {
			inner := picky.Snapshot()
			spec.DefinitionSnapshot.Components = []corev1alpha1.ComponentSnapshot{{Type: "picky", Name: "picky", DefinitionContent: inner.DefinitionContent}}
		})
		f.awaitOutput(whyCommand, []string{"component", "site"}, "/site is not healthy because of Component "+f.namespace+"/site-inner, which is not healthy", "Unschedulable")
		f.awaitOutput(treeCommand, []string{"component", "site"}, "└─ Component site-inner inner", "└─ ConfigMap site-inner-settings", "Pod site-inner-")
	})
	t.Run("workflow", func(t *testing.T) {
		f := f.forSubtest(t)
		f.component("held", inline("held", heldSource))
		f.awaitOutput(whyCommand, []string{"component", "held"}, "has a suspended workflow", "Next: wheel workflow resume component held -n "+f.namespace)
		f.awaitOutput(getCommand, []string{"component", "held"}, "The create workflow: suspended", "approve suspend suspending")
	})
	t.Run("many", func(t *testing.T) {
		f := f.forSubtest(t)
		f.awaitOutput(getCommand, []string{"component"}, "NAME TYPE READY REASON AGE MESSAGE", "WaitingForDependency", "WorkflowSuspended")
		out, _ := f.wheel(getCommand(), "component", "-o", "json")
		list := &corev1alpha1.ComponentList{}
		if err := json.Unmarshal([]byte(out), list); err != nil || len(list.Items) != 12 {
			t.Errorf("got %d Components, %v", len(list.Items), err)
		}
	})
	t.Run("watch events", func(t *testing.T) { f.forSubtest(t).testWatchEvents() })
	t.Run("restricted access", func(t *testing.T) { f.forSubtest(t).testRestrictedAccess() })
	t.Run("deletion", func(t *testing.T) { f.forSubtest(t).testDeletion() })
}

// testDeletion deletes a Component while a third-party finalizer holds one of its objects.
func (f *fixture) testDeletion() {
	f.t.Helper()
	config := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "plain-config"}}
	f.patch(config, `{"metadata": {"finalizers": ["example.com/kept"]}}`)
	if err := f.client.Delete(f.t.Context(), &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "plain"}}); err != nil {
		f.t.Fatal(err)
	}
	f.awaitOutput(whyCommand, []string{"component", "plain"},
		fmt.Sprintf("is being deleted, and waits for ConfigMap %s/plain-config to be gone, which the finalizer example.com/kept holds.", f.namespace))
	f.awaitOutput(treeCommand, []string{"component", "plain"}, "Terminating", "held by example.com/kept")
	f.patch(config, `{"metadata": {"finalizers": null}}`)
	f.awaitOutput(whyCommand, []string{"component", "plain"}, "Component "+f.namespace+"/plain is not on this cluster: run wheel get component -A")
}

// failPods marks the containers in the namespace as waiting, as a kubelet does if they cannot start.
func (f *fixture) failPods(reason, message string) {
	f.t.Helper()
	pods := &corev1.PodList{}
	if err := f.client.List(f.t.Context(), pods, client.InNamespace(f.namespace)); err != nil {
		f.t.Fatal(err)
	}
	for i := range pods.Items {
		pods.Items[i].Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: "main", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
		}}
		f.writeStatus(&pods.Items[i])
	}
}

// testWatchEvents checks that a watch includes pods that are created after it starts.
func (f *fixture) testWatchEvents() {
	f.t.Helper()
	ctx, stop := context.WithCancel(f.t.Context())
	defer stop()
	command, out := eventsCommand(), &lockedBuffer{}
	command.SetOut(out)
	command.SetArgs([]string{"component", "picky", "-n", f.namespace, "--watch"})
	done := make(chan error, 1)
	go func() { done <- command.ExecuteContext(ctx) }()
	testkit.Until(f.t, waitTimeout, "old events are shown", func() string { return missing(out.String(), "SuccessfulCreate") })
	f.patch(&corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "picky"}}, `{"spec": {"properties": {"replicas": 2, "where": "elsewhere"}}}`)
	testkit.Until(f.t, waitTimeout, "events of the new ReplicaSet and its pods are shown", func() string {
		pods := &corev1.PodList{}
		if err := f.client.List(ctx, pods, client.InNamespace(f.namespace), client.MatchingLabels{"app": "picky"}); err != nil {
			return err.Error()
		}
		for _, pod := range pods.Items {
			if pod.Spec.NodeSelector["zone"] == "elsewhere" {
				return missing(out.String(), "Pod "+f.namespace+"/"+pod.Name+"  FailedScheduling:")
			}
		}
		return "no new pods"
	})
	if text := out.String(); strings.Contains(text, "site-inner") {
		f.t.Errorf("events of another Component are shown:\n%s", text)
	}
	stop()
	if err := <-done; err != nil {
		f.t.Errorf("unexpected error after an interrupt: %v", err)
	}
}

// testRestrictedAccess reads a tree as a user who can see Components and little else.
func (f *fixture) testRestrictedAccess() {
	f.t.Helper()
	rules := []rbacv1.PolicyRule{
		{APIGroups: []string{corev1alpha1.GroupVersion.Group}, Resources: []string{"components"}, Verbs: []string{"get", "list"}},
		{APIGroups: []string{corev1alpha1.GroupVersion.Group}, Resources: []string{"resourcetrackers"}, Verbs: []string{"get"}},
		{APIGroups: []string{""}, Resources: []string{"configmaps"}, Verbs: []string{"list"}},
	}
	name := metav1.ObjectMeta{Name: f.namespace + "-reader"}
	admin := f.clientset()
	if _, err := admin.RbacV1().ClusterRoles().Create(f.t.Context(), &rbacv1.ClusterRole{ObjectMeta: name, Rules: rules}, metav1.CreateOptions{}); err != nil {
		f.t.Fatal(err)
	}
	_, err := admin.RbacV1().ClusterRoleBindings().Create(f.t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name.Name},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: name.Name}},
	}, metav1.CreateOptions{})
	if err != nil {
		f.t.Fatal(err)
	}
	impersonated := rest.CopyConfig(clusterConfig)
	impersonated.Impersonate.UserName = name.Name
	reader, err := live.Connect(impersonated)
	if err != nil {
		f.t.Fatal(err)
	}
	testkit.Until(f.t, waitTimeout, "the reader sees the permitted objects", func() string {
		component, err := live.Get(f.t.Context(), reader, client.ObjectKey{Namespace: f.namespace, Name: "picky"})
		if err != nil {
			return err.Error()
		}
		tree, err := live.Tree(f.t.Context(), reader, component)
		if err != nil {
			return err.Error()
		}
		var out bytes.Buffer
		if err := (&live.Printer{Now: time.Now()}).Print(&out, tree); err != nil {
			f.t.Fatal(err)
		}
		text := strings.Join(strings.Fields(out.String()), " ")
		return missing(text, "Deployment picky - Unreadable - you may not read objects of kind Deployment.apps in namespace "+f.namespace,
			"ConfigMap picky-settings settings Current")
	})
}
