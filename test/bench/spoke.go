package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/embedded"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// spokeComponents is the number of Components on the spoke. Each has a Deployment, a Service and a ConfigMap.
var spokeComponents = rounds(3000, 20)

const (
	// concurrency matches the agent's.
	concurrency = 8
	// bulkTimeout limits each wait for many objects.
	bulkTimeout = 15 * time.Minute
)

// manyOnSpoke measures the agent with 3,000 standalone Components: time to healthy, memory, writes after a restart, and
// no-op reconciles.
func (b *bench) manyOnSpoke(ctx context.Context) ([]record, error) {
	floor, err := b.bareApply(ctx)
	if err != nil {
		return nil, fmt.Errorf("the floor: %w", err)
	}
	if err := b.prepareMany(ctx); err != nil {
		return nil, err
	}
	idle, err := b.residentAgent()
	if err != nil {
		return nil, err
	}
	took, err := b.applyMany(ctx)
	if err != nil {
		return nil, err
	}
	full, err := b.residentAgent()
	if err != nil {
		return nil, err
	}
	restarted, err := b.restartWrites(ctx)
	if err != nil {
		return nil, err
	}
	results := []record{
		measured("apply-3000", took.Seconds(), "s").withFloor(floor.Seconds(), "server-side apply of the same objects").atMostTimes(1.5),
		measured("agent-memory-3000", full, "MiB").withBaseline(idle, "the idle agent").atMost(300),
		restarted,
	}
	noop, err := b.noopReconcile(ctx)
	return append(results, noop...), err
}

// prepareMany creates the namespace, the definition and the RoleBinding that the Components need.
func (b *bench) prepareMany(ctx context.Context) error {
	definition, err := simulated.Definition()
	if err != nil {
		return err
	}
	for _, object := range []client.Object{
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: manyNamespace}},
		&rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: manyNamespace, Name: "default"},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "admin"},
			Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: manyNamespace, Name: "default"}},
		},
		definition,
	} {
		if err := b.spokeClient.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %s: %w", object.GetName(), err)
		}
	}
	return nil
}

func (b *bench) residentAgent() (float64, error) {
	return residentOf(b.fleet.Pods(b.spoke).Pods()[0].Pid)
}

// inParallel calls do with the index of each Component.
func inParallel(ctx context.Context, do func(ctx context.Context, n int) error) error {
	return forEach(ctx, spokeComponents, do)
}

// bareApply applies the rendered objects directly to a separate cluster without an agent, and waits until all
// Deployments are available.
func (b *bench) bareApply(ctx context.Context) (took time.Duration, err error) {
	dir, err := os.MkdirTemp("", "wheelwright-bench-")
	if err != nil {
		return 0, err
	}
	bare, err := embedded.Start(ctx, embedded.Options{Name: "floor", Dir: dir, Assets: b.assets})
	if err != nil {
		return 0, fmt.Errorf("%w; logs are in %s", err, dir)
	}
	defer func() {
		err = errors.Join(err, bare.Stop(context.WithoutCancel(ctx)))
		if err == nil {
			err = os.RemoveAll(dir)
		}
	}()
	bareClient, err := client.NewWithWatch(unthrottled(bare.RESTConfig()), client.Options{Scheme: b.spokeClient.Scheme()})
	if err != nil {
		return 0, err
	}
	if err := bareClient.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: floorNamespace}}); err != nil {
		return 0, err
	}
	available := map[string]bool{}
	start := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		return inParallel(ctx, func(ctx context.Context, n int) error {
			for _, object := range bareObjects(n) {
				if err := bareClient.Patch(ctx, object, client.Apply, client.FieldOwner("floor"), client.ForceOwnership); err != nil {
					return err
				}
			}
			return nil
		})
	})
	group.Go(func() error {
		return awaitAll(ctx, bareClient, &appsv1.DeploymentList{}, floorNamespace, func(event watch.Event) bool {
			deployment, ok := event.Object.(*appsv1.Deployment)
			if ok && deployment.Status.AvailableReplicas == 1 && deployment.Status.ObservedGeneration == deployment.Generation {
				available[deployment.Name] = true
			}
			return len(available) == spokeComponents
		})
	})
	err = group.Wait()
	return time.Since(start), err
}

// applyMany creates the Components and waits until all are Ready.
func (b *bench) applyMany(ctx context.Context) (time.Duration, error) {
	healthy := map[string]bool{}
	start := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		return inParallel(ctx, func(ctx context.Context, n int) error { return b.spokeClient.Create(ctx, standaloneComponent(n)) })
	})
	group.Go(func() error {
		return awaitAll(ctx, b.spokeClient, &corev1alpha1.ComponentList{}, manyNamespace, func(event watch.Event) bool {
			component, ok := event.Object.(*corev1alpha1.Component)
			if ok && meta.IsStatusConditionTrue(component.Status.Conditions, condition.Ready) {
				healthy[component.Name] = true
			}
			return len(healthy) == spokeComponents
		})
	})
	err := group.Wait()
	return time.Since(start), err
}

// awaitAll watches list until done returns true. If the API server closes the watch, it restarts from the initial
// state.
func awaitAll(ctx context.Context, cluster client.WithWatch, list client.ObjectList, ns string, done func(watch.Event) bool) error {
	ctx, cancel := context.WithTimeout(ctx, bulkTimeout)
	defer cancel()
	for {
		events, err := cluster.Watch(ctx, list, client.InNamespace(ns))
		if err != nil {
			return err
		}
		for event := range events.ResultChan() {
			if done(event) {
				events.Stop()
				return nil
			}
		}
		events.Stop()
		if ctx.Err() != nil {
			return fmt.Errorf("waiting for %T in %s: %w", list, ns, ctx.Err())
		}
	}
}
