package kinds

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// Table shows objects of one kind, a line each.
type Table struct {
	kind Kind
	// Namespaces adds the namespace column, and Wide the optional columns.
	Namespaces, Wide bool
	// NameKind uses the kind as the header of the name column, for output with several tables.
	NameKind bool

	columns *terminal.Columns
}

// NewTable returns a Table for the kind.
func (k Kind) NewTable(out io.Writer) *Table {
	return &Table{kind: k, columns: terminal.NewColumns(out)}
}

// Print writes objects, preceded by the header on the first call.
func (t *Table) Print(objects []unstructured.Unstructured, now time.Time) error {
	rows := t.header()
	for i := range objects {
		objectState, err := t.kind.state(&objects[i])
		if err != nil {
			return err
		}
		rows = append(rows, t.line(&objects[i], objectState, now))
	}
	return t.columns.Write(rows)
}

// PrintDeleted writes an object that is gone.
func (t *Table) PrintDeleted(object *unstructured.Unstructured, now time.Time) error {
	gone := state{cells: make([]string, len(t.kind.columns)), wide: make([]string, len(t.kind.wide)), observed: true}
	gone.ready = metav1.Condition{Status: metav1.ConditionFalse, Reason: "Deleted"}
	return t.columns.Write(append(t.header(), t.line(object, gone, now)))
}

func (t *Table) header() [][]string {
	if t.columns.Begun() {
		return nil
	}
	name := "NAME"
	if t.NameKind {
		name = strings.ToUpper(t.kind.Kind)
	}
	return [][]string{t.row("NAMESPACE", name, append(slices.Clone(t.kind.columns), "READY", "REASON"), t.kind.wide, []string{"AGE", "MESSAGE"})}
}

func (t *Table) line(object *unstructured.Unstructured, objectState state, now time.Time) []string {
	status, reason, message := objectState.readiness()
	last := []string{terminal.Age(object.GetCreationTimestamp().Time, now), message}
	return t.row(object.GetNamespace(), object.GetName(), append(objectState.cells, status, reason), objectState.wide, last)
}

// row assembles the enabled columns.
func (t *Table) row(namespace, name string, cells, wide, last []string) []string {
	row := append([]string{namespace, name}, cells...)
	if !t.Namespaces {
		row = row[1:]
	}
	if t.Wide {
		row = append(row, wide...)
	}
	row = append(row, last...)
	for i := range row[:len(row)-1] {
		row[i] = cmp.Or(row[i], "-")
	}
	return row
}

// readiness returns the status and reason of Ready, and its message unless it is True. A stale status is Unknown.
func (s state) readiness() (status, reason, message string) {
	switch {
	case !s.observed:
		return string(metav1.ConditionUnknown), "NotSeenYet", "the newest spec has not been processed yet"
	case s.ready.Status == "":
		return string(metav1.ConditionUnknown), "NotSeenYet", ""
	case s.ready.Status == metav1.ConditionTrue:
		return string(s.ready.Status), s.ready.Reason, ""
	}
	return string(s.ready.Status), s.ready.Reason, s.ready.Message
}
