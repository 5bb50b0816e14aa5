package packages

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// PreviewUpgrade runs the only task of a revision that does not exist yet: an upgrade, or the clone of another revision. The client stores
// the resulting contents, so it must be one that only pretends to write.
func PreviewUpgrade(ctx context.Context, scratch client.Client, runtime function.Runtime, revision *v1alpha1.PackageRevision) (*engine.Outcome, error) {
	if tasks := revision.Spec.Tasks; len(tasks) != 1 || tasks[0].Type != v1alpha1.TaskTypeUpgrade && (tasks[0].Clone == nil || tasks[0].Clone.Upstream.UpstreamRef == nil) {
		return nil, fmt.Errorf("PackageRevision %s was changed by hand, and the hub has not rendered it: see its status", revision.Name)
	}
	repository := &v1alpha1.Repository{}
	if err := scratch.Get(ctx, client.ObjectKey{Namespace: revision.Namespace, Name: revision.Spec.Repository}, repository); err != nil {
		return nil, task.Retriable(err)
	}
	stored := &contents{hubClient: scratch, hubReader: scratch}
	tasks := task.Handler{Source: &source{hubClient: scratch, contents: stored}, Runtime: runtime}
	return (&engine.Engine{Tasks: tasks, Store: stored}).CreatePackageRevision(ctx, repository, revision)
}

// PreviewPush renders and checks files as the contents of a draft that does not exist yet. Like PreviewUpgrade, it
// needs a client that only simulates writes.
func PreviewPush(
	ctx context.Context, scratch client.Client, runtime function.Runtime, guard engine.Guard, revision *v1alpha1.PackageRevision, files content.Files,
) (_ *engine.Outcome, err error) {
	stored, draft := &contents{hubClient: scratch, hubReader: scratch}, revision.DeepCopy()
	draft.Status.Lifecycle = v1alpha1.Draft
	if draft.Spec.Resources, err = stored.Put(ctx, draft, files, nil); err != nil {
		return nil, err
	}
	return (&engine.Engine{Tasks: task.Handler{Runtime: runtime}, Store: stored, Guard: guard}).UpdatePackageResources(ctx, draft)
}
