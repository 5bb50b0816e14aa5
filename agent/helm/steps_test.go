package helm_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/notify"
	"wheelwright.dev/wheelwright/agent/steps"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/definition"
)

// shippedSteps runs workflows with the agent's bundled step definitions and their actions.
type shippedSteps struct {
	t       *testing.T
	actions map[string]workflow.Action
}

func newShippedSteps(t *testing.T, s *spoke) *shippedSteps {
	t.Helper()
	result := &shippedSteps{t: t, actions: s.helm.Actions()}
	maps.Copy(result.actions, notify.New(s.pool, notify.Options{}).Actions())
	return result
}

func (s *shippedSteps) LoadStep(_ context.Context, name string) (definition.Definition, error) {
	if found, ok := steps.Find(name); ok {
		return found, nil
	}
	return definition.Definition{}, fmt.Errorf("there is no step %s", name)
}

// The built-in steps do nothing here.
func (s *shippedSteps) Dispatch(context.Context, map[string]any) (workflow.Progress, error) {
	return workflow.Progress{Done: true}, nil
}

func (s *shippedSteps) DispatchDelete(context.Context) (workflow.Progress, error) {
	return workflow.Progress{Done: true}, nil
}

func (s *shippedSteps) Healthy(context.Context, []string) (workflow.Progress, error) {
	return workflow.Progress{Done: true}, nil
}

func (s *shippedSteps) Apply(context.Context, string, []*unstructured.Unstructured) (workflow.Progress, error) {
	return workflow.Progress{Done: true}, nil
}

func (s *shippedSteps) Outputs(context.Context) (map[string]any, error) { return nil, nil }

// run advances a change until it has finished, with a new engine each time.
func (s *shippedSteps) run(target *spoke, change engine.Change) engine.Result {
	s.t.Helper()
	change.Component, change.Client, change.Config, change.Actions, change.Loader = target.component, spokeClient, target.config, s, s
	var result engine.Result
	testkit.Until(target.t, waitTimeout, change.ID+" ends", func() string {
		workflows, err := engine.New(engine.Options{Actions: s.actions})
		if err != nil {
			s.t.Fatal(err)
		}
		if result, err = workflows.Run(s.t.Context(), change); err != nil {
			s.t.Fatal(err)
		}
		change.Run = &result.Run
		if !result.Run.Finished() {
			encoded, _ := json.Marshal(result.Run)
			return string(encoded)
		}
		return ""
	})
	return result
}

// example returns the component definition in examples/helm-chart.
func example(t *testing.T) definition.Definition {
	t.Helper()
	def, err := definition.FromDirectory(os.DirFS("../../examples/helm-chart/definitions/component"), "helm-chart")
	if err != nil {
		t.Fatal(err)
	}
	return def
}

func (s *shippedSteps) wantSucceeded(result engine.Result, steps ...string) {
	s.t.Helper()
	var names []string
	for _, step := range result.Run.Steps {
		names = append(names, fmt.Sprintf("%s %s", step.Name, step.Phase))
		if step.Phase == workflow.StepFailed {
			s.t.Errorf("%s: %s", step.Name, step.Message)
		}
	}
	for i := range steps {
		steps[i] += " " + string(workflow.StepSucceeded)
	}
	if !slices.Equal(names, steps) {
		s.t.Fatalf("the steps are %q, want %q", names, steps)
	}
}

