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

// kubectl formats a command for a namespace. Callers qualify kinds with their group, since other products use the same
// kind names.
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

// wheel formats a wheel command for the Component.
func (s *subject) wheel(verb string) string {
	command := fmt.Sprintf("%s %s component %s -n %s", terminal.Program, verb, s.Name, s.Namespace)
	if s.Context != "" {
		command += " --context " + s.Context
	}
	return command
}

// actionCommand returns the command for a workflow action. It targets the hub if the Component came from there and the
// agent is new enough to report the wait.
func (s *subject) actionCommand(requested corev1alpha1.WorkflowAction) string {
	if s.Component.Spec.Revision != "" && len(s.Component.Status.AwaitedActions) > 0 {
		cluster := "CLUSTER"
		if change := s.Component.Status.Lifecycle; change != nil {
			cluster = cmp.Or(change.Cluster, cluster)
		}
		return action.Command(requested, client.ObjectKeyFromObject(s.Component), cluster) + " on the hub"
	}
	if requested == corev1alpha1.ActionRetry {
		requested = corev1alpha1.ActionRestart
	}
	return s.wheel("workflow " + action.Word(requested))
}

// describe returns the kubectl describe command for a node.
func (f *Facts) describe(node *live.Node) string {
	group, _, hasGroup := strings.Cut(node.APIVersion, "/")
	kind := strings.ToLower(node.Kind)
	if hasGroup {
		kind += "." + group
	}
	return f.kubectl(node.Namespace, "describe %s %s", kind, node.Name)
}

// edit explains where to change the Component's spec: in its parent, on the hub, or directly.
func (s *subject) edit() string {
	labels := s.Component.Labels
	if parent := labels[corev1alpha1.ComponentNameLabel]; parent != "" {
		namespace := cmp.Or(labels[corev1alpha1.ComponentNamespaceLabel], s.Namespace)
		return fmt.Sprintf("change Component %s/%s, or its definition, which renders this one", namespace, parent)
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

// grantAgent is the advice for a permission that the agent lacks.
const grantAgent = "set " + permission.ClusterAdminValue + "=true in the hub chart (wheel up --agent-cluster-admin for a local fleet), or grant only " +
	"what the message names, in a ClusterRole with the label " + corev1alpha1.AggregateToAgentLabel + "=true"

// grant returns the advice for a missing permission in message, or "".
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

// cueFile matches the file and line in a definition error.
var cueFile = regexp.MustCompile(`([\w./-]+\.cue):(\d+)`)

// editDefinition returns the advice for a definition error.
func (s *subject) editDefinition(message string) string {
	advice := "correct definition " + s.Component.Spec.Type
	if match := cueFile.FindStringSubmatch(message); match != nil {
		advice = fmt.Sprintf("correct line %s of %s in definition %s", match[2], match[1], s.Component.Spec.Type)
	}
	return advice + ", then " + terminal.Program + " vet DIR and " + terminal.Program + " def apply DIR"
}
