package vald

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/class"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

const (
	// onlyObject is the rollout name of each cluster's single object.
	onlyObject = "vald"
	// strategyAnnotation holds the rollout strategy of a ValdOperatorRelease.
	strategyAnnotation = "rollout.wheelwright.dev/strategy"
)

// plan holds the desired and observed state of a ValdOperatorRelease.
type plan struct {
	*buildCache
	vor      *valdv1.ValdOperatorRelease
	config   *Config
	fleet    rollout.Fleet
	running  map[string]Running
	strategy clusterv1alpha1.RolloutStrategy
}

// clusterResult is the result of a reconcile for one cluster.
type clusterResult struct {
	Standing
	// warnings apply only to this cluster.
	warnings []string
	// deadline is the progress deadline, or zero if the release is not progressing.
	deadline time.Time
	// scaleDown describes the reduction in agents, if this reconcile delivered one.
	scaleDown string
}

// roll delivers the releases as far as the strategy allows, and reads their feedback. A write failure on one cluster
// does not block the others.
func (r *Reconciler) roll(ctx context.Context, p plan, works rollout.Works) ([]clusterResult, rollout.Progress, error) {
	results, prepared := p.prepareAll()
	wanted := rollout.Plan{Owner: ownerOf(p.vor), Revision: strconv.FormatInt(p.vor.Generation, 10), Strategy: p.strategy, Fleet: p.fleet,
		Paused: p.isPaused(), LastStatus: lastStatus(&p.vor.Status)}
	indexes := map[string]int{}
	for i, entry := range prepared {
		if entry.Content != nil {
			cluster := p.built.Releases[i].Cluster
			indexes[cluster] = i
			wanted.Members = append(wanted.Members, rollout.Member{Cluster: cluster, Objects: []rollout.Object{{
				Name: onlyObject, Content: entry.Content, Annotations: annotationsOf(entry.release, p.capability[cluster], p.vor.Generation),
			}}})
		}
	}
	progress, err := r.engine.Roll(ctx, wanted, works)
	for _, status := range progress.Standings {
		i := indexes[status.Cluster]
		results[i].Result, results[i].deadline = resultOf(status, p.vor.Namespace), status.Reading.Deadline
		running, isRunning := p.running[status.Cluster]
		if agents := agentsOf(prepared[i].release); status.Written && isRunning && agents < running.agents {
			results[i].scaleDown = fmt.Sprintf("from %d to %d", running.agents, agents)
		}
	}
	return results, progress, err
}

func (p plan) isPaused() bool { return p.vor.Annotations[valdv1.PausedAnnotation] == "true" }

// strategyOf reads the rollout strategy from an annotation, because Vald's API has no field for it.
func strategyOf(vor *valdv1.ValdOperatorRelease) (clusterv1alpha1.RolloutStrategy, error) {
	strategy := clusterv1alpha1.RolloutStrategy{}
	if err := yaml.UnmarshalStrict([]byte(vor.Annotations[strategyAnnotation]), &strategy); err != nil {
		return strategy, fmt.Errorf("the annotation %s must be a RolloutStrategy of Open Cluster Management: %w", strategyAnnotation, err)
	}
	if err := rollout.Validate(strategy); err != nil {
		return strategy, fmt.Errorf("the annotation %s has the %w", strategyAnnotation, err)
	}
	return strategy, nil
}

// prepareAll prepares the content for each writable cluster, and a result for each of the others.
func (p plan) prepareAll() ([]clusterResult, []content) {
	results, prepared := make([]clusterResult, len(p.built.Releases)), make([]content, len(p.built.Releases))
	first := map[string]int{}
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, release := range p.built.Releases {
		if other, duplicate := first[release.Cluster]; duplicate {
			results[i].Standing = Standing{release.Cluster, Failed(fmt.Errorf("it already gets %s, and a namespace of a cluster can have only one Vald",
				p.built.Releases[other].Object.GetName()))}
			continue
		}
		first[release.Cluster] = i
		group.Go(func() error {
			results[i], prepared[i] = p.prepareOne(i)
			results[i].Cluster = release.Cluster
			return nil
		})
	}
	_ = group.Wait() // no function fails
	return results, prepared
}

