package engine

import (
	"testing"

	"cuelang.org/go/cue/cuecontext"
)

func TestFindMatchesKubeVela(t *testing.T) {
	result := cuecontext.New().CompileString(`output: {own: "own", $returns: {own: "returned", value: data: {a: "x", "b-c": "y"}}}`)
	for from, want := range map[string]string{
		`output.value.data.a`:                            "x",
		`output.$returns.value.data.a`:                   "x",
		`output.value.data.a + output.value.data["b-c"]`: "xy",
		`output.own`:                "own",
		`output.value.data.missing`: "",
	} {
		got := ""
		if found, err := find(result, from); err == nil {
			got, _ = found.String()
		}
		if got != want {
			t.Errorf("%s is %q, want %q", from, got, want)
		}
	}
}
