package e2e

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/kind"
	"wheelwright.dev/wheelwright/fleet/ocm/work"
	"wheelwright.dev/wheelwright/fleet/upstream"
)

// target is a fleet with fault injection.
type target interface {
	fleet.Fleet
	// KillPods crashes Wheelwright's pods on the hub or a spoke. They restart.
	KillPods(ctx context.Context, cluster string) error
	// AwaitPods waits until the pods are ready.
	AwaitPods(ctx context.Context, cluster string) error
	// StopWorkAgent stops a spoke's OCM work agent until StartWorkAgent.
	StopWorkAgent(ctx context.Context, spoke string) error
	StartWorkAgent(ctx context.Context, spoke string) error
	// CutOff disconnects a spoke from the hub until Reconnect.
	CutOff(ctx context.Context, spoke string) error
	Reconnect(ctx context.Context, spoke string) error
}

// pollInterval is short to keep the polling suite fast.
const pollInterval = 500 * time.Millisecond

// startFleet starts the fleet that FLEET names. Its files are in dir.
func startFleet(ctx context.Context, dir string, progress fleet.Progress) (target, error) {
	switch name := os.Getenv("FLEET"); name {
	case "", "embedded":
		return startEmbedded(ctx, dir, progress)
	case "kind":
		images, err := deliveredImages()
		if err != nil {
			return nil, err
		}
		running, err := kind.Up(ctx, kind.Options{
			Dir: dir, NodeImage: os.Getenv("NODE_IMAGE"), Spokes: fleet.DefaultSpokes(), Images: images, Progress: progress,
		})
		return realFleet{running}, err
	case "upstream":
		return upstream.Up(ctx, upstream.Options{
			Dir: dir, Programs: os.Getenv("OCM"), Conversion: os.Getenv("CONVERSION") != "none", Spokes: fleet.DefaultSpokes(), Progress: progress,
		})
	case "existing":
		return useExisting(ctx, dir, progress)
	default:
		return nil, fmt.Errorf("FLEET=%s is not known: use embedded, upstream, existing or kind", name)
	}
}

// deliveredImages returns the images of all test workloads.
func deliveredImages() ([]string, error) {
	images := []string{"back:1", "back:2", "web:1", "web:2", "registry.example/web:1", "registry.example/web:2"}
	for file, folder := range map[string]embed.FS{
		"quickstart/application.yaml":       examples.Quickstart,
		"vald/chart/templates/agent.yaml":   examples.ValdStandIn,
		"vald/chart/templates/gateway.yaml": examples.ValdStandIn,
	} {
		content, err := folder.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for _, match := range imageLine.FindAllSubmatch(content, -1) {
			images = append(images, string(match[1]))
		}
	}
	return images, nil
}

var imageLine = regexp.MustCompile(`(?m)^ +image: (\S+)$`)

// useExisting connects to the clusters that the environment names.
func useExisting(ctx context.Context, dir string, progress fleet.Progress) (target, error) {
	if pods := os.Getenv("PODS"); pods != "process" {
		return nil, fmt.Errorf("PODS=%s is not known: with FLEET=existing, use PODS=process", pods)
	}
	options := fleet.ExistingOptions{
		Dir: dir, HubKubeconfig: os.Getenv("HUB_KUBECONFIG"), SpokeKubeconfigs: strings.Split(os.Getenv("SPOKE_KUBECONFIGS"), ","),
		Progress: progress,
	}
	if program := os.Getenv("AGENT_CONTROL"); program != "" {
		options.Agents = fleet.ControlledBy(program)
	}
	if options.HubKubeconfig == "" || len(options.SpokeKubeconfigs) != 2 {
		return nil, errors.New("FLEET=existing needs HUB_KUBECONFIG=file and SPOKE_KUBECONFIGS=dev-eu=file,prod-eu=file")
	}
	binaries, err := build.Wheelwright(ctx, os.Stderr)
	if err != nil {
		return nil, err
	}
	running, err := fleet.UseExisting(ctx, binaries, options)
	return existingFleet{running}, err
}

// existingFleet is a fleet that outlives the tests.
type existingFleet struct{ *fleet.Existing }

// Stop deletes the namespaces of interrupted tests before it uninstalls Wheelwright, which must finalize them.
func (f existingFleet) Stop(ctx context.Context) error {
	hub, err := kubernetes.NewForConfig(f.Hub().Config)
	if err != nil {
		return err
	}
	err = wait.PollUntilContextTimeout(context.WithoutCancel(ctx), time.Second, waitTimeout, true, func(ctx context.Context) (bool, error) {
		namespaces, err := hub.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
		if err != nil {
			return false, err
		}
		left := slices.DeleteFunc(namespaces.Items, func(ns corev1.Namespace) bool { return !strings.HasPrefix(ns.Name, namespacePrefix) })
		for _, ns := range left {
			if ns.DeletionTimestamp == nil {
				err = errors.Join(err, client.IgnoreNotFound(hub.CoreV1().Namespaces().Delete(ctx, ns.Name, metav1.DeleteOptions{})))
			}
		}
		return len(left) == 0, err
	})
	return errors.Join(err, f.Existing.Stop(ctx))
}

func startEmbedded(ctx context.Context, dir string, progress fleet.Progress) (target, error) {
	options := fleet.Options{
		Dir: dir, Spokes: fleet.DefaultSpokes(), PollInterval: pollInterval, Progress: progress, HubFlags: []string{"--settling-time=2s"},
	}
	switch feedback := os.Getenv("FEEDBACK"); feedback {
	case "", "watch":
	case "poll":
		options.Feedback = work.PollOnly
	default:
		return nil, fmt.Errorf("FEEDBACK=%s is not known: use watch or poll", feedback)
	}
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return nil, err
	}
	return fleet.Up(ctx, assets, binaries, options)
}

// clusterOf finds the hub or a spoke by its name.
func clusterOf(f fleet.Fleet, name string) fleet.Cluster {
	all := append([]fleet.Cluster{f.Hub()}, f.Spokes()...)
	return all[slices.IndexFunc(all, func(c fleet.Cluster) bool { return c.Name == name })]
}
