package merge

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// mergeFiles takes each file from the side that changed it. Files that both sides changed are merged object by object.
func mergeFiles(sides Sides, options Options, decisions *decisions) (content.Files, error) {
	merged := content.Files{}
	contested := map[string]bool{}
	var independent []string
	if !options.SamePackage {
		independent = independentPackages(sides)
	}
	for _, name := range union(sides.Base, sides.Ours, sides.Theirs) {
		base, ours, theirs := version(sides.Base, name), version(sides.Ours, name), version(sides.Theirs, name)
		taken := ours
		switch {
		case slices.ContainsFunc(independent, func(folder string) bool { return strings.HasPrefix(name, folder) }):
		case path.Base(name) == content.KptfileName:
			kptfile, err := mergeKptfile(name, base, ours, theirs, decisions)
			if err != nil {
				return nil, err
			}
			taken = kptfile
		case same(base, theirs) || same(ours, theirs):
		case same(base, ours):
			taken = theirs
		default:
			contested[name] = true
		}
		if taken != nil {
			merged[name] = *taken
		}
	}
	if len(contested) == 0 {
		return merged, nil
	}
	between, err := options.Cache.contested(sides, contested, options)
	if err != nil {
		return nil, err
	}
	decisions.add(between.decisions)
	maps.DeleteFunc(merged, func(name, _ string) bool { return between.contested[name] })
	maps.Copy(merged, between.files)
	return merged, nil
}

// mergeText decides about a file without Kubernetes objects that both sides changed.
func mergeText(name string, base, ours, theirs *string, decisions *decisions) *string {
	if ours == nil { // deleted here: it stays away
		return nil
	}
	if theirs == nil { // deleted upstream, and changed here
		return ours
	}
	conflict := v1alpha1.Conflict{File: name, Base: excerpt(base), Ours: excerpt(ours), Theirs: excerpt(theirs)}
	if decisions.takesTheirs(conflict) {
		return theirs
	}
	return ours
}

// independentPackages returns the folders of packages below this one that were given an upstream of their own here. They are upgraded by
// themselves.
func independentPackages(sides Sides) []string {
	var folders []string
	for name, ours := range sides.Ours {
		folder, ok := strings.CutSuffix(name, "/"+content.KptfileName)
		if !ok {
			continue
		}
		if upstream := upstreamOf(ours); upstream != "" && upstream != upstreamOf(sides.Base[name]) {
			folders = append(folders, folder+"/")
		}
	}
	return folders
}

// upstreamOf returns the upstream that the Kptfile names, and nothing where there is none or the file cannot be read.
func upstreamOf(kptfile string) string {
	node, err := yaml.Parse(kptfile)
	if err != nil {
		return ""
	}
	upstream, err := node.Pipe(yaml.Get("upstream"))
	if err != nil || upstream == nil {
		return ""
	}
	text, err := upstream.String()
	if err != nil {
		return ""
	}
	return text
}

// excerpt shortens the text of a file for a conflict.
func excerpt(text *string) string {
	const limit = 256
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

// union returns the paths that any of the sides has, in order.
func union(sides ...content.Files) []string {
	all := content.Files{}
	for _, side := range sides {
		maps.Copy(all, side)
	}
	return slices.Sorted(maps.Keys(all))
}
