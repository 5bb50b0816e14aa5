package engine

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/internal/component/steptype"
)

// The hub and the command line know steps from tables, because they do not link the engine.
func TestStepTablesMatchEngine(t *testing.T) {
	fence()
	declared, want := regexp.MustCompile(`(?m)^#\w+`), map[string][]string{}
	for _, pkg := range newProviders(nil).packages {
		for _, name := range declared.FindAllString(strings.Join(pkg.GetTemplates(), "\n"), -1) {
			if !strings.HasSuffix(name, "Config") { // the engine refuses these calls
				want[pkg.GetPath()] = append(want[pkg.GetPath()], name)
			}
		}
		slices.Sort(want[pkg.GetPath()])
	}
	if diff := cmp.Diff(want, steptype.Packages); diff != "" {
		t.Errorf("packages (-engine +table):\n%s", diff)
	}
	for typ := range steptype.BuiltIn {
		if builtinOf(typ) == nil {
			t.Errorf("%s is not built in", typ)
		}
	}
}
