package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

// orderStages lists the number of clusters in each stage. Each stage updates half of them at a time, as in KubeFleet's
// published benchmark.
var orderStages = []struct {
	name     string
	clusters int
}{{"dev", rounds(20, 4)}, {"staging", rounds(30, 4)}, {"prod", rounds(50, 4)}}

var (
	// singleOrderRounds is the number of single-order runs, and manyOrders the number of concurrent orders.
	singleOrderRounds = rounds(5, 1)
	manyOrders        = hubSize(100, 2)
	// manySpaces is the number of Spaces during the hub restart.
	manySpaces = hubSize(1000, 10)
)

const changeWorkflow = `apiVersion: confighub.com/v1
kind: ChangeWorkflow
metadata: {name: main-line}
spec:
  stages:
  - {name: dev, whereSpace: "Labels.Stage = 'dev'"}
  - {name: staging, whereSpace: "Labels.Stage = 'staging'", prerequisites: [released, healthy]}
  - {name: prod, whereSpace: "Labels.Stage = 'prod'", prerequisites: [released, healthy]}
  final: {prerequisites: [released, healthy]}
`

// orders measures ChangeOrders on a large hub.
type orders struct {
	*largeHub
	changes.Hub
	// components counts the created components, and revision is the latest revision of the first.
	components, revision int
}

func newOrders(hub *largeHub) *orders {
	return &orders{largeHub: hub, Hub: changes.Hub{Hub: packages.Hub{Client: hub.hubClient, Namespace: namespace}}}
}

func component(n int) string { return fmt.Sprintf("c%03d", n) }

// files returns a package with one ConfigMap. The package "workflow" also has the ChangeWorkflow.
func (o *orders) files(name string) content.Files {
	files := content.Files{
		"Kptfile":       "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: " + name + "}\n",
		"settings.yaml": fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  revision: r%d\n", o.revision),
	}
	if name == "workflow" {
		files["workflow.yaml"] = changeWorkflow
	}
	return files
}

// prepareComponents creates components with a variant per stage, and waits for their delivery.
func (o *orders) prepareComponents(ctx context.Context, from, to int) error {
	if from == to {
		return nil
	}
	if o.components == 0 {
		if err := o.clear(ctx); err != nil {
			return err
		}
		if err := o.Client.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop"}}); err != nil {
			return err
		}
		if err := o.addBase(ctx, "workflow"); err != nil {
			return err
		}
	}
	o.components = to
	err := forEach(ctx, to-from, func(ctx context.Context, n int) error {
		n += from
		if err := o.addBase(ctx, component(n)); err != nil {
			return err
		}
		first := n * 9 % max(clusters-100, 1)
		for _, stage := range orderStages {
			if err := o.addVariant(ctx, component(n), stage.name, simulated.Names(clusters)[first:first+stage.clusters]); err != nil {
				return err
			}
			first += stage.clusters
		}
		return nil
	})
	if err != nil {
		return err
	}
	return awaitIdle(ctx, o.manager)
}

// clear deletes the Applications of earlier measurements, which would skew the results.
func (o *orders) clear(ctx context.Context) error {
	if err := o.Client.DeleteAllOf(ctx, &corev1alpha1.Application{}, client.InNamespace(namespace)); err != nil {
		return err
	}
	return awaitIdle(ctx, o.manager)
}

// forEach calls do for each index below count, with limited concurrency.
func forEach(ctx context.Context, count int, do func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrency)
	for n := range count {
		group.Go(func() error { return do(ctx, n) })
	}
	return group.Wait()
}

func (o *orders) addBase(ctx context.Context, name string) error {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{"Component": name}}}
	space.Spec.Package = changev1alpha1.SpacePackage{Repository: "shop", Name: name}
	if err := o.Client.Create(ctx, space); err != nil {
		return err
	}
	return o.publish(ctx, name, packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}})
}

