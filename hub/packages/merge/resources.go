package merge

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/kyaml/openapi"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/internal/origin"
	"wheelwright.dev/wheelwright/hub/packages/schema"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// mergeChanges merges the changed files object by object.
func mergeChanges(changes changes, decisions *decisions) (*mergeResult, error) {
	matched, err := match(changes, decisions.purpose)
	if err != nil {
		return nil, err
	}
	var schemaErr error
	schemas := sync.OnceValue(func() (loaded *schema.Schemas) {
		loaded, schemaErr = schema.Load(changes.Theirs)
		return loaded
	})
	placed := map[string]map[*object]*content.Resource{}
	for _, obj := range matched.objects {
		merged := changes.mergeObject(obj, schemas, decisions)
		if merged == nil {
			continue
		}
		file := changes.destination(obj)
		if placed[file] == nil {
			placed[file] = map[*object]*content.Resource{}
		}
		placed[file][obj] = merged
		if decisions.purpose == unrender && obj.ours != nil && obj.ours.Identity() != merged.Identity() {
			decisions.names[file+" "+merged.Identity()] = decisions.nameOf(obj.ours.File, obj.ours.Identity())
		}
	}
	if schemaErr != nil {
		return nil, schemaErr
	}
	files, layout := content.Files{}, changes.Ours.Layout()
	for _, name := range changes.names {
		if !matched.withObjects[name] {
			put(files, name, changes.mergeText(name, decisions))
			continue
		}
		text, err := changes.write(name, layout, matched, placed[name])
		if err != nil {
			return nil, err
		}
		put(files, name, text)
	}
	return &mergeResult{files: files, decisions: decisions}, nil
}

// mergeObject returns the object with the changes of both sides, or nil if it was deleted.
func (c changes) mergeObject(o *object, schemas func() *schema.Schemas, decisions *decisions) *content.Resource {
	switch {
	case o.ours == nil && o.base != nil:
		if o.theirs != nil && !yamltext.Equal(o.base.YNode(), o.theirs.YNode()) {
			decisions.warn(o.theirs.File, o.theirs.Identity(), "", staysDeleted)
		}
		return nil
	case o.ours == nil && isBelow(o.theirs.File, c.deleted):
		decisions.warn(o.theirs.File, o.theirs.Identity(), "", inDeletedPackage)
		return nil
	case o.ours == nil:
		return o.theirs.Resource
	case o.theirs == nil && o.base != nil && (!isEdited(o, c.Base) ||
		decisions.takesTheirs(v1alpha1.Conflict{File: o.ours.File, Resource: o.ours.Identity(), Base: objectText(o.base.YNode()), Ours: objectText(o.ours.YNode())})):
		return nil
	case o.theirs == nil || o.base != nil && isUntouched(o.base, o.theirs):
		return o.ours.Resource
	case o.base != nil && isUntouched(o.base, o.ours):
		return o.theirs.Resource
	}
	var base *content.Resource
	if o.base != nil {
		base = o.base.Resource
	}
	merged := *o.ours.Resource
	merged.RNode = merger{decisions: decisions, file: o.ours.File, resource: o.ours.Identity()}.document(base, o.ours.Resource, o.theirs.Resource, func() *openapi.ResourceSchema {
		if schemas() == nil {
			return nil
		}
		return schemas().Of(o.theirs.Resource)
	})
	if recorded := cmp.Or(o.theirs.recorded, o.ours.recorded); recorded != "" {
		origin.Read([]*content.Resource{&merged}) // normalize the comment's position, which can differ between sides
		origin.Set(&merged, recorded)
	}
	return &merged
}

// isUntouched reports whether a side has an object in the same file as the base, and did not change that file.
func isUntouched(before, after *state) bool { return before.File == after.File && after.untouched }

// isEdited reports whether we changed a value of the object or wrote a comment. Earlier releases dropped and moved comments in a file.
func isEdited(o *object, base content.Files) bool {
	return !yamltext.Equal(o.base.YNode(), o.ours.YNode()) ||
		slices.ContainsFunc(addedComments(o.base.Document(), o.ours.Document()), func(line string) bool { return !strings.Contains(base[o.base.File], line) })
}

