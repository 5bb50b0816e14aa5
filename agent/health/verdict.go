package health

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Object is a live object and the output that rendered it.
type Object struct {
	Output cue.Output
	// Live is nil until the result of the last apply has been observed.
	Live *unstructured.Unstructured
	// Disputed names the writer that keeps reverting the object, if any.
	Disputed string
	// Unrepaired is set if the object is missing while drift repair is paused.
	Unrepaired bool
	// AwaitsConsumer is set for a claim that binds only once a pod uses it.
	AwaitsConsumer bool
	// Rules are the user's health rules, or nil.
	Rules *assessment.Rules
	// LacksStatus is set if no rule covers Live, and it has no status although its CRD declares one. StatusGrace is how much longer
	// its controller has to write one.
	LacksStatus bool
	StatusGrace time.Duration
}

// Verdict is the health of a Component.
type Verdict struct {
	Healthy bool
	// Reason is one of the reasons of package condition.
	Reason  string
	Message string
	// Details, Exports and ExportsError are copied from cue.Judgement.
	Details      map[string]string
	Exports      map[string]any
	ExportsError error
	// Unassessed are the objects that count as healthy only because their grace period for a status has ended.
	Unassessed []object.Key
	// RecheckAfter is when the verdict changes without an event, or 0.
	RecheckAfter time.Duration
}

// Evaluator is a definition bound to its inputs.
type Evaluator interface {
	HasHealth() bool
	ReadsOutputs() bool
	Judge(ctx context.Context, evalContext cue.Context) (cue.Judgement, error)
}

// Judge assesses objects with their definition; child Components report their own health. evalContext needs only the
// Component's fields, since status and outputs are filled in here. The error is a *cue.Error if the definition's
// expression is broken.
func Judge(ctx context.Context, definition Evaluator, evalContext cue.Context, objects []Object) (Verdict, error) {
	if gated := checkGates(objects); gated != nil {
		return *gated, nil
	}
	for _, obj := range objects {
		if verdict := childVerdict(obj.Live); verdict != nil && !obj.Rules.Assess(obj.Live).Exempt {
			return *verdict, nil
		}
	}
	var builtin Verdict
	if definition.HasHealth() {
		builtin = assessMandatory(objects)
	} else {
		builtin = assessAll(objects)
	}
	if !builtin.Healthy && !definition.ReadsOutputs() {
		return builtin, nil
	}
	evalContext.Status = statusOf(objects)
	if definition.ReadsOutputs() {
		evalContext.Outputs = outputsOf(objects)
	}
	judgement, err := definition.Judge(ctx, evalContext)
	if !builtin.Healthy { // the definition only adds details
		builtin.Details = judgement.Details
		return builtin, nil
	}
	if err != nil {
		return Verdict{}, err
	}
	verdict := verdictOf(judgement)
	verdict.Unassessed = builtin.Unassessed
	return verdict, nil
}

// JudgeSome assesses a subset of a Component's objects with the built-in rules, since a definition covers only the full
// set.
func JudgeSome(objects []Object) (Verdict, error) {
	if gated := checkGates(objects); gated != nil {
		return *gated, nil
	}
	return assessAll(objects), nil
}

// checkGates returns a verdict if any object cannot be assessed yet, and nil otherwise.
func checkGates(objects []Object) *Verdict {
	for _, obj := range objects {
		if obj.Unrepaired {
			return &Verdict{Reason: condition.ReasonUnhealthy, Message: fmt.Sprintf("%s is missing, and drift repair is paused.", object.KeyOf(obj.Output.Object))}
		}
		if obj.Disputed != "" {
			return &Verdict{Reason: condition.ReasonUnhealthy, Message: fmt.Sprintf(
				"%s does not stay as it is rendered: %s. Add such fields to ignoreFields, or keep others from changing them.",
				object.KeyOf(obj.Output.Object), obj.Disputed)}
		}
		if reason := pending(obj); reason != "" {
			return &Verdict{Reason: condition.ReasonRollingOut, Message: reason}
		}
	}
	return nil
}

// AllLive returns evalContext with the live status and outputs of objects, which must all have Live set.
func AllLive(evalContext cue.Context, objects []Object) cue.Context {
	evalContext.Status, evalContext.Outputs = statusOf(objects), outputsOf(objects)
	return evalContext
}

// pending describes what an applied object waits for before it can be assessed, or returns "".
func pending(obj Object) string {
	key := object.KeyOf(obj.Output.Object)
	if obj.Live == nil {
		return fmt.Sprintf("%s was applied, but does not show in the cache yet.", key)
	}
	stale, rolling := checkObserved(obj.Live), checkRollout(obj.Live)
	if stale == "" && rolling == "" {
		return ""
	}
	switch result := obj.Rules.Assess(obj.Live); {
	case result.Exempt:
	case stale != "":
		return fmt.Sprintf("%s is not up to date: %s.", key, stale)
	case !result.ByUserRule:
		return fmt.Sprintf("%s is rolling out: %s.", key, rolling)
	}
	return ""
}

// childVerdict returns a verdict if live is an unhealthy child Component, and nil otherwise. A definition cannot
// override it.
func childVerdict(live *unstructured.Unstructured) *Verdict {
	if healthy, _, _ := unstructured.NestedBool(live.Object, "status", "isHealthy"); healthy || !cue.IsComponent(live) {
		return nil
	}
	message := object.KeyOf(live).String() + " is not healthy"
	conditions, _, _ := unstructured.NestedSlice(live.Object, "status", "conditions")
	for _, entry := range conditions {
		if fields, _ := entry.(map[string]any); fields["type"] == condition.Ready {
			message = fmt.Sprintf("%s (%v)", message, fields["reason"])
		}
	}
	return &Verdict{Reason: condition.ReasonUnhealthy, Message: message + "; see its conditions."}
}

// statusOf extracts the statusPaths of each output, or its whole status if it has none.
func statusOf(objects []Object) map[string]map[string]any {
	found := make(map[string]map[string]any, len(objects))
	for _, obj := range objects {
		if len(obj.Output.StatusPaths) == 0 {
			whole, ok := obj.Live.Object["status"].(map[string]any)
			if !ok {
				whole = map[string]any{} // in CUE, null would conflict, whereas an absent field does not
			}
			found[obj.Output.Name] = whole
			continue
		}
		values := map[string]any{}
		for _, path := range obj.Output.StatusPaths {
			if value, ok := path.Find(obj.Live.Object); ok {
				values[path.Name] = value
			}
		}
		found[obj.Output.Name] = values
	}
	return found
}

func outputsOf(objects []Object) map[string]map[string]any {
	outputs := make(map[string]map[string]any, len(objects))
	for _, obj := range objects {
		outputs[obj.Output.Name] = obj.Live.Object
	}
	return outputs
}

func verdictOf(judgement cue.Judgement) Verdict {
	verdict := Verdict{
		Healthy:      judgement.Healthy,
		Reason:       condition.ReasonUnhealthy,
		Message:      judgement.Message,
		Details:      judgement.Details,
		Exports:      judgement.Exports,
		ExportsError: judgement.ExportsError,
	}
	switch {
	case verdict.Healthy:
		verdict.Reason = condition.ReasonHealthy
		if verdict.Message == "" {
			verdict.Message = "All objects are as applied and healthy."
		}
	case verdict.Message == "":
		verdict.Message = "The definition's isHealthy is false for the live objects."
	}
	return verdict
}
