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
	// onlyObject is what the one object of each cluster is called in a rollout.
	onlyObject = "vald"
	// strategyAnnotation of a ValdOperatorRelease says in which order clusters get a change.
	strategyAnnotation = "rollout.wheelwright.dev/strategy"
)

// plan is what a ValdOperatorRelease wants on its clusters, and what is there.
type plan struct {
	*remembered
	vor      *valdv1.ValdOperatorRelease
	config   *Config
	fleet    rollout.Fleet
	running  map[string]Running
	strategy clusterv1alpha1.RolloutStrategy
}

// outcome is how one cluster stands after a look at it.
type outcome struct {
	Standing
	// warnings are about this cluster alone.
	warnings []string
	// deadline is when a release that is on its way counts as failed; zero for all others.
	deadline time.Time
	// fewer agents run than before, where this look has made it so.
	fewer string
}

// roll brings all releases to their clusters, as far as the rollout strategy allows, and reads how they stand. A cluster that cannot be
// written does not hold up the others.
func (r *Reconciler) roll(ctx context.Context, p plan, works rollout.Works) ([]outcome, rollout.Progress, error) {
	found, made := p.prepareAll()
	wanted := rollout.Plan{Owner: ownerOf(p.vor), Revision: strconv.FormatInt(p.vor.Generation, 10), Strategy: p.strategy, Fleet: p.fleet,
		Paused: p.isPaused(), LastStatus: lastStatus(&p.vor.Status)}
	indexes := map[string]int{}
	for i, one := range made {
		if one.Content != nil {
			cluster := p.built.Releases[i].Cluster
			indexes[cluster] = i
			wanted.Members = append(wanted.Members, rollout.Member{Cluster: cluster, Objects: []rollout.Object{{
				Name: onlyObject, Content: one.Content, Annotations: annotationsOf(one.release, p.capability[cluster], p.vor.Generation),
			}}})
		}
	}
	progress, err := r.engine.Roll(ctx, wanted, works)
	for _, standing := range progress.Standings {
		i := indexes[standing.Cluster]
		found[i].Result, found[i].deadline = resultOf(standing, p.vor.Namespace), standing.Reading.Deadline
		running, runs := p.running[standing.Cluster]
		if agents := agentsOf(made[i].release); standing.Written && runs && agents < running.agents {
			found[i].fewer = fmt.Sprintf("from %d to %d", running.agents, agents)
		}
	}
	return found, progress, err
}

func (p plan) isPaused() bool { return p.vor.Annotations[valdv1.PausedAnnotation] == "true" }

// strategyOf reads the rollout strategy from the annotation, since the kind is Vald's and has no place for it.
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

// prepareAll makes the content for each cluster that may be written, and says how all others stand.
func (p plan) prepareAll() ([]outcome, []content) {
	found, made := make([]outcome, len(p.built.Releases)), make([]content, len(p.built.Releases))
	first := map[string]int{}
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, release := range p.built.Releases {
		if other, twice := first[release.Cluster]; twice {
			found[i].Standing = Standing{release.Cluster, Failed(fmt.Errorf("it already gets %s, and a namespace of a cluster can have only one Vald",
				p.built.Releases[other].Object.GetName()))}
			continue
		}
		first[release.Cluster] = i
		group.Go(func() error {
			found[i], made[i] = p.prepareOne(i)
			found[i].Cluster = release.Cluster
			return nil
		})
	}
	_ = group.Wait() // no function fails
	return found, made
}

func (p plan) prepareOne(index int) (outcome, content) {
	release := p.built.Releases[index]
	switch {
	case !p.fleet.Joined(release.Cluster):
		return standing(Pending("there is no ManagedCluster of that name yet")), content{}
	case !p.fleet.Reaches(release.Cluster):
		return standing(Failed(fmt.Errorf("it is not in a ManagedClusterSet that is bound to namespace %s: create a ManagedClusterSetBinding for its set",
			p.vor.Namespace))), content{}
	case release.Waits != "":
		return standing(Pending(release.Waits)), content{}
	}
	running, runs := p.running[release.Cluster]
	before := &running
	if !runs {
		before = nil
	}
	made, err := p.prepare(index, before)
	if err != nil {
		return standing(Failed(err)), content{}
	}
	if !runs {
		return outcome{}, made
	}
	return outcome{warnings: p.concerns(made, release)}, made
}

// concerns are about a Vald that runs, and is not as the spec or its nodes would have it.
func (p plan) concerns(made content, release Release) []string {
	var concerns []string
	if kept, wanted := made.release.Object.GetName(), release.Object.GetName(); kept != wanted {
		concerns = append(concerns, fmt.Sprintf("the ValdRelease on cluster %q keeps its original name %s, although the spec gives %s",
			release.Cluster, kept, wanted))
	}
	if kept, wanted := volumeOf(made.release), volumeOf(release); kept != wanted {
		concerns = append(concerns, fmt.Sprintf("running agents keep their original volumes, %s, although the spec gives %s", kept, wanted))
	}
	if lost := lostPools(made.release, p.config, claimOf(p.fleet.Clusters[release.Cluster])); lost != "" {
		concerns = append(concerns, lost)
	}
	return concerns
}

func standing(result Result) outcome { return outcome{Standing: Standing{Result: result}} }

// resultOf is what a reading means for a phase.
func resultOf(standing rollout.Standing, namespace string) Result {
	reading := standing.Reading
	switch of := class.Of(reading.Reason); {
	case of == class.Healthy:
		return Succeeded("")
	case of == class.Conflict:
		return Failed(fmt.Errorf("namespace %s there already has the Vald of %s, and can have only one: delete one of the two, or move it to another namespace",
			namespace, standing.ClaimedBy))
	case of.SkipsCluster():
		return Pending(reading.Message)
	case of.NeedsAttention():
		return Failed(errors.New(reading.Message))
	case reading.Reason == dispatch.ReasonNotProcessed:
		return Progressing(fmt.Sprintf("no feedback yet: check that a Vald operator on the cluster watches namespace %s", namespace))
	}
	return Progressing(reading.Message)
}

// remove takes Vald away from clusters that are not in the spec any more.
func (r *Reconciler) remove(ctx context.Context, p plan, works rollout.Works, selected sets.Set[string], members []rollout.Member) (rollout.Left, error) {
	// A namespace of a cluster has one work for Vald, whatever the name of the ValdRelease.
	there := map[string]string{dispatch.WorkName("ValdRelease", p.vor.Namespace, p.vor.Namespace): onlyObject}
	wanted := map[string]map[string]string{}
	for cluster := range selected {
		wanted[cluster] = there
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
