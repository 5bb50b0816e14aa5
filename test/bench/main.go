package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/go-logr/logr"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/test/simulated"
)

func main() {
	agent.ServeIfWorker()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard()) // client-go's
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	root, err := build.Root()
	if err != nil {
		return err
	}
	r := &runner{steps: steps, path: filepath.Join(root, "bench", "results", "latest.json")}
	r.run(ctx, []measurement{
		{"render", "rendering, compared with CUE alone", rendering},
		{"tools", "wheel render, compared with helm and kustomize", compareRenderWithTools},
		{"packages", "rendering and merging packages", packageWork},
		{"vald", "building ValdReleases for 1,000 and 10,000 clusters", valdReleases},
		{"vald-hub", "a ValdOperatorRelease of many clusters on a hub", onBareHub(valdOnHub)},
		{"list", "wheel list and the matrix, and listing their objects", onBareHub(measureOverview)},
	})
	oneSpoke := fleet.Options{Spokes: fleet.DefaultSpokes()[:1], HubFlags: []string{"--insecure-git"}}
	var withFlux []string
	if os.Getenv("FLUX") != "" {
		withFlux = []string{"flux"}
	} else if selected("flux") {
		fmt.Fprintln(os.Stderr, "Skipping the comparison with Flux: FLUX is not set.")
	}
	r.failures = append(r.failures, onFleets(ctx, r, []group{
		{withFlux, oneSpoke, onFluxSpoke},
		{[]string{"memory", "edit", "spoke", "packages", "follow", "manifests", "helm", "monorepo"}, oneSpoke, onSpoke},
		{[]string{"hub", "values", "peer", "rollout", "change", "changes", "diff", "dashboard", "flap"}, fleet.Options{}, onLargeHub},
	}), onFreshHubs(ctx, r, root))
	if isShort() {
		return errors.Join(r.failures...)
	}
	return errors.Join(r.records.print(os.Stdout), errors.Join(r.failures...))
}

type measurement struct {
	// id is the argument that selects the measurement. Setup steps have none, and always run.
	id, name string
	run      func(context.Context) ([]record, error)
}

// runner runs measurements and saves the results after each, so that a failure loses no others.
type runner struct {
	steps    *terminal.Steps
	path     string
	records  records
	failures []error
}

// run runs the selected measurements.
func (r *runner) run(ctx context.Context, measurements []measurement) {
	for _, m := range measurements {
		if m.id != "" && !selected(m.id) || ctx.Err() != nil {
			continue
		}
		err := r.steps.Run(m.name, func() error {
			ctx, cancel := context.WithTimeoutCause(ctx, measurementTimeout(), errors.New("timed out"))
			defer cancel()
			results, err := m.run(ctx)
			if err != nil && ctx.Err() != nil {
				err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
			}
			r.records = append(r.records, results...)
			if isShort() {
				return err
			}
			return errors.Join(err, r.records.write(r.path))
		})
		if err != nil {
			r.failures = append(r.failures, fmt.Errorf("measuring %s: %w", m.name, err))
		}
	}
}

// selected reports whether the arguments select a measurement.
func selected(id string) bool {
	ids := slices.DeleteFunc(slices.Clone(os.Args[1:]), func(argument string) bool { return argument == shortFlag || argument == smallFlag })
	return len(ids) == 0 || slices.Contains(ids, id)
}

// group is a set of measurements that share a fleet.
type group struct {
	ids     []string
	options fleet.Options
	run     func(context.Context, *bench, *runner) error
}

// onFleets builds the programs if needed, and runs the selected groups.
func onFleets(ctx context.Context, r *runner, groups []group) error {
	groups = slices.DeleteFunc(groups, func(g group) bool { return !slices.ContainsFunc(g.ids, selected) })
	if len(groups) == 0 || ctx.Err() != nil {
		return nil
	}
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return err
	}
	var failures []error
	for _, g := range groups {
		if ctx.Err() == nil {
			failures = append(failures, g.onFleet(ctx, bench{assets: assets, binaries: binaries}, r))
		}
	}
	return errors.Join(failures...)
}

// onFleet starts a fleet and runs the group on it. Startup is not measured.
func (g group) onFleet(ctx context.Context, b bench, r *runner) (err error) {
	g.options.Progress = r.steps.Begin
	if g.options.Dir, err = os.MkdirTemp("", "wheelwright-bench-"); err != nil {
		return err
	}
	if b.fleet, err = fleet.Up(ctx, b.assets, b.binaries, g.options); err != nil {
		return fmt.Errorf("%w; logs are in %s", err, g.options.Dir)
	}
	defer func() {
		err = errors.Join(err, b.fleet.Stop(context.WithoutCancel(ctx)))
		if err == nil {
			err = os.RemoveAll(g.options.Dir)
		}
	}()
	if b.hubClient, err = simulated.NewClient(b.fleet.Hub().Config); err != nil {
		return err
	}
	if err := simulated.PrepareHub(ctx, b.hubClient, namespace); err != nil {
		return err
	}
	return g.run(ctx, &b, r)
}

// onFluxSpoke uses a separate fleet, so that leftovers of other measurements affect neither tool.
func onFluxSpoke(ctx context.Context, b *bench, r *runner) error {
	if err := b.connectSpoke(ctx); err != nil {
		return err
	}
	r.run(ctx, []measurement{{"flux", "commits, drift and idle cost, compared with Flux", b.compareWithFlux}})
	return nil
}

func (b *bench) connectSpoke(ctx context.Context) (err error) {
	spoke := b.fleet.Spokes()[0]
	b.spoke = spoke.Name
	if b.spokeClient, err = simulated.NewClient(unthrottled(spoke.Config)); err != nil {
		return err
	}
	review := &authenticationv1.SelfSubjectReview{}
	if err := b.hubClient.Create(ctx, review); err != nil {
		return err
	}
	b.user = review.Status.UserInfo.Username
	return nil
}

// onSpoke measures a hub with one cluster.
func onSpoke(ctx context.Context, b *bench, r *runner) error {
	if err := b.connectSpoke(ctx); err != nil {
		return err
	}
	r.run(ctx, []measurement{
		{"memory", "memory, idle and with many components", b.memory},
		{"edit", "edit to healthy, and its floor", b.editToHealthy},
		{"spoke", "many components on a spoke, and its floor", b.manyOnSpoke},
		{"packages", "packages from a git repository", b.packagesFromGit},
		{"packages", "package revisions on the hub", b.packagesOnHub},
		{"follow", "100 Spaces that follow one git repository", b.followGit},
		{"manifests", "5 MiB of manifests by wheel deploy, and by server-side apply", b.largeManifests},
		{"helm", "a chart of 100 objects, by the agent and by the Helm SDK", b.helmChart},
		{"monorepo", "commits to a repository of 50 applications in three stages", b.monorepoCommits},
	})
	return nil
}
