package render

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Evaluator evaluates definitions.
type Evaluator interface {
	Definitions(ctx context.Context, work evaluate.Work) error
	Prepare(ctx context.Context, work evaluate.Work) ([]byte, error)
	Render(ctx context.Context, work evaluate.Work) (*evaluate.Rendering, error)
	Judge(ctx context.Context, work evaluate.Work, rendering *evaluate.Rendering) (cue.Judgement, error)
	After(ctx context.Context, work evaluate.Work, rendering *evaluate.Rendering) ([]cue.Output, error)
}

// Rendering is the result of rendering one generation of a Component.
type Rendering struct {
	evaluator Evaluator
	work      evaluate.Work
	component *corev1alpha1.Component
	// rendered is the evaluator's result, before sorting and owner labels.
	rendered *evaluate.Rendering
	// seen maps each output that others read to the resource version of its live object.
	seen map[string]string

	// Outputs are in apply order and carry the owner's labels. Namespaced objects may still lack a namespace.
	Outputs []cue.Output
	// Hash is the content hash of the outputs.
	Hash string
}

// Render renders work for component, and calls live for outputs that other outputs read. Apart from internal errors and
// errors from live, it returns a *CompositionError, an error of package evaluate, or a possibly wrapped *cue.Error.
func Render(ctx context.Context, evaluator Evaluator, work evaluate.Work, component *corev1alpha1.Component, live Live) (_ *Rendering, err error) {
	defer func(start time.Time) {
		metrics.RenderDuration.Observe(time.Since(start).Seconds())
		if err != nil && ctx.Err() == nil {
			metrics.RenderFailures.Inc()
		}
	}(time.Now())
	rendering := &Rendering{evaluator: evaluator, work: work, component: component}
	if err = rendering.evaluate(ctx, live); err != nil {
		return nil, err
	}
	if rendering.Outputs, err = Own(component, rendering.rendered.Objects); err != nil {
		return nil, err
	}
	objects := make([]*unstructured.Unstructured, 0, len(rendering.Outputs))
	for _, output := range rendering.Outputs {
		objects = append(objects, output.Object)
	}
	if rendering.Hash, err = object.HashAll(objects); err != nil {
		return nil, err
	}
	return rendering, nil
}

// Own sorts outputs into apply order and labels them as owned by component. If an object is rendered more than once,
// the last wins.
func Own(component *corev1alpha1.Component, rendered []cue.Output) ([]cue.Output, error) {
	outputs := slices.DeleteFunc(slices.Clone(rendered), func(output cue.Output) bool { return output.Replaced })
	for _, output := range outputs {
		object.SetOwner(output.Object, object.OwnerFor(component), output.Name)
		if cue.IsComponent(output.Object) {
			if err := lineageOf(component).mark(output.Object); err != nil {
				return nil, err
			}
			if err := inherit(component.Spec, output.Object); err != nil {
				return nil, err
			}
		}
	}
	slices.SortStableFunc(outputs, func(a, b cue.Output) int { return cmp.Compare(rank(a), rank(b)) })
	return outputs, nil
}

// HasHealth reports whether the definition has its own health check.
func (r *Rendering) HasHealth() bool { return r.rendered.HasHealth }

// ReadsOutputs reports whether Judge needs context.Outputs.
func (r *Rendering) ReadsOutputs() bool { return r.rendered.ReadsOutputs }

// Pending returns the outputs that wait for the live objects of others.
func (r *Rendering) Pending() []cue.Output { return r.rendered.Pending }

// Warnings describes parameters that are accepted but have no effect.
func (r *Rendering) Warnings() []string { return r.rendered.Warnings }

// Dispatcher returns the dispatcher that a pre trait set, as JSON, or nil.
func (r *Rendering) Dispatcher() []byte {
	if r.rendered == nil {
		return nil
	}
	return r.rendered.Dispatcher
}

// Judge evaluates the health checks of the definition and its traits against the live objects.
func (r *Rendering) Judge(ctx context.Context, seen cue.Context) (cue.Judgement, error) {
	work := r.work
	work.Context = seen
	return r.evaluator.Judge(ctx, work, r.rendered)
}

// HasAfter reports whether traits add objects once the Component is healthy.
func (r *Rendering) HasAfter() bool { return r.rendered.HasAfter }

// After returns the objects that traits add to a healthy Component, sorted and labeled like Outputs. Pass the same
// context as to Judge.
func (r *Rendering) After(ctx context.Context, seen cue.Context) ([]cue.Output, error) {
	work := r.work
	work.Context = seen
	objects, err := r.evaluator.After(ctx, work, r.rendered)
	if err != nil {
		return nil, err
	}
	return Own(r.component, objects)
}

// Context returns the context that definitions see for component.
func Context(component *corev1alpha1.Component, cluster Cluster) cue.Context {
	context := cue.Context{
		Name: component.Name, Namespace: component.Namespace,
		AppName:       component.Labels[corev1alpha1.ApplicationLabel],
		ComponentName: component.Labels[corev1alpha1.ApplicationComponentLabel],
	}
	revision := component.Name + "-" + contentHash(component)
	context = context.With(map[string]any{"clusterVersion": cluster, "revision": revision, "appRevision": revision})
	return WithClusterName(context, component.Status.Lifecycle)
}

// WithClusterName sets context.cluster to the name that a change has recorded. The change may be nil.
func WithClusterName(context cue.Context, change *corev1alpha1.LifecycleChange) cue.Context {
	if change == nil || change.Cluster == "" {
		return context.Without("cluster")
	}
	return context.With(map[string]any{"cluster": change.Cluster})
}

// contentHash covers only user-written fields. KubeVela v1 definitions put the revision on pods, which must not restart
// just because the hub created a new revision.
func contentHash(component *corev1alpha1.Component) string {
	sum := sha256.New()
	encoder := json.NewEncoder(sum)
	for _, part := range []any{component.Spec.Type, component.Spec.Properties, component.Spec.Traits} {
		_ = encoder.Encode(part) // encoding these types into a hash cannot fail
	}
	return hex.EncodeToString(sum.Sum(nil)[:5])
}

// Cluster is the version of the cluster, as definitions see it.
type Cluster struct {
	Major      string `json:"major"`
	Minor      int    `json:"minor"`
	GitVersion string `json:"gitVersion"`
	Platform   string `json:"platform"`
}

// DefaultVersion is the Kubernetes version that previews assume if they do not know a cluster's. It matches this module's libraries.
const DefaultVersion = "v1.33.0"

// ClusterAt describes a cluster of which only a version such as v1.33.0 is known.
func ClusterAt(gitVersion, platform string) Cluster {
	cluster := Cluster{GitVersion: gitVersion, Platform: platform}
	if parsed, err := version.ParseGeneric(gitVersion); err == nil {
		cluster.Major, cluster.Minor = fmt.Sprint(parsed.Major()), int(parsed.Minor())
	}
	return cluster
}

func rank(output cue.Output) int {
	kind := output.Object.GroupVersionKind()
	return object.Rank(kind.Group, kind.Kind)
}
