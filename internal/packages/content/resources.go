package content

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// KptfileName is the name of the file that makes a folder a package.
const KptfileName = "Kptfile"

// ContextFile holds the package context that functions read.
const ContextFile = "package-context.yaml"

// localConfig marks objects that are for tools, and never applied to a cluster.
const localConfig = "config.kubernetes.io/local-config"

// Resource is one Kubernetes object of a package.
type Resource struct {
	*yaml.RNode
	// File is the path of the object's file, and Index is its position in that file.
	File  string
	Index int
	// OverriddenLine is the line of a key that was dropped because its mapping sets it again, or 0.
	OverriddenLine int
	// IsChartHook is set for a Helm hook that the chart of a kustomization has rendered.
	IsChartHook bool

	// source is the text of the document that the object was read from, if there is one.
	source string
	inList bool
	// noComments is set for objects in JSON, in a List in brackets, or in a file that cannot be patched.
	noComments bool
}

// TakesComments reports whether a comment can be added to the object without reformatting its file.
func (r *Resource) TakesComments() bool { return !r.noComments }

// Place returns the object's position as file:line.
func (r *Resource) Place() string { return r.PlaceOf(r.YNode()) }

// PlaceOf returns the position of a value in the object. Generated values have no line.
func (r *Resource) PlaceOf(value *yaml.Node) string {
	if value.Line == 0 {
		return r.File
	}
	return fmt.Sprintf("%s:%d", r.File, value.Line)
}

// Identity returns the object's kind, group, namespace and name, which identify it on a cluster.
func (r *Resource) Identity() string {
	name := r.GetName()
	if name == "" && r.IsUnnamedHook() {
		name = r.GeneratedName() + "* (" + r.hook() + ")"
	}
	if namespace := r.GetNamespace(); namespace != "" {
		name = namespace + "/" + name
	}
	kind := r.GetKind()
	if group := r.Group(); group != "" {
		kind += "." + group
	}
	return kind + " " + name
}

// Group returns the API group, which is empty for the core kinds.
func (r *Resource) Group() string {
	group, _, found := strings.Cut(r.GetApiVersion(), "/")
	if !found {
		return ""
	}
	return group
}

// IsLocal reports whether the object is for tools only.
func (r *Resource) IsLocal() bool { return r.GetAnnotations()[localConfig] == "true" }

// Resources returns the Kubernetes objects in all files, ordered by file, with Lists expanded. It skips other YAML,
// such as Helm values.
func (f Files) Resources() ([]*Resource, error) {
	resources, _, err := f.Layout().Parse(f)
	return resources, err
}

// ResourceFiles returns the files that can have Kubernetes objects, in order.
//
// Deprecated: Use Resources, whose objects name their files.
func (f Files) ResourceFiles() []string {
	layout := f.Layout()
	return slices.DeleteFunc(f.Paths(), func(name string) bool { return !layout.isParsed(name) })
}

// Parse returns the objects in some or all files of the package. JSON files and sources need not be manifests, so their
// parse errors are returned in unparsed rather than err.
func (l *Layout) Parse(files Files) (resources []*Resource, unparsed map[string]error, err error) {
	added := 0
	unparsed = map[string]error{}
	for _, name := range files.Paths() {
		if !l.isParsed(name) {
			continue
		}
		documents, err := parse(name, files[name], &added, l.Explicit)
		if err != nil && l.isStrict(name) {
			return nil, nil, err
		}
		if err != nil {
			unparsed[name] = err
		}
		resources = append(resources, expandLists(documents)...)
	}
	return resources, unparsed, nil
}

// Parse returns the Kubernetes objects in the text of a file, with Lists expanded. Errors name the file and the line.
func Parse(file, text string) ([]*Resource, error) {
	documents, err := parse(file, text, new(int), false)
	return expandLists(documents), err
}

// parse returns the documents of a manifest file. added accumulates alias expansion across files. lastKeyWins allows
// duplicate keys.
func parse(file, text string, added *int, lastKeyWins bool) ([]*Resource, error) {
	documents, err := decode(file, text)
	if err != nil {
		return nil, err
	}
	return objectsOf(file, documents, added, lastKeyWins)
}

func objectsOf(file string, documents []document, added *int, lastKeyWins bool) ([]*Resource, error) {
	var resources []*Resource
	for _, document := range documents {
		if document.isEmpty() {
			continue
		}
		resource := &Resource{RNode: yaml.NewRNode(document.node), File: file, Index: len(resources), source: document.text}
		resource.noComments = isJSON(file) || document.text == "" || isJSONText(document.text)
		if lastKeyWins {
			resource.OverriddenLine = dropOverridden(document.node)
		}
		if err := checkNodes(document.node, added); err != nil {
			return nil, fmt.Errorf("%s:%w", file, err)
		}
		resources = append(resources, resource)
	}
	if path.Base(file) == KptfileName {
		if len(resources) != 1 {
			return nil, fmt.Errorf("%s has %d documents, and must have one", file, len(resources))
		}
		if missingField(resources[0]) == "" && resources[0].isList() {
			return nil, fmt.Errorf("%s is a %s, and must be a %s", file, resources[0].GetKind(), KptfileName)
		}
	} else if !slices.ContainsFunc(resources, isObject) {
		return nil, nil
	}
	for _, resource := range resources {
		if missing := missingField(resource); missing == "metadata.name" && resource.GeneratedName() != "" {
			return nil, fmt.Errorf("%s: %s: %w", resource.Place(), resource.GetKind(), ErrGenerateName)
		} else if missing != "" {
			return nil, fmt.Errorf("%s: %s is missing: every document of a file with Kubernetes objects must be one; if the file is not a manifest, list it in %s",
				resource.Place(), missing, IgnoreFile)
		}
	}
	return resources, nil
}

