package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/overview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// The limits of the page of a Space.
const maxSpaceOrders, maxHistory = 10, 50

// Space is the page of a Space, with the stages of its deployment, its released objects and its history.
type Space struct {
	*changev1alpha1.Space
	Health Health
	Cause  string
	// Own is what it runs, and Images are those of its containers. A base that only passes changes on has neither.
	Own    *Cell
	Images []string
	// Incomplete says why images may be missing.
	Incomplete string
	Source     Source
	// Stages are empty if the deployment has none.
	Stages []Cell
	// Released are its Applications and ValdOperatorReleases, and Orders the latest ones of its deployment.
	Released, Orders List
	// History has its latest revisions first.
	History []Change
	// Problem explains why data is missing.
	Problem string
	Actions []Action
}

// Change is a published revision of a Space.
type Change struct {
	Revision      int64
	Time          time.Time
	Path, By, Why string
	Commit        Link
	// Where names the stages that run it, or says that it is released or pending.
	Where string
}

// NewSpace builds the page of a Space. The history matches wheel rollout history.
func NewSpace(s *state.State, space *changev1alpha1.Space, history []operations.HistoryEntry) Space {
	page := Space{Space: space, Health: Empty, Source: sourceOf(s, space), Actions: spaceActions(s, space), Released: releasedBy(s, space)}
	base := baseOf(s, space)
	for _, deployment := range deploymentsOf(s) {
		isMember := deployment.Name == base.Name || slices.ContainsFunc(deployment.Rows, func(row overview.Row) bool { return row.Space == space.Name })
		if deployment.Kind == overview.KindSpace && deployment.Namespace == space.Namespace && isMember {
			page.addDeployment(deployment, openDecisions(s))
		}
	}
	orders := slices.DeleteFunc(s.Orders.All(), func(order *changev1alpha1.ChangeOrder) bool {
		return order.Namespace != space.Namespace || order.Spec.Space != base.Name
	})
	page.Orders = newList("", "", orderColumns, orders, nil, orderItem)
	page.Orders.Items = page.Orders.Items[:min(len(orders), maxSpaceOrders)]
	for _, entry := range slices.Backward(history[max(len(history)-maxHistory, 0):]) {
		page.History = append(page.History, newChange(s, space.Namespace, entry))
	}
	if err := cmp.Or(s.Revisions.Problem(), s.Orders.Problem()); err != nil {
		page.Problem = "Revisions or orders may be missing: " + err.Error()
	}
	return page
}

// addDeployment adds the stages. A Space without its own row takes the worst state of all stages.
func (p *Space) addDeployment(deployment overview.Deployment, decisions decisions) {
	cells := cellsOf(deployment, deployment.Rows, decisions)
	for i, row := range deployment.Rows {
		cells[i].IsNamed = false
		if row.Space == p.Name {
			p.Own, p.Images, p.Incomplete = &cells[i], row.Images, row.Incomplete
		}
	}
	if p.Own != nil {
		p.Health, p.Cause = p.Own.Health, p.Own.Cause
	} else {
		p.Health = healthOfState(slices.MinFunc(deployment.Rows, func(a, b overview.Row) int { return a.State.Compare(b.State) }).State)
		p.Cause = overview.Source(p.Space).Message
	}
	if p.Own == nil || len(cells) > 1 {
		p.Stages = cells
	}
}

func releasedBy(s *state.State, space *changev1alpha1.Space) List {
	namespace := cmp.Or(space.Spec.TargetNamespace, space.Namespace)
	return newList("", "", applicationColumns, space.Status.Objects, nil, func(object changev1alpha1.ReleasedObject) Item {
		if app, found := s.Applications.Get(namespace, object.Name); found && object.Kind == overview.KindApplication {
			return applicationItem(app)
		}
		item := Item{Name: namespace + "/" + object.Name, Cells: []string{"", "", object.Kind + ": it does not exist, or you may not see it"}}
		if vald, found := s.Valds.Get(namespace, object.Name); found && object.Kind != overview.KindApplication {
			item.Path, item.Health, item.Cells = valdPath(vald), valdHealth(vald), []string{object.Kind, "", ""}
		}
		return item
	})
}

func newChange(s *state.State, namespace string, entry operations.HistoryEntry) Change {
	change := Change{
		Revision: entry.Revision, Time: entry.Time, Path: "/packages/" + namespace + "/" + entry.PackageRevision, By: entry.By, Why: entry.Why,
		Where: cmp.Or(strings.Join(entry.Stages, ", "), entry.Status),
	}
	if revision, found := s.Revisions.Get(namespace, entry.PackageRevision); found && entry.Commit != "" {
		if commit := commitOf(s, revision); commit != nil {
			change.Commit = commitLink(commit)
		}
	}
	return change
}

func spaceActions(s *state.State, space *changev1alpha1.Space) []Action {
	base := Action{Kind: "space", Namespace: space.Namespace, Name: space.Name}
	switch pause := space.Status.Pause; {
	case space.TargetsHub() || space.DeletionTimestamp != nil:
		return nil
	case pause != nil && pause.Space != space.Name: // only the upstream can be resumed
		base.Name = pause.Space
		return []Action{base.with("resume", "")}
	case space.Spec.Paused:
		return []Action{base.with("resume", "")}
	}
	actions := []Action{base.with("pause", "")}
	if space.Status.DriftPause != nil {
		actions = append(actions, base.with("resume", ""))
	}
	if slices.ContainsFunc(s.Revisions.All(), func(revision *packagev1alpha1.PackageRevision) bool {
		pkg := changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}
		return revision.Namespace == space.Namespace && pkg == space.Spec.Package && revision.Status.Revision > 1
	}) {
		actions = append(actions, base.with("undo", ""))
	}
	return actions
}
