package merge

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Sides are the inputs of a three-way merge: the common ancestor, the local package and the new upstream.
type Sides struct {
	Base, Ours, Theirs content.Files
}

func (s Sides) all() [3]content.Files { return [3]content.Files{s.Base, s.Ours, s.Theirs} }

// Options configures a merge. The zero value merges field by field, and fails on conflicts.
type Options struct {
	Strategy v1alpha1.MergeStrategy
	Conflict v1alpha1.ConflictAction
	Resolve  []v1alpha1.ConflictResolution
	// SamePackage also merges the Kptfile's name, upstream and status. Use it to merge two revisions of one package.
	SamePackage bool
	// Cache memoizes identical merges. It may be nil.
	Cache *Cache `json:"-"`
	// Warn is called by Upgrade for each warning of a merge without conflicts. It may be nil.
	Warn func(Warning) `json:"-"`
}

// Upgrade returns the package with the changes of both sides. If conflicts remain, it returns them instead of files.
func Upgrade(sides Sides, options Options) (content.Files, []v1alpha1.Conflict, error) {
	result, err := UpgradeRendered(sides, options, nil)
	if err != nil {
		return nil, nil, err
	}
	if options.Warn != nil {
		for _, warning := range result.Warnings {
			options.Warn(warning)
		}
	}
	return result.Files, result.Conflicts, nil
}

func mergeByStrategy(sides Sides, options Options, decisions *decisions) (content.Files, error) {
	switch options.Strategy {
	case "", v1alpha1.ResourceMerge:
		return mergeFiles(sides, options.Cache, decisions)
	case v1alpha1.FastForward:
		return fastForward(sides, decisions)
	case v1alpha1.ForceDeleteReplace:
		return replaceWith(maps.Clone(sides.Theirs), sides, decisions)
	case v1alpha1.CopyMerge:
		return replaceWith(copyOver(sides), sides, decisions)
	default:
		return nil, fmt.Errorf("unknown strategy %q: choose resource-merge, fast-forward, force-delete-replace or copy-merge", options.Strategy)
	}
}

// fastForward takes theirs, provided that the only local changes are to the Kptfile's identity fields.
func fastForward(sides Sides, decisions *decisions) (content.Files, error) {
	changed, err := localChanges(sides.Base, sides.Ours)
	if err != nil {
		return nil, err
	}
	if len(changed) > 0 {
		return nil, fmt.Errorf("a fast-forward is not possible, because there are local changes in %s: choose resource-merge", strings.Join(changed, ", "))
	}
	return withKptfile(maps.Clone(sides.Theirs), sides, decisions)
}

// replaceWith replaces ours with files, and warns about discarded local changes.
func replaceWith(files content.Files, sides Sides, decisions *decisions) (content.Files, error) {
	changed, err := localChanges(sides.Base, sides.Ours)
	if err != nil {
		return nil, err
	}
	for _, name := range changed {
		if name != content.KptfileName && !equivalent(version(files, name), version(sides.Ours, name)) {
			decisions.warn(name, "", "", "the strategy discards your changes")
		}
	}
	return withKptfile(files, sides, decisions)
}

// localChanges returns the locally edited files, ignoring formatting and moved objects.
func localChanges(base, ours content.Files) ([]string, error) {
	edited, changes := sets.New[string](), changes{Sides: Sides{Base: base, Ours: ours, Theirs: base}}
	for _, name := range union(base, ours) {
		before, after := version(base, name), version(ours, name)
		switch {
		case equivalent(before, after) || name == content.ExecutablesFile || content.IsClutter(name, cmp.Or(ours[name], base[name])):
		case path.Base(name) != content.KptfileName:
			changes.names = append(changes.names, name)
		case before == nil || after == nil || !sameKptfile(name, *before, *after):
			edited.Insert(name)
		}
	}
	wasExecutable, isExecutable := base.Executables(), ours.Executables()
	for name := range ours { // earlier releases dropped executable bits when cloning
		if len(isExecutable) > 0 && wasExecutable[name] != isExecutable[name] {
			edited.Insert(name)
		}
	}
	matched, err := match(changes, upgrade)
	if err != nil {
		return nil, err
	}
	for _, object := range matched.objects {
		if object.base == nil || object.ours == nil || isEdited(object, base) {
			edited.Insert(cmp.Or(object.ours, object.base).File)
		}
	}
	for _, name := range changes.names {
		if !matched.withObjects[name] || len(addedCommentDocs(base[name], ours[name])) > 0 {
			edited.Insert(name)
		}
	}
	return sets.List(edited), nil
}

// copyOver returns all of their files, plus our files that upstream never had.
func copyOver(sides Sides) content.Files {
	merged := maps.Clone(sides.Ours)
	for name := range sides.Base {
		delete(merged, name)
	}
	executables := sides.Ours.Executables()
	maps.DeleteFunc(executables, func(name string, _ bool) bool {
		return version(merged, name) == nil || version(sides.Theirs, name) != nil
	})
	maps.Copy(executables, sides.Theirs.Executables())
	maps.Copy(merged, sides.Theirs)
	merged.SetExecutables(slices.Collect(maps.Keys(executables)))
	return merged
}

// withKptfile adds the merged Kptfile to files. Every strategy merges it, because it holds the local package's
// identity.
func withKptfile(files content.Files, sides Sides, decisions *decisions) (content.Files, error) {
	const name = content.KptfileName
	kptfile, err := mergeKptfile(name, version(sides.Base, name), version(sides.Ours, name), version(sides.Theirs, name), decisions)
	if err != nil {
		return nil, err
	}
	if kptfile != nil {
		files[name] = *kptfile
	}
	return files, nil
}

// version returns the text of a file, or nil if the side does not have it.
func version(side content.Files, name string) *string {
	if text, ok := side[name]; ok {
		return &text
	}
	return nil
}
