package vald

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/cli/offline"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// readRelease reads a ValdOperatorRelease and validates it like an API server.
func readRelease(ctx context.Context, file string) (*valdv1.ValdOperatorRelease, error) {
	content, err := offline.ReadJSON(ctx, file)
	if err != nil {
		return nil, err
	}
	object := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(content, &object.Object); err != nil {
		return nil, fmt.Errorf("%s must hold a ValdOperatorRelease: %w", file, err)
	}
	if object.GetKind() != "ValdOperatorRelease" || object.GetAPIVersion() != valdv1.GroupVersion.String() {
		return nil, fmt.Errorf("%s must hold a ValdOperatorRelease of %s, and holds kind %q of %q", file, valdv1.GroupVersion, object.GetKind(), object.GetAPIVersion())
	}
	if object.GetNamespace() == "" {
		object.SetNamespace("default")
	}
	definition, err := loadDefinition()
	if err != nil {
		return nil, err
	}
	if err := definition.check(ctx, object.Object); err != nil {
		return nil, fmt.Errorf("%s: an API server refuses it: %w", file, err)
	}
	vor := &valdv1.ValdOperatorRelease{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, vor); err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	return vor, nil
}
