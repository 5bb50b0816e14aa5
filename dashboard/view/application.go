package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/readings"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/internal/component/class"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Application is one with its components, clusters and history.
type Application struct {
	*corev1alpha1.Application
	Health Health
	Answer why.ApplicationAnswer
	// Rollout counts clusters, and Wave says in a sentence how far it is.
	Rollout    Bar
	Wave       string
	Components []Component
	// Bad are pairs that are not healthy; More is how many others there are.
	Bad       []Pair
	More      int
	Revisions []rollouts.Revision
	Actions   []Action
	// Missing says what the user may not see, or is empty.
	Missing string
}

// Component is one on all its clusters.
type Component struct {
	Name, Type string
	Counts     []Count
	Clusters   []Square
	// Size of the squares.
	Size string
}

// maxBad is how many pairs a page explains.
const maxBad = 50

func applicationPath(app *corev1alpha1.Application) string {
	return "/applications/" + app.Namespace + "/" + app.Name
}

func ofApplication(app *corev1alpha1.Application) Health {
	ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	switch rollout := app.Status.Rollout; {
	case app.Status.ObservedGeneration != app.Generation || ready == nil:
		return Progressing
	case ready.Status == metav1.ConditionTrue:
		return Good
	case app.Status.AcceptedGeneration != app.Generation || rollout != nil && rollout.Failed > 0 || class.Of(ready.Reason).NeedsAttention():
		return Failed
	case rollout != nil && rollout.Offline > 0 && rollout.Healthy+rollout.Offline == app.Status.Counts.Clusters:
		return Offline
	}
	return Progressing
}

// NewApplication shows an Application.
func NewApplication(s *state.State, app *corev1alpha1.Application, revisions []rollouts.Revision) Application {
	made := Application{Application: app, Health: ofApplication(app), Answer: why.FromHub(app), Revisions: revisions, Wave: sentence(readings.Rollout(app))}
	slices.Reverse(made.Revisions)
	if rollout := app.Status.Rollout; rollout != nil {
		progressing := max(rollout.Updated-rollout.Healthy-rollout.Failed, 0)
		made.Rollout = newBar(Count{Good, int(rollout.Healthy)}, Count{Progressing, int(progressing)}, Count{Failed, int(rollout.Failed)},
			Count{Waiting, int(rollout.Waiting)}, Count{Offline, int(rollout.Offline)})
	}
	found := pairsOf(s, app, worksOf(s, string(app.UID)))
	for _, component := range app.Spec.Components {
		one := Component{Name: component.Name, Type: component.Type}
		for _, pair := range found {
			if pair.Component == component.Name {
				one.Clusters = append(one.Clusters, Square{Name: pair.Cluster, Path: "/clusters/" + pair.Cluster, Health: pair.Health, Title: pair.Cluster + ": " + pair.Why()})
			}
		}
		one.Size = sizeFor(len(one.Clusters))
		one.Counts = count(one.Clusters, func(square Square) Health { return square.Health })
		made.Components = append(made.Components, one)
	}
	made.Bad = slices.DeleteFunc(found, func(pair Pair) bool { return pair.Health == Good })
	slices.SortStableFunc(made.Bad, func(a, b Pair) int {
		return cmp.Compare(slices.Index(healths, a.Health), slices.Index(healths, b.Health))
	})
	made.More = max(len(made.Bad)-maxBad, 0)
	made.Bad = made.Bad[:len(made.Bad)-made.More]
	made.Actions = applicationActions(app)
	if worksHidden(s) {
		if made.Missing = missingPairs(app); made.Missing == "" && len(made.Bad) > 0 {
			made.Missing = missingTimes
		}
	}
	return made
}

func applicationActions(app *corev1alpha1.Application) []Action {
	base := Action{Kind: "application", Namespace: app.Namespace, Name: app.Name}
	if app.Spec.Paused {
		return []Action{base.with("resume", "")}
	}
	actions := []Action{base.with("pause", "")}
	if rollout := app.Status.Rollout; rollout != nil && rollout.Revision > 1 {
		actions = append(actions, base.with("undo", ""))
	}
	return actions
}

// Item is an entry of a list.
type Item struct {
	Name, Path string
	Health     Health
	// Cells are what the columns after the name show.
	Cells []string
}

// List is a table of one kind.
type List struct {
	Title   string
	Columns []string
	Items   []Item
	// Problem is why something is missing.
	Problem string
	// Empty is the command that makes one, for where there is nothing.
	Empty string
	// Query is what the list is limited to.
	Query string
}

func newList[T any](title, empty string, columns []string, all []T, problem error, item func(T) Item) List {
	list := List{Title: title, Columns: columns, Empty: empty}
	if problem != nil {
		list.Problem = problem.Error()
	}
	for _, one := range all {
		list.Items = append(list.Items, item(one))
	}
	slices.SortFunc(list.Items, func(a, b Item) int {
		return cmp.Or(cmp.Compare(slices.Index(healths, a.Health), slices.Index(healths, b.Health)), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// NewApplications lists all Applications, the worst first.
func NewApplications(s *state.State) List {
	return newList("Applications", "kubectl apply -f examples/quickstart/application.yaml", []string{"Components", "Clusters", "What it waits for"},
		s.Applications.All(), s.Applications.Problem(), func(app *corev1alpha1.Application) Item {
			counts, health, because := app.Status.Counts, ofApplication(app), ""
			if health != Good {
				because = strings.TrimPrefix(why.FromHub(app).Because, "Application "+app.Namespace+"/"+app.Name+" ")
			}
			return Item{Name: app.Namespace + "/" + app.Name, Path: applicationPath(app), Health: health,
				Cells: []string{fmt.Sprintf("%d of %d healthy", counts.Healthy, counts.Desired), fmt.Sprint(counts.Clusters), because}}
		})
}
