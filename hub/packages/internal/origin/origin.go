// Package origin reads and writes the comments that say what an object is called upstream, in kpt's format. With them, an upgrade
// finds objects that were renamed in the clone.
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

func read(comment string) string {
	if !strings.Contains(comment, prefix) {
		return ""
	}
	if match := pattern.FindStringSubmatch(comment); match != nil {
		return match[1]
	}
	return ""
}

// Read returns the origin of each object, or "" where it has none, and moves misplaced comments to where they belong. For metadata in
// braces, earlier releases wrote the comment on the next field, which can be the first one of the next document.
func Read(resources []*content.Resource) []string {
	origins := make([]string, len(resources))
	pending := -1 // the last object whose comment can still follow
	for i, resource := range resources {
		own, earlier := take(resource)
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

// take returns the origins on or after the metadata of an object, and before it. It removes those that are misplaced.
func take(resource *content.Resource) (own, earlier string) {
	root, home := resource.YNode(), place(resource)
	if home != nil {
		own = read(*home)
	}
	found := &earlier
	visit := func(comment *string) {
		if name := read(*comment); name != "" && comment != home {
			if *found = cmp.Or(*found, name); home != nil {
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

// place returns the comment that ends the line of the metadata, or nil if the object takes no origin.
func place(resource *content.Resource) *string {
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

// Set gives an object this origin, beside any other comment.
func Set(resource *content.Resource, name string) {
	home := place(resource)
	if home == nil {
		return
	}
	switch present := read(*home); present {
	case name:
	case "":
		*home = strings.TrimSpace(*home + " # " + prefix + " " + name)
	default:
		*home = strings.TrimSpace(Strip(*home) + " # " + prefix + " " + name)
	}
}
