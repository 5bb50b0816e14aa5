package variants

import (
	"fmt"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/worker"
)

// What the machine cannot do now says nothing of an Application.
func TestAWorkerThatDoesNotComeUpIsNoFaultOfProperties(t *testing.T) {
	for _, found := range []error{worker.ErrBusy, worker.ErrClosed, worker.ErrNoWorker} {
		problems, err := sortProblems(corev1alpha1.ApplicationComponent{Name: "web"}, fmt.Errorf("checking: %w", found), nil)
		if err == nil || len(problems) > 0 {
			t.Errorf("%v: got %v, %v", found, problems, err)
		}
	}
}
