// Package pairs joins an Application's deliveries with the feedback in its status, for the command line and the
// dashboard. Start with Join and FromStatus.
package pairs

import (
	"cmp"
	"slices"
	"strings"

	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Pair is one component on one cluster. It is delivered, has feedback, or both.
type Pair struct {
	Component, Cluster string
	// FullName is the name of its Component on the cluster.
	FullName  string
	Delivered bool
	// Work is nil if it is not delivered, or if the pair is from the status.
	Work *workv1.ManifestWork
	// Healthy is what the cluster last reported, and Deleting is true if it is being removed. Only FromStatus sets them.
	Healthy, Deleting bool
	// Reading is nil unless the status lists the pair as not healthy. That list has a limited length.
	Reading *corev1alpha1.ComponentReading
}

// Join returns the pairs of an Application and its works, sorted by component and cluster.
func Join(app *corev1alpha1.Application, works []*workv1.ManifestWork) []Pair {
	pairs := make([]Pair, 0, len(works))
	for _, work := range works {
		_, name, _ := strings.Cut(work.Annotations[dispatch.ObjectAnnotation], "/")
		pairs = append(pairs, Pair{Cluster: work.Namespace, FullName: name, Work: work})
	}
	return withFeedback(app, pairs)
}

// FromStatus is Join with the summary of the works in the status. If there is none, it returns the pairs that have feedback, and the reason.
func FromStatus(app *corev1alpha1.Application) ([]Pair, error) {
	groups, err := deliveries.Of(app)
	var pairs []Pair
	for _, group := range groups {
		for _, cluster := range group.Clusters {
			pairs = append(pairs, Pair{Cluster: cluster, FullName: group.FullName, Healthy: group.Healthy.Has(cluster), Deleting: group.Deleting})
		}
	}
	return withFeedback(app, pairs), err
}

// withFeedback adds feedback to the delivered pairs, and appends the pairs that have only feedback.
func withFeedback(app *corev1alpha1.Application, pairs []Pair) []Pair {
	byPair := make(map[[2]string]*corev1alpha1.ComponentReading, len(app.Status.UnhealthyComponents))
	for i, feedback := range app.Status.UnhealthyComponents {
		byPair[[2]string{feedback.Component, feedback.Cluster}] = &app.Status.UnhealthyComponents[i]
	}
	for i := range pairs {
		pair := &pairs[i]
		key := [2]string{componentOf(app, pair.FullName), pair.Cluster}
		pair.Component, pair.Delivered, pair.Reading = key[0], true, byPair[key]
		delete(byPair, key)
	}
	for key, feedback := range byPair {
		pairs = append(pairs, Pair{Component: key[0], Cluster: key[1], FullName: fullNameOf(app, key[0]), Reading: feedback})
	}
	slices.SortStableFunc(pairs, func(a, b Pair) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Cluster, b.Cluster))
	})
	return pairs
}

// componentOf returns the name that a Component has in the Application, or had before it was removed.
func componentOf(app *corev1alpha1.Application, fullName string) string {
	for _, component := range app.Spec.Components {
		if component.FullName == fullName {
			return component.Name
		}
	}
	return strings.TrimPrefix(fullName, app.Name+"-")
}

func fullNameOf(app *corev1alpha1.Application, name string) string {
	for _, component := range app.Spec.Components {
		if component.Name == name && component.FullName != "" {
			return component.FullName
		}
	}
	return app.Name + "-" + name
}
