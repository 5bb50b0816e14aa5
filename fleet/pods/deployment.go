package pods

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

// Options configures how the pods of a Deployment are run.
type Options struct {
	// Binaries maps a container command, or its base name, to a host binary: {"agent": "/src/bin/agent"}.
	Binaries map[string]string
	// LogDir holds <pod>.log and a <pod> directory with the kubeconfig, token and volumes of each pod. It is created if
	// missing.
	LogDir string
}

// Deployment is a Deployment whose pods run as host processes.
type Deployment struct {
	config    *rest.Config
	client    kubernetes.Interface
	namespace string
	name      string
	options   Options

	runCtx context.Context
	cancel context.CancelFunc
	group  sync.WaitGroup

	// syncMu serializes starting and stopping pods. mu guards the fields below.
	syncMu sync.Mutex
	mu     sync.Mutex
	object *appsv1.Deployment // nil if the Deployment does not exist
	paused bool
	pods   []*pod

	changes broadcast // signals changes to these fields and to pod state
}

// Follow watches a Deployment, which need not exist yet, and runs its pods until Stop. config needs permission to read
// the namespace's Deployments, ConfigMaps and Secrets and to create ServiceAccount tokens.
func Follow(config *rest.Config, namespace, name string, options Options) (*Deployment, error) {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("run Deployment %s/%s: %w", namespace, name, err)
	}
	if options.LogDir == "" {
		return nil, fmt.Errorf("run Deployment %s/%s: Options.LogDir is empty", namespace, name)
	}
	if options.LogDir, err = filepath.Abs(options.LogDir); err != nil {
		return nil, fmt.Errorf("run Deployment %s/%s: %w", namespace, name, err)
	}
	d := &Deployment{config: config, client: client, namespace: namespace, name: name, options: options}
	d.runCtx, d.cancel = context.WithCancel(context.Background())
	d.startWatch()
	return d, nil
}

// startWatch starts the informer that keeps the pods in sync with the Deployment.
func (d *Deployment) startWatch() {
	factory := informers.NewSharedInformerFactoryWithOptions(d.client, 0,
		informers.WithNamespace(d.namespace),
		informers.WithTweakListOptions(func(list *metav1.ListOptions) {
			list.FieldSelector = fields.OneTermEqualSelector("metadata.name", d.name).String()
		}))
	informer := factory.Apps().V1().Deployments().Informer()
	// Do not log API server outages. The watch resumes by itself.
	_ = informer.SetWatchErrorHandler(func(*cache.Reflector, error) {})
	updates := make(chan *appsv1.Deployment)
	send := func(object *appsv1.Deployment) {
		select {
		case updates <- object:
		case <-d.runCtx.Done():
		}
	}
	_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(object any) { send(object.(*appsv1.Deployment)) },
		UpdateFunc: func(_, object any) { send(object.(*appsv1.Deployment)) },
		DeleteFunc: func(any) { send(nil) },
	})
	d.group.Go(func() { informer.Run(d.runCtx.Done()) })
	d.group.Go(func() {
		for {
			select {
			case <-d.runCtx.Done():
				return
			case object := <-updates:
				d.observe(object)
			}
		}
	})
}

// observe stores the latest Deployment and syncs the pods.
func (d *Deployment) observe(object *appsv1.Deployment) {
	d.syncMu.Lock()
	defer d.syncMu.Unlock()
	d.mu.Lock()
	d.object = object
	d.mu.Unlock()
	_ = d.syncPods(d.runCtx) // a process stuck in the kernel is visible in Pods
}

// syncPods stops outdated and surplus pods, then starts missing ones. The caller must hold syncMu.
func (d *Deployment) syncPods(ctx context.Context) error {
	d.mu.Lock()
	replicas := d.desiredReplicas()
	var keep, drop []*pod
	for _, p := range d.pods {
		if p.index < replicas && p.matchesTemplate(d.object) {
			keep = append(keep, p)
		} else {
			drop = append(drop, p)
		}
	}
	d.mu.Unlock()
	err := stopAll(ctx, drop)

	d.mu.Lock()
	for index := range replicas {
		if !slices.ContainsFunc(keep, func(p *pod) bool { return p.index == index }) {
			keep = append(keep, d.startPod(index))
		}
	}
	d.pods = keep
	d.mu.Unlock()
	d.changes.notify()
	return err
}

// desiredReplicas returns the number of pods to run. The caller must hold mu.
func (d *Deployment) desiredReplicas() int {
	switch {
	case d.object == nil || d.paused || d.runCtx.Err() != nil:
		return 0
	case d.object.Spec.Replicas == nil:
		return 1
	}
	return int(*d.object.Spec.Replicas)
}

// stopAll stops pods concurrently.
func stopAll(ctx context.Context, pods []*pod) error {
	errs := make([]error, len(pods))
	var group sync.WaitGroup
	for i, p := range pods {
		group.Go(func() { errs[i] = p.stop(ctx) })
	}
	group.Wait()
	return errors.Join(errs...)
}
