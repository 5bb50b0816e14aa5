// Package classtest holds one table of the expected effect of each reason on every consumer. Each consumer's tests call
// Check.
package classtest

import (
	"slices"
	"strings"
	"testing"
)

// table has a dash if a reason cannot reach the consumer in that column.
//
// The columns rollout, severity, ready, vald and dashboard take the reason of a component on a cluster. stalled, space,
// tree and monitor take the reason of an Application's Ready condition, and follow takes the reason of RolledOut. In
// the ready column, Pending means False with the reason Progressing.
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
ClusterGone              Offline     3        Unknown Pending     offline     false   Progressing InProgress -           -
ClusterUnavailable       Offline     3        Unknown Pending     offline     false   Progressing InProgress -           -
AddonUnavailable         Offline     3        Unknown Pending     offline     false   Progressing InProgress -           -
ClustersOffline          -           -        -       -           -           false   Progressing InProgress -           offline
DispatchFailed           Progressing 4        False   Failed      failed      false   Progressing Failed     Blocked     -
ClusterValueMissing      -           -        -       -           failed      false   Progressing Failed     Blocked     failed
AddonNotEnabled          Offline     4        False   Pending     failed      false   Unhealthy   Failed     Blocked     -
AgentOutdated            Offline     4        False   Pending     failed      false   Unhealthy   Failed     Blocked     -
DefinitionNotFound       -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
DefinitionInvalid        -           -        -       -           failed      false   Unhealthy   Failed     Blocked     failed
InvalidProperties        -           -        -       -           failed      false   Unhealthy   Failed     Blocked     failed
EvaluationExceeded       -           -        -       -           failed      false   Unhealthy   Failed     Blocked     failed
TooLarge                 -           -        -       -           failed      false   Unhealthy   Failed     Blocked     failed
DependencyCycle          -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
UnknownDependency        -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
InvalidSelector          -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
ContentInvalid           -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
ContentMissing           -           -        -       -           -           false   Progressing InProgress Blocked     -
NoClusters               -           -        -       -           -           false   Unhealthy   Failed     Blocked     failed
UnknownCluster           -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
ClusterNotBound          -           -        -       -           -           false   Unhealthy   Failed     Blocked     -
ApplyFailed              Failed      4        False   Failed      failed      false   Unhealthy   Failed     Blocked     -
FeedbackFailed           Failed      4        False   Failed      failed      false   Unhealthy   Failed     -           -
FeedbackOfWrongType      Failed      4        False   Failed      failed      false   Unhealthy   Failed     -           -
ProgressDeadlineExceeded Failed      4        False   Failed      failed      true    Unhealthy   Failed     Failed      failed
TooManyFailures          -           -        -       -           -           -       Unhealthy   -          -           failed
RolledBack               -           -        -       -           -           true    Unhealthy   Failed     -           failed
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
