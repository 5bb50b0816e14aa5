package custody

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/retain"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// RetainedLabel marks an object that a Guard retained. Its value is the name of the former owner.
const RetainedLabel = "core.wheelwright.dev/retained-from"

const (
	claimKind  = "PersistentVolumeClaim"
	volumeKind = "PersistentVolume"
	// deleteHint is the advice for objects that are retained by default.
	deleteHint = "delete it by hand, or next time give it the annotation " + corev1alpha1.GCStrategyAnnotation + ": " + corev1alpha1.GCDelete
)

// RetainedError explains why an object will not be deleted.
type RetainedError struct{ Why string }

func (e *RetainedError) Error() string { return e.Why }

func retained(format string, args ...any) error {
	return &RetainedError{Why: "(" + fmt.Sprintf(format, args...) + ")"}
}

// Guard checks the deletions of one Component.
type Guard struct {
	// Board may be nil, in which case no other Components are considered.
	Board *Board
	Owner object.Owner
	// Agent reads live with the agent's permissions. Actor has the Component's.
	Agent client.Reader
	Actor client.Client
	// Going holds the objects that are deleted together with the checked one.
	Going sets.Set[object.Key]
	// Retaining lists the objects that are orphaned instead.
	Retaining []object.Key
	// Alone skips the wait for successors, because the Component's namespace is being deleted.
	Alone bool
	// ByHelm is set for the deletions of a Helm operation.
	ByHelm bool
}

// Check returns nil if an object may be deleted now, a *WaitError if another Component may want it, and a *RetainedError if it must stay.
// Other errors are the API server's. isExtra is set for the object of a step or a post trait.
func (g *Guard) Check(ctx context.Context, key object.Key, live metav1.Object, isExtra bool) (err error) {
	if live.GetDeletionTimestamp() != nil {
		return nil
	}
	if !g.Alone {
		g.Board.withView(ctx, g.Owner, func(v view) bool {
			v.final, v.byHelm = isExtra, g.ByHelm
			err = v.checkUnwanted(key)
			return err == nil
		})
	}
	if err != nil {
		return err
	}
	return g.CheckCascade(ctx, key, live)
}

// CheckCascade returns a *RetainedError if deleting an object would destroy something that must stay. Claims that the object owns are
// detached from it instead. For a Namespace, the error is a *WaitError until it is known which Components use it.
func (g *Guard) CheckCascade(ctx context.Context, key object.Key, live metav1.Object) error {
	switch (schema.GroupKind{Group: key.Group, Kind: key.Kind}) {
	case schema.GroupKind{Kind: "Namespace"}:
		return g.checkNamespace(ctx, live)
	case schema.GroupKind{Group: apiextensionsv1.GroupName, Kind: "CustomResourceDefinition"}:
		return g.checkCRD(ctx, key.Name)
	case schema.GroupKind{Kind: claimKind}:
		return g.checkClaim(ctx, key)
	case schema.GroupKind{Kind: volumeKind}:
		return g.checkVolume(ctx, key)
	}
	isCustom := strings.Contains(key.Group, ".") && !strings.HasSuffix(key.Group, ".k8s.io") && key.Group != corev1alpha1.GroupVersion.Group
	if key.Namespace != "" && (isCustom || key.Kind == "StatefulSet") {
		return g.detachClaims(ctx, key, live)
	}
	return nil
}

func (g *Guard) checkNamespace(ctx context.Context, live metav1.Object) error {
	name := live.GetName()
	if name == g.Owner.Namespace { // each would wait for the other
		return retained("the Component itself is in it")
	}
	if !hasDeletePolicy(live) {
		return retained("deleting a Namespace deletes everything in it: " + deleteHint)
	}
	if i := slices.IndexFunc(g.Retaining, func(key object.Key) bool { return key.Namespace == name }); i >= 0 {
		return retained("%s is retained", g.Retaining[i])
	}
	if err := g.checkAllSeen(ctx); err != nil {
		return err
	}
	if user := g.userOf(ctx, name); user != "" {
		return retained("Component %s uses it", user)
	}
	claims := &corev1.PersistentVolumeClaimList{}
	if err := g.list(ctx, claims, client.InNamespace(name)); err != nil {
		return fmt.Errorf("listing its claims: %w", err)
	}
	for i := range claims.Items {
		claim := &claims.Items[i]
		if stays, err := g.claimStays(ctx, claim); err != nil {
			return err
		} else if stays {
			return retained("%s is retained", claimKey(claim.Namespace, claim.Name))
		}
	}
	return nil
}

// checkAllSeen returns a *WaitError while any Component has not been reconciled, as after a restart. A Component may
// use any namespace.
func (g *Guard) checkAllSeen(ctx context.Context) (err error) {
	g.Board.withView(ctx, g.Owner, func(v view) bool {
		var components []corev1alpha1.Component
		if components, err = v.list(metav1.NamespaceAll); err != nil {
			err = fmt.Errorf("listing the Components that may use it: %w", err)
		}
		for i := range components {
			owner := object.OwnerFor(&components[i])
			if found := v.entryOf(owner); owner != g.Owner && components[i].DeletionTimestamp == nil && (found == nil || !found.Seen && found.Outputs == nil) {
				v.subscribe(g.Owner, owner.Namespace)
				err = undecided("Component " + nameOf(owner).String())
				break
			}
		}
		return true
	})
	return err
}

