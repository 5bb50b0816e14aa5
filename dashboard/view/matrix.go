package view

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/internal/overview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Matrix shows what runs where: deployments by stages.
type Matrix struct {
	// Staged are the deployments that have stages, and Unstaged the rows of the others.
	Staged   []MatrixTable
	Unstaged []Cell
	// Query and Only limit the deployments. Only is "behind", "unhealthy" or empty.
	Query, Only string
	// All, Behind and Unhealthy count the deployments that match Query.
	All, Behind, Unhealthy int
	// Problem explains why deployments are missing.
	Problem string
}

// MatrixTable has the deployments that end in the same stage. One table for all would push the stages of other teams off the screen.
type MatrixTable struct {
	Stages []Column
	Lines  []MatrixLine
}

// Column is a stage of a MatrixTable.
type Column struct {
	Name string
	// Behind is the number of deployments whose latest revision it lacks.
	Behind int
}

// MatrixLine is a deployment. It has a list of cells for each stage, because a stage can have any number of Spaces.
type MatrixLine struct {
	Namespace, Name, Path string
	Latest                int64
	Stages                [][]Cell
}

// Cell is what one Space or Application runs.
type Cell struct {
	// Name has the namespace and the name of the Space or Application.
	Name, Path   string
	Stage, Space string
	Health       Health
	Revision     int64
	// Version has the charts and the commit, or else the images.
	Version string
	// Lacks is the latest revision of the deployment if this is an earlier one, and otherwise 0.
	Lacks int64
	// Clusters shows the number of healthy clusters.
	Clusters string
	Cause    string
	// Decision links to the pending user decision, if any.
	Decision Link
	// IsNamed is set if the stage has other Spaces too.
	IsNamed bool
}

// NewMatrix builds the matrix of the deployments that match a query and a filter.
func NewMatrix(s *state.State, query, only string) Matrix {
	page, decisions := Matrix{Query: query, Only: only}, openDecisions(s)
	for _, err := range []error{s.Spaces.Problem(), s.Applications.Problem(), s.Orders.Problem()} {
		if err != nil && !meta.IsNoMatchError(err) {
			page.Problem = cmp.Or(page.Problem, "Deployments may be missing: "+err.Error())
		}
	}
	staged := map[string][]overview.Deployment{}
	for _, deployment := range deploymentsOf(s) {
		if !matches(deployment, query) {
			continue
		}
		isBehind := slices.ContainsFunc(deployment.Rows, isBehind)
		isUnhealthy := slices.ContainsFunc(deployment.Rows, func(row overview.Row) bool { return row.State.Compare(overview.Waiting) < 0 })
		page.All, page.Behind, page.Unhealthy = page.All+1, page.Behind+countIf(isBehind), page.Unhealthy+countIf(isUnhealthy)
		switch {
		case only == "behind" && !isBehind, only == "unhealthy" && !isUnhealthy:
		case slices.ContainsFunc(deployment.Rows, func(row overview.Row) bool { return row.Stage != "" }):
			last := deployment.Rows[len(deployment.Rows)-1].Stage
			staged[last] = append(staged[last], deployment)
		default:
			page.Unstaged = append(page.Unstaged, cellsOf(deployment, deployment.Rows, decisions)...)
		}
	}
	for _, last := range slices.Sorted(maps.Keys(staged)) {
		page.Staged = append(page.Staged, arrange(overview.NewMatrix(staged[last]), decisions))
	}
	slices.SortStableFunc(page.Staged, func(a, b MatrixTable) int {
		return cmp.Or(trueFirst(a.Lines[0].needsDecision(), b.Lines[0].needsDecision()), len(b.Lines)-len(a.Lines))
	})
	slices.SortStableFunc(page.Unstaged, func(a, b Cell) int {
		return cmp.Or(trueFirst(a.needsDecision(), b.needsDecision()), slices.Index(healths, a.Health)-slices.Index(healths, b.Health))
	})
	return page
}

func deploymentsOf(s *state.State) []overview.Deployment {
	return overview.Deployments(overview.Objects{Spaces: s.Spaces.All(), Applications: s.Applications.All(), Orders: s.Orders.All()})
}

func isBehind(row overview.Row) bool { return row.Behind }

func countIf(ok bool) int {
	if ok {
		return 1
	}
	return 0
}

func matches(deployment overview.Deployment, query string) bool {
	return query == "" || slices.ContainsFunc(deployment.Rows, func(row overview.Row) bool {
		text := append([]string{row.Namespace + "/" + row.Name, row.Label(), row.Commit, string(row.State), row.Message}, row.Images...)
		return strings.Contains(strings.ToLower(strings.Join(text, " ")), strings.ToLower(query))
	})
}

