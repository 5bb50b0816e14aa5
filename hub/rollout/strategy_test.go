package rollout

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
)

func config(maxFailures string, soak time.Duration) clusterv1alpha1.RolloutConfig {
	return clusterv1alpha1.RolloutConfig{MaxFailures: intstr.Parse(maxFailures), MinSuccessTime: metav1.Duration{Duration: soak}}
}

func progressive(maxConcurrency, maxFailures string, soak time.Duration, first ...clusterv1alpha1.MandatoryDecisionGroup) clusterv1alpha1.RolloutStrategy {
	return clusterv1alpha1.RolloutStrategy{Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{
		RolloutConfig: config(maxFailures, soak), MaxConcurrency: intstr.Parse(maxConcurrency),
		MandatoryDecisionGroups: clusterv1alpha1.MandatoryDecisionGroups{MandatoryDecisionGroups: first},
	}}
}

func perGroup(maxFailures string, first ...clusterv1alpha1.MandatoryDecisionGroup) clusterv1alpha1.RolloutStrategy {
	return clusterv1alpha1.RolloutStrategy{Type: clusterv1alpha1.ProgressivePerGroup, ProgressivePerGroup: &clusterv1alpha1.RolloutProgressivePerGroup{
		RolloutConfig: config(maxFailures, 0), MandatoryDecisionGroups: clusterv1alpha1.MandatoryDecisionGroups{MandatoryDecisionGroups: first},
	}}
}

// members parses one word per cluster: the first letter of its phase, and an optional group index.
func members(words string) []Member {
	phases := map[byte]Phase{'W': Waiting, 'P': Progressing, 'S': Succeeded, 'F': Failed, 'O': Offline}
	var parsed []Member
	for i, word := range strings.Fields(words) {
		member := Member{Cluster: string(rune('a' + i)), Phase: phases[word[0]], Since: time.Unix(100, 0)}
		if len(word) > 1 {
			member.Group = Group{Name: "group" + word[1:], Index: int32(word[1] - '0')}
		}
		parsed = append(parsed, member)
	}
	return parsed
}

func TestDecide(t *testing.T) {
	all := clusterv1alpha1.RolloutStrategy{}
	second := clusterv1alpha1.MandatoryDecisionGroup{GroupName: "group2"}
	first := clusterv1alpha1.MandatoryDecisionGroup{GroupIndex: 1}
	quoted := progressive("", "", 0)
	quoted.Progressive.MaxConcurrency, quoted.Progressive.MaxFailures = intstr.FromString("1"), intstr.FromString("2")
	for name, test := range map[string]struct {
		strategy clusterv1alpha1.RolloutStrategy
		members  string
		next     string
		stopped  bool
	}{
		"all at once":                             {all, "W F W O P", "a c", false},
		"one at a time":                           {progressive("1", "0", 0), "W W W", "a", false},
		"later cluster in progress":               {progressive("1", "0", 0), "W W P", "", false},
		"one has succeeded":                       {progressive("1", "0", 0), "W W S", "a", false},
		"a third of them":                         {progressive("34%", "0", 0), "W W W W W W", "a b c", false},
		"one at a time, in quotes":                {quoted, "W W W W", "a", false},
		"two may fail, in quotes":                 {quoted, "W W F F", "a", false},
		"zero means unlimited":                    {progressive("0", "0", 0), "W W W", "a b c", false},
		"one has failed":                          {progressive("2", "0", 0), "W W F", "", true},
		"tolerated failure":                       {progressive("2", "1", 0), "W W W F", "a b", false},
		"maxFailures exceeds fleet size":          {progressive("2", "9", 0), "W W F F", "a b", false},
		"unreachable cluster is skipped":          {progressive("1", "0", 0), "O W W", "b", false},
		"soak in progress":                        {progressive("1", "0", time.Minute), "S W", "", false},
		"soak complete":                           {progressive("1", "0", time.Second), "S W", "b", false},
		"mandatory groups first, each as a whole": {progressive("1", "0", 0, second, first), "W W1 W2 W1 W2", "c e", false},
		"then the next mandatory group":           {progressive("1", "0", 0, second, first), "W W1 S2 W1 S2", "b d", false},
		"failure in mandatory group":              {progressive("1", "9", 0, second, first), "W W1 F2 W1 S2", "", true},
		"then the others":                         {progressive("1", "0", 0, second, first), "W S1 S2 S1 S2 W", "a", false},
		"group by group":                          {perGroup("0"), "W1 W W1 W", "b d", false},
		"group waits for all members":             {perGroup("0"), "W1 S W1 P", "", false},
		"tolerated failure in unfinished group":   {perGroup("50%"), "W1 F W1 P", "", false},
		"tolerated failure in finished group":     {perGroup("50%"), "W1 F W1 S", "a c", false},
		"sparse group indexes":                    {perGroup("0"), "W5 S2 W5 S2", "a c", false},
		"per group, mandatory first":              {perGroup("0", second), "W1 W W2", "c", false},
	} {
		got := decide(test.strategy, members(test.members), time.Unix(130, 0))
		if strings.Join(got.next, " ") != test.next || got.stopped != test.stopped {
			t.Errorf("%s: %+v, want %q, stopped %v", name, got, test.next, test.stopped)
		}
	}
}

// For any order of results, maxConcurrency holds, and no cluster starts once maxFailures is exceeded.
func TestLimitsHold(t *testing.T) {
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	for range 2000 {
		size, maxFailures, count := 1+random.IntN(5), random.IntN(4), 1+random.IntN(25)
		fleet := make([]Member, count)
		for i := range fleet {
			fleet[i] = Member{Cluster: fmt.Sprint(i), Phase: Waiting}
		}
		strategy := progressive(fmt.Sprint(size), fmt.Sprint(maxFailures), 0)
		for range 10 * count {
			inPhase := func(phase Phase) (n int) {
				for _, member := range fleet {
					if member.Phase == phase {
						n++
					}
				}
				return n
			}
			got := decide(strategy, fleet, time.Time{})
			if len(got.next) > 0 && (inPhase(Progressing)+len(got.next) > size || inPhase(Failed) > maxFailures) {
				t.Fatalf("seed %d: at most %d at a time and %d failures; %v are next in %+v", seed, size, maxFailures, got.next, fleet)
			}
			if len(got.next) == 0 && inPhase(Waiting) > 0 && inPhase(Progressing) == 0 && inPhase(Failed) <= maxFailures {
				t.Fatalf("seed %d: rollout is stuck at %+v", seed, fleet)
			}
			for i := range fleet {
				switch member := &fleet[i]; {
				case slices.Contains(got.next, member.Cluster):
					member.Phase = Progressing
				case member.Phase == Progressing && random.IntN(2) == 0:
					member.Phase = []Phase{Succeeded, Succeeded, Succeeded, Failed, Offline}[random.IntN(5)]
				case member.Phase == Failed && random.IntN(20) == 0:
					member.Phase = Succeeded
				}
			}
		}
	}
}
