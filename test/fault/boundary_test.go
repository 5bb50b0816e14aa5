package fault

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
)

// boundaries lists the stages of the KEP-2.2 pipeline in order.
var boundaries = []string{
	"verify", "load definition", "diff", "load workflow state", "pre-dispatch steps", "directives", "pre traits", "evaluate",
	"dispatch", "post-dispatch steps", "persist workflow", "isHealthy", "exports", "post traits",
}

// Groups of boundaries with no write between them. One kill covers a whole group.
var (
	beginning  = boundaries[:4]
	rendering  = boundaries[5:8]
	assessment = boundaries[11:13]
	preSteps   = boundaries[4:5]
	dispatched = boundaries[8:9]
	postSteps  = boundaries[9:10]
	persisting = boundaries[10:11]
	postTraits = boundaries[13:]
)

// kill records one agent kill and its result.
type kill struct {
	event string
	// effects lists the event's side effects up to the one at which the agent was killed.
	effects       []string
	after         bool
	notifications int
	recovered     bool
}

func (k kill) String() string {
	side := "before"
	if k.after {
		side = "after"
	}
	return fmt.Sprintf("killed %s effect %d of the %s event, %s", side, len(k.effects), k.event, k.effects[len(k.effects)-1])
}

// boundaries returns the boundaries that k covers. A kill before a write covers all since the previous write.
func (k kill) boundaries() []string {
	earlier, last := k.effects[:len(k.effects)-1], k.effects[len(k.effects)-1]
	if k.event == "delete" {
		return boundariesOfDeletion(earlier, last)
	}
	hasActed := slices.ContainsFunc(earlier, func(name string) bool { return name != effectStatus && name != effectFinalizer })
	behind := slices.Index(earlier, effectJob+" behind")
	added := behind >= 0 && slices.ContainsFunc(earlier[behind:], isApplying)
	switch {
	case added:
		return postTraits
	case behind >= 0 && isApplying(last) && !k.after:
		return assessment
	case behind >= 0 && isApplying(last):
		return postTraits
	case behind >= 0 && last == effectStatus:
		return persisting
	case behind >= 0 || last == effectJob+" behind":
		return postSteps
	case slices.ContainsFunc(earlier, isApplying) && last == effectStatus:
		return persisting
	case isApplying(last) && !k.after && !slices.ContainsFunc(earlier, isApplying):
		return rendering
	case slices.ContainsFunc(append(earlier, last), isApplying):
		return dispatched
	case hasActed || last != effectStatus && last != effectFinalizer:
		return preSteps
	}
	return beginning
}

func isApplying(name string) bool { return name == effectTracker || name == effectApply }

// boundariesOfDeletion is like boundaries for a delete event, which neither renders nor assesses health.
func boundariesOfDeletion(earlier []string, last string) []string {
	removing := func(name string) bool { return name == effectDelete || name == effectTrackerDelete }
	switch {
	case last == effectFinalizer:
		return persisting
	case removing(last):
		return dispatched
	case last == effectStatus && slices.ContainsFunc(earlier, removing):
		return persisting
	case last == effectHelm:
		return postSteps
	case len(earlier) == 0:
		return beginning
	}
	return preSteps
}

// kills collects the kills of a test.
type kills struct {
	mutex sync.Mutex
	list  []kill
}

func (k *kills) add(entry kill) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	k.list = append(k.list, entry)
}

// report logs the results by boundary and event, and fails if any has no kill.
func (k *kills) report(t *testing.T) {
	t.Helper()
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "BOUNDARY\tEVENT\tKILLS\tJOBS OF EACH STEP\tRELEASE REVISIONS\tNOTIFICATIONS\tRECOVERED")
	for _, boundary := range boundaries {
		for _, event := range []string{"create", "upgrade", "delete"} {
			total, recovered, notifications := 0, 0, map[int]int{}
			for _, entry := range k.list {
				if entry.event != event || !slices.Contains(entry.boundaries(), boundary) {
					continue
				}
				total++
				notifications[entry.notifications]++
				if entry.recovered {
					recovered++
				}
			}
			if event == "delete" && slices.Contains(slices.Concat(rendering, assessment, postTraits), boundary) {
				fmt.Fprintf(table, "%s\t%s\tnot applicable\t\t\t\t\n", boundary, event)
				continue
			}
			if total == 0 {
				t.Errorf("no agent was killed at boundary %s of a %s event", boundary, event)
			}
			release := map[string]string{"create": "1", "upgrade": "1 more", "delete": "0 left"}[event]
			fmt.Fprintf(table, "%s\t%s\t%d\t%s\t%s\tonce: %d, twice: %d\t%d\n",
				boundary, event, total, "1", release, notifications[1], notifications[2], recovered)
		}
	}
	_ = table.Flush() // writes to a strings.Builder cannot fail
	t.Logf("%d agents were killed:\n%s\n%s", len(k.list), text.String(),
		"Boundaries between two writes share their kills: the agent is killed before the next write, and nothing was changed since\n"+
			"the last one. A number of Jobs, revisions or notifications other than those fails the test.")
}
