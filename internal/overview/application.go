package overview

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/component/artifacts"
	"wheelwright.dev/wheelwright/internal/component/class"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

func applicationRow(app *corev1alpha1.Application) Row {
	rollout := rolloutOf(app)
	row := Row{
		Namespace: app.Namespace, Name: app.Name, Kind: KindApplication, Applications: []string{app.Name}, TargetNamespace: app.Namespace,
		Version: applicationVersion(app, intendedRevision(app)), Status: OfApplication(app), Updated: lastWrite(app),
		Clusters: Clusters{
			Desired: app.Status.Counts.Clusters, Healthy: rollout.Healthy, Progressing: max(rollout.Updated-rollout.Healthy-rollout.Failed, 0),
			Failed: rollout.Failed, Waiting: rollout.Waiting, Offline: rollout.Offline,
		},
	}
	row.Behind = row.Revision < rollout.Revision
	return row
}

func rolloutOf(app *corev1alpha1.Application) corev1alpha1.ApplicationRollout {
	return ptr.Deref(app.Status.Rollout, corev1alpha1.ApplicationRollout{})
}

// intendedRevision returns the revision that the hub is rolling out.
func intendedRevision(app *corev1alpha1.Application) int64 {
	if rollback := app.Status.Rollback; rollback != nil {
		return rollback.ToRevision
	}
	return rolloutOf(app).Revision
}

func lastWrite(app *corev1alpha1.Application) (last time.Time) {
	for _, component := range ptr.Deref(app.Status.Deliveries, corev1alpha1.ApplicationDeliveries{}).Components {
		if written := component.LastWriteTime; written != nil && written.After(last) {
			last = written.Truncate(time.Second)
		}
	}
	return last
}

// OfApplication returns the status of an Application, with the cause that an agent has reported.
func OfApplication(app *corev1alpha1.Application) Status {
	if app.DeletionTimestamp != nil {
		return deletion(find(app.Status.Conditions, condition.Ready))
	}
	return combine(applicationHealth(app), applicationPause(app), removal(app.Status.Conditions), driftPause(app.Status.DriftPause))
}

func applicationPause(app *corev1alpha1.Application) Status {
	if !app.Spec.Paused {
		return Status{}
	}
	return Status{Paused, condition.ReasonPaused, "the rollout is paused"}
}

func applicationHealth(app *corev1alpha1.Application) Status {
	ready, rolledOut := find(app.Status.Conditions, condition.Ready), find(app.Status.Conditions, condition.RolledOut)
	switch {
	case app.Status.ObservedGeneration < app.Generation || ready.Status == "":
		return unprocessed
	case app.Spec.Retirement != nil:
		return fromCondition(Deleting, ready)
	case find(app.Status.Conditions, condition.Accepted).Status == metav1.ConditionFalse:
		return fromCondition(Blocked, ready)
	case app.Status.Rollback != nil:
		return fromCondition(Failed, ready)
	case ready.Status == metav1.ConditionTrue:
		return Status{State: Healthy}
	}
	status := fromCondition(Progressing, ready)
	if len(app.Status.UnhealthyComponents) > 0 && class.Of(ready.Reason) != class.Invalid {
		worst := worstFeedback(app.Status.UnhealthyComponents)
		status = feedbackStatus(worst)
		status.Message = fmt.Sprintf("%s on %s: %s", worst.Component, worst.Cluster, status.Message)
	} else if class.Of(ready.Reason).NeedsAttention() {
		status.State = Blocked
	}
	if class.Of(rolledOut.Reason) == class.Failed && status.State != Failed { // the failed clusters are not among the 50 listed entries
		return fromCondition(Failed, rolledOut)
	}
	if status.State == Waiting || status.State == Offline && rolloutOf(app).Healthy+rolloutOf(app).Offline < app.Status.Counts.Clusters {
		status.State = Progressing
	}
	return status
}

// worstFeedback returns the most severe entry. It prefers entries with a cause, since the hub queries only a few
// agents.
func worstFeedback(entries []corev1alpha1.ComponentReading) corev1alpha1.ComponentReading {
	rank := func(feedback corev1alpha1.ComponentReading) int {
		return slices.Index([]State{Failed, Blocked, Progressing, Offline, Waiting}, feedbackStatus(feedback).State)
	}
	return slices.MinFunc(entries, func(a, b corev1alpha1.ComponentReading) int {
		return cmp.Or(rank(a)-rank(b), min(len(b.Cause), 1)-min(len(a.Cause), 1))
	})
}

func feedbackStatus(feedback corev1alpha1.ComponentReading) Status {
	status := Status{Progressing, feedback.Reason, cmp.Or(feedback.Cause, feedback.Message, feedback.Reason)}
	switch reasonClass := class.Of(feedback.Reason); {
	case feedback.CannotApply || reasonClass.FailsCluster():
		status.State = Failed
	case reasonClass.NeedsAttention():
		status.State = Blocked
	case reasonClass == class.Offline:
		status.State = Offline
	case reasonClass == class.Waiting:
		status.State = Waiting
	}
	return status
}

// applicationVersion reads the charts and images of a revision from the spec, if the spec is still at that revision.
func applicationVersion(app *corev1alpha1.Application, revision int64) Version {
	version := Version{Revision: revision}
	if revision == 0 {
		return version
	}
	if revision != rolloutOf(app).Revision || app.Status.AcceptedGeneration != app.Generation {
		version.Incomplete = "the spec no longer has this revision"
		return version
	}
	var parameters map[string]any
	_ = json.Unmarshal(corev1alpha1.Raw(app.Spec.Parameters), &parameters) // there may be none
	resolved := func(properties *runtime.RawExtension) []byte {
		if len(parameters) > 0 {
			if encoded, err := directive.ResolveParameters(corev1alpha1.Raw(properties), parameters); err == nil {
				return encoded
			}
		}
		return corev1alpha1.Raw(properties)
	}
	for _, component := range app.Spec.Components {
		own := resolved(component.Properties)
		all := [][]byte{own}
		for _, override := range app.Spec.Overrides {
			for _, change := range override.Components {
				if change.Name == component.Name {
					all = append(all, resolved(change.Properties))
					version.Incomplete = "overrides may replace these on some clusters"
				}
			}
		}
		for _, properties := range all {
			if !artifacts.IsChart(component) {
				version.Images = append(version.Images, artifacts.Images(properties)...)
				continue
			}
			chart, base := artifacts.NamedChart(properties), artifacts.NamedChart(own)
			chart.Name, chart.Version = cmp.Or(chart.Name, base.Name), cmp.Or(chart.Version, base.Version)
			version.Charts = append(version.Charts, chart)
		}
		if artifacts.IsChart(component) || component.Content != nil {
			version.Incomplete = "the spec does not have the images of component " + component.Name
		}
	}
	slices.Sort(version.Images)
	version.Images, version.Charts = slices.Compact(version.Images), artifacts.SortCharts(version.Charts)
	return version
}
