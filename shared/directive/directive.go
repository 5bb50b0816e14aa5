package directive

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The keys that identify a directive.
const (
	fromParameter  = "fromParameter"
	fromSource     = "fromSource"
	fromDependency = "fromDependency"
	fromCluster    = "fromCluster"
)

// Kinds of sources.
const (
	ConfigMap = "ConfigMap"
	Secret    = "Secret"
)

// directive is a parsed directive.
type directive struct {
	// from is one of the keys.
	from string
	// kind of source, for fromSource.
	kind string
	// name of the parameter, source or component.
	name string
	// path within it; empty for fromParameter.
	path string
	// parts make up the text of fromCluster.
	parts []part
	// typ is the target type of the conversion, for fromSource and fromCluster.
	typ string
	// fallback is the default, if hasFallback.
	fallback    any
	hasFallback bool
}

// String returns the short form of the directive.
func (d directive) String() string {
	text := d.from + ": "
	if d.kind == Secret {
		text += "secret/"
	}
	if d.path == "" {
		return text + d.name
	}
	return text + d.name + "." + d.path
}

// parse parses value, and reports whether it is a directive. The error shows the expected syntax. A malformed
// fromCluster counts as a directive only if strict is set, because earlier releases delivered it as data.
func parse(value map[string]any, strict bool) (d directive, ok bool, err error) {
	if len(value) != 1 {
		return directive{}, false, nil
	}
	for from, content := range value {
		switch from {
		case fromParameter, fromSource, fromDependency:
			d, err = parseContent(from, content)
			return d, true, err
		case fromCluster:
			if d, err = readCluster(content); err == nil || strict {
				return d, true, err
			}
		}
	}
	return directive{}, false, nil
}

func parseContent(from string, content any) (directive, error) {
	switch content := content.(type) {
	case string:
		return parseShort(from, content)
	case map[string]any:
		return parseLong(from, content)
	}
	return directive{}, fmt.Errorf("%s is %s, want %s", from, kindOf(content), forms[from])
}

// kindOf describes the JSON type of value.
func kindOf(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case bool:
		return "true or false"
	case []any:
		return "a list"
	case map[string]any:
		return "a map"
	case string:
		return "a string"
	}
	return "a number"
}

// forms describes the syntax of each directive.
var forms = map[string]string{
	fromParameter:  "the name of a parameter, or {name, default}",
	fromSource:     "name.key of a ConfigMap, secret/name.key, or {kind, name, path, type, default}",
	fromDependency: "component.export, or {component, path, default}",
	fromCluster:    "one of label, annotation, claim and template, and optionally type and default",
}

func parseShort(from, text string) (directive, error) {
	d := directive{from: from, name: text}
	if from == fromParameter {
		if text == "" {
			return directive{}, fmt.Errorf("%s is empty, want %s", from, forms[from])
		}
		return d, nil
	}
	if from == fromSource {
		d.kind = ConfigMap
		if kind, rest, ok := strings.Cut(text, "/"); ok {
			switch strings.ToLower(kind) {
			case "secret":
				d.kind = Secret
			case "configmap":
			default:
				return directive{}, fmt.Errorf("%s %q names a %s, want a configmap or a secret", from, text, kind)
			}
			text = rest
		}
	}
	var ok bool
	if d.name, d.path, ok = strings.Cut(text, "."); !ok || d.name == "" || d.path == "" {
		return directive{}, fmt.Errorf("%s %q has no path, want %s", from, text, forms[from])
	}
	return d, nil
}

func parseLong(from string, fields map[string]any) (directive, error) {
	d := directive{from: from}
	subject := "name"
	if from == fromDependency {
		subject = "component"
	}
	texts := map[string]*string{subject: &d.name}
	if from != fromParameter {
		texts["path"] = &d.path
	}
	if from == fromSource {
		d.kind = ConfigMap
		texts["kind"] = &d.kind
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if key == "default" {
			d.fallback, d.hasFallback = fields[key], true
			continue
		}
		if key == "type" && from == fromSource {
			var err error
			if d.typ, err = readType(from, fields[key]); err != nil {
				return directive{}, err
			}
			continue
		}
		text, known := texts[key]
		if !known {
			return directive{}, fmt.Errorf("%s has no field %q, want %s", from, key, forms[from])
		}
		value, ok := fields[key].(string)
		if !ok || value == "" {
			return directive{}, fmt.Errorf("%s.%s must be a string that is not empty", from, key)
		}
		*text = value
	}
	for _, key := range slices.Sorted(maps.Keys(texts)) {
		if *texts[key] == "" {
			return directive{}, fmt.Errorf("%s has no %s, want %s", from, key, forms[from])
		}
	}
	if from == fromSource && d.kind != ConfigMap && d.kind != Secret {
		return directive{}, fmt.Errorf("%s.kind is %q, want %s or %s", from, d.kind, ConfigMap, Secret)
	}
	return d, nil
}
