package task_test

import (
	"maps"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// with returns the files with others added or replaced, given as pairs of name and text. An empty text removes the file.
func with(files content.Files, pairs ...string) content.Files {
	files = maps.Clone(files)
	for i := 0; i < len(pairs); i += 2 {
		if files[pairs[i]] = pairs[i+1]; pairs[i+1] == "" {
			delete(files, pairs[i])
		}
	}
	return files
}

// Each case clones base and edits the clone. The upgrade must equal a clone of want, which defaults to theirs, with the
// same edit.
func TestUpgradeCases(t *testing.T) {
	plain := content.Files{"Kptfile": kptfile("web"), "a.yaml": settings("a", "one"), "b.yaml": settings("b", "two"), "notes.md": "notes\n"}
	namespaced := with(plain, "Kptfile", kptfile("web")+"pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n    configMap: {namespace: first}\n")
	nested := with(plain, "db/Kptfile", kptfile("db"), "db/c.yaml", settings("c", "three"), "db/README.md", "db\n")
	anchored := with(plain, "a.yaml", "apiVersion: v1\nkind: Service\nmetadata:\n  name: a\n  labels: &l # shared\n    app: a\nspec:\n  selector: *l\nmore:\n  <<: *l\n  own: x\n")
	commented := with(plain, "a.yaml", "# licence 1\n---\n"+settings("a", "one # why"))
	withSetter := with(plain, "Kptfile", kptfile("web")+"pipeline:\n  mutators:\n  - image: apply-setters\n    configMap: {size: large}\n", "a.yaml", settings("a", "small # kpt-set: ${size}"))
	selecting := with(namespaced, "Kptfile", namespaced["Kptfile"]+"    selectors: [{name: a}]\n")
	replacing := with(plain, "Kptfile", kptfile("web")+"upstream:\n  updateStrategy: force-delete-replace\n")
	type edit = func(content.Files) content.Files
	replace := func(old, replacement string) edit {
		return func(files content.Files) content.Files { return replaceAll(files, old, replacement) }
	}
	set := func(pairs ...string) edit {
		return func(files content.Files) content.Files { return with(files, pairs...) }
	}
	rendered := func(first edit) edit {
		return func(files content.Files) content.Files {
			files, _, err := render.Render(t.Context(), first(files), functions{})
			if err != nil {
				t.Fatal(err)
			}
			return files
		}
	}
	const strategy = "upstream:\n  type: git\n"
	for name, test := range map[string]struct {
		base, theirs, want content.Files
		edit, wantEdit     edit
		strategy           v1alpha1.MergeStrategy
		conflict, warning  string
		wantErr            string
	}{
		"both add to an anchor": {base: anchored, edit: replace("app: a\n", "app: a\n    team: x\n"), theirs: replaceAll(anchored, "    app: a\n", "    tier: web\n    app: a\n")},
		"a function gets another version and registry": {base: namespaced, edit: replace("{namespace: first}", "{namespace: mine}"),
			wantEdit: rendered(replace("{namespace: first}", "{namespace: mine}")),
			theirs:   replaceAll(namespaced, "gcr.io/kpt-fn/set-namespace:v0.4.1", "ghcr.io/kptdev/krm-functions-catalog/set-namespace:v0.4.5")},
		"output of our configuration is not an edit": {base: namespaced, edit: rendered(replace("{namespace: first}", "{namespace: mine}")), theirs: with(namespaced, "b.yaml", "")},
		"the output of a function that we removed stays": {base: namespaced, theirs: replaceAll(namespaced, "one", "theirs"),
			edit: replace("pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n    configMap: {namespace: first}\n", "")},
		"the value of a setter that we removed stays": {base: withSetter, theirs: replaceAll(withSetter, "two", "theirs"), edit: replace(" # kpt-set: ${size}", "")},
		"output stays on a deselected object":         {base: selecting, theirs: replaceAll(selecting, "one", "theirs"), edit: replace("  name: a\n", "  name: mine\n")},
		"upstream changes the default of a setter that we set": {base: withSetter, edit: rendered(replace("{size: large}", "{size: huge}")),
			theirs: replaceAll(withSetter, "small", "tiny")},
		"both configure a function": {base: namespaced, edit: rendered(replace("{namespace: first}", "{namespace: mine}")), theirs: replaceAll(namespaced, "first", "second"),
			conflict: "Kptfile Kptfile pipeline.mutators[image=gcr.io/kpt-fn/set-namespace:v0.4.1].configMap.namespace"},
		"a conflict has the rendered name": {base: namespaced, edit: replace("one", "ours"), theirs: replaceAll(namespaced, "one", "theirs"), conflict: "a.yaml ConfigMap first/a data.key"},
		"the pipeline overwrites an edit": {base: namespaced, edit: replace("  namespace: first", "  namespace: mine"), wantEdit: set(), theirs: replaceAll(namespaced, "one", "theirs"),
			warning: "a.yaml: ConfigMap first/a metadata.namespace: the pipeline overwrites your value mine"},
		"a deleted subpackage": {base: nested, edit: set("db/Kptfile", "", "db/c.yaml", "", "db/README.md", "", "db/d.yaml", "", "db/e.md", ""),
			theirs: with(nested, "db/d.yaml", settings("d", "four"), "db/e.md", "new\n"), warning: "db/d.yaml: ConfigMap d: not added"},
		"a deleted subpackage is renamed": {base: nested, edit: set("db/Kptfile", "", "db/c.yaml", "", "db/README.md", ""), want: nested,
			theirs: with(plain, "sql/Kptfile", kptfile("db"), "sql/c.yaml", nested["db/c.yaml"], "sql/README.md", "db\n")},
		"a deleted text is renamed":  {base: plain, edit: set("notes.md", "", "new.md", ""), theirs: with(plain, "notes.md", "", "new.md", "notes\n")},
		"an edited text is renamed":  {base: plain, edit: replace("notes\n", "ours\n"), theirs: with(plain, "notes.md", "", "new.md", "notes\n")},
		"an edited text is deleted":  {base: plain, edit: replace("notes\n", "ours\n"), theirs: with(plain, "notes.md", ""), conflict: "notes.md  "},
		"a deleted text is changed":  {base: plain, edit: set("notes.md", ""), theirs: with(plain, "notes.md", "new\n"), warning: "notes.md: upstream changed it"},
		"a commented object is gone": {base: plain, edit: replace("one", "one # keep"), theirs: with(plain, "a.yaml", ""), conflict: "a.yaml ConfigMap a "},
		"a licence changes":          {base: commented, edit: replace("one", "ours"), theirs: replaceAll(commented, "licence 1", "licence 2")},
		"both change a comment": {base: commented, edit: replace("why", "ours"), theirs: replaceAll(commented, "why", "theirs"), want: commented,
			warning: "data.key: both changed a comment"},
		"the Kptfile's strategy applies": {base: plain, theirs: plain, wantErr: "with upstream.updateStrategy of the Kptfile: a fast-forward is not possible",
			edit: func(files content.Files) content.Files {
				return replaceAll(replaceAll(files, "one", "ours"), strategy, strategy+"  updateStrategy: fast-forward\n")
			}},
		"the task's strategy wins": {base: plain, theirs: replaceAll(plain, "two", "theirs"), strategy: v1alpha1.ResourceMerge, edit: func(files content.Files) content.Files {
			return replaceAll(replaceAll(files, "one", "ours"), strategy, strategy+"  updateStrategy: fast-forward\n")
		}},
		"a strategy discards an edit": {base: plain, theirs: plain, edit: replace("one", "ours"), wantEdit: set(), strategy: v1alpha1.ForceDeleteReplace,
			warning: "a.yaml: the strategy discards your changes"},
		"our own strategy discards an edit": {base: plain, theirs: plain, warning: "a.yaml: the strategy discards your changes",
			wantEdit: replace(strategy, strategy+"  updateStrategy: copy-merge\n"), edit: func(files content.Files) content.Files {
				return replaceAll(replaceAll(files, "one", "ours"), strategy, strategy+"  updateStrategy: copy-merge\n")
			}},
		"upstream's strategy discards no edit": {base: replacing, theirs: replaceAll(replacing, "two", "theirs"), edit: replace("one", "ours"),
			warning: "Kptfile: upstream.updateStrategy force-delete-replace was copied from upstream"},
		"an unknown strategy": {base: plain, theirs: plain, edit: replace(strategy, strategy+"  updateStrategy: merge\n"), wantErr: `unknown strategy "merge"`},
	} {
		t.Run(name, func(t *testing.T) {
			result := upgraded(t, test.base, test.edit(cloned(t, test.base)), test.theirs, "", test.strategy)
			switch {
			case test.conflict != "":
				if c := result.conflicts; len(c) != 1 || c[0].File+" "+c[0].Resource+" "+c[0].Path != test.conflict {
					t.Errorf("got %v and the conflicts %v", result.err, c)
				}
			case test.wantErr != "":
				if result.err == nil || !strings.Contains(result.err.Error(), test.wantErr) {
					t.Errorf("got %v", result.err)
				}
			default:
				if test.want == nil {
					test.want = test.theirs
				}
				if test.wantEdit == nil {
					test.wantEdit = test.edit
				}
				result.expect(t, test.wantEdit(cloned(t, test.want)))
				if !strings.Contains(result.warnings, test.warning) || test.warning == "" && result.warnings != "" {
					t.Errorf("the warnings are %q", result.warnings)
				}
			}
		})
	}
}

func TestUpgradeToleratesFailingOldPipeline(t *testing.T) {
	base := content.Files{"Kptfile": kptfile("web") + "pipeline:\n  mutators:\n" + pipelines[1], "a.yaml": settings("a", "one")}
	theirs := replaceAll(base, "one", "theirs")
	ours := replaceAll(cloned(t, base), "set-namespace", "gone")
	upgraded(t, replaceAll(base, "set-namespace", "gone"), ours, theirs, "", "").expect(t, cloned(t, theirs))
}

func TestCloneKeepsFilesWithoutOrigin(t *testing.T) {
	var utf16 strings.Builder
	for _, letter := range settings("a", "one") {
		utf16.WriteString(string(letter) + "\x00")
	}
	files := content.Files{
		"Kptfile": kptfile("web"), "db/Kptfile": strings.Replace(kptfile("db"), "metadata:", "metadata: # kpt-merge: /db", 1), "a.yaml": "\xff\xfe" + utf16.String(),
		"b.yaml": settings("b", "&shared   one") + "---\n" + settings("c", "*shared"), "._b.yaml": "\x00\x05\x16\x07", ".krmignore": "\ufeffbroken.yaml\r", "broken.yaml": "{",
	}
	if got := with(cloned(t, files), "Kptfile", files["Kptfile"]); !maps.Equal(files, got) {
		t.Error(show(got))
	}
}

func TestUpgradeWarningsSurviveLaterTasks(t *testing.T) {
	reportOf := func(items ...v1alpha1.FunctionResult) *task.Report {
		return &task.Report{Render: &v1alpha1.RenderStatus{Result: v1alpha1.ResultList{Items: items}}}
	}
	report := reportOf(v1alpha1.FunctionResult{Image: "new"})
	report.Add(reportOf(v1alpha1.FunctionResult{Image: "upgrade"}, v1alpha1.FunctionResult{Image: "old"}))
	if items := report.Render.Result.Items; len(items) != 2 || items[0].Image != "upgrade" || items[1].Image != "new" {
		t.Errorf("got %+v", items)
	}
}

func TestUpgradeErrorNamesInvalidSide(t *testing.T) {
	good := content.Files{"Kptfile": kptfile("web")}
	ours, broken := cloned(t, good), with(good, "a.yaml", "{")
	for side, result := range map[string]upgradeResult{"old": upgraded(t, broken, ours, good, "", ""), "new": upgraded(t, good, ours, broken, "", "")} {
		if result.err == nil || !strings.Contains(result.err.Error(), "in "+side+": a.yaml:") {
			t.Errorf("%s: got %v", side, result.err)
		}
	}
}
