package health

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestAssessMandatory(t *testing.T) {
	for fields, want := range map[string]string{
		`metadata: {generation: 2}, status: {conditions: [{type: Ready, status: "False", observedGeneration: 2}]}`: "",
		`metadata: {generation: 2}, status: {conditions: [{type: Ready, status: "True", observedGeneration: 1}]}`:  "refers to generation 1 of 2",
		`metadata: {annotations: {core.wheelwright.dev/health: ignored}}`:                                          `unknown value "ignored"`,
		`metadata: {annotations: {core.wheelwright.dev/health: ignore}}`:                                           "",
	} {
		live := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{apiVersion: example.com/v1, kind: Door, "+fields+"}"), live); err != nil {
			t.Fatal(err)
		}
		if got := assessMandatory([]Object{{Live: live}}); got.Healthy != (want == "") || !strings.Contains(got.Message, want) {
			t.Errorf("%s: got %+v, want %q", fields, got, want)
		}
	}
}
