package preview_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dashboard"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/preview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// defined returns a spec with one component and its inline definition.
func defined(source, properties string) string {
	return fmt.Sprintf("components: [{name: own, type: own, properties: %s}], definitions: {components: [{name: own, files: {template.cue: %q}}]}", properties, source)
}

const (
	valueDefinition = `parameters: value: string
outputs: [{name: "a", value: {apiVersion: "v1", kind: "ConfigMap", data: value: parameters.value}}]
`
	retained = "{apiVersion: v1, kind: ConfigMap, metadata: {name: kept, annotations: {" + corev1alpha1.GCStrategyAnnotation + ": retain}}}"
)

func TestApplicationEdits(t *testing.T) {
	a1, a2, b := config("a", "one"), config("a", "two"), config("b", "one")
	for name, tc := range map[string]struct {
		before, after string
		want          []string
	}{
		"no change": {objects(a1), objects(a1), []string{"3 clusters (dev, prod-1, prod-2): no changes"}},
		"deletions come first": {objects(a1, b), objects(a2, config("c", "new")), []string{
			"Deletions:", "ConfigMap simulation/b", "# delete ConfigMap", "# change ConfigMap simulation/a", "-  value: one\n+  value: two", "# create",
			"3 clusters (dev, prod-1, prod-2): 1 to delete, 1 to change, 1 to create",
		}},
		"a narrower selector": {objects(a1), objects(a1) + ", placement: {clusterSelector: {matchLabels: {env: dev}}}", []string{
			"Clusters that leave:\n  2 clusters (prod-1, prod-2)", "Deletions:", "1 cluster (dev): no changes",
		}},
		"an empty selection keeps everything": {objects(a1), objects(a2) + ", placement: {clusterSelector: {matchLabels: {env: typo}}}", []string{
			"existing deliveries are kept", "!delete", "!# change",
		}},
		"overrides": {
			defined(valueDefinition, "{value: one}"),
			defined(valueDefinition, "{value: two}") + ", overrides: [{clusters: [prod-2], components: [{name: own, properties: {value: three}}]}]",
			[]string{"=== 2 clusters (dev, prod-1)", "+  value: two", "=== 1 cluster (prod-2)", "+  value: three"},
		},
		"values of clusters": {defined(valueDefinition, "{value: dev}"), defined(valueDefinition, "{value: {fromCluster: {label: env}}}"), []string{
			"=== 2 clusters (prod-1, prod-2)", "+  value: prod", "1 cluster (dev): no changes",
		}},
		"a missing label": {defined(valueDefinition, "{value: dev}"), defined(valueDefinition, "{value: {fromCluster: {label: zone}}}"), []string{
			"Waiting:", "zone", "!delete",
		}},
		"context.cluster": {
			defined(valueDefinition, "{value: dev}"), defined(strings.Replace(valueDefinition, "parameters.value", "context.cluster", 1), "{value: dev}"),
			[]string{"+  value: prod-1", "+  value: prod-2", "1 cluster (dev): no changes"},
		},
		"an object moves to another component": {objects(a1), strings.Replace(objects(a1), "name: all", "name: other", 1), []string{"no changes", "!delete"}},
		"retained objects": {objects(a1, retained, "{apiVersion: v1, kind: Namespace, metadata: {name: data}}"), objects(a1), []string{
			"# retain ConfigMap simulation/kept", "# retain Namespace data", "!Deletions",
		}},
		"ignored fields": {objects(a1), strings.Replace(objects(a2), "name: all", "name: all, ignoreFields: [{paths: [/data/value]}]", 1), []string{
			"# change Component simulation/shop-all", "+  ignoreFields", "!value: two",
		}},
		"values from the spoke": {
			defined(valueDefinition, "{value: {fromSource: a.key}}"), defined(valueDefinition, "{value: {fromSource: b.key}}"),
			[]string{"the cluster resolves properties.value", "# unknown ConfigMap simulation/shop-own; the cluster determines data.value", "!no changes"},
		},
		"Secrets from the hub": {objects(a1) + ", secrets: [{name: old}]", objects(a1) + ", secrets: [{name: new}]", []string{
			"Deletions:", "Secret simulation/old (from the hub", "# create Secret simulation/new",
		}},
		"workflow steps": {
			defined(valueDefinition, "{value: one}"),
			defined(valueDefinition+`workflow: create: [if context.event == "upgrade" {{name: "migrate", type: "run-job"}}, if context.event == "create" {{name: "seed", type: "run-job"}}, {type: "custom"}]`, "{value: one}"),
			[]string{"Workflow steps:", "upgrade of component shop-own runs migrate (run-job)", "step custom (custom) may change objects", "!seed"},
		},
		"a deletion workflow": {defined(valueDefinition+`workflow: delete: [{name: "backup", type: "run-job"}]`, "{value: one}"), objects(a1), []string{
			"Deletions:", "delete of component shop-own runs backup",
		}},
		"nested components": {objects(a1), defined(`parameters: {}
outputs: [{name: "child", type: "component", value: {type: "kubernetes-objects", properties: objects: [{apiVersion: "v1", kind: "ConfigMap", metadata: name: "a", data: value: "two"}]}}]`, "{}"),
			[]string{"# change ConfigMap simulation/a", "+  value: two", "# create Component"},
		},
		"a retirement": {objects(a1), objects(a1) + ", retirement: {}", []string{"Clusters that leave:\n  3 clusters", "Deletions:", "ConfigMap simulation/a"}},
		"readers of a changed value": {readers(a1), readers(a2), []string{
			"Unknown:", "component shop-first: it reads values that may change", "component shop-second: it reads", "!shop-other",
		}},
		"readers of an unchanged value": {readers(a1), readers(a1), []string{"no changes"}},
		"a refused spec":                {objects(a1), defined(valueDefinition, "{valeu: one}"), []string{"Errors:", "valeu", "!delete"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			h.deliverSpec(tc.before)
			report := h.diff(shop(tc.after))
			h.want(report, tc.want...)
			if fails := tc.want[0] == "Errors:"; report.Fails() != fails {
				t.Errorf("Fails() is %v", report.Fails())
			}
			if same := strings.HasSuffix(tc.want[0], "no changes"); report.Differs() == same {
				t.Errorf("Differs() is %v", report.Differs())
			}
		})
	}
}

