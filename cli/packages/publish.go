package packages

import (
	"context"
	"errors"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// PublishFolder publishes a folder that was pulled from a revision: as that revision if it is unpublished, or else as the next one. It
// returns the published revision with the folder's files, and whether this call published it.
func (h Hub) PublishFolder(ctx context.Context, revision *v1alpha1.PackageRevision, dir string) (*v1alpha1.PackageRevision, bool, error) {
	user, err := h.User(ctx)
	if err != nil {
		return nil, false, err
	}
	ours, err := Read(dir)
	if err != nil {
		return nil, false, err
	}
	theirs, err := h.Files(ctx, revision.Status.Resources)
	if err != nil {
		return nil, false, err
	}
	switch isSame := maps.Equal(ours, theirs); {
	case packagerevision.IsPublished(revision):
		if err := h.checkLatest(ctx, revision); err != nil || isSame && revision.Status.PublishTimestamp != nil {
			return revision, false, err
		}
		revision, err = h.pushNext(ctx, revision, dir)
	case revision.Spec.Lifecycle == v1alpha1.Draft:
		revision, err = h.pushAndGet(ctx, revision, dir)
	case !isSame:
		err = fmt.Errorf("%s is proposed with other files: withdraw it first with %s", revision.Name, pkgCommand("reject", revision))
	case revision.Spec.ProposedBy != user: // publishing one's own folder is not a review
		err = fmt.Errorf("%s proposed %s. To publish it: %s", revision.Spec.ProposedBy, revision.Name, pkgCommand("approve", revision))
	}
	if err == nil && revision.Spec.Lifecycle == v1alpha1.Draft {
		revision, err = h.Change(ctx, revision, func(spec *v1alpha1.PackageRevisionSpec) { spec.Lifecycle, spec.ProposedBy = v1alpha1.Proposed, user })
	}
	if err != nil {
		return nil, false, err
	}
	published, err := h.Change(ctx, revision, func(spec *v1alpha1.PackageRevisionSpec) {
		spec.Lifecycle, spec.Approval = v1alpha1.Published, &v1alpha1.Approval{By: user, Resources: revision.Status.Resources}
	})
	if apierrors.IsForbidden(err) {
		err = fmt.Errorf("%s is proposed and waits for approval (%w). To publish it: %s", revision.Name, err, pkgCommand("approve", revision))
	}
	if err != nil {
		return nil, false, err
	}
	return published, true, Link{Namespace: published.Namespace, Revision: published.Name, Resources: published.Status.Resources}.write(dir)
}

func pkgCommand(verb string, revision *v1alpha1.PackageRevision) string {
	return fmt.Sprintf("%s pkg %s %s -n %s%s", terminal.Program, verb, revision.Name, revision.Namespace, terminal.Context)
}

// checkLatest refuses a revision that others have built on, since publishing its files would undo their changes.
func (h Hub) checkLatest(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	latest, err := h.Before(ctx, &v1alpha1.PackageRevision{Spec: revision.Spec})
	if err != nil || latest == nil || latest.UID == revision.UID || revision.Status.PublishTimestamp == nil {
		return err
	}
	return fmt.Errorf("revision %d was published after the one that you pulled, and would be undone: pull %s into another folder, and repeat your changes there",
		latest.Status.Revision, latest.Name)
}

// pushNext creates a draft of the next revision from the folder. It deletes the draft if the files were not stored.
func (h Hub) pushNext(ctx context.Context, published *v1alpha1.PackageRevision, dir string) (*v1alpha1.PackageRevision, error) {
	workspace, err := h.FreeWorkspace(ctx, published)
	if err != nil {
		return nil, err
	}
	draft, err := h.Create(ctx, v1alpha1.PackageRevisionSpec{
		Repository: published.Spec.Repository, PackageName: published.Spec.PackageName, WorkspaceName: workspace,
		Tasks: []v1alpha1.Task{{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: published.Name}}}},
	})
	if err != nil {
		return nil, err
	}
	pushed, err := h.pushAndGet(ctx, draft, dir)
	if link, _ := ReadLink(dir); err != nil && (link == nil || link.Revision != draft.Name) {
		err = errors.Join(err, client.IgnoreNotFound(h.Client.Delete(context.WithoutCancel(ctx), draft)))
	}
	return pushed, err
}

// pushAndGet returns the draft with the folder's files, and fails if another user has replaced them since.
func (h Hub) pushAndGet(ctx context.Context, draft *v1alpha1.PackageRevision, dir string) (*v1alpha1.PackageRevision, error) {
	if _, err := h.PushFolder(ctx, draft, dir); err != nil {
		return nil, err
	}
	link, err := ReadLink(dir)
	if err != nil {
		return nil, err
	}
	pushed, err := h.Get(ctx, draft.Name)
	if err == nil && (link == nil || pushed.Status.Resources != link.Resources || pushed.Spec.Resources != pushed.Status.Pushed) {
		err = fmt.Errorf("another user has changed %s at the same moment: pull it, and try again", draft.Name)
	}
	return pushed, err
}
