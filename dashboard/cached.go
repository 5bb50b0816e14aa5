package dashboard

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dashboard/state"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// cachedReader serves lists from the watch cache, for pages that refresh on every change. Its results must not be
// modified.
type cachedReader struct {
	client.Reader
	state *state.State
}

// List implements client.Reader. Uncached kinds are read from the hub.
func (c cachedReader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	opts := (&client.ListOptions{}).ApplyOptions(options)
	if revisions, ok := list.(*packagev1alpha1.PackageRevisionList); ok {
		revisions.Items = nil
		for _, revision := range selected(c.state.Revisions.All(), opts) {
			fieldSet := fields.Set{"spec.repository": revision.Spec.Repository, "spec.packageName": revision.Spec.PackageName}
			if opts.FieldSelector == nil || opts.FieldSelector.Matches(fieldSet) {
				revisions.Items = append(revisions.Items, revision)
			}
		}
		return nil
	}
	if opts.FieldSelector != nil {
		return c.Reader.List(ctx, list, options...)
	}
	switch list := list.(type) {
	case *changev1alpha1.SpaceList:
		list.Items = selected(c.state.Spaces.All(), opts)
	case *changev1alpha1.ChangeOrderList:
		list.Items = selected(c.state.Orders.All(), opts)
	case *corev1alpha1.ApplicationList:
		list.Items = selected(c.state.Applications.All(), opts)
	default:
		return c.Reader.List(ctx, list, options...)
	}
	return nil
}

// selected returns the objects with the namespace and labels of a list, sorted by name as the API server does.
func selected[T any, P interface {
	*T
	client.Object
}](all []P, opts *client.ListOptions) []T {
	all = slices.DeleteFunc(all, func(object P) bool {
		return opts.Namespace != "" && object.GetNamespace() != opts.Namespace ||
			opts.LabelSelector != nil && !opts.LabelSelector.Matches(labels.Set(object.GetLabels()))
	})
	slices.SortFunc(all, func(a, b P) int { return strings.Compare(a.GetName(), b.GetName()) })
	items := make([]T, len(all))
	for i, object := range all {
		items[i] = *object
	}
	return items
}
