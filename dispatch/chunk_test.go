package dispatch

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

func workWithChunks(chunks string, applied metav1.ConditionStatus) *workv1.ManifestWork {
	work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{RevisionAnnotation: "r2", chunksAnnotation: chunks}}}
	work.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: applied, Message: "exceeded quota"}}
	return work
}

func TestNeedsChunk(t *testing.T) {
	arrived, pending := workWithChunks("a", "True"), workWithChunks("a", "Unknown")
	for name, tc := range map[string]struct {
		parent, carrier *workv1.ManifestWork
		want            bool
	}{
		"listed":                      {workWithChunks("r2:a,b", "True"), pending, true},
		"replaced":                    {workWithChunks("r2:b", "True"), arrived, false},
		"listed by a former revision": {workWithChunks("r1:b,a", "True"), arrived, false},
		"replacement not applied":     {workWithChunks("r2:b", "False"), arrived, true},
		"replaced before it arrived":  {workWithChunks("r2:b", "Unknown"), pending, false},
		"no parent":                   {nil, arrived, false},
	} {
		if got := NeedsChunk(tc.parent, tc.carrier); got != tc.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestReadChunksReportsApplyFailure(t *testing.T) {
	got := ReadChunks(unknown(ReasonNotProcessed, ""), []*workv1.ManifestWork{workWithChunks("a", "True"), workWithChunks("b", "False")})
	if got.Reason != condition.ReasonApplyFailed || !strings.Contains(got.Message, "exceeded quota") {
		t.Errorf("got %+v", got)
	}
}
