package integration_test

import "testing"

// Skipping the dispatch step changes only the order: the outputs are applied after the workflow.
func TestSkippedDispatchStillApplies(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("db", "r1", flow(`{type: "dispatch", if: "false"}`, ""), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	s.wantConfig("db-config", map[string]string{"text": "a", "event": "create"})
}
