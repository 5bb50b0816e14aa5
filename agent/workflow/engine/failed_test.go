package engine_test

import (
	"encoding/json"
	"errors"
	"testing"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// failingTemplate fails between its two calls.
const failingTemplate = `
import "vela/builtin"
look: {#do: "refresh"}
verdict: builtin.#Fail & {$params: message: "it is \(look.$returns.state)"}
late: {#do: "helm-install"}
`

func TestFailedStepExposesPartialOutputs(t *testing.T) {
	const outputs = `outputs: [{name: "state", valueFrom: "look.$returns.state"}, {name: "more", valueFrom: "late.$returns.state"}]`
	for name, test := range map[string]struct {
		step     string
		template string
		seen     string
	}{
		"explicit failure": {`{type: "check", ` + outputs + `}`, failingTemplate, `{"more":null,"state":"sick"}`},
		"timeout": {
			`{type: "check", timeout: "1m", ` + outputs + `}`,
			"import \"vela/builtin\"\nlook: {#do: \"refresh\"}\nwait: builtin.#ConditionalWait & {$params: continue: false}\nlate: {#do: \"helm-install\"}",
			`{"more":null,"state":"sick"}`,
		},
		"group timeout": {
			`{type: "step-group", timeout: "1m", subSteps: [{type: "check", ` + outputs + `}]}`,
			"import \"vela/builtin\"\nlook: {#do: \"refresh\"}\nwait: builtin.#ConditionalWait & {$params: continue: false}\nlate: {#do: \"helm-install\"}",
			`{"more":null,"state":"sick"}`,
		},
		"retries exhausted": {
			`{type: "check", retries: 1, ` + outputs + `}`, "look: {#do: \"refresh\"}\nlate: {#do: \"helm-install\"}", `{"more":null,"state":"sick"}`,
		},
		"render error": {`{type: "check", ` + outputs + `}`, "look: nobody", `{"more":null,"state":null}`},
	} {
		for _, condition := range []string{"always", "status.check.failed", "status.check.failed && inputs.more == null"} {
			t.Run(name+", "+condition, func(t *testing.T) {
				f := newFlow(t, block(test.step, `{type: "notify", if: "`+condition+`"
					inputs: [{from: "state", parameterKey: "state"}, {from: "more", parameterKey: "more"}]}`))
				f.steps["check"] = test.template
				f.stubs["refresh"] = returns(map[string]any{"state": "sick"})
				f.stubs["helm-install"] = failsWith(errors.New("not now"))
				wantPhase(t, f.finish().Run, workflow.PhaseFailed)
				if len(f.requests["notify"]) != 1 {
					t.Fatalf("the handler did not run: %s", pretty(f.change.Run))
				}
				if got, _ := json.Marshal(f.requests["notify"][0].Parameters["params"]); string(got) != test.seen {
					t.Errorf("the handler got %s, want %s", got, test.seen)
				}
			})
		}
	}
}

func TestFailedJobExposesName(t *testing.T) {
	t.Parallel()
	for name, properties := range map[string]string{
		"Job deadline": `properties: {image: "x", timeout: "1s", resources: requests: cpu: "9000"}`,
		"step timeout": `timeout: "3s", properties: {image: "x", resources: requests: cpu: "9000"}`,
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "run-job", outputs: [{name: "job", valueFrom: "job"}], `+properties+`}`,
				`{type: "notify", if: "always", properties: job: context.steps["run-job"].job, inputs: [{from: "job", parameterKey: "same"}]}`))
			wantPhase(t, f.await().Run, workflow.PhaseFailed)
			seen, _ := f.requests["notify"][0].Parameters["params"].(map[string]any)
			if len(seen) != 2 || seen["job"] != seen["same"] || seen["job"] == nil {
				t.Errorf("the handler got %v", seen)
			}
		})
	}
}

func TestMissingOutputsAreOmittedFromState(t *testing.T) {
	for name, between := range map[string]string{"same pass": "", "in a later pass": `{type: "notify", if: "always"},`} {
		t.Run(name, func(t *testing.T) {
			f := newFlow(t, block(`{type: "check", outputs: [{name: "state", valueFrom: "look.$returns.state"}, {name: "more", valueFrom: "late.$returns.state"}]}`,
				between+`{type: "set-workflow-state", if: "always", inputs: [{from: "state", parameterKey: "state"}, {from: "more", parameterKey: "more"}]}`))
			f.steps["check"] = failingTemplate
			f.stubs["refresh"] = returns(map[string]any{"state": "sick"})
			f.stubs["notify"] = doneAfter(2, nil)
			if got := pretty(f.finish().Workflow); got != pretty(map[string]any{"state": "sick"}) {
				t.Errorf("the workflow's state is %s", got)
			}
		})
	}
}
