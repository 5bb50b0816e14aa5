package task_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	kptfiles "wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var seeds = flag.Int("seeds", 25, "how many packages to generate for each property")

func forSeeds(t *testing.T, check func(t *testing.T, random *rand.Rand)) {
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { check(t, rand.New(rand.NewPCG(uint64(seed), 0))) })
	}
}

// functions extends the built-in functions with "prefix", a non-idempotent rename.
type functions struct{ function.Builtin }

func (f functions) GetRunner(ctx context.Context, step kptfiles.Function) (function.Runner, error) {
	if step.Image != "prefix" {
		return f.Builtin.GetRunner(ctx, step)
	}
	return function.RunnerFunc(func(_ context.Context, list *function.ResourceList) error {
		for _, object := range list.Items {
			if object.GetKind() == "ConfigMap" && !object.IsLocal() {
				object.Field("metadata").Value.Field("name").Value.YNode().Value = "my-" + object.GetName()
			}
		}
		return nil
	}), nil
}

func cloned(t *testing.T, files content.Files) content.Files {
	t.Helper()
	d, handler := &draft{}, task.Handler{Source: catalog{"v": {Files: files, Published: true, Lock: lock("v")}}, Runtime: functions{}}
	if _, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{cloneOf("v")}, shop); err != nil {
		t.Fatalf("%v\n%s", err, show(files))
	}
	return d.files
}

// upgradeResult is the result of an upgrade task.
type upgradeResult struct {
	files     content.Files
	conflicts []v1alpha1.Conflict
	warnings  string
	err       error
}

var merges = merge.NewCache()

func upgraded(t *testing.T, base, ours, theirs content.Files, conflict v1alpha1.ConflictAction, strategy v1alpha1.MergeStrategy) upgradeResult {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() && testing.Verbose() {
			t.Logf("base:\n%s\nours:\n%s\ntheirs:\n%s", show(base), show(ours), show(theirs))
		}
	})
	source := catalog{
		"old": {Files: base, Published: true, Lock: lock("v")}, "new": {Files: theirs, Published: true, Lock: lock("v")},
		"own": {Files: ours, Published: true, Repository: shop.Repository, Name: shop.Name},
	}
	d, next := &draft{}, upgradeOf("old", "new", "own", conflict)
	next.Upgrade.Strategy = strategy
	report, err := task.Handler{Source: source, Runtime: functions{}, Merges: merges}.ApplyTask(t.Context(), d, []v1alpha1.Task{next}, shop)
	if conflicts := (*task.ConflictError)(nil); errors.As(err, &conflicts) {
		return upgradeResult{conflicts: conflicts.Conflicts, err: err}
	}
	result := upgradeResult{files: d.files, err: err}
	if err == nil && len(report.Render.Result.Items) > 0 && report.Render.Result.Items[0].Image == "upgrade" {
		for _, warning := range report.Render.Result.Items[0].Results {
			result.warnings += warning.File.Path + ": " + warning.Message + "\n"
		}
	}
	return result
}

func (u upgradeResult) expect(t *testing.T, want content.Files) {
	t.Helper()
	if diff := cmp.Diff(show(want), show(u.files)); u.err != nil || diff != "" {
		t.Errorf("%v %v (-want +got):\n%s", u.err, u.conflicts, diff)
	}
}

func show(files content.Files) (text string) {
	for _, name := range files.Paths() {
		text += "== " + name + "\n" + strings.ToValidUTF8(strings.NewReplacer("\r", `\r`, "\x00", `\0`).Replace(files[name]), "?")
	}
	return text
}

// normalize returns the metadata and data of the objects by their IDs, and the other files without CR.
func normalize(t *testing.T, files content.Files) map[string]string {
	t.Helper()
	resources, err := content.Load(files)
	if err != nil {
		t.Fatalf("%v\n%s", err, show(files))
	}
	values := map[string]string{}
	for name, text := range files {
		if !slices.Contains(fileNames, name) && name != "Kptfile" {
			values[name] = strings.ReplaceAll(text, "\r", "")
		}
	}
	for _, resource := range resources {
		var object struct {
			Data, Copy map[string]string
		}
		if err := resource.YNode().Decode(&object); err != nil {
			t.Fatal(err)
		}
		if id := object.Data["id"]; id != "" {
			values[id] += fmt.Sprint(resource.Identity(), resource.GetLabels(), object.Data)
		}
	}
	return values
}

// evolve applies random upstream changes, including renames and deletions.
func evolve(random *rand.Rand, old model) model {
	m := old.clone()
	for n := range 1 + random.IntN(5) {
		at := random.IntN(len(m.objects))
		switch object := &m.objects[at]; random.IntN(12) {
		case 0, 1:
			object.fields[pick(random, []string{"a", "b", "new"})] = fmt.Sprint("theirs", n)
		case 2:
			delete(object.fields, "b")
		case 3:
			object.file = pick(random, fileNames)
		case 4:
			for i := range m.objects { // join
				if m.objects[i].file == "a.yaml" {
					m.objects[i].file = "b.yaml"
				}
			}
		case 5:
			object.namespace = "new"
		case 6:
			object.name = fmt.Sprintf("renamed%dx", object.id)
		case 7:
			if len(m.objects) > 1 {
				m.objects = slices.Delete(m.objects, at, at+1)
			}
		case 8:
			m.objects = append(m.objects, newItem(random, 20+n))
		case 9:
			m.pipeline = pick(random, pipelines)
		case 10:
			m.styleSeed++
		case 11:
			m.texts["README.md"] += "more\n"
			m.executable = !old.executable
		}
	}
	return m
}

