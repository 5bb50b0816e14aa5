package directive

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/exact"
)

// Lookup supplies the values of directives. A missing value is reported as not found; errors are for failures that may
// be transient.
type Lookup interface {
	// Parameter returns a parameter of the Application.
	Parameter(name string) (value any, found bool, err error)
	// Source returns the data of a ConfigMap or Secret in the component's namespace.
	Source(kind, name string) (data map[string]any, found bool, err error)
	// Dependency returns the exports of another component. They are not found until it is healthy.
	Dependency(component string) (exports map[string]any, found bool, err error)
}

// Resolved holds properties whose directives have been replaced.
type Resolved struct {
	// Properties is JSON, or nil if there are none.
	Properties []byte
	// secrets holds the values that came from Secrets, by path.
	secrets map[string]string
}

// UnresolvedError names every directive that has no value.
type UnresolvedError struct {
	Unresolved []Unresolved
}

// Unresolved is one directive that has no value.
type Unresolved struct {
	// Path of the directive in the properties.
	Path string
	// Directive is the short form, such as fromDependency: database.host.
	Directive string
	// Reason describes the missing value or the expected syntax.
	Reason string
	// Waits is set if the value may appear later. Otherwise the properties must be changed.
	Waits bool
}

// Error names the directives in the order of their paths.
func (e *UnresolvedError) Error() string {
	messages := make([]string, 0, len(e.Unresolved))
	for _, item := range e.Unresolved {
		messages = append(messages, fmt.Sprintf("property %q takes its value %s: %s", item.Path, item.Directive, item.Reason))
	}
	return strings.Join(messages, "; ")
}

// Waits reports whether all missing values may appear later.
func (e *UnresolvedError) Waits() bool {
	return !slices.ContainsFunc(e.Unresolved, func(item Unresolved) bool { return !item.Waits })
}

// Has reports whether properties may contain a directive.
func Has(properties []byte) bool {
	return bytes.Contains(properties, []byte(fromParameter)) || bytes.Contains(properties, []byte(fromSource)) ||
		bytes.Contains(properties, []byte(fromDependency)) || MentionsCluster(properties)
}

func hasParameter(properties []byte) bool { return bytes.Contains(properties, []byte(fromParameter)) }

// Resolve replaces all directives in the JSON properties with their values. The error is an *UnresolvedError, a
// *cue.Error if properties is not a map, or the error of a lookup.
func Resolve(properties []byte, lookup Lookup) (*Resolved, error) {
	if !Has(properties) {
		return &Resolved{Properties: properties}, nil
	}
	return (&resolver{lookup: lookup}).run(properties)
}

func (r *resolver) run(properties []byte) (*Resolved, error) {
	if err := cue.CheckProperties(properties); err != nil {
		return nil, err
	}
	var value any
	if err := exact.Decode(properties, &value); err != nil {
		return nil, fmt.Errorf("decoding properties: %w", err)
	}
	r.secrets = map[string]string{}
	value = r.walk(nil, value)
	switch {
	case r.failure != nil:
		return nil, r.failure
	case len(r.unresolved) > 0:
		return nil, &UnresolvedError{Unresolved: r.unresolved}
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("encoding properties: %w", err)
	}
	return &Resolved{Properties: encoded, secrets: r.secrets}, nil
}

type resolver struct {
	lookup     Lookup
	strict     bool // see parse
	unresolved []Unresolved
	secrets    map[string]string
	// failure is the first lookup or size limit error.
	failure error
	// size is the total JSON size of the resolved values.
	size int
}

// walk is depth first and in the order of keys, so that errors have a stable order.
func (r *resolver) walk(path []string, value any) any {
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			value[i] = r.walk(append(slices.Clip(path), strconv.Itoa(i)), item)
		}
		return value
	case map[string]any:
		d, ok, err := parse(value, r.strict)
		if ok {
			resolved, skipped := r.resolve(path, d, err)
			if skipped {
				return value
			}
			return resolved
		}
		for _, key := range slices.Sorted(maps.Keys(value)) {
			value[key] = r.walk(append(slices.Clip(path), key), value[key])
		}
	}
	return value
}

