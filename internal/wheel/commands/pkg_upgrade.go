package commands

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// conflictFlags select how merge conflicts are resolved.
type conflictFlags struct {
	conflict, output string
	take             []string
	edit             bool
}

func (f *conflictFlags) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&f.conflict, "conflict", string(v1alpha1.ConflictFail), "side to take where both changed a value: ours, theirs, or fail to list the conflicts")
	flags.StringArrayVar(&f.take, "take", nil, "side to take for one conflict, as FILE:PATH=ours or FILE:PATH=theirs")
	flags.BoolVar(&f.edit, "edit", false, "choose the side of each conflict in your editor")
	flags.StringVarP(&f.output, "output", "o", "", "format of the conflicts: json; default: human-readable output")
}

// resolve runs a merge with the resolutions from the flags. It prints the remaining conflicts, or with --edit resolves
// them in the editor and merges again.
func (f *conflictFlags) resolve(command *cobra.Command, merge func(v1alpha1.ConflictAction, []v1alpha1.ConflictResolution) error) error {
	if f.output != "" && f.output != "json" {
		return fmt.Errorf("unknown output format %q: choose json", f.output)
	}
	var resolutions []v1alpha1.ConflictResolution
	for _, choice := range f.take {
		resolution, err := parseResolution(choice)
		if err != nil {
			return err
		}
		resolutions = append(resolutions, resolution)
	}
	err := merge(v1alpha1.ConflictAction(f.conflict), resolutions)
	var conflicts *task.ConflictError
	if !errors.As(err, &conflicts) {
		return err
	}
	if f.edit {
		chosen, err := chooseInEditor(command, conflicts.Conflicts)
		if err != nil {
			return err
		}
		return merge(v1alpha1.ConflictAction(f.conflict), append(resolutions, chosen...))
	}
	if err := printConflicts(command, conflicts.Conflicts, f.output); err != nil {
		return err
	}
	return fmt.Errorf("%w, with --conflict, --take or --edit", conflicts)
}

func pkgUpgradeCommand() *cobra.Command {
	var spec v1alpha1.PackageUpgradeTaskSpec
	var strategy string
	var conflicts conflictFlags
	var hub packageHub
	command := &cobra.Command{
		Use:   "upgrade DIR [--from OLD] --to NEW | REVISION --to NEW",
		Short: "Merge the changes between two versions of the upstream package into a package",
		Long: `Merge the changes between two versions of the upstream package into a package.

For the package in a folder, OLD is the version that it was cloned from or last upgraded to, and NEW the version to upgrade to. Both are folders, or packages
in git as REPOSITORY.git/DIR@REF. A package that was cloned from git knows OLD itself. For a published package revision on the hub, NEW is another one; the
result is a new draft.

Values that both sides changed are conflicts, and so are objects and files that you changed and upstream deleted.
The command lists them and changes nothing, until you choose a side for all or for each.`,
		Example: "  wheel pkg upgrade shop --from blueprints/web-v1 --to blueprints/web-v2\n" +
			"  wheel pkg upgrade shop --from blueprints/web-v1 --to blueprints/web-v2 --take deploy.yaml:spec.replicas=ours --conflict theirs\n" +
			"  wheel pkg upgrade deployments.shop.main --to blueprints.web.v2",
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			spec.LocalPackageRevisionRef.Name = args[0]
			if command.Flags().Changed("strategy") { // otherwise the Kptfile can name one
				spec.Strategy = v1alpha1.MergeStrategy(strategy)
			}
			return conflicts.resolve(command, func(conflict v1alpha1.ConflictAction, resolve []v1alpha1.ConflictResolution) error {
				spec.Conflict, spec.Resolve = conflict, resolve
				if !isFolder(args[0]) {
					return hub.upgrade(command, spec)
				}
				if spec.OldUpstream.Name == "" {
					from, err := packages.Upstream(args[0])
					if err != nil {
						return err
					}
					if spec.OldUpstream.Name = from; from == "" {
						return errors.New("--from must name the old version of the upstream package, since the Kptfile does not")
					}
				}
				return runTask(command, args[0], v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: &spec})
			})
		},
	}
	flags := command.Flags()
	flags.StringVar(&spec.OldUpstream.Name, "from", "", "the old version of the upstream package; default: the one that the package was made from, if it is known")
	flags.StringVar(&spec.NewUpstream.Name, "to", "", "the new version of the upstream package")
	flags.StringVar(&strategy, "strategy", string(v1alpha1.ResourceMerge),
		"resource-merge, fast-forward, force-delete-replace or copy-merge; without the flag, upstream.updateStrategy of the Kptfile comes before the default")
	_ = command.MarkFlagRequired("to") // fails only for unknown flags
	conflicts.addFlags(command)
	hub.addFlags(command)
	hub.addWorkspaceFlag(command)
	return command
}

