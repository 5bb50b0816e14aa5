package addon

import (
	"slices"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/shared/sign"
)

func TestARotationReachesTheAgentsWithinTheBudget(t *testing.T) {
	all, keys, budget := []string{"a", "b", "c"}, &testKeys{sign.NewRing().Prepare(sign.NewPrivateKey())}, 0
	var sent []string
	updates := keyUpdates{keys: keys, pending: all, trigger: func(cluster string) { sent = append(sent, cluster) }}
	updates.reserve = func(int) time.Duration {
		if budget == 0 {
			return time.Minute
		}
		budget--
		return 0
	}
	for _, window := range []struct {
		wait time.Duration
		sent []string
	}{{time.Minute, all[:2]}, {0, all}} {
		budget = 2
		if wait := updates.send(); wait != window.wait || !slices.Equal(sent, window.sent) {
			t.Errorf("sent to %v, then a wait of %s; want %+v", sent, wait, window)
		}
	}
	keys.ring, updates.pending, sent, budget = keys.ring.NextEpoch(), all, nil, 0
	if wait := updates.send(); wait != 0 || !slices.Equal(sent, all) {
		t.Errorf("a new epoch was sent to %v, then a wait of %s", sent, wait)
	}
}

func TestTheBudgetCoversTheAgentsWork(t *testing.T) {
	installer, _ := newTestInstaller(t, &testKeys{sign.NewRing()}, &testConfigs{})
	cluster, addon := enabledOn("dev-eu")
	if size := len(strings.Join(manifests(t, installer, cluster, addon), "")); size > agentWorkSize {
		t.Errorf("the manifests have %d bytes: raise agentWorkSize", size)
	}
}
