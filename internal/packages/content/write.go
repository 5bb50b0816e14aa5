package content

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// Write returns the files with their objects replaced by resources. It rewrites only changed values and comments, and
// deletes files that lose all their objects.
func (f Files) Write(resources []*Resource) (Files, error) {
	wanted := map[string][]*Resource{}
	for _, resource := range resources {
		wanted[resource.File] = append(wanted[resource.File], resource)
	}
	written, layout := Files{}, f.Layout()
	maps.Copy(written, f)
	for _, name := range f.Paths() {
		if !layout.isParsed(name) {
			continue
		}
		objects := wanted[name]
		delete(wanted, name)
		text, err := layout.WriteFile(name, f[name], objects)
		switch {
		case err != nil && (layout.isStrict(name) || len(objects) > 0):
			return nil, err
		case err != nil:
		case text == "" && f[name] != "":
			delete(written, name)
		default:
			written[name] = text
		}
	}
	for name, objects := range wanted {
		text, err := layout.WriteFile(name, "", objects)
		if err != nil {
			return nil, err
		}
		written[name] = text
	}
	return written, nil
}

// WriteFile is Write for the text of one file. It returns "" if the file loses all its objects.
func (l *Layout) WriteFile(name, text string, objects []*Resource) (string, error) {
	documents, err := decode(name, text)
	if err != nil {
		return "", err
	}
	old, err := objectsOf(name, documents, new(int), l.Explicit)
	if err != nil && text != "" {
		return "", err
	}
	objects = slices.Clone(objects)
	slices.SortStableFunc(objects, func(a, b *Resource) int { return cmp.Compare(a.Index, b.Index) })
	slots := assign(old, objects)
	if len(slots) == len(old) && !slices.ContainsFunc(slots, func(s slot) bool { return s.changed || s.moved }) {
		return text, nil
	}
	if len(objects) == 0 {
		return "", nil
	}
	crlf := yamltext.IsCRLF(text)
	comments, last := commentDocuments(documents, slots)
	parts, lists := comments[-1], sync.OnceValue(func() string { return yaml.DeriveSeqIndentStyle(text) })
	for i, slot := range slots {
		part := slot.text
		if part != "" && !strings.HasSuffix(part, "\n") && (i+1 < len(slots) || len(last)+len(comments[slot.from]) > 0) {
			part, slot.changed = part+"\n", true // which changes the value of a block scalar at the end
		}
		if slot.changed || part == "" || isJSON(name) && !isJSONText(part) {
			if part, err = writeDocument(name, part, lists, slot.Document()); err != nil {
				return "", fmt.Errorf("write %s into %s: %w", slot.Identity(), name, err)
			}
		}
		if part != slot.text || slot.from < 0 {
			part = yamltext.WithLineEnds(part, crlf)
		}
		if parts = append(parts, part); slot.from >= 0 {
			parts = append(parts, comments[slot.from]...)
		}
	}
	return join(name, text, append(parts, last...)), nil
}

// slot is a document to write.
type slot struct {
	*Resource
	// from is the index of the original document, or -1. text is its original source, possibly from another file.
	from           int
	text           string
	changed, moved bool
}

// assign finds the old document of each object, and puts items back into their Lists.
func assign(old, objects []*Resource) []slot {
	var present []*Resource
	var documentIndexes []int
	items := make([][]*Resource, len(old))
	for i, document := range old {
		items[i] = expandLists([]*Resource{document})
		present, documentIndexes = append(present, items[i]...), append(documentIndexes, slices.Repeat([]int{i}, len(items[i]))...)
	}
	isList := func(i int) bool { return len(items[i]) != 1 || items[i][0] != old[i] }
	var slots []slot
	members := make([][]*Resource, len(old))
	for i, at := range counterparts(present, objects) {
		from := -1
		if at >= 0 {
			from = documentIndexes[at]
		} else if len(old) == 1 && isList(0) {
			from = 0
		}
		if from < 0 || len(members[from]) == 0 {
			slots = append(slots, slot{Resource: objects[i], from: from, text: objects[i].source, changed: true})
		}
		if from >= 0 {
			members[from] = append(members[from], objects[i])
		}
	}
	for i := range old { // keep empty Lists, which no object refers to
		if len(items[i]) == 0 && len(members[i]) == 0 {
			slots = slices.Insert(slots, min(i, len(slots)), slot{Resource: old[i], from: i})
		}
	}
	for i := range slots {
		s := &slots[i]
		if s.moved = s.from != i; s.from < 0 {
			continue
		}
		s.text = old[s.from].source
		s.changed = !slices.EqualFunc(items[s.from], members[s.from], func(a, b *Resource) bool { return isUntouched(a.Document(), b.Document()) })
		if isList(s.from) {
			s.Resource = withItems(old[s.from], members[s.from])
		}
	}
	return slots
}

