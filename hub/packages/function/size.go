package function

import (
	"fmt"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// nodeSize is what a value counts beside its text, so that many empty ones are too many as well.
const nodeSize = 16

// A function may always make minSizeLimit bytes of objects, and may double a larger input up to maxSizeLimit.
const (
	minSizeLimit = 2 * content.MaxUnpacked
	maxSizeLimit = 3 * content.MaxSize
)

// SizeLimit returns how large a function may make these objects.
func (l *ResourceList) SizeLimit() int {
	return min(max(2*l.size(maxSizeLimit), minSizeLimit), maxSizeLimit)
}

// CheckSize refuses objects that are larger than a function may make them from a small input.
func (l *ResourceList) CheckSize() error { return l.CheckSizeWithin(minSizeLimit) }

// CheckSizeWithin refuses objects that are larger than the SizeLimit of the function's input. A few lines of a function's configuration can copy
// values again and again, or to a field so deep that their lines are mostly indentation.
func (l *ResourceList) CheckSizeWithin(limit int) error {
	if l.size(limit) > limit {
		return fmt.Errorf("it makes objects with more than %d MiB, which is the limit for an input of this size", limit>>20)
	}
	return nil
}

// size stops counting above the limit. Aliases count as what they refer to.
func (l *ResourceList) size(limit int) int {
	total := 0
	var add func(depth int, nodes ...*yaml.Node)
	add = func(depth int, nodes ...*yaml.Node) {
		for _, node := range nodes {
			total += max(nodeSize, depth) + content.Indentation(node, depth) +
				len(node.Value) + len(node.HeadComment) + len(node.LineComment) + len(node.FootComment)
			if total > limit { // there is no end where an alias was copied into what it refers to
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
