package dispatchertrait

import (
	"testing"

	"wheelwright.dev/wheelwright/shared/definition"
)

func TestOnlyOCMGetsNoWarning(t *testing.T) {
	for value, warns := range map[string]bool{
		`{"name":"ocm"}`: false, `"ocm"`: false,
		`{"name":"local"}`: true, `"local"`: true, `{"name":"ocm","parameters":{"cluster":"a"}}`: true, `{}`: true,
	} {
		if got := Warning([]byte(value)); (got != "") != warns {
			t.Errorf("the value %s gets %q", value, got)
		}
		for _, source := range []string{"dispatcher: " + value, "if parameters.on {dispatcher: " + value + "}"} {
			if got := Warnings(definition.Definition{Name: "t", Files: map[string]string{"t.cue": source}}); (len(got) == 1) != warns {
				t.Errorf("the trait %s gets %v", source, got)
			}
		}
	}
	nested := definition.Definition{Name: "t", Files: map[string]string{"t.cue": `patch: properties: dispatcher: "mail"`}}
	if got := Warnings(nested); len(got) > 0 || Warning(nil) != "" {
		t.Errorf("without a dispatcher: %v, %q", got, Warning(nil))
	}
}