// resolve returns the value of a directive, or skipped if the directive must stay unchanged.
func (r *resolver) resolve(path []string, d directive, malformed error) (value any, skipped bool) {
	fieldPath := cue.ParameterPath(path)
	if r.failure != nil {
		return nil, false
	}
	if malformed != nil {
		r.unresolved = append(r.unresolved, Unresolved{Path: fieldPath, Directive: "from elsewhere", Reason: malformed.Error()})
		return nil, false
	}
	if r.strict && d.from != fromParameter && containsCluster(d.fallback) { // parameter defaults are substituted before fromCluster is resolved
		r.unresolved = append(r.unresolved, Unresolved{Path: fieldPath, Directive: d.String(),
			Reason: "its default cannot contain fromCluster: use a literal default, and spec.overrides for clusters that need another"})
		return nil, false
	}
	value, missing, err := r.value(d)
	switch {
	case errors.Is(err, errSkip):
		return nil, true
	case err != nil:
		r.failure = fmt.Errorf("resolving %s for property %q: %w", d, fieldPath, err)
	case missing != nil:
		missing.Path, missing.Directive = fieldPath, d.String()
		r.unresolved = append(r.unresolved, *missing)
	case d.kind == Secret:
		r.secrets[fieldPath] = fmt.Sprint(value)
	}
	r.checkSize(value)
	return value, false
}

// checkSize aborts once the properties are too large to evaluate. Short directives can repeat a large value many times.
func (r *resolver) checkSize(value any) {
	encoded, _ := json.Marshal(value) // run reports encoding errors
	if r.size += len(encoded); r.size > cue.MaxPropertiesBytes {
		r.failure = cue.NewError([]cue.Problem{{Message: fmt.Sprintf(
			"properties exceed the limit of %d bytes, including the values that they refer to", cue.MaxPropertiesBytes)}})
	}
}

// value looks up a directive. The caller sets Path and Directive of missing.
func (r *resolver) value(d directive) (value any, missing *Unresolved, err error) {
	var container map[string]any
	var found bool
	reason := ""
	switch d.from {
	case fromParameter:
		value, found, err = r.lookup.Parameter(d.name)
		if err != nil || found {
			return value, nil, err
		}
		return fallback(d, &Unresolved{Reason: fmt.Sprintf("there is no parameter %q", d.name)})
	case fromCluster:
		switch lookup := r.lookup.(type) {
		case clusterLookup:
			return d.clusterValue(lookup.values)
		case parameterLookup, noopLookup:
			return nil, nil, errSkip
		}
		return nil, &Unresolved{Reason: "only the hub resolves fromCluster, in the properties of an Application"}, nil
	case fromSource:
		container, found, err = r.lookup.Source(d.kind, d.name)
		reason = fmt.Sprintf("there is no %s %q in the component's namespace", d.kind, d.name)
	case fromDependency:
		container, found, err = r.lookup.Dependency(d.name)
		reason = fmt.Sprintf("component %q has no exports yet", d.name)
	}
	switch {
	case err != nil:
		return nil, nil, err
	case !found:
		return nil, &Unresolved{Reason: reason, Waits: true}, nil
	}
	if value, found = lookUp(container, d.path); found {
		if d.typ == "" {
			return value, nil, nil
		}
		converted, want := convert(fmt.Sprint(value), d.typ)
		if want != "" {
			return nil, &Unresolved{Reason: "the value is not " + want, Waits: true}, nil
		}
		return converted, nil, nil
	}
	return fallback(d, &Unresolved{Reason: fmt.Sprintf("there is no %q; there are %s", d.path, names(container)), Waits: true})
}

func fallback(d directive, missing *Unresolved) (any, *Unresolved, error) {
	if d.hasFallback {
		return d.fallback, nil, nil
	}
	return nil, missing, nil
}

// lookUp tries path as a single key before splitting it at dots, because ConfigMap keys can contain dots.
func lookUp(container map[string]any, path string) (any, bool) {
	if value, ok := container[path]; ok {
		return value, true
	}
	key, rest, ok := strings.Cut(path, ".")
	if !ok {
		return nil, false
	}
	nested, ok := container[key].(map[string]any)
	if !ok {
		return nil, false
	}
	return lookUp(nested, rest)
}

// names lists only the keys, because the values may be secret.
func names(container map[string]any) string {
	if len(container) == 0 {
		return "none"
	}
	return strings.Join(slices.Sorted(maps.Keys(container)), ", ")
}
