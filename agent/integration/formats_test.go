package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/definition"
)

// app delivers YAML documents as the Component app, either as manifests or in a chart.
type app struct {
	*spoke
	isChart    bool
	definition definition.Definition
	repository string
	revisions  int
}

// inBothFormats runs a test for manifests and for a chart, each with an agent of its own.
func inBothFormats(t *testing.T, test func(*testing.T, *app)) {
	t.Parallel()
	t.Run("manifests", func(t *testing.T) {
		test(t, &app{spoke: newSpokeWithAgent(t, agent.Options{}), definition: objectsDefinition()})
	})
	t.Run("chart", func(t *testing.T) {
		url := chartRepository(t, "testdata/objects", "1.0.0")
		chart, _ := builtin.Find(builtin.Component, "helm")
		s := newSpokeWithAgent(t, agent.Options{Helm: helm.Options{PlainHTTPHosts: []string{strings.TrimPrefix(url, "http://")}}})
		test(t, &app{spoke: s, isChart: true, definition: chart.Definition, repository: url})
	})
}

// deliver makes the documents the next revision.
func (a *app) deliver(documents ...string) {
	a.t.Helper()
	properties := objectsOf(a.t, documents...)
	if a.isChart {
		properties = fmt.Sprintf(`{"chart":"web","repository":%q,"version":"1.0.0","values":%s}`, a.repository, properties)
	}
	if a.revisions++; a.revisions == 1 {
		a.create(a.component("app", a.revision(), a.definition, properties))
		return
	}
	a.dispatch("app", a.revision(), properties)
}

func (a *app) revision() string { return fmt.Sprint("r", a.revisions) }

func (a *app) awaitHealthy() {
	a.t.Helper()
	a.awaitHealth("app", a.revision(), true)
}

// awaitCondition waits until a condition of the current generation contains text.
func (a *app) awaitCondition(conditionType, text string) {
	a.t.Helper()
	testkit.Until(a.t, waitTimeout, fmt.Sprintf("condition %s says %q", conditionType, text), func() string {
		component := a.get("app")
		for _, found := range component.Status.Conditions {
			if found.Type == conditionType && found.ObservedGeneration == component.Generation && strings.Contains(found.Message, text) {
				return ""
			}
		}
		return pretty(component.Status.Conditions)
	})
}

// awaitReconcile returns once the agent has reconciled the Component again. It acknowledges an unknown request, and does nothing about it.
func (a *app) awaitReconcile() {
	a.t.Helper()
	request := "probe/" + a.get("app").ResourceVersion
	a.requestWorkflow("app", request)
	testkit.Until(a.t, waitTimeout, "the request is acknowledged", func() string {
		if status := a.get("app").Status; status.WorkflowRequest != request {
			return pretty(status)
		}
		return ""
	})
}

func (a *app) awaitDeleted(apiVersion, kind, name string) {
	a.t.Helper()
	testkit.Until(a.t, waitTimeout, kind+" "+name+" is gone", func() string {
		if found := a.object(apiVersion, kind, name); found != nil {
			return pretty(found) + pretty(a.get("app").Status.Conditions)
		}
		return ""
	})
}

func settingsOf(name, value string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {value: %q}}`, name, value)
}
