package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"
)

// record is one result. Its floor or baseline was measured in the same run.
type record struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit"`
	// Floor is the cost of the same work without Wheelwright's logic. Baseline is any other comparison, such as a peer or a release.
	Floor    float64 `json:"floor,omitempty"`
	Baseline float64 `json:"baseline,omitempty"`
	// ComparedWith describes the floor or the baseline, and Ratio is the value divided by it.
	ComparedWith string  `json:"comparedWith,omitempty"`
	Ratio        float64 `json:"ratio,omitempty"`
	// Goal is the bound as text. A record without a goal has no bound and no result.
	Goal   string   `json:"goal,omitempty"`
	Bound  *float64 `json:"bound,omitempty"`
	Result string   `json:"result,omitempty"`
	Note   string   `json:"note,omitempty"`
}

func measured(name string, value float64, unit string) record {
	return record{Name: name, Value: value, Unit: unit}
}

func (r record) withFloor(floor float64, description string) record {
	r.Floor = floor
	return r.comparedWith(floor, description)
}

func (r record) withBaseline(baseline float64, description string) record {
	r.Baseline = baseline
	return r.comparedWith(baseline, description)
}

func (r record) comparedWith(other float64, description string) record {
	r.ComparedWith = description
	if other > 0 {
		r.Ratio = r.Value / other
	}
	return r
}

func (r record) withNote(note string) record {
	r.Note = note
	return r
}

// atMost bounds the value.
func (r record) atMost(bound float64) record {
	return r.withGoal(fmt.Sprintf("<= %g %s", bound, r.Unit), bound, r.Value <= bound)
}

// atMostTimes bounds the ratio. Without a floor or a baseline, the goal is missed.
func (r record) atMostTimes(bound float64) record {
	return r.withGoal(fmt.Sprintf("<= %.3gx", bound), bound, r.Ratio > 0 && r.Ratio <= bound)
}

func (r record) atLeastTimes(bound float64) record {
	return r.withGoal(fmt.Sprintf(">= %.3gx", bound), bound, r.Ratio >= bound)
}

func (r record) withGoal(goal string, bound float64, met bool) record {
	r.Goal, r.Bound, r.Result = goal, &bound, "missed"
	if met {
		r.Result = "met"
	}
	return r
}

type records []record

func (r records) print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 2, 0, 3, ' ', 0)
	fmt.Fprintln(table, "NAME\tVALUE\tFLOOR\tBASELINE\tRATIO\tGOAL\tRESULT\tCOMPARED WITH")
	for _, result := range r {
		fmt.Fprintf(table, "%s\t%.2f %s\t%s\t%s\t%s\t%s\t%s\t%s\n", result.Name, result.Value, result.Unit,
			optional(result.Floor), optional(result.Baseline), optional(result.Ratio), result.Goal, result.Result, result.ComparedWith)
	}
	for _, result := range r {
		if result.Note != "" {
			fmt.Fprintf(table, "\n%s: %s", result.Name, result.Note)
		}
	}
	fmt.Fprintln(table)
	return table.Flush()
}

func optional(value float64) string {
	if value == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", value)
}

func (r records) write(path string) error {
	content, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, append(content, '\n'), 0o644)
}

// percentile returns the p-th percentile of durations, in milliseconds.
func percentile(durations []time.Duration, p float64) float64 {
	sorted := slices.Sorted(slices.Values(durations))
	i := min(int(float64(len(sorted))*p/100), len(sorted)-1)
	return float64(sorted[i].Microseconds()) / 1000
}
