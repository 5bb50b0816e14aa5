package deliveries

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func withSummary(summary *corev1alpha1.ApplicationDeliveries) *corev1alpha1.Application {
	return &corev1alpha1.Application{Status: corev1alpha1.ApplicationStatus{ObservedGeneration: 1, Deliveries: summary}}
}

func fleetOf(clusters, components int, adjust func(work *Work, cluster int)) (works []Work) {
	for cluster := range clusters {
		for component := range components {
			work := Work{Cluster: fmt.Sprintf("cluster-%04d", cluster), Source: Source{FullName: fmt.Sprint("shop-", component), Revision: 1}, Hash: "a"}
			adjust(&work, cluster)
			works = append(works, work)
		}
	}
	return works
}

func TestSummaryRoundTrip(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range 100 {
		works := fleetOf(random.IntN(12), 3, func(work *Work, _ int) {
			work.Revision, work.ClusterValues, work.Hash = random.Int64N(2), random.Int64N(2), fmt.Sprint(random.IntN(2))
			work.Healthy, work.Deleting = random.IntN(2) == 0, random.IntN(8) == 0
		})
		works = slices.DeleteFunc(works, func(Work) bool { return random.IntN(5) == 0 })
		summary := Summarize(works)
		random.Shuffle(len(works), func(i, j int) { works[i], works[j] = works[j], works[i] })
		if again := Summarize(works); !reflect.DeepEqual(summary, again) {
			t.Fatalf("the order of the works changes %+v to %+v", summary, again)
		}
		left := map[[2]string]Work{}
		for _, work := range works {
			left[[2]string{work.Cluster, work.FullName}] = work
		}
		groups, err := Of(withSummary(summary))
		for _, group := range groups {
			var hashes []string
			for _, cluster := range group.Clusters {
				key := [2]string{cluster, group.FullName}
				if work := left[key]; work.Source != group.Source || work.Healthy != group.Healthy.Has(cluster) {
					t.Fatalf("%+v is in group %+v", work, group)
				}
				hashes = append(hashes, left[key].Hash)
				delete(left, key)
			}
			if Digest(hashes) != group.Digest {
				t.Fatalf("group %+v does not have the digest of %q", group, hashes)
			}
		}
		if err != nil || len(left) > 0 {
			t.Fatalf("%v are missing in %+v: %v", left, summary, err)
		}
	}
}

func TestSummarySize(t *testing.T) {
	summary := Summarize(fleetOf(1000, 50, func(work *Work, cluster int) {
		work.Revision, work.ClusterValues, work.Hash, work.Healthy = int64(1+cluster/500), 1, work.Cluster, cluster%250 != 0
	}))
	if encoded, err := json.Marshal(summary); err != nil || summary.TooLarge || len(encoded) > 32<<10 {
		t.Errorf("50,000 works in the middle of a rollout need %d bytes (too large: %t): %v", len(encoded), summary.TooLarge, err)
	}
}

func TestOfErrors(t *testing.T) {
	indexes := func(ranges string) *corev1alpha1.ApplicationDeliveries {
		return &corev1alpha1.ApplicationDeliveries{Clusters: []string{"a", "b"}, Components: []corev1alpha1.DeliveredComponent{{Clusters: ranges}}}
	}
	for want, summary := range map[string]*corev1alpha1.ApplicationDeliveries{
		"upgrade the hub":       nil,
		"split the Application": Summarize(fleetOf(1000, 100, func(work *Work, cluster int) { work.Healthy = cluster%2 == 0 })),
		`"0-2" is not`:          indexes("0-2"),
		`"1-0" is not`:          indexes("1-0"),
		`"0" is not`:            indexes("0-1,0"),
		`"-1" is not`:           indexes("-1"),
	} {
		if _, err := Of(withSummary(summary)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if groups, err := Of(&corev1alpha1.Application{}); err != nil || len(groups) > 0 {
		t.Errorf("a new Application has %v, %v", groups, err)
	}
}
