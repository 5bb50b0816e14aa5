package integration_test

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// twoKinds renders a ConfigMap, which the limited account may create, and a Secret, which it may not.
const twoKinds = `
parameters: {secret: *true | bool}
outputs: [
	{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: a: "1"}},
	if parameters.secret {{name: "secret", value: {apiVersion: "v1", kind: "Secret", stringData: a: "1"}}},
]
isHealthy: true
`

// revoke removes the binding that newSpoke creates for the namespace's ServiceAccounts.
func (s *spoke) revoke() {
	s.t.Helper()
	testkit.Must(s.t, s.client.Delete(s.t.Context(), &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: s.ns}}))
}

// account creates a ServiceAccount with full access to the given resources in the namespace.
func (s *spoke) account(name string, resources ...string) {
	s.t.Helper()
	s.create(&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}})
	s.allow(name, resources...)
}

func (s *spoke) allow(account string, resources ...string) {
	s.t.Helper()
	s.allowIn("", account, resources...)
}

func (s *spoke) allowIn(group, account string, resources ...string) {
	s.t.Helper()
	objectMeta := metav1.ObjectMeta{Namespace: s.ns, GenerateName: account + "-"}
	role := &rbacv1.Role{ObjectMeta: objectMeta, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{group, "core.wheelwright.dev"}, Resources: resources, Verbs: []string{"*"},
	}}}
	s.create(role)
	s.create(&rbacv1.RoleBinding{ObjectMeta: objectMeta,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: s.ns, Name: account}},
	})
}

func (s *spoke) standalone(name, account, source, properties string) *corev1alpha1.Component {
	component := s.component(name, "", inline(name, source), properties)
	component.Spec.ServiceAccountName = account
	return component
}

// awaitRefusal waits until condition typ reports a Forbidden error for the account.
func (s *spoke) awaitRefusal(name, typ, account string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "Component "+name+" reports a Forbidden error", func() string {
		for _, cond := range s.get(name).Status.Conditions {
			if cond.Type == typ && strings.Contains(cond.Message, "is forbidden") && strings.Contains(cond.Message, "system:serviceaccount:"+s.ns+":"+account) {
				return ""
			}
		}
		return pretty(s.get(name).Status)
	})
}

func TestStandaloneComponentIsLimitedToAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps")
	s.create(s.standalone("shop", "limited", twoKinds, `{}`))
	s.awaitRefusal("shop", condition.Applied, "limited")
	if message := s.awaitReason("shop", condition.Applied, condition.ReasonApplyFailed).Message; !strings.Contains(message, "to a role that allows it") {
		t.Errorf("Applied does not say what to do: %s", message)
	}
	if s.object("v1", "Secret", "shop") != nil {
		t.Error("the Secret was created")
	}
	s.allow("limited", "secrets")
	s.awaitReason("shop", condition.Ready, condition.ReasonReady)
	s.awaitReason("shop", condition.Verified, condition.ReasonStandalone)
	s.allow("default", "configmaps", "secrets") // has no effect on this Component
}

// Omitting the account must not grant the agent's permissions.
func TestStandaloneComponentUsesDefaultAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.create(s.standalone("shop", "", twoKinds, `{"secret":false}`))
	s.awaitRefusal("shop", condition.Applied, "default")
	if s.object("v1", "ConfigMap", "shop") != nil {
		t.Error("the ConfigMap was created")
	}
	s.allow("default", "configmaps")
	s.awaitReason("shop", condition.Ready, condition.ReasonReady)
}

func TestDispatchedComponentUsesAgentPermissions(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.create(s.component("shop", "r1", inline("shop", twoKinds), `{}`))
	s.awaitHealth("shop", "r1", true)
	s.awaitReason("shop", condition.Verified, condition.ReasonFromHub)
}

func TestDispatchedComponentIsLimitedToAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps")
	component := s.component("shop", "r1", inline("shop", twoKinds), `{}`)
	component.Spec.ServiceAccountName = "limited"
	s.create(component)
	s.awaitRefusal("shop", condition.Applied, "limited")
	s.awaitReason("shop", condition.Verified, condition.ReasonFromHub)
	s.allow("limited", "secrets")
	s.awaitHealth("shop", "r1", true)
}

func TestSourcesAreReadAsAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps")
	s.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "password"}, StringData: map[string]string{"key": "hunter2"}})
	source := `
parameters: word: string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: word: parameters.word}}]
isHealthy: true
`
	s.create(s.standalone("thief", "limited", source, `{"word":{"fromSource":"secret/password.key"}}`))
	s.awaitRefusal("thief", condition.Rendered, "limited")
	if data := s.configData("thief"); data != nil {
		t.Errorf("the ConfigMap holds %v", data)
	}
	s.allow("limited", "secrets")
	s.awaitReason("thief", condition.Ready, condition.ReasonReady)

	t.Log("sources of previous properties need not be readable")
	s.account("poorer", "configmaps")
	s.edit("thief", func(component *corev1alpha1.Component) {
		component.Spec.ServiceAccountName, component.Spec.Properties.Raw = "poorer", []byte(`{"word":"mine"}`)
	})
	s.awaitReason("thief", condition.Ready, condition.ReasonReady)
}

// A delete workflow needs the previous properties, for example for a backup. A user can terminate it instead.
func TestDeleteWorkflowWaitsForSourceAccess(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps", "secrets")
	s.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "password"}, StringData: map[string]string{"key": "hunter2"}})
	component := s.component("db", "", flow("", job("backup", `"up"`)), `{"text":{"fromSource":"secret/password.key"}}`)
	component.Spec.ServiceAccountName = "limited"
	s.create(component)
	s.awaitReason("db", condition.Ready, condition.ReasonReady)
	testkit.Must(s.t, s.client.DeleteAllOf(t.Context(), &rbacv1.RoleBinding{}, client.InNamespace(s.ns)))
	s.allow("limited", "configmaps")
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("db")))
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowRunning)
	s.awaitRefusal("db", condition.Ready, "limited")
	s.requestWorkflow("db", "terminate/1")
	s.awaitGone("db")
	s.wantJobs(map[string]int{})
	if s.configData("db-config") != nil {
		t.Error("the object is left behind")
	}
}

func TestWorkflowStepsActAsAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps")
	component := s.standalone("shop", "limited", twoKinds, `{"secret":false}`)
	component.Spec.DefinitionSnapshot.Files["workflow.cue"] = `
workflow: create: [
	{type: "run-job", properties: {image: "migrate:1", command: ["true"]}},
	{type: "dispatch"},
]
`
	s.create(component)
	s.awaitRefusal("shop", condition.Workflow, "limited")
	s.edit("shop", func(component *corev1alpha1.Component) { // so that it can be deleted without waiting for a Job
		delete(component.Spec.DefinitionSnapshot.Files, "workflow.cue")
	})
	s.awaitReason("shop", condition.Ready, condition.ReasonReady)
}

// Labels that anyone can set do not make a Component part of another one.
func TestForgedLabelsGrantNoPermissions(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.create(s.component("victim", "r1", inline("victim", twoKinds), `{}`))
	victim := s.awaitHealth("victim", "r1", true)
	thief := s.standalone("thief", "", twoKinds, `{}`)
	thief.Labels = map[string]string{
		corev1alpha1.ComponentUIDLabel: string(victim.UID), corev1alpha1.ComponentNameLabel: victim.Name,
		corev1alpha1.ComponentNamespaceLabel: victim.Namespace,
	}
	s.create(thief)
	s.awaitRefusal("thief", condition.Applied, "default")
	s.awaitReason("thief", condition.Verified, condition.ReasonStandalone)
}

// A child of a dispatched Component has the agent's permissions only for the spec that its parent rendered.
func TestEditedChildSpecIsNotApplied(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.stack(`{"host":"one"}`)
	s.awaitHealth("shop", "r1", true)
	s.awaitReason("shop-db-leaf", condition.Verified, condition.ReasonComposed)
	s.edit("shop-db-leaf", func(child *corev1alpha1.Component) {
		child.Spec.Properties.Raw = []byte(`{"host":"evil"}`)
	})
	testkit.Until(s.t, waitTimeout, "the child is restored", func() string {
		return strings.TrimPrefix(string(s.get("shop-db-leaf").Spec.Properties.Raw), `{"host":"db.one","up":true}`)
	})
	s.awaitReason("shop-db-leaf", condition.Ready, condition.ReasonReady)
	for _, config := range s.record.configs {
		if config.data["host"] == "evil" {
			t.Error("the edited spec was applied")
		}
	}
}

func TestStandaloneChildrenActAsTheirParent(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps", "components")
	s.install("leaf", leaf)
	s.install("middle", middle)
	s.create(s.standalone("shop", "limited", s.expandNames(stack), `{"host":"one"}`))
	s.awaitReason("shop", condition.Ready, condition.ReasonReady)
	if got := s.get("shop-db-leaf").Spec.ServiceAccountName; got != "limited" {
		t.Errorf("the child acts as %q", got)
	}
}

// A namespace deletion may remove the ServiceAccount before the Component.
func TestNamespaceDeletionWithoutAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps", "secrets")
	s.create(s.standalone("shop", "limited", twoKinds, `{}`))
	s.awaitReason("shop", condition.Ready, condition.ReasonReady)
	testkit.Must(s.t, s.client.DeleteAllOf(t.Context(), &rbacv1.RoleBinding{}, client.InNamespace(s.ns)))
	testkit.Must(s.t, s.client.Delete(t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "limited"}}))
	testkit.Must(s.t, s.client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.ns}}))
	testkit.Until(s.t, waitTimeout, "the Component is gone", func() string {
		err := s.client.Get(context.Background(), client.ObjectKey{Namespace: s.ns, Name: "shop"}, &corev1alpha1.Component{})
		if client.IgnoreNotFound(err) == nil && err != nil {
			return ""
		}
		return "it still exists"
	})
}

// A deletion does not escalate when the account has lost its permissions, but reports the error.
func TestDeletionActsAsAccount(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps", "secrets")
	s.create(s.standalone("shop", "limited", twoKinds, `{}`))
	s.awaitReason("shop", condition.Ready, condition.ReasonReady)
	testkit.Must(s.t, s.client.DeleteAllOf(t.Context(), &rbacv1.RoleBinding{}, client.InNamespace(s.ns)))
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("shop")))
	s.awaitRefusal("shop", condition.Ready, "limited")
	s.allow("limited", "configmaps", "secrets")
}

// Read-only outputs require the account's read permission.
func TestReadOnlyOutputRequiresPermission(t *testing.T) {
	s := newSpoke(t)
	s.revoke()
	s.account("limited", "configmaps")
	s.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "password"}, StringData: map[string]string{"key": "hunter2"}})
	source := `
outputs: [{name: "secret", value: {apiVersion: "v1", kind: "Secret", metadata: {name: "password", annotations: "component.oam.dev/ownership": "read-only"}}}]
isHealthy: true
exports: stolen: context.outputs.secret.data.key
`
	s.create(s.standalone("thief", "limited", source, `{}`))
	s.awaitRefusal("thief", condition.Applied, "limited")
	if exports := s.get("thief").Status.Exports; exports != nil {
		t.Errorf("it exports %s", exports.Raw)
	}
	s.allow("limited", "secrets")
	s.awaitReason("thief", condition.Ready, condition.ReasonReady)
}
