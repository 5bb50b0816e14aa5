package render

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/health"
)

// Live returns the live counterpart of a rendered object, or nil if it does not exist or belongs to another owner.
type Live func(ctx context.Context, rendered *unstructured.Unstructured) (*unstructured.Unstructured, error)

// maxPasses limits the length of a dependency chain between outputs.
const maxPasses = 16

// evaluate re-renders with live objects until no more outputs become readable. Only the live objects of already
// rendered outputs are visible, so dependencies resolve in order regardless of what exists on the cluster.
func (r *Rendering) evaluate(ctx context.Context, live Live) error {
	var err error
	if r.rendered, err = r.evaluator.Render(ctx, r.work); err != nil {
		return err
	}
	found := map[string]health.Object{}
	for range maxPasses {
		readable, err := r.readable(ctx, live, found)
		if err != nil || len(readable) == len(found) {
			return err
		}
		found = readable
		work := r.work
		work.Context = health.AllLive(work.Context, slices.Collect(maps.Values(found)))
		if r.rendered, err = r.evaluator.Render(ctx, work); err != nil {
			return err
		}
		r.seen = versionsOf(found)
	}
	return nil
}

// readable adds to before the rendered outputs that exist on the cluster and that other outputs read. Existing entries
// are not refreshed.
func (r *Rendering) readable(ctx context.Context, live Live, before map[string]health.Object) (map[string]health.Object, error) {
	found := maps.Clone(before)
	for _, output := range r.rendered.Objects {
		if _, known := before[output.Name]; known || !r.rendered.Reads.Has(output.Name) {
			continue
		}
		object, err := live(ctx, output.Object)
		if err != nil {
			return nil, fmt.Errorf("reading the live object of output %s: %w", output.Name, err)
		}
		if object != nil {
			found[output.Name] = health.Object{Output: output, Live: object}
		}
	}
	return found, nil
}

func versionsOf(objects map[string]health.Object) map[string]string {
	versions := make(map[string]string, len(objects))
	for name, output := range objects {
		versions[name] = output.Live.GetResourceVersion()
	}
	return versions
}

// Outdated reports whether the readers of output were rendered from a different version of its live object.
func (r *Rendering) Outdated(output string, live *unstructured.Unstructured) bool {
	return live != nil && r.rendered.Reads.Has(output) && r.seen[output] != live.GetResourceVersion()
}