// readers is a spec with a ConfigMap, and with components that read ConfigMap a directly, indirectly and not at all.
func readers(source string) string {
	reader := func(name, directive string) string {
		return fmt.Sprintf("{name: %s, type: kubernetes-objects, properties: {objects: [%s]}}, ", name, config(name, directive))
	}
	return strings.Replace(objects(source), "[", "["+reader("second", "{fromDependency: first.value}")+reader("first", "{fromSource: a.value}")+
		reader("other", "{fromSource: b.value}"), 1)
}

func TestUncomparedInputsAreUnknown(t *testing.T) {
	h, spec := newHub(t), objects(config("a", "one"))
	h.deliverSpec(spec)
	for kind, unknown := range map[string]bool{
		"v1, kind: Secret": true, "change.wheelwright.dev/v1alpha1, kind: Space": true, "cluster.open-cluster-management.io/v1beta1, kind: Placement": true,
		"v1, kind: ServiceAccount": false,
	} {
		report := h.diff(shop(spec) + "---\n{apiVersion: " + kind + ", metadata: {name: other}}")
		if h.want(report, "other is not compared"); report.Differs() != unknown {
			t.Errorf("%s: Differs() is %v", kind, report.Differs())
		}
	}
}

func TestNewNamespaceAndBinding(t *testing.T) {
	h := newHub(t)
	h.want(h.diff(`apiVersion: v1
kind: Namespace
metadata: {name: new}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {name: default, namespace: new}
spec: {clusterSet: default}
`+strings.Replace(shop(objects(config("a", "one"))), "{name: shop}", "{name: shop, namespace: new}", 1)),
		"the API server has not validated", "=== 3 clusters", "# create ConfigMap new/a")
}

func TestUnavailableClusterIsUnknown(t *testing.T) {
	h, cluster := newHub(t), &clusterv1.ManagedCluster{}
	h.deliverSpec(objects(config("a", "one")))
	testkit.Must(h, h.Get(t.Context(), client.ObjectKey{Name: "dev"}, cluster))
	cluster.Status.Conditions = nil
	testkit.Must(h, h.Update(t.Context(), cluster))
	h.want(h.diff(shop(objects(config("a", "one")))), "1 cluster (dev): unavailable, so its state is unknown\n", "2 clusters (prod-1, prod-2): no changes")
}

