package merge

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/mask"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// changes is the set of files that a merge must examine.
type changes struct {
	Sides
	// names lists the files that either side changed. deleted lists the folders of locally deleted subpackages.
	names, deleted []string
	// masked memoizes maskedSides. It may be nil.
	masked func() Sides
}

// maskedSides returns the sides with secrets masked, for display in conflicts.
func (c changes) maskedSides() Sides {
	if c.masked != nil {
		return c.masked()
	}
	return Sides{Base: mask.Files(c.Base), Ours: mask.Files(c.Ours), Theirs: mask.Files(c.Theirs)}
}

// mergeFiles takes each file from the side that changed it. If both sides changed files, those are merged object by object, since
// objects can move between them.
func mergeFiles(sides Sides, cache *Cache, decisions *decisions) (content.Files, error) {
	var independent []string
	if !decisions.samePackage {
		independent = independentPackages(sides)
	}
	deleted := deletedPackages(sides)
	if decisions.purpose == upgrade {
		sides = followRenames(sides, independent)
	}
	merged, changes := content.Files{}, changes{Sides: sides, deleted: append(deleted, deletedPackages(sides)...)}
	changes.masked = sync.OnceValue(changes.maskedSides)
	var oursChanged, theirsChanged bool
	for _, name := range union(sides.Base, sides.Ours, sides.Theirs) {
		base, ours, theirs := version(sides.Base, name), version(sides.Ours, name), version(sides.Theirs, name)
		chosen := ours
		switch {
		case same(base, ours) && same(base, theirs) || name == content.ExecutablesFile:
		case content.IsClutter(name, cmp.Or(sides.Ours[name], sides.Theirs[name], sides.Base[name])):
			if same(base, ours) {
				chosen = theirs
			}
		case isBelow(name, independent):
			if !equivalent(base, theirs) && !equivalent(ours, theirs) {
				decisions.warn(name, "", "", "upstream's change is not taken: this subpackage has its own upstream")
			}
		case path.Base(name) == content.KptfileName && (base != nil || !isBelow(name, changes.deleted)):
			var err error
			if chosen, err = mergeKptfile(name, base, ours, theirs, decisions); err != nil {
				return nil, err
			}
		case name == content.ContextFile && same(base, theirs): // so that copies with different names share a merge
		default:
			changes.names = append(changes.names, name)
			oursChanged, theirsChanged = oursChanged || !equivalent(base, ours), theirsChanged || !equivalent(base, theirs)
			continue
		}
		put(merged, name, chosen)
	}
	if oursChanged && theirsChanged {
		result, err := cache.merge(changes, decisions.fork())
		if err != nil {
			return nil, err
		}
		decisions.add(result.decisions)
		maps.Copy(merged, result.files)
	} else {
		for _, name := range changes.names {
			put(merged, name, changes.mergeText(name, decisions))
		}
	}
	mergeModes(merged, sides)
	return merged, nil
}

func put(files content.Files, name string, text *string) {
	if text != nil {
		files[name] = *text
	}
}

func isBelow(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(name, folder) })
}

const (
	staysDeleted     = "upstream changed it, and it stays deleted"
	inDeletedPackage = "not added, since you deleted its subpackage"
)

// mergeText merges a file as one value.
func (c changes) mergeText(name string, decisions *decisions) *string {
	base, ours, theirs := version(c.Base, name), version(c.Ours, name), version(c.Theirs, name)
	switch {
	case same(base, theirs):
		return ours
	case base == nil && ours == nil && isBelow(name, c.deleted):
		decisions.warn(name, "", "", inDeletedPackage)
		return nil
	case equivalent(base, ours):
		return withOurLineEnds(base, ours, theirs)
	case equivalent(base, theirs) || equivalent(ours, theirs):
		return ours
	case ours == nil:
		decisions.warn(name, "", "", staysDeleted)
		return nil
	case decisions.takesTheirs(v1alpha1.Conflict{File: name, Base: excerpt(c.maskedSides().Base, name), Ours: excerpt(c.maskedSides().Ours, name), Theirs: excerpt(c.maskedSides().Theirs, name)}):
		return withOurLineEnds(base, ours, theirs)
	default:
		return ours
	}
}

// withOurLineEnds returns theirs, with our line endings if we converted them.
func withOurLineEnds(base, ours, theirs *string) *string {
	if base == nil || ours == nil || theirs == nil || yamltext.IsCRLF(*base) == yamltext.IsCRLF(*ours) || content.IsBinary(*theirs) {
		return theirs
	}
	converted := yamltext.WithLineEnds(*theirs, yamltext.IsCRLF(*ours))
	return &converted
}

