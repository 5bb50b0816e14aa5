package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// shop names the git repository, the namespace, the base Space and the Deployment of examples/gitops.
const shop = "shop"

const shopDeployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
        - {name: web, image: %q, resources: {limits: {memory: %s}}}
`

// shopVersion is what the commits change.
type shopVersion struct{ image, memory string }

type gitDemo struct {
	steps *terminal.Steps
	fleet fleet.Fleet
	hub   changes.Hub
	git   *gitserver.Server
	user  string
	// commits is also the revision of the base.
	commits int
}

// GitOpsSpokes returns the clusters that RunGitOps needs.
func GitOpsSpokes() []fleet.Spoke {
	var spokes []fleet.Spoke
	for _, stage := range stages {
		spokes = append(spokes, fleet.Spoke{Name: stage.name, Labels: map[string]string{"env": stage.name}})
	}
	return spokes
}

// RunGitOps follows a git repository on this machine. A good commit reaches prod, a bad one is rolled back in staging, and its fix goes through.
// The hub must allow git repositories without TLS.
func RunGitOps(ctx context.Context, f fleet.Fleet, steps *terminal.Steps) (err error) {
	hubClient, err := live.Connect(f.Hub().Config)
	if err != nil {
		return fmt.Errorf("cannot reach the hub: %w", err)
	}
	dir, err := os.MkdirTemp("", "wheelwright-git-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	d := &gitDemo{steps: steps, fleet: f, hub: changes.Hub{Hub: packages.Hub{Client: hubClient, Namespace: shop}}}
	if d.git, err = gitserver.Start(ctx, dir, "", ""); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.git.Stop()) }()

	first, good := shopVersion{"nginx:1.27-alpine", "64Mi"}, shopVersion{"nginx:1.28-alpine", "64Mi"}
	bad, fixed := shopVersion{good.image, "2Gi"}, shopVersion{good.image, "512Mi"}
	for _, step := range []func() error{
		func() error { return d.setUp(ctx, first) },
		func() error { return d.follow(ctx, condition.ReasonReady) },
		func() error { return d.expect(ctx, first, first, first) },
		func() error {
			steps.Printf("\nA commit gets a ChangeOrder, which enters each stage when the one before is healthy.\n")
			return d.deliver(ctx, "Update nginx", good, condition.ReasonReady)
		},
		func() error { return d.expect(ctx, good, good, good) },
		func() error { return d.fail(ctx, bad) },
		func() error { return d.expect(ctx, bad, good, good) },
		func() error { return d.printWarnings(ctx) },
		func() error {
			steps.Printf("\nThe next commit fixes it, and needs no other command.\n")
			return d.deliver(ctx, "Use 512 MiB", fixed, condition.ReasonReady)
		},
		func() error { return d.expect(ctx, fixed, fixed, fixed) },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (d *gitDemo) setUp(ctx context.Context, first shopVersion) error {
	d.steps.Printf("\nApplying examples/gitops/shop.yaml: one Space that follows a git branch, with an overlay for each of dev, staging and prod.\n")
	url, err := d.git.Create(ctx, shop)
	if err != nil {
		return err
	}
	if _, err := d.commit(ctx, "Add the shop", first); err != nil {
		return err
	}
	if d.user, err = d.hub.User(ctx); err != nil {
		return err
	}
	return apply.Stream(ctx, d.fleet.Hub().Config, strings.NewReader(GitOpsSetup(url, d.user)))
}

// GitOpsSetup returns examples/gitops/shop.yaml for a repository and a user, on the GitOpsSpokes.
func GitOpsSetup(url, user string) string {
	const staging = "overlays/staging, target: {clusterSelector: {matchLabels: {env: "
	return strings.NewReplacer("http://127.0.0.1:8418/shop.git", url, "author: admin", "author: "+user, staging+"dev", staging+"staging").Replace(string(examples.GitOps))
}

// GitOpsFiles returns a repository for GitOpsSetup with one named Deployment, of which the stages run one, two and three replicas.
func GitOpsFiles(name, deployment string) map[string]string {
	files := map[string]string{"deploy/base/kustomization.yaml": "resources: [deployment.yaml]\n", "deploy/base/deployment.yaml": deployment}
	for i, stage := range stages {
		files["deploy/overlays/"+stage.name+"/kustomization.yaml"] = fmt.Sprintf("resources: [../../base]\nreplicas: [{name: %s, count: %d}]\n", name, i+1)
	}
	return files
}

func (d *gitDemo) commit(ctx context.Context, subject string, version shopVersion) (string, error) {
	hash, err := d.git.Commit(ctx, shop, subject, GitOpsFiles(shop, fmt.Sprintf(shopDeployment, version.image, version.memory)))
	if err == nil {
		d.commits++
		d.steps.Printf("  commit %.7s %s\n", hash, subject)
	}
	return hash, err
}

func (d *gitDemo) patchSpace(ctx context.Context, typ types.PatchType, patch string) error {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: shop, Name: shop}}
	if err := d.hub.Client.Patch(ctx, space, client.RawPatch(typ, []byte(patch))); err != nil {
		return fmt.Errorf("patching Space %s: %w", shop, err)
	}
	return nil
}

// deliver commits a version, and follows its order, which must end with the reason.
func (d *gitDemo) deliver(ctx context.Context, subject string, version shopVersion, reason string) error {
	hash, err := d.commit(ctx, subject, version)
	if err != nil {
		return err
	}
	// As a webhook would, so as not to wait for the next poll.
	if err := d.patchSpace(ctx, types.MergePatchType, fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`, changev1alpha1.FetchAnnotation, hash)); err != nil {
		return err
	}
	return d.follow(ctx, reason)
}

