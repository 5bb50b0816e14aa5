package preview

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/release"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/helm/reader"
)

// hookStep is the prefix of Step.Type for Helm hooks.
const hookStep = "Helm hook "

// addHook adds a release hook, and a step for each time that the change runs it. change supplies the component and the
// event.
func (r *rendering) addHook(change Step, isUpgrade bool, planned helm.PlannedRelease, document reader.Document, hook *unstructured.Unstructured) {
	events := slices.DeleteFunc(slices.Clone(document.Hooks), func(event string) bool {
		if event == string(release.HookTest) {
			return !planned.Test
		}
		return planned.DisableHooks
	})
	for _, event := range events {
		step := Step{Component: change.Component, Event: change.Event, Name: hook.GetKind() + " " + hook.GetName(), Type: hookStep + event}
		switch _, phase, _ := strings.Cut(event, "-"); {
		case phase == "delete":
			step.Event = phase
			r.removal = append(r.removal, step)
		case phase == "upgrade" && isUpgrade, phase == "install" && !isUpgrade, event == string(release.HookTest):
			r.steps = append(r.steps, step)
		}
	}
	if len(events) == 0 {
		return
	}
	// A hook is identified by its place in the chart, because its name often has the revision or a random part.
	for index := 0; ; index++ {
		if id := fmt.Sprint(planned.Name, " ", document.Template, " ", hook.GetKind(), " ", index); r.hooks[id] == nil {
			r.hooks[id] = &object{Unstructured: hook, note: hookStep + strings.Join(events, ", ")}
			return
		}
	}
}

// compareHooks returns the hooks that are added, dropped or known to differ.
func compareHooks(ctx context.Context, before, after map[string]*object) []Object {
	var diffs []Object
	for _, id := range sorted(slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))) {
		if ctx.Err() != nil {
			return nil // finish returns the context's error
		}
		switch oldHook, newHook := before[id], after[id]; {
		case newHook == nil:
			diffs = append(diffs, describe(Delete, oldHook.note+"; it no longer runs", oldHook, nil))
		case oldHook == nil:
			diffs = append(diffs, describe(Create, newHook.note, nil, newHook))
		case differs(oldHook.Object, newHook.Object):
			diffs = append(diffs, describe(Change, newHook.note, oldHook, newHook))
		}
	}
	return diffs
}
