package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// floor replays the writes of an edit on copies of the objects, with the controllers and the work agent stopped. Each
// write follows as soon as a watch sees the previous one.
func (b *bench) floor(ctx context.Context, app *corev1alpha1.Application) ([]time.Duration, error) {
	r, err := b.newReplay(ctx, app)
	if err != nil {
		return nil, err
	}
	resume, err := b.stopEverything(ctx)
	if err != nil {
		return nil, err
	}
	took, err := r.run(ctx)
	return took, errors.Join(err, r.clear(ctx), resume())
}

func (b *bench) stopEverything(ctx context.Context) (resume func() error, err error) {
	hub, agent := b.fleet.Pods(b.fleet.Hub().Name), b.fleet.Pods(b.spoke)
	if err := errors.Join(hub.Pause(ctx), agent.Pause(ctx), b.fleet.StopWorkAgent(ctx, b.spoke)); err != nil {
		return nil, err
	}
	return func() error {
		hub.Resume()
		agent.Resume()
		return errors.Join(hub.AwaitReady(ctx), agent.AwaitReady(ctx), b.fleet.StartWorkAgent(ctx, b.spoke))
	}, nil
}

// replay holds a copy, named floor, of each object that an edit touches.
type replay struct {
	*bench
	app       *corev1alpha1.Application
	work      *workv1.ManifestWork
	component *corev1alpha1.Component
	tracker   *corev1alpha1.ResourceTracker
	config    *corev1.ConfigMap
}

// newReplay copies the objects of a delivered single-component Application.
func (b *bench) newReplay(ctx context.Context, app *corev1alpha1.Application) (*replay, error) {
	name := app.Name + "-" + app.Spec.Components[0].Name
	r := &replay{
		bench: b, app: app.DeepCopy(), work: &workv1.ManifestWork{}, component: &corev1alpha1.Component{},
		tracker: &corev1alpha1.ResourceTracker{}, config: &corev1.ConfigMap{},
	}
	err := errors.Join(
		b.hubClient.Get(ctx, client.ObjectKey{Namespace: b.spoke, Name: dispatch.WorkName("Component", namespace, name)}, r.work),
		b.spokeClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, r.component),
		b.spokeClient.Get(ctx, client.ObjectKey{Name: namespace + "." + name}, r.tracker),
		b.spokeClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name + "-config"}, r.config),
	)
	for _, object := range r.objects() {
		object.SetName("floor")
		object.SetUID("")
		object.SetResourceVersion("")
		object.SetFinalizers(nil)
		object.SetOwnerReferences(nil)
		object.SetLabels(nil)
		object.SetManagedFields(nil)
	}
	return r, err
}

func (r *replay) objects() []client.Object {
	return []client.Object{r.app, r.work, r.component, r.tracker, r.config}
}

func (r *replay) clientFor(object client.Object) client.WithWatch {
	switch object.(type) {
	case *corev1alpha1.Application, *workv1.ManifestWork:
		return r.hubClient
	}
	return r.spokeClient
}

func (r *replay) clear(ctx context.Context) error {
	var failures []error
	for _, object := range r.objects() {
		failures = append(failures, r.clientFor(object).Delete(ctx, object))
	}
	return errors.Join(failures...)
}

func (r *replay) run(ctx context.Context) (took []time.Duration, err error) {
	for _, object := range r.objects() {
		if err := r.clientFor(object).Create(ctx, object); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	if err := r.startRelays(ctx, group); err != nil {
		return nil, err
	}
	arrived, err := r.hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace))
	if err != nil {
		return nil, err
	}
	for n := 1; n <= warmUp+edits; n++ {
		start := time.Now()
		before := r.app.DeepCopy()
		r.app.Spec.Components[0].Properties = properties(-n)
		if err := r.hubClient.Patch(ctx, r.app, client.MergeFrom(before)); err != nil {
			return nil, err
		}
		if err := awaitGenerationSeen(arrived, r.app.Generation); err != nil {
			cancel()
			return nil, errors.Join(group.Wait(), err) // a failed relay canceled the watch
		}
		if n > warmUp {
			took = append(took, time.Since(start))
		}
	}
	cancel()
	if err := group.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return nil, err
	}
	return took, nil
}

func awaitGenerationSeen(events watch.Interface, generation int64) error {
	for event := range events.ResultChan() {
		if app, ok := event.Object.(*corev1alpha1.Application); ok && app.Status.ObservedGeneration == generation {
			return nil
		}
	}
	return fmt.Errorf("the watch ended before generation %d arrived", generation)
}

