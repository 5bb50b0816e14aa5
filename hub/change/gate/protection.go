package gate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/change/where"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// GatedStages names the first stage that has a gate, and all later ones, which a change can reach only through that gate.
func GatedStages(workflow changev1alpha1.WorkflowSpec) []string {
	var names []string
	for i, stage := range withImpliedHealth(workflow).Stages {
		needsProof := i > 0 && (len(stage.Prerequisites) > 0 || stage.Soak != nil || len(stage.Checks) > 0)
		if len(names) > 0 || needsProof || stage.Approvals > 0 {
			names = append(names, stage.Name)
		}
	}
	return names
}

// BaseOf returns the Space at the end of a Space's upstreams, or nil if one is missing or they form a cycle.
func BaseOf(space *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) *changev1alpha1.Space {
	for steps := 0; space != nil && steps <= len(spaces); steps++ {
		if space.Spec.Upstream == "" {
			return space
		}
		space = spaces[space.Spec.Upstream]
	}
	return nil
}

// Protect returns how the gates of its base apply to a Space, or nil if there are none. spaces must have its upstreams and, for a
// variant, all Spaces that take changes from it. byDefault is the hub's default of spec.enforceWorkflow.
func Protect(space *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space, byDefault bool) *changev1alpha1.SpaceProtection {
	base := BaseOf(space, spaces)
	if space.IsEnforced() && (base == nil || hasLostStage(space, base)) { // losing the base or the stage must not open the gates
		return space.Status.Protection.DeepCopy()
	}
	if base == nil || base.Spec.Workflow == nil || !isOfComponent(space, base) {
		return nil
	}
	declared := workflow.Declared(base)
	gated := GatedStages(declared)
	if len(gated) == 0 {
		return nil
	}
	protection := &changev1alpha1.SpaceProtection{Base: base.Name, Enforced: ptr.Deref(base.Spec.EnforceWorkflow, byDefault)}
	running := runningFrom(space, base, spaces)
	for _, stage := range declared.Stages {
		selector, err := where.Parse(stage.WhereSpace)
		selects := func(candidate *changev1alpha1.Space) bool { // a selector that cannot be read must not leave its Spaces unprotected
			return err != nil || selector.Matches(Attributes(candidate, spaces))
		}
		if protection.Stage == "" && err == nil && selects(space) {
			protection.Stage = stage.Name
		}
		if slices.Contains(gated, stage.Name) && slices.ContainsFunc(running, selects) {
			protection.Gated, protection.Stages = true, append(protection.Stages, stage.Name)
		}
	}
	if !protection.Gated || space.Name == base.Name {
		protection.Stages = gated
	}
	return protection
}

func isOfComponent(space, base *changev1alpha1.Space) bool {
	component := base.Labels[changev1alpha1.ComponentLabel]
	return component == "" || space.Owner() == base.Name || space.Labels[changev1alpha1.ComponentLabel] == component
}

// runningFrom returns the Spaces that get a Space's revisions without an approval of these contents. An order pins the revision of the
// base, but takes the newest one of any other upstream.
func runningFrom(space, base *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) []*changev1alpha1.Space {
	if space.Name == base.Name && space.Spec.Target == nil {
		return nil
	}
	running, p := []*changev1alpha1.Space{space}, &planner{Facts: Facts{Spaces: spaces}}
	for _, other := range spaces {
		if space.Name != base.Name && other.Name != space.Name && p.descendsFrom(other, space.Name) && isOfComponent(other, base) {
			running = append(running, other)
		}
	}
	return running
}

// WindowsFor returns the windows as they apply to a Space: those in its status.closedWindows select it whatever its labels are now.
func WindowsFor(space *changev1alpha1.Space, windows []*changev1alpha1.ChangeWindow) []*changev1alpha1.ChangeWindow {
	if len(space.Status.ClosedWindows) == 0 {
		return windows
	}
	windows = slices.Clone(windows)
	for i, window := range windows {
		if slices.Contains(space.Status.ClosedWindows, asClosed(window)) && hasValidSelector(window) {
			windows[i] = window.DeepCopy()
			windows[i].Spec.WhereSpace = ""
		}
	}
	return windows
}

// ClosedWindows returns the next status.closedWindows of a Space. Only an enforced workflow adds to them.
func ClosedWindows(space *changev1alpha1.Space, attributes where.Space, windows []*changev1alpha1.ChangeWindow, now time.Time) []changev1alpha1.ClosedWindow {
	var closed []changev1alpha1.ClosedWindow
	for _, window := range windows {
		isNew := space.IsEnforced() && window.Spec.WhereSpace != "" && appliesTo(window, attributes)
		if open, _ := isOpen(window.Spec, now); !open && (isNew || slices.Contains(space.Status.ClosedWindows, asClosed(window))) {
			closed = append(closed, asClosed(window))
		}
	}
	slices.SortFunc(closed, func(a, b changev1alpha1.ClosedWindow) int { return strings.Compare(a.Name, b.Name) })
	return closed
}

func asClosed(window *changev1alpha1.ChangeWindow) changev1alpha1.ClosedWindow {
	return changev1alpha1.ClosedWindow{Name: window.Name, WhereSpace: window.Spec.WhereSpace}
}

// hasValidSelector is false for a window that selects all Spaces anyway, and whose message must say why.
func hasValidSelector(window *changev1alpha1.ChangeWindow) bool {
	_, err := where.Parse(window.Spec.WhereSpace)
	return err == nil
}

// NameStages returns "stage prod", or "stages staging, prod".
func NameStages(stages []string) string {
	if len(stages) == 1 {
		return "stage " + stages[0]
	}
	return fmt.Sprintf("stages %s", abbreviate(stages))
}
