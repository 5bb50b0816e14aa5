package live

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/cli/terminal"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// listKey identifies one list request.
type listKey struct {
	kind      schema.GroupVersionKind
	namespace string
}

// listing is one list request and the nodes that it fills.
type listing struct {
	listKey
	// nodes is keyed by owner UID and name.
	nodes  map[[2]string]*Node
	owners []string
}

type listings map[listKey]*listing

func (l listings) add(kind schema.GroupVersionKind, owner, node *Node) {
	key := listKey{kind: kind, namespace: node.Namespace}
	if l[key] == nil {
		l[key] = &listing{listKey: key, nodes: map[[2]string]*Node{}}
	}
	uid := string(owner.UID)
	l[key].nodes[[2]string{uid, node.Name}] = node
	if !slices.Contains(l[key].owners, uid) {
		l[key].owners = append(l[key].owners, uid)
	}
}

func (l listings) sorted() []*listing {
	return slices.SortedFunc(maps.Values(l), func(a, b *listing) int {
		return cmp.Or(strings.Compare(a.kind.String(), b.kind.String()), strings.Compare(a.namespace, b.namespace))
	})
}

// describe names the listed objects for messages.
func (l *listing) describe() string {
	if l.namespace == "" {
		return fmt.Sprintf("objects of kind %s", l.kind.GroupKind())
	}
	return fmt.Sprintf("objects of kind %s in namespace %s", l.kind.GroupKind(), l.namespace)
}

// fill reads the objects of a listing. Up to maxLookups missing ones are then read by name.
func (r *treeReader) fill(ctx context.Context, wanted *listing) error {
	found, err := list(ctx, r.reader, wanted)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	for i := range found {
		owner := found[i].GetLabels()[corev1alpha1.ComponentUIDLabel]
		if node := wanted.nodes[[2]string{owner, found[i].GetName()}]; node != nil {
			node.setFromObject(&found[i])
		}
	}
	for _, node := range wanted.nodes {
		switch {
		case node.Health != "":
		case err != nil:
			node.Health, node.Message = Unreadable, readFailure(wanted.describe(), err)
		default:
			r.lookUp(ctx, wanted.kind, node)
		}
	}
	return ctx.Err()
}

// lookUp reads an unlisted object by name, to distinguish a deleted object from one with another owner.
func (r *treeReader) lookUp(ctx context.Context, kind schema.GroupVersionKind, node *Node) {
	node.Health = Missing
	if r.lookups == maxLookups {
		return
	}
	r.lookups++
	found := &metav1.PartialObjectMetadata{}
	found.SetGroupVersionKind(kind)
	err := r.reader.Get(ctx, client.ObjectKey{Namespace: node.Namespace, Name: node.Name}, found)
	switch {
	case apierrors.IsNotFound(err) && node.result == corev1alpha1.JobFailed:
		node.Health, node.Message = Failed, "it did not complete, and has been deleted since"
	case apierrors.IsNotFound(err) && node.result == corev1alpha1.JobComplete:
		node.Health, node.Message = Ended, "it completed, and has been deleted since"
	case apierrors.IsNotFound(err) && node.once:
		node.Health, node.Message = Ended, "it was applied, and has been deleted since"
	case apierrors.IsNotFound(err):
	case err != nil:
		node.Message = "its labels may have been removed: " + readFailure("the object by its name", err)
	case slices.ContainsFunc(object.Sharers(found.Annotations), func(sharer object.Owner) bool { return sharer.UID == node.owner }):
		r.readShared(ctx, found, node)
	default:
		node.Health, node.Message = Foreign, "it exists, but its labels do not name this Component"
	}
}

// readShared reads an object that the Component shares with its owner.
func (r *treeReader) readShared(ctx context.Context, found *metav1.PartialObjectMetadata, node *Node) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(found.GroupVersionKind())
	if err := r.reader.Get(ctx, client.ObjectKeyFromObject(found), live); err != nil {
		node.Health, node.Message = Unreadable, readFailure("the object by its name", err)
		return
	}
	node.setFromObject(live)
	if owner, ok := object.OwnerOf(live.GetLabels()); ok && node.Message == "" {
		node.Message = fmt.Sprintf("shared with Component %s/%s, which applies it", terminal.Clean(owner.Namespace), terminal.Clean(owner.Name))
	}
}

// list reads the objects of the listing's Components. It reads only the metadata of ConfigMaps and Secrets, whose data
// may be large or sensitive.
func list(ctx context.Context, reader client.Reader, wanted *listing) ([]unstructured.Unstructured, error) {
	byOwner, err := labels.NewRequirement(corev1alpha1.ComponentUIDLabel, selection.In, wanted.owners)
	if err != nil {
		return nil, err
	}
	options := &client.ListOptions{Namespace: wanted.namespace, LabelSelector: labels.NewSelector().Add(*byOwner)}
	listKind := wanted.kind.GroupVersion().WithKind(wanted.kind.Kind + "List")
	if wanted.kind.Group != "" || wanted.kind.Kind != "ConfigMap" && wanted.kind.Kind != "Secret" {
		found := &unstructured.UnstructuredList{}
		found.SetGroupVersionKind(listKind)
		err := reader.List(ctx, found, options)
		return found.Items, err
	}
	found := &metav1.PartialObjectMetadataList{}
	found.SetGroupVersionKind(listKind)
	if err := reader.List(ctx, found, options); err != nil {
		return nil, err
	}
	items := make([]unstructured.Unstructured, len(found.Items))
	for i := range found.Items {
		found.Items[i].SetGroupVersionKind(wanted.kind)
		if items[i].Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(&found.Items[i]); err != nil {
			return nil, err
		}
	}
	return items, nil
}
