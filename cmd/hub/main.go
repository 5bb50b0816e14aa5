package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned/typed/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/hub/vald"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/platform/program"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
	"wheelwright.dev/wheelwright/internal/platform/workers"
)

func main() {
	workers.Serve()
	run, args := run, os.Args[1:]
	if len(args) > 0 && args[0] == "dashboard" {
		run, args = runDashboard, args[1:]
	}
	if err := run(ctrl.SetupSignalHandler(), args); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "hub:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	options, limit := hub.Options{Prometheus: &promquery.Servers{}, DependencyHosts: &dependency.Hosts{}}, ""
	common := program.Options{Name: "hub", Lease: "wheelwright-hub"}
	err := common.Parse(args, func(set *flag.FlagSet) {
		set.StringVar(&options.AgentImage, "agent-image", "wheelwright/wheelwright:dev", "Image that the addon installs on clusters.")
		set.BoolVar(&options.AgentClusterAdmin, "agent-cluster-admin", false, "Grant the agent cluster-admin on all clusters.")
		set.IntVar(&options.Workers, "concurrency", 8, "Number of Applications that are reconciled concurrently.")
		set.StringVar(&options.DefaultServiceAccount, "default-service-account", "",
			"Default ServiceAccount of Applications on their clusters. If empty, they have the agent's permissions.")
		set.DurationVar(&options.ProgressDeadline, "progress-deadline", 10*time.Minute, "How long applied content may be unhealthy before it counts as failed.")
		set.DurationVar(&options.SettlingTime, "settling-time", time.Minute, "How long a cluster must have been out of a selection before its deliveries are removed.")
		set.DurationVar(&options.AnswerHolds, "answer-holds", dispatch.DefaultAnswerHolds,
			"How long a cluster's answer proves that it is alive, before a dependent component, the next clusters or the next stage start. At most 5m.")
		set.BoolVar(&options.Protection.Enabled, "deletion-protection", false, "Default of spec.deletionProtection of Applications and Spaces.")
		set.BoolVar(&options.EnforceWorkflow, "enforce-workflow", false, "Default of spec.enforceWorkflow of Spaces that have spec.workflow.")
		set.StringVar(&limit, "removal-limit", "10%", "Number or percentage of clusters that an edit can empty without confirmation, under deletion protection.")
		set.Func("health-rules", "Health rules for all components, as a `list` in JSON or YAML.", func(text string) error {
			rules, err := application.ParseHealthRules(text)
			options.HealthRules = &rules
			return err
		})
		set.Var(options.Prometheus, "prometheus-server", "Prometheus server that checks may query, as `NAME=URL`. Can be repeated.")
		set.Var(options.DependencyHosts, "dependency-host", "`Host` that charts, remote bases and files may be downloaded from, such as charts.example.com. Can be repeated.")
		set.StringVar(&options.GitDir, "git-dir", "", "Folder for copies of the git repositories of packages, which is emptied at the start. Default: a temporary one.")
		set.StringVar(&options.FunctionRunner, "function-runner", "", "Address of a function runner, such as Porch's, for functions of packages that are not built in.")
		set.BoolVar(&options.InsecureGit, "insecure-git", false, "Allow git repositories without TLS, for demonstrations.")
		set.StringVar(&options.WebhookAddress, "webhook-bind-address", "", "Address that receives the push webhooks of git hosts at /push, such as :8082. Default: none.")
		set.StringVar(&options.WebhookSecrets, "webhook-secrets", "", "`Directory` with the secrets that webhooks must prove, one in each file.")
	})
	if err != nil {
		return err
	}
	if options.AnswerHolds <= 0 || options.AnswerHolds > dispatch.MaxAnswerHolds {
		return fmt.Errorf("--answer-holds=%s: use a duration above 0 and at most %s", options.AnswerHolds, dispatch.MaxAnswerHolds)
	}
	if (options.WebhookAddress == "") != (options.WebhookSecrets == "") {
		return errors.New("--webhook-bind-address and --webhook-secrets need each other: set both or neither")
	}
	if options.Protection.RemovalLimit, err = application.ParseRemovalLimit(limit); err != nil {
		return fmt.Errorf("--removal-limit=%s: %w", limit, err)
	}
	if program.Namespace() == "" {
		return errors.New("the environment variable POD_NAMESPACE must name the hub's own namespace, which has its keys and its lease")
	}
	if options.Vald, err = vald.ReadConfig(os.Getenv); err != nil {
		return fmt.Errorf("reading the environment: %w", err)
	}
	scheme := runtime.NewScheme()
	if err := hub.AddToScheme(scheme); err != nil {
		return err
	}
	mgr, err := newManager(&common, scheme)
	if err != nil {
		return err
	}
	hubClient, err := program.NewClient(mgr)
	if err != nil {
		return err
	}
	if options.Keys, err = keys.Load(ctx, hubClient, program.Namespace()); err != nil {
		return err
	}
	if err := hub.Setup(ctx, mgr, options); err != nil {
		return err
	}
	return mgr.Start(ctx)
}

func newManager(common *program.Options, scheme *runtime.Scheme) (ctrl.Manager, error) {
	var informers ocm.Informers // no informer is created before the manager is returned
	mgr, err := common.NewManager(scheme, cache.Options{
		ByObject: hub.CacheOptions(), DefaultTransform: cache.TransformStripManagedFields(), NewInformer: informers.New,
	})
	if err != nil {
		return nil, err
	}
	works, err := workclient.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("creating a client for ManifestWorks: %w", err)
	}
	informers.Works = works.RESTClient()
	return mgr, nil
}
