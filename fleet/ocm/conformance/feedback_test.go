package conformance

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"
)

// TestFeedback covers status feedback rules.
func TestFeedback(t *testing.T) {
	t.Run("status absent", statusAbsent)
	t.Run("status value", statusValue)
	t.Run("false value", falseValue)
	t.Run("value is typed", valueIsTyped)
	t.Run("fraction fails", fractionFails)
	t.Run("collection fails", collectionFails)
	t.Run("first of several matches", firstOfSeveralMatches)
	t.Run("filter on scalar", filterOnScalar)
	t.Run("other version", otherVersion)
	t.Run("well known status", wellKnownStatus)
	t.Run("value changes", valueChanges)
	t.Run("value disappears", valueDisappears)
	t.Run("no rules", noRules)
	t.Run("first config wins", firstConfigWins)
	t.Run("wildcard config", wildcardConfig)
	t.Run("unmatched config", unmatchedConfig)
	t.Run("stale value after update", staleValueAfterUpdate)
}

func statusAbsent(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	f.create(manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{healthOf(gadget).watched()}})
	f.awaitWork(f.namespace, values(0, map[string]any{}), feedbackSynced(0, metav1.ConditionTrue, "StatusFeedbackSynced"))
}

func statusValue(t *testing.T) {
	t.Run("Poll", func(t *testing.T) {
		f := polled(t)
		f.expectUpdates(f.namespace, healthOf(f.gadget("gadget", nil)))
	})
	t.Run("Watch", func(t *testing.T) {
		f := unpolled(t)
		f.expectUpdates(f.namespace, healthOf(f.gadget("gadget", nil)).watched())
	})
}

// expectUpdates checks that the config reports each status change of its object.
func (f *fixture) expectUpdates(name string, c config) {
	f.Helper()
	gadget := f.gadget("gadget", nil)
	f.create(manifestWork{name: name, manifests: []object{gadget}, configs: []config{c}})
	f.awaitWork(name, feedbackSynced(0, metav1.ConditionTrue, "StatusFeedbackSynced"))
	for _, healthy := range []bool{true, false, true} {
		f.report(gadget, map[string]any{"isHealthy": healthy})
		f.awaitWork(name, values(0, map[string]any{"isHealthy": healthy}))
	}
}

// expectFeedback applies a gadget with the given status, and checks the config's values and condition.
func (f *fixture) expectFeedback(name string, status map[string]any, c config, want map[string]any, synced metav1.ConditionStatus) *workv1.ManifestWork {
	f.Helper()
	gadget := f.gadget("gadget", nil)
	f.create(manifestWork{name: name, manifests: []object{gadget}, configs: []config{c.watched()}})
	f.awaitLive(gadget)
	f.report(gadget, status)
	reason := map[metav1.ConditionStatus]string{
		metav1.ConditionTrue:  "StatusFeedbackSynced",
		metav1.ConditionFalse: "StatusFeedbackSyncFailed",
	}[synced]
	return f.awaitWork(name, values(0, want), feedbackSynced(0, synced, reason))
}

func falseValue(t *testing.T) {
	f := unpolled(t)
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": false}, healthOf(f.gadget("gadget", nil)),
		map[string]any{"isHealthy": false}, metav1.ConditionTrue)
}

func valueIsTyped(t *testing.T) {
	f := unpolled(t)
	paths := map[string]string{"isHealthy": ".status.isHealthy", "replicas": ".status.replicas"}
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": "true", "replicas": 3}, feedback(f.gadget("gadget", nil), paths),
		map[string]any{"isHealthy": "true", "replicas": int64(3)}, metav1.ConditionTrue)
}

func fractionFails(t *testing.T) {
	f := unpolled(t)
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": 1.5}, healthOf(f.gadget("gadget", nil)),
		map[string]any{}, metav1.ConditionFalse)
}

func collectionFails(t *testing.T) {
	f := unpolled(t)
	paths := map[string]string{"map": ".status", "list": ".status.list", "isHealthy": ".status.isHealthy"}
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": true, "list": []any{"one"}}, feedback(f.gadget("gadget", nil), paths),
		map[string]any{"isHealthy": true}, metav1.ConditionFalse)
}

func firstOfSeveralMatches(t *testing.T) {
	f := unpolled(t)
	paths := map[string]string{"isHealthy": `.status.health[?(@.revision=="r1")].isHealthy`}
	health := []any{
		map[string]any{"revision": "r0", "isHealthy": true},
		map[string]any{"revision": "r1", "isHealthy": false},
		map[string]any{"revision": "r1", "isHealthy": true},
	}
	f.expectFeedback(f.namespace, map[string]any{"health": health}, feedback(f.gadget("gadget", nil), paths),
		map[string]any{"isHealthy": false}, metav1.ConditionTrue)
}

func filterOnScalar(t *testing.T) {
	f := unpolled(t)
	paths := map[string]string{"isHealthy": `.status.health[?(@.revision=="r1")].isHealthy`}
	f.expectFeedback(f.namespace, map[string]any{"health": true}, feedback(f.gadget("gadget", nil), paths),
		map[string]any{}, metav1.ConditionFalse)
}

