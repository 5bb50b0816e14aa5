package ignore

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// wildcard selects all items of a list, or all keys of a map.
const wildcard = "*"

var (
	pointerSyntax = regexp.MustCompile(`^(/([^/~]|~[01])+)+$`)
	unescape      = strings.NewReplacer("~1", "/", "~0", "~")
)

// Validate returns an error for the first path that is malformed, or that selects a field that cannot be ignored.
func Validate(rules []corev1alpha1.IgnoreRule) error {
	for i, rule := range rules {
		for _, pointer := range rule.Paths {
			if err := validatePath(pointer); err != nil {
				return fmt.Errorf("ignoreFields[%d]: path %q %w", i, pointer, err)
			}
		}
	}
	return nil
}

func validatePath(pointer string) error {
	if !pointerSyntax.MatchString(pointer) || strings.ContainsAny(pointer, "[]") {
		return errors.New("must be a JSON pointer, such as /spec/replicas or /spec/ports/0/nodePort")
	}
	path := split(pointer)
	if slices.Contains([]string{wildcard, "apiVersion", "kind"}, path[0]) ||
		path[0] == "metadata" && (len(path) == 1 || !slices.Contains([]string{"labels", "annotations", "finalizers"}, path[1])) {
		return errors.New("includes the identity of the object: list fields such as /spec, /metadata/labels or /metadata/annotations")
	}
	if i := slices.Index(path, "metadata"); i >= 0 && len(path) > i+3 && (path[i+1] == "labels" || path[i+1] == "annotations") {
		return errors.New("has a / in the key of a label or annotation: write it as ~1")
	}
	return nil
}

func split(pointer string) []string {
	path := strings.Split(strings.TrimPrefix(pointer, "/"), "/")
	for i := range path {
		path[i] = unescape.Replace(path[i])
	}
	return path
}
