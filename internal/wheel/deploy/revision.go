package deploy

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// matchesRevision reports whether a revision was created from the same files, and not edited since.
func (d *Deployment) matchesRevision(revision *v1alpha1.PackageRevision) bool {
	recorded := revision.Annotations[packagerevision.SourceAnnotation]
	return recorded == packagerevision.Source(d.Files.SourceHash(), revision) || d.UntrimmedHash != "" && recorded == packagerevision.Source(d.UntrimmedHash, revision)
}

// latest returns the newest published revision of a package, or nil.
func (d *Deployment) latest(ctx context.Context, pkg changev1alpha1.SpacePackage) (*v1alpha1.PackageRevision, error) {
	return d.Hub.Before(ctx, &v1alpha1.PackageRevision{Spec: v1alpha1.PackageRevisionSpec{Repository: pkg.Repository, PackageName: pkg.Name}})
}

// propose returns a proposed revision with the files. Its name derives from their hash, so a rerun continues where the
// last one stopped.
func (d *Deployment) propose(ctx context.Context, pkg changev1alpha1.SpacePackage, latest *v1alpha1.PackageRevision, user string) (*v1alpha1.PackageRevision, error) {
	number, first := int64(1), v1alpha1.Task{Type: v1alpha1.TaskTypeInit, Init: &v1alpha1.PackageInitTaskSpec{}}
	if latest != nil {
		if err := d.checkReleaseName(latest); err != nil {
			return nil, err
		}
		number = latest.Status.Revision + 1
		first = v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: latest.Name}}}
		if latest.Annotations[packagerevision.SourceAnnotation] == "" {
			d.reportf("warning: revision %d was not made by this command, and the next one replaces its files. To get them: %s",
				latest.Status.Revision, d.command("pkg pull "+latest.Name+" DIR"))
		}
	}
	workspace := fmt.Sprintf("deploy-%d-%.8s", number, d.Files.SourceHash())
	key := client.ObjectKey{Namespace: d.Hub.Namespace, Name: pkg.Repository + "." + strings.ReplaceAll(pkg.Name, "/", ".") + "." + workspace}
	draft := &v1alpha1.PackageRevision{}
	switch err := d.Hub.Client.Get(ctx, key, draft); {
	case apierrors.IsNotFound(err):
		draft, err = d.create(ctx, v1alpha1.PackageRevisionSpec{Repository: pkg.Repository, PackageName: pkg.Name, WorkspaceName: workspace, Tasks: []v1alpha1.Task{first}})
		if err != nil {
			return nil, err
		}
	case err != nil:
		return nil, fmt.Errorf("reading PackageRevision %s: %w", key.Name, err)
	case !d.matchesRevision(draft):
		return nil, fmt.Errorf("PackageRevision %s exists with other files: publish it, or delete it with %s", key.Name, d.command("pkg delete "+key.Name))
	}
	return d.Hub.Change(ctx, draft, func(spec *v1alpha1.PackageRevisionSpec) {
		if spec.Lifecycle == v1alpha1.Draft {
			spec.Lifecycle, spec.ProposedBy = v1alpha1.Proposed, user
		}
	})
}

func (d *Deployment) checkReleaseName(latest *v1alpha1.PackageRevision) error {
	if name := latest.Annotations[packagerevision.ReleaseNameAnnotation]; d.ReleaseName == "" && name != "" && name != d.Name {
		return fmt.Errorf("the Helm release is named %[1]s: pass --release-name %[1]s to keep it, or another name to replace it", name)
	}
	if namespace := latest.Annotations[packagerevision.TargetNamespaceAnnotation]; d.TargetNamespace == "" && namespace != "" && namespace != d.Hub.Namespace {
		return fmt.Errorf("the Helm release is in namespace %[1]s: pass --target-namespace %[1]s to keep it there, or another namespace to move it", namespace)
	}
	return nil
}

// create creates a draft with the files, and deletes it if the hub rejects them.
func (d *Deployment) create(ctx context.Context, spec v1alpha1.PackageRevisionSpec) (*v1alpha1.PackageRevision, error) {
	draft, err := d.Hub.Create(ctx, spec)
	if err != nil {
		return nil, err
	}
	pushed, err := d.Hub.Push(ctx, draft, d.Files)
	if err == nil {
		before := pushed.DeepCopy()
		metav1.SetMetaDataAnnotation(&pushed.ObjectMeta, packagerevision.SourceAnnotation, packagerevision.Source(d.Files.SourceHash(), pushed))
		if d.Reason != "" {
			pushed.Annotations[v1alpha1.ChangeCauseAnnotation] = d.Reason
		}
		if d.ReleaseName != "" {
			pushed.Annotations[packagerevision.ReleaseNameAnnotation] = d.ReleaseName
		}
		if d.TargetNamespace != "" {
			pushed.Annotations[packagerevision.TargetNamespaceAnnotation] = d.TargetNamespace
		}
		err = d.Hub.Client.Patch(ctx, pushed, client.MergeFrom(before))
	}
	if err != nil {
		return nil, errors.Join(err, client.IgnoreNotFound(d.Hub.Client.Delete(context.WithoutCancel(ctx), draft)))
	}
	return pushed, nil
}

func approval(proposal *v1alpha1.PackageRevision, user string) func(*v1alpha1.PackageRevisionSpec) {
	return func(spec *v1alpha1.PackageRevisionSpec) {
		if spec.Lifecycle == v1alpha1.Proposed {
			spec.Lifecycle, spec.Approval = v1alpha1.Published, &v1alpha1.Approval{By: user, Resources: proposal.Status.Resources}
		}
	}
}

// checkApproval returns why the user cannot approve a proposal. Running the same command as its proposer is not a review.
func (d *Deployment) checkApproval(ctx context.Context, proposal *v1alpha1.PackageRevision, user string) error {
	approved := proposal.DeepCopy()
	approval(proposal, user)(&approved.Spec)
	err := d.Hub.Client.Patch(ctx, approved, client.MergeFrom(proposal), client.DryRunAll)
	reason := proposal.Spec.ProposedBy + " proposed it"
	switch {
	case apierrors.IsForbidden(err):
		if _, reason, _ = strings.Cut(err.Error(), "denied request: "); reason == "" {
			reason = err.Error()
		}
	case err != nil:
		return fmt.Errorf("approving PackageRevision %s: %w", proposal.Name, err)
	case proposal.Spec.ProposedBy == user || proposal.Spec.Lifecycle == v1alpha1.Published:
		return nil
	}
	return fmt.Errorf("%s is proposed and waits for approval (%s). To publish it: %s", proposal.Name, reason, d.command("pkg approve "+proposal.Name))
}
