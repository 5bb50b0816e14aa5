package events

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/cli/live"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// members are the objects whose events are to be shown.
type members struct {
	uids map[types.UID]bool
	// names holds the objects without a known UID. Deleted objects can still have events.
	names map[object.Key]bool
}

func membersOf(tree *live.Node) *members {
	m := &members{uids: map[types.UID]bool{}, names: map[object.Key]bool{}}
	tree.Walk(func(node *live.Node) {
		if node.Present() {
			m.uids[node.UID] = true
		} else {
			m.names[object.Key{Kind: node.Kind, Namespace: node.Namespace, Name: node.Name}] = true
		}
	})
	return m
}

func (m *members) contains(ref corev1.ObjectReference) bool {
	return m.uids[ref.UID] || m.names[object.Key{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}]
}

// lookup determines whether objects created later belong to the tree.
type lookup struct {
	reader client.Reader
	*members
	visited map[types.UID]bool
}

// maxOwners limits the length of an owner chain: pod, ReplicaSet, Deployment and custom resources.
const maxOwners = 5

// contains reports whether an object belongs to the tree, by its labels or its owner. It reads each unknown object
// once.
func (l *lookup) contains(ctx context.Context, ref corev1.ObjectReference) bool {
	return l.members.contains(ref) || l.owned(ctx, ref, maxOwners)
}

func (l *lookup) owned(ctx context.Context, ref corev1.ObjectReference, depth int) bool {
	if l.uids[ref.UID] {
		return true
	}
	if depth == 0 || ref.UID == "" || l.visited[ref.UID] {
		return false
	}
	l.visited[ref.UID] = true
	found := &metav1.PartialObjectMetadata{}
	found.SetGroupVersionKind(ref.GroupVersionKind())
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	if err := l.reader.Get(ctx, key, found); err != nil || found.UID != ref.UID {
		return false // deleted or unreadable, so the owner is unknown
	}
	belongs := l.uids[types.UID(found.Labels[corev1alpha1.ComponentUIDLabel])]
	if owner := metav1.GetControllerOf(found); owner != nil && !belongs {
		ownerRef := corev1.ObjectReference{
			APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: ref.Namespace, Name: owner.Name, UID: owner.UID,
		}
		belongs = l.owned(ctx, ownerRef, depth-1)
	}
	if belongs {
		l.uids[ref.UID] = true
	}
	return belongs
}
