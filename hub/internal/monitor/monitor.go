package monitor

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"wheelwright.dev/wheelwright/hub/internal/state"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// scrapeTimeout bounds the wait for a cache that is not filled yet.
const scrapeTimeout = 5 * time.Second

// eventLimits apply to each object. The defaults allow 25 Events and then one in five minutes, and merge ten of one reason, which a few
// deliveries in a row exceed.
var eventLimits = record.CorrelatorOptions{BurstSize: 200, QPS: 0.1, MaxEvents: 100}

// Setup adds the monitor to the hub's manager. It runs on the leader alone.
func Setup(mgr manager.Manager, sources Sources) error {
	events, err := corev1client.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("creating a client for Events: %w", err)
	}
	initializeHistograms()
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		broadcaster := record.NewBroadcaster(record.WithContext(ctx), record.WithCorrelatorOptions(eventLimits))
		broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: events.Events("")})
		out := outputs{
			recorder: broadcaster.NewRecorder(mgr.GetScheme(), corev1.EventSource{Component: "wheelwright-hub"}),
			log:      mgr.GetLogger().WithName("monitor"), now: time.Now,
		}
		err := errors.Join(
			watch(ctx, mgr.GetCache(), &corev1alpha1.Application{}, newAnnouncer(out, "Application", state.OfApplication)),
			watch(ctx, mgr.GetCache(), &changev1alpha1.Space{}, newAnnouncer(out, "Space", state.OfSpace)),
			watch(ctx, mgr.GetCache(), &changev1alpha1.ChangeOrder{}, newAnnouncer(out, "ChangeOrder", state.OfChangeOrder)),
			watch(ctx, mgr.GetCache(), &packagev1alpha1.PackageRevision{}, newAnnouncer(out, "PackageRevision", state.OfPackageRevision)),
			watch(ctx, mgr.GetCache(), &packagev1alpha1.Repository{}, newAnnouncer(out, "Repository", state.OfRepository)),
		)
		if err != nil && ctx.Err() == nil {
			return err
		}
		return metrics.Hub.Serve(ctx, ctrlmetrics.Registry, func(report metrics.Report) error {
			ctx, cancel := context.WithTimeout(ctx, scrapeTimeout)
			defer cancel()
			found, err := list(ctx, mgr.GetCache())
			if err == nil {
				found.report(report, sources, time.Now())
			}
			return err
		})
	}))
}

// initializeHistograms starts their series at zero. Otherwise rate() would miss the first observation of each.
func initializeHistograms() {
	for _, kind := range []string{"Application", "Space", "ChangeOrder"} {
		metrics.DeliveryDuration.WithLabelValues(kind)
	}
	for _, gate := range []changev1alpha1.WaitingFor{
		changev1alpha1.WaitingForPrerequisites, changev1alpha1.WaitingForSoak, changev1alpha1.WaitingForChecks, changev1alpha1.WaitingForApproval,
		changev1alpha1.WaitingForPromotion, changev1alpha1.WaitingForWindow, changev1alpha1.WaitingForQueue,
	} {
		metrics.GateWait.WithLabelValues(string(gate))
	}
}

// watch does not wait for the informer to sync: the controllers, which do, could write a status before the handler is added.
func watch[T client.Object](ctx context.Context, informers cache.Informers, object T, handler *announcer[T]) error {
	informer, err := informers.GetInformer(ctx, object, cache.BlockUntilSynced(false))
	if err == nil {
		_, err = informer.AddEventHandler(handler)
	}
	if err != nil {
		return fmt.Errorf("watching the states of kind %s: %w", handler.kind, err)
	}
	return nil
}
