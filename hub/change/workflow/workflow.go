package workflow

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/change/where"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Kind and Group of the documents.
const (
	Kind  = "ChangeWorkflow"
	Group = "confighub.com"
)

// Is reports whether an object of a package is a ChangeWorkflow.
func Is(resource *content.Resource) bool {
	return resource.GetKind() == Kind && resource.Group() == Group
}

// Find reads the named ChangeWorkflow from a package, or the only one if name is empty.
func Find(files content.Files, name string) (foundName string, found *v1alpha1.WorkflowSpec, err error) {
	resources, err := files.Resources()
	if err != nil {
		return "", nil, err
	}
	var names []string
	for _, resource := range resources {
		if !Is(resource) {
			continue
		}
		names = append(names, resource.GetName())
		if name == "" || resource.GetName() == name {
			foundName = resource.GetName()
			found, err = Read(resource)
		}
	}
	switch {
	case len(names) == 0:
		return "", nil, errors.New("its package has no ChangeWorkflow")
	case found == nil && err == nil:
		return "", nil, fmt.Errorf("its package has no ChangeWorkflow %s, only %s", name, strings.Join(names, ", "))
	case name == "" && len(names) > 1:
		return "", nil, fmt.Errorf("its package has several ChangeWorkflows, of which one must be named: %s", strings.Join(names, ", "))
	}
	return foundName, found, err
}

// Read decodes and validates one document. The error includes its location and all problems.
func Read(resource *content.Resource) (*v1alpha1.WorkflowSpec, error) {
	text, err := resource.MarshalJSON()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", resource.Place(), err)
	}
	document := struct {
		APIVersion string                `json:"apiVersion"`
		Kind       string                `json:"kind"`
		Metadata   map[string]any        `json:"metadata"`
		Spec       v1alpha1.WorkflowSpec `json:"spec"`
	}{}
	if err := yaml.UnmarshalStrict(text, &document); err != nil {
		return nil, fmt.Errorf("%s: ChangeWorkflow %s: %w", resource.Place(), resource.GetName(), err)
	}
	if problems := Check(document.Spec); len(problems) > 0 {
		return nil, fmt.Errorf("%s: ChangeWorkflow %s: %s", resource.Place(), resource.GetName(), strings.Join(problems, "; "))
	}
	return &document.Spec, nil
}

