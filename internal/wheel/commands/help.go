package commands

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// groups are the sections of the help, in display order.
var groups = []struct {
	title    string
	commands []string
}{
	{"Everyday Commands:", []string{"deploy", "list", "why", "diff", "rollout", "uninstall", "dashboard"}},
	{"Promotion Commands:", []string{"changeorder", "variant", "pkg"}},
	{"Troubleshooting Commands:", []string{"get", "tree", "events", "workflow", "health"}},
	{"Authoring Commands:", []string{"render", "schema", "vet", "test", "def", "vald"}},
	{"Setup Commands:", []string{"check", "import", "migrate", "keys", "hub", "version"}},
	{"Local Fleet Commands:", []string{"demo", "up", "down"}},
}

func groupCommands(root *cobra.Command) {
	for _, group := range groups {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range root.Commands() {
			if slices.Contains(group.commands, command.Name()) {
				command.GroupID = group.title
			}
		}
	}
}

// rejectUnknownSubcommands makes a mistyped subcommand an error that says so. Cobra alone prints the help and succeeds, or blames the
// first flag, which only the intended subcommand has.
func rejectUnknownSubcommands(command *cobra.Command) {
	for _, child := range command.Commands() {
		rejectUnknownSubcommands(child)
	}
	if !command.HasSubCommands() || !command.HasParent() {
		return
	}
	isGroup := !command.Runnable()
	if isGroup {
		command.Args = subcommandOnly
		command.RunE = func(command *cobra.Command, _ []string) error { return command.Help() }
	}
	report := command.FlagErrorFunc()
	command.SetFlagErrorFunc(func(failed *cobra.Command, err error) error {
		switch args := failed.Flags().Args(); {
		case failed != command: // a subcommand inherits this function
		case len(args) > 0:
			if argsErr := failed.ValidateArgs(args); argsErr != nil {
				err = argsErr
			}
		case isGroup:
			err = fmt.Errorf("%s needs a subcommand before its flags: %s", failed.CommandPath(), subcommands(failed))
		}
		return report(failed, err)
	})
}

func subcommandOnly(command *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return fmt.Errorf("unknown command %q for %q: use %s", args[0], command.CommandPath(), subcommands(command))
}

func subcommands(command *cobra.Command) string {
	var names []string
	for _, child := range command.Commands() {
		if child.IsAvailableCommand() {
			names = append(names, child.Name())
		}
	}
	return strings.Join(names, ", ")
}
