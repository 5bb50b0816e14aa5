package workflow

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// Kind is what happened to a Component.
type Kind string

// Kinds of changes (KEP-2.2). Create and upgrade run the block create, delete runs the block delete.
const (
	Create  Kind = "create"
	Upgrade Kind = "upgrade"
	Delete  Kind = "delete"
)

// Standalone is the Kind of a WorkflowRun, which takes the place of the Component. It has a list of steps and no outputs.
const Standalone Kind = "run"

// RunUIDLabel on a Job holds the UID of the WorkflowRun that created it.
const RunUIDLabel = "workflow.wheelwright.dev/run-uid"

// Component is whose workflow it is.
type Component struct {
	Namespace string
	Name      string
	UID       types.UID
}

// ObjectName is the name of an object that a step of the Component makes: the Component's, as far as there is room in a label, and the
// step's ID.
func (c Component) ObjectName(id string) string {
	const room = 63 - 1 - 20
	name := strings.ReplaceAll(c.Name, ".", "-")
	name = strings.TrimRight(name[:min(len(name), room)], "-")
	return name + "-" + id
}

// JobKey returns the key of the Job with a StepStatus.JobID.
func (c Component) JobKey(id string) types.NamespacedName {
	if namespace, step, isElsewhere := strings.Cut(id, "/"); isElsewhere {
		return types.NamespacedName{Namespace: namespace, Name: c.ObjectName(step)}
	}
	return types.NamespacedName{Namespace: c.Namespace, Name: c.ObjectName(id)}
}

// Context is what the KEP's context table lists, beside what the run itself knows.
type Context struct {
	ParamsChanged     bool
	DefinitionChanged bool
	TraitsChanged     bool
	// CurrentParams and CurrentAPIVersion are those of the generation before. On delete they are the last known ones.
	CurrentParams     map[string]any
	CurrentAPIVersion string
	// TargetParams and TargetAPIVersion are those that are being applied. They are not offered on delete.
	TargetParams     map[string]any
	TargetAPIVersion string
	// Parameters are context.parameters. Nil means the target's, and on delete the current ones.
	Parameters map[string]any
	// Workflow are the keys that earlier changes left.
	Workflow map[string]any
	// Values are whatever else a definition sees, as appName. The fields that the table lists win over them.
	Values map[string]any
}
