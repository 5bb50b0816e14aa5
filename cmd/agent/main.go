package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime/debug"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/healthz"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/program"
	"wheelwright.dev/wheelwright/internal/platform/workers"
)

// gcPercent trades CPU for a smaller heap. The agent's heap is mostly long-lived cache, and it allocates little.
const gcPercent = 50

func main() {
	workers.Serve()
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	if err := run(ctrl.SetupSignalHandler(), os.Args[1:]); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "agent:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	options, member := agent.Options{}, member{}
	common := program.Options{Name: "agent", Lease: "wheelwright-agent"}
	err := common.Parse(args, func(set *flag.FlagSet) {
		member.bind(set)
		set.IntVar(&options.Concurrency, "concurrency", 8, "Number of Components that are reconciled concurrently.")
		set.BoolVar(&options.WorkflowRuns, "workflow-runs", true, "Whether to run WorkflowRuns.")
		bindSteps(set, &options)
	})
	if err != nil {
		return err
	}
	scheme, err := agent.NewScheme()
	if err != nil {
		return err
	}
	mgr, err := common.NewManager(scheme, agent.CacheOptions())
	if err != nil {
		return err
	}
	if err := errors.Join(mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("ping", healthz.Ping)); err != nil {
		return fmt.Errorf("adding probes: %w", err)
	}
	spokeClient, err := program.NewClient(mgr)
	if err != nil {
		return err
	}
	namespace := program.Namespace()
	owner, err := ownerOf(ctx, spokeClient, namespace)
	if err != nil {
		return err
	}
	if options.HashKey, err = hashKey(ctx, spokeClient, namespace, owner); err != nil {
		return err
	}
	if member.leaseNamespace != "" {
		if options.EncryptionKey, err = encryptionKey(ctx, spokeClient, namespace, owner); err != nil {
			return err
		}
	}
	if common.LeaderElect {
		common.Lock.Owner = owner
	}
	options.Trust = member.trust(spokeClient, owner)
	if err := agent.Setup(ctx, mgr, options); err != nil {
		return err
	}
	if err := member.setup(mgr, spokeClient, owner, options.EncryptionKey); err != nil {
		return err
	}
	return mgr.Start(ctx)
}

// bindSteps registers the flags of the built-in steps.
func bindSteps(set *flag.FlagSet, options *agent.Options) {
	add := func(list *[]string) func(string) error {
		return func(value string) error {
			*list = append(*list, value)
			return nil
		}
	}
	set.Func("helm-chart-directory", "`Directory` that Helm steps can read charts from. Can be repeated. Default: none.",
		add(&options.Helm.ChartDirectories))
	set.Func("helm-plain-http-host", "`Host` or host:port that Helm steps can download charts from without TLS. Can be repeated. Default: none.",
		add(&options.Helm.PlainHTTPHosts))
	set.StringVar(&options.Notify.DefaultURL, "notify-url", "", "`URL` that notify steps use by default.")
}