func (o *orders) publish(ctx context.Context, name string, first packagev1alpha1.Task) error {
	draft, err := o.Hub.Hub.Create(ctx, packagev1alpha1.PackageRevisionSpec{
		Repository: "shop", PackageName: name, WorkspaceName: fmt.Sprintf("r%d", o.revision), Tasks: []packagev1alpha1.Task{first},
	})
	if err != nil {
		return err
	}
	if draft, err = o.Push(ctx, draft, o.files(name)); err != nil {
		return err
	}
	_, err = o.Publish(ctx, draft)
	return err
}

func (o *orders) addVariant(ctx context.Context, base, stage string, names []string) error {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: base + "-" + stage, Labels: map[string]string{"Stage": stage}}}
	half := intstr.FromString("50%")
	space.Spec = changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "shop", Name: space.Name}, Upstream: base,
		Target: &corev1alpha1.ApplicationPlacement{Clusters: names, RolloutStrategy: &clusterv1alpha1.RolloutStrategy{
			Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{MaxConcurrency: half},
		}},
	}
	_, err := o.CreateVariant(ctx, space, true)
	return err
}

// change publishes a new revision of a component.
func (o *orders) change(ctx context.Context, name string) error {
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{
		Source: packagev1alpha1.PackageRevisionRef{Name: fmt.Sprintf("shop.%s.r%d", name, o.revision-1)},
	}}
	return o.publish(ctx, name, task)
}

// order promotes the latest revision of a component through all stages, and returns the duration.
func (o *orders) order(ctx context.Context, name string) (time.Duration, error) {
	start := time.Now()
	created, err := o.Create(ctx, &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("%s-r%d", name, o.revision)}, Spec: changev1alpha1.ChangeOrderSpec{
		Space: name, Workflow: changev1alpha1.WorkflowReference{Space: "workflow"}, Author: "admin", PromoteTo: "prod", PromotedBy: "admin",
	}})
	if err != nil {
		return 0, err
	}
	last, err := o.Await(ctx, created, func(current *changev1alpha1.ChangeOrder) bool { return current.Status.Phase.HasEnded() })
	if err == nil && !changes.IsComplete(last) {
		err = fmt.Errorf("ChangeOrder %s ended as %s: %s", last.Name, last.Status.Phase, changes.Message(last))
	}
	return time.Since(start), err
}

// measureSingle measures one order at a time. The floor writes the same works in the same waves directly.
func (o *orders) measureSingle(ctx context.Context) ([]record, error) {
	if err := o.prepareComponents(ctx, 0, 1); err != nil {
		return nil, err
	}
	var took, floor []time.Duration
	name := component(0)
	for range singleOrderRounds {
		before, selector, err := o.wavesOf(ctx, name)
		if err != nil {
			return nil, err
		}
		o.revision++
		if err := o.change(ctx, name); err != nil {
			return nil, err
		}
		elapsed, err := o.order(ctx, name)
		if err != nil {
			return nil, err
		}
		took = append(took, elapsed)
		after, _, err := o.wavesOf(ctx, name)
		if err != nil {
			return nil, err
		}
		direct, err := o.timeWaves(ctx, selector, before, after)
		if err != nil {
			return nil, err
		}
		floor = append(floor, direct...)
	}
	return []record{measured("changeorder-100-clusters", percentile(took, 90), "ms").
		withFloor(percentile(floor, 90), "writing the same works in the same waves").atMostTimes(1.4)}, nil
}

// wavesOf returns the works of a component, grouped in rollout order.
func (o *orders) wavesOf(ctx context.Context, name string) (waves [][]unstructured.Unstructured, selector client.ListOption, err error) {
	var owners []string
	for _, stage := range orderStages {
		app := &corev1alpha1.Application{}
		if err := o.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name + "-" + stage.name + "-manifests"}, app); err != nil {
			return nil, nil, err
		}
		owners = append(owners, string(app.UID))
		works, err := o.worksOf(ctx, app)
		if err != nil {
			return nil, nil, err
		}
		slices.SortFunc(works, func(a, b unstructured.Unstructured) int { return cmp.Compare(a.GetNamespace(), b.GetNamespace()) })
		half := (len(works) + 1) / 2
		waves = append(waves, works[:half], works[half:])
	}
	requirement, err := labels.NewRequirement(dispatch.OwnerUIDLabel, selection.In, owners)
	if err != nil {
		return nil, nil, err
	}
	return waves, client.MatchingLabelsSelector{Selector: labels.NewSelector().Add(*requirement)}, nil
}

