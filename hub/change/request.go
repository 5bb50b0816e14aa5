package change

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/internal/record"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// RecordRequest logs a WorkflowRequest for an Application that a protected Space released. It writes one record however often it is called.
func RecordRequest(ctx context.Context, hubClient client.Writer, app *corev1alpha1.Application, request *corev1alpha1.WorkflowRequest, message string) error {
	namespace, name, isReleased := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/")
	if !isReleased {
		return nil
	}
	// The Space may be gone before its Application is.
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	err := record.Write(ctx, hubClient, space, string(request.UID), changev1alpha1.ChangeRecordSpec{
		Time: metav1.NewMicroTime(request.CreationTimestamp.Time), Type: changev1alpha1.RecordEdited, By: request.Spec.RequestedBy, Message: message,
		Spaces: []changev1alpha1.RecordedSpace{{Name: name}},
	})
	if err != nil {
		return fmt.Errorf("recording WorkflowRequest %s for Space %s/%s: %w", request.Name, namespace, name, err)
	}
	return nil
}
