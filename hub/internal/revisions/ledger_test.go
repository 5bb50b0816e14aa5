package revisions

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/hub/internal/variants"
)

func TestManyValuesAreSplitIntoRecords(t *testing.T) {
	wanted := map[string]variants.Inputs{}
	for i := range 40 {
		wanted[fmt.Sprint("c", i)] = variants.Inputs{Values: map[string]string{"annotations.a": fmt.Sprint(i, strings.Repeat("x", 30<<10))}}
	}
	stored := &Ledger{records: map[int64]*storedRecord{}, latest: map[clusterAt]Entry{}}
	for _, record := range stored.missing(1, wanted) {
		stored.add(stored.last+1, record, time.Time{})
	}
	if left := stored.missing(1, wanted); stored.last != 3 || len(left) > 0 {
		t.Errorf("%d records, and %d are missing", stored.last, len(left))
	}
}
