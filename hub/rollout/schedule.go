package rollout

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
)

// schedule is a strategy applied to a list of members, with OCM's semantics. Each wave starts when the previous one is done.
type schedule struct {
	waves []wave
	// soak is the strategy's minSuccessTime.
	soak time.Duration
}

// wave is a part of the members, of which a limited number can be in progress at a time.
type wave struct {
	// members are indexes, in the order in which they start.
	members                     []int
	maxConcurrency, maxFailures int
}

// decision is what a schedule allows now.
type decision struct {
	// next are the clusters that can start.
	next []string
	// stopped is set if more clusters have failed than maxFailures allows.
	stopped bool
	// soaked is when the next minSuccessTime ends, or zero.
	soaked time.Time
}

func newSchedule(strategy clusterv1alpha1.RolloutStrategy, members []Member) schedule {
	config, rest := configOf(strategy), indexesOf(members)
	s := schedule{soak: config.MinSuccessTime.Duration}
	switch strategy.Type {
	case clusterv1alpha1.Progressive:
		var maxConcurrency intstr.IntOrString
		if strategy.Progressive != nil {
			maxConcurrency = strategy.Progressive.MaxConcurrency
			s.waves, rest = mandatory(members, strategy.Progressive.MandatoryDecisionGroups.MandatoryDecisionGroups)
		}
		s.waves = append(s.waves, wave{rest, Portion(&maxConcurrency, len(rest), len(rest)), Portion(&config.MaxFailures, len(members), 0)})
	case clusterv1alpha1.ProgressivePerGroup:
		if strategy.ProgressivePerGroup != nil {
			s.waves, rest = mandatory(members, strategy.ProgressivePerGroup.MandatoryDecisionGroups.MandatoryDecisionGroups)
		}
		for _, group := range byGroup(members, rest) {
			s.waves = append(s.waves, wave{group, len(group), Portion(&config.MaxFailures, len(group), 0)})
		}
	default:
		return schedule{waves: []wave{{rest, len(rest), len(rest)}}}
	}
	return s
}

// mandatory returns a wave for each mandatory group, and the remaining members. These waves tolerate no failures.
func mandatory(members []Member, groups []clusterv1alpha1.MandatoryDecisionGroup) (waves []wave, rest []int) {
	rest = indexesOf(members)
	for _, named := range groups {
		var matched, others []int
		for _, i := range rest {
			if group := members[i].Group; named.GroupName != "" && group.Name == named.GroupName || named.GroupName == "" && group.Index == named.GroupIndex {
				matched = append(matched, i)
			} else {
				others = append(others, i)
			}
		}
		for _, group := range byGroup(members, matched) { // several groups may share a name
			waves = append(waves, wave{members: group, maxConcurrency: len(group)})
		}
		rest = others
	}
	return waves, rest
}

func indexesOf(members []Member) []int {
	indexes := make([]int, len(members))
	for i := range indexes {
		indexes[i] = i
	}
	return indexes
}

// byGroup splits indexes of members by decision group, in the order of the groups.
func byGroup(members []Member, indexes []int) [][]int {
	groups := map[int32][]int{}
	for _, i := range indexes {
		groups[members[i].Group.Index] = append(groups[members[i].Group.Index], i)
	}
	sorted := make([][]int, 0, len(groups))
	for _, index := range slices.Sorted(maps.Keys(groups)) {
		sorted = append(sorted, groups[index])
	}
	return sorted
}

// decide evaluates a strategy without reusing a schedule.
func decide(strategy clusterv1alpha1.RolloutStrategy, members []Member, now time.Time) decision {
	return newSchedule(strategy, members).decide(members, now)
}

// decide returns the decision of the first unfinished wave. members must be the list passed to newSchedule, with
// current phases.
func (s schedule) decide(members []Member, now time.Time) decision {
	for _, w := range s.waves {
		if decided, done := w.decide(members, s.soak, now); !done {
			return decided
		}
	}
	return decision{}
}

// decide fills the free slots of the wave. It is done when no member is waiting or in progress.
func (w wave) decide(members []Member, soak time.Duration, now time.Time) (decided decision, done bool) {
	busy, failed, interrupted, waiting := 0, 0, 0, 0
	for _, i := range w.members {
		switch member := &members[i]; member.Phase {
		case Waiting:
			waiting++
		case Progressing:
			busy++
			if member.Interrupted {
				interrupted++
			}
		case Failed:
			failed++
		case Succeeded:
			if soak == 0 {
				continue
			}
			if until := member.Since.Add(soak); now.Before(until) {
				busy++
				decided.soaked = Earlier(decided.soaked, until)
			}
		}
	}
	// A gap may turn out to be a failure, so no cluster starts if that would stop the rollout.
	if decided.stopped = failed > w.maxFailures; failed+interrupted > w.maxFailures {
		return decided, false
	}
	for n, free := 0, min(waiting, w.maxConcurrency-busy); len(decided.next) < free; n++ {
		if member := &members[w.members[n]]; member.Phase == Waiting {
			decided.next = append(decided.next, member.Cluster)
		}
	}
	return decided, busy == 0 && waiting == 0
}

// TooManyFailures reports whether more members have failed than the strategy's maxFailures. Unlike Progress.Stopped, it is also true if no
// cluster is waiting, and for the type All.
func TooManyFailures(strategy clusterv1alpha1.RolloutStrategy, members []Member) bool {
	waves := newSchedule(strategy, members).waves
	if config := configOf(strategy); isAllAtOnce(strategy) {
		waves[0].maxFailures = Portion(&config.MaxFailures, len(members), 0)
	}
	return slices.ContainsFunc(waves, func(w wave) bool {
		decided, _ := w.decide(members, 0, time.Time{})
		return decided.stopped
	})
}
