package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// revisionCommand returns a command that acts on a package revision on the hub.
func revisionCommand(use, short string, run func(*cobra.Command, *packageHub, []string) error) *cobra.Command {
	hub := &packageHub{}
	command := &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(len(strings.Fields(use)) - 1),
		RunE: func(command *cobra.Command, args []string) error { return run(command, hub, args) },
	}
	if strings.Fields(use)[1] == "REVISION" {
		command.ValidArgsFunction = completeNames(kinds.PackageRevision)
	}
	hub.addFlags(command)
	return command
}

func pkgEditCommand() *cobra.Command {
	var workspace string
	command := revisionCommand("edit REVISION", "Create a draft from a published revision", func(command *cobra.Command, hub *packageHub, args []string) error {
		hub.workspace = workspace
		return hub.createNextDraft(command, args[0], func(*v1alpha1.PackageRevision) (v1alpha1.Task, error) {
			return v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: args[0]}}}, nil
		})
	})
	command.Flags().StringVar(&workspace, "workspace", "", "name of the draft; default: draft-NUMBER for the next revision")
	return command
}

func pkgPullCommand() *cobra.Command {
	var conflicts conflictFlags
	command := revisionCommand("pull REVISION DIR", "Download a revision into a folder, and merge it with local changes", func(command *cobra.Command, hub *packageHub, args []string) error {
		return conflicts.resolve(command, func(conflict v1alpha1.ConflictAction, resolve []v1alpha1.ConflictResolution) error {
			changed := 0
			warn := func(warning merge.Warning) {
				fmt.Fprintf(&hub.findings, "%s: warning: %s\n", warning.File, warning.Message)
			}
			err := hub.run(command, "pulling "+args[0], func(ctx context.Context, hub packages.Hub) error {
				revision, err := hub.Get(ctx, args[0])
				if err != nil {
					return err
				}
				changed, err = hub.Pull(ctx, revision, args[1], merge.Options{Conflict: conflict, Resolve: resolve, Warn: warn})
				return err
			})
			if err == nil {
				fmt.Fprintf(command.OutOrStdout(), "files changed in %s: %d\n", args[1], changed)
			}
			return err
		})
	})
	conflicts.addFlags(command)
	return command
}

func pkgPushCommand() *cobra.Command {
	var name string
	command := revisionCommand("push DIR", "Upload a folder to a draft, and render it", func(command *cobra.Command, hub *packageHub, args []string) error {
		link, err := packages.ReadLink(args[0])
		if err != nil {
			return err
		}
		if link != nil && name == "" {
			if hub.namespace != link.Namespace {
				terminal.Namespace = " --namespace " + link.Namespace
			}
			name, hub.namespace = link.Revision, link.Namespace
		}
		if name == "" {
			return fmt.Errorf("%s was not pulled from the hub: name the draft with --revision", args[0])
		}
		if _, err := readPackage(args[0], func(line string) { fmt.Fprintln(command.ErrOrStderr(), terminal.Clean(line)) }); err != nil {
			return err
		}
		changed := 0
		var notDelivered, gates []string
		collectFindings := hub.collectFindings
		err = hub.run(command, "waiting for the hub to render "+name, func(ctx context.Context, hub packages.Hub) error {
			revision, err := hub.Get(ctx, name)
			if err != nil {
				return err
			}
			if changed, err = hub.PushFolder(ctx, revision, args[0]); err != nil {
				return err
			}
			revision, err = hub.Get(ctx, name)
			collectFindings(ctx, hub, revision)
			notDelivered, gates = revision.Status.NotDelivered, revision.Status.UnmetGates
			return err
		})
		if err != nil {
			return err
		}
		if len(gates) > 0 {
			fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "Before it can be proposed, these conditions in the status of the Kptfile must be True:", strings.Join(gates, ", "))
		}
		for _, line := range notDelivered {
			fmt.Fprintln(command.ErrOrStderr(), deploy.StoredOnly+line)
		}
		fmt.Fprintf(command.OutOrStdout(), "%s has the files of %s. Files that its functions changed: %d. Next: %s pkg propose %s%s%s\n",
			name, args[0], changed, terminal.Program, name, terminal.Namespace, terminal.Context)
		return nil
	})
	command.Flags().StringVar(&name, "revision", "", "draft to push to; default: the one that the folder was pulled from")
	return command
}

