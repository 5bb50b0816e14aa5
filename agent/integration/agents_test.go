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

// evaluator is shared by all agents, because a worker process takes as long to start as a short test.
var evaluator *evaluate.Evaluator

// ownAgents holds the namespaces that the shared agent ignores.
var ownAgents sync.Map

// ownAgent is an agent dedicated to one test.
type ownAgent struct {
	// options configure the agent. HashKey is overridden.
	options agent.Options
	calls   *callLog
	stop    func(testing.TB)
}

// calls returns the API call log of the test's own agent.
func (s *spoke) calls() *callLog { return s.own().calls }

func (s *spoke) own() *ownAgent {
	s.t.Helper()
	if s.agent == nil {
		s.t.Fatal("this needs an agent of the test's own: see newSpokeWithAgent")
	}
	return s.agent
}

func (s *spoke) stopAgent() { s.own().stop(s.t) }

// restartAgent replaces the agent, dropping all in-memory state.
func (s *spoke) restartAgent() {
	s.t.Helper()
	s.stopAgent()
	s.calls().restore()
	s.startAgent()
}

// otherNamespace returns a second namespace that the test's own agent handles. The test must create it.
func (s *spoke) otherNamespace() string { return s.ns + "-other" }

func (s *spoke) startAgent() {
	s.t.Helper()
	own := s.own()
	kubeconfig := rest.CopyConfig(spokeConfig)
	kubeconfig.Wrap(own.calls.wrap)
	namespaces := map[string]cache.Config{s.ns: {}, s.otherNamespace(): {}}
	cacheOptions := agent.CacheOptions()
	cacheOptions.ByObject = map[client.Object]cache.ByObject{
		&corev1alpha1.Component{}: {Namespaces: namespaces}, &corev1alpha1.Observation{}: {Namespaces: namespaces},
		&corev1alpha1.EncryptedSecret{}: {Namespaces: namespaces},
	}
	stop, err := startAgent(kubeconfig, cacheOptions, own.options, func(namespace string) bool {
		_, ok := namespaces[namespace]
		return ok
	})
	if err != nil {
		s.t.Fatal(err)
	}
	own.stop = func(t testing.TB) {
		t.Helper()
		if err := stop(); err != nil {
			t.Errorf("the agent failed: %v", err)
		}
		own.stop = func(testing.TB) {}
	}
}

// startSharedAgent starts the agent for all tests that have none of their own.
func startSharedAgent() (stop func() error, err error) {
	cacheOptions := agent.CacheOptions()
	// Tests of Observations have agents of their own.
	cacheOptions.ByObject = map[client.Object]cache.ByObject{
		&corev1alpha1.Observation{}: {Namespaces: map[string]cache.Config{metav1.NamespaceDefault: {}}},
	}
	return startAgent(spokeConfig, cacheOptions, agent.Options{}, func(namespace string) bool {
		_, own := ownAgents.Load(namespace)
		return !own
	})
}

// startAgent runs the agent as cmd/agent does, but without listening on ports. Watches on owned objects also enqueue
// the Components of other agents, so requests are filtered by handles.
func startAgent(kubeconfig *rest.Config, cacheOptions cache.Options, options agent.Options, handles func(namespace string) bool) (stop func() error, err error) {
	scheme, err := agent.NewScheme()
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(kubeconfig, ctrl.Options{
		Scheme:     scheme,
		Cache:      cacheOptions,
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
			if !handles(request.Namespace) {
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
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	stop = func() error {
		cancel()
		err := <-done
		mgr.GetHTTPClient().CloseIdleConnections()
		return err
	}
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		return nil, fmt.Errorf("the agent's cache does not sync: %w", stop())
	}
	return stop, nil
}
