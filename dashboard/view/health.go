package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	"wheelwright.dev/wheelwright/internal/component/pairs"
	"wheelwright.dev/wheelwright/internal/overview"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Health is the displayed state of an object. Its value also names its color.
type Health string

// Health states, from worst to best.
const (
	Failed Health = "failed"
	// Blocked means that the newest change cannot be delivered until a user acts. The running revision may be healthy.
	Blocked     Health = "blocked"
	Paused      Health = "paused"
	Offline     Health = "offline"
	Progressing Health = "progressing"
	Waiting     Health = "waiting"
	Good        Health = "healthy"
	// Empty means that nothing is deployed.
	Empty Health = "empty"
)

var healths = []Health{Failed, Blocked, Paused, Offline, Progressing, Waiting, Good, Empty}

// Sign returns a symbol that conveys the health without color.
func (h Health) Sign() string {
	return map[Health]string{Failed: "✗", Blocked: "!", Paused: "‖", Offline: "?", Progressing: "◐", Waiting: "·", Good: "✓", Empty: ""}[h]
}

func healthOfState(s overview.State) Health {
	switch s {
	case overview.Failed:
		return Failed
	case overview.Blocked:
		return Blocked
	case overview.Paused:
		return Paused
	case overview.Offline:
		return Offline
	case overview.Waiting:
		return Waiting
	case overview.NoTarget:
		return Empty
	case overview.Healthy:
		return Good
	}
	return Progressing
}

// worse returns the more severe of two states.
func worse(a, b Health) Health {
	if slices.Index(healths, a) <= slices.Index(healths, b) {
		return a
	}
	return b
}

// Count is the number of items in one health state.
type Count struct {
	Health Health
	Number int
}

// count tallies items by health, and omits zero counts.
func count[T any](all []T, health func(T) Health) []Count {
	numbers := map[Health]int{}
	for _, item := range all {
		numbers[health(item)]++
	}
	var counts []Count
	for _, item := range healths {
		if numbers[item] > 0 {
			counts = append(counts, Count{item, numbers[item]})
		}
	}
	return counts
}

// Pair is a component, or another delivered object, on one cluster.
type Pair struct {
	// Owner names the owning hub object, and Path is its page.
	Owner, Path        string
	Component, Cluster string
	Health             Health
	Reason, Message    string
	Revision           string
	Since              time.Time
}

func healthOf(feedback corev1alpha1.ComponentReading) Health {
	switch reasonClass := class.Of(feedback.Reason); {
	case reasonClass == class.Waiting:
		return Waiting
	case reasonClass == class.Offline:
		return Offline
	case reasonClass.NeedsAttention(), feedback.CannotApply:
		return Failed
	}
	return Progressing
}

// newPair derives a Pair from a work alone.
func newPair(s *state.State, work *workv1.ManifestWork) Pair {
	healthy := meta.FindStatusCondition(work.Status.Conditions, state.Healthy)
	pair := deliveredPair(s, work.Namespace, healthy != nil && healthy.Status == metav1.ConditionTrue)
	if pair.Revision = dispatch.Revision(work); healthy != nil {
		pair.Since = healthy.LastTransitionTime.Time
	}
	return pair
}

func deliveredPair(s *state.State, cluster string, healthy bool) Pair {
	pair := Pair{Cluster: cluster, Health: Good}
	switch {
	case isUnreachable(s, cluster):
		pair.Health, pair.Reason, pair.Message = Offline, dispatch.ReasonClusterUnavailable, "the cluster is not available, so its last report may be outdated"
	case !healthy:
		pair.Health, pair.Reason = Progressing, condition.ReasonProgressing
	}
	return pair
}

// worksHidden reports whether the user may not read ManifestWorks. The result does not change while the hub is
// unreachable.
func worksHidden(s *state.State) bool {
	err := s.Works.Problem()
	return apierrors.IsForbidden(err) || err != nil && !s.Works.HasSynced()
}

