package engine_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// applyTemplates has a template for each provider function that applies objects.
var applyTemplates = map[string]string{
	"kube.#Apply":           "import \"vela/kube\"\nmade: kube.#Apply & {$params: value: %s}",
	"kube.#ApplyInParallel": "import \"vela/kube\"\nmade: kube.#ApplyInParallel & {$params: value: [%s]}",
	"op.#Apply":             "import \"vela/op\"\nmade: op.#Apply & {value: %s}",
	"op.#ApplyInParallel":   "import \"vela/op\"\nmade: op.#ApplyInParallel & {value: [%s]}",
}

func TestApplyPassesStepIdentity(t *testing.T) {
	t.Parallel()
	const secret = `{apiVersion: "v1", kind: "Secret", metadata: {name: "made", namespace: context.namespace}, stringData: word: "hunter2"}`
	for name, template := range applyTemplates {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "make"}`))
			f.steps["make"] = fmt.Sprintf(template, secret)
			f.stubs["apply"] = doneAfter(2, nil)
			first := f.pass()
			wantPhase(t, first.Run, workflow.PhaseRunning)
			wantMessage(t, first.Run.Message, "Step make: not yet")
			wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
			applied := &corev1.Secret{}
			if err := spokeClient.Get(t.Context(), client.ObjectKey{Namespace: f.change.Component.Namespace, Name: "made"}, applied); err != nil {
				t.Fatal(err)
			}
			if id := f.change.Run.Steps[0].ID; applied.Labels["applied-by"] != id || len(applied.Annotations) > 0 {
				t.Errorf("it has labels %v and annotations %v, want only the label of step %s", applied.Labels, applied.Annotations, id)
			}
		})
	}
}

func TestPatchKeepsOwnership(t *testing.T) {
	t.Parallel()
	for name, template := range map[string]string{
		"kube.#Patch": "import \"vela/kube\"\nx: kube.#Patch & {$params: {value: %s, patch: stringData: new: \"b\"}}",
		"op.#Patch":   "import \"vela/op\"\nx: op.#Patch & {value: %s, patch: stringData: new: \"b\"}",
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "change"}`))
			foreign := &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: f.change.Component.Namespace, Name: "theirs", Labels: map[string]string{"of": "them"}},
				StringData: map[string]string{"old": "a"},
			}
			if err := spokeClient.Create(t.Context(), foreign); err != nil {
				t.Fatal(err)
			}
			f.steps["change"] = fmt.Sprintf(template, `{apiVersion: "v1", kind: "Secret", metadata: {name: "theirs", namespace: context.namespace}}`)
			wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
			if err := spokeClient.Get(t.Context(), client.ObjectKeyFromObject(foreign), foreign); err != nil {
				t.Fatal(err)
			}
			if keys := slices.Sorted(maps.Keys(foreign.Data)); strings.Join(keys, " ") != "new old" {
				t.Errorf("it has the keys %q", keys)
			}
			if len(foreign.Labels) != 1 || len(foreign.Annotations) > 0 || f.callCounts["apply"] > 0 {
				t.Errorf("it has labels %v and annotations %v", foreign.Labels, foreign.Annotations)
			}
		})
	}
}
