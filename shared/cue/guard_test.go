package cue

import (
	"errors"
	"strings"
	"testing"
	"time"

	"cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/shared/definition"
)

// A panic of the evaluator becomes an error that names the definition, and the instance is discarded.
func TestEvaluatorPanic(t *testing.T) {
	template, err := NewCompiler(Options{}).Compile(definition.Definition{Name: "web", Files: map[string]string{"a.cue": "outputs: []"}})
	if err != nil {
		t.Fatal(err)
	}
	var broken *cue.Context
	err = template.use(func(used cue.Value) error {
		broken = used.Context()
		panic("no such arc")
	})
	cueErr := (*Error)(nil)
	if !errors.As(err, &cueErr) || cueErr.Problems[0].Position != "web" || !strings.Contains(err.Error(), "the CUE evaluator panicked") {
		t.Errorf("got %v, want an *Error about web", err)
	}
	if err := template.use(func(used cue.Value) error {
		if used.Context() == broken {
			return errors.New("the broken instance is used again")
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
}

// Computing the edit distance of huge names would take minutes.
func TestNearestSkipsLongNames(t *testing.T) {
	long := strings.Repeat("ab", 200_000)
	started := time.Now()
	if got := Nearest(long+"x", []string{long}); got != "" {
		t.Errorf("a name of %d letters is suggested", len(got))
	}
	if took := time.Since(started); took > 5*time.Second {
		t.Errorf("it took %s", took)
	}
	if got := Nearest("replica", []string{long, "replicas"}); got != "replicas" {
		t.Errorf("got %q", got)
	}
}
