package vela

import (
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
)

// contextFor is like contextOf, but returns only the fields that the definition reads.
func (t *Template) contextFor(context cue.Context, parameters []byte) (map[string]any, error) {
	if t.reads == nil {
		return contextOf(context, parameters)
	}
	only := map[string]bool{"parameters": t.reads[parameterField], "name": true} // appName defaults to name
	maps.Copy(only, t.reads)
	fields, err := contextOf(context.Only(only), parameters)
	maps.DeleteFunc(fields, func(key string, _ any) bool { return !t.reads[key] })
	return fields, err
}

// contextOf converts context to the KubeVela v1 keys. Keys without a Wheelwright equivalent are present but empty,
// because definitions assume that they exist.
func contextOf(context cue.Context, parameters []byte) (map[string]any, error) {
	fields := map[string]any{
		"appName": context.Name, "appRevision": "", "appRevisionNum": 0, "revision": "",
		"cluster": "", "workflowName": "", "publishVersion": "", "replicaKey": "",
		"appLabels": map[string]any{}, "appAnnotations": map[string]any{}, "components": []any{},
		"clusterVersion": map[string]any{"major": "", "minor": 0, "gitVersion": "", "platform": ""},
	}
	encoded, err := json.Marshal(context)
	if err != nil {
		return nil, fmt.Errorf("encoding the context: %w", err)
	}
	values, err := decodeMap(encoded)
	if err != nil {
		return nil, err
	}
	maps.Copy(fields, values)
	parseMinorVersion(fields["clusterVersion"])
	if _, ok := fields["parameter"]; ok {
		return fields, nil
	}
	if parameters != nil {
		fields["parameter"] = json.RawMessage(parameters)
	} else if componentParameters, ok := fields["parameters"]; ok { // in a trait's context
		fields["parameter"] = componentParameters
	}
	return fields, nil
}

// parseMinorVersion converts the minor version to a number. API servers report it as a string, sometimes with a suffix,
// as in "25+".
func parseMinorVersion(version any) {
	fields, ok := version.(map[string]any)
	if !ok {
		return
	}
	if text, ok := fields["minor"].(string); ok {
		minor, err := strconv.Atoi(strings.TrimRight(strings.TrimSpace(text), ".+-/?!"))
		if err != nil {
			minor = 0
		}
		fields["minor"] = minor
	}
}
