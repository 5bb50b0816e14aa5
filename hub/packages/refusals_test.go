package packages_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	cli "wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestExistingPackageIsNotReplaced(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	upstream := team.draft("main", initTask())
	upstream.Name, upstream.Spec.PackageName = "blueprints.other.main", "other"
	testkit.Must(team, team.alice.Create(t.Context(), upstream))
	team.publish(upstream)
	web, early := team.draft("first", initTask()), team.draft("early", cloneOf(upstream.Name))
	testkit.Must(team, team.alice.Create(t.Context(), web))
	testkit.Must(team, team.alice.Create(t.Context(), early))
	team.await(early, ready)
	team.publish(web)

	refused := fails(condition.ReasonTaskFailed, "package web exists in repository blueprints already: edit or upgrade its revision blueprints.web.first")
	testkit.Must(team, team.change(team.alice, early, propose("alice")))
	team.await(early, ready)
	testkit.Must(team, team.change(team.bob, early, team.approval("bob", early)))
	team.await(early, refused)
	for _, late := range []*v1alpha1.PackageRevision{team.draft("none"), team.draft("init", initTask()), team.draft("clone", cloneOf(upstream.Name))} {
		testkit.Must(team, team.alice.Create(t.Context(), late))
		team.await(late, refused)
	}

	// Alice may propose the deletion, but not carry it out.
	team.await(web, ready)
	err := cli.Hub{Client: team.client("alice"), Namespace: team.namespace}.Remove(t.Context(), web)
	if team.await(web, ready); err == nil || web.Status.Lifecycle != v1alpha1.Published {
		t.Errorf("a deletion without the permission returns %v, and leaves it %s", err, web.Status.Lifecycle)
	}
}

func TestInvalidGitAddressIsRejected(t *testing.T) {
	inGit := func(address string) v1alpha1.RepositorySpec {
		return v1alpha1.RepositorySpec{Type: v1alpha1.RepositoryTypeGit, Git: &v1alpha1.GitRepository{Repo: address}}
	}
	team := newTeam(t, inGit("https://127.0.0.1:99999/a.git"))
	for address, valid := range map[string]bool{
		"https://example.com/a.git": true, "https://org@example.com/org/My Project/_git/a": true, "ssh://git@example.com:7999/a.git": true, "http://[::1]:80/a": true,
		"git@example.com:team/a.git": true, "example.com:/srv/a.git": true, "file:///srv/a.git": true, "/srv/a.git": true,
		"example.com/team/a.git": false, "htps://example.com/a.git": false, "https:///a.git": false, "https://example.com/a.git?ref=v1": false,
		"https://me:secret@example.com/a.git": false,
	} {
		err := team.alice.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: team.named("other"), Spec: inGit(address)}, client.DryRunAll)
		if (err == nil) != valid || err != nil && !strings.Contains(err.Error(), "spec.git.repo must") {
			t.Errorf("%s returns %v", address, err)
		}
	}
	web := team.draft("main", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(web, fails(condition.ReasonTaskFailed, "its port is out of range"))
}
