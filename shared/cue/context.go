package cue

import (
	"encoding/json"
	"maps"

	"wheelwright.dev/wheelwright/shared/exact"
)

// Context is the `context` value of a definition, apart from its parameters. Empty fields are omitted, so an expression
// that reads one is incomplete rather than an error.
type Context struct {
	// Name and Namespace of the Component.
	Name      string
	Namespace string
	// AppName and ComponentName are set if the Component belongs to an Application.
	AppName       string
	ComponentName string
	// Outputs holds the live objects by output name.
	Outputs map[string]map[string]any
	// Status holds, by output name, the values that its statusPaths found in the live object.
	Status map[string]map[string]any
	// Values are deep-merged over the other fields.
	Values map[string]any
}

// MarshalJSON encodes the context with the field names that definitions use.
func (c Context) MarshalJSON() ([]byte, error) {
	fields := map[string]any{}
	for key, value := range map[string]string{
		"name":          c.Name,
		"namespace":     c.Namespace,
		"appName":       c.AppName,
		"componentName": c.ComponentName,
	} {
		if value != "" {
			fields[key] = value
		}
	}
	if c.Outputs != nil {
		fields["outputs"] = c.Outputs
	}
	if c.Status != nil {
		fields["status"] = c.Status
	}
	for key, value := range c.Values {
		base, exists := fields[key]
		if !exists {
			fields[key] = value
			continue
		}
		base, err := normalize(base)
		if err != nil {
			return nil, err
		}
		fields[key] = overlay(base, value)
	}
	return json.Marshal(fields)
}

// normalize round-trips value through JSON, so that all nested maps have the same type.
func normalize(value any) (any, error) {
	encoded, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	var decoded any
	if err := exact.Decode(encoded, &decoded); err != nil {
		return nil, err
	}
	return decoded, nil
}

// overlay deep-merges override into base without modifying either.
func overlay(base, override any) any {
	lower, ok := base.(map[string]any)
	upper, upperOK := override.(map[string]any)
	if !ok || !upperOK {
		return override
	}
	merged := maps.Clone(lower)
	for key, value := range upper {
		merged[key] = overlay(merged[key], value)
	}
	return merged
}

// PlaceholderContext returns a dummy context for validating parameters whose defaults refer to the context.
func PlaceholderContext() Context {
	return Context{Name: "name", Namespace: "namespace", AppName: "app", ComponentName: "component"}
}

// With returns a copy of c with values added to Values.
func (c Context) With(values map[string]any) Context {
	merged := maps.Clone(c.Values)
	if merged == nil {
		merged = map[string]any{}
	}
	maps.Copy(merged, values)
	c.Values = merged
	return c
}

// Without returns a copy of c with keys removed from Values.
func (c Context) Without(keys ...string) Context {
	c.Values = maps.Clone(c.Values)
	for _, key := range keys {
		delete(c.Values, key)
	}
	return c
}

// Only returns a copy of c that has only the named fields.
func (c Context) Only(names map[string]bool) Context {
	c.Values = maps.Clone(c.Values)
	maps.DeleteFunc(c.Values, func(name string, _ any) bool { return !names[name] })
	for name, field := range map[string]*string{"name": &c.Name, "namespace": &c.Namespace, "componentName": &c.ComponentName, "appName": &c.AppName} {
		if !names[name] {
			*field = ""
		}
	}
	if !names["outputs"] {
		c.Outputs = nil
	}
	if !names["status"] {
		c.Status = nil
	}
	return c
}
