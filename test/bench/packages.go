package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// packageCounts lists the numbers of package revisions to measure at.
var packageCounts = slices.Clone([]int{200, 2000, 10000}[:rounds(3, 1)])

var packageRounds = rounds(100, 2)

// packagesOnHub measures creating, publishing and listing package revisions as their number grows. The floor is the
// minimal sequence of API calls.
func (b *bench) packagesOnHub(ctx context.Context) ([]record, error) {
	repository := &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "blueprints"}}
	if err := b.hubClient.Create(ctx, repository); err != nil {
		return nil, err
	}
	idle, _, err := b.resident()
	if err != nil {
		return nil, err
	}
	var results []record
	created := 0
	for _, count := range packageCounts {
		if isShort() {
			count = 10
		}
		if err := b.fillPackages(ctx, created, count); err != nil {
			return results, err
		}
		created = count
		batch, err := b.measurePackages(ctx, count)
		results = append(results, batch...)
		if err != nil {
			return results, err
		}
		resident, _, err := b.resident()
		if err != nil {
			return results, err
		}
		results = append(results, measured(fmt.Sprintf("package-hub-memory-%d", count), resident, "MiB").
			withBaseline(idle, "the hub without packages").atMost(300))
	}
	return results, nil
}

func draftOf(name, workspace string) *packagev1alpha1.PackageRevision {
	return &packagev1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "blueprints." + name + "." + workspace},
		Spec:       packagev1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: name, WorkspaceName: workspace},
	}
}

// fillPackages creates the drafts numbered from up to to, five per package.
func (b *bench) fillPackages(ctx context.Context, from, to int) error {
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for n := from; n < to; n++ {
		group.Go(func() error {
			return b.hubClient.Create(groupCtx, draftOf(fmt.Sprintf("many-%d", n/5), fmt.Sprintf("w%d", n%5)))
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	last := draftOf(fmt.Sprintf("last-%d", to), "main") // it comes after all others in the hub's queue
	_, err := b.changePackage(ctx, last, func() error { return b.hubClient.Create(ctx, last) })
	return err
}

// changePackage calls change, and returns the time until the hub has reconciled the revision.
func (b *bench) changePackage(ctx context.Context, revision *packagev1alpha1.PackageRevision, change func() error) (time.Duration, error) {
	events, err := b.hubClient.Watch(ctx, &packagev1alpha1.PackageRevisionList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": revision.Name})
	if err != nil {
		return 0, err
	}
	defer events.Stop()
	start := time.Now()
	if err := change(); err != nil {
		return 0, err
	}
	for event := range events.ResultChan() {
		current, ok := event.Object.(*packagev1alpha1.PackageRevision)
		if ok && event.Type != watch.Deleted && current.Status.ObservedGeneration == revision.Generation && current.Status.Lifecycle == current.Spec.Lifecycle &&
			meta.IsStatusConditionTrue(current.Status.Conditions, condition.Ready) {
			current.DeepCopyInto(revision)
			return time.Since(start), nil
		}
	}
	return 0, fmt.Errorf("the watch ended before PackageRevision %s was ready", revision.Name)
}

func (b *bench) measurePackages(ctx context.Context, count int) ([]record, error) {
	var creating, publishing, floor, listing, selecting []time.Duration
	for n := range packageRounds {
		revision := draftOf(fmt.Sprintf("measured-%d-%d", count, n), "main")
		took, err := b.changePackage(ctx, revision, func() error { return b.hubClient.Create(ctx, revision) })
		if err != nil {
			return nil, err
		}
		creating = append(creating, took)
		for _, next := range []packagev1alpha1.Lifecycle{packagev1alpha1.Proposed, packagev1alpha1.Published} {
			revision.Spec.Lifecycle, revision.Spec.ProposedBy = next, b.user
			if next == packagev1alpha1.Published {
				revision.Spec.Approval = &packagev1alpha1.Approval{By: b.user, Resources: revision.Status.Resources}
			}
			if took, err = b.changePackage(ctx, revision, func() error { return b.hubClient.Update(ctx, revision) }); err != nil {
				return nil, err
			}
		}
		publishing = append(publishing, took)
		if took, err = b.packageFloor(ctx, fmt.Sprintf("floor-%d-%d", count, n)); err != nil {
			return nil, err
		}
		floor = append(floor, took)
	}
	for range rounds(10, 1) {
		for _, query := range []struct {
			took     *[]time.Duration
			selector string
		}{{&listing, ""}, {&selecting, "spec.packageName=many-1"}} {
			took, err := b.table(ctx, query.selector)
			if err != nil {
				return nil, err
			}
			*query.took = append(*query.took, took)
		}
	}
	name := func(metric string) string { return fmt.Sprintf("package-%s-%d", metric, count) }
	return []record{
		measured(name("create-p50"), percentile(creating, 50), "ms").withFloor(percentile(floor, 50), "three API writes"),
		measured(name("create-p99"), percentile(creating, 99), "ms").withFloor(percentile(floor, 99), "three API writes").atMost(200),
		measured(name("publish-p99"), percentile(publishing, 99), "ms").withBaseline(percentile(floor, 99), "three API writes").atMost(300),
		measured(name("list"), percentile(listing, 50), "ms").withBaseline(percentile(selecting, 50), "listing one package").atMost(300),
	}, nil
}

// table lists package revisions as kubectl get does.
func (b *bench) table(ctx context.Context, selector string) (time.Duration, error) {
	config := rest.CopyConfig(b.fleet.Hub().Config)
	config.GroupVersion, config.APIPath, config.NegotiatedSerializer = &packagev1alpha1.GroupVersion, "/apis", scheme.Codecs.WithoutConversion()
	hub, err := rest.RESTClientFor(config)
	if err != nil {
		return 0, err
	}
	start := time.Now()
	err = hub.Get().Namespace(namespace).Resource("packagerevisions").Param("fieldSelector", selector).
		SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").Do(ctx).Error()
	return time.Since(start), err
}

// packageFloor times the minimal writes of a change: the request object, the contents and the status.
func (b *bench) packageFloor(ctx context.Context, name string) (time.Duration, error) {
	request := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	contents := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name + "-contents"}, Data: map[string]string{"a": strings.Repeat("a", 1000)}}
	start := time.Now()
	err := b.hubClient.Create(ctx, request)
	if err == nil {
		err = b.hubClient.Create(ctx, contents)
	}
	if err == nil {
		request.Data = map[string]string{"done": "yes"}
		err = b.hubClient.Update(ctx, request)
	}
	took := time.Since(start)
	return took, errors.Join(err, b.hubClient.Delete(ctx, request), b.hubClient.Delete(ctx, contents))
}
