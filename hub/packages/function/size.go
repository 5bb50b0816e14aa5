package function

import (
	"fmt"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// nodeSize is the overhead counted per node, so that many empty values also exceed the limit.
const nodeSize = 16

// A function may always produce minSizeLimit bytes of objects, and may double a larger input up to maxSizeLimit.
const (
	minSizeLimit = 2 * content.MaxUnpacked
	maxSizeLimit = 3 * content.MaxSize
)

// SizeLimit returns the maximum output size of a function for this input.
func (l *ResourceList) SizeLimit() int {
	return min(max(2*l.size(maxSizeLimit), minSizeLimit), maxSizeLimit)
}

// CheckSize is CheckSizeWithin with the limit for a small input.
func (l *ResourceList) CheckSize() error { return l.CheckSizeWithin(minSizeLimit) }

// CheckSizeWithin rejects objects that exceed limit, the SizeLimit of the function's input. A few lines of
// configuration can copy values exponentially, or nest them so deeply that their lines are mostly indentation.
func (l *ResourceList) CheckSizeWithin(limit int) error {
	if l.size(limit) > limit {
		return fmt.Errorf("its output is larger than %d MiB, which is the limit for an input of this size", limit>>20)
	}
	return nil
}

// size estimates the encoded size, and stops counting above limit. Aliases count as their targets.
func (l *ResourceList) size(limit int) int {
	total := 0
	var add func(depth int, nodes ...*yaml.Node)
	add = func(depth int, nodes ...*yaml.Node) {
		for _, node := range nodes {
			total += max(nodeSize, depth) + content.Indentation(node, depth) +
				len(node.Value) + len(node.HeadComment) + len(node.LineComment) + len(node.FootComment)
			if total > limit { // also stops at alias cycles
				return
			}
			add(depth+1, node.Content...)
			if node.Alias != nil {
				add(depth+1, node.Alias)
			}
		}
	}
	for _, item := range l.Items {
		add(0, item.YNode())
	}
	return total
}
