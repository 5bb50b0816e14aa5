package directive

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/exact"
)

// The key of a cluster's value is ClusterName, or a prefix and a name, as in a template: labels.region.
const (
	ClusterName      = "name"
	LabelPrefix      = "labels."
	AnnotationPrefix = "annotations."
	ClaimPrefix      = "claims."
)

// prefixes maps the single-value fields of fromCluster to key prefixes.
var prefixes = map[string]string{"label": LabelPrefix, "annotation": AnnotationPrefix, "claim": ClaimPrefix}

// part is literal text, or the key of a value.
type part struct{ text, key string }

func readCluster(content any) (directive, error) {
	fields, isMap := content.(map[string]any)
	if !isMap {
		return directive{}, fmt.Errorf("%s is %s, want %s", fromCluster, kindOf(content), forms[fromCluster])
	}
	d := directive{from: fromCluster}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		var err error
		switch text, _ := fields[key].(string); {
		case key == "default":
			d.fallback, d.hasFallback = fields[key], true
		case key == "type":
			d.typ, err = readType(fromCluster, fields[key])
		case key != "template" && prefixes[key] == "":
			err = fmt.Errorf("%s has no field %q, want %s", fromCluster, key, forms[fromCluster])
		case d.parts != nil:
			err = fmt.Errorf("%s has more than one source, want %s", fromCluster, forms[fromCluster])
		case text == "":
			err = fmt.Errorf("%s.%s must be a string that is not empty", fromCluster, key)
		case key == "template":
			d.name = fmt.Sprintf("template %.80q", text)
			d.parts, err = readTemplate(text)
		default:
			d.name, d.parts = key+" "+text, []part{{key: prefixes[key] + text}}
		}
		if err != nil {
			return directive{}, err
		}
	}
	if d.parts == nil {
		return directive{}, fmt.Errorf("%s has no source, want %s", fromCluster, forms[fromCluster])
	}
	return d, nil
}

// readTemplate splits a template at its ${key} references. $${ stands for a literal ${.
func readTemplate(template string) ([]part, error) {
	var parts []part
	for {
		text, rest, found := strings.Cut(template, "${")
		if literal, escaped := strings.CutSuffix(text, "$"); found && escaped {
			parts, template = append(parts, part{text: literal + "${"}), rest
			continue
		}
		if parts = append(parts, part{text: text}); !found {
			return parts, nil
		}
		key, rest, closed := strings.Cut(rest, "}")
		if !closed || describeKey(key) == "" {
			return nil, fmt.Errorf("%s.template has %.60q, want ${name}, ${labels.KEY}, ${annotations.KEY} or ${claims.KEY}, or $${ for the text ${",
				fromCluster, template[len(text):len(template)-len(rest)])
		}
		parts, template = append(parts, part{key: key}), rest
	}
}

// describeKey formats a key for messages. It returns "" for an invalid key.
func describeKey(key string) string {
	if key == ClusterName {
		return key
	}
	for field, prefix := range prefixes {
		if name, has := strings.CutPrefix(key, prefix); has && name != "" {
			return fmt.Sprintf("%s %q", field, name)
		}
	}
	return ""
}

// clusterLookup evaluates a fromCluster directive.
func (d directive) clusterValue(values map[string]string) (any, *Unresolved, error) {
	var text strings.Builder
	for _, part := range d.parts {
		value, found := values[part.key]
		if part.key != "" && !found {
			return fallback(d, &Unresolved{Reason: "the cluster has no " + describeKey(part.key), Waits: true})
		}
		if text.WriteString(part.text + value); text.Len() > cue.MaxPropertiesBytes {
			return nil, &Unresolved{Reason: fmt.Sprintf("the result has more than %d bytes", cue.MaxPropertiesBytes)}, nil
		}
	}
	value, want := convert(text.String(), d.typ)
	if want != "" {
		return nil, &Unresolved{Reason: fmt.Sprintf("%.60q is not %s", text.String(), want)}, nil
	}
	return value, nil, nil
}

// MentionsCluster is a fast check for fromCluster directives in JSON. It can return false positives.
func MentionsCluster(properties []byte) bool { return bytes.Contains(properties, []byte(fromCluster)) }

// HasCluster reports whether properties have a well-formed fromCluster directive.
func HasCluster(properties []byte) bool {
	found := false
	forEach(properties, fromCluster, func(directive) { found = true })
	return found
}

// ClusterKeys returns the keys that the fromCluster directives in properties read, sorted. The error is an *UnresolvedError about
// malformed directives, or a *cue.Error about properties that are not a map.
func ClusterKeys(properties []byte) ([]string, error) {
	if !MentionsCluster(properties) {
		return nil, nil
	}
	keys := sets.New[string]()
	forEach(properties, fromCluster, func(d directive) {
		for _, part := range d.parts {
			keys.Insert(part.key)
		}
	})
	_, err := (&resolver{lookup: noopLookup{}, strict: true}).run(properties)
	return sets.List(keys.Delete("")), err
}

// ResolveCluster replaces the fromCluster directives in properties with the cluster's values, and leaves other
// directives unchanged. The error is a *cue.Error, or an *UnresolvedError whose Waits is true if only keys are missing.
func ResolveCluster(properties []byte, values map[string]string) ([]byte, error) {
	if !MentionsCluster(properties) {
		return properties, nil
	}
	resolved, err := (&resolver{lookup: clusterLookup{values: values}}).run(properties)
	if err != nil {
		return nil, err
	}
	return resolved.Properties, nil
}

// Is reports whether a decoded JSON value is a directive, even a malformed one.
func Is(value any) bool {
	fields, _ := value.(map[string]any)
	_, ok, _ := parse(fields, true)
	return ok
}

// containsCluster reports whether a decoded JSON value has a fromCluster directive at any depth, even a malformed one.
func containsCluster(value any) bool {
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, containsCluster)
	case map[string]any:
		_, has := value[fromCluster]
		return has && len(value) == 1 || slices.ContainsFunc(slices.Collect(maps.Values(value)), containsCluster)
	}
	return false
}

// forEach visits the well-formed directives of one kind.
func forEach(properties []byte, from string, visit func(directive)) {
	var walk func(any)
	walk = func(value any) {
		switch value := value.(type) {
		case []any:
			for _, item := range value {
				walk(item)
			}
		case map[string]any:
			if d, ok, _ := parse(value, false); ok {
				if d.from == from {
					visit(d)
				}
				return
			}
			for _, field := range value {
				walk(field)
			}
		}
	}
	var value any
	if bytes.Contains(properties, []byte(from)) && exact.Decode(properties, &value) == nil {
		walk(value)
	}
}

// noopLookup is a Lookup that resolves nothing.
type noopLookup struct{ parameterLookup }

func (noopLookup) Parameter(string) (any, bool, error) { return nil, false, errSkip }

// clusterLookup is a Lookup that resolves only cluster values.
type clusterLookup struct {
	noopLookup
	values map[string]string
}
