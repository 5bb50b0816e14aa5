package packages

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/mask"
)

// Diff returns a git-style diff between two states of a package, or "" if they are equal. Secret data is masked.
func Diff(before, after content.Files) (string, error) {
	names := maps.Clone(before)
	if names == nil {
		names = content.Files{}
	}
	maps.Copy(names, after)
	delete(names, content.ExecutablesFile)
	wasExecutable, isExecutable := before.Executables(), after.Executables()
	maskedBefore, maskedAfter := mask.Changes(before, after)
	var all strings.Builder
	for _, name := range slices.Sorted(maps.Keys(names)) {
		old, had := before[name]
		text, has := after[name]
		if has && wasExecutable[name] != isExecutable[name] {
			fmt.Fprintf(&all, "Mode of b/%s is now %s\n", name, map[bool]string{false: "644", true: "755"}[isExecutable[name]])
		}
		if had == has && old == text {
			continue
		}
		difference := difflib.UnifiedDiff{A: lines(maskedBefore[name]), B: lines(maskedAfter[name]), FromFile: "a/" + name, ToFile: "b/" + name, Context: 3}
		if !had {
			difference.FromFile = "/dev/null"
		}
		if !has {
			difference.ToFile = "/dev/null"
		}
		if content.IsBinary(old) || content.IsBinary(text) {
			fmt.Fprintf(&all, "Binary files %s and %s differ\n", difference.FromFile, difference.ToFile)
			continue
		}
		if had == has && maskedBefore[name] == maskedAfter[name] {
			fmt.Fprintf(&all, "Files %s and %s differ only in how masked documents are written\n", difference.FromFile, difference.ToFile)
			continue
		}
		if err := difflib.WriteUnifiedDiff(&all, difference); err != nil {
			return "", fmt.Errorf("comparing %s: %w", name, err)
		}
	}
	return all.String(), nil
}

// lines splits text, and marks a missing final newline as diff does.
func lines(text string) []string {
	if text == "" {
		return nil
	}
	split := strings.SplitAfter(text, "\n")
	if last := len(split) - 1; split[last] == "" {
		split = split[:last]
	} else {
		split[last] += "\n\\ No newline at end of file\n"
	}
	return split
}
