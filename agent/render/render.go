// Package render turns a Component and its definition into the objects that should be on the cluster. It is pure.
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

// Rendering is what a Component renders to at one generation.
type Rendering struct {
	evaluator Evaluator
	work      evaluate.Work
	component *corev1alpha1.Component
	// rendered is what the definitions made of it, before it was put in order and owned.
	rendered *evaluate.Rendering
	// seen has the resource version of what was live of each output that others read.
	seen map[string]string

	// Outputs in the order in which they are applied. Their objects carry the owner's labels; those of namespaced kinds may
	// still lack a namespace.
	Outputs []cue.Output
	// Hash tells renderings apart.
	Hash string
}

// Render renders work for component, over what is live of it where outputs read that of others. The error is a
// *CompositionError or one of package evaluate, or is or wraps a *cue.Error, unless something is wrong with the program itself, or
// live fails.
func Render(ctx context.Context, evaluator Evaluator, work evaluate.Work, component *corev1alpha1.Component, live Live) (_ *Rendering, err error) {
	defer func(began time.Time) {
		metrics.RenderDuration.Observe(time.Since(began).Seconds())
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

// Own puts outputs in the order of applying and makes them parts of component. Of an object that is there more than once the last counts.
func Own(component *corev1alpha1.Component, rendered []cue.Output) ([]cue.Output, error) {
	outputs := slices.DeleteFunc(slices.Clone(rendered), func(one cue.Output) bool { return one.Replaced })
	for _, one := range outputs {
		object.SetOwner(one.Object, object.OwnerFor(component), one.Name)
		if cue.IsComponent(one.Object) {
			if err := lineageOf(component).mark(one.Object); err != nil {
				return nil, err
			}
			if err := handOn(component.Spec, one.Object); err != nil {
				return nil, err
			}
		}
	}
	slices.SortStableFunc(outputs, func(a, b cue.Output) int { return cmp.Compare(rank(a), rank(b)) })
	return outputs, nil
}

// HasHealth tells whether the definition says itself when it is healthy.
func (r *Rendering) HasHealth() bool { return r.rendered.HasHealth }

// ReadsOutputs tells whether Judge needs context.Outputs.
func (r *Rendering) ReadsOutputs() bool { return r.rendered.ReadsOutputs }

// Pending are the outputs that wait for what is live of others.
func (r *Rendering) Pending() []cue.Output { return r.rendered.Pending }

// Warnings are parameters that are accepted and do nothing, in words.
func (r *Rendering) Warnings() []string { return r.rendered.Warnings }

// Dispatcher is the dispatcher that a pre trait set, as JSON, or nil.
func (r *Rendering) Dispatcher() []byte {
	if r.rendered == nil {
		return nil
	}
	return r.rendered.Dispatcher
}

// Judge judges what is live, by the definition and those traits that have an opinion.
func (r *Rendering) Judge(ctx context.Context, seen cue.Context) (cue.Judgement, error) {
	work := r.work
	work.Context = seen
	return r.evaluator.Judge(ctx, work, r.rendered)
}

// HasAfter tells whether traits add objects once the Component is healthy.
func (r *Rendering) HasAfter() bool { return r.rendered.HasAfter }

// After are the objects that traits add to a Component that is healthy, as Outputs are. The context is the one that it was
// judged by.
func (r *Rendering) After(ctx context.Context, seen cue.Context) ([]cue.Output, error) {
	work := r.work
	work.Context = seen
	objects, err := r.evaluator.After(ctx, work, r.rendered)
	if err != nil {
		return nil, err
	}
	return Own(r.component, objects)
}

// Context is what definitions see of component.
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

// contentHash changes with what a person wrote, and with nothing else: definitions of KubeVela v1 put the revision on pods,
// which must not roll for a revision that the hub minted.
func contentHash(component *corev1alpha1.Component) string {
	sum := sha256.New()
	encoder := json.NewEncoder(sum)
	for _, part := range []any{component.Spec.Type, component.Spec.Properties, component.Spec.Traits} {
		_ = encoder.Encode(part) // neither the types nor a hash can fail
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

// DefaultVersion is the Kubernetes version that previews assume if they do not know a cluster's. It is that of this module's libraries.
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
