package content

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Write returns the files with the given objects in place of those that they have. The text of a file stays as it is where its
// objects do; a file that loses all its objects goes.
func (f Files) Write(resources []*Resource) (Files, error) {
	written := maps.Clone(f)
	wanted := map[string][]*Resource{}
	for _, resource := range resources {
		wanted[resource.File] = append(wanted[resource.File], resource)
	}
	layout := f.Layout()
	for _, name := range f.Paths() {
		if !layout.isParsed(name) {
			continue
		}
		now := wanted[name]
		delete(wanted, name)
		documents, err := parse(name, f[name], new(int), layout.Explicit)
		if err != nil && (layout.isStrict(name) || len(now) > 0) {
			return nil, err
		}
		present := expandLists(documents)
		if slices.EqualFunc(present, now, isUntouched) {
			continue
		}
		before, err := encode(present, documents, f[name])
		if err != nil {
			return nil, err
		}
		after, err := encode(now, documents, f[name])
		switch {
		case err != nil:
			return nil, err
		case len(now) == 0:
			delete(written, name)
		case before != after:
			written[name] = after
		}
	}
	for name, objects := range wanted {
		text, err := encode(objects, nil, "")
		if err != nil {
			return nil, err
		}
		written[name] = text
	}
	return written, nil
}

// isUntouched saves encoding an object to find out that it has not changed.
func isUntouched(a, b *Resource) bool {
	return a.Index == b.Index && equalNodes(a.Document(), b.Document())
}

func equalNodes(a, b *yaml.Node) bool {
	return a.Kind == b.Kind && a.Style == b.Style && a.Tag == b.Tag && a.Value == b.Value && a.Anchor == b.Anchor &&
		a.HeadComment == b.HeadComment && a.LineComment == b.LineComment && a.FootComment == b.FootComment &&
		slices.EqualFunc(a.Content, b.Content, equalNodes)
}

// encode writes the objects of one file in the form of the documents and the text that were there.
func encode(resources, documents []*Resource, earlier string) (string, error) {
	if len(resources) == 0 {
		return "", nil
	}
	ordered := slices.Clone(resources)
	slices.SortStableFunc(ordered, func(a, b *Resource) int { return cmp.Compare(a.Index, b.Index) })
	if len(documents) == 1 {
		ordered = restoreList(documents[0], ordered)
	}
	if isJSON(ordered[0].File) {
		return encodeJSON(ordered)
	}
	indent := yaml.SequenceIndentStyle(yaml.DeriveSeqIndentStyle(earlier))
	var out strings.Builder
	encoder := yaml.NewEncoderWithOptions(&out, &yaml.EncoderOptions{SeqIndent: indent})
	for _, resource := range ordered {
		if err := encoder.Encode(resource.Document()); err != nil {
			return "", fmt.Errorf("write %s into %s: %w", resource.Identity(), resource.File, err)
		}
	}
	if err := encoder.Close(); err != nil {
		return "", err
	}
	return out.String(), nil
}