func TestUneditedUpgradeEqualsFreshClone(t *testing.T) {
	forSeeds(t, func(t *testing.T, random *rand.Rand) {
		old := newModel(random)
		base, theirs := old.files(), evolve(random, old).files()
		result := upgraded(t, base, cloned(t, base), theirs, "", pick(random, []v1alpha1.MergeStrategy{"", "", v1alpha1.FastForward, v1alpha1.CopyMerge}))
		if result.expect(t, cloned(t, theirs)); result.warnings != "" {
			t.Error(result.warnings)
		}
	})
}

// clonedByRelease does what release 0bb26ff did: it sets the comment of each metadata key, and encodes the whole file.
func clonedByRelease(t *testing.T, files content.Files) content.Files {
	t.Helper()
	clone := maps.Clone(files)
	clone["Kptfile"] = strings.Replace(clone["Kptfile"], "name: web", "name: shop", 1)
	for _, name := range fileNames {
		var text strings.Builder
		encoder, decoder := yaml.NewEncoder(&text), yaml.NewDecoder(strings.NewReader(files[name]))
		for document := new(yaml.Node); !strings.HasSuffix(name, ".json") && decoder.Decode(document) == nil; document = new(yaml.Node) {
			object := yaml.NewRNode(document)
			if metadata := object.Field("metadata"); metadata != nil {
				if object.YNode().Style == 0 { // that release rejected flow-style objects
					metadata.Key.YNode().LineComment = "# kpt-merge: " + object.GetNamespace() + "/" + object.GetName()
				}
				if err := encoder.Encode(document); err != nil {
					t.Fatal(err)
				}
			}
		}
		if _, err := content.Parse(name, text.String()); err == nil && text.Len() > 0 {
			clone[name] = text.String()
		}
	}
	clone, _, err := render.Render(t.Context(), clone, functions{})
	if err != nil {
		t.Fatal(err)
	}
	return clone
}

func TestLegacyCloneUpgradeEqualsFreshClone(t *testing.T) {
	forSeeds(t, func(t *testing.T, random *rand.Rand) {
		old := newModel(random)
		base, theirs := old.files(), evolve(random, old).files()
		result := upgraded(t, base, clonedByRelease(t, base), theirs, "", pick(random, []v1alpha1.MergeStrategy{"", "", v1alpha1.FastForward}))
		if result.err != nil {
			t.Fatal(result.err, result.conflicts)
		}
		if diff := cmp.Diff(normalize(t, cloned(t, theirs)), normalize(t, result.files)); diff != "" {
			t.Errorf("(-fresh +upgraded):\n%s", diff)
		}
	})
}

func replaceAll(files content.Files, old, replacement string) content.Files {
	replaced := content.Files{}
	for name, text := range files {
		replaced[name] = strings.ReplaceAll(text, old, replacement)
	}
	return replaced
}

// rewritten applies change to the object with the given ID. Clearing its File deletes the object.
func rewritten(t *testing.T, files content.Files, id string, change func(*content.Resource)) content.Files {
	t.Helper()
	resources, err := files.Resources()
	if err != nil {
		t.Fatal(err)
	}
	for _, resource := range resources {
		if resource.GetDataMap()["id"] == id {
			change(resource)
		}
	}
	if files, err = files.Write(slices.DeleteFunc(resources, func(r *content.Resource) bool { return r.File == "" })); err != nil {
		t.Fatal(err)
	}
	return files
}

