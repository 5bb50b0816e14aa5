package variants

import (
	"errors"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/shared/cue"
)

// Parameters that a directive provides are not reported as missing, but all other problems remain.
func TestWithoutOpen(t *testing.T) {
	required := []string{"a", "b", "c.d", `""`}
	for properties, want := range map[string][]string{
		`{"a":{"fromSource":"x.y"}}`:        {"b", "c.d", `""`},
		`{"b":[{"fromDependency":"x.y"}]}`:  {"a", "c.d", `""`},
		`{"c":{"d":{"fromSource":"x.y"}}}`:  {"a", "b", `""`},
		`{"c":{"fromSource":"x.y"}}`:        {"a", "b", `""`},
		`{"":{"fromSource":"x.y"}}`:         {"a", "b", "c.d"},
		`{"fromParameter":"x","other":"y"}`: required,
		`{"fromParameter":"all"}`:           nil,
	} {
		open := &openProperties{}
		if _, err := open.strip([]byte(properties)); err != nil {
			t.Errorf("%s: %v", properties, err)
			continue
		}
		unknown := cue.Problem{Path: "z", Message: `unknown parameter "z"`}
		problems := []cue.Problem{unknown}
		for _, path := range required {
			problems = append(problems, cue.Problem{Path: path, Message: "missing required parameter " + strconv.Quote(path) + " (string)"})
		}
		remaining := (*cue.Error)(nil)
		if !errors.As(open.withoutOpen(cue.NewError(problems)), &remaining) || !slices.Contains(remaining.Problems, unknown) {
			t.Errorf("%s: an unknown parameter is not reported: %v", properties, remaining)
			continue
		}
		var missing []string
		for _, problem := range remaining.Problems {
			if problem != unknown {
				missing = append(missing, problem.Path)
			}
		}
		slices.Sort(missing)
		slices.Sort(want)
		if diff := cmp.Diff(want, missing); diff != "" {
			t.Errorf("%s: missed (-want +got):\n%s", properties, diff)
		}
	}
}
