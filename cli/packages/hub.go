package packages

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Hub works on the package revisions in a namespace of the hub.
type Hub struct {
	Client    client.WithWatch
	Namespace string
}

// Get returns a revision.
func (h Hub) Get(ctx context.Context, name string) (*v1alpha1.PackageRevision, error) {
	revision := &v1alpha1.PackageRevision{}
	return revision, kinds.PackageRevision.Get(ctx, h.Client, client.ObjectKey{Namespace: h.Namespace, Name: name}, revision)
}

// Create creates a revision and waits until the hub has built its contents. On failure, it deletes the revision.
func (h Hub) Create(ctx context.Context, spec v1alpha1.PackageRevisionSpec) (*v1alpha1.PackageRevision, error) {
	name := spec.Repository + "." + strings.ReplaceAll(spec.PackageName, "/", ".") + "." + spec.WorkspaceName
	revision := &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: h.Namespace, Name: name}, Spec: spec}
	if err := h.Client.Create(ctx, revision); err != nil {
		if apierrors.IsAlreadyExists(err) {
			if published, err := h.published(ctx, revision); err == nil { // another workspace would be refused too
				if err := packagerevision.CheckNew(spec, published); err != nil {
					return nil, err
				}
			}
			return nil, fmt.Errorf("there is a PackageRevision %s already: choose another --workspace", name)
		}
		return nil, fmt.Errorf("creating PackageRevision %s: %w", name, err)
	}
	created, err := h.await(ctx, revision)
	if err != nil {
		if deleteErr := h.Client.Delete(context.WithoutCancel(ctx), revision); client.IgnoreNotFound(deleteErr) != nil {
			return nil, errors.Join(err, fmt.Errorf("deleting PackageRevision %s again: %w", name, deleteErr))
		}
		return nil, err
	}
	return created, nil
}

// Change updates the spec of a revision and waits for the hub to process it. A failed approval is withdrawn.
func (h Hub) Change(ctx context.Context, revision *v1alpha1.PackageRevision, mutate func(*v1alpha1.PackageRevisionSpec)) (*v1alpha1.PackageRevision, error) {
	next := revision.DeepCopy()
	mutate(&next.Spec)
	var changed *v1alpha1.PackageRevision
	sent := next.DeepCopy()
	err := h.Client.Patch(ctx, sent, client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{}))
	switch {
	case apierrors.IsConflict(err):
		return nil, fmt.Errorf("PackageRevision %s was changed by another user at the same time: try again", revision.Name)
	case err != nil:
		err = fmt.Errorf("changing PackageRevision %s: %w", revision.Name, err)
	default:
		changed, err = h.await(ctx, sent)
	}
	if err != nil && approval.IsPending(next) && !apierrors.IsForbidden(err) { // a request that timed out may have been stored
		return h.withdraw(ctx, sent, err)
	}
	return changed, err
}

// await waits until the hub has processed the revision's spec, and returns the hub's failure, if any.
func (h Hub) await(ctx context.Context, revision *v1alpha1.PackageRevision) (*v1alpha1.PackageRevision, error) {
	var latest *v1alpha1.PackageRevision
	errDone := errors.New("done")
	err := kinds.Follow(ctx, kinds.PackageRevision, h.Client, client.ObjectKeyFromObject(revision), func(current *v1alpha1.PackageRevision) error {
		latest = current
		if done, _ := isProcessed(current, revision.Generation); done {
			return errDone
		}
		return nil
	})
	switch {
	case ctx.Err() != nil && latest != nil:
		if ready := meta.FindStatusCondition(latest.Status.Conditions, condition.Ready); ready != nil && ready.Status != metav1.ConditionTrue {
			return nil, fmt.Errorf("PackageRevision %s is not ready yet: %s", revision.Name, ready.Message)
		}
		return nil, fmt.Errorf("the hub has not processed PackageRevision %s: is its manager running? (%w)", revision.Name, ctx.Err())
	case errors.Is(err, errDone):
		_, err = isProcessed(latest, revision.Generation)
	}
	return latest, err
}

