package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var (
	monorepoApps   = rounds(50, 2)
	monorepoStages = []string{"dev", "staging", "prod"}
)

func monorepoApp(n int) string { return fmt.Sprintf("mono%02d", n) }

// monorepo is one repository that has applications with an overlay for each stage.
type monorepo struct {
	*bench
	server *gitserver.Server
	files  map[string]string
}

// commitCost is what the hub does for one commit. changed counts the objects on the hub of all applications but the first.
type commitCost struct {
	builds, changed float64
	writes          requests
}

// monorepoCommits measures commits that touch one application and none. The baseline is a commit that touches all of them.
func (b *bench) monorepoCommits(ctx context.Context) (_ []record, err error) {
	dir, err := os.MkdirTemp("", "wheelwright-git-")
	if err != nil {
		return nil, err
	}
	m := &monorepo{bench: b, files: map[string]string{}}
	if m.server, err = gitserver.Start(ctx, dir, "", ""); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	defer func() { err = errors.Join(err, m.server.Stop(), os.RemoveAll(dir)) }()
	if err := m.setUp(ctx); err != nil {
		return nil, err
	}
	all, err := m.commit(ctx, 2, monorepoApps)
	if err != nil {
		return nil, err
	}
	single, err := m.commit(ctx, 3, 1)
	if err != nil {
		return nil, err
	}
	none, err := m.commit(ctx, 4, 0)
	const baseline = "a commit that touches all 50"
	return []record{
		measured("monorepo-one-builds", single.builds, "builds").withBaseline(all.builds, baseline).atMost(1),
		measured("monorepo-one-other-objects-changed", single.changed, "objects").withBaseline(all.changed, baseline).atMost(0),
		measured("monorepo-one-writes", single.writes.sum(), "writes").withBaseline(all.writes.sum(), baseline).withNote(single.writes.String()),
		measured("monorepo-none-builds", none.builds, "builds").atMost(0),
		measured("monorepo-none-writes", none.writes.sum(), "writes").withNote(none.writes.String()).atMost(0),
	}, err
}

func (m *monorepo) setUp(ctx context.Context) error {
	url, err := m.server.Create(ctx, "monorepo")
	if err != nil {
		return err
	}
	for n := range monorepoApps {
		m.files[monorepoApp(n)+"/base/kustomization.yaml"] = "resources: [settings.yaml]"
		for _, stage := range monorepoStages {
			m.files[monorepoApp(n)+"/"+stage+"/kustomization.yaml"] = "resources: [../base]\nnameSuffix: -" + stage
		}
	}
	if err := m.push(ctx, 1, monorepoApps); err != nil {
		return err
	}
	if err := m.hubClient.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "monorepo"}}); err != nil {
		return err
	}
	healthy, enforced := []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteHealthy}, true
	workflow := &changev1alpha1.SpaceWorkflow{Final: changev1alpha1.WorkflowFinal{Prerequisites: healthy}}
	for _, stage := range monorepoStages {
		workflow.Stages = append(workflow.Stages, changev1alpha1.WorkflowStage{
			Name: stage, Path: stage, Prerequisites: healthy, Target: &changev1alpha1.StageTarget{Clusters: []string{m.spoke}},
		})
	}
	for n := range monorepoApps {
		err := m.hubClient.Create(ctx, &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: monorepoApp(n)}, Spec: changev1alpha1.SpaceSpec{
			Package:  changev1alpha1.SpacePackage{Repository: "monorepo", Name: monorepoApp(n)},
			Git:      &changev1alpha1.GitSource{Repo: url, Directory: monorepoApp(n), Poll: &metav1.Duration{Duration: followInterval}},
			Workflow: workflow.DeepCopy(), EnforceWorkflow: &enforced, AutomaticOrders: &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: m.user},
		}})
		if err != nil {
			return err
		}
	}
	return m.awaitIdle(ctx, 1, monorepoApps)
}

// push commits a version of the README, and of the first applications.
func (m *monorepo) push(ctx context.Context, version, applications int) error {
	m.files["README.md"] = fmt.Sprint("version ", version)
	for n := range applications {
		m.files[monorepoApp(n)+"/base/settings.yaml"] = fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {version: '%d'}}", monorepoApp(n), version)
	}
	_, err := m.server.Commit(ctx, "monorepo", m.files["README.md"], m.files)
	return err
}

// awaitIdle waits until the first applications have completed the order of a version, and the hub has written nothing for three polls.
func (m *monorepo) awaitIdle(ctx context.Context, version, applications int) error {
	complete := map[string]bool{}
	if applications > 0 {
		err := awaitAll(ctx, m.hubClient, &changev1alpha1.ChangeOrderList{}, namespace, func(event watch.Event) bool {
			order, ok := event.Object.(*changev1alpha1.ChangeOrder)
			if ok && order.Name == fmt.Sprint(order.Spec.Space, "-", version) && order.Status.Phase == changev1alpha1.PhaseComplete {
				complete[order.Name] = true
			}
			return len(complete) == applications
		})
		if err != nil {
			return err
		}
	}
	for last := -1.0; ; time.Sleep(time.Duration(rounds(3, 2)) * followInterval) {
		writes, err := served(ctx, m.fleet.Hub().Config, isWrite)
		if err != nil || writes.sum() == last {
			return err
		}
		last = writes.sum()
	}
}

func (m *monorepo) commit(ctx context.Context, version, applications int) (cost commitCost, err error) {
	before, err := m.observe(ctx)
	if err != nil {
		return cost, err
	}
	if err := m.push(ctx, version, applications); err != nil {
		return cost, err
	}
	if err := m.awaitIdle(ctx, version, applications); err != nil {
		return cost, err
	}
	after, err := m.observe(ctx)
	for version := range after.others {
		if !before.others[version] {
			cost.changed++
		}
	}
	cost.builds, cost.writes = after.builds-before.builds, after.writes.since(before.writes)
	return cost, err
}

type monorepoState struct {
	builds float64
	writes requests
	// others has the UID and resourceVersion of each object of all applications but the first.
	others map[string]bool
}

func (m *monorepo) observe(ctx context.Context) (state monorepoState, err error) {
	state.others = map[string]bool{}
	for _, kind := range []schema.GroupVersionKind{
		changev1alpha1.GroupVersion.WithKind("Space"), changev1alpha1.GroupVersion.WithKind("ChangeOrder"), changev1alpha1.GroupVersion.WithKind("ChangeRecord"),
		packagev1alpha1.GroupVersion.WithKind("PackageRevision"), packagev1alpha1.GroupVersion.WithKind("PackageRevisionResources"),
		corev1alpha1.GroupVersion.WithKind("Application"), workv1.GroupVersion.WithKind("ManifestWork"), {Version: "v1", Kind: "Event"},
	} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind)
		if err := m.hubClient.List(ctx, list); err != nil {
			return state, err
		}
		for _, object := range list.Items {
			if name := strings.ReplaceAll(object.Name, "monorepo", ""); strings.Contains(name, "mono") && !strings.Contains(name, monorepoApp(0)) {
				state.others[string(object.UID)+object.ResourceVersion] = true
			}
		}
	}
	for _, pod := range m.fleet.Pods("hub").Pods() {
		log, err := os.ReadFile(pod.LogFile)
		if err != nil {
			return state, err
		}
		for line := range strings.Lines(string(log)) {
			var entry struct{ Msg string }
			if json.Unmarshal([]byte(line), &entry) == nil && entry.Msg == "building commit" {
				state.builds++
			}
		}
	}
	state.writes, err = served(ctx, m.fleet.Hub().Config, isWrite)
	return state, err
}
