package release_test

import (
	"maps"
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func TestMain(m *testing.M) {
	evaluate.ServeIfWorker()
	os.Exit(m.Run())
}

func prod() *changev1alpha1.Space {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop-prod", UID: "u1"}}
	space.Spec.Target = &corev1alpha1.ApplicationPlacement{
		ClusterSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"env": "prod"}},
		RolloutStrategy: &clusterv1alpha1.RolloutStrategy{Type: clusterv1alpha1.Progressive},
	}
	return space
}

const app = `apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {name: shop, namespace: elsewhere, uid: u2, resourceVersion: "7", generation: 3, finalizers: [a/b]}
spec:
  components:
  - {name: web, type: web, properties: {image: nginx}}
`

const definition = `apiVersion: core.wheelwright.dev/v1alpha1
kind: ComponentDefinition
metadata: {name: web}
spec:
  files:
    template.cue: |
      parameters: image: string
      outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: image: parameters.image}}]
`

const vald = `apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata: {name: search}
spec:
  infrastructure:
  - {role: hot, type: a, active: true, clusters: [{id: prod-eu, name: eu}], nodePools: {}}
`

func TestBuild(t *testing.T) {
	space := prod()
	space.Spec.TargetNamespace, space.Spec.ServiceAccountName = "shop", "deployer"
	built, err := release.Build(space, content.Files{
		"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: shop}\n", "app.yaml": app, "definition.yaml": definition, "vald.yaml": vald,
		"config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {a: b}\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: other, uid: u3}\n",
		"limit.yaml":  "apiVersion: example.com/v1\nkind: Limit\nmetadata: {name: bytes}\nspec: {most: 9007199254740993}\n",
		"local.yaml":  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: note, annotations: {config.kubernetes.io/local-config: \"true\"}}\n",
	}, []string{"prod-eu"})
	if err != nil {
		t.Fatal(err)
	}
	if len(built.Applications) != 2 || len(built.Valds) != 1 || built.Valds[0].Namespace != "shop" {
		t.Fatalf("got %+v", built)
	}
	for _, released := range built.Applications {
		if released.Namespace != "shop" || released.Spec.ServiceAccountName != "deployer" || released.Spec.Placement.ClusterSelector == nil ||
			released.Spec.Placement.RolloutStrategy == nil || released.Labels[changev1alpha1.SpaceUIDLabel] != "u1" || len(released.Spec.Definitions.Components) != 1 {
			t.Errorf("got %+v", released)
		}
		evaluator := evaluate.New(evaluate.Options{Size: 1})
		problems, err := application.Vet(t.Context(), released, fake.NewFakeClient(), evaluator)
		evaluator.Close()
		if err != nil || len(problems) > 0 {
			t.Errorf("the hub refuses Application %s: %v, %v", released.Name, problems, err)
		}
	}
	if manifests := built.Applications[1]; manifests.Name != "shop-prod-manifests" || strings.Count(string(manifests.Spec.Components[0].Properties.Raw), `"ConfigMap"`) != 2 {
		t.Errorf("got %s with %s", manifests.Name, manifests.Spec.Components[0].Properties.Raw)
	}
	if raw := string(built.Applications[1].Spec.Components[0].Properties.Raw); !strings.Contains(raw, `{"most":9007199254740993}`) {
		t.Errorf("large number lost precision: %s", raw)
	}
	encoded, err := built.Encode()
	if err != nil || len(encoded) != 3 || encoded[0].Object["status"] != nil {
		t.Fatalf("got %v, %v", encoded, err)
	}
	if metadata := encoded[0].Object["metadata"].(map[string]any); len(metadata) != 4 || strings.Contains(string(built.Applications[1].Spec.Components[0].Properties.Raw), "uid") {
		t.Errorf("server-set metadata was not removed: %v, %s", metadata, built.Applications[1].Spec.Components[0].Properties.Raw)
	}
}

func TestBuildRejectsUndeliverableObjects(t *testing.T) {
	valid := content.Files{"app.yaml": app, "definition.yaml": definition, "vald.yaml": vald}
	for name, tc := range map[string]struct{ file, from, to, want string }{
		"an unknown field":        {"app.yaml", "components:", "component:", "unknown field"},
		"another cluster":         {"app.yaml", "spec:", "spec:\n  placement: {clusters: [prod-us]}", "the target of Space shop-prod does not select prod-us"},
		"one of the clusters":     {"app.yaml", "spec:", "spec:\n  placement: {clusters: [prod-eu]}", ""},
		"a strategy":              {"app.yaml", "spec:", "spec:\n  placement: {rolloutStrategy: {type: All}}", ""},
		"a selector":              {"app.yaml", "spec:", "spec:\n  placement: {clusterSelector: {}}", "remove spec.placement"},
		"Vald on another cluster": {"vald.yaml", "id: prod-eu", "id: dev-eu", "does not select dev-eu"},
		"a workflow":              {"more.yaml", "", "apiVersion: confighub.com/v1\nkind: ChangeWorkflow\nmetadata: {name: a}\n", "must be in a Space without a target"},
		"a kind of the hub":       {"more.yaml", "", "apiVersion: change.wheelwright.dev/v1alpha1\nkind: Space\nmetadata: {name: a}\n", "more.yaml:1: Space.change.wheelwright.dev a: it is a kind of the hub"},
		"the same name":           {"more.yaml", "", strings.Replace(app, "elsewhere", "other", 1), "the object at app.yaml:1 has the same name, and both are released to namespace team"},
		"the same definition":     {"more.yaml", "", strings.Replace(definition, "name: web", "name: web, namespace: other", 1), "the object at definition.yaml:1 has the same name"},
		"a reserved name":         {"app.yaml", "name: shop,", "name: shop-prod-manifests,", "the generated Application for plain objects has the same name"},
		"a step":                  {"more.yaml", "", "apiVersion: core.wheelwright.dev/v1alpha1\nkind: WorkflowStepDefinition\nmetadata: {name: a}\n", "apply it to the hub"},
	} {
		t.Run(name, func(t *testing.T) {
			files := maps.Clone(valid)
			files[tc.file] = strings.Replace(files[tc.file], tc.from, tc.to, 1)
			_, err := release.Build(prod(), files, []string{"prod-eu"})
			if tc.want == "" && err != nil || tc.want != "" && (err == nil || !strings.Contains(err.Error(), tc.want)) {
				t.Errorf("got %v, want %q", err, tc.want)
			}
		})
	}
}

func TestWorkflowRunIsPlainObject(t *testing.T) {
	run := "apiVersion: core.wheelwright.dev/v1alpha1\nkind: WorkflowRun\nmetadata: {name: once}\nspec: {steps: [{type: suspend}]}\n"
	built, err := release.Build(prod(), content.Files{"run.yaml": run}, []string{"prod-eu"})
	if err != nil {
		t.Fatal(err)
	}
	if len(built.Applications) != 1 || built.Applications[0].Name != "shop-prod-manifests" {
		t.Errorf("got %+v, want the Application of the plain objects", built.Applications)
	}
}
