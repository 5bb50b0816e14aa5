package application

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// announceWanted tells the engine what an Application wants, and which others may take over its objects. objects is nil for one that is
// leaving all clusters.
func (r *Reconciler) announceWanted(ctx context.Context, app *corev1alpha1.Application, objects []rollout.Object, members []rollout.Member) error {
	siblings, err := r.siblings(ctx, app)
	if err != nil {
		return err
	}
	r.memory.Of(app.UID).siblings = siblings
	named, key := sets.New[string](), client.ObjectKeyFromObject(app)
	for _, component := range app.Spec.Components {
		if component.FullName != "" {
			named.Insert(dispatch.WorkName("Component", app.Namespace, component.FullName))
		}
	}
	clusters, objectsOn := make(sets.Set[string], len(members)), map[string][]rollout.Object{}
	for _, member := range members {
		if clusters.Insert(member.Cluster); member.Objects != nil && member.Blocked == nil {
			objectsOn[member.Cluster] = member.Objects
		}
	}
	var once sync.Once
	var neighbors []rollout.Peer
	r.engine.Announce(rollout.Announcement{
		Owner: ownerOf(app), Generation: app.Generation, Objects: objects, ObjectsOn: objectsOn, Clusters: clusters, Named: named, Siblings: siblings,
		Neighbors: func(ctx context.Context) ([]rollout.Peer, error) {
			once.Do(func() { neighbors, err = r.neighbors(ctx, key, siblings) })
			return neighbors, err
		},
	})
	return nil
}

// spaceIndex finds Applications by the UID of their Space. Every feedback event looks up siblings, and a label selector would scan the namespace.
const spaceIndex = "spaceUID"

func spaceUID(app client.Object) []string {
	if uid := app.GetLabels()[changev1alpha1.SpaceUIDLabel]; uid != "" {
		return []string{uid}
	}
	return nil
}

// siblings are the other Applications of its Space. The Space writes them one by one, so those of its own release count even before they exist.
func (r *Reconciler) siblings(ctx context.Context, app *corev1alpha1.Application) ([]rollout.Peer, error) {
	space := app.Labels[changev1alpha1.SpaceUIDLabel]
	if space == "" {
		return nil, nil
	}
	generations, namespaces := map[client.ObjectKey]int64{}, sets.New(app.Namespace)
	for _, key := range staying(app) {
		namespaces.Insert(key.Namespace)
	}
	if !isLeaving(app) {
		for name, generation := range handover.ReleasedWith(app.Annotations) {
			generations[client.ObjectKey{Namespace: app.Namespace, Name: name}] = generation
		}
	}
	for namespace := range namespaces {
		list := &corev1alpha1.ApplicationList{}
		err := r.hubClient.List(ctx, list, client.InNamespace(namespace), client.MatchingFields{spaceIndex: space}, client.UnsafeDisableDeepCopy)
		if err != nil {
			return nil, fmt.Errorf("listing the other Applications of its Space: %w", err)
		}
		for i := range list.Items {
			if other, key := &list.Items[i], client.ObjectKeyFromObject(&list.Items[i]); !isLeaving(other) {
				generations[key] = max(generations[key], other.Generation)
			}
		}
	}
	delete(generations, client.ObjectKeyFromObject(app))
	var siblings []rollout.Peer
	for _, key := range slices.SortedFunc(maps.Keys(generations), func(a, b client.ObjectKey) int { return strings.Compare(a.String(), b.String()) }) {
		siblings = append(siblings, rollout.Peer{Key: key, Generation: generations[key]})
	}
	return siblings, nil
}

// neighbors are the other Applications of a namespace that are still being delivered.
func (r *Reconciler) neighbors(ctx context.Context, app client.ObjectKey, siblings []rollout.Peer) ([]rollout.Peer, error) {
	list := &corev1alpha1.ApplicationList{}
	if err := r.hubClient.List(ctx, list, client.InNamespace(app.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing the Applications of namespace %s: %w", app.Namespace, err)
	}
	var neighbors []rollout.Peer
	for i := range list.Items {
		other, key := &list.Items[i], client.ObjectKeyFromObject(&list.Items[i])
		isIdle := other.Status.ObservedGeneration == other.Generation &&
			(meta.IsStatusConditionTrue(other.Status.Conditions, condition.Ready) || meta.IsStatusConditionFalse(other.Status.Conditions, condition.Accepted))
		isSibling := slices.ContainsFunc(siblings, func(sibling rollout.Peer) bool { return sibling.Key == key })
		if key != app && !isIdle && !isSibling && !isLeaving(other) && !other.Spec.Paused {
			neighbors = append(neighbors, rollout.Peer{Key: key, Generation: other.Generation})
		}
	}
	return neighbors, nil
}

func isLeaving(app *corev1alpha1.Application) bool {
	return app.DeletionTimestamp != nil || app.Spec.Retirement != nil
}
