// Package origin reads and writes the kpt-merge comments that record an object's upstream name. Upgrades use them to
// match objects that were renamed in the clone. Start with Read and Set.
package origin

import (
	"cmp"
	"regexp"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

const prefix = "kpt-merge:"

var pattern = regexp.MustCompile(`(?:#\s*)?` + prefix + `\s*([^\s/]*/\S+)`)

// Name returns the object's own namespace and name, in the format of an origin.
func Name(resource *content.Resource) string {
	return resource.GetNamespace() + "/" + cmp.Or(resource.GetName(), resource.GeneratedName())
}

// Strip returns a comment without the origin in it.
func Strip(comment string) string {
	if !strings.Contains(comment, prefix) {
		return comment
	}
	comment = strings.TrimSpace(pattern.ReplaceAllString(comment, ""))
	if comment != "" && comment[0] != '#' {
		return "# " + comment
	}
	return comment
}

func parse(comment string) string {
	if !strings.Contains(comment, prefix) {
		return ""
	}
	if match := pattern.FindStringSubmatch(comment); match != nil {
		return match[1]
	}
	return ""
}

// Read returns the origin of each object, or "" if it has none, and relocates misplaced comments. For flow-style
// metadata, earlier releases wrote the comment on the next field, which can be the first field of the next document.
func Read(resources []*content.Resource) []string {
	origins := make([]string, len(resources))
	pending := -1 // the last object whose comment can still follow
	for i, resource := range resources {
		own, earlier := extract(resource)
		if origins[i] = own; own != "" {
			Set(resource, own)
		}
		if earlier != "" && pending >= 0 && resources[pending].File == resource.File {
			origins[pending] = earlier
			Set(resources[pending], earlier)
		}
		if own != "" {
			pending = -1
		} else if resource.YNode().Style&yaml.FlowStyle == 0 {
			pending = i
		}
	}
	return origins
}

// extract returns the origin found on or after the object's metadata, and the origin found before it. It removes
// misplaced comments.
func extract(resource *content.Resource) (own, earlier string) {
	root, slot := resource.YNode(), commentSlot(resource)
	if slot != nil {
		own = parse(*slot)
	}
	found := &earlier
	visit := func(comment *string) {
		if name := parse(*comment); name != "" && comment != slot {
			if *found = cmp.Or(*found, name); slot != nil {
				*comment = Strip(*comment)
			}
		}
	}
	for i, node := range root.Content {
		if i%2 == 0 && node.Value == "metadata" {
			found = &own
			visit(&root.Content[i+1].HeadComment)
			for _, field := range root.Content[i+1].Content {
				visit(&field.LineComment)
			}
		}
		visit(&node.LineComment)
	}
	visit(&root.LineComment)
	return own, earlier
}

// commentSlot returns the line comment of the metadata, or nil if the object cannot carry an origin.
func commentSlot(resource *content.Resource) *string {
	root := resource.YNode()
	key, value := yamltext.Lookup(root, "metadata")
	switch {
	case key == nil || !resource.TakesComments() || resource.GetKind() == content.KptfileName || resource.GetName() == "":
		return nil
	case root.Style&yaml.FlowStyle != 0:
		return &root.LineComment
	case value.Style&yaml.FlowStyle != 0 || value.Kind == yaml.AliasNode:
		return &value.LineComment
	default:
		return &key.LineComment
	}
}

// Set records the origin of an object, preserving any other comment.
func Set(resource *content.Resource, name string) {
	slot := commentSlot(resource)
	if slot == nil {
		return
	}
	switch present := parse(*slot); present {
	case name:
	case "":
		*slot = strings.TrimSpace(*slot + " # " + prefix + " " + name)
	default:
		*slot = strings.TrimSpace(Strip(*slot) + " # " + prefix + " " + name)
	}
}
