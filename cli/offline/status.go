package offline

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/vela"
)

// Status is the result of the health checks of a component's definitions.
type Status struct {
	IsHealthy bool              `json:"isHealthy"`
	Message   string            `json:"message"`
	Details   map[string]string `json:"details,omitempty"`
	Exports   map[string]any    `json:"exports,omitempty"`
	// Traits lists the traits that have their own health checks.
	Traits []TraitStatus `json:"traits,omitempty"`
	// Objects are added by post-phase traits once the component is healthy.
	Objects []any `json:"objects,omitempty"`
}

// TraitStatus is the health that one trait reports.
type TraitStatus struct {
	Type      string            `json:"type"`
	IsHealthy bool              `json:"isHealthy"`
	Message   string            `json:"message"`
	Details   map[string]string `json:"details,omitempty"`
}

// Status assesses the rendering against live objects from file or, if file is empty, from the context's status, output
// and outputs. The file maps output names to live objects or, without a kind, their status. statusPaths are resolved
// against live objects.
func (r *Result) Status(ctx context.Context, file string) (*Status, error) {
	live, err := r.live(ctx, file)
	if err != nil {
		return nil, err
	}
	work := r.work
	if work.Context, err = r.liveContext(live); err != nil {
		return nil, err
	}
	if blocker := r.blocker(work.Context); blocker != "" {
		return &Status{Message: blocker}, nil
	}
	verdict, err := r.assess(ctx, work.Context)
	if err != nil {
		return nil, err
	}
	judgement, err := r.bench.evaluator.Judge(ctx, work, r.Rendering)
	if !verdict.Healthy { // the definition only adds details
		judgement = cue.Judgement{Message: verdict.Message, Details: judgement.Details}
	}
	if err == nil {
		err = judgement.ExportsError
	}
	if err != nil {
		return nil, r.definitions.explain(err)
	}
	status := &Status{IsHealthy: judgement.Healthy, Message: judgement.Message, Details: judgement.Details, Exports: judgement.Exports}
	traits, err := r.bench.evaluator.JudgeTraits(ctx, work, r.Rendering)
	if err != nil {
		return nil, r.definitions.explain(err)
	}
	for _, trait := range traits {
		status.Traits = append(status.Traits, TraitStatus{Type: trait.Type, IsHealthy: trait.Healthy, Message: trait.Message, Details: trait.Details})
	}
	return status, r.addAfter(ctx, status, work)
}

// blocker describes a pending output or unhealthy nested Component, which overrides the definition's health check.
// Otherwise it returns "".
func (r *Result) blocker(live cue.Context) string {
	if waiting := r.Waiting(); len(waiting) > 0 {
		return strings.Join(waiting, "; ")
	}
	for _, object := range r.Objects {
		if !cue.IsComponent(object.Object) {
			continue
		}
		status, _ := live.Outputs[object.Name]["status"].(map[string]any)
		if healthy, _ := status["isHealthy"].(bool); !healthy {
			return fmt.Sprintf("output %s, Component %s, is not healthy", object.Name, object.Object.GetName())
		}
	}
	return ""
}

func (r *Result) addAfter(ctx context.Context, status *Status, work evaluate.Work) error {
	if !status.IsHealthy {
		return nil
	}
	added, err := r.bench.evaluator.After(ctx, work, r.Rendering)
	if err != nil {
		return r.definitions.explain(err)
	}
	for _, object := range added {
		status.Objects = append(status.Objects, object.Object.Object)
	}
	return nil
}

// live returns the live objects by output name, from the file or else from the context.
func (r *Result) live(ctx context.Context, file string) (map[string]any, error) {
	values := r.work.Context.Values
	if file != "" {
		var err error
		if values, err = readMap(ctx, file); err != nil {
			return nil, err
		}
	}
	live := map[string]any{}
	if file == "" {
		copyMap(live, values["status"])
	} else {
		for name, entry := range values {
			if name != "outputs" && name != "status" {
				live[name] = entry
			}
		}
		copyMap(live, values["status"])
	}
	copyMap(live, values["outputs"])
	if main, ok := values["output"]; ok {
		live[vela.MainOutput] = main
	}
	return live, nil
}

func copyMap(into map[string]any, from any) {
	fields, _ := from.(map[string]any)
	for name, entry := range fields {
		into[name] = entry
	}
}

// liveContext returns the context with status and outputs filled from live.
func (r *Result) liveContext(live map[string]any) (cue.Context, error) {
	result := r.work.Context.Without("status", "output", "outputs")
	result.Status = map[string]map[string]any{}
	result.Outputs = map[string]map[string]any{}
	for name, entry := range live {
		if _, ok := entry.(map[string]any); !ok {
			return cue.Context{}, fmt.Errorf("the live value of output %q must be a map: the object or its status", name)
		}
	}
	for _, object := range r.Objects {
		entry, found := live[object.Name].(map[string]any)
		if !found {
			entry, found = live[object.Declared].(map[string]any)
		}
		if !found {
			result.Status[object.Name] = map[string]any{}
			continue
		}
		result.Status[object.Name], result.Outputs[object.Name] = statusAndObject(object, entry)
	}
	return result, nil
}

// statusAndObject returns the values for context.status, and the live object. An entry without a kind is a partial
// object if it has a status. Otherwise it is the status itself, or the values that statusPaths name.
func statusAndObject(output cue.Output, entry map[string]any) (status, object map[string]any) {
	status = map[string]any{}
	object = entry
	if _, part := entry["status"].(map[string]any); part && entry["kind"] == nil {
		object = maps.Clone(output.Object.Object)
		copyMap(object, entry)
	}
	if object["kind"] == nil {
		object = maps.Clone(output.Object.Object)
		object["status"] = entry
		copyMap(status, entry)
	} else if len(output.StatusPaths) == 0 {
		copyMap(status, object["status"])
	}
	for _, path := range output.StatusPaths {
		if value, ok := path.Find(object); ok {
			status[path.Name] = value
		}
	}
	return status, object
}