func pkgDiffCommand() *cobra.Command {
	var other string
	command := revisionCommand("diff REVISION", "Show what a revision changes", func(command *cobra.Command, hub *packageHub, args []string) error {
		difference := ""
		err := hub.run(command, "comparing", func(ctx context.Context, hub packages.Hub) (err error) {
			var revision *v1alpha1.PackageRevision
			if revision, err = hub.Get(ctx, args[0]); err != nil {
				return err
			}
			difference, err = compare(ctx, hub, revision, other)
			return err
		})
		if err == nil {
			_, err = fmt.Fprint(terminal.Printable(command.OutOrStdout()), difference)
		}
		return err
	})
	command.Long = "Show what a revision changes: compared with the last published revision of its package, with another revision, or with a folder."
	command.Flags().StringVar(&other, "with", "", "revision or folder to compare with; default: the last published revision of the package")
	return command
}

// compare returns the diff from another revision to this one, or from this one to a folder.
func compare(ctx context.Context, hub packages.Hub, revision *v1alpha1.PackageRevision, with string) (string, error) {
	files, err := hub.Files(ctx, revision.Status.Resources)
	if err != nil {
		return "", err
	}
	if with != "" && isFolder(with) {
		folder, err := packages.Read(with)
		if err != nil {
			return "", err
		}
		return packages.Diff(files, folder)
	}
	var other *v1alpha1.PackageRevision
	if with != "" {
		other, err = hub.Get(ctx, with)
	} else {
		other, err = hub.Base(ctx, revision)
	}
	if err != nil {
		return "", err
	}
	before := content.Files{}
	if other != nil {
		if before, err = hub.Files(ctx, other.Status.Resources); err != nil {
			return "", err
		}
	}
	return packages.Diff(before, files)
}

func pkgLogCommand() *cobra.Command {
	output := ""
	command := revisionCommand("log REVISION", "Show the changes of a draft, and the published revisions of its package", func(command *cobra.Command, hub *packageHub, args []string) error {
		var entries []packages.Entry
		err := hub.run(command, "reading the hub", func(ctx context.Context, hub packages.Hub) error {
			revision, err := hub.Get(ctx, args[0])
			if err != nil {
				return err
			}
			entries, err = hub.Log(ctx, revision)
			return err
		})
		switch {
		case err != nil:
			return err
		case output == "json":
			return printValue(command, entries, output)
		case output != "":
			return fmt.Errorf("unknown output format %q: choose json", output)
		}
		rows := [][]string{{"CONTENTS", "CHANGE", "BY", "AGE"}}
		for _, entry := range entries {
			rows = append(rows, []string{entry.Contents, entry.Change, cmp.Or(entry.By, "-"), duration.HumanDuration(time.Since(entry.Time))})
		}
		return terminal.Table(command.OutOrStdout(), rows)
	})
	command.Flags().StringVarP(&output, "output", "o", "", "json; default: human-readable output")
	return command
}

func pkgUndoCommand() *cobra.Command {
	return revisionCommand("undo REVISION", "Undo the last change of a draft", func(command *cobra.Command, hub *packageHub, args []string) error {
		return hub.changeRevision(command, args[0], "as it was before its last change", func(revision *v1alpha1.PackageRevision, spec *v1alpha1.PackageRevisionSpec) error {
			if len(revision.Status.History) < 2 {
				return fmt.Errorf("%s has no earlier contents: %s pkg log %s%s%s lists those that it has",
					revision.Name, terminal.Program, revision.Name, terminal.Namespace, terminal.Context)
			}
			spec.Resources = revision.Status.History[1].Resources
			return nil
		})
	})
}

