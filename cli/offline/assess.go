package offline

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/shared/cue"
)

// assess applies the agent's generic health checks. An output that is not in the context has no status.
//
// Test input for a definition with isHealthy usually has only the fields that it reads, and would fail the rollout
// checks. So these apply only to objects with a generation, which come from a cluster, and to objects that a user's
// rule covers.
func (r *Result) assess(ctx context.Context, liveContext cue.Context) (health.Verdict, error) {
	var objects []health.Object
	for _, output := range r.Objects {
		live := output.Object
		if fields, found := liveContext.Outputs[output.Name]; found {
			var err error
			if live, err = asDecodedByClient(fields); err != nil {
				return health.Verdict{}, fmt.Errorf("reading the live object of output %q: %w", output.Name, err)
			}
		}
		hasOwnCheck := r.HasHealth || cue.IsComponent(live)
		if !hasOwnCheck || live.GetGeneration() != 0 || r.rules.Assess(live).ByUserRule {
			objects = append(objects, health.Object{Output: output, Live: live, Rules: r.rules})
		}
	}
	return health.Judge(ctx, alwaysHealthy{hasHealth: r.HasHealth}, liveContext, objects)
}

// asDecodedByClient returns an object whose integers are int64, not json.Number.
func asDecodedByClient(fields map[string]any) (*unstructured.Unstructured, error) {
	encoded, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	live := &unstructured.Unstructured{}
	return live, utiljson.Unmarshal(encoded, &live.Object)
}

// alwaysHealthy stands in for the definition. Status evaluates the real one, whose context may hold values instead of
// objects.
type alwaysHealthy struct{ hasHealth bool }

func (d alwaysHealthy) HasHealth() bool { return d.hasHealth }

func (alwaysHealthy) ReadsOutputs() bool { return false }

func (alwaysHealthy) Judge(context.Context, cue.Context) (cue.Judgement, error) {
	return cue.Judgement{Healthy: true}, nil
}