// destination returns the file that either side moved the object to. Ours wins if both moved it.
func (c changes) destination(o *object) string {
	if o.ours == nil || o.base != nil && o.theirs != nil && o.base.File == o.ours.File && !isBelow(o.theirs.File, c.deleted) {
		return o.theirs.File
	}
	return o.ours.File
}

// write serializes the objects of a file, or returns nil if the file was deleted. It keeps our formatting if we changed
// the file.
func (c changes) write(name string, layout *content.Layout, matched *matched, objects map[*object]*content.Resource) (*string, error) {
	base, ours, theirs := version(c.Base, name), version(c.Ours, name), version(c.Theirs, name)
	isExactly := func(states []*state) bool {
		return len(states) == len(objects) && !slices.ContainsFunc(states, func(s *state) bool { return objects[s.object] != s.Resource })
	}
	form := ""
	switch {
	case same(base, theirs) && isExactly(matched.byFile[1][name]):
		return ours, nil
	case equivalent(base, ours) && isExactly(matched.byFile[2][name]):
		return withOurLineEnds(base, ours, theirs), nil
	case ours == nil && len(objects) == 0:
		return nil, nil
	case theirs != nil && (ours == nil || equivalent(base, ours)):
		form = *withOurLineEnds(base, ours, theirs)
	case ours != nil:
		form = mergeCommentDocs(base, *ours, theirs)
	}
	if len(objects) == 0 {
		comments := slices.DeleteFunc(yamltext.Split(form), func(document string) bool { return commentText(document) == "" })
		if form = yamltext.Join(comments, yamltext.IsCRLF(form)); form == "" {
			return nil, nil
		}
		return &form, nil
	}
	var orders [3][]string
	ids, byID := map[*object]string{}, map[string]*content.Resource{}
	for i := range orders {
		for _, state := range matched.byFile[i][name] {
			if ids[state.object] == "" {
				ids[state.object] = strconv.Itoa(len(ids))
			}
			if merged := objects[state.object]; merged != nil {
				orders[i], byID[ids[state.object]] = append(orders[i], ids[state.object]), merged
			}
		}
	}
	var resources []*content.Resource
	for i, id := range mergeOrder(orders[0], orders[1], orders[2]) {
		resource := *byID[id]
		resource.File, resource.Index = name, i
		resources = append(resources, &resource)
	}
	text, err := layout.WriteFile(name, form, resources)
	return &text, err
}

// commentText returns the normalized text of a comment-only document, or "" for any other document.
func commentText(document string) string {
	if !yamltext.IsBlank(document) {
		return ""
	}
	return strings.Join(strings.Fields(strings.TrimPrefix(strings.TrimPrefix(document, yamltext.BOM), yamltext.Marker)), " ")
}

// addedCommentDocs returns the comment-only documents that are in after but not in before, by position.
func addedCommentDocs(before, after string) map[int]string {
	known := map[string]bool{"": true}
	for _, document := range yamltext.Split(before) {
		known[commentText(document)] = true
	}
	added := map[int]string{}
	for i, document := range yamltext.Split(after) {
		if !known[commentText(document)] {
			added[i] = document
		}
	}
	return added
}

// mergeCommentDocs applies upstream's changes to comment-only documents to our text.
func mergeCommentDocs(base *string, ours string, theirs *string) string {
	before, after := *cmp.Or(base, new(string)), *cmp.Or(theirs, new(string))
	removed, added := addedCommentDocs(after, before), addedCommentDocs(before, after)
	if len(removed)+len(added) == 0 {
		return ours
	}
	gone := map[string]bool{}
	for _, document := range removed {
		gone[commentText(document)] = true
	}
	text, crlf := strings.TrimPrefix(ours, yamltext.BOM), yamltext.IsCRLF(ours)
	documents := slices.DeleteFunc(yamltext.Split(text), func(document string) bool { return gone[commentText(document)] })
	missing := addedCommentDocs(ours, after)
	for _, at := range slices.Sorted(maps.Keys(added)) {
		if missing[at] != "" {
			documents = slices.Insert(documents, min(at, len(documents)), yamltext.WithLineEnds(strings.TrimPrefix(added[at], yamltext.BOM), crlf))
		}
	}
	return ours[:len(ours)-len(text)] + yamltext.Join(documents, crlf)
}