// counterparts returns the position of each object among the present ones, or -1. Functions can rename objects, and drop line numbers.
func counterparts(present, objects []*Resource) []int {
	found, used, left := slices.Repeat([]int{-1}, len(objects)), make([]bool, len(present)), min(len(objects), len(present))
	type key struct {
		kind, namespace, name string
		line                  int
	}
	for round, keyOf := range []func(r *Resource) key{
		func(r *Resource) key { return key{kind: r.GetKind(), namespace: r.GetNamespace(), name: r.GetName()} },
		func(r *Resource) key { return key{kind: r.GetKind(), name: r.GetName()} },
		func(r *Resource) key { return key{kind: r.GetKind(), line: r.YNode().Line} },
		func(r *Resource) key { return key{kind: r.GetKind()} },
	} {
		if left == 0 {
			break
		}
		free := map[key][]int{}
		for i, resource := range present {
			if !used[i] {
				key := keyOf(resource)
				free[key] = append(free[key], i)
			}
		}
		for i, object := range objects {
			if found[i] >= 0 {
				continue
			}
			key := keyOf(object)
			if at := free[key]; len(at) > 0 && (round < 2 || object.source == "" || object.source == present[at[0]].source) {
				found[i], used[at[0]], free[key], left = at[0], true, at[1:], left-1
			}
		}
	}
	return found
}

// isUntouched compares two objects, of which one can have lost its document node.
func isUntouched(a, b *yaml.Node) bool {
	if a.Kind != b.Kind {
		a, b = asDocument(a), asDocument(b)
	}
	return yamltext.Identical(a, b)
}

func asDocument(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.DocumentNode {
		return node
	}
	return &yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{node}}
}

// commentDocuments returns the documents without objects, keyed by the surviving document that they follow, or -1.
// Trailing ones are returned in last.
func commentDocuments(documents []document, slots []slot) (comments map[int][]string, last []string) {
	remains := map[int]bool{}
	for _, slot := range slots {
		remains[slot.from] = true
	}
	comments = map[int][]string{}
	position, after := 0, -1
	for _, document := range documents {
		if document.isEmpty() {
			if document.text != "" {
				last = append(last, document.text)
			}
			continue
		}
		if comments[after], last = append(comments[after], last...), nil; remains[position] {
			after = position
		}
		position++
	}
	if position == 0 {
		return map[int][]string{-1: last}, nil
	}
	return comments, last
}

// join concatenates documents, preserving the earlier text's BOM and leading marker.
func join(name, earlier string, parts []string) string {
	earlier, hasBOM := strings.CutPrefix(earlier, yamltext.BOM)
	crlf := yamltext.IsCRLF(earlier)
	text := strings.Join(parts, "")
	if !isJSON(name) {
		text = yamltext.Join(parts, crlf)
	}
	marker := yamltext.WithLineEnds(yamltext.Marker+"\n", crlf)
	if !yamltext.HasMarker(earlier) {
		text = strings.TrimPrefix(text, marker)
	} else if !yamltext.HasMarker(text) && !isJSON(name) {
		text = marker + text
	}
	if hasBOM {
		return yamltext.BOM + text
	}
	return text
}

// writeDocument patches the text of a document. It falls back to encoding if the patch does not reproduce the values
// and comments exactly. A new document uses the list indentation from listsOfFile.
func writeDocument(name, text string, listsOfFile func() string, want *yaml.Node) (string, error) {
	want = asDocument(want)
	old, _ := decodeDocument(text, 0)
	lf, asJSON := yamltext.WithLineEnds(text, false), isJSONText(text)
	var patched string
	switch {
	case old == nil || isJSON(name) && !asJSON:
	case yamltext.Identical(old, want):
		return text, nil
	case asJSON:
		patched = yamltext.PatchJSON(lf, old, want)
	case !strings.ContainsAny(lf, "\r\u0085\u2028\u2029"): // the parser counts these as lines too
		patched = yamltext.Patch(lf, old, want)
	}
	if got, _ := decodeDocument(patched, 0); got != nil && checkNodes(got, new(int)) == nil && yamltext.Equal(got, want) &&
		(asJSON || slices.Equal(yamltext.Comments(got), yamltext.Comments(want))) {
		return patched, nil
	}
	if asJSON || isJSON(name) {
		encoded, err := yamltext.EncodeJSON(want.Content[0], "", "  ")
		return encoded + "\n", err
	}
	if text == "" {
		return yamltext.Encode(want, yaml.SequenceIndentStyle(listsOfFile()))
	}
	return yamltext.Encode(want, yaml.SequenceIndentStyle(yaml.DeriveSeqIndentStyle(text)))
}
