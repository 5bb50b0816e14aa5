package deploy

import (
	"context"
	"fmt"
	"io"
	"slices"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Deployment is one run of wheel deploy. Optional fields that are not set keep what an existing Space has.
type Deployment struct {
	Hub packages.Hub
	// Name of the Space, and of the package of a new Space.
	Name  string
	Files content.Files
	// UntrimmedHash also covers the undelivered files, which earlier releases uploaded too.
	UntrimmedHash string
	// Git is set instead of Files if the hub is to follow a repository.
	Git *Git
	// ReleaseName is the name of the Helm release in Files, if the user chose it.
	ReleaseName string
	// TargetNamespace is the namespace of that release, if the user chose it.
	TargetNamespace string
	// Reason is shown in the history of a revision that is published from Files.
	Reason string
	// Report receives progress, one line at a time.
	Report func(string)
	// Terminal, if it is a TTY, shows progress in place instead of through Report.
	Terminal io.Writer

	Target         *corev1alpha1.ApplicationPlacement
	Repository     string
	ServiceAccount string
	// Secrets replace those that the Space lists, unless they are nil.
	Secrets []string
	// DependsOn replaces the dependencies of the Space, unless it is nil. Each is a Space, as NAME or NAMESPACE/NAME.
	DependsOn []string
	// DeletionProtection is on for a new Space if it is not set.
	DeletionProtection *bool
	// AwaitsStages follows automatic orders, which can take days.
	AwaitsStages bool

	isDryRun bool
}

// Load reads the source into Files. It returns the skipped files and the warnings to show before publishing.
func (d *Deployment) Load(ctx context.Context, source Source, name string) (notDelivered, warnings []string, err error) {
	folder, err := d.withParts(ctx, source).Read(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	d.UntrimmedHash = folder.Files.Hash()
	if err := folder.Trim(ctx); err != nil {
		return nil, nil, fmt.Errorf("reading %s: %w", source.Path, err)
	}
	if warnings, err = checkOrder(ctx, folder); err != nil {
		return nil, nil, fmt.Errorf("reading %s: %w", source.Path, err)
	}
	d.Files, d.ReleaseName, d.TargetNamespace = folder.Files, source.Release.Name, source.Release.TargetNamespace
	return manifestset.Summary(folder.Notices), slices.Concat(Warnings(folder, source.Path), warnings, peerWarnings(ctx, folder)), nil
}

// Run publishes the files if they changed, and follows the rollout to its end.
func (d *Deployment) Run(ctx context.Context) (rollouts.Outcome, error) {
	space, err := d.prepare(ctx)
	if err != nil {
		return "", err
	}
	revision, err := d.publish(ctx, space)
	if err != nil {
		return "", err
	}
	if err := d.save(ctx, space); err != nil {
		return "", err
	}
	if spec := space.desired.Spec; spec.Target == nil && spec.AutomaticOrders != nil && d.AwaitsStages {
		target, err := operations.Subject{Kind: operations.KindSpace, Name: d.Name}.Find(ctx, d.Hub.Client, d.Hub.Namespace)
		if err != nil {
			return "", err
		}
		return d.Status(ctx, target)
	} else if spec.Target == nil && spec.AutomaticOrders != nil {
		d.reportf("The hub promotes it through its stages. To follow that: %s", d.command("rollout status "+d.Name))
		return rollouts.Healthy, nil
	} else if spec.Target == nil {
		d.reportf("Space %s has no target. To deliver the change to its variants, use %s changeorder create", d.Name, terminal.Program)
		return rollouts.Healthy, nil
	}
	if space.desired.TargetsHub() {
		return d.awaitFleet(ctx, space.desired)
	}
	if err := d.checkRetry(ctx, space.desired, revision); err != nil {
		return "", err
	}
	return d.await(ctx, space.desired, revision)
}

// publish returns the published revision with the files. It saves the Space early if the order matters.
func (d *Deployment) publish(ctx context.Context, space *spaceChange) (*packagev1alpha1.PackageRevision, error) {
	if d.Git != nil {
		return d.fetch(ctx, space)
	}
	latest, err := d.latest(ctx, space.desired.Spec.Package)
	if err != nil {
		return nil, err
	}
	if latest != nil && d.matchesRevision(latest) {
		d.reportNotDelivered(latest)
		d.reportf("%s is unchanged at revision %d", d.Name, latest.Status.Revision)
		return latest, nil
	}
	if err := d.keepRendered(ctx, latest); err != nil {
		return nil, err
	}
	user, err := d.Hub.User(ctx)
	if err != nil {
		return nil, err
	}
	proposal, err := d.propose(ctx, space.desired.Spec.Package, latest, user)
	if err != nil {
		return nil, err
	}
	d.reportNotDelivered(proposal)
	refusal := d.checkApproval(ctx, proposal, user)
	// The first revision needs the Space, so that a later approval delivers it. An existing Space changes first, so that clusters which
	// leave it do not get the new revision. A new Space for an existing package comes last, or it would deliver the previous revision.
	if latest == nil || refusal == nil && space.current != nil {
		if err := d.save(ctx, space); err != nil {
			return nil, err
		}
	}
	if refusal != nil {
		if space.changes() {
			d.reportf("Space %s is not written until the revision is approved: run this command again then", d.Name)
		}
		return nil, refusal
	}
	published, err := d.Hub.Change(ctx, proposal, approval(proposal, user))
	if err != nil {
		return nil, err
	}
	d.reportf("%s is published as revision %d", d.Name, published.Status.Revision)
	return published, nil
}

func (d *Deployment) reportNotDelivered(revision *packagev1alpha1.PackageRevision) {
	for _, line := range revision.Status.NotDelivered {
		d.Report(StoredOnly + line)
	}
}

func (d *Deployment) reportf(format string, args ...any) {
	d.Report(fmt.Sprintf(format, args...))
}

// command formats a wheel command for the same namespace and context.
func (d *Deployment) command(arguments string) string {
	return terminal.Program + " " + arguments + " -n " + d.Hub.Namespace + terminal.Context
}
