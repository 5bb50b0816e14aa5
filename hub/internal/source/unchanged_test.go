package source

import (
	"maps"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestBuildsOnlyOnInputChange(t *testing.T) {
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, server.Stop()) })
	url, err := server.Create(t.Context(), "all")
	testkit.Must(t, err)
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(t, err)
	remote, err := remotes.Get(url, git.Credentials{})
	testkit.Must(t, err)
	r, f := &Reconciler{remotes: remotes}, gitFacts(changev1alpha1.GitSource{Directory: "shop"})
	files := content.Files{}
	for _, step := range []struct {
		subject   string
		files     content.Files
		restarted bool
		isBuilt   bool
	}{
		{"the first", content.Files{"shop/kustomization.yaml": "resources: [../base]", "base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": configMap("a")}, false, true},
		{"another application", content.Files{"billing/b.yaml": configMap("b")}, false, false},
		{"another one after a restart", content.Files{"billing/b.yaml": configMap("c")}, true, false},
		{"the shared base", content.Files{"base/a.yaml": configMap("d")}, true, true},
		{"a missing base", content.Files{"shop/kustomization.yaml": "resources: [../later]"}, false, true},
		{"another application while it is invalid", content.Files{"README.md": "text"}, false, false},
		{"the base that was missing", content.Files{"later/kustomization.yaml": "namePrefix: a\nresources: [../base]"}, false, true},
	} {
		maps.Copy(files, step.files)
		commit, err := server.Commit(t.Context(), "all", step.subject, files)
		testkit.Must(t, err, remote.ListSince(t.Context(), time.Now()).Err)
		if step.restarted {
			f.state.build.inputs = ""
		}
		tip := head{remote: remote, ref: branches + "main", commit: commit}
		build, err := r.reusableBuild(t.Context(), f, tip, f.state.build)
		if testkit.Must(t, err); (build == nil) != step.isBuilt {
			t.Fatalf("%s: got %+v, want it built: %t", step.subject, build, step.isBuilt)
		}
		if build == nil {
			_, err = r.read(t.Context(), f, tip)
			testkit.Must(t, err)
		}
		if got := f.state.build.commit; got.ID != commit || got.Subject != step.subject {
			t.Errorf("%s: last build is for %+v", step.subject, got)
		}
	}
}

func TestUndeliveredFileDoesNotChangePackage(t *testing.T) {
	files := content.Files{"shop/a.yaml": configMap("a"), "shop/README.md": "text"}
	r, tip := serve(t, files)
	f := gitFacts(changev1alpha1.GitSource{Directory: "shop"})
	trimmed, err := r.read(t.Context(), f, tip)
	if _, isKept := trimmed["README.md"]; err != nil || isKept || len(f.state.build.skipped) != 1 {
		t.Fatalf("the package has %v and skips %v (%v)", trimmed.Paths(), f.state.build.skipped, err)
	}

	// Earlier releases published the whole directory, and an upgrade must not publish the same commit again.
	trimmed["README.md"] = files["shop/README.md"]
	published := packagev1alpha1.PackageRevision{}
	published.Spec.Commit, published.Status.PublishTimestamp = &packagev1alpha1.Commit{ContentHash: trimmed.Hash()}, f.state.build.commit.Time
	f.revisions = append(f.revisions, published)
	_, err = r.read(t.Context(), f, tip)
	if testkit.Must(t, err); f.state.build.commit.ContentHash != published.Spec.Commit.ContentHash {
		t.Error("the content differs from the published one")
	}
}

func TestIsOnlyNewCommit(t *testing.T) {
	at := func(commit, reason, rest string, edit func(*changev1alpha1.GitSourceStatus)) *changev1alpha1.Space {
		space := &changev1alpha1.Space{}
		space.Status.Git = &changev1alpha1.GitSourceStatus{Ref: branches + "main", Commit: commit, PackageRevision: "first"}
		if edit != nil {
			edit(space.Status.Git)
		}
		setCondition(space, readinessf(reason, "%s%s", head{ref: branches + "main", commit: commit}, rest))
		space.Status.Conditions[0].LastTransitionTime.Reset()
		return space
	}
	const published, invalid = condition.ReasonPublished, condition.ReasonInvalidSource
	for name, tc := range map[string]struct {
		stored, next     *changev1alpha1.Space
		isRepeated, want bool
	}{
		"the same content":     {at("a", published, "", nil), at("b", published, "", func(s *changev1alpha1.GitSourceStatus) { s.Skipped = []string{"README.md"} }), false, true},
		"a requested fetch":    {at("a", published, "", nil), at("b", published, "", func(s *changev1alpha1.GitSourceStatus) { s.LastHandledFetch = "1" }), true, false},
		"another revision":     {at("a", published, "", nil), at("b", published, "", func(s *changev1alpha1.GitSourceStatus) { s.PackageRevision = "second" }), false, false},
		"another message":      {at("a", published, "", nil), at("b", published, "; more", nil), true, false},
		"still invalid":        {at("a", invalid, ": why", nil), at("b", invalid, ": why", nil), true, true},
		"an attempt to fix it": {at("a", invalid, ": why", nil), at("b", invalid, ": why", nil), false, false},
	} {
		if got := isOnlyNewCommit(tc.stored, tc.next, &buildResult{isRepeated: tc.isRepeated}); got != tc.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
