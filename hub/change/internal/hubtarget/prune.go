package hubtarget

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/apierror"
	"wheelwright.dev/wheelwright/internal/component/retain"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// removal is the plan for the applied objects that are no longer in the Space's release.
type removal struct {
	// pending need a confirmation. They stay listed until they are deleted, which keeps their IDs.
	pending []corev1alpha1.ClusterRemoval
	// unconfirmed is the subset of pending that is not confirmed yet.
	unconfirmed []string
	// due can be deleted now.
	due []*metav1.PartialObjectMetadata
	// leaving are due, are being deleted, or wait for such objects.
	leaving []string
	// kept are never deleted: they have a retain annotation, or the Space or its objects need them.
	kept []string
}

// planRemoval classifies each dropped object. lineage is the result of lineageOf.
func planRemoval(lineage []*changev1alpha1.Space, revision int64, build *hubset.Set, marked map[changev1alpha1.HubObject]*metav1.PartialObjectMetadata) removal {
	space, needed, dropped := lineage[0], neededBy(lineage, build), maps.Clone(marked)
	for _, object := range build.Objects {
		delete(dropped, hubset.ID(object))
	}
	for id, object := range dropped {
		if retain.Is(object) {
			needed.Insert(id, changev1alpha1.HubObject{Kind: hubset.KindNamespace, Name: id.Namespace})
		}
	}
	var plan removal
	var allowed []*metav1.PartialObjectMetadata
	blockedNamespaces, spacesLeave := sets.New[string](), false
	for _, id := range slices.SortedFunc(maps.Keys(dropped), func(a, b changev1alpha1.HubObject) int { return cmp.Compare(a.String(), b.String()) }) {
		object := dropped[id]
		switch {
		case foreignManager(object) != "": // it was handed over
			continue
		case object.DeletionTimestamp != nil:
		case needed.Has(id):
			plan.kept = append(plan.kept, id.String())
			continue
		case !needsConfirmation(id):
			plan.due = append(plan.due, object)
		default:
			entry := corev1alpha1.ClusterRemoval{ID: removalID(space, object, revision), Object: id.String()}
			plan.pending = append(plan.pending, entry)
			if !slices.ContainsFunc(ptr.Deref(space.Spec.ConfirmedRemovals, nil), func(confirmed corev1alpha1.ClusterRemoval) bool { return confirmed.ID == entry.ID }) {
				plan.unconfirmed = append(plan.unconfirmed, id.String())
				blockedNamespaces.Insert(id.Namespace)
				continue
			}
			allowed = append(allowed, object)
		}
		plan.leaving, spacesLeave = append(plan.leaving, id.String()), spacesLeave || id.Kind == hubset.KindSpace
	}
	for _, object := range allowed {
		// Delete Spaces first, so that their workloads are removed in order. Deleting a Namespace would cascade to
		// unconfirmed objects.
		isBlocked := object.Kind == hubset.KindNamespace && blockedNamespaces.Has(object.Name)
		if object.Kind == hubset.KindSpace || !spacesLeave && !isBlocked {
			plan.due = append(plan.due, object)
		}
	}
	return plan
}

func needsConfirmation(id changev1alpha1.HubObject) bool {
	return slices.ContainsFunc(hubset.Kinds, func(kind hubset.Kind) bool { return kind.Kind == id.Kind && kind.NeedsConfirmation })
}

// neededBy returns the Spaces of the lineage, and the Namespaces and Repositories that they and the declared objects
// use. ServiceAccounts and RBAC objects are omitted because Spaces cannot apply them.
func neededBy(lineage []*changev1alpha1.Space, build *hubset.Set) sets.Set[changev1alpha1.HubObject] {
	needed := sets.New[changev1alpha1.HubObject]()
	add := func(namespace, repository string) {
		needed.Insert(changev1alpha1.HubObject{Kind: hubset.KindNamespace, Name: namespace}, changev1alpha1.HubObject{Kind: hubset.KindRepository, Namespace: namespace, Name: repository})
	}
	for _, space := range lineage {
		needed.Insert(changev1alpha1.HubObject{Kind: hubset.KindSpace, Namespace: space.Namespace, Name: space.Name})
		add(space.Namespace, space.Spec.Package.Repository)
	}
	for _, object := range build.Objects {
		repository, _, _ := unstructured.NestedString(object.Object, "spec", "package", "repository")
		add(object.GetNamespace(), repository)
	}
	return needed
}

// removalID stays the same while a removal is pending. If the object returns to git and is dropped again, an earlier confirmation does not match.
func removalID(space *changev1alpha1.Space, object *metav1.PartialObjectMetadata, revision int64) string {
	for _, pending := range space.Status.PendingRemovals {
		if strings.HasPrefix(pending.ID, string(object.UID)+"-") {
			return pending.ID
		}
	}
	return fmt.Sprintf("%s-%d", object.UID, revision)
}

// lineageOf returns a Space followed by the chain of Spaces that apply it.
func lineageOf(ctx context.Context, hubReader client.Reader, space *changev1alpha1.Space) ([]*changev1alpha1.Space, error) {
	lineage, seen := []*changev1alpha1.Space{space}, sets.New(client.ObjectKeyFromObject(space))
	for {
		key, isNamed := namedSpace(lineage[len(lineage)-1])
		if !isNamed || seen.Has(key) {
			return lineage, nil
		}
		parent := &changev1alpha1.Space{}
		if err := hubReader.Get(ctx, key, parent); err != nil {
			return lineage, client.IgnoreNotFound(fmt.Errorf("reading Space %s: %w", key, err))
		}
		lineage = append(lineage, parent)
		seen.Insert(key)
	}
}

// prune deletes the objects that are due, and returns the refusals.
func prune(ctx context.Context, account actor, due []*metav1.PartialObjectMetadata) (refused []string, err error) {
	for _, object := range due {
		switch err := account.remove(ctx, object); {
		case apierror.IsRefusal(err):
			refused = append(refused, fmt.Sprintf("deleting %s: %v", hubset.ID(object), err))
		case err != nil:
			return refused, fmt.Errorf("deleting %s: %w", hubset.ID(object), err)
		}
	}
	return refused, nil
}
