package ocm

import (
	"context"
	"fmt"

	toolscache "k8s.io/client-go/tools/cache"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"wheelwright.dev/wheelwright/dispatch"
)

// WatchAnswers lets the first healthy feedback for any write answer for its cluster, at all gates. That proves what the answer to a
// query would: both agents have worked since the write. Without it, such feedback counts only while the write itself is recent.
func WatchAnswers(ctx context.Context, informers cache.Informers, p *Dispatcher) error {
	informer, err := informers.GetInformer(ctx, &workv1.ManifestWork{})
	if err == nil {
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{UpdateFunc: func(before, after any) {
			p.observe(before.(*workv1.ManifestWork), after.(*workv1.ManifestWork))
		}})
	}
	if err != nil {
		return fmt.Errorf("watching the feedback of ManifestWorks: %w", err)
	}
	return nil
}

// observe ignores an event that shows a write together with its feedback. It comes from a list after a broken watch, and may be late.
func (p *Dispatcher) observe(before, after *workv1.ManifestWork) {
	if written := dispatch.WrittenAt(after); dispatch.WrittenAt(before).Equal(written) && dispatch.IsHealthy(after) && !dispatch.IsHealthy(before) {
		p.heartbeats.forCluster(after.Namespace).recordArrival(written, p.now())
	}
}
