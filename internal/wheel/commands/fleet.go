package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/demo"
	"wheelwright.dev/wheelwright/cli/local"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/fleet/ocm/work"
	"wheelwright.dev/wheelwright/internal/platform/installation"
	"wheelwright.dev/wheelwright/internal/platform/posix"
)

const (
	fleetFolder = ".wheelwright/fleet"
	demoFolder  = ".wheelwright/demo"
)

// fleetFlags configure an embedded fleet.
type fleetFlags struct {
	dir     string
	hubPort int
	poll    bool

	agentClusterAdmin bool
	dependencyHosts   []string
	// git is a repository to serve to the hub, on gitPort.
	git     string
	gitPort int
}

func (f *fleetFlags) addGit(command *cobra.Command) {
	command.Flags().StringVar(&f.git, "git", "", "local git repository to serve to the hub, read-only, as http://127.0.0.1:PORT/FOLDER.git; lets the hub use git without TLS")
	command.Flags().IntVar(&f.gitPort, "git-port", 8418, "with --git, the port to serve it on")
}

func (f *fleetFlags) add(command *cobra.Command, dir string) {
	command.Flags().StringVar(&f.dir, "dir", dir, "folder of the fleet: kubeconfigs, logs and data; new, empty, or that of a former fleet, which is cleared")
	command.Flags().IntVar(&f.hubPort, "hub-port", 0, "port of the hub's API server; 0 picks a free one")
	command.Flags().BoolVar(&f.poll, "poll", false, "let the work agents poll for feedback, as those of older OCM releases do")
	command.Flags().BoolVar(&f.agentClusterAdmin, "agent-cluster-admin", false, "grant the agent cluster-admin on all clusters, which most cluster add-ons need")
	command.Flags().StringSliceVar(&f.dependencyHosts, "dependency-host", nil, "host that the hub may download charts and remote bases from, as in the chart value dependencyHosts")
}

func (f *fleetFlags) options(progress fleet.Progress) fleet.Options {
	options := fleet.Options{HubPort: f.hubPort, Spokes: fleet.DefaultSpokes(), Progress: progress}
	if f.poll {
		options.Feedback = work.PollOnly
	}
	if f.agentClusterAdmin {
		options.HubFlags = []string{"--agent-cluster-admin"}
	}
	for _, host := range f.dependencyHosts {
		options.HubFlags = append(options.HubFlags, "--dependency-host="+host)
	}
	if f.git != "" {
		insecureGit(&options)
	}
	return options
}

func demoCommand() *cobra.Command {
	command := demoOf("demo", "Start a hub and two clusters, deliver an application, change it and delete it", demo.Run, demoEpilogue())
	command.AddCommand(demoOf("packages", "Publish a package in git, clone and change it, and upgrade it with a conflict", demo.RunPackages, "", insecureGit))
	command.AddCommand(demoOf("change", "Deliver commits to prod unattended: a good one, a bad one that is rolled back, and its fix", demo.RunGitOps, "", threeStages, insecureGit))
	command.AddCommand(demoOf("orders", "Promote changes by hand: a good one, a bad one, its fix, and a rollback", demo.RunChange, "", threeStages))
	command.AddCommand(demoOf("vald", "Deploy the vector search engine Vald to both clusters, from one object on the hub", demo.RunVald, ""))
	return command
}

// threeStages configures the clusters for the promotion demos.
func threeStages(options *fleet.Options) {
	options.Spokes = demo.GitOpsSpokes()
}

func insecureGit(options *fleet.Options) {
	options.HubFlags = append(options.HubFlags, "--insecure-git")
}

// demoOf returns a command that runs a scenario on a temporary fleet.
func demoOf(use, short string, scenario func(context.Context, fleet.Fleet, *terminal.Steps) error, epilogue string, modifiers ...func(*fleet.Options)) *cobra.Command {
	var flags fleetFlags
	command := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			steps := terminal.NewSteps(command.OutOrStdout())
			defer steps.Close()
			options := flags.options(steps.Begin)
			for _, configure := range modifiers {
				configure(&options)
			}
			var clusters []string
			for _, spoke := range options.Spokes {
				clusters = append(clusters, spoke.Name)
			}
			steps.Printf("Starting a hub and the clusters %s: real Kubernetes control planes on this machine.\n", strings.Join(clusters, ", "))
			err := local.Run(command.Context(), local.At(flags.dir), options, command.ErrOrStderr(),
				func(ctx context.Context, f *fleet.Embedded) error { return scenario(ctx, f, steps) })
			if err == nil {
				steps.Printf("%s", epilogue)
			}
			return err
		},
	}
	flags.add(command, demoFolder)
	return command
}

// quickstartFiles returns the kubectl -f flags for the quickstart example, in the installation or the checkout.
func quickstartFiles() string {
	return fmt.Sprintf("-f %[1]s/definition.yaml -f %[1]s/application.yaml", installation.Path("examples/quickstart"))
}