// isObject reports whether the document looks like a Kubernetes object. A key named kind or apiVersion alone is common in other files.
func isObject(document *Resource) bool {
	if document.YNode().Kind != yaml.MappingNode {
		return false
	}
	hasVersion, hasKind := document.GetApiVersion() != "", document.GetKind() != ""
	return hasVersion && hasKind || (hasVersion || hasKind) && (document.Field("metadata") != nil || document.Field("items") != nil)
}

// missingField returns the first field that every Kubernetes object has and this one lacks.
func missingField(resource *Resource) string {
	switch {
	case resource.YNode().Kind != yaml.MappingNode || resource.GetApiVersion() == "":
		return "apiVersion"
	case resource.GetKind() == "":
		return "kind"
	case resource.GetName() == "" && resource.GetKind() != "Kustomization" && resource.Group() != kustomizeGroup &&
		!strings.HasSuffix(resource.GetKind(), "List") && !resource.IsLocal() && !resource.IsUnnamedHook():
		return "metadata.name"
	default:
		return ""
	}
}

var yamlLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

// syntaxError turns an error of the YAML library into "file:line: message".
func syntaxError(file string, err error) error {
	message := err.Error()
	line := "1"
	if match := yamlLine.FindStringSubmatch(message); match != nil {
		message = message[len(match[0]):]
		if match[1] != "" {
			line = match[1]
		}
	}
	return fmt.Errorf("%s:%s: %s", file, line, message)
}

const (
	// expandedNodes bounds how much a package may grow through alias expansion and indentation. A few lines of nested
	// aliases, aliases of long strings, or deeply nested flow collections could otherwise exhaust memory. Every
	// textPerNode bytes count as one node.
	expandedNodes = 1_000_000
	textPerNode   = 16
	// documentNodes bounds one document, with and without aliases. A full package of usual values is below it.
	documentNodes = expandedNodes + 2*MaxSize/textPerNode
	// MaxPath bounds the length of a field path such as spec.ports[0].name, in bytes. Code that walks a document keeps
	// one path per level.
	MaxPath = 4000
)

// checkNodes rejects duplicate keys, which parsers resolve differently, as well as overlong paths and excessive
// expansion. added accumulates the expansion across documents.
func checkNodes(document *yaml.Node, added *int) error {
	sizes, written := map[*yaml.Node]int{}, 0
	var size func(node *yaml.Node, depth, pathLength int) (int, error)
	size = func(node *yaml.Node, depth, pathLength int) (int, error) {
		if pathLength > MaxPath {
			return 0, fmt.Errorf("%d: the value is too deep: its field path has more than %d characters", node.Line, MaxPath)
		}
		if node.Anchor != "" { // no other node is visited twice
			if known, ok := sizes[node]; ok && known == 0 {
				return 0, fmt.Errorf("%d: the alias refers to a node that contains it", node.Line)
			} else if ok {
				return known, nil
			}
			sizes[node] = 0 // being counted
		}
		total := 1 + textSize(node)/textPerNode
		written += total
		total += Indentation(node, depth) / textPerNode
		if node.Kind == yaml.MappingNode {
			if err := checkKeys(node); err != nil {
				return 0, err
			}
		}
		parts := node.Content
		if node.Kind == yaml.AliasNode {
			parts = []*yaml.Node{node.Alias}
		}
		for i, part := range parts {
			length := pathLength + 1
			if node.Kind == yaml.MappingNode {
				length += len(parts[i&^1].Value) // the key, which comes before its value
			}
			expanded, err := size(part, depth+1, length)
			if err != nil {
				return 0, err
			}
			if total += expanded; total > documentNodes || *added+total-written > expandedNodes {
				return 0, fmt.Errorf("%d: the aliases and indented lines expand to more than %d values, or %d MiB of text",
					node.Line, expandedNodes, expandedNodes*textPerNode>>20)
			}
		}
		if node.Anchor != "" {
			sizes[node] = total
		}
		return total, nil
	}
	total, err := size(document, 0, 0)
	if err == nil {
		*added += total - written
	}
	return err
}

// textSize returns the bytes of text in the node itself, which each alias may duplicate.
func textSize(node *yaml.Node) int {
	text := len(node.Value) + len(node.HeadComment) + len(node.LineComment) + len(node.FootComment)
	if node.Style&yaml.TaggedStyle != 0 {
		text += len(node.Tag)
	}
	return text
}

// Indentation estimates the indentation that a node's comments and continuation lines need when encoded at depth. In
// flow style, the source may have had none.
func Indentation(node *yaml.Node, depth int) int {
	lines := strings.Count(node.Value, "\n")
	for _, comment := range []string{node.HeadComment, node.LineComment, node.FootComment} {
		if comment != "" {
			lines += 1 + strings.Count(comment, "\n")
		}
	}
	return lines * depth
}

func checkKeys(mapping *yaml.Node) error {
	if len(mapping.Content) <= 2 {
		return nil
	}
	lines := map[string]int{} // a small one stays on the stack
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		key := mapping.Content[i]
		if first, ok := lines[key.Value]; ok && key.Kind == yaml.ScalarNode {
			return fmt.Errorf("%d: %s is already set on line %d", key.Line, key.Value, first)
		}
		lines[key.Value] = key.Line
	}
	return nil
}
