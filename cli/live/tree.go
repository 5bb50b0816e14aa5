package live

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxDepth limits the nesting that is followed. The agent's own limit is lower.
const maxDepth = 16

// maxLookups limits the number of unlisted objects that are read by name.
const maxLookups = 20

// treeReader holds the state of one call of Tree. It lists each kind once per namespace and nesting level.
type treeReader struct {
	reader  client.Reader
	root    *Node
	seen    map[types.UID]bool
	lookups int
}

// Tree reads a Component's outputs, nested Components and pods. Read errors are recorded in the tree; only an error of
// ctx is returned.
func Tree(ctx context.Context, reader client.Reader, component *corev1alpha1.Component) (*Node, error) {
	root := &Node{
		APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Component",
		Namespace: component.Namespace, Name: component.Name,
	}
	root.setFromComponent(component)
	r := &treeReader{reader: reader, root: root, seen: map[types.UID]bool{component.UID: true}}
	level := []*Node{root}
	for depth := 0; len(level) > 0; depth++ {
		if depth == maxDepth {
			level[0].Unread = append(level[0].Unread, fmt.Sprintf("more than %d Components are nested", maxDepth))
			break
		}
		next, err := r.outputs(ctx, level)
		if err != nil {
			return nil, err
		}
		level = next
	}
	if err := r.workloads(ctx); err != nil {
		return nil, err
	}
	return root, nil
}

// outputs reads the objects of one level of Components, and returns the nested Components.
func (r *treeReader) outputs(ctx context.Context, level []*Node) ([]*Node, error) {
	wanted := listings{}
	for _, parent := range level {
		rules, err := assessment.Compile(parent.Component.Spec.HealthRules)
		if err != nil {
			parent.Unread = append(parent.Unread, terminal.Clean("its health rules are not applied: "+err.Error()))
		}
		r.releases(ctx, parent, rules)
		resources, results, err := ownedObjects(ctx, r.reader, parent.Component)
		if err != nil {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			parent.Unread = append(parent.Unread, readFailure("its ResourceTracker, which lists its objects", err))
			continue
		}
		for _, resource := range resources {
			kind := object.KindOfTracked(resource)
			node := &Node{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Namespace: resource.Namespace, Name: resource.Name,
				owner: parent.UID, once: resource.Applied, rules: rules, result: results[object.KeyOfTracked(resource)]}
			parent.Below = append(parent.Below, node)
			wanted.add(kind, parent, node)
		}
	}
	for _, request := range wanted.sorted() {
		if err := r.fill(ctx, request); err != nil {
			return nil, err
		}
	}
	var next []*Node
	for _, parent := range level {
		for _, node := range parent.Below {
			if node.Component != nil && !r.seen[node.UID] {
				r.seen[node.UID] = true
				next = append(next, node)
			}
		}
	}
	return next, nil
}