func TestOutputMasksSecretValues(t *testing.T) {
	secrets := func(value string) string {
		secret := fmt.Sprintf("{apiVersion: v1, kind: Secret, metadata: {name: db, annotations: {kubectl.kubernetes.io/last-applied-configuration: %s}}, "+
			"stringData: {password: %[1]s, same: hunter0}, data: {key: %s}}", value, base64.StdEncoding.EncodeToString([]byte(value)))
		return objects(secret, "{apiVersion: example.com/v1, kind: Wrapper, metadata: {name: outer}, spec: {manifests: ["+secret+"]}}")
	}
	private := "components: [{name: all, type: helm, properties: {chart: oci://example.com/private, version: 9.0.0, values: {password: hunter3}}}]"
	for after, want := range map[string]string{
		secrets("hunter2"): "-  password: '*** (before)'\n+  password: '*** (after)'\n   same: '***'", objects(config("a", "b")): "# delete Secret", private: "401 Unauthorized",
	} {
		h := newHub(t)
		h.deliverSpec(secrets("hunter1"))
		report := h.diff(shop(after))
		h.want(report, want)
		encoded, err := json.Marshal(report)
		testkit.Must(h, err)
		if all := string(encoded) + report.Text() + report.Markdown(); strings.Contains(all, "hunter") || strings.Contains(all, "aHVudGVy") {
			t.Errorf("a value is shown: %s", all)
		}
	}
}

func chart(version, value string) content.Files {
	template := func(name, value string) string {
		return fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  value: %s\n", name, value)
	}
	return content.Files{
		"chart/Chart.yaml":             "apiVersion: v2\nname: sample\nversion: " + version,
		"chart/crds/crd.yaml":          "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: " + value + ".example.com}",
		"chart/templates/plain.yaml":   template("plain", value),
		"chart/templates/same.yaml":    template("same", `"{{ .Capabilities.KubeVersion.Major }} {{ .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}"`),
		"chart/templates/random.yaml":  template("random", "x{{ randAlphaNum 20 }}"),
		"chart/templates/year.yaml":    template("year", `x{{ now | date "2006" }}`),
		"chart/templates/lookup.yaml":  template("lookup", `x{{ len (lookup "v1" "Secret" "a" "b") }}`),
		"chart/templates/include.yaml": template("include", `x{{ include (print .Template.BasePath "/lookup.yaml") . | sha256sum }}`),
		"chart/templates/monitor.yaml": `{{ if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1" }}` + template("monitor", "x") + "{{ end }}",
		"chart/templates/hook.yaml":    "apiVersion: batch/v1\nkind: Job\nmetadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}",
	}
}

var chartUpgrade = []string{
	"runs Job migrate (Helm hook pre-upgrade)", "template sample/templates/lookup.yaml uses lookup", "# retain CustomResourceDefinition one.example.com",
	"# change ConfigMap simulation/plain\n", "-  value: one\n+  value: two", "# create CustomResourceDefinition two.example.com",
	"# unknown ConfigMap simulation/include; the cluster determines fields that depend on lookup", "# unknown ConfigMap simulation/lookup",
	"# unknown ConfigMap simulation/monitor; the cluster determines whether it exists",
	"# unknown ConfigMap simulation/random; the cluster determines data.value\n", "# unknown ConfigMap simulation/year", "!simulation/same", "!Deletions",
}

func TestRemoteChart(t *testing.T) {
	remote["1.0.0"], remote["2.0.0"] = chart("1.0.0", "one"), chart("2.0.0", "two")
	spec := func(version string) string {
		return "components: [{name: chart, type: helm, properties: {chart: sample, repository: 'https://example.com', version: " + version + "}}]"
	}
	h := newHub(t)
	h.deliverSpec(spec("1.0.0"))
	h.want(h.diff(shop(spec("2.0.0"))), chartUpgrade...)
	h.want(h.diff(shop(spec("1.0.0"))), "no changes") // Helm does not run, so random values are unchanged
	h.want(h.diff(shop(objects(config("a", "b")))), "Deletions:", "ConfigMap simulation/plain", "runs helm-uninstall")

	remote["1.x"] = remote["1.0.0"]
	floating := newHub(t)
	own := valueDefinition + `workflow: create: [{type: "helm-upgrade", properties: {chart: "sample", repository: "https://example.com", version: "1.x", values: a: parameters.value}}]`
	floating.deliverSpec(defined(own, "{value: one}"))
	floating.want(floating.diff(shop(defined(own, "{value: two}"))), "Unknown:", "chart sample has no exact version")

	offline := preview.New(preview.Options{})
	defer offline.Close()
	report, err := offline.Objects(t.Context(), h.readOnly, namespace, h.decode(shop(spec("2.0.0"))))
	testkit.Must(h, err)
	h.want(report, "its objects are unknown: the clusters download chart sample", "+    version: '*** (after)'", "!delete")
}

