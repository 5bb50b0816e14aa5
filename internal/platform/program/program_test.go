package program

import (
	"errors"
	"flag"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/cache"
)

func TestParse(t *testing.T) {
	concurrency := 0
	parse := func(args ...string) (*Options, error) {
		options := &Options{Name: "hub", Lease: "wheelwright-hub"}
		return options, options.Parse(args, func(set *flag.FlagSet) { set.IntVar(&concurrency, "concurrency", 8, "") })
	}
	parsed, err := parse("--leader-elect", "--concurrency=3", "--kube-api-qps=5.5", "--health-probe-bind-address=:1", "--metrics-bind-address=:2", "--metrics-secure=false")
	if err != nil {
		t.Fatal(err)
	}
	if !parsed.LeaderElect || concurrency != 3 || parsed.qps != 5.5 || parsed.probes != ":1" || parsed.metrics != ":2" || parsed.metricsSecure {
		t.Errorf("got %+v and %d", parsed, concurrency)
	}
	if parsed, err = parse(); err != nil || !parsed.metricsSecure || parsed.LeaderElect {
		t.Errorf("got %+v, %v; want secure metrics and no leader election by default", parsed, err)
	}
	if _, err := parse("serve"); err == nil || !strings.Contains(err.Error(), `"serve"`) {
		t.Errorf("got %v, want an error that names the argument", err)
	}
	if _, err := parse("--help"); !errors.Is(err, flag.ErrHelp) {
		t.Errorf("got %v, want help", err)
	}
}

func TestLeaderElectionRequiresNamespace(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "")
	options := &Options{LeaderElect: true}
	if _, err := options.NewManager(nil, cache.Options{}); err == nil || !strings.Contains(err.Error(), "POD_NAMESPACE") {
		t.Errorf("got %v", err)
	}
}
