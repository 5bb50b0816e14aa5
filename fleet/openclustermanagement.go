package fleet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/fleet/ocm/admission"
	"wheelwright.dev/wheelwright/fleet/ocm/placement"
	"wheelwright.dev/wheelwright/fleet/ocm/rbac"
	"wheelwright.dev/wheelwright/fleet/ocm/registration"
	"wheelwright.dev/wheelwright/fleet/ocm/work"
)

// workAgentQPS lets a work agent deliver about 150 new works per second. OCM's default of 50 protects a shared hub, and
// would only add latency here.
const workAgentQPS = 500

// workAgent is a running stand-in of OCM's work agent.
type workAgent struct {
	stop context.CancelFunc
	done chan struct{}
}

// installOCM sets up OCM on the hub and joins the spokes.
func (f *Embedded) installOCM(ctx context.Context, assets build.Assets) error {
	return f.options.step("OCM: work, addons, clusters and placements", func() error {
		if err := applyFolder(ctx, f.hub, assets.HubCRDs()); err != nil {
			return err
		}
		if err := f.serveAdmission(ctx); err != nil {
			return err
		}
		if err := f.runHubControllers(); err != nil {
			return err
		}
		group, ctx := errgroup.WithContext(ctx)
		for _, spoke := range f.options.Spokes {
			group.Go(func() error { return f.join(ctx, assets, spoke) })
		}
		return group.Wait()
	})
}

// runHubControllers starts OCM's hub controllers.
func (f *Embedded) runHubControllers() error {
	clusters, errClusters := registration.NewHub(f.hub.RESTConfig())
	placements, errPlacements := placement.New(f.hub.RESTConfig())
	addons, errAddons := addon.NewHub(f.hub.RESTConfig())
	if err := errors.Join(errClusters, errPlacements, errAddons); err != nil {
		return err
	}
	f.supervise("registration on the hub", clusters.Run)
	f.supervise("placements on the hub", placements.Run)
	f.supervise("addons on the hub", addons.Run)
	return nil
}

func (f *Embedded) join(ctx context.Context, assets build.Assets, spoke Spoke) error {
	plane := f.spokes[spoke.Name]
	if err := applyFolder(ctx, plane, assets.SpokeCRDs()); err != nil {
		return err
	}
	if err := registration.Join(ctx, f.hub.RESTConfig(), registration.Cluster{Name: spoke.Name, Labels: spoke.Labels}); err != nil {
		return fmt.Errorf("joining cluster %s: %w", spoke.Name, err)
	}
	if err := f.runClusterAgents(plane); err != nil {
		return err
	}
	if err := registration.AwaitAvailable(ctx, f.hub.RESTConfig(), spoke.Name); err != nil {
		return err
	}
	if err := rbac.InstallHub(ctx, f.hub.RESTConfig(), spoke.Name); err != nil {
		return err
	}
	if err := rbac.InstallSpoke(ctx, plane.RESTConfig()); err != nil {
		return err
	}
	return f.StartWorkAgent(ctx, spoke.Name)
}

// runClusterAgents starts a cluster's registration and addon agents.
func (f *Embedded) runClusterAgents(plane *embedded.ControlPlane) error {
	hubConfig := f.links[plane.Name()].through(f.hub.RESTConfig())
	cluster, errCluster := registration.NewAgent(registration.AgentOptions{
		HubConfig: hubConfig, SpokeConfig: plane.RESTConfig(), ClusterName: plane.Name(),
	})
	addons, errAddons := addon.NewAgent(addon.AgentOptions{
		HubConfig: hubConfig, SpokeConfig: plane.RESTConfig(), ClusterName: plane.Name(),
	})
	if err := errors.Join(errCluster, errAddons); err != nil {
		return err
	}
	f.supervise("registration of "+plane.Name(), cluster.Run)
	f.supervise("addons of "+plane.Name(), addons.Run)
	return nil
}

// StartWorkAgent starts the work agent of a spoke, with no more permissions than the upstream agent.
func (f *Embedded) StartWorkAgent(ctx context.Context, name string) error {
	plane := f.spokes[name]
	hubConfig, err := f.serviceAccountConfig(ctx, f.hub, name, rbac.HubServiceAccount, "work-agent-"+name)
	if err != nil {
		return err
	}
	spokeConfig, err := f.serviceAccountConfig(ctx, plane, rbac.AgentNamespace, rbac.SpokeServiceAccount, "work-agent")
	if err != nil {
		return err
	}
	agent, err := work.New(work.Options{
		HubConfig: f.links[name].through(hubConfig), SpokeConfig: spokeConfig, ClusterName: name, Feedback: f.options.Feedback,
		StatusSyncInterval: f.options.PollInterval, QPS: workAgentQPS, Burst: 2 * workAgentQPS,
	})
	if err != nil {
		return err
	}
	agentCtx, stop := context.WithCancel(f.runCtx)
	running := &workAgent{stop: stop, done: make(chan struct{})}
	f.agentsMutex.Lock()
	f.workAgents[name] = running
	f.agentsMutex.Unlock()
	f.group.Go(func() {
		defer close(running.done)
		if err := agent.Run(agentCtx); err != nil && agentCtx.Err() == nil {
			f.cancel(fmt.Errorf("work agent of %s: %w", name, err))
		}
	})
	return nil
}

// StopWorkAgent stops the work agent of a spoke abruptly, and waits for it to exit.
func (f *Embedded) StopWorkAgent(_ context.Context, name string) error {
	f.agentsMutex.Lock()
	agent := f.workAgents[name]
	f.agentsMutex.Unlock()
	agent.stop()
	<-agent.done
	return nil
}

// serviceAccountConfig returns a client config with a ServiceAccount's token.
func (f *Embedded) serviceAccountConfig(ctx context.Context, plane *embedded.ControlPlane, namespace, account, file string) (*rest.Config, error) {
	path := filepath.Join(plane.Dir(), file+".kubeconfig")
	if err := plane.TokenKubeconfig(ctx, namespace, account, path); err != nil {
		return nil, fmt.Errorf("authenticating as ServiceAccount %s/%s of %s: %w", namespace, account, plane.Name(), err)
	}
	return clientcmd.BuildConfigFromFlags("", path)
}

// serveAdmission serves OCM's admission webhooks with a self-signed certificate.
func (f *Embedded) serveAdmission(ctx context.Context) error {
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", []net.IP{net.IPv4(127, 0, 0, 1)}, nil)
	if err != nil {
		return fmt.Errorf("making the certificate of the admission webhooks: %w", err)
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return fmt.Errorf("reading the certificate of the admission webhooks: %w", err)
	}
	server, err := admission.Listen(ctx, f.hub.RESTConfig(), pair)
	if err != nil {
		return err
	}
	f.supervise("admission webhooks", server.Serve)
	return admission.Install(ctx, f.hub.RESTConfig(), server.URL(), certificate)
}

// supervise runs a part of the fleet in the background, and stops the fleet if it fails.
func (f *Embedded) supervise(name string, run func(context.Context) error) {
	f.group.Go(func() {
		if err := run(f.runCtx); err != nil && f.runCtx.Err() == nil {
			f.cancel(fmt.Errorf("%s: %w", name, err))
		}
	})
}

func applyFolder(ctx context.Context, plane *embedded.ControlPlane, folder string) error {
	objects, err := apply.Folder(os.DirFS(folder))
	if err != nil {
		return err
	}
	if err := apply.Objects(ctx, plane.RESTConfig(), objects); err != nil {
		return fmt.Errorf("cluster %s: %w", plane.Name(), err)
	}
	return nil
}
