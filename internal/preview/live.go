package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Live is a cluster whose objects a change is compared with.
type Live struct {
	// Cluster is the name of its ManagedCluster.
	Cluster string
	// Client is used only for reads and dry runs.
	Client client.Client
}

// CompareWith makes all diffs compare with the objects on one cluster, instead of with what the hub has delivered. It must be called
// before the first diff.
func (d *Differ) CompareWith(cluster Live) { d.live = &cluster }

// Current compares what the Spaces and Applications of a namespace deliver with the cluster of CompareWith. For a Space, that is its
// newest published revision, even if it is paused. An empty namespace stands for all.
func (d *Differ) Current(ctx context.Context, hubClient client.Client, namespace string) (*Report, error) {
	r := d.begin(hubClient)
	spaces, revisions, apps := &changev1alpha1.SpaceList{}, &packagev1alpha1.PackageRevisionList{}, &corev1alpha1.ApplicationList{}
	for _, list := range []client.ObjectList{spaces, revisions, apps} {
		if err := r.hub.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return r.finish(ctx, fmt.Errorf("listing what the hub delivers: %w", err))
		}
	}
	listed := map[string]bool{}
	for i := range spaces.Items {
		space := &spaces.Items[i]
		if listed[client.ObjectKeyFromObject(space).String()] = true; space.Spec.Target == nil || space.TargetsHub() {
			continue
		}
		newest := newestPublished(space, revisions.Items)
		if newest == nil {
			r.report.Unknown = append(r.report.Unknown, fmt.Sprintf("Space %s/%s has no published revision", space.Namespace, space.Name))
		} else if err := r.diffContents(ctx, space, newest.Status.Resources, ""); err != nil {
			return r.finish(ctx, err)
		}
	}
	var edits []edit
	for i := range apps.Items {
		if app := &apps.Items[i]; !listed[spaceOf(app)] {
			edits = append(edits, edit{current: app, next: app})
		}
	}
	return r.finish(ctx, r.diffEdits(ctx, edits, Group{}))
}

func newestPublished(space *changev1alpha1.Space, revisions []packagev1alpha1.PackageRevision) (newest *packagev1alpha1.PackageRevision) {
	for i := range revisions {
		revision := &revisions[i]
		pkg := changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}
		if revision.Namespace == space.Namespace && pkg == space.Spec.Package && packagerevision.IsPublished(revision) &&
			(newest == nil || revision.Status.Revision > newest.Status.Revision) {
			newest = revision
		}
	}
	return newest
}

// finishLive completes a live report. It fails if nothing targets the cluster, so that a wrong name does not look like
// an empty diff.
func (r *run) finishLive() error {
	if r.unchanged > 0 {
		r.report.notef("unchanged on the cluster: %s", condition.Count(r.unchanged, "object"))
	}
	if r.live == nil || len(r.report.Groups)+len(r.report.Errors)+len(r.report.Unknown)+len(r.report.Conflicts) > 0 {
		return nil
	}
	return fmt.Errorf("nothing that was compared targets cluster %s: check the namespace and the targets, or name the ManagedCluster with --cluster", r.live.Cluster)
}

// liveComparison collects the objects of all Components of the cluster.
type liveComparison struct {
	// before has only the objects of the Components that change.
	before, after map[string]*object
	// records are the latest revisions of the Helm releases that exist.
	records map[releaseKey]*record
	Effect
}

// diffLive completes diffEdits when comparing with a live cluster.
func (r *run) diffLive(ctx context.Context, affected clusters, group Group) error {
	target := affected[r.live.Cluster]
	if target == nil {
		return nil
	}
	c := &liveComparison{before: map[string]*object{}, after: map[string]*object{}, records: map[releaseKey]*record{}, Effect: Effect{Unknown: target.unknown}}
	info := clusterInfo{name: target.Name, version: cmp.Or(target.Status.Version.Kubernetes, agentrender.DefaultVersion)}
	for _, p := range pairsOf(target.before, target.after) {
		if err := r.addLivePair(ctx, c, p, info); err != nil {
			return err
		}
	}
	if err := r.compareLive(ctx, c); err != nil {
		return err
	}
	c.Errors, c.Unknown = sorted(c.Errors), sorted(c.Unknown)
	group.Clusters, group.Leaving, group.Waiting, group.Effect = []string{target.Name}, !target.stays, sorted(target.waiting), c.Effect
	r.report.add(group)
	return nil
}

// addLivePair adds the objects and steps of a Component, and of those nested in it.
func (r *run) addLivePair(ctx context.Context, c *liveComparison, p pair, info clusterInfo) error {
	before, after, name := &rendering{}, &rendering{}, "component "+cmp.Or(p.after, p.before).Name
	if p.after != nil {
		var err error
		if after, err = r.renderLive(ctx, c, p, info); err != nil {
			return err
		}
	}
	switch {
	case errors.Is(after.err, errUnknown):
		c.Unknown = append(c.Unknown, fmt.Sprintf("%s: %v", name, after.err))
		return nil
	case after.err != nil:
		c.Errors = append(c.Errors, fmt.Sprintf("%s: %v", name, after.err))
		return nil
	case !p.changes():
		before = after
	case p.before != nil:
		if before = r.render(ctx, subject{instance: p.before, clusterInfo: info, current: true}); before.err != nil {
			c.Unknown = append(c.Unknown, fmt.Sprintf("%s, as the cluster has it: %v", name, before.err))
		} else {
			maps.Copy(c.before, replaced(before, after, p.after == nil))
		}
	}
	if p.after == nil {
		c.Steps = append(c.Steps, before.removal...)
	} else if p.changes() || c.awaitsAdoption(p.after, after) {
		// Omit steps that deploy a chart: its hooks and objects already show their effect.
		c.Steps = append(c.Steps, slices.DeleteFunc(slices.Clone(after.steps), func(step Step) bool {
			return step.Type == helm.Install || step.Type == helm.Upgrade || !p.changes() && !strings.HasPrefix(step.Type, hookStep)
		})...)
	}
	for _, text := range after.unknown {
		c.Unknown = append(c.Unknown, name+": "+text)
	}
	maps.Copy(c.after, after.objects)
	for _, child := range pairsOf(before.children, after.children) {
		if err := r.addLivePair(ctx, c, child, info); err != nil {
			return err
		}
	}
	return nil
}

// renderLive renders a Component as an install or as an upgrade of its charts, depending on the records on the cluster.
func (r *run) renderLive(ctx context.Context, c *liveComparison, p pair, info clusterInfo) (*rendering, error) {
	subj := subject{instance: p.after, clusterInfo: info}
	if p.changes() {
		subj.former = p.before
	}
	rendered := r.render(ctx, subj)
	if rendered.err != nil || len(rendered.releases) == 0 {
		return rendered, nil
	}
	subj.history = withoutRecords
	for _, name := range slices.Sorted(maps.Keys(rendered.releases)) {
		found, err := r.findRecord(ctx, c, p.after, rendered, name)
		if err != nil {
			return nil, err
		}
		if found != nil {
			c.records[releaseKey{p.after.Namespace, name}], subj.history = found, withRecords
		}
	}
	return r.render(ctx, subj), nil
}

// awaitsAdoption reports whether a delivered Component has yet to deploy one of its releases.
func (c *liveComparison) awaitsAdoption(component *instance, rendered *rendering) bool {
	for name := range rendered.releases {
		if found := c.records[releaseKey{component.Namespace, name}]; found == nil || found.component == "" {
			return true
		}
	}
	return false
}
