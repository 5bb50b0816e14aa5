package space

import (
	"context"
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/internal/versions"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// retryVersions is the delay after content could not be read, or no worker was free.
const retryVersions = 5 * time.Second

// updateVersions keeps status.versions up to date. The field is informational, so an error only causes a requeue.
func (r *Reconciler) updateVersions(ctx context.Context, space *changev1alpha1.Space, existing []released, wait *time.Duration) {
	if err := r.recordVersion(ctx, space, existing); err != nil && ctx.Err() == nil {
		ctrl.LoggerFrom(ctx).Info("Retrying to record the versions of the release", "error", err.Error())
		if *wait == 0 || *wait > retryVersions {
			*wait = retryVersions
		}
	}
}

// recordVersion reads the Applications rather than the package, and only once they are processed. This way it shares a
// status write with the other fields, no cluster waits for rendering, and releases of older hubs need no special case.
func (r *Reconciler) recordVersion(ctx context.Context, space *changev1alpha1.Space, existing []released) error {
	status := &space.Status
	if status.Release == nil {
		status.Versions = nil
		return nil
	}
	apps, isSettled := settledApplications(space, existing)
	if !isSettled {
		return nil
	}
	version := space.ReleasedVersion()
	if version == nil {
		next := versions.New(status.Release)
		if len(apps) < len(status.Objects) {
			next.Incomplete = "the images of ValdOperatorReleases are not listed"
		}
		subjects, err := r.subjectsOf(ctx, apps)
		if err != nil {
			return err
		}
		if err := versions.Inspect(ctx, subjects, &next); err != nil {
			return err
		}
		if err := versions.Trace(ctx, r.hubClient, space, &next); err != nil {
			return err
		}
		status.Versions = versions.Push(next, status.Versions, apps)
		version = &status.Versions[0]
	} else if version.BaseRevision == 0 { // its upstream may exist by now
		if err := versions.Trace(ctx, r.hubClient, space, version); err != nil {
			return err
		}
	}
	for _, app := range apps {
		if app.Status.Rollout != nil && app.Status.AcceptedGeneration == app.Generation {
			if version.Applications == nil {
				version.Applications = map[string]int64{}
			}
			version.Applications[app.Name] = app.Status.Rollout.Revision
		}
	}
	return nil
}

// settledApplications returns the Applications of the release, if all have observed the released spec. Otherwise a
// watch event will follow.
func settledApplications(space *changev1alpha1.Space, existing []released) (apps []*corev1alpha1.Application, isSettled bool) {
	for i, object := range currentObjects(space, existing) {
		app, isApplication := object.Object.(*corev1alpha1.Application)
		if !isApplication {
			continue
		}
		if isEdited := app.Generation > space.Status.Objects[i].Generation && !space.Status.Release.Paused; isEdited || !object.current {
			return nil, false
		}
		apps = append(apps, app)
	}
	return apps, true
}

func (r *Reconciler) subjectsOf(ctx context.Context, apps []*corev1alpha1.Application) (subjects []versions.Subject, err error) {
	for _, app := range apps {
		fleet, selected, err := rollout.Select(ctx, r.hubClient, app.Namespace, app.Spec.Placement)
		if err != nil {
			return nil, err
		}
		subject := versions.Subject{Application: app, Read: func(ctx context.Context, reference *corev1alpha1.ContentReference) ([]byte, error) {
			return r.readContent(ctx, client.ObjectKeyFromObject(app), reference)
		}}
		for _, name := range slices.Sorted(slices.Values(selected.Clusters)) {
			if cluster := fleet.Clusters[name]; cluster != nil {
				subject.Clusters = append(subject.Clusters, cluster)
			}
		}
		subjects = append(subjects, subject)
	}
	return subjects, nil
}

func (r *Reconciler) readContent(ctx context.Context, app client.ObjectKey, reference *corev1alpha1.ContentReference) (content []byte, err error) {
	for _, digest := range reference.Chunks {
		stored, err := r.chunks().Get(ctx, app, digest)
		if err != nil {
			return nil, err
		}
		piece, err := stored.Open()
		if err != nil {
			return nil, err
		}
		content = append(content, piece...)
	}
	return content, nil
}
