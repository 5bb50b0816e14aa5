package source

import (
	"fmt"
	"math"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/packages/git"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestChooseReference(t *testing.T) {
	listing := &git.Listing{DefaultBranch: "trunk", References: map[string]string{branches + "trunk": "a", branches + "3.0.0": "a"}}
	for tag := range strings.FieldsSeq("v1.9.0 v1.10.0 v1.10.0^{} 1.2.0 v2.0.0-rc.1 20240101 v7 8.1 latest web/v4.0.0") {
		listing.References[tags+tag] = "a"
	}
	for _, tc := range []struct {
		spec       changev1alpha1.GitSource
		last, want string
	}{
		{want: branches + "trunk"},
		{spec: changev1alpha1.GitSource{Branch: "main"}, want: "no branch main (its default branch is trunk)"},
		{spec: changev1alpha1.GitSource{Semver: "*"}, want: tags + "v1.10.0"}, // sorted by version, ignoring dates, branches and prereleases
		{spec: changev1alpha1.GitSource{Semver: ">=1.0.0-0"}, want: tags + "v2.0.0-rc.1"},
		{spec: changev1alpha1.GitSource{Semver: "<1.9"}, want: tags + "1.2.0"},
		{spec: changev1alpha1.GitSource{Semver: "*", TagPrefix: "web/"}, want: tags + "web/v4.0.0"},
		{spec: changev1alpha1.GitSource{Semver: "5.x"}, want: "in the range 5.x"},
		{spec: changev1alpha1.GitSource{Semver: "newest"}, want: "is not a range"},
		{spec: changev1alpha1.GitSource{Semver: "1.x"}, last: "v1.11.0", want: "the published tag v1.11.0 is gone"},
		{spec: changev1alpha1.GitSource{Semver: "<1.11"}, last: "v1.11.0", want: tags + "v1.10.0"},
	} {
		got, err := chooseReference(&tc.spec, listing, &packagev1alpha1.Commit{Ref: tags + tc.last})
		if err == nil && got != tc.want || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%+v: got %q, %v; want %s", tc.spec, got, err, tc.want)
		}
	}
}