// startRelays starts a relay for each write, in delivery order.
func (r *replay) startRelays(ctx context.Context, group *errgroup.Group) error {
	return errors.Join(
		// The hub manager sees the edit, and writes the work and the status.
		relay(ctx, group, r.hubClient, &corev1alpha1.ApplicationList{}, namespace, func(app *corev1alpha1.Application) error {
			return errors.Join(r.writeWork(ctx, app.Generation), r.patchStatus(ctx, r.app, map[string]any{"acceptedGeneration": app.Generation}))
		}, generation[*corev1alpha1.Application]),
		// The work agent sees the work, applies the Component and updates the status.
		relay(ctx, group, r.hubClient, &workv1.ManifestWorkList{}, r.spoke, func(work *workv1.ManifestWork) error {
			return errors.Join(r.applyComponent(ctx, work.Generation),
				r.patchStatus(ctx, r.work, map[string]any{"conditions": []any{observed("Applied", work.Generation)}}))
		}, generation[*workv1.ManifestWork]),
		// The agent sees the Component, records, applies and reports.
		relay(ctx, group, r.spokeClient, &corev1alpha1.ComponentList{}, namespace, func(component *corev1alpha1.Component) error {
			n := component.Generation
			return errors.Join(r.record(ctx, n), r.applyConfig(ctx, n), r.patchStatus(ctx, r.component, map[string]any{"observedGeneration": n}))
		}, generation[*corev1alpha1.Component]),
		// The work agent sees the report and feeds it back.
		relay(ctx, group, r.spokeClient, &corev1alpha1.ComponentList{}, namespace, func(component *corev1alpha1.Component) error {
			return r.patchStatus(ctx, r.work, map[string]any{"conditions": []any{observed("Available", component.Status.ObservedGeneration)}})
		}, func(component *corev1alpha1.Component) int64 { return component.Status.ObservedGeneration }),
		// The hub's manager sees the feedback and writes the Application's status.
		relay(ctx, group, r.hubClient, &workv1.ManifestWorkList{}, r.spoke, func(work *workv1.ManifestWork) error {
			return r.patchStatus(ctx, r.app, map[string]any{"observedGeneration": available(work)})
		}, available),
	)
}

func generation[T client.Object](object T) int64 { return object.GetGeneration() }

func available(work *workv1.ManifestWork) int64 {
	for _, c := range work.Status.Conditions {
		if c.Type == "Available" {
			return c.ObservedGeneration
		}
	}
	return 0
}

// relay calls react whenever number increases for the watched object. It ignores the initial state.
func relay[T client.Object](ctx context.Context, group *errgroup.Group, cluster client.WithWatch, list client.ObjectList, ns string,
	react func(T) error, number func(T) int64) error {
	events, err := cluster.Watch(ctx, list, client.InNamespace(ns), client.MatchingFields{"metadata.name": "floor"})
	if err != nil {
		return err
	}
	group.Go(func() error {
		defer events.Stop()
		last := int64(1)
		for event := range events.ResultChan() {
			object, ok := event.Object.(T)
			if !ok || number(object) <= last {
				continue
			}
			last = number(object)
			if err := react(object); err != nil && ctx.Err() == nil {
				return err
			}
		}
		return nil
	})
	return nil
}

func observed(typ string, generation int64) map[string]any {
	return map[string]any{"type": typ, "status": "True", "reason": typ, "message": "", "observedGeneration": generation,
		"lastTransitionTime": time.Now().UTC().Format(time.RFC3339)}
}

// writeWork updates the work with new Component properties.
func (r *replay) writeWork(ctx context.Context, n int64) error {
	component := r.component.DeepCopy()
	component.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Component"))
	component.Spec.Properties = properties(int(-n))
	raw, err := json.Marshal(map[string]any{"spec": map[string]any{
		"workload": map[string]any{"manifests": []any{component}}, "manifestConfigs": r.work.Spec.ManifestConfigs}})
	if err != nil {
		return err
	}
	return r.hubClient.Patch(ctx, r.work.DeepCopy(), client.RawPatch(types.MergePatchType, raw))
}

func (r *replay) applyComponent(ctx context.Context, n int64) error {
	spec := r.component.Spec.DeepCopy()
	spec.Properties = properties(int(-n))
	return r.apply(ctx, corev1alpha1.GroupVersion.WithKind("Component"), map[string]any{"spec": spec})
}

// record updates the tracker with a new hash of the rendering.
func (r *replay) record(ctx context.Context, n int64) error {
	r.tracker.Spec.RenderHash = fmt.Sprint(n)
	return r.spokeClient.Update(ctx, r.tracker)
}

func (r *replay) applyConfig(ctx context.Context, n int64) error {
	return r.apply(ctx, corev1.SchemeGroupVersion.WithKind("ConfigMap"), map[string]any{"data": map[string]any{"n": fmt.Sprint(n)}})
}

// apply is a server-side apply of a spoke's object.
func (r *replay) apply(ctx context.Context, kind schema.GroupVersionKind, content map[string]any) error {
	raw, err := json.Marshal(content)
	if err != nil {
		return err
	}
	object := &unstructured.Unstructured{}
	if err := json.Unmarshal(raw, &object.Object); err != nil {
		return err
	}
	object.SetGroupVersionKind(kind)
	object.SetNamespace(namespace)
	object.SetName("floor")
	return r.spokeClient.Patch(ctx, object, client.Apply, client.FieldOwner("floor"), client.ForceOwnership)
}

func (r *replay) patchStatus(ctx context.Context, object client.Object, status map[string]any) error {
	raw, err := json.Marshal(map[string]any{"status": status})
	if err != nil {
		return err
	}
	return r.clientFor(object).Status().Patch(ctx, object.DeepCopyObject().(client.Object), client.RawPatch(types.MergePatchType, raw))
}
