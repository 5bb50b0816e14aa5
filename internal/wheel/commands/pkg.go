package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func pkgCommand() *cobra.Command {
	command := &cobra.Command{
		Use:     "pkg",
		Aliases: []string{"package"},
		Short:   "Work on packages of configuration, in folders or on the hub, in the format of kpt",
		Long: `Work on packages of configuration, in folders or on the hub, in the format of kpt.

init, clone, upgrade and render work on a folder, without a cluster, or on the hub. All other commands work on package revisions on the hub.`,
	}
	command.AddCommand(withFunctionRunner(pkgInitCommand()), withFunctionRunner(pkgCloneCommand()))
	command.AddCommand(withFunctionRunner(pkgRenderCommand()), withFunctionRunner(pkgUpgradeCommand()))
	command.AddCommand(pkgEditCommand(), pkgPullCommand(), pkgPushCommand(), pkgDiffCommand(), pkgLogCommand(), pkgUndoCommand())
	command.AddCommand(pkgProposeCommand(), pkgApproveCommand(), pkgRejectCommand(), pkgPublishCommand(), pkgDeleteCommand())
	return command
}

const functionRunnerFlag = "function-runner"

// withFunctionRunner adds the flag that runTask reads to a command that works on a folder or on the hub.
func withFunctionRunner(command *cobra.Command) *cobra.Command {
	address := command.Flags().String(functionRunnerFlag, "", "HOST:PORT of a function runner, for functions of a folder that are not built in")
	command.PreRunE = func(command *cobra.Command, args []string) error {
		onHub := !isFolder(args[0])
		if repository := command.Flag("repository"); repository != nil {
			onHub = repository.Value.String() != ""
		}
		if onHub && *address != "" {
			return errors.New("--function-runner is for packages in folders: the hub uses the runner that its manager was started with")
		}
		return nil
	}
	return command
}

func pkgInitCommand() *cobra.Command {
	var spec v1alpha1.PackageInitTaskSpec
	var hub packageHub
	command := &cobra.Command{
		Use:   "init DIR | PACKAGE --repository REPOSITORY",
		Short: "Initialize a package in a folder or on the hub; existing files are kept",
		Args:  cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			return hub.createPackage(command, args[0], v1alpha1.Task{Type: v1alpha1.TaskTypeInit, Init: &spec})
		},
	}
	command.Flags().StringVar(&spec.Description, "description", "", "one or two sentences on what the package is for")
	command.Flags().StringSliceVar(&spec.Keywords, "keywords", nil, "keywords of the package")
	hub.addNewFlags(command)
	return command
}

func pkgCloneCommand() *cobra.Command {
	var hub packageHub
	var secret string
	command := &cobra.Command{
		Use:   "clone SOURCE DIR | PACKAGE --repository REPOSITORY",
		Short: "Clone a package, so that you can edit and upgrade it",
		Long: `Clone a package, so that you can edit and upgrade it.

SOURCE is a package in git, as REPOSITORY.git/DIR@REF. Otherwise it is a folder, or with --repository a published package revision on the hub. The copy is
made in the folder DIR, or with --repository as PACKAGE in that Repository.`,
		Example: "  wheel pkg clone blueprints/web shop\n" +
			"  wheel pkg clone https://github.com/example/blueprints.git/web@v1 shop\n" +
			"  wheel pkg clone blueprints.web.main shop --repository deployments",
		Args: cobra.ExactArgs(2),
		RunE: func(command *cobra.Command, args []string) error {
			source := packages.ParseSource(args[0])
			if source.Git != nil && secret != "" {
				source.Git.SecretRef = &v1alpha1.SecretRef{Name: secret}
			}
			return hub.createPackage(command, args[1], v1alpha1.Task{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{Upstream: source}})
		},
	}
	command.Flags().StringVar(&secret, "secret", "", "Secret on the hub with the credentials for SOURCE in git")
	hub.addNewFlags(command)
	return command
}

func pkgRenderCommand() *cobra.Command {
	var hub packageHub
	command := &cobra.Command{
		Use:   "render DIR | REVISION",
		Short: "Run the functions in the Kptfile of a package, and of the packages below it",
		Args:  cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			render := v1alpha1.Task{Type: v1alpha1.TaskTypeRender}
			if isFolder(args[0]) {
				return runTask(command, args[0], render)
			}
			return hub.changeRevision(command, args[0], "rendered", func(_ *v1alpha1.PackageRevision, spec *v1alpha1.PackageRevisionSpec) error {
				spec.Tasks = append(spec.Tasks, render)
				return nil
			})
		},
	}
	hub.addFlags(command)
	return command
}

// isFolder distinguishes folders from revisions on the hub, whose names have no slash.
func isFolder(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir() || strings.ContainsAny(name, `/\`) || name == "."
}

// runTask runs one task on the package in a folder, and prints the result.
func runTask(command *cobra.Command, dir string, next v1alpha1.Task) error {
	workspace, err := packages.Open(dir)
	if err != nil {
		return err
	}
	if workspace.FunctionRunner, err = command.Flags().GetString(functionRunnerFlag); err != nil {
		return err
	}
	var report *task.Report
	err = whileSlow(command, "working on "+dir, func() (err error) {
		report, err = workspace.Run(command.Context(), next)
		return err
	})
	if report != nil && report.Render != nil {
		printFindings(terminal.Printable(command.ErrOrStderr()), report.Render.Result)
	}
	if err != nil {
		return err
	}
	changed, err := workspace.Save()
	if err != nil {
		return err
	}
	for _, name := range report.Collisions {
		fmt.Fprintf(terminal.Printable(command.ErrOrStderr()), "kept %s: the cloned package has another one\n", name)
	}
	fmt.Fprintf(command.OutOrStdout(), "files changed in %s: %d\n", dir, changed)
	return nil
}

// collectFindings buffers the function results of a rendered revision for run to print. The command has succeeded, so
// an error is only a warning.
func (h *packageHub) collectFindings(ctx context.Context, hub packages.Hub, revision *v1alpha1.PackageRevision) {
	if revision.Status.Resources == "" {
		return
	}
	stored := &v1alpha1.PackageRevisionResources{}
	if err := hub.Client.Get(ctx, client.ObjectKey{Namespace: revision.Namespace, Name: revision.Status.Resources}, stored); err != nil {
		fmt.Fprintln(&h.findings, "warning: read the results of the functions:", err)
	} else if stored.Spec.RenderStatus != nil {
		printFindings(&h.findings, stored.Spec.RenderStatus.Result)
	}
}

// printFindings prints function results, except informational ones. The caller prints errors.
func printFindings(out io.Writer, results v1alpha1.ResultList) {
	for _, function := range results.Items {
		for _, result := range function.Results {
			if result.Severity == "info" {
				continue
			}
			parts := []string{function.Image}
			if result.File != nil && result.File.Path != function.Image { // warnings about a Kptfile have it as their source
				parts = append(parts, result.File.Path)
			}
			if result.Severity != "" {
				parts = append(parts, result.Severity)
			}
			fmt.Fprintln(out, strings.Join(append(parts, result.Message), ": "))
		}
	}
}
