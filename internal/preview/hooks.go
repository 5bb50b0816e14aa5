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

// hookStep starts the type of a step that is a hook.
const hookStep = "Helm hook "

// addHook adds a hook of a release, and a step for each time that a change runs it. change has the component and the event.
func (m *rendering) addHook(change Step, isUpgrade bool, planned helm.PlannedRelease, document reader.Document, hook *unstructured.Unstructured) {
	events := slices.DeleteFunc(slices.Clone(document.Hooks), func(at string) bool {
		if at == string(release.HookTest) {
			return !planned.Test
		}
		return planned.DisableHooks
	})
	for _, at := range events {
		step := Step{Component: change.Component, Event: change.Event, Name: hook.GetKind() + " " + hook.GetName(), Type: hookStep + at}
		switch _, phase, _ := strings.Cut(at, "-"); {
		case phase == "delete":
			step.Event = phase
			m.removal = append(m.removal, step)
		case phase == "upgrade" && isUpgrade, phase == "install" && !isUpgrade, at == string(release.HookTest):
			m.steps = append(m.steps, step)
		}
	}
	if len(events) == 0 {
		return
	}
	// A hook is identified by its place in the chart, because its name often has the revision or a random part.
	for index := 0; ; index++ {
		if id := fmt.Sprint(planned.Name, " ", document.Template, " ", hook.GetKind(), " ", index); m.hooks[id] == nil {
			m.hooks[id] = &object{Unstructured: hook, note: hookStep + strings.Join(events, ", ")}
			return
		}
	}
}

// compareHooks returns the hooks that are added, dropped or known to differ.
func compareHooks(ctx context.Context, before, after map[string]*object) []Object {
	var found []Object
	for _, id := range sorted(slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))) {
		if ctx.Err() != nil {
			return nil // the run ends with this error
		}
		switch was, is := before[id], after[id]; {
		case is == nil:
			found = append(found, describe(Delete, was.note+"; it no longer runs", was, nil))
		case was == nil:
			found = append(found, describe(Create, is.note, nil, is))
		case differs(was.Object, is.Object):
			found = append(found, describe(Change, is.note, was, is))
		}
	}
	return found
}
