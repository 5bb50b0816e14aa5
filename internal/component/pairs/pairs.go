// Package pairs joins the ManifestWorks of an Application with its status, for the command line and the dashboard.
package pairs

import (
	"cmp"
	"slices"
	"strings"

	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Pair is one component on one cluster. It has a work, a reading, or both.
type Pair struct {
	Component, Cluster string
	// Work is nil if the component has not been delivered there.
	Work *workv1.ManifestWork
	// Reading is nil unless the status lists the pair as not healthy. That list has a limited length.
	Reading *corev1alpha1.ComponentReading
}

// Join returns the pairs of an Application and its works, sorted by component and cluster.
func Join(app *corev1alpha1.Application, works []*workv1.ManifestWork) []Pair {
	readings := make(map[[2]string]*corev1alpha1.ComponentReading, len(app.Status.UnhealthyComponents))
	for i, reading := range app.Status.UnhealthyComponents {
		readings[[2]string{reading.Component, reading.Cluster}] = &app.Status.UnhealthyComponents[i]
	}
	pairs := make([]Pair, 0, len(works))
	for _, work := range works {
		key := [2]string{componentOf(app, work), work.Namespace}
		pairs = append(pairs, Pair{Component: key[0], Cluster: key[1], Work: work, Reading: readings[key]})
		delete(readings, key)
	}
	for key, reading := range readings {
		pairs = append(pairs, Pair{Component: key[0], Cluster: key[1], Reading: reading})
	}
	slices.SortStableFunc(pairs, func(a, b Pair) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Cluster, b.Cluster))
	})
	return pairs
}

// componentOf returns the name that a work's Component has in the Application, or had before it was removed.
func componentOf(app *corev1alpha1.Application, work *workv1.ManifestWork) string {
	_, name, _ := strings.Cut(work.Annotations[dispatch.ObjectAnnotation], "/")
	for _, component := range app.Spec.Components {
		if component.FullName == name {
			return component.Name
		}
	}
	return strings.TrimPrefix(name, app.Name+"-")
}
