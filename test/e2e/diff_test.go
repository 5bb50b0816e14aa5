package e2e

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/preview"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// For random edits of a package, and of a definition on the hub, the diff names exactly the objects that each cluster then creates,
// changes and deletes, with their new values. DIFFS is the number of edits, and SEED chooses them.
func TestDiffPredictsDelivery(t *testing.T) {
	t.Parallel()
	seed, _ := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	steps, _ := strconv.Atoi(cmp.Or(os.Getenv("DIFFS"), "5"))
	random, p, clusters := rand.New(rand.NewPCG(seed, 0)), newPlatform(t), []string{"dev-eu", prodCluster}
	testkit.Must(p, shared.hubClient.Patch(t.Context(), p.space, client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"target":{"clusters":["dev-eu","prod-eu"]}}}`))))
	typ := newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) { definition.Spec.Files = settingsDefinition(0) })
	hubClient, err := live.Connect(shared.fleet.Hub().Config)
	testkit.Must(p, err)
	differ := preview.New(preview.Options{})
	t.Cleanup(differ.Close)
	choices := make([]int, 10)
	for step := range steps {
		for range 4 {
			choices[random.IntN(len(choices))] = random.IntN(3)
		}
		definition := &corev1alpha1.ComponentDefinition{}
		testkit.Must(p, shared.hubClient.Get(t.Context(), client.ObjectKey{Name: typ}, definition))
		definition.Spec.Files = settingsDefinition(step / 2) // only components that change get it
		testkit.Must(p, shared.hubClient.Update(t.Context(), definition))

		files, before := randomPackage(typ, choices), configsOn(p, clusters)
		report, err := differ.Files(t.Context(), hubClient, p.space, files)
		testkit.Must(p, err)
		p.release(fmt.Sprint("step-", step), files)
		if mismatch := testkit.Await(3*time.Minute, func() string { return misprediction(report, before, configsOn(p, clusters)) }); mismatch != "" {
			t.Fatalf("step %d of seed %d, choices %v: %s\n%s", step, seed, choices, mismatch, report.Text())
		}
		t.Logf("choices %v\n%s", choices, report.Summary())
		if report, err = differ.Files(t.Context(), hubClient, p.space, files); err != nil || report.Differs() {
			t.Fatalf("step %d of seed %d: there is still a diff after delivery: %v, %+v", step, seed, err, report)
		}
	}
	p.uninstall()
}

func settingsDefinition(version int) map[string]string {
	return map[string]string{"template.cue": fmt.Sprintf(`
parameters: {value: string, names: [...string]}
outputs: [for n in parameters.names {name: n, value: {
	apiVersion: "v1", kind: "ConfigMap", metadata: name: n
	data: {value: parameters.value, cluster: context.cluster, definition: "v%d"}
}}]
isHealthy: true
`, version)}
}

// randomPackage has plain objects, a chart, components with overrides and a value from the cluster, and an object that moves between them.
func randomPackage(typ string, c []int) content.Files {
	config := func(name, value string) string {
		return fmt.Sprintf("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {value: %s}\n", name, value)
	}
	names, plain := [][]string{{"one"}, {"one", "two"}, {"two", "three"}}[c[0]], config("plain", fmt.Sprint("v", c[1]))
	switch c[2] {
	case 0:
		names = append(names, "moving")
	case 1:
		plain += config("moving", "plain")
	}
	value := []string{"a", "b", "{fromCluster: {label: env}}"}[c[3]]
	extra := []string{"", "extra-1", "extra-2"}[c[4]]
	override := []string{"{name: settings, properties: {}}", "{name: settings, properties: {value: overridden}}", "{name: chart, disabled: true}"}[c[5]]
	return content.Files{
		"Kptfile":          "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: platform}\n",
		"plain.yaml":       plain,
		"chart/Chart.yaml": "apiVersion: v2\nname: sample\nversion: 1.0.0\n",
		"chart/templates/all.yaml": config("charted", `"{{ .Values.value }}"`) + config("templated", fmt.Sprint("v", c[6])) +
			"{{ with .Values.extra }}\n" + config(`"{{ . }}"`, "x") + "{{ end }}\n",
		"application.yaml": fmt.Sprintf(`apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {name: sample}
spec:
  components:
    - {name: settings, type: %s, properties: {value: %s, names: [%s]}}
    - {name: locked, type: %[1]s, properties: {value: v%[4]d, names: [locked]}}
    - {name: chart, type: helm, properties: {chart: ./chart, values: {value: v%[5]d, extra: "%[6]s"}}}
  overrides:
    - {clusters: [%[7]s], components: [%[8]s]}
`, typ, value, strings.Join(names, ", "), c[7]/2, c[8], extra, []string{"dev-eu", "prod-eu", "prod-eu"}[c[9]], override),
	}
}

// configs has the data of each ConfigMap by its cluster and name.
type configs map[[2]string]map[string]string

func configsOn(p *platform, clusters []string) configs {
	result := configs{}
	for _, cluster := range clusters {
		list := &corev1.ConfigMapList{}
		testkit.Must(p, shared.spokeClients[cluster].List(p.Context(), list, client.InNamespace(p.hub.Namespace)))
		for _, config := range list.Items {
			if config.Data["value"] != "" {
				result[[2]string{cluster, config.Name}] = config.Data
			}
		}
	}
	return result
}

// misprediction applies the diffs of a report to the state before, and describes how the result differs from the state after.
func misprediction(report *preview.Report, before, after configs) string {
	predicted := maps.Clone(before)
	for _, group := range report.Groups {
		if len(group.Unknown)+len(group.Errors) > 0 {
			return "the inputs are deterministic and valid"
		}
		for _, cluster := range group.Clusters {
			for _, object := range group.Objects {
				key := [2]string{cluster, object.Name}
				data := applyDiff(before[key], object.Diff)
				switch existed := before[key] != nil; {
				case object.Action == preview.Delete && existed:
					delete(predicted, key)
				case object.Action == preview.Create && !existed, object.Action == preview.Change && existed && !maps.Equal(data, before[key]):
					predicted[key] = data
				default:
					return fmt.Sprintf("%s on %s, where it is %v", object.Heading(), cluster, before[key])
				}
			}
		}
	}
	if !maps.EqualFunc(predicted, after, maps.Equal) {
		return fmt.Sprintf("predicted %v, delivered %v", predicted, after)
	}
	return ""
}

func applyDiff(data map[string]string, diff string) map[string]string {
	next := map[string]string{}
	maps.Copy(next, data)
	for _, sign := range []string{"-", "+"} {
		for line := range strings.Lines(diff) {
			field, marked := strings.CutPrefix(strings.TrimSpace(line), sign+"  ")
			key, value, _ := strings.Cut(field, ": ")
			switch {
			case !marked || !slices.Contains([]string{"value", "cluster", "definition"}, key):
			case sign == "+":
				next[key] = value
			case next[key] == value:
				delete(next, key)
			default:
				next["wrongly removed "+key] = value
			}
		}
	}
	return next
}
