package cue

import (
	"regexp"
	"slices"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/errors"
)

// outputEntry is an output with the value that it was read from.
type outputEntry struct {
	Output
	value cue.Value
}

// groupedPath matches the path of an entry that group has wrapped in a list.
var groupedPath = regexp.MustCompile(`^outputs\[(\d+)\]\[\d+\]`)

// readEntries reads the outputs of a definition. An output that only lacks values of other outputs is marked as
// waiting.
func (s *source) readEntries(root cue.Value, context Context) ([]outputEntry, error) {
	list := root.LookupPath(cue.ParsePath("outputs"))
	if !s.chain.hasReferences() {
		outputs, err := readOutputs(list, context)
		var entries []outputEntry
		for index, output := range outputs {
			entries = append(entries, outputEntry{Output: output, value: list.LookupPath(cue.MakePath(cue.Index(index)))})
		}
		return entries, err
	}
	reader := &chainReader{outputReader: newOutputReader(context), chain: &s.chain}
	reader.readList(list)
	reader.problems = append(reader.problems, checkCycles(reader.entries)...)
	for i := range reader.problems {
		reader.problems[i].Path = groupedPath.ReplaceAllString(reader.problems[i].Path, "outputs[$1]")
	}
	return reader.entries, NewError(reader.problems)
}

// chainReader reads outputs that may depend on each other's live objects.
type chainReader struct {
	*outputReader

	chain   *chain
	entries []outputEntry
	// explained counts the unrendered entries whose cause has been recorded.
	explained int
}

func (r *chainReader) readList(list cue.Value) {
	if kind := list.IncompleteKind(); kind != cue.BottomKind && kind&cue.ListKind == 0 {
		r.report(list, "outputs must be a list of {name, value}")
		return
	}
	if !r.chain.grouped {
		r.readItems(list, 0)
		return
	}
	for index := range r.chain.names {
		r.readItems(list.LookupPath(cue.MakePath(cue.Index(index))), index)
	}
}

// readItems reads the items of a list; first is the entry index of its first item. No item may be skipped silently,
// because its object would be pruned.
func (r *chainReader) readItems(list cue.Value, first int) {
	conflict := list.Validate()
	if err := list.Err(); err != nil && conflict == nil { // the list itself is incomplete
		r.wait(list, first, err)
		return
	}
	before := r.explained
	length, err := list.Len().Int64()
	for index := 0; err != nil || index < int(length); index++ {
		entry := list.LookupPath(cue.MakePath(cue.Index(index)))
		if err != nil && !entry.Exists() { // CUE does not count the items of a list with a conflict in it
			break
		}
		if err := entry.Validate(cue.Concrete(true)); err != nil {
			r.wait(entry, first+index, err)
			continue
		}
		r.entries = append(r.entries, outputEntry{Output: r.read(entry), value: entry})
	}
	if conflict != nil && r.explained == before {
		r.problems = append(r.problems, ProblemsOf(conflict)...)
	}
}

// wait records the references that an entry waits for, and reports its other errors as problems.
func (r *chainReader) wait(entry cue.Value, index int, err error) {
	r.explained++
	output := Output{Type: OutputTypeResource}
	conflicts := ProblemsOf(entry.Validate())
	for _, cause := range errors.Errors(err) {
		reference, ok := r.referenceOf(cause)
		problems := ProblemsOf(cause)
		if !ok || slices.ContainsFunc(problems, func(problem Problem) bool { return isConflict(problem, conflicts) }) {
			r.problems = append(r.problems, problems...)
			continue
		}
		if !slices.Contains(output.Waits, reference) {
			output.Waits = append(output.Waits, reference)
		}
	}
	if output.Name, err = entry.LookupPath(cue.ParsePath("name")).String(); err != nil && index < len(r.chain.names) {
		output.Name = r.chain.names[index]
	}
	if output.Name == "" {
		output.Name = groupedPath.ReplaceAllString(pathOf(entry), "outputs[$1]")
	}
	if typ, err := entry.LookupPath(cue.ParsePath("type")).String(); err == nil {
		output.Type = typ
	}
	if len(output.Waits) > 0 {
		r.entries = append(r.entries, outputEntry{Output: output, value: entry})
	}
}

// isConflict distinguishes conflicts from missing values. CUE also reports a missing list item as a conflict.
func isConflict(problem Problem, conflicts []Problem) bool {
	return slices.Contains(conflicts, problem) && !strings.Contains(problem.Message, "index out of range")
}

// referenceOf returns the reference that caused err. CUE includes the failing selector in the error's positions.
func (r *chainReader) referenceOf(err errors.Error) (Reference, bool) {
	for _, position := range errors.Positions(err) {
		if reference, ok := r.chain.byPosition[FormatPosition(position)]; ok {
			return reference, true
		}
	}
	return Reference{}, false
}
