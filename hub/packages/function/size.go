package function

import (
	"fmt"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// nodeSize is what a value counts beside its text, so that many empty ones are too many as well.
const nodeSize = 16

// CheckSize refuses objects that are larger than a package can be. A few lines of a function's configuration can copy values again and again, or to a
// field so deep that their lines are mostly indentation. Aliases can be copied too, and count as what they refer to.
func (l *ResourceList) CheckSize() error {
	const limit = 2 * content.MaxSize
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
	if total > limit {
		return fmt.Errorf("it makes objects with more than %d MiB, and a package has at most %d MiB", limit>>20, content.MaxSize>>20)
	}
	return nil
}
