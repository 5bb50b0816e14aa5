// Package fieldlist lists custom resources by field on every supported version of Kubernetes. List is the entry point.
package fieldlist

import (
	"context"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// List lists the objects whose string fields have the given values. Kubernetes 1.30 drops the selectableFields of a CRD and rejects
// selectors that use them; List then filters in the client.
func List(ctx context.Context, reader client.Reader, list client.ObjectList, fields client.MatchingFields, options ...client.ListOption) error {
	if err := reader.List(ctx, list, append([]client.ListOption{fields}, options...)...); !apierrors.IsBadRequest(err) {
		return err
	}
	if err := reader.List(ctx, list, options...); err != nil {
		return err
	}
	var selected []runtime.Object
	err := meta.EachListItem(list, func(item runtime.Object) error {
		object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(item)
		if err != nil {
			return err
		}
		for path, want := range fields {
			if got, _, err := unstructured.NestedString(object, strings.Split(path, ".")...); err != nil || got != want {
				return err
			}
		}
		selected = append(selected, item)
		return nil
	})
	if err != nil {
		return err
	}
	return meta.SetList(list, selected)
}
