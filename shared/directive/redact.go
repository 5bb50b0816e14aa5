package directive

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
)

// redacted replaces a Secret value.
const redacted = "[redacted]"

// withheld replaces a message that might reveal a Secret value, even truncated, quoted or transformed.
const withheld = "the value does not fit; the message is withheld, since the properties hold values from Secrets"

// With returns a copy of r that also redacts the secrets of other. Overlapping paths can only cause more redaction.
func (r *Resolved) With(other *Resolved) *Resolved {
	joined := &Resolved{Properties: r.Properties, secrets: map[string]string{}}
	maps.Copy(joined.secrets, r.secrets)
	for path, value := range other.secrets {
		for joined.secrets[path] != "" && joined.secrets[path] != value {
			path += " " // keep both values for the same path
		}
		joined.secrets[path] = value
	}
	return joined
}

// HasSecrets reports whether any value came from a Secret.
func (r *Resolved) HasSecrets() bool { return len(r.secrets) > 0 }

// Error returns err without messages that might reveal a Secret value. It keeps positions, paths, and messages about
// property names or non-secret properties. Errors other than *cue.Error contain no values and are returned unchanged.
func (r *Resolved) Error(err error) error {
	cueErr := (*cue.Error)(nil)
	if !r.HasSecrets() || !errors.As(err, &cueErr) {
		return err
	}
	safe := &cue.Error{}
	for _, problem := range cueErr.Problems {
		if !r.isSafe(problem) {
			problem.Message = withheld
		}
		safe.Problems = append(safe.Problems, problem)
	}
	return safe
}

// isSafe reports whether a problem concerns only a parameter name or a single non-secret value.
func (r *Resolved) isSafe(problem cue.Problem) bool {
	if problem.Position != "" || strings.Contains(problem.Message, "conflicts with the other") {
		return false
	}
	for _, safe := range []string{"unknown parameter ", "missing required parameter "} {
		if strings.HasPrefix(problem.Message, safe) {
			return true
		}
	}
	if problem.Path == "" || !strings.HasPrefix(problem.Message, "parameter ") {
		return false
	}
	for path := range r.secrets {
		if path == problem.Path || within(path, problem.Path) || within(problem.Path, path) {
			return false
		}
	}
	return true
}

// within reports whether path is a descendant of parent.
func within(path, parent string) bool {
	return strings.HasPrefix(path, parent) && len(path) > len(parent) && (path[len(parent)] == '.' || path[len(parent)] == '[')
}

// Text redacts Secret values in text. It does not detect transformed values, such as encoded ones.
func (r *Resolved) Text(text string) string {
	for _, value := range r.values() {
		text = strings.ReplaceAll(text, value, redacted)
	}
	return text
}

// Values recursively redacts Secret values in value. It modifies maps and lists in place.
func (r *Resolved) Values(value any) any {
	switch value := value.(type) {
	case string:
		return r.Text(value)
	case json.Number, int64, float64: // from a fromSource with a type
		if slices.Contains(r.values(), fmt.Sprint(value)) {
			return redacted
		}
	case []any:
		for i, item := range value {
			value[i] = r.Values(item)
		}
	case map[string]any:
		for key, field := range value {
			value[key] = r.Values(field)
		}
	}
	return value
}

// values returns the Secret values, longest first, so that redacting a substring cannot expose the rest of a longer
// value.
func (r *Resolved) values() []string {
	var values []string
	for _, value := range r.secrets {
		if value != "" {
			values = append(values, value)
		}
	}
	slices.SortFunc(values, func(a, b string) int {
		if len(a) != len(b) {
			return len(b) - len(a)
		}
		return strings.Compare(a, b)
	})
	return values
}
