package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	cuelang "cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// Modes of a step-group.
const (
	modeSteps = "StepByStep"
	modeDAG   = "DAG"
)

const maxNameLength = 128

// Step is an evaluated workflow step.
type Step struct {
	// Name defaults to the type, with a numeric suffix for duplicates.
	Name string `json:"name,omitempty"`
	Type string `json:"type"`
	// Properties holds the concrete properties.
	Properties map[string]json.RawMessage `json:"properties,omitempty"`
	// Missing holds the evaluation error of each property that is not concrete.
	Missing map[string]string `json:"missing,omitempty"`
	// Selector names outputs, for wait-healthy.
	Selector *Selector `json:"selector,omitempty"`
	// If is "always" or a CUE expression. Empty means: unless an earlier step failed.
	If string `json:"if,omitempty"`
	// Timeout is a duration from the step's start.
	Timeout string `json:"timeout,omitempty"`
	// Retries limits consecutive retries. If nil, the default depends on the type.
	Retries *int32 `json:"retries,omitempty"`
	// DependsOn names steps that must have succeeded.
	DependsOn []string `json:"dependsOn,omitempty"`
	Inputs    []Input  `json:"inputs,omitempty"`
	Outputs   []Output `json:"outputs,omitempty"`
	// Mode of a step-group: DAG, which is the default, or StepByStep.
	Mode     string `json:"mode,omitempty"`
	SubSteps []Step `json:"subSteps,omitempty"`
}

// Selector names outputs.
type Selector struct {
	Names []string `json:"names,omitempty"`
}

// Input puts a value into the properties: an output of an earlier step, or context.<path>.
type Input struct {
	From string `json:"from"`
	// ParameterKey is the path in the properties. Empty means that the input is only waited for, and seen by `if`.
	ParameterKey string `json:"parameterKey,omitempty"`
}

// Output names a value of the finished step.
type Output struct {
	Name      string `json:"name"`
	ValueFrom string `json:"valueFrom"`
}

// timeout is 0 for a step that has none.
func (s Step) timeout() (time.Duration, error) {
	if s.Timeout == "" {
		return 0, nil
	}
	timeout, err := time.ParseDuration(s.Timeout)
	if err == nil && timeout <= 0 {
		err = fmt.Errorf("it must be longer than 0")
	}
	if err != nil {
		return 0, fmt.Errorf("timeout %q is not a duration such as 10m: %w", s.Timeout, err)
	}
	return timeout, nil
}

// blockOf returns the name of the workflow block for a kind of change.
func blockOf(kind workflow.Kind) string {
	if kind == workflow.Delete {
		return "delete"
	}
	return "create"
}

// boundaryOf returns the type of the mandatory step that applies or deletes the Component's objects.
func boundaryOf(kind workflow.Kind) string {
	if kind == workflow.Delete {
		return workflow.TypeDispatchDelete
	}
	return workflow.TypeDispatch
}

// check validates a step in isolation. group is the name of the enclosing step-group, if any.
func (s Step) check(kind workflow.Kind, group string) error {
	if _, err := s.timeout(); err != nil {
		return err
	}
	switch {
	case len(s.Name) > maxNameLength:
		return fmt.Errorf("its name has %d bytes; at most %d are allowed", len(s.Name), maxNameLength)
	case kind == workflow.Standalone && slices.Contains([]string{workflow.TypeDispatch, workflow.TypeDispatchDelete, workflow.TypeWaitHealthy}, s.Type):
		return fmt.Errorf("%s is not allowed in a WorkflowRun, which has no outputs: use it in the workflow of a component definition", s.Type)
	case s.Type == workflow.TypeDispatch && kind == workflow.Delete, s.Type == workflow.TypeDispatchDelete && kind != workflow.Delete:
		return fmt.Errorf("%s is not allowed in workflow.%s: use %s", s.Type, blockOf(kind), boundaryOf(kind))
	case s.Type == boundaryOf(kind) && group != "":
		return fmt.Errorf("%s is not allowed in a step-group, because it divides the workflow in two", s.Type)
	case s.Selector != nil && s.Type != workflow.TypeWaitHealthy:
		return fmt.Errorf("selector is for %s; a step of type %s takes its input in properties", workflow.TypeWaitHealthy, s.Type)
	case s.Type != workflow.TypeStepGroup && (len(s.SubSteps) > 0 || s.Mode != ""):
		return fmt.Errorf("subSteps and mode are for %s", workflow.TypeStepGroup)
	case s.Type == workflow.TypeStepGroup:
		return s.checkGroup(group)
	}
	return nil
}