func TestExampleLifecycle(t *testing.T) {
	s, oci := newSpoke(t), newRegistry(t, "", "")
	chrt, err := loader.Load("../../examples/helm-chart/chart")
	if err != nil {
		t.Fatal(err)
	}
	oci.chart = "oci://" + oci.host + "/charts/hello"
	oci.push(t, chrt)
	s.withPlainHTTP(oci.host)
	steps := newShippedSteps(t, s)
	parameters := func(replicas int64) map[string]any {
		return map[string]any{"chart": oci.chart, "version": "1.0.0", "values": map[string]any{"replicas": replicas}}
	}
	change := engine.Change{ID: "create", Kind: workflow.Create, Definition: example(t), Context: workflow.Context{
		TargetParams: parameters(1), CurrentParams: parameters(1), TargetAPIVersion: "v1", CurrentAPIVersion: "v1",
	}}
	result := steps.run(s, change)
	steps.wantSucceeded(result, "helm-install", "set-workflow-state", "dispatch")
	if kinds, _ := json.Marshal(result.Workflow["resources"]); result.Workflow["releaseName"] != "db" ||
		!strings.Contains(string(kinds), `"kind":"Deployment"`) {
		t.Errorf("context.workflow is %v", result.Workflow)
	}

	change.ID, change.Kind, change.Context.ParamsChanged = "upgrade", workflow.Upgrade, true
	change.Context.TargetParams, change.Context.TargetAPIVersion, change.Context.Workflow = parameters(3), "v2", result.Workflow
	steps.wantSucceeded(steps.run(s, change), "helm-migrate-schema", "helm-upgrade", "set-workflow-state", "dispatch")
	deployment := &appsv1.Deployment{}
	if err := spokeClient.Get(t.Context(), client.ObjectKey{Namespace: s.component.Namespace, Name: "db"}, deployment); err != nil {
		t.Fatal(err)
	}
	if *deployment.Spec.Replicas != 3 {
		t.Errorf("the upgraded Deployment has %d replicas", *deployment.Spec.Replicas)
	}

	change.ID, change.Kind = "delete", workflow.Delete
	steps.wantSucceeded(steps.run(s, change), "helm-uninstall", "dispatch-delete", "notify")
	s.wantRecords("db")
}

func TestShippedStepsPassAllParameters(t *testing.T) {
	const properties = `chart: "none", repository: "https://example.invalid", version: "1.0.0", credentialsSecretRef: {name: "a"},
		caSecretRef: {name: "a"}, insecureSkipTLSVerify: true, release: "other", timeout: "1m"`
	const deploy = properties + `, values: {deep: {er: 1}}, wait: true, rollbackOnFailure: true, skipCRDs: true, disableHooks: true,
		maxHistory: 3, takeOver: true`
	s := newSpoke(t)
	for name, test := range map[string]struct{ properties, want string }{
		helm.Install:       {deploy, `credentialsSecretRef`},
		helm.Upgrade:       {deploy + ", install: true", `credentialsSecretRef`},
		helm.MigrateSchema: {properties + `, fromVersion: "v1", toVersion: "v2", fromParams: {}, toParams: {}`, "credentialsSecretRef"},
		helm.Uninstall:     {`release: "other", timeout: "1m", disableHooks: true, keepHistory: true, takeOver: true`, ""},
		notify.Name:        {`message: "x", urlSecretRef: {name: "a", key: "b"}, headers: {a: "b"}, body: {c: 1}`, "urlSecretRef"},
	} {
		t.Run(name, func(t *testing.T) {
			steps := newShippedSteps(t, s)
			source := fmt.Sprintf("workflow: create: [{type: %q, retries: 0, properties: {%s}}]", name, test.properties)
			result := steps.run(s, engine.Change{ID: name, Kind: workflow.Create, Definition: definition.Definition{
				Name: "x", Files: map[string]string{"workflow.cue": source},
			}})
			if step := result.Run.Steps[0]; !strings.Contains(step.Message, test.want) || strings.Contains(step.Message, "parameter") {
				t.Errorf("it ends with %s %q, want %q: all parameters are known, and there is no Secret",
					step.Phase, step.Message, test.want)
			}
		})
	}
}

func TestExampleChartInstalls(t *testing.T) {
	s := newSpoke(t)
	folder, err := filepath.Abs("../../examples/helm-chart")
	if err != nil {
		t.Fatal(err)
	}
	s.options.ChartDirectories = []string{folder}
	s.restart()
	returns := s.must(helm.Install, "create", map[string]any{"chart": "chart", "wait": true})
	if returns["notes"] != "db serves 1 copies of its page.\n" || len(returns["resources"].([]any)) != 3 {
		t.Errorf("got %v", returns)
	}
	s.must(helm.Uninstall, "delete", nil)
}
