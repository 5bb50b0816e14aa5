package variants

import (
	"fmt"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/worker"
)

// An unavailable worker must not make an Application invalid.
func TestWorkerErrorsAreTransient(t *testing.T) {
	for _, cause := range []error{worker.ErrBusy, worker.ErrClosed, worker.ErrNoWorker} {
		problems, err := classifyError(corev1alpha1.ApplicationComponent{Name: "web"}, fmt.Errorf("checking: %w", cause), nil)
		if err == nil || len(problems) > 0 {
			t.Errorf("%v: got %v, %v", cause, problems, err)
		}
	}
}
