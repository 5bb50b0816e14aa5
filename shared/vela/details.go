package vela

import (
	"encoding/json"
	"slices"
	"strings"

	cuelang "cuelang.org/go/cue"
)

const (
	// maxDetailName is KubeVela's length limit for detail names. Longer names are skipped.
	maxDetailName = 31
	// localPrefix marks details that only the definition reads.
	localPrefix = "$"
)

// detailsOf evaluates status.details. known holds the concrete values for the other status snippets. shown holds the
// user-visible values, with non-strings encoded as JSON. An incomplete detail is omitted without affecting the others.
func (t *Template) detailsOf(fields map[string]any, properties []byte) (known map[string]any, shown map[string]string) {
	if t.details == nil {
		return nil, nil
	}
	eval, err := evaluateStatus(t.details, fields, properties)
	if err != nil {
		return nil, nil
	}
	defer eval.close()
	iter, err := eval.root.Fields()
	if err != nil {
		return nil, nil
	}
	known, shown = map[string]any{}, map[string]string{}
	for iter.Next() {
		name, value := iter.Selector().Unquoted(), iter.Value()
		if name == "context" || name == parameterField || len(name) > maxDetailName || isLocal(value) || value.Validate(cuelang.Concrete(true)) != nil {
			continue
		}
		encoded, err := value.MarshalJSON()
		if err != nil {
			continue
		}
		known[name] = json.RawMessage(encoded)
		if strings.HasPrefix(name, localPrefix) {
			continue
		}
		if shown[name], err = value.String(); err != nil {
			shown[name] = string(encoded)
		}
	}
	return known, shown
}

// isLocal reports whether a detail has the attribute @local() or @private(), which limits it to the details snippet.
func isLocal(value cuelang.Value) bool {
	return slices.ContainsFunc(value.Attributes(cuelang.FieldAttr), func(attribute cuelang.Attribute) bool {
		return attribute.Name() == "local" || attribute.Name() == "private"
	})
}
