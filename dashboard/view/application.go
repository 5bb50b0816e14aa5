package view

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/cli/readings"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/overview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Application is the page of an Application, with its components, clusters and history.
type Application struct {
	*corev1alpha1.Application
	Health Health
	Answer why.ApplicationAnswer
	// Cause is the problem that the hub reports, if any. Awaited describes the workflows that wait for a user.
	Cause   string
	Awaited []string
	// Space is the Space that released the Application from Source. Both are empty if a user applied it.
	Space  Link
	Source Source
	// Rollout counts clusters by health, and Wave describes the progress in one sentence.
	Rollout    Bar
	Wave       string
	Components []Component
	// Bad lists unhealthy pairs, and More counts those that were omitted.
	Bad       []Pair
	More      int
	Revisions []rollouts.Revision
	Actions   []Action
	// Missing describes the data that the user may not read, if any.
	Missing string
}

// Component shows one component across its clusters.
type Component struct {
	Name, Type string
	Counts     []Count
	Clusters   []Square
	// Size of the squares.
	Size string
}

// maxBad is the maximum number of unhealthy pairs on a page.
const maxBad = 50

func applicationPath(app *corev1alpha1.Application) string {
	return "/applications/" + app.Namespace + "/" + app.Name
}

// decisionOfApplication names the decision that an Application waits for, or is empty.
func decisionOfApplication(app *corev1alpha1.Application) string {
	switch {
	case app.Status.PendingRemoval != nil && len(app.Status.PendingRemoval.Clusters) > 0:
		return "needs confirmation"
	case len(app.Status.AwaitingAction) > 0:
		return "needs an action"
	}
	return ""
}

// spaceOf returns the Space that has released an Application, if the user can see one.
func spaceOf(s *state.State, app *corev1alpha1.Application) (*changev1alpha1.Space, bool) {
	key, _ := operations.SpaceOf(app)
	space, found := s.Spaces.Get(key.Namespace, key.Name)
	return space, found && string(space.UID) == app.Labels[changev1alpha1.SpaceUIDLabel]
}

// rolloutBar counts a cluster that cannot apply the revision as failed. The rollout does so only after its deadline.
func rolloutBar(app *corev1alpha1.Application) Bar {
	rollout := app.Status.Rollout
	if rollout == nil {
		return nil
	}
	rejecting, counted := sets.New[string](), sets.New[string]()
	for _, feedback := range app.Status.UnhealthyComponents {
		if class.Of(feedback.Reason).FailsCluster() {
			counted.Insert(feedback.Cluster)
		} else if feedback.CannotApply {
			rejecting.Insert(feedback.Cluster)
		}
	}
	progressing := int(max(rollout.Updated-rollout.Healthy-rollout.Failed, 0))
	rejected := min(rejecting.Difference(counted).Len(), progressing)
	return newBar(Count{Good, int(rollout.Healthy)}, Count{Progressing, progressing - rejected}, Count{Failed, int(rollout.Failed) + rejected},
		Count{Waiting, int(rollout.Waiting)}, Count{Offline, int(rollout.Offline)})
}

