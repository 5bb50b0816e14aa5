// Package teardown orders the deletion of a cluster's works, dependents first. Start with Some.
package teardown

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
)

// DependsOnAnnotation lists, separated by commas, the works that must outlive a work. They are recorded on the work
// because a component that is removed from the spec takes its dependsOn with it.
const DependsOnAnnotation = "rollout.wheelwright.dev/depends-on"

// Dependencies returns the names of the works that a work depends on. It falls back to the spec for works that predate
// the annotation.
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

// All returns the works to delete next when emptying a cluster: the works that no other work depends on.
func All(works []dispatch.Work, inSpec map[string][]string) []dispatch.Work {
	return Some(works, inSpec, func(dispatch.Work) bool { return true }, func(dispatch.Work) bool { return false })
}

// Some returns the leaving works of a cluster that can be deleted now, because nothing there depends on them. A
// remaining work stops depending on a leaving one once it is healthy.
func Some(works []dispatch.Work, inSpec map[string][]string, leaves, healthy func(dispatch.Work) bool) []dispatch.Work {
	var leaving []dispatch.Work
	neededByLeaving, neededByStaying := sets.New[string](), sets.New[string]()
	for _, work := range works {
		switch {
		case leaves(work):
			leaving = append(leaving, work)
			neededByLeaving.Insert(Dependencies(work, inSpec)...)
		case !healthy(work):
			neededByStaying.Insert(Dependencies(work, inSpec)...)
		}
	}
	deletable := func(needed sets.Set[string]) []dispatch.Work {
		return slices.DeleteFunc(slices.Clone(leaving), func(work dispatch.Work) bool { return needed.Has(work.Name) })
	}
	if len(deletable(neededByLeaving)) == 0 {
		return deletable(neededByStaying) // works from different specs can form a cycle, which defines no order
	}
	return deletable(neededByLeaving.Union(neededByStaying))
}
