package preview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// edit is a change to an Application. current is nil for a creation, and next for a removal.
type edit struct{ current, next *corev1alpha1.Application }

// cluster is a cluster that edits affect.
type cluster struct {
	*clusterv1.ManagedCluster
	before, after map[string]*instance
	// stays is set if any of the Applications selects it, or keeps it.
	stays   bool
	waiting []string
	// unknown describes the Components that are not compared.
	unknown []string
}

type clusters map[string]*cluster

func (c clusters) getOrAdd(joined *clusterv1.ManagedCluster) *cluster {
	if c[joined.Name] == nil {
		c[joined.Name] = &cluster{ManagedCluster: joined, before: map[string]*instance{}, after: map[string]*instance{}}
	}
	return c[joined.Name]
}

// diffEdits adds the diff of Applications that change together. Origin has the stage and the Space of the groups.
func (r *run) diffEdits(ctx context.Context, edits []edit, origin Group) error {
	affected := clusters{}
	for _, e := range edits {
		if err := r.addEdit(ctx, affected, e); err != nil {
			return err
		}
	}
	if r.live != nil {
		return r.diffLive(ctx, affected, origin)
	}
	type task struct {
		pairs []pair
		info  clusterInfo
		group Group
	}
	tasks := map[string]*task{}
	for name, target := range affected {
		next := &task{pairsOf(target.before, target.after), clusterInfo{version: cmp.Or(target.Status.Version.Kubernetes, agentrender.DefaultVersion)}, origin}
		next.group.Leaving, next.group.Unavailable, next.group.Waiting = !target.stays, !rollout.IsAvailable(target.ManagedCluster), sorted(target.waiting)
		next.group.Unknown = sorted(target.unknown)
		var ids strings.Builder
		for _, p := range next.pairs {
			ids.WriteString(p.before.key() + ">" + p.after.key() + " ")
			if p.changes() && p.readsCluster() {
				next.info.name = name
			}
		}
		key := fmt.Sprint(ids.String(), next.info, next.group.Leaving, next.group.Unavailable, next.group.Waiting, next.group.Unknown)
		tasks[key] = cmp.Or(tasks[key], next)
		tasks[key].group.Clusters = append(tasks[key].group.Clusters, name)
	}
	distinct := slices.Collect(maps.Values(tasks))
	if err := inParallel(ctx, len(distinct), func(i int) {
		group := &distinct[i].group
		effect := r.effectOf(ctx, distinct[i].pairs, distinct[i].info)
		effect.Unknown = append(effect.Unknown, group.Unknown...)
		group.Effect = effect
	}); err != nil {
		return err
	}
	for _, t := range distinct {
		r.report.add(t.group)
	}
	return nil
}

// inParallel returns a panic as an error, because its caller cannot recover from one in another goroutine.
func inParallel(ctx context.Context, count int, do func(int)) error {
	failures := make([]error, count)
	workqueue.ParallelizeUntil(ctx, runtime.GOMAXPROCS(0), count, func(i int) {
		defer func() {
			if cause := recover(); cause != nil {
				failures[i] = fmt.Errorf("internal error while comparing objects: %v", cause)
			}
		}()
		do(i)
	})
	return cmp.Or(failures...)
}

