package dashboard

import (
	"strings"
	"testing"
)

func TestDiffPanicReleasesSlot(t *testing.T) {
	d := &diffs{slots: make(chan struct{}, 1)}
	if got := d.compute(diffJob{}, func() bool { panic("broken") }); !strings.Contains(got.problem, "broken") || len(d.slots) > 0 {
		t.Errorf("got %+v, and %d slots are taken", got, len(d.slots))
	}
}
