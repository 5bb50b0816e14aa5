package dispatch

import (
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// Each case changes one input of a healthy work, and checks the resulting feedback.
func TestRead(t *testing.T) {
	no, integer, text := false, int64(1), "true"
	manifest := func(w *workv1.ManifestWork) *workv1.ManifestCondition { return &w.Status.ResourceStatus.Manifests[0] }
	value := func(w *workv1.ManifestWork) *workv1.FeedbackValue { return &manifest(w).StatusFeedbacks.Values[0] }
	cases := map[string]struct {
		reason string
		mutate func(*Delivery, *Source)
		state  State
		want   string
	}{
		"Healthy": {"all conditions are met", func(*Delivery, *Source) {}, Healthy, condition.ReasonHealthy},
		"NoWork":  {"nothing was dispatched", func(_ *Delivery, s *Source) { s.Work = nil }, Unknown, ReasonNotDispatched},
		"OtherContent": {"the work carries other content", func(_ *Delivery, s *Source) {
			s.Work.Annotations[ContentHashAnnotation] = "v1:other"
		}, Unknown, ReasonNotDispatched},
		"NoHash": {"the work is not ours to read", func(_ *Delivery, s *Source) { s.Work.Annotations = nil }, Unknown, ReasonNotDispatched},
		"OtherOwner": {"same content, other owner", func(_ *Delivery, s *Source) {
			s.Work.Labels[OwnerUIDLabel] = "uid-2"
		}, Unknown, condition.ReasonClaimed},
		"StaleCache": {"the cache shows an older write", func(_ *Delivery, s *Source) { s.Stale = true }, Unknown, ReasonStaleCache},
		"StaleCacheOther": {"the cache shows an older write of other content, which must not be written once more", func(_ *Delivery, s *Source) {
			s.Stale, s.Work.Annotations[ContentHashAnnotation] = true, "v1:other"
		}, Unknown, ReasonStaleCache},
		"Terminating": {"the object is being removed", func(_ *Delivery, s *Source) { s.Work.DeletionTimestamp = &metav1.Time{Time: noon} }, Unknown, ReasonTerminating},
		"ClusterGone": {"no such cluster any more", func(_ *Delivery, s *Source) { s.Cluster = nil }, Unknown, ReasonClusterGone},
		"ClusterFalse": {"a dead API server behind a watch", func(_ *Delivery, s *Source) {
			s.Cluster.Status.Conditions[0].Status = metav1.ConditionFalse
		}, Unknown, ReasonClusterUnavailable},
		"ClusterUnknown": {"the cluster's lease expired", func(_ *Delivery, s *Source) {
			s.Cluster.Status.Conditions[0].Status = metav1.ConditionUnknown
		}, Unknown, ReasonClusterUnavailable},
		"ClusterSilent": {"a cluster that never reported", func(_ *Delivery, s *Source) { s.Cluster.Status.Conditions = nil }, Unknown, ReasonClusterUnavailable},
		"NoAddon":       {"no agent is installed", func(_ *Delivery, s *Source) { s.Addon = nil }, Unknown, ReasonAddonNotEnabled},
		"AddonSilent":   {"the agent never reported", func(_ *Delivery, s *Source) { s.Addon.Status.Conditions = nil }, Unknown, ReasonAddonUnavailable},
		"AddonStopped": {"the agent's lease expired", func(_ *Delivery, s *Source) {
			s.Addon.Status.Conditions[0].Status = metav1.ConditionFalse
		}, Unknown, ReasonAddonUnavailable},
		"NoManifestStatus": {"the agent has not seen the work", func(_ *Delivery, s *Source) {
			s.Work.Status.ResourceStatus.Manifests = nil
		}, Unknown, ReasonNotApplied},
		"NoWorkApplied":   {"no condition on the work", func(_ *Delivery, s *Source) { s.Work.Status.Conditions = nil }, Unknown, ReasonNotApplied},
		"WorkAppliedOld":  {"applied at an older generation", func(_ *Delivery, s *Source) { s.Work.Status.Conditions[0].ObservedGeneration = 3 }, Unknown, ReasonNotApplied},
		"ManifestOfOCM11": {"the manifest's Applied has no generation", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions[0].ObservedGeneration = 0 }, Healthy, condition.ReasonHealthy},
		"ManifestOld":     {"the manifest's Applied is older", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions[0].ObservedGeneration = 3 }, Unknown, ReasonNotApplied},
		"GenerationRace":  {"the spec was edited while feedback was in flight", func(_ *Delivery, s *Source) { s.Work.Generation = 5 }, Unknown, ReasonNotApplied},
		"ManifestRefused": {"the spoke refused it", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions[0].Status = metav1.ConditionFalse }, Unknown, condition.ReasonApplyFailed},
		"WorkFailed":      {"the work as a whole failed", func(_ *Delivery, s *Source) { s.Work.Status.Conditions[0].Status = metav1.ConditionFalse }, Unknown, condition.ReasonApplyFailed},
		"ObjectGone":      {"a value outlives its object", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions[1].Status = metav1.ConditionFalse }, Unknown, ReasonNotAvailable},
		"ObjectUnread":    {"the object cannot be read", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions[1].Status = metav1.ConditionUnknown }, Unknown, ReasonNotAvailable},
		"NoAvailable":     {"no Available condition", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions = manifest(s.Work).Conditions[:1] }, Unknown, ReasonNotProcessed},
		"FeedbackFailed":  {"the path failed", func(_ *Delivery, s *Source) { manifest(s.Work).Conditions[2].Status = metav1.ConditionFalse }, Unknown, ReasonFeedbackFailed},
		"NoValue":         {"the spoke has not processed it", func(_ *Delivery, s *Source) { manifest(s.Work).StatusFeedbacks.Values = nil }, Unknown, ReasonNotProcessed},
		"OldRevision":     {"the value of an older revision", func(_ *Delivery, s *Source) { value(s.Work).Name = FeedbackName("r6") }, Unknown, ReasonNotProcessed},
		"StringTrue": {"a string that says true", func(_ *Delivery, s *Source) {
			value(s.Work).Value = workv1.FieldValue{Type: workv1.String, String: &text}
		}, Unknown, ReasonFeedbackType},
		"IntegerOne": {"an integer is not a boolean", func(_ *Delivery, s *Source) {
			value(s.Work).Value = workv1.FieldValue{Type: workv1.Integer, Integer: &integer}
		}, Unknown, ReasonFeedbackType},
		"BooleanNil": {"a boolean without a value", func(_ *Delivery, s *Source) { value(s.Work).Value.Boolean = nil }, Unknown, ReasonFeedbackType},
		"False":      {"not healthy, within the deadline", func(_ *Delivery, s *Source) { value(s.Work).Value.Boolean = &no }, Unhealthy, condition.ReasonProgressing},
		"FalseTooLong": {"not healthy after the deadline", func(_ *Delivery, s *Source) {
			value(s.Work).Value.Boolean, s.Now = &no, noon.Add(11*time.Minute)
		}, Unhealthy, condition.ReasonProgressDeadlineExceeded},
		"FalseNotTooLong": {"not healthy after the deadline, and the Component has a longer one", func(d *Delivery, s *Source) {
			value(s.Work).Value.Boolean, s.Now = &no, noon.Add(11*time.Minute)
			d.Content.object.Object["spec"].(map[string]any)["progressDeadlineSeconds"] = int64(1200)
		}, Unhealthy, condition.ReasonProgressing},
		"EditOnOCM11": {"the manifest's Applied did not move with the edit", func(_ *Delivery, s *Source) {
			value(s.Work).Value.Boolean = &no
			s.Now = noon.Add(time.Hour)
			s.Work.Annotations[SequenceAnnotation] = strconv.FormatInt(s.Now.Add(-time.Minute).UnixMicro(), 10)
		}, Unhealthy, condition.ReasonProgressing},
		"TrueAfterDeadline": {"the deadline is for the unhealthy only", func(_ *Delivery, s *Source) { s.Now = noon.Add(time.Hour) }, Healthy, condition.ReasonHealthy},
		"OtherObject":       {"status of another object of the work", func(_ *Delivery, s *Source) { manifest(s.Work).ResourceMeta.Name = "shop-api" }, Unknown, ReasonNotApplied},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			d := delivery(t)
			source := Source{Work: healthyWork(d), Cluster: availableCluster("dev-eu"), Addon: availableAddon("dev-eu"), Now: noon.Add(time.Minute), ProgressDeadline: 10 * time.Minute}
			c.mutate(&d, &source)
			got := Read(d, source)
			if got.State != c.state || got.Reason != c.want {
				t.Errorf("%s: got %s/%s (%s), want %s/%s", c.reason, got.State, got.Reason, got.Message, c.state, c.want)
			}
			if got.State != Healthy && got.Message == "" {
				t.Errorf("%s: feedback that is not Healthy needs a message", c.reason)
			}
		})
	}
}