func (p plan) prepareOne(index int) (clusterResult, content) {
	release := p.built.Releases[index]
	switch {
	case !p.fleet.Joined(release.Cluster):
		return newClusterResult(Pending("there is no ManagedCluster of that name yet")), content{}
	case !p.fleet.Reaches(release.Cluster):
		return newClusterResult(Failed(fmt.Errorf("it is not in a ManagedClusterSet that is bound to namespace %s: create a ManagedClusterSetBinding for its set",
			p.vor.Namespace))), content{}
	case release.Waits != "":
		return newClusterResult(Pending(release.Waits)), content{}
	}
	running, isRunning := p.running[release.Cluster]
	existing := &running
	if !isRunning {
		existing = nil
	}
	prepared, err := p.prepare(index, existing)
	if err != nil {
		return newClusterResult(Failed(err)), content{}
	}
	if !isRunning {
		return clusterResult{}, prepared
	}
	return clusterResult{warnings: p.runningWarnings(prepared, release)}, prepared
}

// runningWarnings reports how a running release deviates from the spec or its nodes.
func (p plan) runningWarnings(prepared content, release Release) []string {
	var messages []string
	if kept, wanted := prepared.release.Object.GetName(), release.Object.GetName(); kept != wanted {
		messages = append(messages, fmt.Sprintf("the ValdRelease on cluster %q keeps its original name %s, although the spec requests %s",
			release.Cluster, kept, wanted))
	}
	if kept, wanted := volumeOf(prepared.release), volumeOf(release); kept != wanted {
		messages = append(messages, fmt.Sprintf("running agents keep their original volumes, %s, although the spec requests %s", kept, wanted))
	}
	if lost := lostPools(prepared.release, p.config, claimOf(p.fleet.Clusters[release.Cluster])); lost != "" {
		messages = append(messages, lost)
	}
	return messages
}

func newClusterResult(result Result) clusterResult {
	return clusterResult{Standing: Standing{Result: result}}
}

// resultOf maps feedback to a phase result.
func resultOf(status rollout.ObjectStatus, namespace string) Result {
	feedback := status.Reading
	switch reasonClass := class.Of(feedback.Reason); {
	case reasonClass == class.Healthy:
		return Succeeded("")
	case reasonClass == class.Conflict:
		return Failed(fmt.Errorf("namespace %s there already has the Vald of %s, and can have only one: delete one of the two, or move it to another namespace",
			namespace, status.ClaimedBy))
	case reasonClass.SkipsCluster():
		return Pending(feedback.Message)
	case reasonClass.NeedsAttention():
		return Failed(errors.New(feedback.Message))
	case feedback.Reason == dispatch.ReasonNotProcessed:
		return Progressing(fmt.Sprintf("no feedback yet: check that a Vald operator on the cluster watches namespace %s", namespace))
	}
	return Progressing(feedback.Message)
}

// remove withdraws Vald from clusters that are no longer in the spec.
func (r *Reconciler) remove(ctx context.Context, p plan, works rollout.Works, selected sets.Set[string], members []rollout.Member) (rollout.Left, error) {
	// A namespace of a cluster has one work for Vald, whatever the name of the ValdRelease.
	workNames := map[string]string{dispatch.WorkName("ValdRelease", p.vor.Namespace, p.vor.Namespace): onlyObject}
	wanted := map[string]map[string]string{}
	for cluster := range selected {
		wanted[cluster] = workNames
	}
	return r.engine.Remove(ctx, rollout.Removal{
		Owner: p.vor.UID, Works: works, Wanted: wanted, Fleet: p.fleet,
		Policy:    rollout.Policy{Strategy: p.strategy, Members: members, Held: rollout.HeldBy(p.isPaused(), p.vor.Annotations)},
		IsCurrent: func(ctx context.Context) (bool, error) { return r.writer.IsCurrent(ctx, r.hubReader, p.vor) },
		SelectLive: func(ctx context.Context) (rollout.Fleet, sets.Set[string], error) {
			fleet, err := rollout.ReadFleet(ctx, r.hubReader, p.vor.Namespace)
			return fleet, selected, err
		},
	})
}

func ownerOf(vor *valdv1.ValdOperatorRelease) dispatch.Owner {
	return dispatch.Owner{Kind: ownerKind, Namespace: vor.Namespace, Name: vor.Name, UID: vor.UID}
}
