package syncorder

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// MaxSteps follows from the size limit of a component's dependsOn. Each step must depend on all earlier ones, because a
// step that a revision leaves unchanged stays healthy and would not block.
const MaxSteps = 17

// Position is when a step is delivered.
type Position struct {
	Phase Phase
	// Wave is 0 outside the phase Sync.
	Wave int32
	// Jobs is set for the hook Jobs of a phase. They follow its other objects.
	Jobs bool
}

// Compare orders positions.
func (p Position) Compare(other Position) int {
	last := func(p Position) int {
		if p.Jobs {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(p.Phase, other.Phase), cmp.Compare(p.Wave, other.Wave), cmp.Compare(last(p), last(other)))
}

// Name returns the name of the step's component.
func (p Position) Name() string {
	switch {
	case p.Jobs:
		return strings.ToLower(p.Phase.String())
	case p.Phase != Sync:
		return strings.ToLower(p.Phase.String()) + "-objects"
	case p.Wave != 0:
		return fmt.Sprintf("wave%d", p.Wave)
	}
	return "objects"
}

// Step is a group of objects that are delivered together. Jobs run in the order of Objects.
type Step struct {
	Position
	Objects []*content.Resource
}

// isPlain is false for the objects that stay on the hub.
func isPlain(object *content.Resource) bool {
	kind := object.GetKind()
	if object.Group() == valdv1.GroupVersion.Group {
		return kind != "ValdOperatorRelease"
	}
	return object.Group() != corev1alpha1.GroupVersion.Group || kind == "Component" || kind == "WorkflowRun"
}

// placed is an object at one of its positions.
type placed struct {
	Position
	object *content.Resource
	// order sorts the Jobs of a step.
	order int32
}

// Steps returns the plain objects in their order. The error names every object whose annotations cannot be honored.
func Steps(objects []*content.Resource) ([]Step, error) {
	var all []placed
	var problems []string
	refuse := func(object *content.Resource, err error) {
		problems = append(problems, fmt.Sprintf("%s: %s: %v", object.Place(), object.Identity(), err))
	}
	for _, object := range objects {
		positions, err := place(object)
		if all = append(all, positions...); err != nil {
			refuse(object, err)
		}
	}
	for _, entry := range all {
		if entry.Phase != Sync && !slices.ContainsFunc(all, func(other placed) bool { return other.Position == Position{Phase: entry.Phase, Jobs: true} }) {
			refuse(entry.object, unsupported(entry.Phase.String(), "only Jobs run as hooks, and no Job has this one, so use "+WaveAnnotation))
		}
	}
	if len(problems) > 0 {
		return nil, errors.New(strings.Join(problems, "; "))
	}
	hoist(all)
	slices.SortStableFunc(all, func(a, b placed) int { return cmp.Or(a.Compare(b.Position), cmp.Compare(a.order, b.order)) })
	var steps []Step
	for _, entry := range all {
		if len(steps) == 0 || steps[len(steps)-1].Position != entry.Position {
			steps = append(steps, Step{Position: entry.Position})
		}
		steps[len(steps)-1].Objects = append(steps[len(steps)-1].Objects, entry.object)
	}
	if len(steps) > MaxSteps {
		return nil, fmt.Errorf("the sync waves and hooks form %d steps, and the limit is %d: join some waves, or split the package and use spec.dependsOn", len(steps), MaxSteps)
	}
	return steps, nil
}

// place returns one entry for a plain object, two for a Job that is both hooks, and none for an object of the hub.
func place(object *content.Resource) ([]placed, error) {
	phases, err := phasesOf(object)
	if err != nil || !isPlain(object) {
		return nil, err
	}
	wave, err := waveOf(object)
	switch {
	case err != nil:
		return nil, err
	case phases[0] == Sync && object.GetName() == "", phases[0] != Sync && !isJob(object) && object.GetName() == "":
		return nil, content.ErrGenerateName
	case phases[0] == Sync:
		return []placed{{Position: Position{Wave: wave}, object: object}}, nil
	case !isJob(object):
		return []placed{{Position: Position{Phase: phases[0]}, object: object}}, nil
	}
	var jobs []placed
	for _, phase := range phases {
		jobs = append(jobs, placed{Position{Phase: phase, Jobs: true}, object, wave})
	}
	return jobs, nil
}

// hoist moves each Namespace and CustomResourceDefinition up to the first object that needs it, as Argo CD does.
func hoist(all []placed) {
	first := map[string]Position{}
	for _, entry := range all {
		entry.Jobs = false
		for _, need := range []string{"Namespace " + entry.object.GetNamespace(), "kind " + kindOf(entry.object)} {
			if earliest, known := first[need]; !known || entry.Compare(earliest) < 0 {
				first[need] = entry.Position
			}
		}
	}
	for i, entry := range all {
		if earliest, isNeeded := first[provides(entry.object)]; isNeeded && earliest.Compare(entry.Position) < 0 {
			all[i].Position = earliest
		}
	}
}

func provides(object *content.Resource) string {
	switch kindOf(object) {
	case "Namespace":
		return "Namespace " + object.GetName()
	case "CustomResourceDefinition.apiextensions.k8s.io":
		kind, _ := object.GetString("spec.names.kind") // without them, it provides nothing
		group, _ := object.GetString("spec.group")
		return "kind " + kind + "." + group
	}
	return ""
}

// Warnings describes the annotations that Steps accepts, but that do less than in Argo CD.
func Warnings(objects []*content.Resource) []string {
	byWarning := map[string][]string{}
	for _, object := range objects {
		annotations := object.GetAnnotations()
		warning := ""
		switch {
		case !isPlain(object) && annotations[WaveAnnotation] != "":
			warning = "sync waves order only plain objects, so use spec.dependsOn for "
		case !isJob(object) && (annotations[content.ArgoHookAnnotation] != "" || object.IsChartHook):
			warning = "these objects are applied before their hook Jobs, and stay afterwards: "
		case isJob(object) && (deletesHookAfterRun(annotations[argoDeletePolicyAnnotation]) || deletesHookAfterRun(annotations[helmDeletePolicyAnnotation])):
			warning = "hook-delete-policy has no effect, so set ttlSecondsAfterFinished to delete these Jobs in less than a day: "
		default:
			continue
		}
		byWarning[warning] = append(byWarning[warning], object.Identity())
	}
	var warnings []string
	for _, warning := range slices.Sorted(maps.Keys(byWarning)) {
		warnings = append(warnings, warning+strings.Join(byWarning[warning], ", "))
	}
	return warnings
}