func TestReadReportsProgressDeadline(t *testing.T) {
	no := false
	d := delivery(t)
	work := healthyWork(d)
	work.Status.ResourceStatus.Manifests[0].StatusFeedbacks.Values[0].Value.Boolean = &no
	got := Read(d, Source{Work: work, Cluster: availableCluster("dev-eu"), Addon: availableAddon("dev-eu"), Now: noon, ProgressDeadline: 10 * time.Minute})
	want := Feedback{State: Unhealthy, Reason: condition.ReasonProgressing, Message: got.Message, Revision: revision, Since: noon, Deadline: noon.Add(10 * time.Minute)}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A boolean cannot distinguish a slow rollout from a rejected object, so the message points to a command that can.
func TestUnhealthyMessage(t *testing.T) {
	no := false
	source := func(change func(*workv1.ManifestCondition)) Source {
		work := healthyWork(delivery(t))
		change(&work.Status.ResourceStatus.Manifests[0])
		return Source{Work: work, Cluster: availableCluster("dev-eu"), Addon: availableAddon("dev-eu"), Now: noon, ProgressDeadline: time.Minute}
	}
	unhealthy := source(func(m *workv1.ManifestCondition) { m.StatusFeedbacks.Values[0].Value.Boolean = &no })
	late := unhealthy
	late.Now = noon.Add(time.Hour)
	const hint = "; for details, run wheel why component shop-web -n shop --context dev-eu"
	for name, c := range map[string]struct {
		source Source
		want   string
	}{
		"no answer": {source(func(m *workv1.ManifestCondition) { m.StatusFeedbacks.Values = nil }),
			"delivered, but its health is not known yet: the agent is reconciling it, or it is waiting for something" + hint},
		"not healthy":   {unhealthy, "delivered, but not healthy yet: it needs more time, or the cluster rejects some of its objects" + hint},
		"past deadline": {late, "not healthy 1m0s after delivery" + hint},
		"rejected": {source(func(m *workv1.ManifestCondition) {
			m.Conditions[0].Status, m.Conditions[0].Message = metav1.ConditionFalse, "admission webhook says no"
		}), "the work agent could not apply it: admission webhook says no"},
	} {
		if got := Read(delivery(t), c.source); got.Message != c.want {
			t.Errorf("%s: got %q, want %q", name, got.Message, c.want)
		}
	}
}
