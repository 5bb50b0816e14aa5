package merge_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1 # how many
  template:
    spec:
      containers:
      - name: web
        image: web:1
        args: [--verbose]
        ports:
        - containerPort: 80
      - name: log
        image: log:1
`

// edit replaces parts of a text, given as pairs.
func edit(t *testing.T, text string, pairs ...string) string {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("no %q in:\n%s", pairs[i], text)
		}
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	return text
}

func TestObjectsMergeFieldByField(t *testing.T) {
	for _, test := range []struct {
		name         string
		ours, theirs []string // edits of the deployment
		want         []string
		conflicts    []v1alpha1.Conflict
	}{
		{name: "different fields", ours: []string{"replicas: 1", "replicas: 3"}, theirs: []string{"web:1", "web:2"},
			want: []string{"replicas: 1", "replicas: 3", "web:1", "web:2"}},
		{name: "an empty key", ours: []string{"spec:\n", "'': 1\nspec:\n"}, theirs: []string{"apiVersion", "first: 1\napiVersion"},
			want: []string{"spec:\n", "'': 1\nspec:\n", "apiVersion", "first: 1\napiVersion"}},
		{name: "the same change", ours: []string{"web:1", "web:2"}, theirs: []string{"web:1", "web:2"}, want: []string{"web:1", "web:2"}},
		{name: "one element each", ours: []string{"log:1", "log:ours"}, theirs: []string{"web:1", "web:2"},
			want: []string{"log:1", "log:ours", "web:1", "web:2"}},
		{name: "an element added by each side", ours: []string{"      - name: log", "      - name: ours\n      - name: log"},
			theirs: []string{"      - name: log\n        image: log:1\n", "      - name: log\n        image: log:1\n      - name: theirs\n"},
			want:   []string{"      - name: log\n        image: log:1\n", "      - name: ours\n      - name: log\n        image: log:1\n      - name: theirs\n"}},
		{name: "an element removed upstream", ours: []string{"replicas: 1", "replicas: 3"}, theirs: []string{"      - name: log\n        image: log:1\n", ""},
			want: []string{"replicas: 1", "replicas: 3", "      - name: log\n        image: log:1\n", ""}},
		{name: "an element removed here", ours: []string{"      - name: log\n        image: log:1\n", ""}, theirs: []string{"replicas: 1", "replicas: 3"},
			want: []string{"replicas: 1", "replicas: 3", "      - name: log\n        image: log:1\n", ""}},
		{name: "a default that one side writes out", ours: []string{"- containerPort: 80", "- containerPort: 80\n          protocol: TCP"}, theirs: []string{"- containerPort: 80", "- containerPort: 80\n          name: http"},
			want: []string{"- containerPort: 80", "- containerPort: 80\n          name: http\n          protocol: TCP"}},
		{name: "a comment here and a value upstream", ours: []string{"# how many", "# ours"}, theirs: []string{"replicas: 1", "replicas: 2"},
			want: []string{"replicas: 1 # how many", "replicas: 2 # ours"}},
		{name: "a comment upstream and a value here", ours: []string{"replicas: 1", "replicas: 2"}, theirs: []string{"# how many", "# theirs"},
			want: []string{"replicas: 1 # how many", "replicas: 2 # theirs"}},
		{name: "the same field to different values", ours: []string{"web:1", "web:local"}, theirs: []string{"web:1", "web:2"},
			conflicts: []v1alpha1.Conflict{{Path: "spec.template.spec.containers[name=web].image", Base: "web:1", Ours: "web:local", Theirs: "web:2"}}},
		{name: "a list whose elements have no keys", ours: []string{"[--verbose]", "[--quiet]"}, theirs: []string{"[--verbose]", "[--verbose, --json]"},
			conflicts: []v1alpha1.Conflict{{Path: "spec.template.spec.containers[name=web].args", Base: "[--verbose]", Ours: "[--quiet]", Theirs: "[--verbose, --json]"}}},
		{name: "removed here and changed upstream", ours: []string{"  replicas: 1 # how many\n", ""}, theirs: []string{"replicas: 1", "replicas: 2"},
			conflicts: []v1alpha1.Conflict{{Path: "spec.replicas", Base: "1", Theirs: "2"}}},
		{name: "two conflicts", ours: []string{"replicas: 1", "replicas: 3", "log:1", "log:ours"}, theirs: []string{"replicas: 1", "replicas: 2", "log:1", "log:2"},
			conflicts: []v1alpha1.Conflict{{Path: "spec.replicas", Base: "1", Ours: "3", Theirs: "2"},
				{Path: "spec.template.spec.containers[name=log].image", Base: "log:1", Ours: "log:ours", Theirs: "log:2"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			sides := merge.Sides{
				Base:   content.Files{"a.yaml": deployment},
				Ours:   content.Files{"a.yaml": edit(t, deployment, test.ours...)},
				Theirs: content.Files{"a.yaml": edit(t, deployment, test.theirs...)},
			}
			merged, conflicts, err := merge.Upgrade(sides, merge.Options{})
			if err != nil {
				t.Fatal(err)
			}
			for i := range test.conflicts {
				test.conflicts[i].File, test.conflicts[i].Resource = "a.yaml", "Deployment.apps web"
			}
			if diff := cmp.Diff(test.conflicts, conflicts); diff != "" {
				t.Errorf("conflicts (-want +got):\n%s", diff)
			}
			if len(test.conflicts) > 0 {
				if merged != nil {
					t.Errorf("got files despite conflicts: %v", merged)
				}
				checkResolutions(t, sides, conflicts)
				return
			}
			if diff := cmp.Diff(edit(t, deployment, test.want...), merged["a.yaml"]); diff != "" {
				t.Errorf("merged (-want +got):\n%s", diff)
			}
		})
	}
}

// checkResolutions resolves the conflicts to each side, globally and individually, and compares the result with that
// side.
func checkResolutions(t *testing.T, sides merge.Sides, conflicts []v1alpha1.Conflict) {
	t.Helper()
	for _, take := range []v1alpha1.ConflictAction{v1alpha1.ConflictOurs, v1alpha1.ConflictTheirs} {
		all, open, err := merge.Upgrade(sides, merge.Options{Conflict: take})
		if err != nil || len(open) > 0 {
			t.Fatalf("%s: %v, %v", take, open, err)
		}
		var resolve []v1alpha1.ConflictResolution
		for _, conflict := range conflicts {
			resolve = append(resolve, v1alpha1.ConflictResolution{File: conflict.File, Path: conflict.Path, Take: take})
		}
		single, open, err := merge.Upgrade(sides, merge.Options{Resolve: resolve})
		if err != nil || len(open) > 0 {
			t.Fatalf("%s one by one: %v, %v", take, open, err)
		}
		if diff := cmp.Diff(all, single); diff != "" {
			t.Errorf("%s for all and one by one differ:\n%s", take, diff)
		}
		side := map[v1alpha1.ConflictAction]content.Files{v1alpha1.ConflictOurs: sides.Ours, v1alpha1.ConflictTheirs: sides.Theirs}[take]
		if diff := cmp.Diff(side, all); diff != "" {
			t.Errorf("%s, where all changes are in conflict (-want +got):\n%s", take, diff)
		}
	}
}

func TestAddedMovedAndDeletedObjects(t *testing.T) {
	object := func(name, value string) string {
		return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\ndata:\n  key: " + value + "\n"
	}
	both := object("a", "1") + "---\n" + object("b", "1")
	hook := func(prefix, limit string) string {
		return "apiVersion: batch/v1\nkind: Job\nmetadata:\n  generateName: " + prefix + "\n  annotations:\n    argocd.argoproj.io/hook: PreSync\nspec:\n  backoffLimit: " + limit + "\n"
	}
	for _, test := range []struct {
		name               string
		base, ours, theirs content.Files
		want               content.Files
	}{
		{"each side adds a file", content.Files{}, content.Files{"a": "1"}, content.Files{"b": "2"}, content.Files{"a": "1", "b": "2"}},
		{"deleted upstream, not changed here", content.Files{"a.yaml": both}, content.Files{"a.yaml": both + "---\n" + object("c", "1")},
			content.Files{"a.yaml": object("a", "1")}, content.Files{"a.yaml": object("a", "1") + "---\n" + object("c", "1")}},
		{"deleted here, changed upstream", content.Files{"a.yaml": both}, content.Files{"a.yaml": object("b", "1")},
			content.Files{"a.yaml": object("a", "2") + "---\n" + object("b", "2")}, content.Files{"a.yaml": object("b", "2")}},
		{"moved upstream, changed here", content.Files{"a.yaml": both}, content.Files{"a.yaml": object("a", "1") + "---\n" + object("b", "2")},
			content.Files{"a.yaml": object("a", "1"), "b.yaml": object("b", "1")}, content.Files{"a.yaml": object("a", "1"), "b.yaml": object("b", "2")}},
		{"moved here, changed upstream", content.Files{"a.yaml": both}, content.Files{"a.yaml": object("a", "1"), "b.yaml": object("b", "1")},
			content.Files{"a.yaml": object("a", "1") + "---\n" + object("b", "2")}, content.Files{"a.yaml": object("a", "1"), "b.yaml": object("b", "2")}},
		{"renamed here, with an origin comment", content.Files{"a.yaml": object("a", "1")},
			content.Files{"a.yaml": strings.Replace(object("mine", "1"), "metadata:", "metadata: # kpt-merge: /a", 1)},
			content.Files{"a.yaml": object("a", "2")},
			content.Files{"a.yaml": strings.Replace(object("mine", "2"), "metadata:", "metadata: # kpt-merge: /a", 1)}},
		{"a hook without a name added before one that is changed here", content.Files{"a.yaml": hook("a-", "1")}, content.Files{"a.yaml": hook("a-", "2")},
			content.Files{"a.yaml": hook("b-", "1") + "---\n" + hook("a-", "1")}, content.Files{"a.yaml": hook("b-", "1") + "---\n" + hook("a-", "2")}},
		{"a text changed upstream", content.Files{"a.md": "1"}, content.Files{"a.md": "1"}, content.Files{"a.md": "2"}, content.Files{"a.md": "2"}},
		{"all sides empty", content.Files{}, content.Files{}, content.Files{}, content.Files{}},
	} {
		t.Run(test.name, func(t *testing.T) {
			merged, conflicts, err := merge.Upgrade(merge.Sides{Base: test.base, Ours: test.ours, Theirs: test.theirs}, merge.Options{})
			if err != nil || len(conflicts) > 0 {
				t.Fatal(err, conflicts)
			}
			if diff := cmp.Diff(test.want, merged); diff != "" {
				t.Errorf("merged (-want +got):\n%s", diff)
			}
		})
	}
}

func TestTextFileConflict(t *testing.T) {
	sides := merge.Sides{Base: content.Files{"a.md": "1"}, Ours: content.Files{"a.md": "2"}, Theirs: content.Files{"a.md": "3"}}
	_, conflicts, err := merge.Upgrade(sides, merge.Options{})
	want := []v1alpha1.Conflict{{File: "a.md", Base: "1", Ours: "2", Theirs: "3"}}
	if diff := cmp.Diff(want, conflicts); err != nil || diff != "" {
		t.Error(err, diff)
	}
	checkResolutions(t, sides, conflicts)
}

func TestEditDeleteConflict(t *testing.T) {
	sides := merge.Sides{Base: content.Files{"a.yaml": deployment}, Ours: content.Files{"a.yaml": edit(t, deployment, "web:1", "web:local")}, Theirs: content.Files{}}
	_, conflicts, err := merge.Upgrade(sides, merge.Options{})
	if err != nil || len(conflicts) != 1 || conflicts[0].Resource != "Deployment.apps web" || conflicts[0].Path != "" || conflicts[0].Theirs != "" {
		t.Fatal(conflicts, err)
	}
	checkResolutions(t, sides, conflicts)
}

func TestUnusedResolutionIsRejected(t *testing.T) {
	sides := merge.Sides{Ours: content.Files{"a.yaml": deployment}}
	_, _, err := merge.Upgrade(sides, merge.Options{Resolve: []v1alpha1.ConflictResolution{{File: "a.yaml", Path: "spec.replica", Take: v1alpha1.ConflictOurs}}})
	if err == nil || !strings.Contains(err.Error(), "no conflict at a.yaml spec.replica") {
		t.Error(err)
	}
}

func TestDroppedChangeWarns(t *testing.T) {
	var files []string
	options := merge.Options{SamePackage: true, Warn: func(warning merge.Warning) { files = append(files, warning.File) }}
	merged, _, err := merge.Upgrade(merge.Sides{Base: content.Files{"a.md": "old"}, Ours: content.Files{}, Theirs: content.Files{"a.md": "new"}}, options)
	if err != nil || len(merged) != 0 || len(files) != 1 || files[0] != "a.md" {
		t.Errorf("got %v with warnings about %v: %v", merged, files, err)
	}
}

func TestConflictsMaskSecrets(t *testing.T) {
	side := func(value string) content.Files {
		return content.Files{
			"a.yaml":               "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ntype: " + value + "\nstringData: {password: hunter-" + value + "}\n",
			"b.yaml":               "apiVersion: v1\nkind: Secret\nmetadata: {name: b}\nstringData: {password: hunter-" + value + "}\n",
			"k/kustomization.yaml": "secretGenerator: [{name: c, envs: [c.env]}]\n", "k/c.env": "password=hunter-" + value,
		}
	}
	sides := merge.Sides{Base: side("base"), Ours: side("ours"), Theirs: side("theirs")}
	delete(sides.Theirs, "b.yaml")
	_, conflicts, err := merge.Upgrade(sides, merge.Options{})
	if got := fmt.Sprint(conflicts); err != nil || len(conflicts) != 4 || strings.Contains(got, "hunter") || !strings.Contains(got, "type base ours theirs") {
		t.Errorf("got %s, %v", got, err)
	}
}