func pkgProposeCommand() *cobra.Command {
	return revisionCommand("propose REVISION", "Propose a draft for publication", func(command *cobra.Command, hub *packageHub, args []string) error {
		return hub.transition(command, args[0], "proposed. To publish it: "+terminal.Program+" pkg approve "+args[0]+terminal.Namespace+terminal.Context, func(user string, _ *v1alpha1.PackageRevision, spec *v1alpha1.PackageRevisionSpec) error {
			spec.Lifecycle, spec.ProposedBy = v1alpha1.Proposed, user
			return nil
		})
	})
}

func pkgApproveCommand() *cobra.Command {
	var contents string
	command := revisionCommand("approve REVISION", "Publish a proposed revision", func(command *cobra.Command, hub *packageHub, args []string) error {
		return hub.transition(command, args[0], "published", func(user string, revision *v1alpha1.PackageRevision, spec *v1alpha1.PackageRevisionSpec) error {
			if revision.Status.Lifecycle != v1alpha1.Proposed {
				return fmt.Errorf("%s is %s, and only a Proposed revision can be approved: %s pkg propose %s%s%s",
					revision.Name, revision.Status.Lifecycle, terminal.Program, revision.Name, terminal.Namespace, terminal.Context)
			}
			if contents == "" {
				contents = revision.Status.Resources
			}
			spec.Lifecycle, spec.Approval = v1alpha1.Published, &v1alpha1.Approval{By: user, Resources: contents}
			return nil
		})
	})
	command.Flags().StringVar(&contents, "contents", "", "name of the contents that you reviewed, as in 'pkg log'; default: the current ones")
	return command
}

func pkgRejectCommand() *cobra.Command {
	return revisionCommand("reject REVISION", "Reject a proposed revision, which becomes a draft again", func(command *cobra.Command, hub *packageHub, args []string) error {
		return hub.changeRevision(command, args[0], "a draft again", func(revision *v1alpha1.PackageRevision, spec *v1alpha1.PackageRevisionSpec) error {
			if revision.Status.Lifecycle != v1alpha1.Proposed {
				return fmt.Errorf("%s is %s, and only a Proposed revision can be rejected", revision.Name, revision.Status.Lifecycle)
			}
			spec.Lifecycle = v1alpha1.Draft
			return nil
		})
	})
}

func pkgDeleteCommand() *cobra.Command {
	var confirmed bool
	command := revisionCommand("delete REVISION", "Delete a revision; a published one requires --published", func(command *cobra.Command, hub *packageHub, args []string) error {
		var revision *v1alpha1.PackageRevision
		err := hub.run(command, "deleting", func(ctx context.Context, hub packages.Hub) (err error) {
			if revision, err = hub.Get(ctx, args[0]); err != nil {
				return err
			}
			if revision.Status.Lifecycle == v1alpha1.Published && !confirmed {
				return errors.New("it is published, and others may use it: add --published to delete it anyway")
			}
			return hub.Remove(ctx, revision)
		})
		if err != nil {
			return err
		}
		if revision.Status.Lifecycle == v1alpha1.Published {
			fmt.Fprintf(command.OutOrStdout(), "%s is proposed for deletion\n", args[0])
		}
		fmt.Fprintf(command.OutOrStdout(), "%s is deleted\n", args[0])
		if packagerevision.Version(revision) != "" {
			fmt.Fprintln(command.ErrOrStderr(), "The hub does not delete the tags of versions: the revision comes back unless you delete its tag in git.")
		}
		return nil
	})
	command.Flags().BoolVar(&confirmed, "published", false, "delete the revision even if it is published")
	return command
}

// transition changes the lifecycle of a revision as the calling user.
func (h *packageHub) transition(
	command *cobra.Command, name, done string, change func(string, *v1alpha1.PackageRevision, *v1alpha1.PackageRevisionSpec) error,
) error {
	user := ""
	err := h.run(command, "reading the hub", func(ctx context.Context, hub packages.Hub) (err error) {
		user, err = hub.User(ctx)
		return err
	})
	if err != nil {
		return err
	}
	return h.changeRevision(command, name, done, func(revision *v1alpha1.PackageRevision, spec *v1alpha1.PackageRevisionSpec) error {
		return change(user, revision, spec)
	})
}
