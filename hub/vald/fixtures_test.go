package vald

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// loadVOR reads a ValdOperatorRelease from testdata.
func loadVOR(t testing.TB, file string) *valdv1.ValdOperatorRelease {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatal(err)
	}
	vor := &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(content, vor); err != nil {
		t.Fatal(err)
	}
	return vor
}

// environment holds alternating variable names and values.
type environment []string

func (e environment) config(t testing.TB) *Config {
	t.Helper()
	config, err := ReadConfig(e.get)
	if err != nil {
		t.Fatal(err)
	}
	return config
}

func (e environment) get(name string) string {
	for i := 0; i < len(e); i += 2 {
		if e[i] == name {
			return e[i+1]
		}
	}
	return ""
}

// withTemplate returns an environment that uses the template in testdata.
func withTemplate(more ...string) environment {
	return append(environment{"DEFAULT_VRS_PATH", "testdata/template.yaml"}, more...)
}

// changed loads testdata/green-blue.yaml and applies a change.
func changed(t testing.TB, change func(*valdv1.ValdOperatorRelease)) *valdv1.ValdOperatorRelease {
	t.Helper()
	vor := loadVOR(t, "green-blue.yaml")
	change(vor)
	return vor
}

func overlaid(t testing.TB, overlay string) *valdv1.ValdOperatorRelease {
	t.Helper()
	return changed(t, func(vor *valdv1.ValdOperatorRelease) {
		vor.Spec.VectorEngine.Vald.Overlay = &runtime.RawExtension{Raw: []byte(overlay)}
	})
}

func build(t testing.TB, vor *valdv1.ValdOperatorRelease, config *Config, capability Capability) *Built {
	t.Helper()
	built, err := Build(vor, config, capability)
	if err != nil {
		t.Fatal(err)
	}
	return built
}

// field returns the value at a path in the release's spec, or nil.
func field(release Release, path string) any {
	value, _, _ := unstructured.NestedFieldNoCopy(release.Object.Object, append([]string{"spec"}, strings.Split(path, ".")...)...)
	return value
}

// values maps spec paths to expected values, which are compared as printed. Nil means absent.
type values map[string]any

func (v values) check(t *testing.T, release Release) {
	t.Helper()
	for path, want := range v {
		if got := field(release, path); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("spec.%s is %v, want %v", path, got, want)
		}
	}
}