func TestChartPatchesHooksAndTargets(t *testing.T) {
	remote["3.0.0"] = content.Files{
		"chart/Chart.yaml":           "apiVersion: v2\nname: sample\nversion: 3.0.0",
		"chart/templates/plain.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: plain}, data: {in: {{ .Release.Namespace }} }}",
		"chart/templates/claim.yaml": "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}}",
		"chart/templates/hooks.yaml": `{apiVersion: batch/v1, kind: Job, metadata: {name: "migrate-{{ .Release.Revision }}", annotations: {helm.sh/hook: pre-upgrade}}, spec: {backoffLimit: {{ .Values.tries | default 1 }} }}
---
{apiVersion: v1, kind: Secret, metadata: {name: key, annotations: {helm.sh/hook: "pre-install,pre-delete"}}, stringData: {a: hunter{{ .Values.tries }} }}
---
{apiVersion: v1, kind: Pod, metadata: {name: probe, annotations: {helm.sh/hook: test}}}`,
	}
	spec := func(extra string) string {
		return "components: [{name: chart, type: helm, properties: {chart: sample, repository: 'https://example.com', version: 3.0.0, " + extra + "}}]"
	}
	h := newHub(t)
	h.deliverSpec(spec(""))
	diff := func(extra string) *preview.Report { return h.diff(shop(spec(extra))) }
	h.want(diff("values: {tries: 2}"), "(Helm hook pre-upgrade)", "# change Job simulation/", "-  backoffLimit: 1\n+  backoffLimit: 2",
		"# change Secret simulation/key (Helm hook pre-install, pre-delete)", "2 changed hooks", "!hunter", "!probe", "!Deletions")
	h.want(diff("maxHistory: 3"), "!changed hook")
	h.want(diff("test: true"), "runs Pod probe (Helm hook test)", "# create Pod simulation/probe (Helm hook test)")
	h.want(diff(`patches: [{target: {kind: "Job|ConfigMap"}, patch: "- {op: add, path: /metadata/labels, value: {a: b}}"}, {patch: "{apiVersion: v1, kind: Secret, metadata: {name: key}, $patch: delete}"}]`),
		"# change ConfigMap simulation/plain", "+    a: b", "# change Job", "+    a: b", "# delete Secret simulation/key", "no longer runs", "!Deletions")
	h.want(diff(`patches: [{target: {kind: Service}, patch: "- {op: remove, path: /spec}"}]`), "Errors:", "matches no object")
	h.want(diff("targetNamespace: other"), "Deletions:", "ConfigMap simulation/plain", "the uninstall of release shop-chart from namespace simulation",
		"(Helm hook pre-delete)", "(Helm hook pre-install)", "# retain PersistentVolumeClaim simulation/data", "# create ConfigMap other/plain", "+  in: other", "!runs Job")
}

func TestPackagedChart(t *testing.T) {
	h := newHub(t)
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop", UID: "shop"}}
	space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{"dev"}}
	diff := func(files content.Files) *preview.Report {
		files["Kptfile"] = kptfile("shop")
		report, err := differ.Files(t.Context(), h.readOnly, space, files)
		testkit.Must(h, err)
		return report
	}
	with := func(files content.Files) content.Files {
		files["app.yaml"] = "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec: {components: [{name: chart, type: helm, properties: {chart: ./chart}}]}"
		return files
	}
	h.release(space, with(chart("1.0.0", "one")))
	h.want(diff(with(chart("2.0.0", "two"))), chartUpgrade...)
	h.want(diff(with(chart("2.0.0", `{{ fail "broken" }}`))), "Errors:", "broken", "!delete")
	h.want(diff(content.Files{"a.yaml": config("plain", "one")}), "Deletions:", "ConfigMap simulation/same", "!simulation/plain")
}