// mergeModes takes each file's executable bit from the side that changed it.
func mergeModes(merged content.Files, sides Sides) {
	base, ours, theirs := sides.Base.Executables(), sides.Ours.Executables(), sides.Theirs.Executables()
	var executables []string
	for name := range merged {
		executable := ours[name]
		if version(sides.Ours, name) == nil || ours[name] == base[name] && version(sides.Theirs, name) != nil {
			executable = theirs[name]
		}
		if executable {
			executables = append(executables, name)
		}
	}
	merged.SetExecutables(executables)
}

// deletedPackages returns the folders of subpackages whose files were all deleted locally.
func deletedPackages(sides Sides) []string {
	var folders []string
	for _, name := range sides.Base.Paths() {
		if folder, ok := strings.CutSuffix(name, "/"+content.KptfileName); ok && version(sides.Ours, name) == nil {
			folders = append(folders, folder+"/")
		}
	}
	for name, data := range sides.Ours {
		folders = slices.DeleteFunc(folders, func(folder string) bool { return strings.HasPrefix(name, folder) && !content.IsClutter(name, data) })
	}
	return folders
}

// followRenames moves a file on all sides if one side renamed it without changing it. Manifests are skipped, because
// objects are matched by identity.
func followRenames(sides Sides, independent []string) Sides {
	sides = Sides{Base: maps.Clone(sides.Base), Ours: maps.Clone(sides.Ours), Theirs: maps.Clone(sides.Theirs)}
	only := func(side, other content.Files) map[string][]string {
		names := map[string][]string{}
		for name, text := range side {
			if _, ok := other[name]; ok || text == "" || isBelow(name, independent) || name == content.KptfileName || name == content.ExecutablesFile {
				continue
			}
			if path.Base(name) == content.KptfileName || !content.IsManifestName(name) || !strings.Contains(text, "apiVersion") {
				text = yamltext.WithLineEnds(text, false)
				names[text] = append(names[text], name)
			}
		}
		return names
	}
	for _, pair := range [][2]content.Files{{sides.Theirs, sides.Ours}, {sides.Ours, sides.Theirs}} {
		added := only(pair[0], sides.Base)
		for text, gone := range only(sides.Base, pair[0]) {
			if len(gone) == 1 && len(added[text]) == 1 && version(pair[1], added[text][0]) == nil {
				rename(sides.Base, gone[0], added[text][0])
				rename(pair[1], gone[0], added[text][0])
			}
		}
	}
	return sides
}

func rename(files content.Files, from, to string) {
	text, ok := files[from]
	if !ok {
		return
	}
	if executables := files.Executables(); executables[from] {
		files.SetExecutables(append(slices.Collect(maps.Keys(executables)), to))
	}
	files[to] = text
	delete(files, from)
}

// independentPackages returns the folders of subpackages that were given their own upstream locally. They are upgraded
// separately.
func independentPackages(sides Sides) []string {
	var folders []string
	for name, ours := range sides.Ours {
		folder, ok := strings.CutSuffix(name, "/"+content.KptfileName)
		if !ok {
			continue
		}
		if upstream := upstreamOf(ours); upstream != nil && !yamltext.Equal(upstream, upstreamOf(sides.Base[name])) {
			folders = append(folders, folder+"/")
		}
	}
	return folders
}

// upstreamOf returns the Kptfile's upstream repository, or nil if it has none or cannot be parsed.
func upstreamOf(kptfile string) *yaml.Node {
	resource, err := parseKptfile(content.KptfileName, &kptfile)
	if err != nil {
		return nil
	}
	return fieldAt(resource.YNode(), "upstream", "git")
}

// excerpt shortens the text of a file for a conflict.
func excerpt(side content.Files, name string) string {
	const limit = 256
	text := version(side, name)
	if text == nil {
		return ""
	}
	if content.IsBinary(*text) {
		return fmt.Sprintf("binary file, %d bytes, sha256 %x", len(*text), sha256.Sum256([]byte(*text)))
	}
	if len(*text) <= limit {
		return *text
	}
	return strings.ToValidUTF8((*text)[:limit], "") + "…"
}

func same(a, b *string) bool {
	return a == b || a != nil && b != nil && *a == *b
}

// equivalent reports whether two versions of a file are equal, ignoring line endings.
func equivalent(a, b *string) bool {
	return same(a, b) || a != nil && b != nil && yamltext.WithLineEnds(*a, false) == yamltext.WithLineEnds(*b, false) && !content.IsBinary(*a)
}

// union returns the sorted paths of all sides.
func union(sides ...content.Files) []string {
	all := content.Files{}
	for _, side := range sides {
		maps.Copy(all, side)
	}
	return slices.Sorted(maps.Keys(all))
}