// isProcessed reports whether the hub is done with a generation, and with which error.
func isProcessed(revision *v1alpha1.PackageRevision, generation int64) (bool, error) {
	status := revision.Status
	ready := meta.FindStatusCondition(status.Conditions, condition.Ready)
	if status.ObservedGeneration < generation || ready == nil {
		return false, nil
	}
	switch {
	case ready.Status == metav1.ConditionTrue, ready.Reason == condition.ReasonGatesNotMet: // gates only keep a draft from being proposed
		return true, nil
	case ready.Reason == condition.ReasonWaiting, ready.Reason == condition.ReasonProgressing:
		return false, nil
	case len(status.Conflicts) > 0:
		return true, &task.ConflictError{Conflicts: status.Conflicts}
	default:
		return true, errors.New(ready.Message)
	}
}

// Files returns the files of stored contents.
func (h Hub) Files(ctx context.Context, name string) (content.Files, error) {
	stored, err := contentstore.Read(ctx, h.Client, client.ObjectKey{Namespace: h.Namespace, Name: name})
	return stored.Files, err
}

// Push replaces the files of a draft, and waits for the hub to render them.
func (h Hub) Push(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (*v1alpha1.PackageRevision, error) {
	if err := checkDraft(revision); err != nil {
		return nil, err
	}
	if done, _ := isProcessed(revision, revision.Generation); !done {
		return nil, fmt.Errorf("another user is changing %s at this moment: try again", revision.Name)
	}
	if err := content.Check(files); err != nil {
		return nil, err
	}
	pushed := &v1alpha1.PackageRevisionResources{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: h.Namespace, Name: v1alpha1.PushPrefix + strings.ToLower(rand.Text()),
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: v1alpha1.GroupVersion.String(), Kind: "PackageRevision", Name: revision.Name, UID: revision.UID,
			}},
		},
	}
	objects, err := contentstore.Split(pushed, files)
	if err != nil {
		return nil, err
	}
	for _, object := range objects {
		if err := h.Client.Create(ctx, object, contentstore.Strict); err != nil {
			return nil, fmt.Errorf("sending the files: %w", err)
		}
	}
	changed, err := h.Change(ctx, revision, func(spec *v1alpha1.PackageRevisionSpec) { spec.Resources = pushed.Name })
	if changed != nil && changed.Spec.Resources != pushed.Name {
		return nil, fmt.Errorf("another user has changed %s at the same moment, and your files are not in it: pull it, and push again", revision.Name)
	}
	return changed, err
}

func checkDraft(revision *v1alpha1.PackageRevision) error {
	if revision.Status.Lifecycle != v1alpha1.Draft {
		return fmt.Errorf("%s is %s, and only a Draft can be changed: %s pkg edit %s%s%s makes a new one",
			revision.Name, revision.Status.Lifecycle, terminal.Program, revision.Name, terminal.Namespace, terminal.Context)
	}
	return nil
}

// Publish proposes and approves a draft as the caller.
func (h Hub) Publish(ctx context.Context, draft *v1alpha1.PackageRevision) (*v1alpha1.PackageRevision, error) {
	user, err := h.User(ctx)
	if err != nil {
		return nil, err
	}
	proposed, err := h.Change(ctx, draft, func(spec *v1alpha1.PackageRevisionSpec) { spec.Lifecycle, spec.ProposedBy = v1alpha1.Proposed, user })
	if err != nil {
		return nil, err
	}
	return h.Change(ctx, proposed, func(spec *v1alpha1.PackageRevisionSpec) {
		spec.Lifecycle, spec.Approval = v1alpha1.Published, &v1alpha1.Approval{By: user, Resources: proposed.Status.Resources}
	})
}

// User returns the caller's username on the hub.
func (h Hub) User(ctx context.Context) (string, error) {
	review := &authenticationv1.SelfSubjectReview{}
	if err := h.Client.Create(ctx, review); err != nil {
		return "", fmt.Errorf("reading your username from the hub: %w", err)
	}
	return review.Status.UserInfo.Username, nil
}
