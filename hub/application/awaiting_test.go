package application

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestAwaitingAction(t *testing.T) {
	work := func(name, reason string) dispatch.Work {
		return dispatch.Work{Object: "Component shop/" + name, AwaitedAction: reason, Annotations: map[string]string{dispatch.RevisionAnnotation: "r2"}}
	}
	works := rollout.Works{"nested": {work("web", "")}, "stale": {work("web", "")}, "faulty": {work("web", "anything")}}
	for i := range 60 {
		works[fmt.Sprintf("c%02d", i)] = []dispatch.Work{work("db", condition.ReasonWorkflowFailed)}
	}
	lost := ocm.Diagnosis{AwaitedAction: condition.ReasonStatusLost}
	got := awaitingAction("shop", works, map[ocm.CauseQuery]ocm.Diagnosis{
		{Cluster: "nested", Component: "web", Revision: "r2"}: lost, {Cluster: "stale", Component: "web", Revision: "r1"}: lost,
	})
	if len(got) != 2 || got[0].Count != 60 || len(got[0].Clusters) != maxAwaiting || !strings.HasSuffix(got[0].Message, "wheel rollout retry component/db -n shop") ||
		got[1].Count != 1 || !strings.Contains(got[1].Message, "wheel rollout workflow skip component/web -n shop --clusters nested") {
		t.Errorf("got %+v", got)
	}
}
