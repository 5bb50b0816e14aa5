package owned

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// An API server that has just started briefly denies authorized requests. These must not accumulate across restarts.
func TestOnlyConsecutiveRefusalsCount(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "gadgets"}, "", nil)
	type failure struct {
		err  error
		seen string
	}
	for name, test := range map[string]struct {
		failures   []failure
		persistent bool
	}{
		"before the first list":      {[]failure{{forbidden, ""}, {forbidden, ""}, {forbidden, ""}}, true},
		"after it":                   {[]failure{{forbidden, "7"}, {forbidden, "7"}, {forbidden, "7"}}, true},
		"too few":                    {[]failure{{forbidden, "7"}, {forbidden, "7"}}, false},
		"one at each restart":        {[]failure{{forbidden, "7"}, {forbidden, "8"}, {forbidden, "9"}, {forbidden, "10"}}, false},
		"with an outage in between":  {[]failure{{forbidden, "7"}, {forbidden, "7"}, {errors.New("no route"), "7"}, {forbidden, "7"}}, false},
		"allowed again, and refused": {[]failure{{forbidden, "7"}, {forbidden, "8"}, {forbidden, "8"}, {forbidden, "8"}}, true},
	} {
		var counter refusals
		for _, f := range test.failures {
			counter.record(f.err, f.seen)
		}
		if persistent := counter.err() != nil; persistent != test.persistent {
			t.Errorf("%s: persistent is %v", name, persistent)
		}
	}
}