// Hash returns a short hash that identifies a workflow.
func Hash(spec v1alpha1.WorkflowSpec) string {
	text, err := json.Marshal(spec)
	if err != nil { // unreachable: all field types are serializable
		panic(err)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// stageName matches the names that are valid as a resource name in the Role that permits approving a stage.
var stageName = regexp.MustCompile(`^[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$`)

// Check returns all problems with a workflow.
func Check(spec v1alpha1.WorkflowSpec) []string {
	var problems []string
	report := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	if len(spec.Stages) == 0 {
		report("spec.stages is empty")
	}
	seen := map[string]bool{}
	for i, stage := range spec.Stages {
		location := fmt.Sprintf("stage %s", stage.Name)
		switch {
		case stage.Name == "":
			location = fmt.Sprintf("spec.stages[%d]", i)
			report("%s has no name", location)
		case !stageName.MatchString(stage.Name):
			report("%s: a name consists of letters, digits, '-', '_' and '.', and has at most 63", location)
		case seen[stage.Name]:
			report("there are two stages %s", stage.Name)
		}
		seen[stage.Name] = true
		if i == 0 && len(stage.Checks) > 0 {
			report("%s: checks measure the stage before, and the first has none: move them to the next stage, or to final", location)
		}
		for _, problem := range checkStage(stage) {
			report("%s: %s", location, problem)
		}
	}
	for _, problem := range append(checkPrerequisites(spec.Final.Prerequisites), validateChecks(spec.Final.Checks, spec.Final.Soak)...) {
		report("final: %s", problem)
	}
	if spec.Final.Soak != nil && !isWithin(spec.Final.Soak, maxSoak) {
		report("final: soak must be between 1s and 10000h")
	}
	return problems
}

func checkStage(stage v1alpha1.WorkflowStage) []string {
	problems := append(checkPrerequisites(stage.Prerequisites), validateChecks(stage.Checks, stage.Soak)...)
	if describesVariant(stage) {
		problems = append(problems, "path, valuesFiles and overrides need a target, which only the spec.workflow of a base Space can have")
	} else if selector, err := where.Parse(stage.WhereSpace); err != nil {
		problems = append(problems, "whereSpace: "+err.Error())
	} else if slices.Contains(selector.Attributes(), "Labels."+v1alpha1.ComponentLabel) {
		problems = append(problems, "whereSpace must not name Labels.Component: a stage only has Spaces of the component that the change is made in")
	}
	if stage.Soak != nil && stage.Soak.Duration < 0 {
		problems = append(problems, "soak must not be negative")
	}
	if stage.Approvals < 0 || stage.Approvals > 50 {
		problems = append(problems, "approvals must be between 0 and 50")
	}
	for name, portion := range map[string]*intstr.IntOrString{"maxConcurrency": stage.MaxConcurrency, "maxFailures": stage.MaxFailures} {
		if portion == nil {
			continue
		}
		if value, err := intstr.GetScaledValueFromIntOrPercent(portion, 100, true); err != nil || value < 0 || value == 0 && name == "maxConcurrency" {
			problems = append(problems, fmt.Sprintf("%s must be a number or a percentage, such as 3 or 10%%, and not %s", name, portion))
		}
	}
	if stage.Offline != "" && stage.Offline != v1alpha1.OfflineHold && stage.Offline != v1alpha1.OfflineOwe {
		problems = append(problems, fmt.Sprintf("offline must be Hold or Owe, and not %s", stage.Offline))
	}
	if stage.OnFailure != "" && stage.OnFailure != v1alpha1.StageFailureStop && stage.OnFailure != v1alpha1.StageFailureRollback {
		problems = append(problems, fmt.Sprintf("onFailure must be Stop or Rollback, and not %s", stage.OnFailure))
	}
	slices.Sort(problems)
	return problems
}

func checkPrerequisites(prerequisites []v1alpha1.Prerequisite) []string {
	var problems []string
	known := []string{string(v1alpha1.PrerequisiteHealthy), string(v1alpha1.PrerequisiteReleased)}
	for _, prerequisite := range prerequisites {
		if slices.Contains(known, string(prerequisite)) {
			continue
		}
		problem := fmt.Sprintf("there is no prerequisite %q", prerequisite)
		if near := cue.Nearest(strings.ToLower(string(prerequisite)), known); near != "" {
			problem += ": did you mean " + near + "?"
		} else {
			problem += ": there are " + strings.Join(known, " and ")
		}
		problems = append(problems, problem)
	}
	return problems
}

// Reverse returns the workflow that rolls a change back: the last stage first, through the same gates. Prerequisites
// and soaks stay between the same two stages. Approvals stay with the stage that declares them, since the permission to
// approve names that stage. A rollback has no checks, and is never rolled back itself.
func Reverse(spec v1alpha1.WorkflowSpec, fast bool) v1alpha1.WorkflowSpec {
	reversed := v1alpha1.WorkflowSpec{Final: v1alpha1.WorkflowFinal{Prerequisites: spec.Final.Prerequisites}}
	for i, stage := range slices.Backward(spec.Stages) {
		gate := v1alpha1.WorkflowStage{} // the gate between this stage and the next
		if i+1 < len(spec.Stages) {
			gate = spec.Stages[i+1]
		}
		stage.Prerequisites, stage.Soak, stage.Checks, stage.OnFailure = gate.Prerequisites, gate.Soak, nil, ""
		if fast {
			stage.Soak = nil
		}
		reversed.Stages = append(reversed.Stages, stage)
	}
	return reversed
}
