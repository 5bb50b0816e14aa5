package application

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

const webSource = `parameters: image: string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: image: parameters.image}}]`

const labelSource = `appliesTo: ["web"]
parameters: team: string
patch: outputs: [{name: "config", metadata: labels: team: parameters.team}]`

func componentDefinition(name, source string) *corev1alpha1.ComponentDefinition {
	def := &corev1alpha1.ComponentDefinition{ObjectMeta: metav1.ObjectMeta{Name: name}}
	def.Spec.Files = map[string]string{"template.cue": source}
	return def
}

func traitDefinition(name, phase, source string) *corev1alpha1.TraitDefinition {
	def := &corev1alpha1.TraitDefinition{ObjectMeta: metav1.ObjectMeta{Name: name}}
	def.Spec.Phase = phase
	def.Spec.Files = map[string]string{"template.cue": source}
	return def
}

func applicationWith(typ string, traits ...corev1alpha1.ComponentTrait) *corev1alpha1.Application {
	return &corev1alpha1.Application{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "store", UID: "u1", Generation: 1},
		Spec: corev1alpha1.ApplicationSpec{Components: []corev1alpha1.ApplicationComponent{{
			Name: "front", Type: typ, Properties: &runtime.RawExtension{Raw: []byte(`{"image":"a"}`)}, Traits: traits,
		}}},
	}
}

func trait(typ, properties string) corev1alpha1.ComponentTrait {
	result := corev1alpha1.ComponentTrait{Type: typ}
	if properties != "" {
		result.Properties = &runtime.RawExtension{Raw: []byte(properties)}
	}
	return result
}

func TestMain(m *testing.M) {
	evaluate.ServeIfWorker()
	os.Exit(m.Run())
}

// hubWith is a Reconciler over a hub that has these objects.
func hubWith(t testing.TB, objects ...client.Object) *Reconciler {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		corev1.AddToScheme, corev1alpha1.AddToScheme, appsv1.AddToScheme, clusterv1.Install, clusterv1beta1.Install, clusterv1beta2.Install,
	} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	hubClient := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithStatusSubresource(&corev1alpha1.Application{}).
		WithIndex(&corev1alpha1.Application{}, spaceIndex, spaceUID).Build()
	evaluator := evaluate.New(evaluate.Options{Size: 1})
	t.Cleanup(evaluator.Close)
	return &Reconciler{hubClient: hubClient, hubReader: hubClient, checker: evaluator}
}

// The hub rejects invalid traits before anything is dispatched.
func TestTraitsAreChecked(t *testing.T) {
	hub := hubWith(t, componentDefinition("web", webSource), componentDefinition("other", webSource),
		traitDefinition("label", "", labelSource), traitDefinition("broken", "", "outputs: ["),
		traitDefinition("image", "pre", "patch: properties: image: \"b\""), traitDefinition("v1", "pre", "patch: {}"))
	for name, tc := range map[string]struct {
		app  *corev1alpha1.Application
		want string
	}{
		"valid":                    {applicationWith("web", trait("label", `{"team":"a"}`), trait("label", `{"team":"a"}`)), ""},
		"unknown":                  {applicationWith("web", trait("lable", "")), `component "front": traits[0]: TraitDefinition lable does not exist on the hub; existing ones are "broken", "image", "label"`},
		"broken":                   {applicationWith("web", trait("broken", "")), `TraitDefinition broken is broken: broken/template.cue:1:`},
		"wrong properties":         {applicationWith("web", trait("label", `{"taem":"a"}`)), `traits[0] label: missing required parameter "team" (string)`},
		"another type":             {applicationWith("other", trait("label", `{"team":"a"}`)), `component "front": traits[0] label does not apply to components of type other: it supports web`},
		"phase in KubeVela format": {applicationWith("web", trait("v1", "")), `TraitDefinition v1 is broken: v1: the definition is in KubeVela's format`},
		"pre":                      {applicationWith("web", trait("image", "")), ""},
	} {
		t.Run(name, func(t *testing.T) {
			found, problems, err := hub.reader().loadDefinitions(t.Context(), tc.app, locks{})
			if err != nil {
				t.Fatal(err)
			}
			if len(problems) == 0 {
				if problems, err = variants.CheckComponents(t.Context(), tc.app, found, hub.checker); err != nil {
					t.Fatal(err)
				}
			}
			got := ""
			if len(problems) > 0 {
				got = variants.Summarize(problems).Message
			}
			if tc.want == "" && got != "" || !strings.Contains(got, tc.want) {
				t.Errorf("got %q, want %q in it", got, tc.want)
			}
		})
	}
}

