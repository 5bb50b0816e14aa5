package integration_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const webProperties = `{"image":"nginx:1.27","config":{"greeting":"hello"}}`

func TestChangeOfContentCostsThreeWrites(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	s.awaitQuiet("web")
	s.calls().take()

	s.dispatch("web", "r2", `{"image":"nginx:1.27","config":{"greeting":"bye"}}`)
	s.awaitHealth("web", "r2", true)
	s.awaitQuiet("web")
	want := []string{
		"PUT /apis/core.wheelwright.dev/v1alpha1/resourcetrackers/" + s.ns + ".web",
		"PATCH /api/v1/namespaces/" + s.ns + "/configmaps/web-config",
		"PATCH /apis/core.wheelwright.dev/v1alpha1/namespaces/" + s.ns + "/components/web/status",
	}
	if diff := cmp.Diff(want, s.calls().take()); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
}

func TestRevisionWithoutChangeIsEchoed(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	s.awaitQuiet("web")
	s.calls().take()

	s.dispatch("web", "r2", webProperties)
	s.awaitHealth("web", "r2", true)
	s.awaitQuiet("web")
	want := []string{"PATCH /apis/core.wheelwright.dev/v1alpha1/namespaces/" + s.ns + "/components/web/status"}
	if diff := cmp.Diff(want, s.calls().take()); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
}

// A revision without a change forces the new agent to reconcile each Component. It must write only the status.
func TestRestartWritesNothing(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	names := []string{"web-0", "web-1", "web-2", "web-3", "web-4"}
	before := map[string]map[string]string{}
	for _, name := range names {
		s.create(s.component(name, "r1", webservice(t), webProperties))
	}
	for _, name := range names {
		s.awaitHealth(name, "r1", true)
		s.awaitQuiet(name)
		before[name] = s.versions(name)
	}
	s.calls().take()
	s.restartAgent()
	var want []string
	for _, name := range names {
		s.dispatch(name, "r2", webProperties)
		s.awaitHealth(name, "r2", true)
		s.awaitQuiet(name)
		want = append(want, "PATCH /apis/core.wheelwright.dev/v1alpha1/namespaces/"+s.ns+"/components/"+name+"/status")
	}
	if diff := cmp.Diff(want, s.calls().take()); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	for _, name := range names {
		after := s.versions(name)
		after["Component"] = before[name]["Component"]
		if diff := cmp.Diff(before[name], after); diff != "" {
			t.Errorf("resource versions before and after (-before +after):\n%s", diff)
		}
	}
}

func TestDriftIsCorrectedAfterRestart(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	s.stopAgent()
	s.patch("v1", "ConfigMap", "web-config", `{"data":{"greeting":"drifted"}}`)
	s.patch("v1", "Service", "web", `{"spec":{"selector":{"more":"drifted"}}}`)
	s.startAgent()
	testkit.Until(s.t, waitTimeout, "the drift is corrected", func() string {
		_, drifted, err := unstructured.NestedString(s.object("v1", "Service", "web").Object, "spec", "selector", "more")
		testkit.Must(s.t, err)
		return cmp.Diff(map[string]string{"greeting": "hello"}, s.configData("web-config")) + cmp.Diff(false, drifted)
	})
}

func TestForeignLabelsAreLeftAlone(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	s.awaitQuiet("web")
	s.calls().take()
	// A foreign label on an owned object triggers a reconcile, but is not drift.
	note := `{"metadata":{"labels":{"example.com/note":"hello"}}}`
	s.patch("v1", "Service", "web", note)
	s.patch("apps/v1", "Deployment", "web", note)
	s.awaitQuiet("web")
	for _, call := range s.calls().take() {
		// A Service has no generation, so any change costs one apply.
		if !strings.HasSuffix(call, "/services/web") {
			t.Errorf("unneeded call: %s", call)
		}
	}
	if got := s.object("v1", "Service", "web").GetLabels()["example.com/note"]; got != "hello" {
		t.Error("the foreign label was removed")
	}
}

// awaitQuiet waits until the Component and its objects are unchanged for twenty consecutive polls.
func (s *spoke) awaitQuiet(name string) {
	s.t.Helper()
	for last, same := "", 0; same < 20; {
		now := pretty(s.versions(name))
		if now == last {
			same++
		} else {
			last, same = now, 0
		}
	}
}

// versions returns the resource versions of a webservice Component, its objects and its tracker.
func (s *spoke) versions(name string) map[string]string {
	s.t.Helper()
	return map[string]string{
		"Component":  s.get(name).ResourceVersion,
		"tracker":    s.tracker(name).ResourceVersion,
		"ConfigMap":  versionOf(s.object("v1", "ConfigMap", name+"-config")),
		"Deployment": versionOf(s.object("apps/v1", "Deployment", name)),
		"Service":    versionOf(s.object("v1", "Service", name)),
	}
}

func versionOf(object *unstructured.Unstructured) string {
	if object == nil {
		return "absent"
	}
	return object.GetResourceVersion()
}
