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

// everyWayToApply are the templates that apply a Secret with all that the engine's providers have for it.
var everyWayToApply = map[string]string{
	"kube.#Apply":           "import \"vela/kube\"\nmade: kube.#Apply & {$params: value: %s}",
	"kube.#ApplyInParallel": "import \"vela/kube\"\nmade: kube.#ApplyInParallel & {$params: value: [%s]}",
	"op.#Apply":             "import \"vela/op\"\nmade: op.#Apply & {value: %s}",
	"op.#ApplyInParallel":   "import \"vela/op\"\nmade: op.#ApplyInParallel & {value: [%s]}",
}

func TestWhatAStepAppliesIsHandedOverWithItsIdentity(t *testing.T) {
	t.Parallel()
	const secret = `{apiVersion: "v1", kind: "Secret", metadata: {name: "made", namespace: context.namespace}, stringData: word: "hunter2"}`
	for name, template := range everyWayToApply {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "make"}`))
			f.steps["make"] = fmt.Sprintf(template, secret)
			f.answers["apply"] = doneAfter(2, nil)
			first := f.pass()
			wantPhase(t, first.Run, workflow.PhaseRunning)
			wantMessage(t, first.Run.Message, "Step make: not yet")
			wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
			made := &corev1.Secret{}
			if err := spokeClient.Get(t.Context(), client.ObjectKey{Namespace: f.change.Component.Namespace, Name: "made"}, made); err != nil {
				t.Fatal(err)
			}
			if id := f.change.Run.Steps[0].ID; made.Labels["applied-by"] != id || len(made.Annotations) > 0 {
				t.Errorf("it has labels %v and annotations %v, want it to be of step %s and no more", made.Labels, made.Annotations, id)
			}
		})
	}
}

func TestAPatchChangesWhatItSaysAndLeavesTheObjectToItsOwner(t *testing.T) {
	t.Parallel()
	for name, template := range map[string]string{
		"kube.#Patch": "import \"vela/kube\"\nx: kube.#Patch & {$params: {value: %s, patch: stringData: new: \"b\"}}",
		"op.#Patch":   "import \"vela/op\"\nx: op.#Patch & {value: %s, patch: stringData: new: \"b\"}",
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "change"}`))
			theirs := &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: f.change.Component.Namespace, Name: "theirs", Labels: map[string]string{"of": "them"}},
				StringData: map[string]string{"old": "a"},
			}
			if err := spokeClient.Create(t.Context(), theirs); err != nil {
				t.Fatal(err)
			}
			f.steps["change"] = fmt.Sprintf(template, `{apiVersion: "v1", kind: "Secret", metadata: {name: "theirs", namespace: context.namespace}}`)
			wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
			if err := spokeClient.Get(t.Context(), client.ObjectKeyFromObject(theirs), theirs); err != nil {
				t.Fatal(err)
			}
			if keys := slices.Sorted(maps.Keys(theirs.Data)); strings.Join(keys, " ") != "new old" {
				t.Errorf("it has the keys %q", keys)
			}
			if len(theirs.Labels) != 1 || len(theirs.Annotations) > 0 || f.asked["apply"] > 0 {
				t.Errorf("it has labels %v and annotations %v", theirs.Labels, theirs.Annotations)
			}
		})
	}
}
