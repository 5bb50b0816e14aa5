package release_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func annotated(name, annotation string) string {
	return fmt.Sprintf("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, annotations: {%s}}\n", name, annotation)
}

func hookJob(hook string) string {
	return "---\napiVersion: batch/v1\nkind: Job\nmetadata: {generateName: job-, annotations: {argocd.argoproj.io/hook: " + hook + "}}\n" +
		"spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: tools}]}}}\n"
}

func waves() content.Files {
	return content.Files{"waves.yaml": annotated("late", `argocd.argoproj.io/sync-wave: "1"`) + annotated("kept", "helm.sh/resource-policy: keep") +
		annotated("early", `argocd.argoproj.io/sync-wave: "-1"`)}
}

func withHooks(more content.Files) content.Files {
	files := waves()
	files["hooks.yaml"] = hookJob("PreSync") + hookJob("PostSync")
	maps.Copy(files, more)
	return files
}

func packagedChart() content.Files {
	return content.Files{
		"chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"app.yaml":         "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: chart}\nspec: {components: [{name: c, type: helm, properties: {chart: ./chart}}]}\n",
	}
}

// layout describes Applications as NAME<DEPENDENCY,...>[COMPONENT<DEPENDENCY,...> ...].
func layout(built *release.Objects) string {
	var apps []string
	for _, app := range built.Applications {
		var dependencies, components []string
		for _, entry := range app.Spec.DependsOn {
			dependencies = append(dependencies, entry.Name)
		}
		for _, component := range app.Spec.Components {
			components = append(components, fmt.Sprintf("%s<%d>", component.Name, len(component.DependsOn)))
		}
		apps = append(apps, fmt.Sprintf("%s<%s>%v", app.Name, strings.Join(dependencies, ","), components))
	}
	return strings.ReplaceAll(strings.Join(apps, " "), "shop-prod-", "")
}

func TestWavesAndHooksBecomeComponentsInOrder(t *testing.T) {
	chartAndObject := packagedChart()
	chartAndObject["issuer.yaml"] = annotated("issuer", "")
	for name, test := range map[string]struct {
		files content.Files
		want  string
	}{
		"plain objects only":    {withHooks(nil), "manifests<>[presync<0> wave-1<1> objects<2> wave1<3> postsync<4>]"},
		"objects after a chart": {chartAndObject, "chart<>[c<0>] manifests<chart>[objects<0>]"},
		"around a chart": {
			withHooks(packagedChart()),
			"chart<before>[c<0>] before<>[presync<0> wave-1<1>] manifests<before,chart>[objects<0>] after<before,chart,manifests>[wave1<0> postsync<1>]",
		},
		"wave 0 beside other types": {
			withHooks(content.Files{"app.yaml": app, "definition.yaml": definition}),
			"shop<before>[web<0>] before<>[presync<0> wave-1<1>] manifests<before>[objects<0>] after<before,shop,manifests>[wave1<0> postsync<1>]",
		},
	} {
		built, err := release.Build(prod(), test.files, nil)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := layout(built); got != test.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, test.want)
		}
	}
}

func TestHooksWithOverridesAndLongName(t *testing.T) {
	space, files := prod(), withHooks(nil)
	files["hooks.yaml"] = strings.Replace(files["hooks.yaml"], "generateName: job-", "name: migrate", 1)
	space.Name, space.Spec.Overrides = strings.Repeat("a", 45), &[]corev1alpha1.Override{{Objects: []corev1alpha1.ObjectOverride{{Kind: "Job", Name: "migrate", Disabled: new(true)}}}}
	built, err := release.Build(space, files, nil)
	testkit.Must(t, err)
	evaluator := evaluate.New(evaluate.Options{Size: 1})
	t.Cleanup(evaluator.Close)
	wrapper := built.Applications[0]
	if problems, err := application.Vet(t.Context(), wrapper, fake.NewFakeClient(), evaluator); err != nil || len(problems) > 0 {
		t.Errorf("the hub refuses it: %v %v", problems, err)
	}
	for _, component := range wrapper.Spec.Components {
		if name := application.ComponentName(wrapper, component.Name); len(name) > 63 {
			t.Errorf("the name %s is too long", name)
		}
	}
}

func TestHooksRerunOnlyOnContentChange(t *testing.T) {
	hooks := func(files content.Files, account string) string {
		space := prod()
		space.Spec.ServiceAccountName = account
		built, err := release.Build(space, withHooks(files), nil)
		testkit.Must(t, err)
		at := slices.IndexFunc(built.Applications, func(app *corev1alpha1.Application) bool { return app.Name == "shop-prod-before" })
		return string(built.Applications[at].Spec.Components[0].Properties.Raw)
	}
	with := func(name, text string) content.Files {
		files := packagedChart()
		files[name] = text
		return files
	}
	first := hooks(packagedChart(), "")
	if hooks(with("README.md", "text"), "deployer") != first {
		t.Error("a file that is not delivered, or a setting of the Space, changes the hook")
	}
	if hooks(with("more.yaml", annotated("more", "")), "") == first || hooks(with("chart/values.yaml", "a: b\n"), "") == first {
		t.Error("the Job of the previous revision would satisfy the hook")
	}
}

