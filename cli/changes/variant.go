package changes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// CreateVariant creates a Space and, if it has an upstream, clones the upstream's newest published revision. If cloning
// fails, it deletes the Space.
func (h Hub) CreateVariant(ctx context.Context, space *v1alpha1.Space, publish bool) (*packagev1alpha1.PackageRevision, error) {
	var from *packagev1alpha1.PackageRevision
	if space.Spec.Upstream != "" {
		upstream, err := h.Space(ctx, space.Spec.Upstream)
		if err != nil {
			return nil, err
		}
		facts, err := h.Facts(ctx, &v1alpha1.ChangeOrder{ObjectMeta: space.ObjectMeta})
		if err != nil {
			return nil, err
		}
		if from = facts.Latest(upstream); from == nil {
			return nil, fmt.Errorf("package %s of Space %s has no published revision to copy", upstream.Spec.Package.Name, upstream.Name)
		}
		space.Spec.Package.Repository = cmp.Or(space.Spec.Package.Repository, upstream.Spec.Package.Repository)
		space.Spec.IgnoreFields = cmp.Or(space.Spec.IgnoreFields, upstream.Spec.IgnoreFields)
		space.Spec.HealthRules = cmp.Or(space.Spec.HealthRules, upstream.Spec.HealthRules)
		labels := map[string]string{}
		if component := upstream.Labels[v1alpha1.ComponentLabel]; component != "" {
			labels[v1alpha1.ComponentLabel] = component
		}
		maps.Copy(labels, space.Labels)
		space.Labels = labels
	}
	var options []client.CreateOption
	if h.DryRun {
		options = append(options, client.DryRunAll)
	}
	if err := h.Client.Create(ctx, space, options...); err != nil {
		return nil, fmt.Errorf("creating Space %s: %w", space.Name, err)
	}
	if from == nil || h.DryRun {
		return nil, nil
	}
	revision, err := h.Hub.Create(ctx, packagev1alpha1.PackageRevisionSpec{
		Repository: space.Spec.Package.Repository, PackageName: space.Spec.Package.Name, WorkspaceName: "main",
		Tasks: []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeClone, Clone: &packagev1alpha1.PackageCloneTaskSpec{
			Upstream: packagev1alpha1.UpstreamPackage{UpstreamRef: &packagev1alpha1.PackageRevisionRef{Name: from.Name}},
		}}},
	})
	if err == nil && publish {
		revision, err = h.publish(ctx, revision)
	}
	if err != nil {
		return nil, errors.Join(err, client.IgnoreNotFound(h.Client.Delete(context.WithoutCancel(ctx), space)))
	}
	return revision, nil
}

// ErrUpToDate indicates that a Space already has all changes of its upstream.
var ErrUpToDate = errors.New("it is up to date")

// PromoteVariant merges the newest revision of its upstream into the package of a Space, and publishes that. In a dry run, the draft is deleted again.
func (h Hub) PromoteVariant(ctx context.Context, name string, upgrade packagev1alpha1.PackageUpgradeTaskSpec) (*packagev1alpha1.PackageRevision, error) {
	space, err := h.Space(ctx, name)
	if err != nil {
		return nil, err
	}
	facts, err := h.Facts(ctx, &v1alpha1.ChangeOrder{ObjectMeta: space.ObjectMeta})
	if err != nil {
		return nil, err
	}
	upstream, local := facts.Spaces[space.Spec.Upstream], facts.Latest(space)
	if upstream == nil || local == nil || facts.Latest(upstream) == nil {
		return nil, fmt.Errorf("Space %s needs an upstream, and both need a published revision", name)
	}
	newest := facts.Latest(upstream)
	if local.Status.Upstream == newest.Name {
		return nil, ErrUpToDate
	}
	upgrade.OldUpstream.Name, upgrade.NewUpstream.Name, upgrade.LocalPackageRevisionRef.Name = local.Status.Upstream, newest.Name, local.Name
	draft, err := h.Hub.Create(ctx, packagev1alpha1.PackageRevisionSpec{
		Repository: space.Spec.Package.Repository, PackageName: space.Spec.Package.Name, WorkspaceName: fmt.Sprintf("draft-%d", local.Status.Revision+1),
		Tasks: []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeUpgrade, Upgrade: &upgrade}},
	})
	if err != nil {
		return nil, err
	}
	if h.DryRun {
		return draft, client.IgnoreNotFound(h.Client.Delete(ctx, draft))
	}
	return h.publish(ctx, draft)
}

// publish publishes a draft. On failure it deletes the draft, which would block a retry.
func (h Hub) publish(ctx context.Context, draft *packagev1alpha1.PackageRevision) (*packagev1alpha1.PackageRevision, error) {
	published, err := h.Publish(ctx, draft)
	if err != nil {
		return nil, errors.Join(err, client.IgnoreNotFound(h.Client.Delete(context.WithoutCancel(ctx), draft)))
	}
	return published, nil
}