// The expected outcome comes from the models alone, so it is the same for all styles, line ends and layouts.
func TestEveryChangeIsMergedOrReported(t *testing.T) {
	forSeeds(t, func(t *testing.T, random *rand.Rand) {
		old := newModel(random)
		next := evolve(random, old)
		ours := cloned(t, old.files())
		if random.IntN(4) == 0 {
			ours = clonedByRelease(t, old.files())
		}
		want := map[v1alpha1.ConflictAction]*model{v1alpha1.ConflictOurs: new(model), v1alpha1.ConflictTheirs: new(model)}
		for _, m := range want {
			*m = next.clone()
		}
		var conflicts, warnings []string
		for _, object := range old.objects {
			id := object.fields["id"]
			at := slices.IndexFunc(next.objects, func(o item) bool { return o.id == object.id })
			survives := at >= 0 && next.objects[at].name == object.name
			sameObject := func(o item) bool { return o.id == object.id && o.name == object.name }
			if random.IntN(4) == 0 {
				file := pick(random, fileNames)
				ours = rewritten(t, ours, id, func(r *content.Resource) { r.File, r.Index = file, 100 })
			}
			switch key, value := pick(random, []string{"a", "b", "c"}), fmt.Sprint("ours", object.id); random.IntN(5) {
			case 0:
				ours = rewritten(t, ours, id, func(r *content.Resource) { r.File = "" })
				for _, m := range want {
					m.objects = slices.DeleteFunc(m.objects, sameObject)
				}
				if survives && !maps.Equal(object.fields, next.objects[at].fields) {
					warnings = append(warnings, object.name+": upstream changed it, and it stays deleted")
				}
			case 1, 2:
				ours = replaceAll(ours, object.fields[key], value)
				if !survives {
					kept := old.clone().objects[object.id]
					kept.fields[key] = value
					want[v1alpha1.ConflictOurs].objects = append(want[v1alpha1.ConflictOurs].objects, kept)
					conflicts = append(conflicts, object.name+" ")
					continue
				}
				contested := next.objects[at].fields[key] != object.fields[key]
				if contested {
					conflicts = append(conflicts, object.name+" data."+key)
				}
				for action, m := range want {
					if !contested || action == v1alpha1.ConflictOurs {
						m.objects[slices.IndexFunc(m.objects, sameObject)].fields[key] = value
					}
				}
			}
		}
		if random.IntN(3) == 0 {
			executables, logo := ours[content.ExecutablesFile], ours["logo.png"]
			ours = replaceAll(replaceAll(ours, "\r\n", "\n"), "\n", "\r\n")
			if ours["logo.png"] = logo; executables != "" {
				ours[content.ExecutablesFile] = executables
			}
		}
		var got []string
		for _, conflict := range upgraded(t, old.files(), ours, next.files(), "", "").conflicts {
			if !strings.HasPrefix(conflict.Path, "copy") { // only one style has it
				got = append(got, regexp.MustCompile(`name\d+x`).FindString(conflict.Resource)+" "+conflict.Path)
			}
		}
		if diff := cmp.Diff(conflicts, got, cmpopts.SortSlices(strings.Compare)); diff != "" {
			t.Fatalf("conflicts (-want +got):\n%s", diff)
		}
		action := pick(random, []v1alpha1.ConflictAction{v1alpha1.ConflictOurs, v1alpha1.ConflictTheirs})
		result := upgraded(t, old.files(), ours, next.files(), action, "")
		if result.err != nil {
			t.Fatal(result.err)
		}
		if diff := cmp.Diff(normalize(t, cloned(t, want[action].files())), normalize(t, result.files), cmp.Transformer("sorted", sortedObjects)); diff != "" {
			t.Errorf("with %s (-want +got):\n%s", action, diff)
		}
		for _, warning := range warnings {
			if !strings.Contains(result.warnings, warning) {
				t.Errorf("no warning %q in %q", warning, result.warnings)
			}
		}
	})
}

// sortedObjects ignores the order of a renamed object and the one that was kept beside it.
func sortedObjects(values map[string]string) map[string][]string {
	sorted := map[string][]string{}
	for key, value := range values {
		sorted[key] = slices.Sorted(strings.SplitSeq(value, "ConfigMap"))
	}
	return sorted
}

// When both sides only change values and we rename objects, the result is our text with upstream's values in it.
func TestUntouchedBytesArePreserved(t *testing.T) {
	forSeeds(t, func(t *testing.T, random *rand.Rand) {
		old := newModel(random)
		base := old.files()
		ours := cloned(t, base)
		for _, name := range fileNames {
			if got := regexp.MustCompile(` # kpt-merge: \S+`).ReplaceAllString(ours[name], ""); old.pipeline == "" && got != base[name] {
				t.Errorf("ignoring origins, the clone of %q is %q", base[name], got)
			}
		}
		ours["mine.yaml"], ours["mine.sh"] = "apiVersion:   v1\nkind: Namespace\nmetadata: {name: mine,   annotations: {config.kubernetes.io/local-config: 'true'}}", "true"
		ours.SetExecutables(append(slices.Collect(maps.Keys(ours.Executables())), "mine.sh"))
		for _, object := range old.objects {
			if random.IntN(2) == 0 {
				ours = replaceAll(ours, object.fields["a"], fmt.Sprint("ours", object.id))
			}
			if random.IntN(3) == 0 && !strings.Contains(old.pipeline, "prefix") {
				ours = replaceAll(replaceAll(ours, object.name, fmt.Sprint("mine", object.id)), fmt.Sprint("/mine", object.id), "/"+object.name)
			}
		}
		theirs, want := base, ours
		for _, object := range old.objects {
			if random.IntN(2) == 0 {
				theirs, want = replaceAll(theirs, object.fields["b"], "theirs"), replaceAll(want, object.fields["b"], "theirs")
			}
		}
		result := upgraded(t, base, ours, theirs, "", "")
		if result.expect(t, want); result.warnings != "" {
			t.Error(result.warnings)
		}
	})
}
