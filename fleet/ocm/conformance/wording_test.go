package conformance

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "rewrite testdata/status from the agent under test, which should be OCM's")

// TestWording compares whole statuses, word for word, with those that OCM's agent wrote.
func TestWording(t *testing.T) {
	for name, describe := range map[string]func(*fixture) manifestWork{
		"healthy":  healthyWork,
		"failing":  failingWork,
		"feedback": workWithBadFeedback,
	} {
		t.Run("wording of "+name, func(t *testing.T) {
			f := unpolled(t)
			w := describe(f)
			w.name = f.namespace
			f.create(w)
			f.awaitWork(w.name, reportedOn)
			f.fence()
			f.matchesGolden(name, w.name)
		})
	}
}

func healthyWork(f *fixture) manifestWork {
	gadget := f.gadget("gadget", map[string]any{"size": "small", "count": 3, "on": true})
	c := feedback(gadget, map[string]string{"size": ".spec.size"})
	c.UpdateStrategy = serverSide(gadget, "work-agent-wheelwright", true).UpdateStrategy
	return manifestWork{manifests: []object{gadget, f.configMap("cm", ""), f.gizmo()}, configs: []config{c}}
}

func failingWork(f *fixture) manifestWork {
	misplaced := f.configMap("homeless", "")
	misplaced.SetNamespace(f.namespace + "-missing")
	theirs := f.gadget("conflict", map[string]any{"size": "theirs"})
	f.must(spoke.Patch(f.Context(), theirs, client.Apply, client.FieldOwner("other")))
	ours := f.gadget("conflict", map[string]any{"size": "ours"})
	absent := f.gadget("absent", nil)
	return manifestWork{
		manifests: []object{
			misplaced, f.vault("vault"), ours, absent,
			newObject("unknown.example.com/v1", "Unknown", f.namespace, "unknown", nil),
			newObject("v1", "ConfigMap", f.namespace, "bad", map[string]any{"data": map[string]any{"not a key": "x"}}),
		},
		configs: []config{
			serverSide(ours, "", false),
			config{ResourceIdentifier: identifierOf(absent)}.with(workv1.UpdateStrategyTypeReadOnly),
		},
	}
}

func workWithBadFeedback(f *fixture) manifestWork {
	gadget := f.gadget("gadget", map[string]any{"size": "small", "list": []any{"a"}, "load": 1.5, "nothing": nil})
	c := feedback(gadget, nil)
	c.FeedbackRules = []workv1.FeedbackRule{
		{Type: workv1.JSONPathsType, JsonPaths: []workv1.JsonPath{
			{Name: "object", Path: ".spec"},
			{Name: "list", Path: ".spec.list"},
			{Name: "load", Path: ".spec.load"},
			{Name: "nothing", Path: ".spec.nothing"},
			{Name: "missing", Path: ".spec.missing"},
			{Name: "unfinished", Path: ".spec["},
			{Name: "filter", Path: `.spec.size[?(@.a=="b")]`},
			{Name: "beta", Path: ".spec.size", Version: "v1beta1"},
			{Name: "size", Path: ".spec.size"},
		}},
		{Type: workv1.WellKnownStatusType},
	}
	return manifestWork{manifests: []object{gadget}, configs: []config{c}}
}

// reportedOn checks that every manifest has an Available condition.
func reportedOn(work *workv1.ManifestWork) error {
	if len(work.Status.ResourceStatus.Manifests) == 0 {
		return fmt.Errorf("nothing has been applied")
	}
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		if meta.FindStatusCondition(manifest.Conditions, "Available") == nil {
			return fmt.Errorf("%s has no Available condition", manifest.ResourceMeta.Name)
		}
	}
	return nil
}

// matchesGolden compares the statuses of the work and of its record with the file of that name.
func (f *fixture) matchesGolden(name, work string) {
	f.Helper()
	status := f.mustWork(work).Status
	normalize(status.Conditions)
	for i := range status.ResourceStatus.Manifests {
		normalize(status.ResourceStatus.Manifests[i].Conditions)
	}
	record := f.mustRecord(work).Status
	for i := range record.AppliedResources {
		record.AppliedResources[i].UID = "uid"
	}
	got, err := yaml.Marshal(map[string]any{"work": status, "record": record})
	f.must(err)

	path := filepath.Join("testdata", "status", name+".yaml")
	if *update {
		f.must(os.MkdirAll(filepath.Dir(path), 0o755))
		f.must(os.WriteFile(path, got, 0o644))
	}
	want, err := os.ReadFile(path)
	f.must(err)
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		f.Errorf("status (-OCM's +got):\n%s", diff)
	}
}

// normalize removes the parts of conditions that vary between runs.
func normalize(conditions []metav1.Condition) {
	slices.SortFunc(conditions, func(a, b metav1.Condition) int { return strings.Compare(a.Type, b.Type) })
	for i := range conditions {
		conditions[i].LastTransitionTime = metav1.Time{}
	}
}
