package mask

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// level determines how much of a value is masked. It never decreases toward the leaves of a document.
type level int

const (
	shown level = iota
	// chartDefaults are a chart's own values, which are mostly public. Only keys that name a credential are masked.
	chartDefaults
	// releaseValues are given to a chart, which can put any of them into a Secret. Strings are masked, except under well-known keys.
	releaseValues
	// hidden may become a Secret, so all but booleans and empty strings are masked.
	hidden
	// secretData is known to be the content of a Secret.
	secretData
)

// role classifies a value whose fields have specific levels.
type role int

const (
	noRole role = iota
	secret
	secretList
	// secretPatch is a JSON patch of a Secret, and patchOfSecret the entry of a kustomization that has one.
	secretPatch
	patchOfSecret
	secretGenerator
	// inlinePatch is the text of any other patch in a kustomization.
	inlinePatch
	component
	componentSpec
	// namedEntry may be a component of an Application or of an override.
	namedEntry
	properties
	valuesPatch
	// space, spaceSpec and gitSource lead to spec.git.helm, which has the properties of a chart.
	space
	spaceSpec
	gitSource
)

type scope struct {
	level level
	role  role
}

// fieldScopes has the scope of a field by the role of its mapping.
var fieldScopes = map[role]map[string]scope{
	secret:          {"data": {level: secretData}, "stringData": {level: secretData}, "merge": {role: secret}, "patch": {role: secretPatch}},
	secretList:      {"items": {role: secret}},
	secretPatch:     {"value": {level: secretData}},
	patchOfSecret:   {"patch": {level: secretData}},
	secretGenerator: {"literals": {level: secretData}},
	component:       {"spec": {role: componentSpec}},
	componentSpec:   {"properties": {level: hidden}, "traits": {level: hidden}},
	namedEntry:      {"properties": {role: properties}},
	properties:      {"values": {level: releaseValues}},
	valuesPatch:     {"value": {level: releaseValues}},
	space:           {"spec": {role: spaceSpec}},
	spaceSpec:       {"git": {role: gitSource}},
	gitSource:       {"helm": {role: properties}},
	noRole: {
		corev1.LastAppliedConfigAnnotation: {level: hidden}, "secretGenerator": {role: secretGenerator},
		"patch": {role: inlinePatch}, "patchesStrategicMerge": {role: inlinePatch},
	},
}

var (
	// ruleKeywords spare most documents from being parsed: every rule needs one of them. A regular expression would be slower than parsing.
	ruleKeywords  = []string{"Secret", "secretGenerator", "Component", "last-applied-configuration", "values"}
	credentialKey = regexp.MustCompile(`(?i)(pass(word|wd|phrase)?|token|secret|(api|access|secret|private)[-_]?key|credential)s?$`)
	harmlessKeys  = []string{"image", "registry", "repository", "tag", "digest", "version", "pullPolicy", "cpu", "memory"}
)

// roleOf returns the role that a mapping has by its own fields.
func roleOf(mapping *yaml.Node) role {
	kind, version := textOf(mapping, "kind"), textOf(mapping, "apiVersion")
	switch isCore := version == "v1" || version == ""; {
	case isCore && kind == "Secret":
		return secret
	case isCore && kind == "SecretList":
		return secretList
	case kind == "Component" && strings.HasPrefix(version, corev1alpha1.GroupVersion.Group+"/"):
		return component
	case kind == "Space" && strings.HasPrefix(version, changev1alpha1.GroupVersion.Group+"/"):
		return space
	case textOf(field(mapping, "target"), "kind") == "Secret":
		return patchOfSecret
	case textOf(mapping, "op") != "" && strings.HasPrefix(textOf(mapping, "path"), "/values"):
		return valuesPatch
	case textOf(mapping, "name") != "":
		return namedEntry
	}
	return noRole
}

// below returns the scope of a field of a mapping.
func (s scope) below(key string, mapping *yaml.Node) scope {
	if key == "<<" { // the fields that it merges are the mapping's own
		return s
	}
	next := cmp.Or(fieldScopes[s.role][key], fieldScopes[noRole][key])
	if s.role == valuesPatch && key == "value" {
		key = textOf(mapping, "path")
	}
	next.level = max(next.level, s.level)
	if (next.level == chartDefaults || next.level == releaseValues) && credentialKey.MatchString(key) {
		next.level = hidden
	}
	return next
}

// levelOf returns the level of a scalar under a key: shown, hidden or secretData.
func (s scope) levelOf(key string, value *yaml.Node) level {
	switch tag := value.ShortTag(); {
	case tag == yaml.NodeTagNull:
		return shown
	case s.role == inlinePatch && secretKind.MatchString(value.Value) && dataKey.MatchString(value.Value):
		return secretData
	case s.level == secretData:
		return secretData
	case tag == yaml.NodeTagBool || value.Value == "":
		return shown
	case s.level == hidden, s.level == releaseValues && tag != yaml.NodeTagInt && tag != yaml.NodeTagFloat && !slices.Contains(harmlessKeys, key):
		return hidden
	}
	return shown
}

// finding is a scalar to mask.
type finding struct {
	// address identifies the scalar in its file, and is stable across revisions.
	address string
	value   *yaml.Node
	level   level
}

// walker collects the findings of a document.
type walker struct {
	findings []finding
	// visited has the anchors, so that aliases can neither loop nor multiply the work.
	visited map[visit]bool
}

type visit struct {
	node  *yaml.Node
	scope scope
}

func find(document *yaml.Node, base level) []finding {
	w := &walker{visited: map[visit]bool{}}
	metadata := field(document, "metadata")
	w.walk(document, []string{textOf(document, "kind"), textOf(metadata, "namespace"), textOf(metadata, "name")}, "", scope{level: base})
	return w.findings
}

func (w *walker) walk(node *yaml.Node, path []string, key string, current scope) {
	if node = yamltext.Resolve(node); node.Anchor != "" {
		if w.visited[visit{node, current}] {
			return
		}
		w.visited[visit{node, current}] = true
	}
	switch node.Kind {
	case yaml.ScalarNode:
		if level := current.levelOf(key, node); level != shown {
			w.findings = append(w.findings, finding{strings.Join(path, "\x00"), node, level})
		}
	case yaml.MappingNode:
		if current.role == noRole || current.role == inlinePatch {
			current.role = roleOf(node)
		}
		for i := 0; i+1 < len(node.Content); i += 2 {
			name := node.Content[i].Value
			w.walk(node.Content[i+1], append(path, name), name, current.below(name, node))
		}
	default:
		for i, item := range node.Content {
			w.walk(item, append(path, cmp.Or(textOf(item, "name"), strconv.Itoa(i))), key, current)
		}
	}
}

func field(mapping *yaml.Node, name string) *yaml.Node {
	if mapping = yamltext.Resolve(mapping); mapping == nil || mapping.Kind != yaml.MappingNode {
		return nil
	}
	var last *yaml.Node // it wins if a key is repeated
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == name {
			last = yamltext.Resolve(mapping.Content[i+1])
		}
	}
	return last
}

func textOf(mapping *yaml.Node, name string) string {
	if value := field(mapping, name); value != nil {
		return value.Value
	}
	return ""
}

func itemsOf(mapping *yaml.Node, name string) []*yaml.Node {
	if list := field(mapping, name); list != nil {
		return list.Content
	}
	return nil
}
