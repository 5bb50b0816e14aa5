package demo

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/hub/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// stages lists the stages of examples/change, with the labels that its ChangeWorkflow selects.
var stages = []struct{ name, label string }{{"dev", "Development"}, {"staging", "Staging"}, {"prod", "Production"}}

// changeDemo holds the state of the ChangeOrder demo.
type changeDemo struct {
	packagesDemo
	changes changes.Hub
	fleet   fleet.Fleet
	user    string
}

// RunChange promotes a good change from dev through staging to prod, stops a bad one in staging, ships a fix, and
// reverts it. The stages use the fleet's clusters in order, and share the last one if there are too few.
func RunChange(ctx context.Context, f fleet.Fleet, steps *terminal.Steps) error {
	hubClient, err := live.Connect(f.Hub().Config)
	if err != nil {
		return fmt.Errorf("cannot reach the hub: %w", err)
	}
	hub := packages.Hub{Client: hubClient, Namespace: team}
	d := &changeDemo{packagesDemo: packagesDemo{steps: steps, hub: hub}, changes: changes.Hub{Hub: hub}, fleet: f}
	if d.user, err = hub.User(ctx); err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{d.prepare, d.goodChange, d.badChange, d.fix, d.rollback} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// clusterOf returns the target cluster of a stage.
func (d *changeDemo) clusterOf(stage int) fleet.Cluster {
	spokes := d.fleet.Spokes()
	return spokes[min(stage, len(spokes)-1)]
}

// prepare creates the Spaces: the base, and a clone of it for each stage.
func (d *changeDemo) prepare(ctx context.Context) error {
	d.steps.Printf("\nA shop has a base, and a variant of it for dev, staging and prod, each in a Space. A ChangeWorkflow says how changes move.\n")
	file, err := examples.Change.Open("change/hub.yaml")
	if err != nil {
		return err
	}
	if err := apply.Stream(ctx, d.fleet.Hub().Config, file); err != nil {
		return err
	}
	initialize := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}
	for _, name := range []string{"workflow", "shop"} {
		if err := d.addSpace(ctx, name, "", -1); err != nil {
			return err
		}
		if _, err := d.newRevision(ctx, "shop", name, "first", initialize, filesIn(examples.Change, "change/"+name)); err != nil {
			return err
		}
	}
	for i, stage := range stages {
		err := d.steps.Run(fmt.Sprintf("Space shop-%s, for cluster %s", stage.name, d.clusterOf(i).Name), func() error {
			if err := d.addSpace(ctx, "shop-"+stage.name, "shop", i); err != nil {
				return err
			}
			clone := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeClone, Clone: &packagev1alpha1.PackageCloneTaskSpec{
				Upstream: packagev1alpha1.UpstreamPackage{UpstreamRef: &packagev1alpha1.PackageRevisionRef{Name: "shop.shop.first"}},
			}}
			edit := func(content.Files) {}
			if stage.name == "prod" { // prod keeps its own replica count across changes
				edit = replace("replicas: 1", "replicas: 3")
			}
			if _, err := d.newRevision(ctx, "shop", "shop-"+stage.name, "first", clone, edit); err != nil {
				return err
			}
			return d.awaitHealthy(ctx, "shop-"+stage.name)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// addSpace creates a Space for the package of the same name. Unless stage is negative, it targets that stage's cluster.
func (d *changeDemo) addSpace(ctx context.Context, name, upstream string, stage int) error {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: team, Name: name, Labels: map[string]string{"Component": "shop", "Stage": "Base"}}}
	if name == "workflow" {
		space.Labels = nil
	}
	space.Spec.Package, space.Spec.Upstream = changev1alpha1.SpacePackage{Repository: "shop", Name: name}, upstream
	if stage >= 0 {
		space.Labels["Stage"] = stages[stage].label
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{d.clusterOf(stage).Name}}
		space.Spec.TargetNamespace = name
	}
	if err := d.hub.Client.Create(ctx, space); err != nil {
		return fmt.Errorf("creating Space %s: %w", name, err)
	}
	return nil
}

func replace(from, to string) func(content.Files) {
	return func(files content.Files) {
		files["application.yaml"] = strings.Replace(files["application.yaml"], from, to, 1)
	}
}

func (d *changeDemo) awaitHealthy(ctx context.Context, name string) error {
	return await(ctx, func(ctx context.Context) (string, error) {
		space, err := d.changes.Space(ctx, name)
		if err != nil || space.Status.Release != nil && meta.IsStatusConditionTrue(space.Status.Conditions, condition.Healthy) {
			return "", err
		}
		return fmt.Sprintf("the release of Space %s is not healthy: %+v", name, space.Status), nil
	})
}

// publishBase publishes a change of the base.
func (d *changeDemo) publishBase(ctx context.Context, from, workspace string, edit func(content.Files)) error {
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: "shop.shop." + from}}}
	_, err := d.newRevision(ctx, "shop", "shop", workspace, task, edit)
	return err
}

