package events

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
)

// Entry is one event, which may have happened more than once.
type Entry struct {
	Time      time.Time `json:"time"`
	Count     int32     `json:"count"`
	Type      string    `json:"type"`
	Kind      string    `json:"kind"`
	Namespace string    `json:"namespace,omitempty"`
	Name      string    `json:"name"`
	Reason    string    `json:"reason"`
	Message   string    `json:"message"`
}

// defaultNamespace holds the events of cluster-scoped objects.
const defaultNamespace = metav1.NamespaceDefault

// List returns the events of a tree, oldest first, with one request per namespace. If a namespace is unreadable, it
// returns the other events along with the error.
func List(ctx context.Context, reader client.Reader, tree *live.Node) ([]Entry, error) {
	treeMembers := membersOf(tree)
	var entries []Entry
	var failures []error
	for _, namespace := range namespaces(tree) {
		found := &corev1.EventList{}
		if err := reader.List(ctx, found, client.InNamespace(namespace)); err != nil {
			failures = append(failures, fmt.Errorf("reading the events of namespace %s: %w", namespace, err))
			continue
		}
		for i := range found.Items {
			if treeMembers.contains(found.Items[i].InvolvedObject) {
				entries = append(entries, entryOf(&found.Items[i]))
			}
		}
	}
	sortEntries(entries)
	return entries, errors.Join(failures...)
}

func sortEntries(entries []Entry) {
	slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Name, b.Name)) })
}

// namespaces returns the namespaces that may hold events of the tree.
func namespaces(tree *live.Node) []string {
	found := map[string]bool{}
	tree.Walk(func(node *live.Node) { found[cmp.Or(node.Namespace, defaultNamespace)] = true })
	return slices.Sorted(maps.Keys(found))
}

// entryOf converts an event of either API version. Events with a series store their count there.
func entryOf(event *corev1.Event) Entry {
	last := event.LastTimestamp.Time
	count := event.Count
	if series := event.Series; series != nil {
		last, count = series.LastObservedTime.Time, series.Count
	}
	for _, other := range []time.Time{event.EventTime.Time, event.FirstTimestamp.Time, event.CreationTimestamp.Time} {
		if last.IsZero() {
			last = other
		}
	}
	ref := event.InvolvedObject
	return Entry{
		Time: last, Count: max(count, 1), Type: terminal.Clean(event.Type),
		Kind: terminal.Clean(ref.Kind), Namespace: ref.Namespace, Name: terminal.Clean(ref.Name),
		Reason: terminal.Clean(event.Reason), Message: terminal.Clean(event.Message),
	}
}

// Print writes entries as a table.
func Print(out io.Writer, entries []Entry, now time.Time) error {
	rows := [][]string{{"AGE", "COUNT", "TYPE", "OBJECT", "REASON", "MESSAGE"}}
	for _, entry := range entries {
		rows = append(rows, entry.row(now))
	}
	return terminal.Table(out, rows)
}

func (e Entry) row(now time.Time) []string {
	return []string{
		duration.HumanDuration(max(now.Sub(e.Time), 0)), strconv.Itoa(int(e.Count)), e.Type,
		object.Key{Kind: e.Kind, Namespace: e.Namespace, Name: e.Name}.String(), e.Reason, e.Message,
	}
}

// PrintLine writes the entry as a single line, for streaming.
func (e Entry) PrintLine(out io.Writer) error {
	ref := object.Key{Kind: e.Kind, Namespace: e.Namespace, Name: e.Name}
	line := fmt.Sprintf("%s  %dx  %-7s  %s  %s: %s", e.Time.Local().Format(time.TimeOnly), e.Count, e.Type, ref, e.Reason, e.Message)
	_, err := fmt.Fprintln(out, terminal.Cut(line, terminal.Width(out)))
	return err
}
