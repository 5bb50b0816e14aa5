package application

import (
	"context"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestPruneHistoryAvoidsLiveList(t *testing.T) {
	for name, tc := range map[string]struct {
		limit       int32
		staleCache  bool
		lists, kept int
	}{
		"within the limit":                    {limit: 2, kept: 3},
		"over the limit":                      {limit: 1, lists: 1, kept: 2},
		"the cache lacks the newest revision": {limit: 1, staleCache: true, lists: 1, kept: 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			app := s.rollOut()
			for _, image := range []string{"b", "c"} {
				s.edit(setImage(image))
				app = s.rollOut()
			}
			app.Spec.RevisionHistoryLimit = ptr.To(tc.limit)
			hub, lists := s.hubClient.(client.WithWatch), 0
			s.hubReader = interceptor.NewClient(hub, interceptor.Funcs{List: func(ctx context.Context, _ client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
				if _, isHistory := list.(*appsv1.ControllerRevisionList); isHistory {
					lists++
				}
				return hub.List(ctx, list, options...)
			}})
			s.hubClient = interceptor.NewClient(hub, interceptor.Funcs{List: func(ctx context.Context, _ client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
				err := hub.List(ctx, list, options...)
				if history, isHistory := list.(*appsv1.ControllerRevisionList); isHistory && tc.staleCache {
					history.Items = slices.DeleteFunc(history.Items, func(item appsv1.ControllerRevision) bool { return item.Labels[RevisionLabel] == "3" })
				}
				return err
			}})
			testkit.Must(t, s.pruneHistory(t.Context(), app))
			kept, err := History(t.Context(), hub, app)
			if err != nil || lists != tc.lists || len(kept) != tc.kept {
				t.Errorf("%d revisions are kept after %d live lists, want %d after %d: %v", len(kept), lists, tc.kept, tc.lists, err)
			}
		})
	}
}