// userOf returns the name of a Component that is in a namespace or wants objects in it, or "".
func (g *Guard) userOf(ctx context.Context, namespace string) string {
	var users []string
	g.Board.withView(ctx, g.Owner, func(v view) bool {
		for _, ns := range v.namespaces {
			for _, e := range ns.entries {
				if !v.isLeaving(e) && e.uses(namespace, e == v.self) {
					users = append(users, nameOf(e.Owner).String())
				}
			}
		}
		return true
	})
	if len(users) == 0 {
		return ""
	}
	return slices.Min(users)
}

func (i *Intent) uses(namespace string, isSelf bool) bool {
	all := []sets.Set[object.Key]{sets.KeySet(i.Outputs), i.Extras}
	for name, objects := range i.Deployed {
		if !isSelf || i.Releases[name] == nil { // otherwise these are the objects before the upgrade
			all = append(all, objects)
		}
	}
	for _, objects := range i.Releases {
		all = append(all, objects)
	}
	for _, objects := range all {
		for key := range objects {
			if key.Namespace == namespace {
				return true
			}
		}
	}
	return i.Owner.Namespace == namespace
}

func (g *Guard) checkCRD(ctx context.Context, name string) error {
	live, crd := &unstructured.Unstructured{}, &apiextensionsv1.CustomResourceDefinition{} // the client's scheme may lack the type
	live.SetGroupVersionKind(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
	if err := g.get(ctx, client.ObjectKey{Name: name}, live); err != nil {
		return err
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, crd); err != nil {
		return err
	}
	if crd.Status.AcceptedNames.Kind == "" {
		return nil // it was never served
	}
	served := slices.IndexFunc(crd.Spec.Versions, func(version apiextensionsv1.CustomResourceDefinitionVersion) bool { return version.Served })
	if served < 0 {
		return retained("it serves no version, so its objects cannot be listed")
	}
	instances := &metav1.PartialObjectMetadataList{}
	instances.SetGroupVersionKind(schema.GroupVersionKind{Group: crd.Spec.Group, Version: crd.Spec.Versions[served].Name, Kind: crd.Spec.Names.Kind + "List"})
	switch err := g.list(ctx, instances, client.Limit(1)); {
	case apierrors.IsForbidden(err):
		return retained("the agent is not allowed to list its objects")
	case err != nil: // not wrapped, or NotFound would be mistaken for a deleted CRD
		return fmt.Errorf("listing its objects: %v", err)
	case len(instances.Items) > 0:
		first := instances.Items[0]
		return retained("%s still exists", object.Key{Kind: crd.Spec.Names.Kind, Namespace: first.Namespace, Name: first.Name})
	}
	return nil
}

func (g *Guard) checkClaim(ctx context.Context, key object.Key) error {
	claim := &corev1.PersistentVolumeClaim{}
	if err := g.get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: key.Name}, claim); err != nil {
		return err
	}
	if g.protects(ctx, claim, isBound(claim)) {
		return retained("it is bound, and deletion protection is on: " + deleteHint)
	}
	if reclaims, err := g.reclaimsStayingVolume(ctx, claim); err != nil || !reclaims {
		return err
	}
	return retained("Kubernetes would reclaim %s, which is to stay", object.Key{Kind: volumeKind, Name: claim.Spec.VolumeName})
}

// reclaimsStayingVolume reports whether deleting a claim would destroy a volume that must stay.
func (g *Guard) reclaimsStayingVolume(ctx context.Context, claim *corev1.PersistentVolumeClaim) (bool, error) {
	if claim.Spec.VolumeName == "" {
		return false, nil
	}
	volume, volumeKey := &corev1.PersistentVolume{}, object.Key{Kind: volumeKind, Name: claim.Spec.VolumeName}
	if err := g.get(ctx, client.ObjectKey{Name: volumeKey.Name}, volume); apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return false, nil
	} else if err != nil {
		return false, fmt.Errorf("reading %s: %w", volumeKey, err)
	}
	_, isManaged := object.OwnerOf(volume.Labels)
	stays := hasRetainPolicy(volume) || g.isWanted(ctx, volumeKey) || isManaged && g.protects(ctx, volume, true)
	return stays && volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain, nil
}

