package offline

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"
)

// mismatches returns the differences from want.
func (o caseOutput) mismatches(want expectation) []string {
	switch {
	case want.isEmpty():
		return []string{"the case expects nothing: write expect, or run with --update to record the actual result"}
	case want.Error != "" && o.err == nil:
		return []string{fmt.Sprintf("got no error, want one with this in it: %s", want.Error)}
	case want.Error != "" && !strings.Contains(o.err.Error(), want.Error):
		return []string{fmt.Sprintf("got the error: %v\nwant this in it: %s", o.err, want.Error)}
	case want.Error != "":
		return nil
	case o.err != nil:
		return []string{fmt.Sprintf("error: %v", o.err)}
	}
	var failures []string
	if want.Outputs != nil {
		failures = compare(failures, "outputs", want.Outputs, o.outputs)
	}
	if want.Waiting != nil {
		failures = compare(failures, "waiting", want.Waiting, append([]string{}, o.waiting...))
	}
	if want.Healthy != nil {
		failures = compare(failures, "healthy", *want.Healthy, o.status.IsHealthy)
	}
	if want.Message != nil {
		failures = compare(failures, "message", *want.Message, o.status.Message)
	}
	if want.Exports != nil {
		failures = compare(failures, "exports", want.Exports, o.status.Exports)
	}
	return failures
}

// compare appends the diff of two values. It compares them as YAML, which normalizes key order and numbers.
func compare(failures []string, field string, want, got any) []string {
	wantYAML, err := yaml.Marshal(want)
	if err != nil {
		return append(failures, fmt.Sprintf("%s: the expected value cannot be written as YAML: %v", field, err))
	}
	gotYAML, err := yaml.Marshal(got)
	if err != nil {
		return append(failures, fmt.Sprintf("%s: the actual value cannot be written as YAML: %v", field, err))
	}
	if string(wantYAML) == string(gotYAML) {
		return failures
	}
	return append(failures, field+" (-want +got):\n"+strings.Join(Difference(linesOf(wantYAML), linesOf(gotYAML)), "\n"))
}

func linesOf(text []byte) []string {
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// expectation returns the expectation that would make the case pass. It keeps to the fields that the case checks, or
// uses all if it checks none.
func (o caseOutput) expectation(testCase *goldenCase) expectation {
	if o.err != nil {
		return expectation{Error: o.err.Error()}
	}
	old := testCase.Expect
	fresh := old.isEmpty() || old.Error != ""
	updated := expectation{}
	if fresh || old.Outputs != nil {
		updated.Outputs = o.outputs
	}
	if fresh && len(o.waiting) > 0 || old.Waiting != nil {
		updated.Waiting = append([]string{}, o.waiting...)
	}
	if o.status == nil {
		return updated
	}
	if fresh || old.Healthy != nil {
		updated.Healthy = &o.status.IsHealthy
	}
	if fresh || old.Message != nil {
		updated.Message = &o.status.Message
	}
	if fresh || old.Exports != nil {
		updated.Exports = o.status.Exports
	}
	return updated
}
