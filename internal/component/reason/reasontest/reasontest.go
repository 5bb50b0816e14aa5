// Package reasontest has the expected effect of each reason on everything that interprets reasons, in one table.
package reasontest

import (
	"slices"
	"strings"
	"testing"
)

// table has a dash where a reason cannot reach the reader of that column.
//
// Rollout, severity, ready, vald and dashboard get the reason of a component on a cluster. Stalled, space, tree and monitor get that of
// an Application's Ready condition, and follow gets that of RolledOut. In column ready, Pending is False with the reason Progressing.
const table = `
reason                   rollout     severity ready   vald        dashboard   stalled space       tree       monitor     follow
Progressing              Progressing 2        Pending Progressing progressing false   Progressing InProgress Progressing wait
NotDispatched            Progressing 2        Pending Progressing progressing -       -           InProgress -           -
StaleCache               Progressing 2        Pending Progressing progressing -       -           InProgress -           -
Terminating              Progressing 2        Pending Progressing progressing -       -           InProgress -           -
NotApplied               Progressing 2        Pending Progressing progressing -       -           InProgress -           -
NotProcessed             Progressing 2        Pending Progressing progressing -       -           InProgress -           -
WaitingForRollout        -           0        Pending Progressing waiting     -       -           InProgress -           -
WaitingForDependency     Progressing 1        Pending -           waiting     -       -           InProgress -           -
Waiting                  -           -        -       -           -           -       -           -          -           wait
Paused                   -           -        -       -           progressing false   Progressing InProgress Blocked     wait
NotAvailable             Progressing 3        Unknown Progressing progressing false   Progressing InProgress -           -
ClusterGone              Offline     2        Pending Pending     offline     false   Progressing InProgress -           -
ClusterUnavailable       Offline     3        Unknown Pending     offline     false   Progressing InProgress -           -
AddonUnavailable         Offline     3        Unknown Pending     offline     false   Progressing InProgress -           -
ClustersOffline          -           -        -       -           -           false   Progressing InProgress -           offline
DispatchFailed           Progressing 4        False   Failed      failed      false   Progressing Failed     Blocked     -
ClusterValueMissing      -           -        -       -           progressing false   Progressing InProgress Blocked     failed
AddonNotEnabled          Offline     4        False   Pending     offline     false   Unhealthy   InProgress Blocked     -
AgentOutdated            Offline     4        False   Progressing progressing false   Unhealthy   InProgress Blocked     -
DefinitionNotFound       -           -        -       -           -           false   Unhealthy   InProgress Blocked     -
DefinitionInvalid        -           -        -       -           progressing false   Unhealthy   InProgress Blocked     failed
InvalidProperties        -           -        -       -           progressing false   Unhealthy   InProgress Blocked     failed
EvaluationExceeded       -           -        -       -           progressing false   Unhealthy   InProgress Blocked     failed
TooLarge                 -           -        -       -           progressing false   Unhealthy   InProgress Blocked     failed
DependencyCycle          -           -        -       -           -           false   Progressing InProgress Blocked     -
UnknownDependency        -           -        -       -           -           false   Progressing InProgress Blocked     -
InvalidSelector          -           -        -       -           -           false   Progressing InProgress Blocked     -
ContentInvalid           -           -        -       -           -           false   Progressing InProgress Blocked     -
ContentMissing           -           -        -       -           -           false   Progressing InProgress Blocked     -
NoClusters               -           -        -       -           -           false   Unhealthy   InProgress Blocked     failed
UnknownCluster           -           -        -       -           -           false   Unhealthy   InProgress Blocked     -
ClusterNotBound          -           -        -       -           -           false   Unhealthy   InProgress Blocked     -
ApplyFailed              Failed      4        False   Failed      failed      false   Unhealthy   Failed     Blocked     -
FeedbackFailed           Failed      3        Unknown Failed      failed      false   Progressing InProgress -           -
FeedbackOfWrongType      Failed      3        Unknown Failed      failed      false   Progressing InProgress -           -
ProgressDeadlineExceeded Failed      4        False   Failed      failed      true    Unhealthy   Failed     Failed      failed
TooManyFailures          -           -        -       -           -           -       Unhealthy   -          -           failed
RolledBack               -           -        -       -           -           true    Unhealthy   InProgress -           failed
Failed                   -           -        -       -           -           -       Unhealthy   -          -           -
Claimed                  Failed      5        False   Failed      failed      true    Unhealthy   Failed     Blocked     -
OfANewerHub              Progressing 2        Pending Progressing progressing false   Progressing InProgress Blocked     wait
`

// Check compares what effect returns for each reason with a column of the table.
func Check(t *testing.T, column string, effect func(reason string) string) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(table), "\n")
	at := slices.Index(strings.Fields(lines[0]), column)
	if at < 1 {
		t.Fatalf("the table has no column %s", column)
	}
	for _, line := range lines[1:] {
		row := strings.Fields(line)
		if reason, want := row[0], row[at]; want != "-" {
			if got := effect(reason); got != want {
				t.Errorf("%s of %s is %s, want %s", column, reason, got, want)
			}
		}
	}
}
