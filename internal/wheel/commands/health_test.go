package commands

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	openDoor   = "apiVersion: example.org/v1\nkind: Door\nmetadata: {name: front}\nstatus: {open: true}\n"
	failedJobs = `{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "migrate", "namespace": "shop"},
		"status": {"conditions": [{"type": "Failed", "status": "True", "reason": "BackoffLimitExceeded"}]}}]}`
)

func healthFile(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "input.yaml")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func runHealth(t *testing.T, input string, args ...string) (stdout string, code int, message string) {
	t.Helper()
	stdout, _, err := runWithInput(t, input, append([]string{"health"}, args...)...)
	if err == nil {
		return stdout, 0, ""
	}
	exit := &exitError{}
	if !errors.As(err, &exit) {
		t.Fatalf("%v has no exit code", err)
	}
	return stdout, exit.code, err.Error()
}

func TestHealthReadsAllInputs(t *testing.T) {
	stdout, code, _ := runHealth(t, failedJobs, "-f", healthFile(t, "---\n"+openDoor+"---\n"+openDoor), "-f", "-", "-o", "json")
	var got []map[string]string
	if err := json.Unmarshal([]byte(stdout), &got); err != nil {
		t.Fatalf("%v in %s", err, stdout)
	}
	door := map[string]string{"kind": "Door", "name": "front", "state": "Healthy", "message": "its status shows no problem"}
	want := []map[string]string{door, door, {"kind": "Job", "name": "migrate", "state": "Failed", "message": "it has failed: BackoffLimitExceeded"}}
	if diff := cmp.Diff(want, got); diff != "" || code != exitNotHealthy {
		t.Errorf("exit code %d, output (-want +got):\n%s", code, diff)
	}
	if table, code, _ := runHealth(t, "", healthFile(t, openDoor)); code != 0 || !strings.Contains(table, "front   Healthy") {
		t.Errorf("exit code %d, output:\n%s", code, table)
	}
}

func TestHealthAppliesRules(t *testing.T) {
	const rule = "- {group: example.org, kind: Door, failed: status.open, current: 'true'}\n"
	for _, rules := range []string{rule, "healthRules:\n" + rule} {
		if stdout, code, message := runHealth(t, openDoor, "-f", "-", "--rules", healthFile(t, rules)); code != exitNotHealthy || !strings.Contains(stdout, "Failed") {
			t.Errorf("%s: exit code %d, %s, output:\n%s", rules, code, message, stdout)
		}
	}
}

func TestHealthRefusesBadInput(t *testing.T) {
	withRules := func(rules string) []string { return []string{"-f", "-", "--rules", healthFile(t, rules)} }
	for _, test := range []struct {
		input string
		args  []string
		want  string
	}{
		{openDoor, nil, "no input"},
		{openDoor, []string{"--rule", "x"}, "unknown flag"},
		{openDoor, []string{"-f", "-", "-o", "wide"}, "unknown output"},
		{"# nothing\n", []string{"-f", "-"}, "standard input has no objects"},
		{openDoor + "---\n[", []string{"-f", "-"}, "document 2"},
		{"status: {}", []string{"-f", "-"}, "object 1 needs apiVersion and kind"},
		{"{apiVersion: example.org, kind: Door}", []string{"-f", "-"}, "group/version"},
		{"{apiVersion: v1, kind: List}", []string{"-f", "-"}, "List without items"},
		{"{apiVersion: v1, kind: 'List '}", []string{"-f", "-"}, "not a valid name"},
		{"{apiVersion: batch/v1, kind: job}", []string{"-f", "-"}, "write Job"},
		{openDoor, withRules(""), "it has no rules"},
		{openDoor, withRules("rules: []"), `unknown field "rules"`},
		{openDoor, withRules("- {kind: Door, current: 'true', inprogress: 'true'}"), `unknown field "healthRules[0].inprogress"`},
		{openDoor, withRules("- {kind: Door, current: true}"), "the strings current"},
		{openDoor, withRules("- {kind: Door, current: 'a =='}"), "input.yaml: healthRules[0].current: invalid CEL"},
	} {
		if stdout, code, message := runHealth(t, test.input, test.args...); code != exitUnknown || stdout != "" || !strings.Contains(message, test.want) {
			t.Errorf("exit code %d, error %q, output %q; want %q", code, message, stdout, test.want)
		}
	}
}

func TestRenderStatusAssessesObjects(t *testing.T) {
	component := func(rules string) string {
		return healthFile(t, `{apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {name: a}, spec: {type: kubernetes-objects, healthRules: [`+rules+`],
			properties: {objects: [{name: door, value: {apiVersion: example.org/v1, kind: Door, metadata: {name: front}}}]}}}`)
	}
	plain, ruled := component(""), component("{group: example.org, current: status.width > 2}")
	notReady := healthFile(t, `door: {status: {width: 3, conditions: [{type: Ready, status: "False"}]}}`)
	stale := healthFile(t, `door: {metadata: {name: front, generation: 2}, status: {observedGeneration: 1}}`)
	for _, test := range []struct {
		args []string
		want string
	}{
		{[]string{"-f", plain, "--status=" + notReady}, "condition Ready is False"},
		{[]string{plain, "--status=" + notReady}, "isHealthy: false"},
		{[]string{plain, "--status", notReady}, "isHealthy: false"},
		{[]string{plain, "--status", stale}, "isHealthy: false"},
		{[]string{plain, "--status"}, "isHealthy: true"},
		{[]string{ruled, "--status", notReady}, "isHealthy: true"},
		{[]string{ruled, "--status"}, "isHealthy: false"},
	} {
		if output, _, err := wheelRender(t, test.args...); err != nil || !strings.Contains(strings.Join(strings.Fields(output), " "), test.want) {
			t.Errorf("%v: got %v and\n%s\nwant %s", test.args, err, output, test.want)
		}
	}
}
