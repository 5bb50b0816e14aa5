package program

import (
	"errors"
	"flag"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/cache"
)

func TestParse(t *testing.T) {
	own := 0
	parse := func(args ...string) (*Options, error) {
		options := &Options{Name: "hub", Lease: "wheelwright-hub"}
		return options, options.Parse(args, func(set *flag.FlagSet) { set.IntVar(&own, "concurrency", 8, "") })
	}
	given, err := parse("--leader-elect", "--concurrency=3", "--kube-api-qps=5.5", "--health-probe-bind-address=:1", "--metrics-bind-address=:2", "--metrics-secure=false")
	if err != nil {
		t.Fatal(err)
	}
	if !given.LeaderElect || own != 3 || given.qps != 5.5 || given.probes != ":1" || given.metrics != ":2" || given.metricsSecure {
		t.Errorf("got %+v and %d", given, own)
	}
	if given, err = parse(); err != nil || !given.metricsSecure || given.LeaderElect {
		t.Errorf("metrics are not secure unless asked for, or a lease is: %+v, %v", given, err)
	}
	if _, err := parse("serve"); err == nil || !strings.Contains(err.Error(), `"serve"`) {
		t.Errorf("got %v, want an error that names the argument", err)
	}
	if _, err := parse("--help"); !errors.Is(err, flag.ErrHelp) {
		t.Errorf("got %v, want help", err)
	}
}

func TestALeaseNeedsANamespace(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "")
	options := &Options{LeaderElect: true}
	if _, err := options.NewManager(nil, cache.Options{}); err == nil || !strings.Contains(err.Error(), "POD_NAMESPACE") {
		t.Errorf("got %v", err)
	}
}
