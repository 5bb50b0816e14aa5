package commands

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/events"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/cli/why"
)

// readTree reads a Component and its descendants.
func (i *inspection) readTree(command *cobra.Command, name string) (*live.Node, error) {
	var tree *live.Node
	err := whileSlow(command, "reading the objects of Component "+name, func() error {
		component, err := live.Get(command.Context(), i.cluster, i.key(name))
		if err != nil {
			return err
		}
		tree, err = live.Tree(command.Context(), i.cluster, component)
		return err
	})
	return tree, err
}

func treeCommand() *cobra.Command {
	inspect := &inspection{outputs: []string{"json", "yaml"}}
	all := false
	command := inspect.command("Show the objects of a Component on its cluster, with their health", func(command *cobra.Command, name string) error {
		tree, err := inspect.readTree(command, name)
		if err != nil {
			return err
		}
		if inspect.output != "" {
			return printValue(command, tree, inspect.output)
		}
		printer := live.Printer{Now: time.Now(), All: all}
		if err := printer.Print(command.OutOrStdout(), tree); err != nil || tree.Healthy() {
			return err
		}
		_, err = fmt.Fprintf(command.OutOrStdout(), "\nNext: %s why component %s -n %s%s\n", terminal.Program, name, inspect.namespace, terminal.Context)
		return err
	})
	command.Flags().BoolVar(&all, "all", false, "show all objects, including healthy ones")
	return withKinds(treeSubjectCommand(), command, treeApplicationCommand())
}

func whyCommand() *cobra.Command {
	inspect := &inspection{outputs: []string{"json", "yaml"}}
	command := inspect.command("Explain what blocks a Component, and what to do", nil)
	command.Long = "Explain what a Component waits for or why it failed, and what to do next.\n" +
		"The exit code is 0 if it is healthy, 1 if it is not, and 2 if that cannot be determined."
	command.RunE = func(command *cobra.Command, args []string) error {
		answer, err := inspect.why(command, args[0])
		return printAnswer(command, &answer, answer.Healthy, inspect.output, err)
	}
	return withKinds(whySubjectCommand(), command, whyApplicationCommand(), whyOrderCommand(), whySpaceCommand(), whyClusterCommand())
}

func (i *inspection) why(command *cobra.Command, name string) (why.Answer, error) {
	if err := i.connect(); err != nil {
		return why.Answer{}, err
	}
	var facts why.Facts
	err := whileSlow(command, "inspecting Component "+name, func() error {
		component, err := live.Get(command.Context(), i.cluster, i.key(name))
		if err != nil {
			return err
		}
		facts, err = why.Gather(command.Context(), i.cluster, component)
		return err
	})
	if err != nil {
		return why.Answer{}, err
	}
	facts.Context = i.context
	return why.Explain(facts), nil
}

// printAnswer prints the result of wheel why, and maps it or err to an exit code.
func printAnswer(command *cobra.Command, answer interface{ Print(io.Writer) error }, healthy bool, output string, err error) error {
	switch {
	case err != nil:
	case output != "":
		err = printValue(command, answer, output)
	default:
		err = answer.Print(command.OutOrStdout())
	}
	if err != nil {
		return &exitError{code: exitUnknown, err: err}
	}
	if !healthy {
		return &exitError{code: exitNotHealthy}
	}
	return nil
}

func eventsCommand() *cobra.Command {
	inspect := &inspection{outputs: []string{"json"}}
	follow := false
	command := inspect.command("Show the events of a Component and its objects, oldest first", func(command *cobra.Command, name string) error {
		tree, err := inspect.readTree(command, name)
		if err != nil {
			return err
		}
		if follow {
			return inspect.follow(command, tree)
		}
		return inspect.events(command, tree)
	})
	command.Flags().BoolVarP(&follow, "watch", "w", false, "watch for new events; with -o json, print one event per line")
	return withKinds(eventsSubjectCommand(), command)
}

// events prints the events that it can read, even after a partial failure.
func (i *inspection) events(command *cobra.Command, tree *live.Node) error {
	var entries []events.Entry
	readErr := whileSlow(command, "reading the events", func() (err error) {
		entries, err = events.List(command.Context(), i.cluster, tree)
		return err
	})
	var err error
	switch {
	case i.output != "":
		err = printValue(command, entries, i.output)
	case len(entries) > 0:
		err = events.Print(command.OutOrStdout(), entries, time.Now())
	case readErr == nil:
		_, err = fmt.Fprintln(command.OutOrStdout(), "There are no events: Kubernetes keeps them for an hour.")
	}
	return errors.Join(readErr, err)
}

// follow streams events until it is interrupted, which is not an error.
func (i *inspection) follow(command *cobra.Command, tree *live.Node) error {
	out := command.OutOrStdout()
	err := events.Follow(command.Context(), i.cluster, tree, func(entry events.Entry) error {
		if i.output == "" {
			return entry.PrintLine(out)
		}
		return json.NewEncoder(out).Encode(entry)
	})
	if command.Context().Err() != nil {
		return nil
	}
	return err
}