// addEdit adds the current and proposed Components of an Application to its clusters.
func (r *run) addEdit(ctx context.Context, affected clusters, e edit) error {
	delivered, err := r.readDelivered(ctx, e.current)
	if err != nil {
		return err
	}
	app := cmp.Or(e.next, e.current)
	planned := &application.Planned{}
	if app.Spec.Retirement != nil { // it leaves all clusters, whatever else its spec says
		e.next = nil
	}
	if e.next == nil {
		planned.Fleet, err = rollout.ReadFleet(ctx, r.hub, app.Namespace)
	} else {
		app = withHubDefaults(e, delivered.newest)
		planned, err = application.DryRun(ctx, r.hub, r.evaluator, app)
	}
	if err != nil {
		return fmt.Errorf("previewing Application %s: %w", app.Name, err)
	}
	if planned.Refused != "" {
		r.report.Errors = append(r.report.Errors, fmt.Sprintf("Application %s: %s", app.Name, planned.Refused))
		return nil
	}
	if e.next != nil && app.Spec.Paused {
		r.report.notef("Application %s is paused: its clusters change when it is resumed", app.Name)
	}
	if planned.NoClusters != "" {
		r.report.notef("Application %s: %s", app.Name, planned.NoClusters)
	}
	selected := map[string]bool{}
	for _, member := range planned.Members {
		selected[member.Cluster] = true
		if err := r.addMember(ctx, affected.getOrAdd(planned.Fleet.Clusters[member.Cluster]), member, app, delivered); err != nil {
			return err
		}
	}
	for name, components := range delivered.clusters {
		if !planned.Fleet.Joined(name) {
			continue
		}
		target := affected.getOrAdd(planned.Fleet.Clusters[name])
		maps.Copy(target.before, components)
		for work, component := range delivered.unknown[name] {
			delete(target.after, work)
			target.unknown = append(target.unknown, fmt.Sprintf(
				"component %s is not compared: no stored revision has its delivered content, which is only in ManifestWorks that you may not read", component))
		}
		if !selected[name] && (planned.NoClusters != "" || e.next != nil && !planned.Fleet.Reaches(name)) {
			maps.Copy(target.after, components)
			target.stays, target.waiting = true, append(target.waiting, fmt.Sprintf("Application %s is kept, because it selects no cluster or cannot reach this one", app.Name))
		}
	}
	return nil
}

// withHubDefaults applies the defaults from the hub's flags to the next spec. They can only be inferred from a
// delivered Component.
func withHubDefaults(e edit, delivered *instance) *corev1alpha1.Application {
	app := e.next.DeepCopy()
	if delivered == nil {
		return app
	}
	if e.current.Spec.ServiceAccountName == "" {
		app.Spec.ServiceAccountName = cmp.Or(app.Spec.ServiceAccountName, delivered.Spec.ServiceAccountName)
	}
	if e.current.Spec.DeletionProtection == nil {
		app.Spec.DeletionProtection = cmp.Or(app.Spec.DeletionProtection, &delivered.Spec.DeletionProtection)
	}
	return app
}

func (r *run) addMember(ctx context.Context, target *cluster, member rollout.Member, app *corev1alpha1.Application, delivered *deliveredState) error {
	target.stays = true
	if member.Blocked != nil {
		maps.Copy(target.after, delivered.clusters[target.Name])
		target.waiting = append(target.waiting, member.Blocked.Message)
		return nil
	}
	if delivered.clusters[target.Name] == nil {
		if err := r.checkAddon(ctx, target.Name); err != nil {
			target.waiting = append(target.waiting, err.Error())
		}
	}
	for _, object := range member.Objects {
		component, err := delivered.instanceOf(object.Content, app)
		if err != nil {
			return err
		}
		target.after[object.Content.WorkName()] = component
		if err := (dispatch.Delivery{Cluster: target.Name, Content: object.Content}).CheckCapabilities(target.ManagedCluster); err != nil {
			target.waiting = append(target.waiting, err.Error())
		}
	}
	return nil
}

// checkAddon returns an error if a cluster cannot accept deliveries yet. The check is skipped if the user may not list
// addons.
func (r *run) checkAddon(ctx context.Context, name string) error {
	addons := &addonv1alpha1.ManagedClusterAddOnList{}
	if err := r.hub.List(ctx, addons, client.UnsafeDisableDeepCopy); err != nil {
		if apierrors.IsForbidden(err) {
			r.report.notef("you may not list ManagedClusterAddOns, so it is unknown whether new clusters have an agent")
		}
		return nil
	}
	for i := range addons.Items {
		if addon := &addons.Items[i]; addon.Namespace == name && addon.Name == dispatch.AddonName {
			return dispatch.CheckOpen(name, addon)
		}
	}
	return dispatch.CheckOpen(name, nil)
}
