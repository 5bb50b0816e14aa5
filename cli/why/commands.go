package why

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/permission"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// kubectl is a command that looks into the namespace. It names the group of a kind, since other products have kinds of the same name.
func (f *Facts) kubectl(namespace, format string, args ...any) string {
	parts := []string{"kubectl"}
	if f.Context != "" {
		parts = append(parts, "--context", f.Context)
	}
	if namespace != "" {
		parts = append(parts, "-n", namespace)
	}
	return strings.Join(append(parts, fmt.Sprintf(format, args...)), " ")
}

// wheel is a command about the Component.
func (s *subject) wheel(verb string) string {
	command := fmt.Sprintf("%s %s component %s -n %s", terminal.Program, verb, s.Name, s.Namespace)
	if s.Context != "" {
		command += " --context " + s.Context
	}
	return command
}

// act is the command for an action on the Component's workflow. It is the hub's if that delivered the Component, and the agent is new
// enough to report the wait.
func (s *subject) act(asked corev1alpha1.WorkflowAction) string {
	if s.Component.Spec.Revision != "" && len(s.Component.Status.AwaitedActions) > 0 {
		cluster := "CLUSTER"
		if change := s.Component.Status.Lifecycle; change != nil {
			cluster = cmp.Or(change.Cluster, cluster)
		}
		return action.Command(asked, client.ObjectKeyFromObject(s.Component), cluster) + " on the hub"
	}
	if asked == corev1alpha1.ActionRetry {
		asked = corev1alpha1.ActionRestart
	}
	return s.wheel("workflow " + action.Word(asked))
}

// describe shows all that is known of an object.
func (f *Facts) describe(node *live.Node) string {
	group, _, isNamed := strings.Cut(node.APIVersion, "/")
	kind := strings.ToLower(node.Kind)
	if isNamed {
		kind += "." + group
	}
	return f.kubectl(node.Namespace, "describe %s %s", kind, node.Name)
}

// edit says where a Component's spec is changed: not on the spoke where it comes from a hub, or from another Component.
func (s *subject) edit() string {
	labels := s.Component.Labels
	if parent := labels[corev1alpha1.ComponentNameLabel]; parent != "" {
		namespace := cmp.Or(labels[corev1alpha1.ComponentNamespaceLabel], s.Namespace)
		return fmt.Sprintf("change Component %s/%s, or its definition, which makes this one", namespace, parent)
	}
	if application := labels[corev1alpha1.ApplicationLabel]; application != "" {
		return fmt.Sprintf("change component %s of Application %s on the hub",
			cmp.Or(labels[corev1alpha1.ApplicationComponentLabel], s.Name), application)
	}
	if s.Component.Spec.Revision != "" {
		return "change it on the hub that dispatched it"
	}
	return s.kubectl(s.Namespace, "edit component.core.wheelwright.dev %s", s.Name)
}

// grantAgent is what to do when the agent lacks a permission.
const grantAgent = "set " + permission.ClusterAdminValue + "=true in the hub chart (wheel up --agent-cluster-admin for a local fleet), or grant only " +
	"what the message names, in a ClusterRole with the label " + corev1alpha1.AggregateToAgentLabel + "=true"

// grant says who is to get a permission that a message reports as missing, or is empty.
func (s *subject) grant(message string) string {
	denial := permission.Parse(message)
	for _, account := range denial.Accounts {
		if account.Namespace == s.Namespace && len(validation.IsDNS1123Subdomain(account.Name)) == 0 {
			return s.kubectl(s.Namespace, "create rolebinding %s --clusterrole=edit --serviceaccount=%s:%s, or another role that allows what the message names",
				account.Name, s.Namespace, account.Name)
		}
	}
	if denial.Agent {
		return grantAgent
	}
	return ""
}

// cueFile finds the place that an error in a definition names.
var cueFile = regexp.MustCompile(`([\w./-]+\.cue):(\d+)`)

// editDefinition says which file to correct.
func (s *subject) editDefinition(message string) string {
	what := "correct definition " + s.Component.Spec.Type
	if at := cueFile.FindStringSubmatch(message); at != nil {
		what = fmt.Sprintf("correct line %s of %s in definition %s", at[2], at[1], s.Component.Spec.Type)
	}
	return what + ", then " + terminal.Program + " vet DIR and " + terminal.Program + " def apply DIR"
}