// missingTimes and missingValds say what a user cannot see without ManifestWorks.
const (
	missingTimes = "The times in the column Since are only in ManifestWorks, which you may not read."
	missingValds = "What ValdOperatorReleases have delivered to each cluster is only in ManifestWorks, which you may not read."
)

// missingDeliveries names the deliveries that the pages of the fleet and of clusters lack, or is empty.
func missingDeliveries(s *state.State) string {
	if !worksHidden(s) {
		return ""
	}
	var notes []string
	for _, app := range s.Applications.All() {
		if note := missingPairs(app); note != "" {
			notes = append(notes, note)
		}
	}
	slices.Sort(notes)
	if len(notes) > 1 {
		notes = []string{notes[0], fmt.Sprintf("So are those of %s.", condition.Count(len(notes)-1, "other Application"))}
	}
	if len(s.Valds.All()) > 0 {
		notes = append(notes, missingValds)
	}
	return strings.Join(notes, " ")
}

// missingPairs explains why an Application's status lacks some pairs, or returns "".
func missingPairs(app *corev1alpha1.Application) string {
	if _, err := deliveries.Of(app); err != nil {
		return fmt.Sprintf("The healthy components of Application %s/%s are missing, because you may not read ManifestWorks, and %v.", app.Namespace, app.Name, err)
	}
	return ""
}

// pairsOf returns the pairs of an Application. Its status lists at most 50 that are not healthy; the others are read from their works, or
// from the delivery summary.
func pairsOf(s *state.State, app *corev1alpha1.Application, works []*workv1.ManifestWork) []Pair {
	var all []pairs.Pair
	if worksHidden(s) {
		all, _ = pairs.FromStatus(app) // missingPairs reports the error
	} else {
		all = pairs.Join(app, works)
	}
	var result []Pair
	for _, joined := range all {
		var pair Pair
		if joined.Work != nil {
			pair = newPair(s, joined.Work)
		} else if joined.Delivered {
			pair = deliveredPair(s, joined.Cluster, joined.Healthy)
		}
		if feedback := joined.Reading; feedback != nil {
			pair.Health, pair.Reason, pair.Message = healthOf(*feedback), feedback.Reason, cmp.Or(feedback.Cause, feedback.Message)
			pair.Revision = cmp.Or(pair.Revision, feedback.Revision)
		}
		pair.Owner, pair.Path, pair.Component, pair.Cluster = app.Namespace+"/"+app.Name, applicationPath(app), joined.Component, joined.Cluster
		result = append(result, pair)
	}
	return result
}

// allPairs returns the pairs of all Applications and ValdOperatorReleases.
func allPairs(s *state.State) []Pair {
	works := map[string][]*workv1.ManifestWork{}
	for _, work := range s.Works.All() {
		owner := work.Labels[dispatch.OwnerUIDLabel]
		works[owner] = append(works[owner], work)
	}
	var all []Pair
	for _, app := range s.Applications.All() {
		all = append(all, pairsOf(s, app, works[string(app.UID)])...)
	}
	for _, vald := range s.Valds.All() {
		for _, work := range works[string(vald.UID)] {
			pair := newPair(s, work)
			pair.Owner, pair.Path, pair.Component = vald.Namespace+"/"+vald.Name, valdPath(vald), work.Annotations[dispatch.ObjectAnnotation]
			all = append(all, pair)
		}
	}
	return all
}

func worksOf(s *state.State, uid string) []*workv1.ManifestWork {
	return slices.DeleteFunc(s.Works.All(), func(work *workv1.ManifestWork) bool { return work.Labels[dispatch.OwnerUIDLabel] != uid })
}

// Why describes the pair's health.
func (p Pair) Why() string {
	switch {
	case p.Message != "":
		return p.Message
	case p.Health == Good:
		return "healthy"
	}
	return fmt.Sprintf("not healthy yet (%s)", cmp.Or(p.Reason, "Unknown"))
}
