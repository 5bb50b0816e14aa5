package merge

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/schema"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// versions are the three states of one object: base, ours and theirs. Each may be missing.
type versions [3]*content.Resource

// mergeContested merges the files that both sides changed, object by object. Files that objects were moved to or from are contested too.
func mergeContested(sides Sides, contested map[string]bool, options Options) (*outcome, error) {
	decisions, err := newDecisions(options)
	if err != nil {
		return nil, err
	}
	merged := content.Files{}
	objects, err := match(sides, contested)
	if err != nil {
		return nil, err
	}
	schemas, err := schema.Load(sides.Theirs)
	if err != nil {
		return nil, err
	}
	var resources []*content.Resource
	withObjects := map[string]bool{}
	for _, id := range slices.Sorted(maps.Keys(objects)) {
		resource, err := mergeResource(objects[id], schemas, decisions)
		if err != nil {
			return nil, err
		}
		if resource != nil {
			resources = append(resources, resource)
		}
		for _, version := range objects[id] {
			if version != nil {
				withObjects[version.File] = true
			}
		}
	}
	files := content.Files{}
	for name := range contested {
		base, ours, theirs := version(sides.Base, name), version(sides.Ours, name), version(sides.Theirs, name)
		text := ours
		if !withObjects[name] {
			if text = mergeText(name, base, ours, theirs, decisions); text != nil {
				merged[name] = *text
			}
			continue
		}
		if text == nil {
			text = theirs
		}
		if text != nil {
			files[name] = *text
		}
	}
	written, err := files.Write(resources)
	if err != nil {
		return nil, err
	}
	maps.Copy(merged, written)
	return &outcome{contested: contested, files: merged, decisions: decisions}, nil
}

// match finds the three states of every object in the contested files. An object that a side moved to another file is found
// there, and that file becomes contested too.
func match(sides Sides, contested map[string]bool) (map[string]*versions, error) {
	resources, err := changedResources(sides, contested)
	if err != nil {
		return nil, err
	}
	shared, err := sharedNames(sides, resources)
	if err != nil {
		return nil, err
	}
	var indexes [3]map[string]*content.Resource
	for i, side := range []content.Files{sides.Base, sides.Ours, sides.Theirs} {
		index, err := indexOf(side, resources[i], shared)
		if err != nil {
			return nil, err
		}
		indexes[i] = index
	}
	matchRenamedJSON(indexes[0], indexes[1])
	for {
		objects := map[string]*versions{}
		for i, index := range indexes {
			for id, resource := range index {
				if !contested[resource.File] {
					continue
				}
				if objects[id] == nil {
					objects[id] = &versions{}
				}
				objects[id][i] = resource
			}
		}
		grown := false
		for id, object := range objects {
			for i, index := range indexes {
				if moved := index[id]; object[i] == nil && moved != nil {
					contested[moved.File] = true
					grown = true
				}
			}
		}
		if !grown {
			return objects, nil
		}
	}
}

// changedResources returns the objects in the changed files of each side. A file that one side does not parse has objects on no side, and
// is merged as a whole: otherwise its objects would count as deleted.
func changedResources(sides Sides, contested map[string]bool) (resources [3][]*content.Resource, err error) {
	opaque := map[string]bool{}
	for i, side := range []content.Files{sides.Base, sides.Ours, sides.Theirs} {
		layout := side.Layout()
		var unparsed map[string]error
		if resources[i], unparsed, err = layout.Parse(changedFiles(side, sides.Base, contested)); err != nil {
			return resources, err
		}
		for name, role := range layout.Roles {
			if unparsed[name] != nil || role != content.RoleManifest && role != content.RoleSource {
				opaque[name] = true
			}
		}
	}
	for i := range resources {
		resources[i] = slices.DeleteFunc(resources[i], func(resource *content.Resource) bool { return opaque[resource.File] })
	}
	return resources, nil
}

// matchRenamedJSON gives our renamed objects in JSON files, which cannot have a merge comment, their upstream identity. That is the
// identity of the only object of the same file and kind that we lack, preferably one with the same name.
func matchRenamedJSON(base, ours map[string]*content.Resource) {
	for _, needsName := range []bool{true, false} {
		unmatched := func(side, other map[string]*content.Resource) map[[3]string][]string {
			ids := map[[3]string][]string{}
			for id, resource := range side {
				if other[id] == nil && path.Ext(resource.File) == ".json" {
					key := [3]string{resource.File, resource.GetKind()}
					if needsName {
						key[2] = resource.GetName()
					}
					ids[key] = append(ids[key], id)
				}
			}
			return ids
		}
		missing := unmatched(base, ours)
		for key, ids := range unmatched(ours, base) {
			if len(ids) == 1 && len(missing[key]) == 1 {
				ours[missing[key][0]] = ours[ids[0]]
				delete(ours, ids[0])
			}
		}
	}
}

// changedFiles returns the files that objects can have moved to or from: the contested ones, and those that the side changed.
func changedFiles(side, base content.Files, contested map[string]bool) content.Files {
	changed := content.Files{}
	for name, text := range side {
		if !contested[name] && (name == content.KptfileName || name == content.ContextFile) { // they are the package's own, and stay where they are
			continue
		}
		if before, ok := base[name]; contested[name] || !ok || before != text {
			changed[name] = text
		}
	}
	return changed
}