// measureConcurrent measures concurrent orders. The floor writes the same works in the same waves, each wave for all
// orders.
func (o *orders) measureConcurrent(ctx context.Context) ([]record, error) {
	if err := o.prepareComponents(ctx, o.components, manyOrders); err != nil {
		return nil, err
	}
	o.revision++
	if err := forEach(ctx, manyOrders, func(ctx context.Context, n int) error {
		return o.change(ctx, component(n))
	}); err != nil {
		return nil, err
	}
	if err := awaitIdle(ctx, o.manager); err != nil {
		return nil, err
	}
	before, err := o.allWaves(ctx)
	if err != nil {
		return nil, err
	}
	took, results, err := o.orderAll(ctx)
	if err != nil {
		return nil, err
	}
	after, err := o.allWaves(ctx)
	if err != nil {
		return nil, err
	}
	floor, err := o.timeWaves(ctx, client.MatchingLabels{dispatch.KindLabel: dispatch.KindObject}, before, after)
	return append(results, measured("changeorders-100-at-once", percentile(took, 90)/1000, "s").
		withFloor(percentile(floor, 50)/1000, "writing the same works in the same waves").atMostTimes(1.5)), err
}

// allWaves merges the waves of all components.
func (o *orders) allWaves(ctx context.Context) ([][]unstructured.Unstructured, error) {
	all := make([][]unstructured.Unstructured, 2*len(orderStages))
	for n := range manyOrders {
		waves, _, err := o.wavesOf(ctx, component(n))
		if err != nil {
			return nil, err
		}
		for i, wave := range waves {
			all[i] = append(all[i], wave...)
		}
	}
	return all, nil
}

// orderAll promotes all components concurrently, and measures the cost.
func (o *orders) orderAll(ctx context.Context) (took []time.Duration, results []record, err error) {
	config, pid := o.fleet.Hub().Config, o.manager.Pods()[0].Pid
	cpuBefore, err := processorTime(pid)
	if err != nil {
		return nil, nil, err
	}
	before, err := served(ctx, config, isRequest)
	if err != nil {
		return nil, nil, err
	}
	took = make([]time.Duration, manyOrders)
	group, groupCtx := errgroup.WithContext(ctx)
	for n := range manyOrders {
		group.Go(func() (err error) {
			took[n], err = o.order(groupCtx, component(n))
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, nil, err
	}
	after, err := served(ctx, config, isRequest)
	if err != nil {
		return nil, nil, err
	}
	cpuAfter, err := processorTime(pid)
	if err != nil {
		return nil, nil, err
	}
	resident, err := residentOf(pid)
	delta := after.since(before)
	return took, []record{
		measured("changeorders-100-processor", cpuAfter-cpuBefore, "s"),
		measured("changeorders-100-requests", delta.sum(), "requests").
			withFloor(float64((1+simulated.StatusWrites)*manyOrders*100), "one write and its status updates for each cluster and order").withNote(delta.String()),
		measured("changeorders-100-memory", resident, "MiB").withBaseline(o.idle, "the hub without clusters").atMost(500),
	}, err
}

// restartWithSpaces restarts the manager while there are many Spaces.
func (o *orders) restartWithSpaces(ctx context.Context) ([]record, error) {
	missing := manySpaces - manyOrders*(len(orderStages)+1)
	if err := forEach(ctx, max(missing, 0), func(ctx context.Context, n int) error {
		return o.addVariant(ctx, component(n%manyOrders), fmt.Sprintf("more-%d", n), simulated.Names(clusters)[n%clusters:n%clusters+1])
	}); err != nil {
		return nil, err
	}
	if err := awaitIdle(ctx, o.manager); err != nil {
		return nil, err
	}
	restart, err := o.restart(ctx)
	if err != nil {
		return nil, err
	}
	return restart.records("restart-1000-spaces", "restart-1000-spaces-writes"), nil
}
