package integration_test

import (
	"net/http"
	"testing"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestTrackerRecoveryWaitsForWatch(t *testing.T) {
	for name, status := range map[string]int{"unavailable": http.StatusServiceUnavailable, "forbidden": http.StatusForbidden} {
		t.Run(name, func(t *testing.T) {
			s := newSpokeWithAgent(t, agent.Options{})
			s.create(s.component("app", "r1", configDefinition(), `{"names":["a","b"]}`))
			s.awaitHealth("app", "r1", true)
			s.stopAgent()
			testkit.Must(s.t, s.client.Delete(t.Context(), s.tracker("app")))
			s.dispatch("app", "r2", `{"names":["a"]}`)
			s.calls().restore()
			s.calls().stubResponses(func(request *http.Request) int {
				if request.URL.Path == "/api/v1/configmaps" && request.URL.Query().Get("labelSelector") == corev1alpha1.ComponentUIDLabel {
					return status
				}
				return 0
			})
			s.startAgent()
			s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)

			s.calls().stubResponses(nil)
			s.awaitHealth("app", "r2", true)
			s.wantConfigMaps("app-a")
		})
	}
}

func TestTrackerRecoveryAfterStepWrite(t *testing.T) {
	for name, lose := range map[string]func(*spoke){
		"deleted": func(s *spoke) { testkit.Must(s.t, s.client.Delete(s.t.Context(), s.tracker("db"))) },
		"emptied": func(s *spoke) { testkit.Must(s.t, s.patchTracker("db", `{"spec":{"resources":null}}`)) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSpokeWithAgent(t, agent.Options{})
			def := flow(applyStep(s.step(applyStepTemplate), `"before-" + parameters.text`, "")+`, {type: "dispatch"}`, "")
			s.create(s.component("db", "r1", def, `{"text":"a"}`))
			s.awaitHealth("db", "r1", true)
			s.stopAgent()
			lose(s)
			s.dispatch("db", "r2", `{"text":"b"}`)
			s.restartAgent()
			s.awaitHealth("db", "r2", true)
			s.wantConfigMaps("before-b", "db-config")
		})
	}
}
