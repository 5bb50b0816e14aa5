package vald

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/courier"
)

// A bad setting reaches only one cluster.
func TestProgressiveRollout(t *testing.T) {
	vor := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Generation, vor.UID = 1, "uid-1" })
	dispatcher := courier.New()
	r := newReconciler(t, vor, dispatcher)
	key := client.ObjectKeyFromObject(vor)
	roll := func() []string {
		t.Helper()
		if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err != nil {
			t.Fatal(err)
		}
		if err := r.hubClient.Get(t.Context(), key, vor); err != nil {
			t.Fatal(err)
		}
		return strings.Fields(dispatcher.Take())
	}
	if written := roll(); len(written) != 4 {
		t.Fatalf("without a strategy: wrote %q, want 4 works", written)
	}
	vor.Annotations = map[string]string{strategyAnnotation: "{type: Progressive, progressive: {maxConcurrency: 1}}"}
	vor.Spec.VectorEngine.Vald.Agent.LogLevel = "debug"
	vor.Generation++
	if err := r.hubClient.Update(t.Context(), vor); err != nil {
		t.Fatal(err)
	}
	first := roll()
	if len(first) != 1 {
		t.Fatalf("wrote %q, want 1 work", first)
	}
	dispatcher.Sick[first[0][1:5]] = true
	if written := roll(); len(written) != 0 {
		t.Errorf("wrote %q while the first cluster is unhealthy", written)
	}
	dispatcher.Sick = map[string]bool{}
	vor.Annotations[valdv1.PausedAnnotation] = "true"
	if err := r.hubClient.Update(t.Context(), vor); err != nil {
		t.Fatal(err)
	}
	if written := roll(); len(written) != 0 {
		t.Errorf("wrote %q while paused", written)
	}
	delete(vor.Annotations, valdv1.PausedAnnotation)
	if err := r.hubClient.Update(t.Context(), vor); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if written := roll(); len(written) != 1 {
			t.Errorf("wrote %q, want 1 work", written)
		}
	}

	vor.Annotations[strategyAnnotation] = "Progressive"
	if err := r.hubClient.Update(t.Context(), vor); err != nil {
		t.Fatal(err)
	}
	roll()
	found := meta.FindStatusCondition(vor.Status.Conditions, condition.WaitingCreateVrs)
	if found == nil || !strings.Contains(found.Message, strategyAnnotation) {
		t.Errorf("invalid strategy: %+v", found)
	}
}

// An invalid strategy must not fall back to a faster rollout.
func TestInvalidStrategyIsRejected(t *testing.T) {
	for text, wantErr := range map[string]string{
		"": "",
		"{type: All, all: {progressDeadline: None}}":                                                      "",
		"{type: Progressive, progressive: {maxConcurrency: '1', maxFailures: 5%, progressDeadline: 15m}}": "",
		"{type: Slowly}":                     `type "Slowly"`,
		"{progressive: {maxConcurrency: 1}}": "type All, but settings of another type",
		"{type: ProgressivePerGroup, progressive: {maxConcurrency: 1}}":       "type ProgressivePerGroup, but settings of another type",
		"{type: Progressive, progressive: {minSuccessTime: -10m}}":            "minSuccessTime -10m",
		"{type: Progressive, progressive: {progressDeadline: 15min}}":         `progressDeadline "15min"`,
		"{type: Progressive, progressive: {maxConcurrency: one}}":             `maxConcurrency "one"`,
		"{type: ProgressivePerGroup, progressivePerGroup: {maxFailures: -1}}": `maxFailures "-1"`,
	} {
		_, err := strategyOf(&valdv1.ValdOperatorRelease{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{strategyAnnotation: text}}})
		if wantErr == "" && err != nil || wantErr != "" && (err == nil || !strings.Contains(err.Error(), wantErr)) {
			t.Errorf("%s: got %v, want %q", text, err, wantErr)
		}
	}
}

// After scaling up from zero nodes, agents run on the agent pool.
func TestAgentPoolSurvivesScaleToZero(t *testing.T) {
	for _, initial := range []int64{2, 0} {
		vor := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Generation, vor.UID = 1, "uid-1" })
		dispatcher := courier.New()
		r := newReconciler(t, vor, dispatcher)
		key := client.ObjectKeyFromObject(vor)
		for _, nodes := range []int64{initial, 0, 2} {
			if err := r.hubClient.Get(t.Context(), key, vor); err != nil {
				t.Fatal(err)
			}
			vor.Generation++
			vor.Spec.Infrastructure[0].NodePools = map[string]valdv1.NodePool{"general": pool(nodes*2, "4", "8Gi"), "agent": pool(nodes, "16", "32Gi")}
			if err := r.hubClient.Update(t.Context(), vor); err != nil {
				t.Fatal(err)
			}
			if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err != nil {
				t.Fatal(err)
			}
		}
		got := dispatcher.Works["eu-1"][dispatch.WorkName("ValdRelease", key.Namespace, key.Namespace)].Annotations
		if got[agentPoolAnnotation] != "true" || got[agentsAnnotation] != "4" || !strings.Contains(got[volumeAnnotation], `"15Gi"`) {
			t.Errorf("scaling %d -> 0 -> 2 nodes: annotations = %v", initial, got)
		}
	}
}
