package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/internal/flux"
)

func applyText(ctx context.Context, cluster client.Client, documents ...string) error {
	for _, document := range documents {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), object); err != nil {
			return err
		}
		object.SetNamespace(namespace)
		if err := cluster.Patch(ctx, object, client.Apply, client.FieldOwner("bench")); err != nil {
			return err
		}
	}
	return nil
}

func annotate(ctx context.Context, cluster client.Client, object client.Object, key, value string) error {
	return cluster.Patch(ctx, object, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, key, value)))
}

// plainApply writes only what a commit changes. It installs nothing else.
type plainApply struct{ cluster client.WithWatch }

func (p plainApply) follow(ctx context.Context, s sample) error {
	if err := applyText(ctx, p.cluster, "{apiVersion: v1, kind: Namespace, metadata: {name: "+namespace+"}}"); err != nil {
		return err
	}
	return p.fetch(ctx, s, "", 1)
}

func (p plainApply) fetch(ctx context.Context, s sample, _ string, version int) error {
	s.isChart = false
	for n := range changedServices {
		deployment, _, _ := strings.Cut(s.files(version)["app/"+s.object(n)+".yaml"], "---")
		if err := applyText(ctx, p.cluster, deployment); err != nil {
			return err
		}
	}
	return nil
}

func (p plainApply) awaitHealthy(ctx context.Context, s sample, _ string) error {
	healthy := map[string]bool{}
	return awaitAll(ctx, p.cluster, &appsv1.DeploymentList{}, namespace, func(event watch.Event) bool {
		if d, ok := event.Object.(*appsv1.Deployment); ok && strings.HasPrefix(d.Name, s.name) {
			if delete(healthy, d.Name); d.Status.ObservedGeneration == d.Generation && d.Status.Replicas == 1 && d.Status.UpdatedReplicas == 1 && d.Status.AvailableReplicas == 1 {
				healthy[d.Name] = true
			}
		}
		return len(healthy) == changedServices
	})
}

// Flux's objects have its defaults, but wait for health and repair drift.
const (
	fluxSource = `{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: %s}, spec: {interval: 1h, url: %q, ref: {branch: main}}}`
	fluxFolder = `{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: %[1]s},
  spec: {interval: %[2]s, path: ./app, prune: true, wait: true, timeout: 5m, targetNamespace: ` + namespace + `, sourceRef: {kind: GitRepository, name: %[1]s}}}`
	fluxChart = `{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: %[1]s},
  spec: {interval: %[2]s, driftDetection: {mode: enabled}, chart: {spec: {chart: ./app, reconcileStrategy: Revision, sourceRef: {kind: GitRepository, name: %[1]s}}}}}`
)

type fluxTool struct{ cluster client.WithWatch }

// measureFlux also returns the memory of the controllers, in MiB.
func (c *comparedTools) measureFlux(ctx context.Context, dir string) (cost toolCost, memory float64, err error) {
	running, err := flux.Start(ctx, flux.Options{Programs: os.Getenv("FLUX"), Dir: dir, Cluster: c.fleet.Spokes()[0]})
	if err != nil {
		return cost, 0, err
	}
	defer func() { err = errors.Join(err, running.Stop(ctx)) }()
	if cost, err = c.measure(ctx, "flux", fluxTool{c.spokeClient}, true); err != nil {
		return cost, 0, err
	}
	for _, controller := range running.Processes {
		resident, err := residentOf(controller.Pid())
		if err != nil {
			return cost, 0, err
		}
		memory += resident
	}
	return cost, memory, nil
}

func (fluxTool) document(s sample) string {
	if s.isChart {
		return fmt.Sprintf(fluxChart, s.name, fluxInterval)
	}
	return fmt.Sprintf(fluxFolder, s.name, fluxInterval)
}

func (f fluxTool) follow(ctx context.Context, s sample) error {
	return applyText(ctx, f.cluster, fmt.Sprintf(fluxSource, s.name, s.url), f.document(s))
}

func (f fluxTool) fetch(ctx context.Context, s sample, commit string, _ int) error {
	source := &metav1.PartialObjectMetadata{
		TypeMeta: metav1.TypeMeta{APIVersion: "source.toolkit.fluxcd.io/v1", Kind: "GitRepository"}, ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: s.name},
	}
	return annotate(ctx, f.cluster, source, "reconcile.fluxcd.io/requestedAt", commit)
}

// fluxStatus holds the status fields of a Kustomization or HelmRelease that identify the applied commit.
type fluxStatus struct {
	Status struct {
		Conditions          []metav1.Condition `json:"conditions"`
		LastAppliedRevision string             `json:"lastAppliedRevision"`
		History             []struct {
			ChartVersion string `json:"chartVersion"`
		} `json:"history"`
	} `json:"status"`
}

