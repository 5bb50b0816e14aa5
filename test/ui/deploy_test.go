package ui

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/apply"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// store is the namespace of the deployments that the matrix shows. They run on the last storeClusters of the simulated clusters.
const store, storeClusters = "store", 30

// deployer uses wheel as a team does.
type deployer struct{ wheel, kubeconfig, dir string }

// deployAll creates a deployment in each state that the matrix distinguishes.
func (d deployer) deployAll(ctx context.Context) error {
	if err := apply.Stream(ctx, shared.hubConfig, strings.NewReader(`
{apiVersion: v1, kind: Namespace, metadata: {name: store}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta2, kind: ManagedClusterSetBinding, metadata: {namespace: store, name: default}, spec: {clusterSet: default}}
`)); err != nil {
		return err
	}
	if err := d.deployRejected(ctx); err != nil { // also creates the Repository
		return err
	}
	if err := awaitAgents(ctx); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, deployment := range []staged{
		{name: "cart", versions: []string{"1.4.0", "1.5.0"}, promoteTo: "prod", reaches: "prod"},
		{name: "checkout", versions: []string{"2.0.3", "2.1.0"}, promoteTo: "prod", reaches: "staging", approvals: 1},
		{name: "search", versions: []string{"0.9.1", "0.10.0"}, promoteTo: "dev", reaches: "dev"},
		{name: "web", versions: []string{"3.2.0"}},
	} {
		group.Go(func() error { return d.deployStaged(ctx, deployment) })
	}
	group.Go(func() error {
		target := strings.Join(simulated.Names(clusters)[clusters-2:], ",")
		return errors.Join(d.deployChart(ctx, "notes", "1.0.0", "--clusters", target), d.deployChart(ctx, "notes", "1.1.0"))
	})
	return group.Wait()
}

// deployRejected deploys an object that the API server of a real cluster rejects.
func (d deployer) deployRejected(ctx context.Context) error {
	dir, err := d.write("bad", map[string]string{"cm.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: bad, labels: {a: "not valid"}}}`})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- d.run(ctx, "deploy", "bad", dir, "--clusters", "dev-eu") }()
	err = awaitSpace(ctx, "bad", func(space *changev1alpha1.Space) bool { return space.Status.Release != nil })
	cancel() // the deployment never becomes healthy
	if failure := <-done; err != nil {
		return errors.Join(err, failure)
	}
	return nil
}

// staged is a chart in dev, staging and prod. Its second version is promoted to promoteTo, and stops at reaches.
type staged struct {
	name               string
	versions           []string
	promoteTo, reaches string
	approvals          int
}

func (d deployer) deployStaged(ctx context.Context, deployment staged) error {
	name, names := deployment.name, simulated.Names(clusters)[clusters-storeClusters:]
	if err := apply.Stream(ctx, shared.hubConfig, strings.NewReader(fmt.Sprintf(`
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {namespace: store, name: %[1]s}
spec:
  package: {repository: default, name: %[1]s}
  enforceWorkflow: false
  workflow:
    stages:
      - {name: dev, target: {clusters: [%s]}}
      - {name: staging, target: {clusters: [%s]}, prerequisites: [released]}
      - {name: prod, target: {clusters: [%s]}, prerequisites: [released], approvals: %d}
`, name, strings.Join(names[:2], ","), strings.Join(names[2:6], ","), strings.Join(names[6:], ","), deployment.approvals))); err != nil {
		return err
	}
	if err := d.deployChart(ctx, name, deployment.versions[0]); err != nil {
		return err
	}
	for _, stage := range []string{"dev", "staging", "prod"} {
		if err := awaitSpace(ctx, name+"-"+stage, runs(1)); err != nil {
			return err
		}
	}
	if len(deployment.versions) == 1 {
		return nil
	}
	if err := d.deployChart(ctx, name, deployment.versions[1]); err != nil {
		return err
	}
	if err := d.run(ctx, "changeorder", "create", name+"-2", "--space", name, "--to", deployment.promoteTo); err != nil {
		return err
	}
	return awaitSpace(ctx, name+"-"+deployment.reaches, runs(2))
}

func (d deployer) deployChart(ctx context.Context, name, version string, flags ...string) error {
	dir, err := d.write(name+"-"+version, map[string]string{
		"Chart.yaml":        fmt.Sprintf("{apiVersion: v2, name: %s, version: %s}", name, version),
		"templates/cm.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Chart.Name }}\ndata:\n  version: {{ quote .Chart.Version }}\n",
	})
	if err != nil {
		return err
	}
	return d.run(ctx, append([]string{"deploy", name, dir}, flags...)...)
}

func (d deployer) write(name string, files map[string]string) (string, error) {
	dir := filepath.Join(d.dir, "sources", name)
	for file, text := range files {
		file = filepath.Join(dir, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			return "", err
		}
	}
	return dir, nil
}

func (d deployer) run(ctx context.Context, args ...string) error {
	command := exec.CommandContext(ctx, d.wheel, append(args, "-n", store)...)
	command.Env = append(os.Environ(), "KUBECONFIG="+d.kubeconfig)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("wheel %s: %w\n%s", strings.Join(args, " "), err, output)
	}
	return nil
}

// awaitAgents is needed because wheel deploy does not wait for clusters that are unavailable.
func awaitAgents(ctx context.Context) error {
	for _, name := range simulated.Names(clusters)[clusters-storeClusters:] {
		err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
			addon := &addonv1alpha1.ManagedClusterAddOn{}
			err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: name, Name: dispatch.AddonName}, addon)
			return err == nil && dispatch.CheckOpen(name, addon) == nil && meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable), err
		})
		if err != nil {
			return fmt.Errorf("waiting for the agent of cluster %s: %w", name, err)
		}
	}
	return nil
}

// runs reports whether a Space is healthy with a revision of its base.
func runs(revision int64) func(*changev1alpha1.Space) bool {
	return func(space *changev1alpha1.Space) bool {
		version := space.ReleasedVersion()
		return version != nil && version.BaseRevision == revision && meta.IsStatusConditionTrue(space.Status.Conditions, condition.Healthy)
	}
}

func awaitSpace(ctx context.Context, name string, matches func(*changev1alpha1.Space) bool) error {
	var space *changev1alpha1.Space
	err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
		space = &changev1alpha1.Space{}
		err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: store, Name: name}, space)
		return err == nil && matches(space), client.IgnoreNotFound(err)
	})
	if err != nil {
		return fmt.Errorf("waiting for Space %s, with the status %+v: %w", name, space.Status, err)
	}
	return nil
}
