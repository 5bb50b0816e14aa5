package commands

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/go-logr/logr"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// Run executes the command that the program's arguments name, and returns the exit code.
func Run() int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard()) // for client-go
	root := rootCommand()
	root.SetArgs(aliasAsName(os.Args[1:]))
	if filepath.Base(os.Args[0]) == "kubectl_complete-wheel" { // kubectl's completion hook for plugins
		root.SetArgs(append([]string{cobra.ShellCompRequestCmd}, os.Args[1:]...))
	}
	if err := root.ExecuteContext(ctx); err != nil {
		return reportError(ctx, err)
	}
	return 0
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:           "wheel",
		Short:         "Deliver components to fleets of Kubernetes clusters",
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: terminal.Program},
		SilenceUsage:  true,
		SilenceErrors: true,

		PersistentPreRunE: func(command *cobra.Command, _ []string) error {
			hint, err := useConnectionFlags(command)
			terminal.Namespace, terminal.Context = flagHint(command, "namespace"), flagHint(command, "context")+hint
			chooseNamespace(command)
			if err != nil {
				return command.FlagErrorFunc()(command, err)
			}
			return nil
		},
	}
	root.AddCommand(demoCommand(), upCommand(), downCommand(), runFleetCommand(), getCommand(), rolloutCommand(), workflowCommand())
	root.AddCommand(treeCommand(), diffCommand(), whyCommand(), eventsCommand(), healthCommand())
	root.AddCommand(listCommand())
	root.AddCommand(keysCommand(), hubCommand(), versionCommand(), checkCommand())
	root.AddCommand(renderCommand(), schemaCommand(), vetCommand(), testCommand(), defCommand(), pkgCommand(), valdCommand())
	root.AddCommand(uninstallCommand())
	root.AddCommand(deployCommand(), variantCommand(), changeOrderCommand(), dashboardCommand())
	root.AddCommand(importCommand(), migrateCommand())
	completeFlags(root)
	addDeprecated(root)
	addConnectionFlags(root)
	rejectUnknownSubcommands(root)
	groupCommands(root)
	return root
}

// reportError prints the error of any command, and returns the exit code.
func reportError(ctx context.Context, err error) int {
	const interrupted = 130 // shell convention: 128 + SIGINT
	if ctx.Err() != nil && (errors.Is(err, context.Canceled) || wait.Interrupted(err)) {
		fmt.Fprintln(os.Stderr, terminal.Program+": interrupted; nothing is left running")
		return interrupted
	}
	code := 1
	if exitErr := (*exitError)(nil); errors.As(err, &exitErr) {
		code = exitErr.code
	}
	if message := err.Error(); message != "" {
		fmt.Fprintln(terminal.Printable(os.Stderr), terminal.Program+":", message)
	}
	return code
}