func (f fluxTool) awaitHealthy(ctx context.Context, s sample, commit string) error {
	var kind metav1.TypeMeta
	if err := yaml.Unmarshal([]byte(f.document(s)), &kind); err != nil {
		return err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersionKind())
	return awaitAll(ctx, f.cluster, list, namespace, func(event watch.Event) bool {
		var decoded fluxStatus
		object, ok := event.Object.(*unstructured.Unstructured)
		if !ok || runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &decoded) != nil {
			return false
		}
		applied := decoded.Status.LastAppliedRevision
		if s.isChart && len(decoded.Status.History) > 0 {
			applied = decoded.Status.History[0].ChartVersion
		}
		return strings.Contains(applied, commit[:12]) && meta.IsStatusConditionTrue(decoded.Status.Conditions, condition.Ready)
	})
}

// wheelwrightTool delivers commits with Spaces.
type wheelwrightTool struct{ *bench }

func newFollower(s sample) *changev1alpha1.Space {
	return &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: s.name}, Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "samples", Name: s.name},
		Git:     &changev1alpha1.GitSource{Repo: s.url, Directory: "app", Poll: &metav1.Duration{Duration: time.Hour}},
	}}
}

func (w wheelwrightTool) follow(ctx context.Context, s sample) error {
	err := w.hubClient.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "samples"}})
	if client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	space := newFollower(s)
	space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{w.spoke}}
	return w.hubClient.Create(ctx, space)
}

func (w wheelwrightTool) fetch(ctx context.Context, s sample, commit string, _ int) error {
	return annotate(ctx, w.hubClient, newFollower(s), changev1alpha1.FetchAnnotation, commit)
}

func (w wheelwrightTool) awaitHealthy(ctx context.Context, s sample, commit string) error {
	return awaitAll(ctx, w.hubClient, &changev1alpha1.SpaceList{}, namespace, func(event watch.Event) bool {
		space, ok := event.Object.(*changev1alpha1.Space)
		if !ok || space.Status.Git == nil || space.Status.Release == nil {
			return false
		}
		status := space.Status
		return status.Git.Commit == commit && status.Release.PackageRevision == status.Git.PackageRevision &&
			meta.IsStatusConditionTrue(status.Conditions, condition.Ready)
	})
}

// promote returns the median milliseconds from the trigger until a commit is healthy in the last of three stages, each with a gate on health.
func (c *comparedTools) promote(ctx context.Context) (_ float64, err error) {
	base := sample{name: "staged"}
	if base.url, err = c.git.Create(ctx, base.name); err != nil {
		return 0, err
	}
	space, healthy := newFollower(base), []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteHealthy}
	space.Spec.Workflow = &changev1alpha1.SpaceWorkflow{Final: changev1alpha1.WorkflowFinal{Prerequisites: healthy}}
	space.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: c.user}
	space.Spec.EnforceWorkflow = ptr.To(true)
	for _, stage := range monorepoStages {
		space.Spec.Workflow.Stages = append(space.Spec.Workflow.Stages, changev1alpha1.WorkflowStage{
			Name: stage, Path: stage, Prerequisites: healthy, Target: &changev1alpha1.StageTarget{Clusters: []string{c.spoke}},
		})
	}
	var took []time.Duration
	for version := 1; version <= 1+sampleCommits; version++ {
		files := map[string]string{}
		for _, stage := range monorepoStages {
			for name, text := range (sample{name: stage}).files(version) {
				files[strings.Replace(name, "app/", "app/"+stage+"/", 1)] = text
			}
		}
		commit, err := c.git.Commit(ctx, base.name, sampleImage(version), files)
		if err != nil {
			return 0, err
		}
		start := time.Now()
		if version == 1 {
			err = c.hubClient.Create(ctx, space)
		} else {
			err = wheelwrightTool{c.bench}.fetch(ctx, base, commit, version)
		}
		if err != nil {
			return 0, err
		}
		err = awaitAll(ctx, c.hubClient, &changev1alpha1.ChangeOrderList{}, namespace, func(event watch.Event) bool {
			order, ok := event.Object.(*changev1alpha1.ChangeOrder)
			return ok && order.Name == fmt.Sprint(base.name, "-", version) && order.Status.Phase == changev1alpha1.PhaseComplete
		})
		took = append(took, time.Since(start))
		if err := errors.Join(err, c.checkDelivered(ctx, sample{name: "prod"}, version), c.settle(ctx)); err != nil {
			return 0, err
		}
	}
	return percentile(took[1:], 50), nil
}
