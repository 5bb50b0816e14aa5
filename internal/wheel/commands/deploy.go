package commands

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/wait"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
)

type deployOptions struct {
	deployment        deploy.Deployment
	source            deploy.Source
	git               deploy.Git
	clusters          []string
	selector, context string
	live              liveDiff
	timeout           time.Duration
	protect, hub      bool
	dryRun            bool
	output            string
}

func deployCommand() *cobra.Command {
	o := &deployOptions{}
	command := &cobra.Command{
		Use:   "deploy NAME (PATH | --git URL --path DIR | --chart CHART --version VERSION)",
		Short: "Deploy manifests, a kustomization or a Helm chart to clusters",
		Long: "Publish manifests, a kustomization or a Helm chart as the next revision of a package, and wait until it is healthy on its clusters.\n" +
			"With --git, the hub publishes the newest commit, and every later one that changes the directory.\n" +
			"Exits with 1 if that fails, times out or needs an approval or a confirmation, and with 3 if only unavailable clusters are left.",
		Example: "  wheel deploy shop ./overlays/prod -n shop --cluster-selector env=prod\n" +
			"  wheel deploy shop --git https://git.example.com/shop.git --path deploy -n shop --cluster-selector env=dev\n" +
			"  wheel deploy fleet --git https://git.example.com/platform.git --path fleet -n fleet --hub\n" +
			"  wheel deploy podinfo --chart podinfo --repo https://charts.example.com --version 6.7.0 -f values.yaml -n shop --clusters a,b",
		Args: cobra.RangeArgs(1, 2),
		RunE: o.run,
	}
	flags := command.Flags()
	flags.StringVarP(&o.deployment.Hub.Namespace, "namespace", "n", "default", "namespace on the hub, and default namespace on the clusters")
	flags.StringVar(&o.context, "context", "", "context of the hub in the kubeconfig")
	flags.StringSliceVar(&o.clusters, "clusters", nil, "clusters to deploy to; default: as in the last run")
	flags.StringVar(&o.selector, "cluster-selector", "", "labels of the clusters to deploy to, such as env=prod")
	flags.StringVar(&o.deployment.ServiceAccount, "service-account", "", "ServiceAccount to deploy with, on the clusters or with --hub on the hub; default: as in the last run")
	flags.StringSliceVar(&o.deployment.Secrets, "secret", nil, `Secrets of the namespace on the hub to copy to the clusters, or "" for none; default: as in the last run`)
	flags.StringSliceVar(&o.deployment.DependsOn, "depends-on", nil, `Spaces that must be healthy on a cluster first, as NAME or NAMESPACE/NAME, or "" for none; default: as in the last run`)
	flags.StringVar(&o.deployment.Repository, "package-repository", "", `Repository of a new package; default: the namespace's Repository that requires approval, or else "default"`)
	flags.BoolVar(&o.protect, "deletion-protection", true, "keep bound volumes, and wait for confirmation before many clusters are emptied; an existing Space keeps its setting by default")
	flags.BoolVar(&o.deployment.AwaitsStages, "wait-for-stages", false, "also wait while automatic orders promote the revision, with a line for each stage")
	flags.DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait; 0 waits until the rollout ends")
	flags.StringVar(&o.deployment.Reason, "reason", "", "why you deploy, for wheel rollout history")
	addChartFlags(flags, &o.source.Chart, &o.source.Release)
	addGitFlags(command, &o.git)
	command.MarkFlagsMutuallyExclusive("reason", "git")
	command.MarkFlagsMutuallyExclusive("clusters", "cluster-selector")
	o.addHub(command)
	o.addDryRun(command)
	return command
}

func addChartFlags(flags *pflag.FlagSet, chart *deploy.RemoteChart, release *deploy.Release) {
	addDownloadFlags(flags, chart)
	flags.BoolVar(&chart.PullOnClusters, "pull-on-clusters", false, "let each cluster download the chart, instead of adding it to the package")
	flags.StringVar(&chart.CredentialsSecret, "credentials-secret", "", "with --pull-on-clusters, Secret on the clusters with username and password")
	flags.StringVar(&chart.CASecret, "ca-secret", "", "with --pull-on-clusters, Secret on the clusters with ca.crt")
	flags.StringSliceVarP(&release.Values.ValueFiles, "values", "f", nil, "file with values for the chart; later files win")
	addSetFlags(flags, &release.Values)
	flags.StringVar(&release.Name, "release-name", "", "name of the Helm release; default: NAME")
	flags.BoolVar(&release.TakeOver, "take-over", false, "adopt an existing Helm release of that name")
	addRenderingFlags(flags, release)
	flags.BoolVar(&release.CreateNamespace, "create-namespace", false, "create the namespace of --target-namespace if it is missing")
	flags.BoolVar(&release.Test, "test", false, "run the chart's tests on each cluster, which is healthy only after they have passed")
	flags.DurationVar(&release.TestTimeout, "test-timeout", 0, "with --test, time limit for all tests together; default: 5m")
}