// order creates a ChangeOrder that is promoted to prod, and watches it until isDone returns true.
func (d *changeDemo) order(ctx context.Context, name string, edit func(*changev1alpha1.ChangeOrderSpec), isDone func(*changev1alpha1.ChangeOrder) bool) error {
	order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: team, Name: name}, Spec: changev1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: changev1alpha1.WorkflowReference{Space: "workflow"}, Author: d.user, PromoteTo: "prod", PromotedBy: d.user,
	}}
	if edit != nil {
		edit(&order.Spec)
	}
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	order, err := d.changes.Create(ctx, order)
	if err != nil {
		return err
	}
	update, done := d.steps.Follow("ChangeOrder " + name)
	last, err := d.changes.Await(ctx, order, func(current *changev1alpha1.ChangeOrder) bool {
		update(cmp.Or(changes.Message(current), "new"))
		return isDone(current)
	})
	done(err)
	if err != nil {
		return err
	}
	var view bytes.Buffer
	if err := (changes.View{Now: time.Now()}).Print(&view, last); err != nil {
		return err
	}
	d.steps.Printf("\n%s\n", view.String())
	return nil
}

func (d *changeDemo) goodChange(ctx context.Context) error {
	d.steps.Printf("\nAn image that runs without root is published in the base. An order promotes it to each stage once the previous one is healthy.\n")
	if err := d.publishBase(ctx, "first", "new-image", replace("nginx:1.27-alpine", "nginxinc/nginx-unprivileged:1.27-alpine")); err != nil {
		return err
	}
	if err := d.order(ctx, "new-image", nil, changes.IsComplete); err != nil {
		return err
	}
	return d.expect(ctx, "shop-prod", "nginx-unprivileged", "replicas: 3")
}

// expect checks that the released files of a Space contain parts.
func (d *changeDemo) expect(ctx context.Context, name string, parts ...string) error {
	space, err := d.changes.Space(ctx, name)
	if err != nil {
		return err
	}
	files, err := d.hub.Files(ctx, space.Status.Release.Contents)
	if err != nil {
		return err
	}
	for _, part := range parts {
		if !strings.Contains(files["application.yaml"], part) {
			return fmt.Errorf("in Space %s, there should be %s:\n%s", name, part, files["application.yaml"])
		}
	}
	d.steps.Printf("  ✓ %s has %s\n", name, strings.Join(parts, " and "))
	return nil
}

// limitMemory limits the containers in a namespace to 1 GiB.
func limitMemory(ctx context.Context, cluster fleet.Cluster, namespace string) error {
	spokeClient, err := live.Connect(cluster.Config)
	if err != nil {
		return err
	}
	limit := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "memory"}, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{
		Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")},
	}}}}
	if err := spokeClient.Create(ctx, limit); err != nil {
		return fmt.Errorf("limiting the memory of staging: %w", err)
	}
	return nil
}

// badChange asks for more memory than the operators of staging allow.
func (d *changeDemo) badChange(ctx context.Context) error {
	d.steps.Printf("\nThe next change asks for 2 GiB of memory. Containers in staging can have 1 GiB, which the author does not know.\n")
	if err := limitMemory(ctx, d.clusterOf(1), "shop-staging"); err != nil {
		return err
	}
	if err := d.publishBase(ctx, "new-image", "more-memory", replace("64Mi", "2Gi")); err != nil {
		return err
	}
	err := d.order(ctx, "more-memory", nil, func(current *changev1alpha1.ChangeOrder) bool {
		return current.Status.Next == "prod" && len(current.Status.Held) > 0 && current.Status.Held[0].Space == "shop-staging" && strings.Contains(changes.Message(current), "healthy")
	})
	if err != nil {
		return err
	}
	if err := d.expect(ctx, "shop-prod", "64Mi"); err != nil {
		return err
	}
	_, err = d.changes.Change(ctx, "more-memory", func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.Decisions = append(order.Spec.Decisions, changev1alpha1.Decision{Number: 1, Type: changev1alpha1.DecisionAbort, By: d.user, Reason: "staging cannot run it"})
		return nil
	})
	return err
}

func (d *changeDemo) fix(ctx context.Context) error {
	d.steps.Printf("\nThe order is aborted. Another one promotes the fix: 512 MiB.\n")
	if err := d.publishBase(ctx, "more-memory", "less-memory", replace("2Gi", "512Mi")); err != nil {
		return err
	}
	if err := d.order(ctx, "less-memory", nil, changes.IsComplete); err != nil {
		return err
	}
	return d.expect(ctx, "shop-prod", "512Mi", "replicas: 3")
}

func (d *changeDemo) rollback(ctx context.Context) error {
	d.steps.Printf("\nOn second thought, prod does not need it. A third order takes the change back, prod first.\n")
	err := d.order(ctx, "less-memory-back", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = "less-memory", "base" }, changes.IsComplete)
	if err != nil {
		return err
	}
	return d.expect(ctx, "shop-prod", "64Mi", "nginx-unprivileged", "replicas: 3")
}