// NewApplication builds the page of an Application.
func NewApplication(s *state.State, app *corev1alpha1.Application, revisions []rollouts.Revision) Application {
	status := overview.OfApplication(app)
	page := Application{
		Application: app, Health: healthOfState(status.State), Cause: status.Message, Answer: why.FromHub(app), Revisions: revisions,
		Rollout: rolloutBar(app), Wave: sentence(readings.Rollout(app)), Space: Link{Text: app.Annotations[changev1alpha1.SpaceAnnotation]},
	}
	if slices.ContainsFunc(app.Status.UnhealthyComponents, func(feedback corev1alpha1.ComponentReading) bool { return feedback.CannotApply }) {
		page.Wave = "" // it would say that the cluster may only need more time
	}
	slices.Reverse(page.Revisions)
	for _, waiting := range app.Status.AwaitingAction {
		page.Awaited = append(page.Awaited, action.Describe(waiting))
	}
	if space, ok := spaceOf(s, app); ok {
		page.Space.Path, page.Source, page.Actions = spacePath(space.Namespace, space.Name), sourceOf(s, space), spaceActions(s, space)
	} else {
		page.Actions = applicationActions(app)
	}
	appPairs := pairsOf(s, app, worksOf(s, string(app.UID)))
	for _, component := range app.Spec.Components {
		row := Component{Name: component.Name, Type: component.Type}
		for _, pair := range appPairs {
			if pair.Component == component.Name {
				row.Clusters = append(row.Clusters, Square{Name: pair.Cluster, Path: "/clusters/" + pair.Cluster, Health: pair.Health, Title: pair.Cluster + ": " + pair.Why()})
			}
		}
		row.Size = sizeFor(len(row.Clusters))
		row.Counts = count(row.Clusters, func(square Square) Health { return square.Health })
		page.Components = append(page.Components, row)
	}
	page.Bad = slices.DeleteFunc(appPairs, func(pair Pair) bool { return pair.Health == Good })
	slices.SortStableFunc(page.Bad, func(a, b Pair) int {
		return cmp.Compare(slices.Index(healths, a.Health), slices.Index(healths, b.Health))
	})
	page.More = max(len(page.Bad)-maxBad, 0)
	page.Bad = page.Bad[:len(page.Bad)-page.More]
	if worksHidden(s) {
		if page.Missing = missingPairs(app); page.Missing == "" && len(page.Bad) > 0 {
			page.Missing = missingTimes
		}
	}
	return page
}

func applicationActions(app *corev1alpha1.Application) []Action {
	base := Action{Kind: "application", Namespace: app.Namespace, Name: app.Name}
	if app.Spec.Paused {
		return []Action{base.with("resume", "")}
	}
	actions := []Action{base.with("pause", "")}
	if app.Status.DriftPause != nil {
		actions = append(actions, base.with("resume", ""))
	}
	if rollout := app.Status.Rollout; rollout != nil && rollout.Revision > 1 {
		actions = append(actions, base.with("undo", ""))
	}
	return actions
}

// Item is an entry of a list.
type Item struct {
	Name, Path string
	Health     Health
	// Cells holds the columns after the name.
	Cells []string
	// Decision is what a user has to decide, such as "needs approval", or empty.
	Decision string
	// HasEnded marks an item that is listed only as history.
	HasEnded bool
	ended    time.Time
}

// compareItems puts open decisions first, then the worst health, and history last.
func compareItems(a, b Item) int {
	return cmp.Or(trueFirst(a.Decision != "", b.Decision != ""), trueFirst(!a.HasEnded, !b.HasEnded), b.ended.Compare(a.ended),
		cmp.Compare(slices.Index(healths, a.Health), slices.Index(healths, b.Health)), cmp.Compare(a.Name, b.Name))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// List is a table of one kind.
type List struct {
	Title   string
	Columns []string
	Items   []Item
	// Problem explains why items are missing.
	Problem string
	// Empty is the command to suggest if the list is empty.
	Empty string
	// Query is the search text that filters the list.
	Query string
}

func newList[T any](title, empty string, columns []string, all []T, problem error, item func(T) Item) List {
	list := List{Title: title, Columns: columns, Empty: empty}
	if problem != nil {
		list.Problem = problem.Error()
	}
	for _, object := range all {
		list.Items = append(list.Items, item(object))
	}
	slices.SortFunc(list.Items, compareItems)
	return list
}

// NewApplications lists all Applications: open decisions first, and then the worst.
func NewApplications(s *state.State) List {
	return newList("Applications", "kubectl apply -f examples/quickstart/application.yaml", applicationColumns, s.Applications.All(), s.Applications.Problem(), applicationItem)
}

var applicationColumns = []string{"Components", "Clusters", "Cause"}

func applicationItem(app *corev1alpha1.Application) Item {
	counts, status := app.Status.Counts, overview.OfApplication(app)
	return Item{
		Name: app.Namespace + "/" + app.Name, Path: applicationPath(app), Health: healthOfState(status.State), Decision: decisionOfApplication(app),
		Cells: []string{fmt.Sprintf("%d of %d healthy", counts.Healthy, counts.Desired), fmt.Sprint(counts.Clusters), status.Message},
	}
}