func (s Step) checkGroup(group string) error {
	switch {
	case group != "":
		return fmt.Errorf("a step-group is not allowed in a step-group")
	case len(s.Properties)+len(s.Missing)+len(s.Inputs)+len(s.Outputs) > 0:
		return fmt.Errorf("a step-group has no properties, inputs or outputs: give them to its subSteps")
	case s.Mode != "" && s.Mode != modeSteps && s.Mode != modeDAG:
		return fmt.Errorf("mode must be %s or %s, not %q", modeSteps, modeDAG, s.Mode)
	}
	return nil
}

// countSteps counts steps and their sub-steps.
func countSteps(steps []Step) int {
	count := len(steps)
	for _, step := range steps {
		count += len(step.SubSteps)
	}
	return count
}

// assignNames assigns default names in order, and rejects names that are already taken.
func assignNames(steps []Step, taken map[string]bool) error {
	for i := range steps {
		if err := steps[i].assignName(taken); err != nil {
			return err
		}
		for j := range steps[i].SubSteps {
			if err := steps[i].SubSteps[j].assignName(taken); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Step) assignName(taken map[string]bool) error {
	if s.Name == "" {
		s.Name = s.Type
		for n := 2; taken[s.Name]; n++ {
			s.Name = fmt.Sprintf("%s-%d", s.Type, n)
		}
	} else if taken[s.Name] {
		return fmt.Errorf("two steps have the name %q: give one of them another name", s.Name)
	}
	taken[s.Name] = true
	return nil
}

// readSteps reads a list of steps. A step's fields must be concrete; its properties need not be yet.
func readSteps(list cuelang.Value) ([]Step, error) {
	items, err := list.List()
	if err != nil {
		return nil, err
	}
	var steps []Step
	for items.Next() {
		step, err := readStep(items.Value())
		if err != nil {
			return nil, err
		}
		steps = append(steps, step)
	}
	return steps, nil
}

func readStep(value cuelang.Value) (Step, error) {
	fields, err := value.Fields()
	if err != nil {
		return Step{}, err
	}
	var step Step
	for fields.Next() {
		if err := step.read(fields.Selector().Unquoted(), fields.Value()); err != nil {
			return Step{}, err
		}
	}
	if step.Type == "" {
		return Step{}, problem(value, "a step needs a type, as in {type: \"dispatch\"}")
	}
	return step, nil
}

// stepFields are the fields that a step can have.
var stepFields = []string{
	"name", "type", "properties", "selector", "if", "timeout", "retries", "dependsOn", "inputs", "outputs", "mode", "subSteps",
	"meta",
}

// read reads one field of a step.
func (s *Step) read(field string, value cuelang.Value) error {
	switch field {
	case "properties":
		return s.readProperties(value)
	case "subSteps":
		var err error
		s.SubSteps, err = readSteps(value)
		return err
	case "if":
		return s.readCondition(value)
	case "meta": // a display alias in kubevela/workflow
		return nil
	}
	target := map[string]any{
		"name": &s.Name, "type": &s.Type, "selector": &s.Selector, "timeout": &s.Timeout, "retries": &s.Retries,
		"dependsOn": &s.DependsOn, "inputs": &s.Inputs, "outputs": &s.Outputs, "mode": &s.Mode,
	}[field]
	if target == nil || !slices.Contains(stepFields, field) {
		return problem(value, "a step has no field %s: it can have %s", field, strings.Join(stepFields, ", "))
	}
	encoded, err := value.MarshalJSON()
	if err != nil {
		return err
	}
	if err := json.Unmarshal(encoded, target); err != nil {
		return problem(value, "%s cannot be read: %v", field, err)
	}
	return nil
}

// readProperties records incomplete properties in Missing, since an input may supply them or the step may omit them.
func (s *Step) readProperties(value cuelang.Value) error {
	fields, err := value.Fields()
	if err != nil {
		return err
	}
	s.Properties, s.Missing = map[string]json.RawMessage{}, map[string]string{}
	for fields.Next() {
		key, property := fields.Selector().Unquoted(), fields.Value()
		encoded, err := property.MarshalJSON()
		switch {
		case err == nil:
			s.Properties[key] = encoded
		case property.Validate() != nil: // a conflict, which no later step can resolve
			return property.Validate()
		default:
			s.Missing[key] = withHint(reasonOf(err))
		}
	}
	return nil
}

// readCondition takes a boolean as well as the text of an expression.
func (s *Step) readCondition(value cuelang.Value) error {
	if holds, err := value.Bool(); err == nil {
		s.If = strconv.FormatBool(holds)
		return nil
	}
	text, err := value.String()
	if err != nil {
		return problem(value, "if must be \"always\", a boolean, or a string with a CUE expression")
	}
	s.If = text
	return nil
}
