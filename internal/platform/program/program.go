package program

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/internal/platform/leader"
	"wheelwright.dev/wheelwright/internal/platform/version"
)

// Another replica takes over after leaseDuration without a renewal. The leader steps down earlier, after renewDeadline.
const (
	leaseDuration = 15 * time.Second
	renewDeadline = 10 * time.Second
)

// Options holds the settings that the hub and the agent share.
type Options struct {
	// Name is the program's name in messages.
	Name string
	// Lease is the name of the leader election lease.
	Lease string
	// LeaderElect enables leader election.
	LeaderElect bool
	// Lock is the leader election lock. NewManager sets it if LeaderElect is true.
	Lock *leader.Lock

	probes        string
	metrics       string
	pprof         string
	metricsSecure bool
	qps           float64
	burst         int
	logging       zap.Options
}

// Parse parses the command line. bind registers program-specific flags.
func (o *Options) Parse(args []string, bind func(*flag.FlagSet)) error {
	set := flag.NewFlagSet(o.Name, flag.ContinueOnError)
	set.StringVar(&o.probes, "health-probe-bind-address", ":8081", "Address that serves /healthz and /readyz; 0 serves neither.")
	set.StringVar(&o.metrics, "metrics-bind-address", "0", "Address that serves metrics; 0 serves none.")
	set.BoolVar(&o.metricsSecure, "metrics-secure", true, "Serve metrics over HTTPS, to clients that are authorized to get /metrics.")
	set.StringVar(&o.pprof, "pprof-bind-address", "0", "Address that serves Go profiles without authentication, such as 127.0.0.1:6060; 0 serves none.")
	set.BoolVar(&o.LeaderElect, "leader-elect", false, "Work only while holding the lease "+o.Lease+" in the namespace POD_NAMESPACE.")
	set.Float64Var(&o.qps, "kube-api-qps", 500, "Average rate of API requests per second.")
	set.IntVar(&o.burst, "kube-api-burst", 1000, "Maximum burst of API requests.")
	o.logging.BindFlags(set)
	config.RegisterFlags(set)
	bind(set)
	if err := set.Parse(args); err != nil {
		return err
	}
	if set.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q: the %s takes flags only, see --help", set.Arg(0), o.Name)
	}
	return nil
}

// Namespace returns the pod's namespace, or "" outside a pod.
func Namespace() string { return os.Getenv("POD_NAMESPACE") }

// NewManager creates the controller manager, and configures process-wide logging from the flags.
func (o *Options) NewManager(scheme *runtime.Scheme, cacheOptions cache.Options) (manager.Manager, error) {
	if o.LeaderElect && Namespace() == "" {
		return nil, errors.New("--leader-elect needs the environment variable POD_NAMESPACE, the namespace of the lease")
	}
	logger := o.startLog()
	kubeconfig, err := ctrl.GetConfig()
	if err != nil {
		return nil, fmt.Errorf("finding the API server: %w", err)
	}
	kubeconfig.QPS, kubeconfig.Burst = float32(o.qps), o.burst
	lease, renew := leaseDuration, renewDeadline
	options := ctrl.Options{
		Scheme:                        scheme,
		Cache:                         cacheOptions,
		Logger:                        logger,
		HealthProbeBindAddress:        o.probes,
		Metrics:                       MetricsOptions(o.metrics, o.metricsSecure),
		PprofBindAddress:              o.pprof,
		LeaderElection:                o.LeaderElect,
		LeaderElectionReleaseOnCancel: true,
		LeaseDuration:                 &lease,
		RenewDeadline:                 &renew,
	}
	if o.LeaderElect {
		kubeconfig.Wrap(leader.NewGuard(o.Lease, renewDeadline).Wrap)
		if o.Lock, err = leader.NewLock(kubeconfig, types.NamespacedName{Namespace: Namespace(), Name: o.Lease}, renewDeadline); err != nil {
			return nil, err
		}
		options.LeaderElectionResourceLockInterface = o.Lock
	}
	mgr, err := ctrl.NewManager(kubeconfig, options)
	if err != nil {
		return nil, fmt.Errorf("creating the manager: %w", err)
	}
	return mgr, nil
}

// MetricsOptions configures the metrics server; the address "0" disables it. If secure is set, it uses HTTPS, and the
// API server authenticates each request and authorizes it for /metrics.
func MetricsOptions(address string, secure bool) metricsserver.Options {
	options := metricsserver.Options{BindAddress: address, SecureServing: secure}
	if secure {
		options.FilterProvider = filters.WithAuthenticationAndAuthorization
	}
	return options
}

func (o *Options) startLog() logr.Logger {
	logger := zap.New(zap.UseFlagOptions(&o.logging))
	ctrl.SetLogger(logger)
	klog.SetLogger(logger) // for client-go
	logger.Info("starting", "version", version.Version)
	return logger
}

// NewClient returns an uncached client, for reads before the manager has started and for Secrets, which must not be
// cached.
func NewClient(mgr manager.Manager) (client.Client, error) {
	uncached, err := client.New(mgr.GetConfig(), client.Options{
		HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(),
	})
	if err != nil {
		return nil, fmt.Errorf("creating a client: %w", err)
	}
	return uncached, nil
}
