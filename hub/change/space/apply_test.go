package space

import (
	"context"
	"errors"
	"slices"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestDryRunOnlyForMultipleWrites(t *testing.T) {
	for name, tc := range map[string]struct {
		objects []string
		chunks  map[string][]chunk.Chunk
		want    []string
	}{
		"one object":             {objects: []string{"refused"}, want: []string{"refused"}},
		"one object with chunks": {objects: []string{"refused"}, chunks: map[string][]chunk.Chunk{"refused": {{}}}, want: []string{"try refused"}},
		"two objects":            {objects: []string{"first", "refused"}, want: []string{"try first", "try refused"}},
	} {
		t.Run(name, func(t *testing.T) {
			var requests []string
			hub := interceptor.NewClient(hubWith(t).(client.WithWatch), interceptor.Funcs{
				Create: func(ctx context.Context, hub client.WithWatch, object client.Object, options ...client.CreateOption) error {
					request := object.GetName()
					if (&client.CreateOptions{}).ApplyOptions(options).DryRun != nil {
						request = "try " + request
					}
					if requests = append(requests, request); object.GetName() == "refused" {
						return apierrors.NewForbidden(schema.GroupResource{Resource: "applications"}, "refused", errors.New("denied by a policy"))
					}
					return hub.Create(ctx, object, options...)
				},
			})
			objects := make([]*unstructured.Unstructured, len(tc.objects))
			for i, name := range tc.objects {
				objects[i] = &unstructured.Unstructured{}
				objects[i].SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Application"))
				objects[i].SetNamespace("team")
				objects[i].SetName(name)
			}
			err := (&Reconciler{hubClient: hub}).writeAll(t.Context(), &changev1alpha1.Space{}, objects, tc.chunks)
			if !errors.As(err, new(*refusal)) || !slices.Equal(requests, tc.want) {
				t.Errorf("got %q and %v, want %q and a refusal", requests, err, tc.want)
			}
		})
	}
}
