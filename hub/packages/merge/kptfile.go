package merge

import (
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// identityFields are the Kptfile fields that identify a package and its origin. A local change to one is not an edit,
// and overrides upstream's value.
var identityFields = [][]string{{"metadata", "name"}, {"metadata", "namespace"}, {"upstream"}, {"upstreamLock"}, {"status"}}

// mergeKptfile merges a Kptfile, keeping the local name and upstream. A side without the file is nil.
func mergeKptfile(name string, base, ours, theirs *string, decisions *decisions) (*string, error) {
	switch {
	case same(base, theirs):
		return ours, nil
	case equivalent(base, ours):
		return withOurLineEnds(base, ours, theirs), nil
	case theirs == nil && ours != nil && sameKptfile(name, *base, *ours):
		return nil, nil
	case ours == nil || theirs == nil:
		var sides [3]content.Files
		for i, text := range []*string{base, ours, theirs} {
			sides[i] = content.Files{}
			put(sides[i], name, text)
		}
		return changes{Sides: Sides{sides[0], sides[1], sides[2]}}.mergeText(name, decisions), nil
	}
	var nodes [3]*yaml.Node
	var resources [3]*content.Resource
	for i, text := range []*string{base, ours, theirs} {
		resource, err := parseKptfile(name, text)
		if err != nil {
			return nil, err
		}
		if resources[i] = resource; resource != nil {
			nodes[i] = resource.YNode()
		}
	}
	for _, field := range identityFields {
		if !decisions.samePackage && !yamltext.Equal(fieldAt(nodes[0], field...), fieldAt(nodes[1], field...)) {
			copyField(nodes[0], nodes[1], field)
			copyField(nodes[2], nodes[1], field)
		}
	}
	merged, form := resources[2], *withOurLineEnds(base, ours, theirs)
	if base == nil || !yamltext.Identical(resources[0].Document(), resources[1].Document()) || len(addedCommentDocs(*base, *ours)) > 0 {
		merge := merger{decisions: decisions, file: name, resource: content.KptfileName, keysAt: kptfileKeys}
		merged = &content.Resource{RNode: merge.document(resources[0], resources[1], resources[2], func() *openapi.ResourceSchema { return nil }), File: name}
		form = mergeCommentDocs(base, *ours, theirs)
	}
	written, err := new(content.Layout).WriteFile(name, form, []*content.Resource{merged})
	return &written, err
}

// sameKptfile reports whether both Kptfiles parse and differ only in identityFields.
func sameKptfile(name, base, ours string) bool {
	before, err := parseKptfile(name, &base)
	if err != nil {
		return false
	}
	after, err := parseKptfile(name, &ours)
	if err != nil {
		return false
	}
	for _, field := range identityFields {
		copyField(before.YNode(), after.YNode(), field)
	}
	return yamltext.Equal(before.YNode(), after.YNode())
}

func parseKptfile(name string, text *string) (*content.Resource, error) {
	if text == nil {
		return nil, nil
	}
	resources, err := content.Parse(name, *text)
	if err != nil {
		return nil, err
	}
	return resources[0], nil
}

func fieldAt(node *yaml.Node, path ...string) *yaml.Node {
	for _, name := range path {
		_, node = yamltext.Lookup(node, name)
	}
	return node
}

// copyField copies a field between mappings. It removes the field if the source lacks it.
func copyField(to, from *yaml.Node, path []string) {
	last := len(path) - 1
	if to = fieldAt(to, path[:last]...); to == nil || to.Kind != yaml.MappingNode {
		return
	}
	key, value := yamltext.Lookup(fieldAt(from, path[:last]...), path[last])
	at := 2 * slices.Index(fieldNames(to), path[last])
	switch {
	case at >= 0 && value != nil:
		to.Content[at], to.Content[at+1] = key, value
	case at >= 0:
		to.Content = slices.Delete(to.Content, at, at+2)
	case value != nil:
		to.Content = append(to.Content, key, value)
	}
}

// anyVersion is a key suffix that marks the value as an image to compare by name only.
const anyVersion = ":*"

// kptfileKeys returns the merge keys of Kptfile lists. Functions are keyed by name, falling back to the image.
func kptfileKeys(path string) [][]string {
	switch path {
	case "pipeline.mutators", "pipeline.validators":
		const image = "image" + anyVersion
		return [][]string{{"name"}, {image}, {"image"}, {"exec"}, {image, "exec", "configPath"}, {image, "exec", "configPath", "name"}}
	case "info.readinessGates":
		return [][]string{{"conditionType"}}
	default:
		return nil
	}
}

// functionName returns an image without its registry, tag and digest.
func functionName(image string) string {
	image, _, _ = strings.Cut(image, "@")
	image, _, _ = strings.Cut(path.Base(image), ":")
	return image
}
