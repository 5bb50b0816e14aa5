package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func manifestStep(manifest, more string) string {
	return fmt.Sprintf(`workflow: create: [{type: "run-job", name: "migrate", properties: {manifest: {%s}, %s}}]`, manifest, more)
}

func TestRunJobUsesManifestNamespace(t *testing.T) {
	otherNamespace := newNamespace(t)
	f := jobFlow(t, manifestStep(fmt.Sprintf(`apiVersion: "batch/v1", kind: "Job", metadata: {name: "migrate", namespace: %q, labels: team: "db"}
		spec: {suspend: true, ttlSecondsAfterFinished: 0, template: spec: {restartPolicy: "Never", containers: [{name: "main", image: "tools"}]}}`, otherNamespace), ""))
	run := f.pass().Run
	job, id := &batchv1.Job{}, run.Step("migrate").JobID()
	testkit.Must(t, spokeClient.Get(t.Context(), f.change.Component.JobKey(id), job))
	if job.Namespace != otherNamespace || job.Labels["team"] != "db" || job.Spec.TTLSecondsAfterFinished != nil {
		t.Errorf("the Job is %s", pretty(job))
	}
	if left := workflow.AbandonedJobs(run.Steps); !slices.Equal(left, []string{id}) {
		t.Errorf("the next change would look for %v", left)
	}
}

func TestRunJobRejectsInvalidManifest(t *testing.T) {
	for source, want := range map[string]string{
		manifestStep(`apiVersion: "v1", kind: "Pod"`, ""):                      "kind Job",
		manifestStep(`apiVersion: "batch/v1", kind: "Job"`, `image: "tools"`):  "remove the other properties",
		manifestStep(`apiVersion: "batch/v1", kind: "Job", spec: typo: 1`, ""): `unknown field "typo"`,
	} {
		if run := jobFlow(t, source).await().Run; run.Phase != workflow.PhaseFailed || !strings.Contains(run.Message, want) {
			t.Errorf("want a failure with %q: %s", want, pretty(run))
		}
	}
}