// follow follows the order of the last commit, which must end with the reason.
func (d *gitDemo) follow(ctx context.Context, reason string) error {
	key := client.ObjectKey{Namespace: shop, Name: fmt.Sprintf("%s-%d", shop, d.commits)}
	update, done := d.steps.Follow("ChangeOrder " + key.Name)
	start := time.Now()
	err := await(ctx, func(ctx context.Context) (string, error) {
		order := &changev1alpha1.ChangeOrder{}
		if err := d.hub.Client.Get(ctx, key, order); err != nil {
			return "ChangeOrder " + key.Name + " does not exist", client.IgnoreNotFound(err)
		}
		if line := orderProgress(order, time.Since(start)); line != "" {
			update(line)
		}
		switch {
		case !order.Status.Phase.HasEnded():
			return changes.Message(order), nil
		case meta.FindStatusCondition(order.Status.Conditions, condition.Ready).Reason != reason:
			return "", fmt.Errorf("ChangeOrder %s should have ended with reason %s: %s", key.Name, reason, changes.Message(order))
		}
		return "", nil
	})
	done(err)
	return err
}

// orderProgress leaves out the details of an order that is on time.
func orderProgress(order *changev1alpha1.ChangeOrder, elapsed time.Duration) string {
	if order.Status.Phase.HasEnded() || elapsed > adviceDelay {
		return changes.Message(order)
	}
	line := ""
	for _, stage := range order.Status.Stages {
		if stage.Begun != nil {
			line = "rolling out to " + stage.Name
		}
	}
	return line
}

// fail delivers a version that asks for more memory than staging allows.
func (d *gitDemo) fail(ctx context.Context, version shopVersion) error {
	d.steps.Printf("\nThe next commit asks for 2 GiB of memory, but staging allows 1 GiB. For this commit, its progress deadline is 10 seconds.\n")
	if err := limitMemory(ctx, d.fleet.Spokes()[1], shop); err != nil {
		return err
	}
	setStrategy := func(operation string) error {
		err := d.patchSpace(ctx, types.MergePatchType, fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`, changev1alpha1.ChangedByAnnotation, d.user))
		if err != nil {
			return err
		}
		return d.patchSpace(ctx, types.JSONPatchType, fmt.Sprintf(`[{"path": "/spec/workflow/stages/1/target/rolloutStrategy", %s}]`, operation))
	}
	if err := setStrategy(`"op": "add", "value": {"type": "All", "all": {"progressDeadline": "10s"}}`); err != nil {
		return err
	}
	if err := d.deliver(ctx, "Use 2 GiB", version, condition.ReasonRolledBack); err != nil {
		return err
	}
	return setStrategy(`"op": "remove"`)
}

// expect waits until each stage runs its version and is healthy.
func (d *gitDemo) expect(ctx context.Context, versions ...shopVersion) error {
	for i, spoke := range d.fleet.Spokes() {
		spokeClient, err := live.Connect(spoke.Config)
		if err != nil {
			return fmt.Errorf("cannot reach %s: %w", spoke.Name, err)
		}
		err = d.steps.Run(fmt.Sprintf("%s runs %s with %s", spoke.Name, versions[i].image, versions[i].memory), func() error {
			return await(ctx, func(ctx context.Context) (string, error) {
				deployment := &appsv1.Deployment{}
				if err := spokeClient.Get(ctx, client.ObjectKey{Namespace: shop, Name: shop}, deployment); err != nil {
					return err.Error(), client.IgnoreNotFound(err)
				}
				web := deployment.Spec.Template.Spec.Containers[0]
				if runs := (shopVersion{web.Image, web.Resources.Limits.Memory().String()}); runs != versions[i] {
					return fmt.Sprintf("%s runs %v", spoke.Name, runs), nil
				}
				space, err := d.hub.Space(ctx, "shop-"+spoke.Name)
				if err != nil || meta.IsStatusConditionTrue(space.Status.Conditions, condition.Healthy) {
					return "", err
				}
				return fmt.Sprintf("Space %s is not healthy: %+v", space.Name, space.Status.Conditions), nil
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *gitDemo) printWarnings(ctx context.Context) error {
	events := &corev1.EventList{}
	if err := d.hub.Client.List(ctx, events, client.InNamespace(shop), client.MatchingFields{"type": corev1.EventTypeWarning}); err != nil {
		return fmt.Errorf("listing Events: %w", err)
	}
	d.steps.Printf("\nThe hub has recorded these Warning Events:\n")
	for _, event := range events.Items {
		d.steps.Printf("  %s %s: %s\n", event.InvolvedObject.Kind, event.InvolvedObject.Name, event.Reason)
	}
	return nil
}

// await polls until missing returns "". A timeout error includes its last result.
func await(ctx context.Context, missing func(context.Context) (string, error)) error {
	last := ""
	err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
		current, err := missing(ctx)
		if err == nil {
			last = current
		}
		return current == "", err
	})
	if wait.Interrupted(err) {
		return fmt.Errorf("%s: %w", last, err)
	}
	return err
}
