package addon

import (
	"slices"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/shared/sign"
)

// writesLeft is a Budget of a number of writes.
type writesLeft int

func (left *writesLeft) ReserveForRotation(int) time.Duration {
	if *left == 0 {
		return time.Minute
	}
	*left--
	return 0
}

func TestKeyRotationRespectsBudget(t *testing.T) {
	all, keys, budget := []string{"a", "b", "c"}, &testKeys{sign.NewRing().Prepare(sign.NewPrivateKey())}, writesLeft(0)
	var sent []string
	updates := keyUpdates{keys: keys, budget: &budget, pending: all, trigger: func(cluster string) { sent = append(sent, cluster) }}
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

func TestAgentWorkSizeIsUpperBound(t *testing.T) {
	installer, _ := newTestInstaller(t, &testKeys{sign.NewRing()}, &testConfigs{})
	cluster, addon := enabledOn("dev-eu")
	if size := len(strings.Join(manifests(t, installer, cluster, addon), "")); size > agentWorkSize {
		t.Errorf("the manifests have %d bytes: raise agentWorkSize", size)
	}
}
