// Package permission recognizes RBAC denials in messages and suggests fixes. It works on text, because Helm and the
// stored state of workflow steps do not preserve API errors. Start with Parse and Denial.Fix.
package permission

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// ClusterAdminValue is the value of the hub chart that grants the agent cluster-admin. Every fix names it.
const ClusterAdminValue = "agentClusterAdmin"

// maxResourceBytes limits the resources in a command, so that it fits into a diagnostic message.
const maxResourceBytes = 200

const accountPrefix = "system:serviceaccount:"

// Only names that are safe in a shell command are captured as resources.
var (
	forbidden = regexp.MustCompile(`forbidden: [Uu]ser "([^"]+)"(?: cannot \w+ resource "([-a-z0-9]{1,63})" in API group "([-a-z0-9.]{0,253})")?`)
	unwatched = regexp.MustCompile(`the agent is not allowed to list and watch [-\w.]+(?: \(([-a-z0-9.]{1,253})\))?`)
)

// Unwatched returns the message for a kind that the agent may not watch. The resource may be empty.
func Unwatched(kind schema.GroupKind, resource string) string {
	message := "the agent is not allowed to list and watch " + kind.String()
	if resource != "" {
		message += fmt.Sprintf(" (%s)", schema.GroupResource{Group: kind.Group, Resource: resource})
	}
	return message
}

// Denial describes the missing permissions found in a message.
type Denial struct {
	// Agent is true if the agent itself lacks a permission.
	Agent bool
	// Resources that were denied to the agent, as resource.group, if the message names them.
	Resources []string
	// Accounts are the other ServiceAccounts that lack a permission.
	Accounts []types.NamespacedName
}

// Parse finds the denials in a message.
func Parse(message string) Denial {
	var denial Denial
	for _, match := range unwatched.FindAllStringSubmatch(message, -1) {
		denial.addAgent(match[1])
	}
	for _, match := range forbidden.FindAllStringSubmatch(message, -1) {
		account, isAccount := strings.CutPrefix(match[1], accountPrefix)
		if namespace, name, _ := strings.Cut(account, ":"); isAccount && name != "wheelwright-agent" {
			denial.Accounts = append(denial.Accounts, types.NamespacedName{Namespace: namespace, Name: name})
			continue
		}
		denial.addAgent(schema.GroupResource{Resource: match[2], Group: match[3]}.String())
	}
	return denial
}

func (d *Denial) addAgent(resource string) {
	d.Agent = true
	if resource != "" && !slices.Contains(d.Resources, resource) && len(strings.Join(d.Resources, ","))+len(resource) < maxResourceBytes {
		d.Resources = append(d.Resources, resource)
	}
}

// Fix explains how to grant the permissions that a Component lacks, or returns "". account is the Component's
// ServiceAccount, if any. Denials to other accounts come from the workload itself, as in a pod's termination message.
func (d Denial) Fix(account types.NamespacedName) string {
	switch {
	case slices.Contains(d.Accounts, account):
		return fmt.Sprintf("bind ServiceAccount %s to a role that allows it, or set another account in spec.serviceAccountName "+
			"(%s applies only to Components without one)", account, ClusterAdminValue)
	case d.Agent:
		return d.AgentFix(account.Name != "")
	}
	return ""
}

// AgentFix describes a broad and a narrow way to grant the agent its missing permissions. Set readOnly if another
// account writes the objects.
func (d Denial) AgentFix(readOnly bool) string {
	const broad = "set " + ClusterAdminValue + "=true in the hub chart, or "
	if len(d.Resources) == 0 {
		return fmt.Sprintf(`%sadd the label %s: "true" to a ClusterRole that allows it`, broad, corev1alpha1.AggregateToAgentLabel)
	}
	role, verbs := "wheelwright-manage-"+d.Resources[0], "get,list,watch,create,update,patch,delete"
	if readOnly {
		role, verbs = "wheelwright-read-"+d.Resources[0], "get,list,watch"
	}
	return fmt.Sprintf("%srun `kubectl create clusterrole %s --verb=%s --resource=%s && kubectl label clusterrole %[2]s %[5]s=true` on the cluster",
		broad, role, verbs, strings.Join(d.Resources, ","), corev1alpha1.AggregateToAgentLabel)
}