func demoEpilogue() string {
	return fmt.Sprintf(`
The demo is finished, and its fleet is stopped. To explore on your own:

  %[1]s up                                        start a fleet and keep it running
  export KUBECONFIG=`+fleetFolder+`/kubeconfig         contexts: hub, dev-eu, prod-eu
  %[1]s dashboard                                 open the dashboard
  kubectl --context hub apply %[2]s
  %[1]s get application shop -n shop              health by component and cluster
  kubectl --context hub get applications -A           the Applications on the hub
  kubectl --context hub get manifestworks -A          their deliveries to the clusters
  kubectl --context dev-eu get components -A          the Components on a spoke
  %[1]s down                                      stop the fleet
`, os.Args[0], quickstartFiles())
}

func upCommand() *cobra.Command {
	var flags fleetFlags
	command := &cobra.Command{
		Use:   "up",
		Short: "Start a hub and two clusters and keep them running",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if command.Flags().Changed("git-port") && (flags.git == "" || flags.gitPort <= 0) {
				return errors.New("--git-port takes a port above 0, and needs --git")
			}
			if _, err := build.ControlPlane(command.Context(), command.ErrOrStderr()); err != nil {
				return err
			}
			return up(command.Context(), command.OutOrStdout(), flags)
		},
	}
	flags.add(command, fleetFolder)
	flags.addGit(command)
	return command
}

func up(ctx context.Context, out io.Writer, flags fleetFlags) error {
	folder, steps := local.At(flags.dir), terminal.NewSteps(out)
	defer steps.Close()
	args := []string{runFleet, "--dir", flags.dir, fmt.Sprintf("--hub-port=%d", flags.hubPort), fmt.Sprintf("--poll=%t", flags.poll),
		fmt.Sprintf("--agent-cluster-admin=%t", flags.agentClusterAdmin), "--git=" + flags.git, fmt.Sprintf("--git-port=%d", flags.gitPort)}
	for _, host := range flags.dependencyHosts {
		args = append(args, "--dependency-host="+host)
	}
	if err := local.Background(ctx, folder, steps, args...); err != nil {
		return err
	}
	state, err := folder.State()
	if err != nil {
		return err
	}
	steps.Printf(`
The fleet is up. Next steps:

  export KUBECONFIG=%s        contexts: %s (%s is current)
  kubectl apply -f %[6]s/namespace.yaml
  %[4]s deploy hello %[6]s/chart -n demo --cluster-selector region=eu
  %[4]s list -A
  %[4]s down --dir %[5]s         stop it
`, state.Kubeconfig, strings.Join(append([]string{state.Hub}, state.Spokes...), ", "), state.Hub, terminal.Program, flags.dir, installation.Path("examples/deploy"))
	if flags.git == "" {
		return nil
	}
	url, err := gitserver.LocalURL(flags.git, flags.gitPort)
	if err == nil {
		steps.Printf("\nThe hub can follow the commits in %s as %s\n", flags.git, url)
	}
	return err
}

func downCommand() *cobra.Command {
	var dir string
	command := &cobra.Command{
		Use:   "down",
		Short: "Stop the fleet that '" + terminal.Program + " up' started",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			folder := local.At(dir)
			if !folder.Running() {
				return fmt.Errorf("no fleet is running in %s", dir)
			}
			state, err := folder.State()
			if err != nil {
				return fmt.Errorf("the fleet in %s is just starting: try again when it is up (%w)", dir, err)
			}
			steps := terminal.NewSteps(command.OutOrStdout())
			defer steps.Close()
			return steps.Run("stopping the fleet", func() error {
				if err := posix.Kill(state.Pid, syscall.SIGTERM); err != nil {
					return fmt.Errorf("stopping process %d: %w", state.Pid, err)
				}
				if err := folder.AwaitEnd(); err != nil {
					return err
				}
				return folder.Remove()
			})
		},
	}
	command.Flags().StringVar(&dir, "dir", fleetFolder, "folder of the fleet")
	return command
}

const runFleet = "run-fleet"

// runFleetCommand is the process behind 'wheel up'.
func runFleetCommand() *cobra.Command {
	var flags fleetFlags
	command := &cobra.Command{
		Use:    runFleet,
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			reporter, ctx, err := local.Report(command.Context())
			if err != nil {
				return err
			}
			if flags.git != "" {
				server, err := gitserver.Serve(ctx, flags.git, flags.gitPort)
				if err != nil {
					reporter.Failed(err)
					return err
				}
				defer func() { _ = server.Stop() }() // the process is exiting
			}
			err = local.Run(ctx, local.At(flags.dir), flags.options(reporter.Progress), os.Stderr,
				func(ctx context.Context, _ *fleet.Embedded) error {
					if err := reporter.Ready(); err != nil {
						return err
					}
					<-ctx.Done()
					return nil
				})
			if err != nil {
				reporter.Failed(err)
			}
			return err
		},
	}
	flags.add(command, fleetFolder)
	flags.addGit(command)
	return command
}