// A non-terminating definition fails only its own Application, and does not block other checks.
func TestRunawayDefinitionIsRefused(t *testing.T) {
	const endless = `import "list"
let many = list.Range(0, 2000, 1)
parameters: {image?: string, size: *len([for a in many for b in many for c in many if a+b+c < 0 {a}]) | int}
outputs: []`
	hub := hubWith(t, componentDefinition("endless", endless), componentDefinition("web", webSource))
	evaluator := evaluate.New(evaluate.Options{Size: 1, Deadline: time.Second, SlowAfter: 100 * time.Millisecond})
	t.Cleanup(evaluator.Close)
	for typ, want := range map[string]string{"endless": condition.ReasonEvaluationExceeded, "web": ""} {
		app := applicationWith(typ)
		found, problems, err := hub.reader().loadDefinitions(t.Context(), app, locksOf(app.Status))
		if err != nil || len(problems) > 0 {
			t.Fatal(problems, err)
		}
		problems, err = variants.CheckComponents(t.Context(), app, found, evaluator)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if len(problems) > 0 {
			got = problems[0].Reason
		}
		if got != want {
			t.Errorf("%s: got %v, want reason %q", typ, problems, want)
		}
	}
}

// The hub cannot know a directive's value, but still validates everything else.
func TestDirectivesAreNotChecked(t *testing.T) {
	hub := hubWith(t, componentDefinition("web", webSource), traitDefinition("label", "", labelSource))
	for name, tc := range map[string]struct{ properties, want string }{
		"open":         {`{"image":{"fromSource":"settings.image"}}`, ""},
		"and unknown":  {`{"image":{"fromSource":"settings.image"},"imgae":"x"}`, `unknown parameter "imgae"`},
		"and missing":  {`{"port":{"fromParameter":"port"}}`, `missing required parameter "image"`},
		"no directive": {`{"image":{"fromSource":"settings"}}`, `fromSource "settings" has no path`},
	} {
		t.Run(name, func(t *testing.T) {
			app := applicationWith("web", trait("label", `{"team":{"fromDependency":"db.team"}}`))
			app.Spec.Components[0].Properties.Raw = []byte(tc.properties)
			found, _, err := hub.reader().loadDefinitions(t.Context(), app, locksOf(app.Status))
			if err != nil {
				t.Fatal(err)
			}
			problems, err := variants.CheckComponents(t.Context(), app, found, hub.checker)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			if len(problems) > 0 {
				got = variants.Summarize(problems).Message
			}
			if tc.want == "" && got != "" || !strings.Contains(got, tc.want) {
				t.Errorf("got %q, want %q in it", got, tc.want)
			}
		})
	}
}

// Parameters are substituted before validation and dispatch.
func TestParametersAreResolved(t *testing.T) {
	app := applicationWith("web", trait("label", `{"team":{"fromParameter":"team"}}`))
	app.Spec.Parameters = &runtime.RawExtension{Raw: []byte(`{"team":"a","image":"b"}`)}
	app.Spec.Components[0].Properties.Raw = []byte(`{"image":{"fromParameter":"image"},"other":{"fromSource":"x.y"}}`)
	resolved, problems := variants.WithParameters(app)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	component := resolved.Spec.Components[0]
	if got := string(component.Properties.Raw) + string(component.Traits[0].Properties.Raw); got != `{"image":"b","other":{"fromSource":"x.y"}}{"team":"a"}` {
		t.Errorf("got %s", got)
	}
	app.Spec.Parameters = nil
	_, problems = variants.WithParameters(app)
	if len(problems) != 2 || !strings.Contains(problems[0].Message, `component "front": property "image" takes its value fromParameter: image: there is no parameter "image"`) {
		t.Errorf("got %v", problems)
	}
}

