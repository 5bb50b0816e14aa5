package workflow

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// Kind is the type of a Component's lifecycle change.
type Kind string

// Kinds of changes (KEP-2.2). Create and Upgrade run the create block, and Delete runs the delete block.
const (
	Create  Kind = "create"
	Upgrade Kind = "upgrade"
	Delete  Kind = "delete"
)

// Standalone is the Kind of a WorkflowRun, which takes the place of the Component. It has a list of steps and no outputs.
const Standalone Kind = "run"

// RunUIDLabel on a Job holds the UID of the WorkflowRun that created it.
const RunUIDLabel = "workflow.wheelwright.dev/run-uid"

// Component identifies the owner of a workflow.
type Component struct {
	Namespace string
	Name      string
	UID       types.UID
}

// ObjectName returns the name of an object that a step creates: the Component's name, truncated so that the result fits
// into a label, plus the step's ID.
func (c Component) ObjectName(id string) string {
	const maxPrefix = 63 - 1 - 20
	name := strings.ReplaceAll(c.Name, ".", "-")
	name = strings.TrimRight(name[:min(len(name), maxPrefix)], "-")
	return name + "-" + id
}

// JobKey returns the key of the Job with a StepStatus.JobID.
func (c Component) JobKey(id string) types.NamespacedName {
	if namespace, step, hasNamespace := strings.Cut(id, "/"); hasNamespace {
		return types.NamespacedName{Namespace: namespace, Name: c.ObjectName(step)}
	}
	return types.NamespacedName{Namespace: c.Namespace, Name: c.ObjectName(id)}
}

// Context holds the KEP-2.2 context fields that do not come from the run itself.
type Context struct {
	ParamsChanged     bool
	DefinitionChanged bool
	TraitsChanged     bool
	// CurrentParams and CurrentAPIVersion belong to the previous generation. On delete, they are the last known values.
	CurrentParams     map[string]any
	CurrentAPIVersion string
	// TargetParams and TargetAPIVersion are the values being applied. They are not exposed on delete.
	TargetParams     map[string]any
	TargetAPIVersion string
	// Parameters is context.parameters. It defaults to TargetParams, or to CurrentParams on delete.
	Parameters map[string]any
	// Workflow is the state that earlier changes stored.
	Workflow map[string]any
	// Values holds additional context fields, such as appName. The KEP-2.2 fields take precedence.
	Values map[string]any
}
