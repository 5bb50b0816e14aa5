package health

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// fakeEvaluator records its calls and returns a fixed result.
type fakeEvaluator struct {
	hasHealth, readsOutputs bool
	calls                   []cue.Context
	result                  cue.Judgement
}

func (e *fakeEvaluator) HasHealth() bool    { return e.hasHealth }
func (e *fakeEvaluator) ReadsOutputs() bool { return e.readsOutputs }
func (e *fakeEvaluator) Judge(_ context.Context, evalContext cue.Context) (cue.Judgement, error) {
	e.calls = append(e.calls, evalContext)
	return e.result, nil
}

func newObject(t *testing.T, name, live string, paths ...string) Object {
	t.Helper()
	object := parse(t, live)
	output := cue.Output{Name: name, Object: object}
	for _, path := range paths {
		parsed, err := cue.ParseStatusPath(path, ".status."+path)
		if err != nil {
			t.Fatal(err)
		}
		output.StatusPaths = append(output.StatusPaths, parsed)
	}
	return Object{Output: output, Live: object}
}

func TestJudgeWaitsForGates(t *testing.T) {
	current := newObject(t, "a", `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}`)
	behind := newObject(t, "b", `{apiVersion: example.com/v1, kind: Widget, metadata: {name: b, generation: 2}, status: {observedGeneration: 1}}`)
	unseen := newObject(t, "c", `{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}`)
	unseen.Live = nil
	for name, objects := range map[string][]Object{"behind": {current, behind}, "unseen": {current, unseen}} {
		definition := &fakeEvaluator{hasHealth: true, result: cue.Judgement{Healthy: true}}
		verdict, err := Judge(t.Context(), definition, cue.Context{}, objects)
		if err != nil || verdict.Healthy || verdict.Reason != condition.ReasonRollingOut || len(definition.calls) > 0 {
			t.Errorf("%s: got %+v, %v after asking the definition %d times", name, verdict, err, len(definition.calls))
		}
	}
	definition := &fakeEvaluator{hasHealth: true, result: cue.Judgement{Healthy: true}}
	if verdict, err := Judge(t.Context(), definition, cue.Context{}, []Object{current}); err != nil || !verdict.Healthy {
		t.Errorf("got %+v, %v, want healthy", verdict, err)
	}
}

func TestJudgePassesStatusPaths(t *testing.T) {
	definition := &fakeEvaluator{hasHealth: true}
	_, err := Judge(t.Context(), definition, cue.Context{Name: "web"}, []Object{
		newObject(t, "some", `{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, status: {ready: 3, other: 1}}`, "ready", "absent"),
		newObject(t, "whole", `{apiVersion: example.com/v1, kind: Widget, metadata: {name: b}, status: {ready: 3, other: 1}}`),
		newObject(t, "none", `{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}`),
	})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]map[string]any{
		"some":  {"ready": int64(3)},
		"whole": {"ready": int64(3), "other": int64(1)},
		"none":  {},
	}
	if diff := cmp.Diff(want, definition.calls[0].Status); diff != "" {
		t.Errorf("context.status (-want +got):\n%s", diff)
	}
}

func TestJudgeByStatus(t *testing.T) {
	for name, tc := range map[string]struct {
		live    string
		healthy bool
	}{
		"a kind without status":       {`{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}`, true},
		"available deployment":        {`{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, generation: 1}, spec: {replicas: 1}, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1, conditions: [{type: Available, status: "True"}]}}`, true},
		"unavailable deployment":      {`{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, generation: 1}, spec: {replicas: 1}, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1}}`, false},
		"custom resource, not ready":  {`{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, status: {conditions: [{type: Ready, status: "False"}]}}`, false},
		"custom resource, no status":  {`{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}}`, true},
		"failed job":                  {`{apiVersion: batch/v1, kind: Job, metadata: {name: a}, status: {conditions: [{type: Failed, status: "True"}]}}`, false},
		"job that has not started":    {`{apiVersion: batch/v1, kind: Job, metadata: {name: a}}`, false},
		"claim that waits for volume": {`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, status: {phase: Pending}}`, false},
	} {
		definition := &fakeEvaluator{readsOutputs: true, result: cue.Judgement{Healthy: true, Details: map[string]string{"a": "b"}}}
		verdict, err := Judge(t.Context(), definition, cue.Context{}, []Object{newObject(t, "a", tc.live)})
		if err != nil || verdict.Healthy != tc.healthy || verdict.Details["a"] != "b" {
			t.Errorf("%s: got %+v, %v, want healthy %v", name, verdict, err, tc.healthy)
		}
	}
}

// An unhealthy child makes its parent unhealthy, regardless of the definition.
func TestJudgeComponents(t *testing.T) {
	const head = `apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {namespace: shop, name: db, generation: 2}`
	for name, tc := range map[string]struct{ status, reason, message string }{
		"never processed":    {`{}`, condition.ReasonRollingOut, "its controller has not observed it yet"},
		"stale generation":   {`{observedGeneration: 1, isHealthy: true}`, condition.ReasonRollingOut, "generation 1 of 2"},
		"waits":              {`{observedGeneration: 2}`, condition.ReasonUnhealthy, "Component.core.wheelwright.dev shop/db is not healthy; "},
		"with a reason":      {`{observedGeneration: 2, isHealthy: false, conditions: [{type: Applied}, {type: Ready, reason: RollingOut}]}`, condition.ReasonUnhealthy, "is not healthy (RollingOut)"},
		"healthy":            {`{observedGeneration: 2, isHealthy: true}`, condition.ReasonHealthy, ""},
		"healthy, not Ready": {`{observedGeneration: 2, isHealthy: true, conditions: [{type: Ready, status: "False", reason: TraitFailed}]}`, condition.ReasonHealthy, ""},
		"non-boolean health": {`{observedGeneration: 2, isHealthy: "true"}`, condition.ReasonUnhealthy, "is not healthy"},
	} {
		for _, hasHealth := range []bool{true, false} {
			definition := &fakeEvaluator{hasHealth: hasHealth, result: cue.Judgement{Healthy: true}}
			verdict, err := Judge(t.Context(), definition, cue.Context{}, []Object{newObject(t, "db", "{"+head+", status: "+tc.status+"}")})
			if err != nil || verdict.Reason != tc.reason || !strings.Contains(verdict.Message, tc.message) || verdict.Healthy != (tc.reason == condition.ReasonHealthy) {
				t.Errorf("%s, with isHealthy=%v: got %+v, %v, want %s: %s", name, hasHealth, verdict, err, tc.reason, tc.message)
			}
		}
	}
}