func TestWritesInto(t *testing.T) {
	output := &packagev1alpha1.GitRepository{Repo: "git@git.example.com:team/Shop.git", Branch: "main", Directory: "out"}
	for _, tc := range []struct {
		repo, ref, directory string
		want                 bool
	}{
		{"https://git.example.com/team/shop", "main", "", true},
		{"ssh://git@git.example.com/team/shop.git", "main", "/out/shop-dev/sub", true},
		{"https://git.example.com/team/shop", "main", "out/shop", false},
		{"https://git.example.com/team/shop", "next", "", false},
		{"https://git.example.com/team/other", "main", "", false},
	} {
		if got := writesInto(output, "shop-dev", &changev1alpha1.GitSource{Repo: tc.repo, Directory: tc.directory}, branches+tc.ref); got != tc.want {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}

// history returns published, hub-created revisions that are named after the package and their number.
func history(name string, count int) []packagev1alpha1.PackageRevision {
	revisions := make([]packagev1alpha1.PackageRevision, count)
	for i := range revisions {
		revisions[i].ObjectMeta = metav1.ObjectMeta{Name: fmt.Sprint(name, i+1), Labels: map[string]string{changev1alpha1.SourceLabel: name}}
		revisions[i].Status = packagev1alpha1.PackageRevisionStatus{Revision: int64(i + 1), PublishTimestamp: &metav1.Time{}}
	}
	return revisions
}

func orderOf(number int64, phase changev1alpha1.ChangeOrderPhase, reverts string) *changev1alpha1.ChangeOrder {
	return &changev1alpha1.ChangeOrder{
		ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("order", number, reverts)}, Spec: changev1alpha1.ChangeOrderSpec{Reverts: reverts},
		Status: changev1alpha1.ChangeOrderStatus{Phase: phase, RevisionNumber: number, PackageRevision: fmt.Sprint("base", number)},
	}
}

func TestOnlyUnneededRevisionsExpire(t *testing.T) {
	base, prod := history("base", 10), history("prod", 6)
	base[1].Labels = nil // created by a user
	base[2].Status.Downstreams = 1
	base[5].Spec.Tasks = []packagev1alpha1.Task{{Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: "base5"}}}}
	for i := 3; i < 6; i++ { // failed changes after prod3
		prod[i].Labels = map[string]string{changev1alpha1.OrderLabel: "failed", changev1alpha1.StoppedLabel: "true"}
	}
	spaces := map[string]*changev1alpha1.Space{"prod": {Status: changev1alpha1.SpaceStatus{Release: &changev1alpha1.Release{PackageRevision: "prod2"}}}}
	orders := []*changev1alpha1.ChangeOrder{orderOf(4, changev1alpha1.PhaseComplete, ""), orderOf(6, changev1alpha1.PhaseWaiting, "")}
	var got []string
	for _, revision := range expired([][]*packagev1alpha1.PackageRevision{byNumber(base), byNumber(prod)}, 2, spaces, orders) {
		got = append(got, revision.Name)
	}
	if want := "base1 base4 base7 base8 prod1 prod4"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestRollbackTargetOutlastsAbortedOrders(t *testing.T) {
	staging := history("staging", 10)
	var orders []*changev1alpha1.ChangeOrder
	for _, number := range []int64{3, 4, 6, 7, 8, 9, 10} {
		order := orderOf(number, changev1alpha1.PhaseAborted, "")
		orders, staging[number-1].Labels = append(orders, order), map[string]string{changev1alpha1.OrderLabel: order.Name}
	}
	var got []string
	for _, revision := range expired([][]*packagev1alpha1.PackageRevision{byNumber(staging)}, 2, nil, orders) {
		got = append(got, revision.Name)
	}
	if want := "staging1 staging3 staging4 staging6 staging7 staging8"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestNewVariantClonesProvenRevision(t *testing.T) {
	const complete, waiting = changev1alpha1.PhaseComplete, changev1alpha1.PhaseWaiting
	base, dev := history("base", 5), history("dev", 3)
	for i, upstream := range []string{"base1", "base2", "base5"} {
		dev[i].Status.Upstream = upstream
	}
	for _, tc := range []struct {
		orders []*changev1alpha1.ChangeOrder
		want   string
	}{
		{nil, "base5 dev3"},
		{[]*changev1alpha1.ChangeOrder{orderOf(2, complete, "")}, "base2 dev2"},
		{[]*changev1alpha1.ChangeOrder{orderOf(2, changev1alpha1.PhaseAborted, ""), orderOf(5, complete, "")}, "base5 dev3"},
		{[]*changev1alpha1.ChangeOrder{orderOf(2, complete, ""), orderOf(5, waiting, "")}, "base2 dev2"},
		{[]*changev1alpha1.ChangeOrder{orderOf(2, complete, ""), orderOf(5, complete, ""), orderOf(5, complete, "order5")}, "base2 dev2"},
		{[]*changev1alpha1.ChangeOrder{orderOf(2, waiting, "")}, "base1 dev1"},
	} {
		limit := provenNumber(tc.orders)
		got := chooseOriginal([][]packagev1alpha1.PackageRevision{base}, limit).Name + " " + chooseOriginal([][]packagev1alpha1.PackageRevision{dev, base}, limit).Name
		if got != tc.want {
			t.Errorf("with %d orders and the limit %d: got %s, want %s", len(tc.orders), limit, got, tc.want)
		}
	}
	if got := chooseOriginal([][]packagev1alpha1.PackageRevision{nil}, math.MaxInt64); got != nil {
		t.Errorf("an upstream without revisions: got %s", got.Name)
	}
}

func TestBuildFromStatus(t *testing.T) {
	followed := &history("base", 1)[0]
	followed.Spec.Commit = &packagev1alpha1.Commit{ID: "first", ContentHash: "hash"}
	space := &changev1alpha1.Space{Status: changev1alpha1.SpaceStatus{Git: &changev1alpha1.GitSourceStatus{Commit: "unrelated", PackageRevision: followed.Name}}}
	setCondition(space, readiness{reason: condition.ReasonPublished})
	if read := buildFromStatus(space, followed); read == nil || read.commit.ID != "unrelated" || read.commit.ContentHash != "hash" {
		t.Errorf("got %+v", read)
	}
	setCondition(space, readiness{reason: condition.ReasonInvalidSource})
	if read := buildFromStatus(space, followed); read != nil {
		t.Errorf("an invalid commit is taken for %+v", read)
	}
}