func TestUnorderedRevisionKeepsLayout(t *testing.T) {
	files := waves()
	maps.Copy(files, packagedChart())
	files["hook.yaml"] = strings.Replace(hookJob("PostDelete"), "generateName: job-", "name: drop", 1)
	built, err := release.Of(t.Context(), prod(), contentstore.Contents{Files: files, Unordered: true}, nil)
	testkit.Must(t, err)
	properties := string(built.Applications[1].Spec.Components[0].Properties.Raw)
	if got := layout(built); got != "chart<>[c<0>] manifests<>[objects<0>]" || strings.Contains(properties, corev1alpha1.GCStrategyAnnotation) {
		t.Errorf("got %s, with %s", got, properties)
	}
	if _, err := release.Build(prod(), files, nil); err == nil || !strings.Contains(err.Error(), "Job.batch drop: the annotation argocd.argoproj.io/hook: PostDelete") {
		t.Errorf("as a new revision: got %v", err)
	}
	built, err = release.Build(prod(), waves(), nil)
	testkit.Must(t, err)
	if properties := string(built.Applications[0].Spec.Components[1].Properties.Raw); !strings.Contains(properties, corev1alpha1.GCStrategyAnnotation+`":"retain`) {
		t.Errorf("an older agent would delete the kept object: %s", properties)
	}
}

func TestSpaceDependenciesAndSecretCopies(t *testing.T) {
	space := prod()
	space.Spec.TargetNamespace, space.Spec.DependsOn = "shop", &[]corev1alpha1.ApplicationDependency{{Name: "operator"}}
	space.Spec.Secrets = &[]corev1alpha1.SecretReference{{Name: "pull", Namespaces: &[]string{"jobs"}}}
	build := func(field string) (*release.Objects, error) {
		return release.Build(space, content.Files{"app.yaml": app + "  " + field + "\n", "definition.yaml": definition}, nil)
	}
	built, err := build("dependsOn: [{name: db, namespace: data, blocksRemoval: false}]\n  secrets: [{name: pull}]")
	testkit.Must(t, err)
	spec := built.Applications[0].Spec
	if len(spec.DependsOn) != 2 || spec.DependsOn[1] != (corev1alpha1.ApplicationDependency{Kind: "Space", Namespace: "team", Name: "operator"}) || spec.Secrets[0].Namespaces == nil {
		t.Errorf("the Application has %+v and %+v", spec.DependsOn, spec.Secrets)
	}
	for field, want := range map[string]string{
		"dependsOn: [{name: db, namespace: data}]":     "move the entry to spec.dependsOn of the Space",
		"dependsOn: [{name: shop}]":                    "depend on each other, shop -> shop",
		"secrets: [{name: pull, namespaces: [other]}]": "copies Secret pull to namespace other",
	} {
		if _, err := build(field); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", field, err)
		}
	}
	if _, err := release.Build(space, content.Files{"vald.yaml": vald}, []string{"prod-eu"}); err == nil || !strings.Contains(err.Error(), "cannot wait") {
		t.Errorf("Vald with dependencies: got %v", err)
	}
}

func TestSuffixRenamesSiblingDependencies(t *testing.T) {
	space := prod()
	space.Annotations = map[string]string{release.SuffixAnnotation: "-prod"}
	files := packagedChart()
	files["shop.yaml"], files["definition.yaml"] = app+"  dependsOn: [{name: chart}, {name: other}]\n", definition
	built, err := release.Build(space, files, nil)
	testkit.Must(t, err)
	if got := layout(built); got != "chart-prod<>[c<0>] shop-prod<chart-prod,other>[web<0>]" {
		t.Errorf("got %s", got)
	}
}

func TestSuffixIsAppendedToDependenciesOnce(t *testing.T) {
	space := prod()
	space.Annotations = map[string]string{release.SuffixAnnotation: "-prod"}
	built, err := release.Build(space, content.Files{
		"definition.yaml": definition,
		"a.yaml":          strings.Replace(app, "name: shop", "name: db", 1),
		"b.yaml":          strings.Replace(app, "name: shop", "name: db-prod", 1),
		"c.yaml":          app + "  dependsOn: [{name: db}]\n",
	}, nil)
	testkit.Must(t, err)
	if got := layout(built); got != "db-prod<>[web<0>] db-prod-prod<>[web<0>] shop-prod<db-prod>[web<0>]" {
		t.Errorf("got %s", got)
	}
}
