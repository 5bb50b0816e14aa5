package directive

import "errors"

// ResolveParameters replaces the fromParameter directives in properties, and leaves other directives unchanged.
// Properties without any are returned byte for byte. The error is an *UnresolvedError.
func ResolveParameters(properties []byte, parameters map[string]any) ([]byte, error) {
	if !hasParameter(properties) {
		return properties, nil
	}
	resolved, err := Resolve(properties, parameterLookup{parameters: parameters})
	if err != nil {
		return nil, err
	}
	return resolved.Properties, nil
}

// errSkip makes the resolver leave a directive unchanged.
var errSkip = errors.New("not to be resolved here")

// parameterLookup is a Lookup that resolves only parameters.
type parameterLookup struct {
	parameters map[string]any
}

func (l parameterLookup) Parameter(name string) (any, bool, error) {
	value, found := l.parameters[name]
	return value, found, nil
}

func (l parameterLookup) Source(string, string) (map[string]any, bool, error) {
	return nil, false, errSkip
}

func (l parameterLookup) Dependency(string) (map[string]any, bool, error) { return nil, false, errSkip }
