package commands

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// packageHub holds the hub connection flags of the package commands.
type packageHub struct {
	namespace, context    string
	repository, workspace string
	timeout               time.Duration
	findings              bytes.Buffer // printed once the progress line is gone
}

func (h *packageHub) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVarP(&h.namespace, "namespace", "n", "default", "namespace of the packages on the hub")
	flags.StringVar(&h.context, "context", "", "context of the hub in the kubeconfig")
	flags.DurationVar(&h.timeout, "timeout", time.Minute, "how long to wait for the hub")
}

func (h *packageHub) addWorkspaceFlag(command *cobra.Command) {
	command.Flags().StringVar(&h.workspace, "workspace", "", "name of the new draft on the hub; default: main, or draft-NUMBER for the next revision")
}

// addNewFlags adds the flags of commands that create a package.
func (h *packageHub) addNewFlags(command *cobra.Command) {
	command.Flags().StringVarP(&h.repository, "repository", "r", "", "Repository of the hub to create the package in, instead of a folder")
	h.addWorkspaceFlag(command)
	h.addFlags(command)
}

// run connects to the hub and calls run with the timeout, showing progress if it is slow.
func (h *packageHub) run(command *cobra.Command, name string, run func(context.Context, packages.Hub) error) error {
	cluster, err := clusterClient(h.context)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(command.Context(), h.timeout)
	defer cancel()
	defer func() { _, _ = h.findings.WriteTo(terminal.Printable(command.ErrOrStderr())) }()
	return whileSlow(command, name, func() error { return run(ctx, packages.Hub{Client: cluster, Namespace: h.namespace}) })
}

// createPackage runs the first task of a package, in a folder or on the hub.
func (h *packageHub) createPackage(command *cobra.Command, name string, first v1alpha1.Task) error {
	if h.repository == "" {
		return runTask(command, name, first)
	}
	workspace := h.workspace
	if workspace == "" {
		workspace = "main"
	}
	return h.create(command, v1alpha1.PackageRevisionSpec{Repository: h.repository, PackageName: name, WorkspaceName: workspace, Tasks: []v1alpha1.Task{first}})
}

func (h *packageHub) create(command *cobra.Command, spec v1alpha1.PackageRevisionSpec) error {
	var draft *v1alpha1.PackageRevision
	err := h.run(command, "waiting for the hub to create the package", func(ctx context.Context, hub packages.Hub) (err error) {
		if draft, err = hub.Create(ctx, spec); err == nil {
			h.collectFindings(ctx, hub, draft)
		}
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(command.OutOrStdout(), "%s is a draft now. To change it: %s pkg pull %s DIR%s%s\n", draft.Name, terminal.Program, draft.Name, terminal.Namespace, terminal.Context)
	return nil
}

// createNextDraft creates a draft that follows a published revision.
func (h *packageHub) createNextDraft(command *cobra.Command, name string, first func(*v1alpha1.PackageRevision) (v1alpha1.Task, error)) error {
	var spec v1alpha1.PackageRevisionSpec
	err := h.run(command, "reading the hub", func(ctx context.Context, hub packages.Hub) error {
		local, err := hub.Get(ctx, name)
		if err != nil {
			return err
		}
		if !packagerevision.IsPublished(local) {
			return fmt.Errorf("%s is not published: edit it directly, with %s pkg pull and push", name, terminal.Program)
		}
		task, err := first(local)
		spec = v1alpha1.PackageRevisionSpec{
			Repository: local.Spec.Repository, PackageName: local.Spec.PackageName, WorkspaceName: h.workspace, Tasks: []v1alpha1.Task{task},
		}
		if err == nil && spec.WorkspaceName == "" {
			spec.WorkspaceName, err = hub.FreeWorkspace(ctx, local)
		}
		return err
	})
	if err != nil {
		return err
	}
	return h.create(command, spec)
}

func (h *packageHub) upgrade(command *cobra.Command, spec v1alpha1.PackageUpgradeTaskSpec) error {
	return h.createNextDraft(command, spec.LocalPackageRevisionRef.Name, func(local *v1alpha1.PackageRevision) (v1alpha1.Task, error) {
		if spec.OldUpstream.Name == "" {
			spec.OldUpstream.Name = local.Status.Upstream
		}
		if spec.OldUpstream.Name == "" {
			return v1alpha1.Task{}, fmt.Errorf("%s was not cloned from a package of this hub: name the old version of its upstream with --from", local.Name)
		}
		return v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: &spec}, nil
	})
}

// changeRevision updates the spec of a revision, waits for the hub to reconcile it, and prints a confirmation.
func (h *packageHub) changeRevision(
	command *cobra.Command, name, done string, change func(*v1alpha1.PackageRevision, *v1alpha1.PackageRevisionSpec) error,
) error {
	err := h.run(command, "waiting for the hub", func(ctx context.Context, hub packages.Hub) error {
		revision, err := hub.Get(ctx, name)
		if err != nil {
			return err
		}
		next := revision.Spec.DeepCopy()
		if err := change(revision, next); err != nil {
			return err
		}
		rendersAgain := len(next.Tasks) > len(revision.Spec.Tasks)
		if revision, err = hub.Change(ctx, revision, func(spec *v1alpha1.PackageRevisionSpec) { *spec = *next }); err == nil && rendersAgain {
			h.collectFindings(ctx, hub, revision)
		}
		return err
	})
	var conflicts *task.ConflictError
	if errors.As(err, &conflicts) {
		return fmt.Errorf("the last upgrade of %s has conflicts: %w", name, err)
	}
	if err == nil {
		fmt.Fprintf(command.OutOrStdout(), "%s is %s\n", name, done)
	}
	return err
}