// parseResolution reads FILE:PATH=SIDE. A path can contain "=", and a file cannot contain ":".
func parseResolution(text string) (v1alpha1.ConflictResolution, error) {
	index := strings.LastIndex(text, "=")
	if index < 0 {
		return v1alpha1.ConflictResolution{}, fmt.Errorf("--take %s must have the form FILE:PATH=ours or FILE:PATH=theirs", text)
	}
	file, path, _ := strings.Cut(text[:index], ":")
	return v1alpha1.ConflictResolution{File: file, Path: path, Take: v1alpha1.ConflictAction(text[index+1:])}, nil
}

// chooseInEditor lets the user pick a side for each conflict, in the style of git rebase --interactive.
func chooseInEditor(command *cobra.Command, conflicts []v1alpha1.Conflict) ([]v1alpha1.ConflictResolution, error) {
	var list strings.Builder
	list.WriteString("# Write ours or theirs at the beginning of each line.\n")
	for _, conflict := range conflicts {
		fmt.Fprintf(&list, "\n# %s\n#   base:   %s\n#   ours:   %s\n#   theirs: %s\nours %s\n",
			conflict.Resource, brief(conflict.Base), brief(conflict.Ours), brief(conflict.Theirs), locationOf(conflict))
	}
	text, err := editText(command, list.String())
	if err != nil {
		return nil, err
	}
	var chosen []v1alpha1.ConflictResolution
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		side, location, _ := strings.Cut(line, " ")
		if len(chosen) == len(conflicts) || location != locationOf(conflicts[len(chosen)]) {
			return nil, fmt.Errorf("%q is not the next conflict: change the first word of each line only", line)
		}
		conflict := conflicts[len(chosen)]
		chosen = append(chosen, v1alpha1.ConflictResolution{File: conflict.File, Path: conflict.Path, Resource: conflict.Resource, Take: v1alpha1.ConflictAction(side)})
	}
	return chosen, nil
}

// editText opens a text in the editor that VISUAL or EDITOR names, as git does.
func editText(command *cobra.Command, text string) (string, error) {
	file, err := os.CreateTemp("", "wheel-conflicts-*")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if _, err := file.WriteString(text); err != nil {
		return "", errors.Join(err, file.Close())
	}
	if err := file.Close(); err != nil {
		return "", err
	}
	const open = `exec ${VISUAL:-${EDITOR:-vi}} "$1"` // the variables can have arguments
	editor := exec.CommandContext(command.Context(), "sh", "-c", open, "sh", file.Name())
	editor.Stdin, editor.Stdout, editor.Stderr = os.Stdin, command.OutOrStdout(), command.ErrOrStderr()
	if err := editor.Run(); err != nil {
		return "", fmt.Errorf("the editor failed, and nothing changed: %w; set EDITOR to choose another one", err)
	}
	edited, err := os.ReadFile(file.Name())
	return string(edited), err
}

func printConflicts(command *cobra.Command, conflicts []v1alpha1.Conflict, format string) error {
	if format == "json" {
		return printValue(command, map[string][]v1alpha1.Conflict{"conflicts": conflicts}, format)
	}
	rows := [][]string{{"FILE:PATH", "RESOURCE", "BASE", "OURS", "THEIRS"}}
	for _, conflict := range conflicts {
		rows = append(rows, []string{locationOf(conflict), conflict.Resource, brief(conflict.Base), brief(conflict.Ours), brief(conflict.Theirs)})
	}
	return terminal.Table(command.OutOrStdout(), rows)
}

// locationOf names a conflict as --take does.
func locationOf(conflict v1alpha1.Conflict) string {
	if conflict.Path == "" {
		return conflict.File
	}
	return conflict.File + ":" + conflict.Path
}

// brief shortens a value for a table.
func brief(value string) string {
	const limit = 40
	line, _, more := strings.Cut(value, "\n")
	switch {
	case value == "":
		return "-"
	case len(line) > limit:
		return strings.ToValidUTF8(line[:limit], "") + "…"
	case more:
		return line + " …"
	}
	return line
}
