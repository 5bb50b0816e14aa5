package ignore

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Workload identifies the target of a HorizontalPodAutoscaler.
type Workload struct {
	Kind            schema.GroupKind
	Namespace, Name string
}

// Fields finds the ignored fields of a Component's objects. The zero value ignores nothing.
type Fields struct {
	// Rules must have passed Validate.
	Rules []corev1alpha1.IgnoreRule
	// IsAutoscaled reports whether a HorizontalPodAutoscaler on the cluster targets a workload. It may be nil.
	IsAutoscaled func(context.Context, Workload) (bool, error)

	targets []Workload
}

// With also counts the HorizontalPodAutoscalers among objects that are about to be applied. Namespaces must be set.
func (f Fields) With(objects ...*unstructured.Unstructured) Fields {
	for _, object := range objects {
		if object.GroupVersionKind().GroupKind() != (schema.GroupKind{Group: "autoscaling", Kind: "HorizontalPodAutoscaler"}) {
			continue
		}
		target, _, _ := unstructured.NestedStringMap(object.Object, "spec", "scaleTargetRef") // the API server rejects a malformed one
		kind := schema.FromAPIVersionAndKind(target["apiVersion"], target["kind"]).GroupKind()
		f.targets = append(slices.Clip(f.targets), Workload{Kind: kind, Namespace: object.GetNamespace(), Name: target["name"]})
	}
	return f
}

// Of returns the ignored fields of an object, whose namespace must be set.
func (f Fields) Of(ctx context.Context, object *unstructured.Unstructured) (Paths, error) {
	id := Workload{Kind: object.GroupVersionKind().GroupKind(), Namespace: object.GetNamespace(), Name: object.GetName()}
	if id.Kind == corev1alpha1.GroupVersion.WithKind("Component").GroupKind() {
		return nil, nil // a nested Component has its parent's permissions, so others must not control its spec
	}
	var paths Paths
	for _, rule := range f.Rules {
		if matches(rule.Group, id.Kind.Group) && matches(rule.Kind, id.Kind.Kind) && matches(rule.Namespace, id.Namespace) && matches(rule.Name, id.Name) {
			paths = append(paths, rule.Paths...)
		}
	}
	autoscaled := slices.Contains(f.targets, id)
	if !autoscaled && f.IsAutoscaled != nil && id.Namespace != "" && object.Object["spec"] != nil {
		var err error
		if autoscaled, err = f.IsAutoscaled(ctx, id); err != nil {
			return nil, err
		}
	}
	if autoscaled {
		paths = append(paths, "/spec/replicas")
	}
	return paths, nil
}

func matches(filter, value string) bool { return filter == "" || strings.EqualFold(filter, value) }