// Definitions of nested components are loaded, validated, locked and delivered at any depth.
func TestNestedDefinitionsAreDelivered(t *testing.T) {
	const stack = `parameters: {image?: string}
outputs: [{name: "inner", type: "component", value: {type: "inner", traits: [{type: "label", properties: team: "a"}]}}]`
	const inner = `outputs: [{name: "web", type: "component", value: {type: "web", properties: image: "b"}}]`
	hub := hubWith(t, componentDefinition("stack", stack), componentDefinition("inner", inner), componentDefinition("web", webSource),
		traitDefinition("label", "", strings.Replace(labelSource, `appliesTo: ["web"]`, "", 1)),
		componentDefinition("lost", strings.Replace(stack, `type: "inner"`, `type: "inn"`, 1)),
		componentDefinition("sick", strings.Replace(stack, `type: "inner"`, `type: "broken"`, 1)), componentDefinition("broken", "outputs: ["))
	app := applicationWith("stack")
	found, problems, err := hub.reader().loadDefinitions(t.Context(), app, locksOf(app.Status))
	if err != nil || len(problems) > 0 {
		t.Fatal(problems, err)
	}
	if problems, err := variants.CheckComponents(t.Context(), app, found, hub.checker); err != nil || len(problems) > 0 {
		t.Fatal(problems, err)
	}
	locked, err := hub.lockDefinitions(t.Context(), app, found)
	if err != nil || len(locked.components) != 3 || len(locked.traits) != 1 || findLock(locked.components, "stack") == nil {
		t.Errorf("got locks %+v, %v", locked, err)
	}
	snapshot := found[app.Spec.Components[0].Name].Snapshot(app.Spec.Components[0])
	var types []string
	for _, nested := range snapshot.Components {
		types = append(types, nested.Type)
	}
	if !slices.Equal(types, []string{"inner", "web"}) || len(snapshot.Traits) != 1 || snapshot.Traits[0].Type != "label" {
		t.Errorf("%v and %d traits are sent along", types, len(snapshot.Traits))
	}
	for typ, want := range map[string]string{
		"lost": `component "front": definition lost creates components of type inn: ComponentDefinition inn does not exist on the hub`,
		"sick": "ComponentDefinition broken is broken: broken/template.cue:1:",
	} {
		found, problems, err := hub.reader().loadDefinitions(t.Context(), applicationWith(typ), locks{})
		if err == nil && len(problems) == 0 {
			problems, err = variants.CheckComponents(t.Context(), applicationWith(typ), found, hub.checker)
		}
		if err != nil || len(problems) != 1 || !strings.Contains(problems[0].Message, want) {
			t.Errorf("%s: got %v, %v, want %s", typ, problems, err, want)
		}
	}
}

// A Component's content must stay stable: without traits, it has no trait fields.
func TestComponentWithoutTraitsIsUnchanged(t *testing.T) {
	app := applicationWith("web")
	hub := hubWith(t, componentDefinition("web", webSource))
	found, _, err := hub.reader().loadDefinitions(t.Context(), app, locksOf(app.Status))
	if err != nil {
		t.Fatal(err)
	}
	built, err := variants.BuildComponent(app, app.Spec.Components[0], found[app.Spec.Components[0].Name].Snapshot(app.Spec.Components[0]))
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := json.Marshal(built.Object)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(encoded), "traits") || strings.Contains(string(encoded), "phase") {
		t.Errorf("got %s", encoded)
	}
}
