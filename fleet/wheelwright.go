package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"sync"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/fleet/pods"
	"wheelwright.dev/wheelwright/manifests"
)

// Namespaces and names of Wheelwright's Deployments.
const (
	HubNamespace    = "wheelwright-system"
	HubDeployment   = "wheelwright-hub"
	AgentNamespace  = addon.DefaultNamespace
	AgentDeployment = "wheelwright-agent"
)

// Wheelwright is an installation on an OCM hub: the hub's manifests, and the addon on each cluster. Its pods run as
// host processes, from the shipped Deployments and ServiceAccounts, so the clusters need no nodes.
type Wheelwright struct {
	hub    Cluster
	spokes []Cluster
	// binaries is the directory of the programs, and dir the log directory.
	binaries, dir string

	mu   sync.Mutex
	pods map[string]*pods.Deployment
}

// install installs the hub and waits until the addon is available on every cluster.
func (w *Wheelwright) install(ctx context.Context, options Options) error {
	if err := options.step("hub manager", func() error { return w.installHub(ctx, options) }); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, spoke := range w.spokes {
		group.Go(func() error {
			return options.step("addon on "+spoke.Name, func() error { return w.enableAddon(ctx, spoke) })
		})
	}
	return group.Wait()
}

func (w *Wheelwright) installHub(ctx context.Context, options Options) error {
	objects, err := loadKustomization(cmp.Or[fs.FS](options.Manifests, manifests.FS), "hub")
	if err != nil {
		return err
	}
	// A second replica would only wait for the lease, and double the memory use.
	for _, object := range objects {
		if object.GetKind() == "Deployment" {
			if err := unstructured.SetNestedField(object.Object, int64(1), "spec", "replicas"); err != nil {
				return err
			}
			if err := addFlags(object, options.HubFlags); err != nil {
				return err
			}
		}
	}
	if err := apply.Objects(ctx, w.hub.Config, objects); err != nil {
		return fmt.Errorf("installing Wheelwright on %s: %w", w.hub.Name, err)
	}
	running, err := w.follow(w.hub, HubNamespace, HubDeployment)
	if err != nil {
		return err
	}
	return running.AwaitReady(ctx)
}

// addFlags adds flags to the one container of a Deployment.
func addFlags(deployment *unstructured.Unstructured, flags []string) error {
	path := []string{"spec", "template", "spec", "containers"}
	containers, _, err := unstructured.NestedSlice(deployment.Object, path...)
	if err != nil || len(containers) != 1 {
		return fmt.Errorf("reading the container of Deployment %s: %d found, %w", deployment.GetName(), len(containers), err)
	}
	container := containers[0].(map[string]any)
	arguments, _, err := unstructured.NestedStringSlice(container, "args")
	if err != nil {
		return err
	}
	if err := unstructured.SetNestedStringSlice(container, append(arguments, flags...), "args"); err != nil {
		return err
	}
	return unstructured.SetNestedSlice(deployment.Object, containers, path...)
}

// enableAddon does the equivalent of clusteradm addon enable, and waits until the addon is available.
func (w *Wheelwright) enableAddon(ctx context.Context, spoke Cluster) error {
	if _, err := w.follow(spoke, AgentNamespace, AgentDeployment); err != nil {
		return err
	}
	if err := addon.Enable(ctx, w.hub.Config, dispatch.AddonName, []string{spoke.Name}, AgentNamespace); err != nil {
		return fmt.Errorf("enabling the addon on %s: %w", spoke.Name, err)
	}
	return addon.AwaitAvailable(ctx, w.hub.Config, dispatch.AddonName, spoke.Name)
}

// follow runs the pods of a Deployment for as long as it is in the cluster.
func (w *Wheelwright) follow(cluster Cluster, namespace, deployment string) (*pods.Deployment, error) {
	running, err := pods.Follow(cluster.Config, namespace, deployment, pods.Options{
		Binaries: map[string]string{"/hub": filepath.Join(w.binaries, "hub"), "/agent": filepath.Join(w.binaries, "agent")},
		LogDir:   filepath.Join(w.dir, cluster.Name, "logs"),
	})
	if err != nil {
		return nil, fmt.Errorf("running %s on %s: %w", deployment, cluster.Name, err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.pods == nil {
		w.pods = map[string]*pods.Deployment{}
	}
	w.pods[cluster.Name] = running
	return running, nil
}

// Pods returns Wheelwright's Deployment on a cluster, for fault injection and measurements.
func (w *Wheelwright) Pods(cluster string) *pods.Deployment {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pods[cluster]
}

// KillPods kills the pods' processes on a cluster to simulate a crash. They are restarted.
func (w *Wheelwright) KillPods(_ context.Context, cluster string) error {
	return w.Pods(cluster).Kill()
}

// AwaitPods returns when the pods on a cluster are ready.
func (w *Wheelwright) AwaitPods(ctx context.Context, cluster string) error {
	return w.Pods(cluster).AwaitReady(ctx)
}

// StopPods stops the processes of all pods without restarting them.
func (w *Wheelwright) StopPods(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	failures := make([]error, 0, len(w.pods))
	for _, running := range w.pods {
		failures = append(failures, running.Stop(ctx))
	}
	return errors.Join(failures...)
}

// loadKustomization returns the objects of the hub's or the agent's kustomization, in order.
func loadKustomization(files fs.FS, side string) ([]*unstructured.Unstructured, error) {
	var kustomization struct {
		Resources []string `json:"resources"`
	}
	content, err := fs.ReadFile(files, side+"/kustomization.yaml")
	if err != nil {
		return nil, err
	}
	if err := yaml.Unmarshal(content, &kustomization); err != nil {
		return nil, fmt.Errorf("reading the kustomization of the %s: %w", side, err)
	}
	var objects []*unstructured.Unstructured
	for _, resource := range kustomization.Resources {
		file, err := files.Open(path.Join(side, resource))
		if err != nil {
			return nil, err
		}
		decoded, err := apply.Decode(file)
		if err != nil {
			return nil, fmt.Errorf("reading manifests %s: %w", resource, err)
		}
		objects = append(objects, decoded...)
	}
	return objects, nil
}
