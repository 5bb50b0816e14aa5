package application

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// checkRebuilt compares what is rebuilt from the status with the content of the works.
func (s *shop) checkRebuilt(what string, app *corev1alpha1.Application) {
	s.t.Helper()
	got, want := map[string]string{}, map[string]string{}
	for cluster, works := range s.dispatcher.Works {
		for _, work := range works {
			if !work.Deleting {
				want[cluster+"/"+work.Object] = work.Annotations[dispatch.ContentHashAnnotation]
			}
		}
	}
	all, err := RebuildDelivered(s.t.Context(), s.hubClient, app)
	for _, delivered := range all {
		for i, content := range delivered.Contents {
			got[delivered.Clusters[i]+"/"+delivered.FullName] = content.Hash()
		}
	}
	if err != nil || len(want) == 0 || !maps.Equal(got, want) {
		s.t.Fatalf("%s: rebuilt %v, want %v, from %+v: %v", what, got, want, app.Status.Deliveries, err)
	}
}

// Rollouts stall and overtake each other, so the clusters have a mix of revisions, definitions, values, accounts and protection.
func TestRebuildDelivered(t *testing.T) {
	for seed := range uint64(6) {
		s, random := newShop(t), rand.New(rand.NewPCG(seed, 0))
		s.upgradeAgents("a", "b", "c")
		s.label("region", "eu", "a", "b", "c")
		s.edit(func(app *corev1alpha1.Application) { app.Spec.RevisionHistoryLimit = ptr.To[int32](0) })
		s.rollOut()
		cluster := func() string { return string(rune('a' + random.IntN(3))) }
		changes := map[string]func(){
			"image": func() { s.edit(setImage(fmt.Sprint("image-", random.IntN(4)))) },
			"cluster value": func() {
				s.spec(`components: [{name: front, type: web, properties: {image: {fromCluster: {label: region}}}}]`)
			},
			"override": func() {
				s.spec(fmt.Sprintf("overrides: [{clusters: [%s], components: [{name: front, properties: {image: special}}]}]", cluster()))
			},
			"no override":     func() { s.spec("overrides: []") },
			"label":           func() { s.label("region", fmt.Sprint("region-", random.IntN(3)), cluster()) },
			"health":          func() { s.dispatcher.Sick[cluster()] = random.IntN(2) == 0 },
			"account":         func() { s.spec(fmt.Sprintf("serviceAccountName: %q", []string{"", "robot"}[random.IntN(2)])) },
			"default account": func() { s.grantAgentPermissions(false) },
			"protection":      func() { s.spec("deletionProtection: true") },
			"pause":           func() { s.spec(fmt.Sprint("paused: ", random.IntN(3) == 0)) },
			"refused":         func() { s.spec("components: [{name: front, type: unknown}]") },
			"definition":      func() { s.redefine("web") },
		}
		names := slices.Sorted(maps.Keys(changes))
		var history []string
		for range 30 {
			name := names[random.IntN(len(names))]
			history = append(history, name)
			changes[name]()
			app, _ := s.reconcile()
			s.checkRebuilt(fmt.Sprintf("seed %d, after %q", seed, history), app)
			if name == "refused" {
				s.spec("components: [{name: front, type: web, properties: {image: accepted}}]")
			}
		}
	}
}

// Works of early releases name no revision, and those that were adopted after a restore name one of the former Application.
func TestRebuildDeliveredWithUnknownRevision(t *testing.T) {
	for _, named := range []string{"", "17"} {
		s := regionalShop(t)
		s.spec("paused: true")
		for _, works := range s.dispatcher.Works {
			for _, work := range works {
				work.Annotations["rollout.wheelwright.dev/revision"], work.Annotations["rollout.wheelwright.dev/variant"] = named, named
			}
		}
		s.checkRebuilt("revision "+named, s.rollOut())
	}
}

func TestRebuildDeliveredSkipsUnknownContent(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.spec("paused: true")
	for _, work := range s.dispatcher.Works["b"] {
		work.Annotations[dispatch.ContentHashAnnotation] = "v1:other"
	}
	all, err := RebuildDelivered(t.Context(), s.hubClient, s.rollOut())
	if err != nil || len(all) != 2 || len(all[0].Contents) != 2 || all[1].Contents != nil || !slices.Equal(all[1].Clusters, []string{"b"}) {
		t.Errorf("got %+v, %v", all, err)
	}
}

func TestDeliverySummaryIsRateLimited(t *testing.T) {
	s := newShop(t)
	before := s.rollOut()
	key, summaries := client.ObjectKeyFromObject(before), 0
	works, err := s.dispatcher.Owned(t.Context(), ownerOf(before))
	testkit.Must(t, err)
	s.dispatcher.OnOwned = func(dispatch.Owner) []dispatch.Work {
		summaries++
		return works
	}
	s.now = s.now.Add(time.Minute)
	for i := range 30 {
		s.engine.Notice(key, rollout.Change{Cluster: works[i%3].Cluster, Work: "component"})
		_, err := s.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
		testkit.Must(t, err)
		works[i%3].Healthy = true
	}
	if app, _ := s.reconcile(); summaries != 2 || app.Status.Deliveries.Components[0].Healthy != "0-2" {
		t.Errorf("30 events and a requeue caused %d summaries, and the last is %+v", summaries, app.Status.Deliveries)
	}
}
