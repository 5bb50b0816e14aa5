package rollout

import (
	"slices"
)

// Order sorts objects topologically, dependencies first. Objects of equal depth keep their order. If the dependencies
// form a cycle, it returns the cycle instead.
func Order(objects []Object) (ordered []Object, cycle []string) {
	byName := make(map[string]Object, len(objects))
	for _, object := range objects {
		byName[object.Name] = object
	}
	depth := map[string]int{}
	for _, object := range objects {
		if cycle := computeDepth(object.Name, byName, depth, nil); cycle != nil {
			return nil, cycle
		}
	}
	ordered = slices.Clone(objects)
	slices.SortStableFunc(ordered, func(a, b Object) int { return depth[a.Name] - depth[b.Name] })
	return ordered, nil
}

// computeDepth records the length of an object's longest dependency chain. It returns a cycle if it finds one.
func computeDepth(name string, byName map[string]Object, depth map[string]int, path []string) []string {
	if at := slices.Index(path, name); at >= 0 {
		return append(slices.Clone(path[at:]), name)
	}
	if _, done := depth[name]; done {
		return nil
	}
	deepest := 0
	for _, dependency := range byName[name].DependsOn {
		if cycle := computeDepth(dependency, byName, depth, append(path, name)); cycle != nil {
			return cycle
		}
		deepest = max(deepest, depth[dependency]+1)
	}
	depth[name] = deepest
	return nil
}
