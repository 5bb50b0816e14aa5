package overview

import "slices"

// Matrix is a table of deployments by stage.
type Matrix struct {
	// Stages head the columns, in the order of promotion. The first is "" if there are rows without a stage.
	Stages []string
	Lines  []Line
}

// Line is a deployment in a Matrix.
type Line struct {
	Deployment
	// Cells has an entry for each stage of the Matrix: no row if the deployment lacks the stage, and several if the stage has several Spaces.
	Cells [][]Row
}

// NewMatrix arranges deployments by their stages.
func NewMatrix(deployments []Deployment) Matrix {
	matrix := Matrix{}
	for _, deployment := range deployments {
		matrix.Stages = withStages(matrix.Stages, deployment.Rows)
	}
	if at := slices.Index(matrix.Stages, ""); at > 0 {
		matrix.Stages = slices.Insert(slices.Delete(matrix.Stages, at, at+1), 0, "")
	}
	for _, deployment := range deployments {
		line := Line{Deployment: deployment, Cells: make([][]Row, len(matrix.Stages))}
		for _, row := range deployment.Rows {
			at := slices.Index(matrix.Stages, row.Stage)
			line.Cells[at] = append(line.Cells[at], row)
		}
		matrix.Lines = append(matrix.Lines, line)
	}
	return matrix
}

// withStages inserts each new stage before the next one of its deployment that is known, or else at the end.
func withStages(stages []string, rows []Row) []string {
	before := len(stages)
	for _, row := range slices.Backward(rows) {
		if at := slices.Index(stages, row.Stage); at >= 0 {
			before = min(before, at)
		} else {
			stages = slices.Insert(stages, before, row.Stage)
		}
	}
	return stages
}