// arrange puts deployments with an open decision first. The others keep their place, so that lines do not move during a rollout.
func arrange(matrix overview.Matrix, decisions decisions) MatrixTable {
	columns, lines := make([]Column, len(matrix.Stages)), make([]MatrixLine, len(matrix.Lines))
	for i, stage := range matrix.Stages {
		columns[i].Name = cmp.Or(stage, "no stage")
	}
	for i, line := range matrix.Lines {
		lines[i] = MatrixLine{Namespace: line.Namespace, Name: line.Name, Path: spacePath(line.Namespace, line.Name), Latest: line.Latest}
		for stage, rows := range line.Cells {
			lines[i].Stages = append(lines[i].Stages, cellsOf(line.Deployment, rows, decisions))
			columns[stage].Behind += countIf(slices.ContainsFunc(rows, isBehind))
		}
	}
	slices.SortStableFunc(lines, func(a, b MatrixLine) int { return trueFirst(a.needsDecision(), b.needsDecision()) })
	return MatrixTable{columns, lines}
}

func (l MatrixLine) needsDecision() bool {
	return slices.ContainsFunc(l.Stages, func(cells []Cell) bool { return slices.ContainsFunc(cells, Cell.needsDecision) })
}

func (c Cell) needsDecision() bool { return c.Decision.Text != "" }

func cellsOf(deployment overview.Deployment, rows []overview.Row, decisions decisions) []Cell {
	cells := make([]Cell, len(rows))
	for i, row := range rows {
		cell := Cell{
			Name: row.Namespace + "/" + cmp.Or(row.Space, row.Name), Path: rowPath(row), Stage: row.Stage, Space: row.Space, Health: healthOfState(row.State),
			Revision: row.Revision, Version: versionLabel(row.Version), Cause: row.Message, Decision: decisions.forRow(row), IsNamed: len(rows) > 1,
			Clusters: fmt.Sprintf("%d/%d clusters", row.Clusters.Healthy, row.Clusters.Desired),
		}
		if row.Hub {
			cell.Clusters = "on the hub"
		}
		if row.Behind && deployment.Latest > row.Revision {
			cell.Lacks = deployment.Latest
		}
		cells[i] = cell
	}
	return cells
}

func rowPath(row overview.Row) string {
	if row.Kind == overview.KindApplication {
		return "/applications/" + row.Namespace + "/" + row.Name
	}
	return spacePath(row.Namespace, row.Space)
}

// versionLabel falls back to the first image, without its registry, for manifests that do not come from git.
func versionLabel(version overview.Version) string {
	if label := version.Label(); label != "" || len(version.Images) == 0 {
		return label
	}
	image, _, _ := strings.Cut(path.Base(version.Images[0]), "@")
	if more := len(version.Images) - 1; more > 0 {
		return fmt.Sprintf("%s and %d more", image, more)
	}
	return image
}

// decisions indexes pending user decisions by the Space or Application that waits for them.
type decisions struct{ spaces, applications map[types.NamespacedName]Link }

func openDecisions(s *state.State) decisions {
	open := decisions{spaces: map[types.NamespacedName]Link{}, applications: map[types.NamespacedName]Link{}}
	for _, app := range s.Applications.All() {
		if decision := decisionOfApplication(app); decision != "" {
			open.applications[types.NamespacedName{Namespace: app.Namespace, Name: app.Name}] = Link{decision, applicationPath(app)}
		}
	}
	waiting := slices.DeleteFunc(s.Orders.All(), func(order *changev1alpha1.ChangeOrder) bool { return decisionOfOrder(order) == "" })
	slices.SortFunc(waiting, func(a, b *changev1alpha1.ChangeOrder) int { // the earliest revision is written last, because it is next
		return cmp.Or(cmp.Compare(b.Status.RevisionNumber, a.Status.RevisionNumber), cmp.Compare(b.Name, a.Name))
	})
	for _, order := range waiting {
		for _, stage := range order.Status.Stages {
			if stage.Name != order.Status.Next {
				continue
			}
			for _, name := range spacesOf(stage) {
				open.spaces[types.NamespacedName{Namespace: order.Namespace, Name: name}] = Link{decisionOfOrder(order), orderPath(order)}
			}
		}
	}
	return open
}

func (d decisions) forRow(row overview.Row) Link {
	return cmp.Or(d.forApplications(row), d.spaces[types.NamespacedName{Namespace: row.Namespace, Name: row.Space}])
}

func (d decisions) forApplications(row overview.Row) Link {
	for _, name := range row.Applications {
		if decision, found := d.applications[types.NamespacedName{Namespace: row.TargetNamespace, Name: name}]; found {
			return decision
		}
	}
	return Link{}
}
