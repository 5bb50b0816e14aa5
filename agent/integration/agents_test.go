package integration_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// evaluator is the agents' of all tests: each worker process takes as long to start as a short test.
var evaluator *evaluate.Evaluator

// ownAgents are the namespaces that the shared agent leaves alone.
var ownAgents sync.Map

// ownAgent is the agent of one test.
type ownAgent struct {
	// options are the agent's, but for its hash key.
	options agent.Options
	calls   *callLog
	stop    func(testing.TB)
}

// calls are those of the test's own agent.
func (s *spoke) calls() *callLog { return s.own().calls }

func (s *spoke) own() *ownAgent {
	s.t.Helper()
	if s.agent == nil {
		s.t.Fatal("this needs an agent of the test's own: see newSpokeWithAgent")
	}
	return s.agent
}

func (s *spoke) stopAgent() { s.own().stop(s.t) }

// restartAgent stops the agent and starts a new one, with an empty memory.
func (s *spoke) restartAgent() {
	s.t.Helper()
	s.stopAgent()
	s.calls().restore()
	s.startAgent()
}

// otherNamespace is one more that the test's own agent looks after, where the test makes it.
func (s *spoke) otherNamespace() string { return s.ns + "-other" }

func (s *spoke) startAgent() {
	s.t.Helper()
	own := s.own()
	kubeconfig := rest.CopyConfig(spokeConfig)
	kubeconfig.Wrap(own.calls.wrap)
	namespaces := map[string]cache.Config{s.ns: {}, s.otherNamespace(): {}}
	watched := agent.CacheOptions()
	watched.ByObject = map[client.Object]cache.ByObject{
		&corev1alpha1.Component{}: {Namespaces: namespaces}, &corev1alpha1.Observation{}: {Namespaces: namespaces},
		&corev1alpha1.EncryptedSecret{}: {Namespaces: namespaces},
	}
	stop, err := startAgent(kubeconfig, watched, own.options, func(namespace string) bool {
		_, looked := namespaces[namespace]
		return looked
	})
	if err != nil {
		s.t.Fatal(err)
	}
	own.stop = func(t testing.TB) {
		t.Helper()
		if err := stop(); err != nil {
			t.Errorf("the agent ended: %v", err)
		}
		own.stop = func(testing.TB) {}
	}
}

// startSharedAgent looks after the Components of all tests that have no agent of their own.
func startSharedAgent() (stop func() error, err error) {
	watched := agent.CacheOptions()
	// Tests of Observations have agents of their own.
	watched.ByObject = map[client.Object]cache.ByObject{
		&corev1alpha1.Observation{}: {Namespaces: map[string]cache.Config{metav1.NamespaceDefault: {}}},
	}
	return startAgent(spokeConfig, watched, agent.Options{}, func(namespace string) bool {
		_, own := ownAgents.Load(namespace)
		return !own
	})
}

// startAgent runs the agent as cmd/agent does, but for the ports that it does not need here. It learns of Components of other
// agents by the objects that they own, and leaves alone what it does not look after.
func startAgent(kubeconfig *rest.Config, watched cache.Options, options agent.Options, looksAfter func(namespace string) bool) (stop func() error, err error) {
	scheme, err := agent.NewScheme()
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(kubeconfig, ctrl.Options{
		Scheme:     scheme,
		Cache:      watched,
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		return nil, err
	}
	options.HashKey = []byte("a key of tests")
	if options.Evaluator == nil {
		options.Evaluator = evaluator
	}
	wrap := options.Wrap
	options.Wrap = func(next reconcile.Reconciler) reconcile.Reconciler {
		if wrap != nil {
			next = wrap(next)
		}
		return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
			if !looksAfter(request.Namespace) {
				return reconcile.Result{}, nil
			}
			return next.Reconcile(ctx, request)
		})
	}
	ctx, cancel := context.WithCancel(context.Background())
	if err := agent.Setup(ctx, mgr, options); err != nil {
		cancel()
		return nil, err
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	stop = func() error {
		cancel()
		err := <-ended
		mgr.GetHTTPClient().CloseIdleConnections()
		return err
	}
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		return nil, fmt.Errorf("the agent's cache does not sync: %w", stop())
	}
	return stop, nil
}