func (g *Guard) checkVolume(ctx context.Context, key object.Key) error {
	volume := &corev1.PersistentVolume{}
	if err := g.get(ctx, client.ObjectKey{Name: key.Name}, volume); err != nil {
		return err
	}
	reference := volume.Spec.ClaimRef
	if reference == nil || reference.UID == "" {
		return nil
	}
	if g.protects(ctx, volume, true) { // a released volume has the data of its last claim
		return retained("it has been bound, and deletion protection is on: " + deleteHint)
	}
	claim := &corev1.PersistentVolumeClaim{}
	if err := g.get(ctx, client.ObjectKey{Namespace: reference.Namespace, Name: reference.Name}, claim); err != nil {
		return client.IgnoreNotFound(err)
	}
	if claim.UID != reference.UID || claim.DeletionTimestamp != nil {
		return nil
	}
	if g.Going.Has(claimKey(claim.Namespace, claim.Name)) {
		if stays, err := g.claimStays(ctx, claim); err != nil || !stays {
			return err
		}
	}
	return retained("%s is bound to it", claimKey(claim.Namespace, claim.Name))
}

// detachClaims keeps Kubernetes' garbage collector from deleting claims that must stay along with their owner.
func (g *Guard) detachClaims(ctx context.Context, key object.Key, live metav1.Object) error {
	claims := &corev1.PersistentVolumeClaimList{}
	if err := g.list(ctx, claims, client.InNamespace(key.Namespace)); err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("listing the claims that it may own: %w", err)
	}
	isOwner := func(reference metav1.OwnerReference) bool { return reference.UID == live.GetUID() }
	var staying []corev1.PersistentVolumeClaim
	for _, claim := range claims.Items {
		if !slices.ContainsFunc(claim.OwnerReferences, isOwner) {
			continue
		}
		if stays, err := g.claimStays(ctx, &claim); err != nil {
			return err
		} else if stays {
			staying = append(staying, claim)
		}
	}
	if len(staying) > 0 && key.Group == "apps" { // its controller would attach them again
		set := &metav1.PartialObjectMetadata{
			TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: key.Kind},
			ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name},
		}
		patch := []byte(`{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain"}}}`)
		if err := g.Actor.Patch(ctx, set, client.RawPatch(types.MergePatchType, patch)); err != nil {
			return fmt.Errorf("retaining its claims: %w", err)
		}
	}
	for i := range staying {
		claim := &staying[i]
		patch := fmt.Appendf(nil, `{"metadata":{"ownerReferences":[{"$patch":"delete","uid":%q}]}}`, live.GetUID())
		if err := g.Actor.Patch(ctx, claim, client.RawPatch(types.StrategicMergePatchType, patch)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("detaching claim %s from it: %w", claim.Name, err)
		}
		g.Board.Report(g.Owner, claimKey(claim.Namespace, claim.Name), &RetainedError{Why: fmt.Sprintf("(it would have been deleted with %s)", key)})
	}
	return nil
}

// claimStays reports whether a claim must survive the deletion of its namespace, its owner or its volume.
func (g *Guard) claimStays(ctx context.Context, claim *corev1.PersistentVolumeClaim) (bool, error) {
	if claim.DeletionTimestamp != nil {
		return false, nil
	}
	if hasRetainPolicy(claim) || g.protects(ctx, claim, isBound(claim)) || g.isWanted(ctx, claimKey(claim.Namespace, claim.Name)) {
		return true, nil
	}
	return g.reclaimsStayingVolume(ctx, claim)
}

func (g *Guard) isWanted(ctx context.Context, key object.Key) (wanted bool) {
	g.Board.withView(ctx, g.Owner, func(v view) bool {
		wanted = v.claimant(key) != nil || !v.isLeaving(v.self) && v.self.wants(key)
		return true
	})
	return wanted
}

// protects applies deletion protection, which nested Components inherit.
func (g *Guard) protects(ctx context.Context, storage metav1.Object, hasData bool) (protected bool) {
	g.Board.withView(ctx, g.Owner, func(v view) bool {
		protected = slices.ContainsFunc(v.lineage(v.self), func(e *entry) bool { return e.Protected })
		return true
	})
	return protected && hasData && !hasDeletePolicy(storage)
}

func isBound(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Spec.VolumeName != "" || claim.Status.Phase == corev1.ClaimBound
}

func hasDeletePolicy(live metav1.Object) bool {
	return live.GetAnnotations()[corev1alpha1.GCStrategyAnnotation] == corev1alpha1.GCDelete
}

func hasRetainPolicy(live metav1.Object) bool {
	return retain.Is(live) || live.GetAnnotations()["helm.sh/resource-policy"] == "keep" || live.GetLabels()[RetainedLabel] != ""
}

func claimKey(namespace, name string) object.Key {
	return object.Key{Kind: claimKind, Namespace: namespace, Name: name}
}

// get and list fall back on the Component's permissions, which can exceed the agent's.
func (g *Guard) get(ctx context.Context, key client.ObjectKey, into client.Object) error {
	if err := g.Agent.Get(ctx, key, into); !apierrors.IsForbidden(err) {
		return err
	}
	return g.Actor.Get(ctx, key, into)
}

func (g *Guard) list(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	if err := g.Agent.List(ctx, into, options...); !apierrors.IsForbidden(err) {
		return err
	}
	return g.Actor.List(ctx, into, options...)
}
