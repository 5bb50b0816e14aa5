package workflow_test

import (
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/packages/content"
)

const withChecks = `apiVersion: confighub.com/v1
kind: ChangeWorkflow
metadata: {name: checked}
spec:
  stages:
    - {name: dev, whereSpace: "Slug = 'dev'", onFailure: Rollback}
    - name: prod
      whereSpace: "Slug = 'prod'"
      soak: 5m
      checks:
        - {name: errors, query: 'errors{app="{{ space }}"}', max: 0.01, interval: 30s}
  final:
    soak: 1h
    checks: [{name: up, query: up, min: 1}]
`

func TestInvalidChecks(t *testing.T) {
	for change, want := range map[[2]string]string{
		{"      soak: 5m\n", ""}:                  "stage prod: checks need a soak",
		{"    soak: 1h\n", ""}:                    "final: checks need a soak",
		{"soak: 1h", "soak: 5us"}:                 "final: soak must be between",
		{"max: 0.01, ", ""}:                       `check "errors": set min, max or both`,
		{"max: 0.01", "max: 0.01, min: 1"}:        "min must not be above max",
		{"max: 0.01", "max: 1%"}:                  "max",
		{"30s", "6m"}:                             "interval must be between 1s and the soak",
		{"30s", "0s"}:                             "interval must be between 1s and the soak",
		{"30s", "30s, failureLimit: -1"}:          "failureLimit must be",
		{"30s", "30s, server: 'http://my-own'"}:   "not a URL",
		{"{{ space }}", "{{ target }}"}:           "unknown placeholder",
		{"query: up", "query: ' '"}:               "query must have",
		{"min: 1}", "min: 1}, {name: up}"}:        "another check has the same name",
		{"Rollback", "rollback"}:                  "onFailure must be Stop or Rollback",
		{"Rollback", "Stop, checks: [{name: a}]"}: "stage dev: checks measure the stage before, and the first has none",
	} {
		_, _, err := workflow.Find(content.Files{"workflow.yaml": strings.Replace(withChecks, change[0], change[1], 1)}, "")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", change, err, want)
		}
	}
}

func TestReverseDropsChecksAndOnFailure(t *testing.T) {
	_, spec, err := workflow.Find(content.Files{"workflow.yaml": withChecks}, "")
	if err != nil {
		t.Fatal(err)
	}
	reversed := workflow.Reverse(*spec, false)
	for _, stage := range reversed.Stages {
		if stage.Checks != nil || stage.OnFailure != "" || reversed.Final.Checks != nil || reversed.Final.Soak != nil {
			t.Errorf("the rollback follows %+v", reversed)
		}
	}
}
