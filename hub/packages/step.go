package packages

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// step is one unit of work on a revision.
type step int

const (
	// stepNone means that the revision matches its spec, or waits for a spec change.
	stepNone step = iota
	// stepCreate runs the initial tasks.
	stepCreate
	// stepImport reads a revision that was found published in git.
	stepImport
	// stepTasks runs appended tasks.
	stepTasks
	// stepResources renders pushed contents.
	stepResources
	// stepNumber assigns the revision number. It is stored before it is used, so that a restarted hub continues with
	// the same number.
	stepNumber
	// stepPublish publishes the revision.
	stepPublish
	// stepFreeNumber releases the number if the approval was withdrawn before publication.
	stepFreeNumber
	// stepLifecycle moves the revision to another stage, which changes nothing else.
	stepLifecycle
)

// nextStep returns the next step. A permanent failure is not retried until the generation changes.
func nextStep(revision *v1alpha1.PackageRevision) step {
	spec, status := revision.Spec, revision.Status
	ready := meta.FindStatusCondition(status.Conditions, condition.Ready)
	if status.ObservedGeneration == revision.Generation && ready != nil && ready.Status == metav1.ConditionFalse && isFinal(ready.Reason) {
		return stepNone
	}
	switch {
	case status.Resources == "" && spec.Lifecycle == v1alpha1.Published:
		return stepImport
	case status.Resources == "":
		return stepCreate
	case status.Revision > 0 && status.Lifecycle == v1alpha1.Proposed && (spec.Lifecycle == v1alpha1.Proposed || spec.Lifecycle == v1alpha1.Draft):
		return stepFreeNumber
	case len(spec.Tasks) > int(status.Tasks):
		return stepTasks
	case spec.Resources != "" && spec.Resources != status.Pushed:
		return stepResources
	case spec.Lifecycle == status.Lifecycle:
		return stepNone
	case spec.Lifecycle != v1alpha1.Published || status.Lifecycle != v1alpha1.Proposed:
		return stepLifecycle
	case status.Revision == 0:
		return stepNumber
	default:
		return stepPublish
	}
}

// hashTasks hashes a list of tasks, to detect edits of completed tasks.
func hashTasks(tasks []v1alpha1.Task) string {
	text, err := json.Marshal(tasks)
	if err != nil { // unreachable: all field types are serializable
		panic(err)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// checkHistory returns an error if completed tasks were edited or removed.
func checkHistory(revision *v1alpha1.PackageRevision) error {
	tasks, done := revision.Spec.Tasks, int(revision.Status.Tasks)
	switch {
	case len(tasks) < done:
		return fmt.Errorf("%s of spec.tasks are missing: completed tasks must stay in the list", condition.Count(done-len(tasks), "task"))
	case done > 0 && hashTasks(tasks[:done]) != revision.Status.TaskHash:
		return fmt.Errorf("the first %s of spec.tasks are complete and cannot change: restore them, and add new ones after them", condition.Count(done, "task"))
	}
	return nil
}
