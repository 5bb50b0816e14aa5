// Package teardown decides in which order works leave a cluster: dependents first.
package teardown

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
)

// DependsOnAnnotation has the names of those works that a work must leave its cluster before, separated by commas. What leaves a spec takes its
// dependencies out of it, too.
const DependsOnAnnotation = "rollout.wheelwright.dev/depends-on"

// Dependencies are the names of the works that a work depends on. Those of one that was written before there were such annotations are taken
// from the spec.
func Dependencies(work dispatch.Work, inSpec map[string][]string) []string {
	names, known := work.Annotations[DependsOnAnnotation]
	switch {
	case !known:
		return inSpec[work.Name]
	case names == "":
		return nil
	}
	return strings.Split(names, ",")
}

// All picks from works that are all to leave one cluster those that go now, which are those that none of the others depends on.
func All(works []dispatch.Work, inSpec map[string][]string) []dispatch.Work {
	return Some(works, inSpec, func(dispatch.Work) bool { return true }, func(dispatch.Work) bool { return false })
}

// Some picks from the works of a cluster those that go now, which are those that nothing there depends on. One that stays does not
// depend on one that leaves as soon as it is healthy without it.
func Some(works []dispatch.Work, inSpec map[string][]string, leaves, healthy func(dispatch.Work) bool) []dispatch.Work {
	var leaving []dispatch.Work
	byLeaving, byStaying := sets.New[string](), sets.New[string]()
	for _, work := range works {
		switch {
		case leaves(work):
			leaving = append(leaving, work)
			byLeaving.Insert(Dependencies(work, inSpec)...)
		case !healthy(work):
			byStaying.Insert(Dependencies(work, inSpec)...)
		}
	}
	free := func(needed sets.Set[string]) []dispatch.Work {
		return slices.DeleteFunc(slices.Clone(leaving), func(work dispatch.Work) bool { return needed.Has(work.Name) })
	}
	if len(free(byLeaving)) == 0 {
		return free(byStaying) // dependencies that go round in a circle, over several specs, give no order
	}
	return free(byLeaving.Union(byStaying))
}
