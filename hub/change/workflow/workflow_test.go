package workflow_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/packages/content"
)

// mainLine is a typical four-stage workflow.
const mainLine = `apiVersion: confighub.com/v1
kind: ChangeWorkflow
metadata:
  name: acme-main-line
spec:
  stages:
    - name: base
      whereSpace: "Labels.Stage = 'Base'"
    - name: dev
      whereSpace: "Labels.Stage = 'Development'"
    - name: staging
      whereSpace: "Labels.Stage = 'Staging'"
      prerequisites:
        - released
    - name: prod
      whereSpace: "Labels.Stage = 'Production'"
      prerequisites:
        - released
        - healthy
  final:
    prerequisites:
      - released
      - healthy
`

func TestFind(t *testing.T) {
	files := content.Files{"workflow.yaml": mainLine}
	for _, name := range []string{"", "acme-main-line"} {
		found, spec, err := workflow.Find(files, name)
		if err != nil || found != "acme-main-line" || len(spec.Stages) != 4 || len(spec.Final.Prerequisites) != 2 {
			t.Errorf("%q: got %s %+v, %v", name, found, spec, err)
		}
	}
	for name, tc := range map[string]struct {
		files content.Files
		want  string
	}{
		"none":   {content.Files{}, "has no ChangeWorkflow"},
		"others": {files, "has no ChangeWorkflow others, only acme-main-line"},
		"":       {content.Files{"a.yaml": mainLine, "b.yaml": strings.Replace(mainLine, "acme", "other", 1)}, "one must be named: acme-main-line, other-main-line"},
	} {
		if _, _, err := workflow.Find(tc.files, name); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%q: got %v, want %s", name, err, tc.want)
		}
	}
}

func TestInvalidWorkflows(t *testing.T) {
	for change, want := range map[[2]string]string{
		{"- healthy", "- helthy"}:                                   `stage prod: there is no prerequisite "helthy": did you mean healthy?`,
		{"- released", "- Released"}:                                `stage staging: there is no prerequisite "Released": did you mean released?`,
		{"- released", "- tested-by-hand"}:                          `there are healthy and released`,
		{"name: staging", "name: dev"}:                              "there are two stages dev",
		{"name: staging", "name: my stage"}:                         "stage my stage: a name consists of",
		{"- name: dev\n      whereSpace", "- whereSpace"}:           "spec.stages[1] has no name",
		{"Labels.Stage = 'Staging'", "Label.Stage = 'S'"}:           "stage staging: whereSpace: column 1: there is no attribute Label: did you mean Labels?",
		{"Labels.Stage = 'Staging'", "Labels.Component = 'a'"}:      "must not name Labels.Component",
		{"whereSpace: \"Labels.Stage = 'Base'\"", "whereSpaces: x"}: "unknown field",
		{"prerequisites:\n        - released\n    - name: prod", "maxConcurrency: 0\n      soak: -1s\n      offline: Skip\n      approvals: 99\n    - name: prod"}: "stage staging: approvals must be between 0 and 50; stage staging: maxConcurrency must be",
	} {
		resources, err := content.Parse("workflow.yaml", strings.Replace(mainLine, change[0], change[1], 1))
		if err != nil {
			t.Fatal(err)
		}
		_, err = workflow.Read(resources[0])
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "workflow.yaml:1: ChangeWorkflow acme-main-line") {
			t.Errorf("%s: got %v, want %s", change[1], err, want)
		}
	}
}

// A rollback passes the same gates in reverse order.
func TestReverseKeepsGates(t *testing.T) {
	resources, err := content.Parse("workflow.yaml", strings.Replace(mainLine, "name: prod", "name: prod\n      soak: 1h\n      approvals: 2", 1))
	if err != nil {
		t.Fatal(err)
	}
	spec, err := workflow.Read(resources[0])
	if err != nil {
		t.Fatal(err)
	}
	reversed := workflow.Reverse(*spec, false)
	var names []string
	for _, stage := range reversed.Stages {
		names = append(names, stage.Name)
	}
	if !reflect.DeepEqual(names, []string{"prod", "staging", "dev", "base"}) || len(reversed.Stages[0].Prerequisites) != 0 || len(reversed.Stages[1].Prerequisites) != 2 ||
		reversed.Stages[1].Soak.Duration != time.Hour || reversed.Stages[0].Approvals != 2 || reversed.Stages[1].Approvals != 0 || len(reversed.Stages[2].Prerequisites) != 1 || len(reversed.Stages[3].Prerequisites) != 0 {
		t.Errorf("got %+v", reversed)
	}
	if fast := workflow.Reverse(*spec, true); fast.Stages[1].Soak != nil || len(fast.Stages[1].Prerequisites) != 2 {
		t.Errorf("fast rollback: %+v", fast)
	}
}
