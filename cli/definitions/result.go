package definitions

import (
	"fmt"
	"io"
	"text/tabwriter"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// Action is what was done with a definition.
type Action string

const (
	// Created and Configured definitions were written to a cluster. Unchanged ones were up to date.
	Created    Action = "created"
	Configured Action = "configured"
	Unchanged  Action = "unchanged"
	// Failed definitions were refused; Result.Reason explains why.
	Failed Action = "failed"
	// Written definitions are in the folder now. Skipped ones are not; Result.Reason explains why.
	Written Action = "written"
	Skipped Action = "skipped"
)

// Result is the result of applying or importing one definition.
type Result struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Action Action `json:"action"`
	// Reason explains a failure or skip, or a difference from KubeVela.
	Reason string `json:"reason,omitempty"`
	// Failed distinguishes errors from intentional skips.
	Failed bool `json:"failed,omitempty"`
}

func failed(kind, name string, action Action, err error) Result {
	return Result{Kind: kind, Name: name, Action: action, Reason: err.Error(), Failed: true}
}

// Failures counts the results that failed.
func Failures(results []Result) int {
	count := 0
	for _, result := range results {
		if result.Failed {
			count++
		}
	}
	return count
}

// Print writes results as a table.
func Print(out io.Writer, results []Result) error {
	table := tabwriter.NewWriter(out, 2, 0, 3, ' ', 0)
	fmt.Fprintln(table, "KIND\tNAME\tACTION")
	for _, result := range results {
		action := string(result.Action)
		if result.Reason != "" {
			action += ": " + terminal.Clean(result.Reason) // keep the row on one line
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", result.Kind, result.Name, action)
	}
	return table.Flush()
}