// mergeComment names the object that this one was cloned from. kpt writes it, so that objects that were renamed here still match.
var mergeComment = regexp.MustCompile(`kpt-merge:\s*([^\s/]*)/(\S+)`)

// sharedNames returns the identities that several objects of one side may share: objects for tools, and patches with their targets. Such
// objects are told apart by their files.
func sharedNames(sides Sides, resources [3][]*content.Resource) (map[string]bool, error) {
	shared := map[string]bool{}
	for i, side := range []content.Files{sides.Base, sides.Ours, sides.Theirs} {
		seen, layout := map[string]*content.Resource{}, side.Layout()
		if mayRepeat(layout) { // the target of a patch can be in a file that did not change
			var err error
			if resources[i], _, err = layout.Parse(side); err != nil {
				return nil, err
			}
		}
		for _, resource := range resources[i] {
			id := side.PackageOf(resource.File) + " " + identity(resource)
			if other := seen[id]; other != nil && (other.IsLocal() || resource.IsLocal() || mayRepeat(layout)) {
				shared[id] = true
			}
			seen[id] = resource
		}
	}
	return shared, nil
}

// mayRepeat reports whether a package may define an object more than once.
func mayRepeat(layout *content.Layout) bool { return layout.Explicit || len(layout.Kustomizations) > 0 }

func indexOf(files content.Files, resources []*content.Resource, shared map[string]bool) (map[string]*content.Resource, error) {
	index, repeats := make(map[string]*content.Resource, len(resources)), map[string]int{}
	for _, resource := range resources {
		id := files.PackageOf(resource.File) + " " + identity(resource)
		if shared[id] {
			id = resource.File + " " + id
			repeats[id+resource.Identity()]++ // one file can have several patches for an object
			id = fmt.Sprint(repeats[id+resource.Identity()], " ", id)
		}
		other := index[id]
		switch {
		case other == nil:
		case resource.Identity() == other.Identity():
			return nil, fmt.Errorf("%s is in the package twice, at %s and at %s: remove one of them", resource.Identity(), other.Place(), resource.Place())
		default: // one is a copy of the other, and has its comment still: it is an object of its own
			copied := "copy " + resource.Identity()
			if strings.HasSuffix(id, "/"+resource.GetName()) {
				index[id], copied, resource = resource, "copy "+other.Identity(), other
			}
			id = copied
		}
		index[id] = resource
	}
	return index, nil
}

// identity returns the name under which the object is known upstream.
func identity(resource *content.Resource) string {
	name := resource.GetNamespace() + "/" + resource.GetName()
	if metadata := resource.Field("metadata"); metadata != nil {
		value := metadata.Value.YNode()
		for _, comment := range []string{metadata.Key.YNode().LineComment, value.LineComment, value.HeadComment} {
			if match := mergeComment.FindStringSubmatch(comment); match != nil {
				name = match[1] + "/" + match[2]
				break
			}
		}
	}
	return resource.GetKind() + "." + resource.Group() + " " + name
}

// mergeResource returns the object with the changes of both sides, or nil where it is gone.
func mergeResource(object *versions, schemas *schema.Schemas, decisions *decisions) (*content.Resource, error) {
	base, ours, theirs := object[0], object[1], object[2]
	switch {
	case ours == nil && base != nil: // deleted here: it stays away
		return nil, nil
	case ours == nil:
		return theirs, nil
	case theirs == nil && base != nil && identical(base.YNode(), ours.YNode()): // deleted upstream
		return nil, nil
	case theirs == nil && base != nil && decisions.takesTheirs(v1alpha1.Conflict{File: ours.File, Resource: ours.Identity(), Base: text(base.YNode()), Ours: text(ours.YNode())}):
		return nil, nil
	case theirs == nil:
		return ours, nil
	}
	merge := merger{
		decide: func(conflict v1alpha1.Conflict) bool {
			conflict.File, conflict.Resource = ours.File, ours.Identity()
			return decisions.takesTheirs(conflict)
		},
	}
	var baseNode *yaml.Node
	if base != nil {
		baseNode = base.YNode()
	}
	node := merge.value("", baseNode, ours.YNode(), theirs.YNode(), schemas.Of(ours))
	merged := &content.Resource{RNode: inDocument(node, base, ours, theirs), File: ours.File, Index: ours.Index}
	if base != nil && base.File == ours.File { // where upstream moved it, it moves
		merged.File = theirs.File
	}
	return merged, nil
}

// inDocument puts a merged object into a document with the comments before and after it, such as a licence.
func inDocument(node *yaml.Node, base, ours, theirs *content.Resource) *yaml.RNode {
	var before *yaml.Node
	if base != nil {
		before = base.Document()
	}
	document := *withComments(ours.Document(), before, ours.Document(), theirs.Document())
	if document.Kind != yaml.DocumentNode {
		return yaml.NewRNode(node)
	}
	document.Content = []*yaml.Node{node}
	return yaml.NewRNode(&document)
}