// addRenderingFlags adds the flags, other than those for values, that change the objects of a chart.
func addRenderingFlags(flags *pflag.FlagSet, release *deploy.Release) {
	flags.StringArrayVar(&release.PatchFiles, "patches", nil, "file with patches for the chart's objects and hooks: a strategic merge patch, or the patches of a kustomization")
	flags.StringVar(&release.TargetNamespace, "target-namespace", "", "namespace on the clusters to install the chart into; default: the value of -n")
}

func addDownloadFlags(flags *pflag.FlagSet, chart *deploy.RemoteChart) {
	flags.StringVar(&chart.Name, "chart", "", "remote chart: a name in --repo, an oci:// reference, or REPO/NAME of your Helm configuration")
	flags.StringVar(&chart.Repository, "repo", "", "URL of the chart repository")
	flags.StringVar(&chart.Version, "version", "", "version of the remote chart, or a range such as 1.x")
	flags.StringVar(&chart.Digest, "digest", "", "expected digest of the chart archive, as sha256:HEX")
	flags.StringVar(&chart.Access.Username, "username", "", "user name for the chart repository or registry")
	flags.StringVar(&chart.Access.Password, "password", "", "password for the chart repository or registry")
	flags.StringVar(&chart.Access.CAFile, "ca-file", "", "CA bundle that verifies the chart repository or registry")
	flags.BoolVar(&chart.Access.PlainHTTP, "plain-http", false, "connect to the registry without TLS")
}

func (o *deployOptions) run(command *cobra.Command, args []string) (err error) {
	if o.deployment.Name = args[0]; len(args) == 2 {
		o.source.Path = args[1]
	}
	if o.deployment.Target, err = parseTarget(o.clusters, o.selector); err != nil {
		return err
	}
	if err := o.useHub(); err != nil {
		return err
	}
	if err := o.useGit(command); err != nil {
		return err
	}
	switch flags := command.Flags(); {
	case len(validation.IsDNS1123Label(args[0])) > 0:
		return fmt.Errorf("%q is not a valid NAME: use lower-case letters, digits and '-'", args[0])
	case o.source.Path == "" && o.source.Chart.Name == "" && o.deployment.Git == nil:
		return errors.New("specify what to deploy: a path after NAME, or --chart, or --git")
	case utf8.RuneCountInString(o.deployment.Reason) > operations.MaxReasonLength:
		return fmt.Errorf("--reason must have at most %d characters", operations.MaxReasonLength)
	case flags.Changed("clusters") && len(o.clusters) == 0, flags.Changed("cluster-selector") && strings.TrimSpace(o.selector) == "":
		return errors.New("--clusters and --cluster-selector must not be empty")
	}
	if command.Flags().Changed("deletion-protection") {
		o.deployment.DeletionProtection = &o.protect
	}
	ctx := command.Context()
	if o.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.timeout)
		defer cancel()
	}
	if o.dryRun {
		return o.diff(ctx, command)
	}
	outcome, err := o.deploy(ctx, command)
	hint := fmt.Sprintf("%s why space %s -n %s%s", terminal.Program, args[0], o.deployment.Hub.Namespace, terminal.Context)
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded) && wait.Interrupted(err) && (o.deployment.Files != nil || o.deployment.Git != nil):
		return fmt.Errorf("timed out after %s; the hub continues with what is published. Next: %s", o.timeout, hint)
	case err != nil:
		return err
	case outcome == rollouts.Failed:
		return &exitError{code: exitNotHealthy, err: fmt.Errorf("the rollout failed. Next: %s", hint)}
	case outcome == rollouts.Offline:
		return &exitError{code: exitOffline}
	}
	return nil
}

func (o *deployOptions) deploy(ctx context.Context, command *cobra.Command) (rollouts.Outcome, error) {
	d := &o.deployment
	d.ReleaseName, d.Terminal = o.source.Release.Name, command.OutOrStdout()
	d.Report = func(line string) { fmt.Fprintln(command.OutOrStdout(), terminal.Clean(line)) }
	var connectErr error // reported after errors in the files
	d.Hub.Client, connectErr = clusterClient(o.context)
	if d.Git == nil {
		if err := load(ctx, d, o.source, d.Name); err != nil {
			return "", err
		}
	}
	if connectErr != nil {
		return "", connectErr
	}
	return d.Run(ctx)
}

// load reads the files of a deployment, and reports resolved versions, skipped files and warnings.
func load(ctx context.Context, d *deploy.Deployment, source deploy.Source, name string) error {
	notDelivered, warnings, err := d.Load(ctx, source, name)
	for _, line := range deploy.Resolutions(d.Files) {
		d.Report(line)
	}
	for _, line := range notDelivered {
		d.Report("Not delivered: " + line)
	}
	for _, warning := range warnings {
		d.Report("warning: " + warning)
	}
	return err
}
