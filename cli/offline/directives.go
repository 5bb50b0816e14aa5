package offline

import (
	"strings"

	"wheelwright.dev/wheelwright/shared/directive"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/render"
)

// Keys of the context file that replace lookups on a spoke or the hub. Definitions do not see them.
const (
	parametersKey   = "applicationParameters"
	sourcesKey      = "sources"
	dependenciesKey = "dependencies"
)

// resolveDirectives resolves the from* directives of the component and its traits with values from the context file.
func resolveDirectives(work *evaluate.Work) error {
	values := contextLookup(work.Context.Values)
	resolved, err := directive.Resolve(work.Properties, values)
	if err != nil {
		return err
	}
	work.Properties = resolved.Properties
	for i, trait := range work.Traits {
		resolved, err := directive.Resolve(trait.Properties, values)
		if err != nil {
			return &render.Error{Trait: "traits " + trait.Type, Err: err}
		}
		work.Traits[i].Properties = resolved.Properties
	}
	work.Context = work.Context.Without(parametersKey, sourcesKey, dependenciesKey)
	return nil
}

// contextLookup resolves directives from the context file. applicationParameters and sources are keyed by name, with
// the prefix secret/ for a Secret. dependencies maps components to their exports.
type contextLookup map[string]any

// Parameter finds a parameter of the Application.
func (c contextLookup) Parameter(name string) (any, bool, error) {
	value, ok := c.mapAt(parametersKey)[name]
	return value, ok, nil
}

// Source finds the data of a ConfigMap or Secret.
func (c contextLookup) Source(kind, name string) (map[string]any, bool, error) {
	sources := c.mapAt(sourcesKey)
	for _, key := range []string{strings.ToLower(kind) + "/" + name, name} {
		if data, ok := sources[key].(map[string]any); ok {
			return data, true, nil
		}
	}
	return nil, false, nil
}

// Dependency finds the exports of a component.
func (c contextLookup) Dependency(component string) (map[string]any, bool, error) {
	exports, ok := c.mapAt(dependenciesKey)[component].(map[string]any)
	return exports, ok, nil
}

func (c contextLookup) mapAt(key string) map[string]any {
	fields, _ := c[key].(map[string]any)
	return fields
}
