package source

import (
	"context"
	"time"

	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// repoIndex finds the Spaces that follow an address.
const repoIndex = "source/spec.git.repo"

func repoOf(object client.Object) []string {
	if spec := object.(*changev1alpha1.Space).Spec.Git; spec != nil {
		return []string{spec.Repo}
	}
	return nil
}

// onPush polls a repository early when the webhook receiver of any replica has marked one of its Spaces. All of its
// Spaces share one listing, because they request the same time. A new leader polls anyway, so it can ignore earlier
// marks.
func (r *Reconciler) onPush(ctx context.Context, e event.UpdateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	before, marked := e.ObjectOld.(*changev1alpha1.Space), e.ObjectNew.(*changev1alpha1.Space)
	if marked.Spec.Git == nil || marked.Status.LastPushTime.Equal(before.Status.LastPushTime) {
		return
	}
	spaces, now := &changev1alpha1.SpaceList{}, time.Now() // the mark's time comes from another replica's clock
	if err := r.hubClient.List(ctx, spaces, client.MatchingFields{repoIndex: marked.Spec.Git.Repo}, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot list the Spaces of a repository", "space", client.ObjectKeyFromObject(marked))
	}
	for i := range spaces.Items {
		r.states.get(&spaces.Items[i]).cursor.want(now)
		queue.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&spaces.Items[i])})
	}
}
