// Package legacy recovers state that earlier releases stored only in messages. The wording is frozen at those releases,
// and must not follow changes to current messages. Each function, such as IsReferral, is the fallback for one status
// field, which callers read first.
package legacy

import (
	"fmt"
	"regexp"
	"strings"
)

var referral = regexp.MustCompile(`^(Not evaluated: |Nothing was applied because )condition \w+ is not True[.;]`)

// IsReferral reports whether a Component's condition was skipped. It stands in for status.skippedConditions.
func IsReferral(message string) bool { return referral.MatchString(message) }

// AwaitsConfirmation reports whether a suspended workflow run waits for confirmation. It stands in for awaitsConfirmation of the run.
func AwaitsConfirmation(run string) bool { return strings.HasPrefix(run, "Waiting for confirmation") }

// RetainedObjects splits the message of the condition Retained. It stands in for status.retainedObjects.
func RetainedObjects(retained string) []string {
	return strings.Split(strings.TrimSuffix(strings.TrimPrefix(retained, "No longer wanted, but not deleted: "), "."), "; ")
}

// AwaitsHandover reads the message of a deleted Component's condition Ready. It stands in for status.deletionStage.
func AwaitsHandover(ready string) bool { return strings.HasPrefix(ready, "Its deletion waits") }

// IsDeleteWorkflow reads the message of a deleted Component's condition Workflow. It stands in for status.deletionStage.
func IsDeleteWorkflow(workflow string) bool {
	return strings.HasPrefix(workflow, "In the delete workflow")
}

// NamesApplication reads the message of a Space's condition Ready. It stands in for status.unhealthyApplication.
func NamesApplication(ready, name string) bool {
	return strings.Contains(ready, "Application "+name+":")
}

// IsPendingRevision reads the message of a Space's condition Ready. It stands in for status.pendingRevision.
func IsPendingRevision(ready string, revision int64) bool {
	return strings.HasPrefix(ready, fmt.Sprintf("revision %d is not released", revision))
}
