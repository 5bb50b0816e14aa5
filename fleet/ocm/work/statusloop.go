package work

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// statusLoop reports the availability and feedback of applied objects.
type statusLoop struct {
	*reconcile.Loop
	hubClient *hubClient
	works     workLister
	objects   *objectReader
	interval  time.Duration
	feedback  FeedbackMode
}

// observation is the result of reading one object.
type observation struct {
	available metav1.Condition
	values    []workv1.FeedbackValue
	synced    *metav1.Condition // nil when the object could not be read
}

// sync updates the status of a work. It uses the manifests in the status, because the spec may not have been applied
// yet.
func (l *statusLoop) sync(ctx context.Context, name string) (time.Duration, error) {
	work := l.works.get(name)
	if work == nil || !work.managed() || !work.applied() {
		return 0, nil
	}
	observations := map[workv1.ManifestResourceMeta]observation{}
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		observations[manifest.ResourceMeta] = l.observe(ctx, work, manifest.ResourceMeta)
	}
	err := l.hubClient.updateStatus(ctx, work, func(current *manifestWork) workv1.ManifestWorkStatus {
		return withObservations(current.Status, observations, current.Generation)
	})
	return wait.Jitter(l.interval, 0.9), err
}

func (l *statusLoop) observe(ctx context.Context, work *manifestWork, object workv1.ManifestResourceMeta) observation {
	live, err := l.objects.read(ctx, object)
	observed := observation{available: manifestAvailable(object, err)}
	if err != nil {
		return observed
	}
	config := selectConfig(object, work.Spec.ManifestConfigs)
	l.syncWatch(ctx, work.Name, object, config.FeedbackScrapeType)
	values, synced := evaluate(live, config.FeedbackRules)
	observed.values, observed.synced = values, &synced
	return observed
}

// syncWatch starts or stops watching object according to its scrape type.
func (l *statusLoop) syncWatch(ctx context.Context, work string, object workv1.ManifestResourceMeta, scrape scrapeType) {
	if scrape != scrapeWatch || l.feedback == PollOnly {
		l.objects.unwatch(work, object)
		return
	}
	if err := l.objects.watch(work, object); err != nil {
		klog.FromContext(ctx).Error(err, "Polling the feedback of an object instead of watching it", "work", work, "name", object.Name)
	}
}

// withObservations merges observations into status. An unreadable object keeps its previous feedback values, and its
// Available condition is not True.
func withObservations(
	status workv1.ManifestWorkStatus, observations map[workv1.ManifestResourceMeta]observation, generation int64,
) workv1.ManifestWorkStatus {
	next := *status.DeepCopy()
	for i := range next.ResourceStatus.Manifests {
		manifest := &next.ResourceStatus.Manifests[i]
		observed, ok := observations[manifest.ResourceMeta]
		if !ok {
			continue
		}
		meta.SetStatusCondition(&manifest.Conditions, observed.available)
		if observed.synced == nil {
			continue
		}
		if !equality.Semantic.DeepEqual(manifest.StatusFeedbacks.Values, observed.values) {
			// Reset the transition time whenever the values change.
			meta.RemoveStatusCondition(&manifest.Conditions, feedbackSynced)
		}
		meta.SetStatusCondition(&manifest.Conditions, *observed.synced)
		manifest.StatusFeedbacks.Values = observed.values
	}
	meta.SetStatusCondition(&next.Conditions, workAvailable(next.ResourceStatus.Manifests, generation))
	return next
}
