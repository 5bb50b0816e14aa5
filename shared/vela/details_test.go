package vela

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// healthWithStatus evaluates a definition with the given header status against one live object.
func healthWithStatus(t *testing.T, status string) cue.Judgement {
	t.Helper()
	def := definition.Definition{Name: "web", Files: map[string]string{"web.cue": "\"web\": {\n\ttype: \"component\"\n\tattributes: status: {\n" + status +
		"\n\t}\n}\ntemplate: output: {apiVersion: \"v1\", kind: \"Thing\", spec: n: parameter.n}\ntemplate: parameter: n: int"}}
	forms, err := cue.ReadForms(def)
	if err != nil {
		t.Fatal(err)
	}
	template, err := New(def, forms)
	if err != nil {
		t.Fatal(err)
	}
	context := cue.Context{Name: "shop", Outputs: map[string]map[string]any{
		MainOutput: {"status": map[string]any{"ready": 2, "wanted": 3, "phase": "Running"}},
	}}
	result, err := template.Judge(context, []byte(`{"n": 3}`))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestDetails(t *testing.T) {
	for name, tc := range map[string]struct {
		status string
		want   cue.Judgement
	}{
		"strings, numbers and booleans": {"details: #\"\"\"\n\tphase: context.output.status.phase\n\tready: context.output.status.ready\n\tall: ready == parameter.n\n\tshare: ready / 4\n\t\"\"\"#",
			cue.Judgement{Healthy: true, Details: map[string]string{"phase": "Running", "ready": "2", "all": "false", "share": "0.5"}}},
		"as CUE": {"details: {phase: context.output.status.phase, name: context.name}",
			cue.Judgement{Healthy: true, Details: map[string]string{"phase": "Running", "name": "shop"}}},
		"as CUE without braces": {"details: phase: context.output.status.phase",
			cue.Judgement{Healthy: true, Details: map[string]string{"phase": "Running"}}},
		"invalid details are omitted": {"details: {gone: context.output.status.none.at.all, phase: context.output.status.phase, wrong: 1 & 2}",
			cue.Judgement{Healthy: true, Details: map[string]string{"phase": "Running"}}},
		"local details are hidden": {"details: {$left: context.output.status.wanted - context.output.status.ready, a: 1 @local(), b: 2 @private(), c: a + b + $left}",
			cue.Judgement{Healthy: true, Details: map[string]string{"c": "4"}}},
		"names from the live object": {"details: {for key, value in context.output.status {\"status.\\(key)\": value}}",
			cue.Judgement{Healthy: true, Details: map[string]string{"status.ready": "2", "status.wanted": "3", "status.phase": "Running"}}},
		"health and message read them": {"details: {$left: context.output.status.wanted - context.output.status.ready}\n" +
			"healthPolicy: {isHealth: context.status.details.$left == 0}\n" +
			"customStatus: {message: \"\\(context.status.details.$left) missing, healthy \\(context.status.healthy)\"}",
			cue.Judgement{Message: "1 missing, healthy false", Details: map[string]string{}}},
		"a name that is too long": {"details: {aNameThatIsMuchTooLongForAnythingLikeThis: 1, short: 1}",
			cue.Judgement{Healthy: true, Details: map[string]string{"short": "1"}}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, healthWithStatus(t, tc.status)); diff != "" {
				t.Errorf("judgement (-want +got):\n%s", diff)
			}
		})
	}
}
