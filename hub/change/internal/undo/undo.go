package undo

import (
	"slices"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// History holds the revisions of a package before and after the revision being delivered.
type History struct {
	// Carried is the revision being delivered. Earlier are its predecessors, oldest first.
	Earlier []content.Files
	Carried content.Files
	// Later are its successors, oldest first.
	Later []content.Files
	// Replaced are the revisions that Carried replaces in its targets. A value that all of them already have is not
	// part of its change.
	Replaced []content.Files
}

// Finding describes a revert. The zero value means that nothing is reverted.
type Finding struct {
	// File contains a reverted value.
	File string
	// IsWhole is set if all changes of one revision are reverted.
	IsWhole bool
}

// Find looks for a value that Carried changes, a later revision reverts, and the newest revision does not restore.
func Find(history History) Finding {
	carried, later, replaced := newRevision(history.Carried), newRevisions(history.Later), newRevisions(history.Replaced)
	if len(later) == 0 {
		return Finding{}
	}
	newest := later[len(later)-1]
	isRelevant := func(e edit) bool {
		value := carried.at(e.path)
		return newest.at(e.path) != value && slices.ContainsFunc(replaced, func(r *revision) bool { return r.at(e.path) != value })
	}
	var found Finding
	after := carried
	for _, files := range slices.Backward(history.Earlier) {
		before := newRevision(files)
		edits := before.editsTo(after)
		after = before
		relevant := slices.DeleteFunc(slices.Clone(edits), func(e edit) bool { return !isRelevant(e) })
		for _, candidate := range later {
			isKept := func(e edit) bool { return candidate.at(e.path) != e.before }
			isWhole := len(relevant) > 0 && !slices.ContainsFunc(edits, isKept)
			for _, e := range relevant {
				switch {
				case isWhole && carried.at(e.path) == e.after:
					return Finding{File: e.path[0], IsWhole: true}
				case found.File == "" && !e.isReplacement && !isKept(e) && carried.at(e.path) != e.before:
					found.File = e.path[0]
				}
			}
		}
	}
	return found
}

// revision parses its files lazily.
type revision struct {
	files  content.Files
	parsed map[string]*node
}

func newRevision(files content.Files) *revision {
	return &revision{files: files, parsed: map[string]*node{}}
}

func newRevisions(all []content.Files) []*revision {
	revisions := make([]*revision, len(all))
	for i, files := range all {
		revisions[i] = newRevision(files)
	}
	return revisions
}

func (r *revision) file(name string) *node {
	if text, exists := r.files[name]; exists && r.parsed[name] == nil {
		r.parsed[name] = parseFile(name, text)
	}
	return r.parsed[name]
}

func (r *revision) at(path []string) digest {
	value := r.file(path[0])
	for _, key := range path[1:] {
		if value == nil {
			break
		}
		value = value.children[key]
	}
	return digestOf(value)
}

func (r *revision) editsTo(next *revision) []edit {
	var edits []edit
	for _, name := range keysOf(r.files, next.files) {
		text, existed := r.files[name]
		if nextText, exists := next.files[name]; existed == exists && text == nextText {
			continue
		}
		found := compare([]string{name}, r.file(name), next.file(name))
		if !existed {
			found[0].isReplacement = len(next.files) <= len(r.files)
		}
		edits = append(edits, found...)
	}
	return edits
}