func kptfile(name string) string {
	return "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: " + name + "\n"
}

// Each stage is merged in memory: prod takes the change through dev, and edge has changed the same field.
func TestUnstartedOrder(t *testing.T) {
	h, world := newHub(t), simulation.New(rand.New(rand.NewPCG(1, 1)))
	h.create(&packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "simulated"}})
	store := func(space *changev1alpha1.Space, value, own string) content.Files {
		files := content.Files{"Kptfile": kptfile(space.Name), "a.yaml": fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  value: %s\n  own: %s\n", value, own)}
		revision := world.Latest(space).DeepCopy()
		revision.Namespace = namespace
		stored, err := contentstore.Split(&packagev1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: revision.Status.Resources}}, files)
		testkit.Must(h, err)
		h.create(revision, stored[0])
		return files
	}
	base, stages := world.Add("base", "", 0, nil), []changev1alpha1.WorkflowStage(nil)
	store(base, "one", "none")
	for _, row := range [][4]string{{"dev", "base", "dev", "one"}, {"prod", "dev", "prod-1", "one"}, {"edge", "base", "prod-2", "mine"}} {
		space := world.Add(row[0], row[1], 1, nil)
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{row[2]}}
		h.release(space, store(space, row[3], row[0]))
		h.create(space.DeepCopy())
		stages = append(stages, changev1alpha1.WorkflowStage{Name: row[0], WhereSpace: "Slug = '" + row[0] + "'"})
	}
	h.create(base.DeepCopy())
	world.Publish(base, "", "")
	store(base, "two", "none")
	order, err := world.Create("fix", changev1alpha1.ChangeOrderSpec{Space: "base"}, changev1alpha1.WorkflowSpec{Stages: stages})
	testkit.Must(h, err)
	report, err := differ.Order(t.Context(), h.readOnly, order)
	testkit.Must(h, err)
	h.want(report, "Merge conflicts:\n  stage edge, Space edge: a.yaml ConfigMap", "=== stage dev, 1 cluster (dev)", "   own: dev\n-  value: one\n+  value: two",
		"=== stage prod, 1 cluster (prod-1)", "   own: prod\n-  value: one\n+  value: two", "!prod-2", "!mine")

	h.create(order)
	page := h.page("/do/changeorder/simulation/fix/approve?stage=prod")
	for _, want := range []string{"Approve to prod", "<h3>Merge conflicts</h3>", "stage prod, 1 cluster (prod-1): 1 to change", `<span class="added">&#43;  value: two`} {
		if !strings.Contains(page, want) {
			t.Errorf("want %q on the approval page: %s", want, page)
		}
	}
	if page := h.page("/changes/simulation/fix"); !regexp.MustCompile(`(?s)class="stages".*Changes on the clusters`).MatchString(page) {
		t.Errorf("the page of the order has no diff after its stages: %s", page)
	}
}

// page gets a page of the dashboard.
func (h *hub) page(path string) string {
	viewer, err := dashboard.NewViewer(h.Context(), h.readOnly, namespace)
	testkit.Must(h, err)
	pages, err := dashboard.HandlerWithDiffs(h.Context(), func(*http.Request) (*dashboard.Viewer, error) { return viewer, nil })
	testkit.Must(h, err)
	response := httptest.NewRecorder()
	pages.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
	return response.Body.String()
}

func TestMarkdownLimitAndEscaping(t *testing.T) {
	group := &preview.Group{Clusters: []string{"dev"}, Effect: preview.Effect{Unknown: []string{"<b>[a](b)\n# c"}}}
	for i := range 100 {
		group.Objects = append(group.Objects, preview.Object{Action: preview.Change, Kind: "<i>", Name: fmt.Sprint(i), Diff: strings.Repeat("+```\n", 1000)})
	}
	text := (&preview.Report{Groups: []*preview.Group{group}}).Markdown()
	for _, want := range []string{`\<b\>\[a\](b) \# c`, "<summary>change &lt;i&gt; 0</summary>\n\n````diff\n", "100 to change", "too long to show in full"} {
		if !strings.Contains(text, want) || len(text) > 65536 {
			t.Errorf("want %q in at most 65,536 bytes, got %d: %.500s", want, len(text), text)
		}
	}
}