func otherVersion(t *testing.T) {
	f := unpolled(t)
	c := feedback(f.gadget("gadget", nil), map[string]string{"isHealthy": ".status.isHealthy"})
	c.FeedbackRules[0].JsonPaths = append(c.FeedbackRules[0].JsonPaths,
		workv1.JsonPath{Name: "beta", Path: ".status.isHealthy", Version: "v1beta1"},
		workv1.JsonPath{Name: "stable", Path: ".status.isHealthy", Version: "v1"})
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": true}, c,
		map[string]any{"isHealthy": true, "stable": true}, metav1.ConditionFalse)
}

func wellKnownStatus(t *testing.T) {
	f := unpolled(t)
	account, deployment := f.serviceAccount("account"), f.deployment("deployment")
	wellKnown := []workv1.FeedbackRule{{Type: workv1.WellKnownStatusType}}
	f.create(manifestWork{name: f.namespace, manifests: []object{account, deployment}, configs: []config{
		{ResourceIdentifier: identifierOf(account), FeedbackRules: wellKnown},
		config{ResourceIdentifier: identifierOf(deployment), FeedbackRules: wellKnown}.watched(),
	}})
	f.awaitWork(f.namespace,
		values(0, map[string]any{}), feedbackSynced(0, metav1.ConditionFalse, "StatusFeedbackSyncFailed"),
		values(1, map[string]any{"Replicas": int64(1)}), feedbackSynced(1, metav1.ConditionTrue, "StatusFeedbackSynced"))
}

func valueChanges(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	work := f.expectFeedback(f.namespace, map[string]any{"isHealthy": false}, healthOf(gadget), map[string]any{"isHealthy": false}, metav1.ConditionTrue)
	before := transition(f, work.Status.ResourceStatus.Manifests[0].Conditions, "StatusFeedbackSynced")
	f.awaitNextSecond(before)

	f.report(gadget, map[string]any{"isHealthy": true})
	work = f.awaitWork(f.namespace, values(0, map[string]any{"isHealthy": true}), feedbackSynced(0, metav1.ConditionTrue, ""))
	if now := transition(f, work.Status.ResourceStatus.Manifests[0].Conditions, "StatusFeedbackSynced"); !now.After(before.Time) {
		t.Errorf("transition %v, want one after %v", now, before)
	}
}

func valueDisappears(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": true}, healthOf(gadget), map[string]any{"isHealthy": true}, metav1.ConditionTrue)
	f.report(gadget, map[string]any{"isHealthy": nil})
	f.awaitWork(f.namespace, values(0, map[string]any{}), feedbackSynced(0, metav1.ConditionTrue, "StatusFeedbackSynced"))
}

func noRules(t *testing.T) {
	f := unpolled(t)
	f.create(manifestWork{name: f.namespace, manifests: []object{f.gadget("gadget", nil)}})
	f.awaitWork(f.namespace, values(0, map[string]any{}), feedbackSynced(0, metav1.ConditionTrue, "NoStatusFeedbackSynced"))
}

func firstConfigWins(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", map[string]any{"size": "small", "colour": "red"})
	f.create(manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{
		config{ResourceIdentifier: identifierOf(gadget)}.with(workv1.UpdateStrategyTypeServerSideApply), // no rules
		feedback(gadget, map[string]string{"size": ".spec.size"}),
		feedback(gadget, map[string]string{"colour": ".spec.colour"}),
	}})
	f.awaitWork(f.namespace, values(0, map[string]any{"size": "small"}))
}

func wildcardConfig(t *testing.T) {
	f := unpolled(t)
	first := f.gadget("one", map[string]any{"size": "small"})
	second := f.gadget("two", map[string]any{"size": "large"})
	other := f.configMap("other", "")
	c := feedback(first, map[string]string{"size": ".spec.size"})
	c.ResourceIdentifier.Name, c.ResourceIdentifier.Namespace = "*", "wild*config"
	f.create(manifestWork{name: f.namespace, manifests: []object{first, second, other}, configs: []config{c}})
	f.awaitWork(f.namespace,
		values(0, map[string]any{"size": "small"}),
		values(1, map[string]any{"size": "large"}),
		values(2, map[string]any{}), feedbackSynced(2, metav1.ConditionTrue, "NoStatusFeedbackSynced"))
}

func unmatchedConfig(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", map[string]any{"size": "small"})
	f.create(manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{
		healthOf(f.gadget("another", nil)),
		feedback(gadget, map[string]string{"size": ".spec.size"}),
	}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue), values(0, map[string]any{"size": "small"}))
}

func staleValueAfterUpdate(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	f.expectFeedback(f.namespace, map[string]any{"isHealthy": true}, healthOf(gadget), map[string]any{"isHealthy": true}, metav1.ConditionTrue)
	seen := f.workHistory(f.namespace)

	changed := f.gadget("gadget", map[string]any{"size": "large"})
	f.update(manifestWork{name: f.namespace, manifests: []object{changed}, configs: []config{healthOf(gadget).watched()}})
	awaitVersion(f, seen, "the new generation is Applied with the value of the old one",
		has(condition{kind: "Applied", status: metav1.ConditionTrue, generation: 2}),
		values(0, map[string]any{"isHealthy": true}))
}
