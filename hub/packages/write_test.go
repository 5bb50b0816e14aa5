package packages

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestDownstreamCountOfNewDraft(t *testing.T) {
	for name, tc := range map[string]struct {
		source, draft     v1alpha1.Lifecycle
		isOld, hasVariant bool
		want              int32
	}{
		"the latest revision":          {source: v1alpha1.Published},
		"the draft has its status":     {source: v1alpha1.Published, draft: v1alpha1.Draft, want: 1},
		"the deletion is proposed":     {source: v1alpha1.DeletionProposed, want: 1},
		"the source is a draft":        {source: v1alpha1.Draft, hasVariant: true, want: 2},
		"an old revision":              {source: v1alpha1.Published, isOld: true, want: 1},
		"an old revision that is used": {source: v1alpha1.Published, isOld: true, hasVariant: true, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			revision := func(pkg, workspace string, status v1alpha1.PackageRevisionStatus) *v1alpha1.PackageRevision {
				return &v1alpha1.PackageRevision{
					ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints." + pkg + "." + workspace},
					Spec:       v1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: pkg, WorkspaceName: workspace}, Status: status,
				}
			}
			now := metav1.Now()
			source := revision("web", "first", v1alpha1.PackageRevisionStatus{Lifecycle: tc.source, Revision: 1, PublishTimestamp: &now})
			draft := revision("web", "next", v1alpha1.PackageRevisionStatus{Lifecycle: tc.draft})
			draft.Spec.Tasks = []v1alpha1.Task{{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: source.Name}}}}
			builder := fake.NewClientBuilder().WithScheme(newHub(t).Scheme()).WithObjects(source, draft)
			if tc.isOld {
				builder.WithObjects(revision("web", "second", v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Published, Revision: 2, PublishTimestamp: &now}))
			}
			if tc.hasVariant {
				builder.WithObjects(revision("shop", "first", v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Published, Upstream: source.Name}))
			}
			testkit.Must(t, addIndexes(t.Context(), index{builder}))
			testkit.Must(t, (&Reconciler{hubClient: builder.Build()}).updateRelations(t.Context(), source))
			if source.Status.Downstreams != tc.want {
				t.Errorf("got %d downstreams, want %d", source.Status.Downstreams, tc.want)
			}
		})
	}
}

func TestOldContentsAreDeletedOnce(t *testing.T) {
	draft := &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web.main"}}
	published := draft.DeepCopy()
	draft.Status = v1alpha1.PackageRevisionStatus{Resources: "present", History: []v1alpha1.Change{{Resources: "present"}, {Resources: "earlier"}}}
	published.Status.Resources = "blueprints.web.v1"
	hub := &crashingHub{WithWatch: newHub(t)}
	testkit.Must(t, newProcess(t, hub.client()).removeOld(t.Context(), draft, published))
	if hub.writes != 2 {
		t.Errorf("two contents are deleted with %d requests", hub.writes)
	}
}
