package ocm

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// signingHub is a hub with a key and a clock.
type signingHub struct {
	*hub
	*Dispatcher
	t     *testing.T
	keys  *sign.Ring
	clock time.Time
}

func newSigningHub(t *testing.T) *signingHub {
	s := &signingHub{hub: newHub(t), t: t, keys: sign.NewRing(), clock: time.Now()}
	s.Dispatcher = s.dispatcher()
	s.ring, s.now = func() *sign.Ring { return s.keys }, func() time.Time { return s.clock }
	return s
}

func (s *signingHub) upgradeAgent() {
	cluster := &clusterv1.ManagedCluster{}
	testkit.Must(s.t, s.api.Get(s.t.Context(), types.NamespacedName{Name: "dev-eu"}, cluster))
	cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: capability.Claim()}}
	testkit.Must(s.t, s.api.Update(s.t.Context(), cluster))
}

func (s *signingHub) component(name, image, source string) dispatch.Delivery {
	content, err := dispatch.NewSignedContent(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "core.wheelwright.dev/v1alpha1", "kind": "Component", "metadata": map[string]any{"namespace": "shop", "name": name},
		"spec": map[string]any{
			"properties":         map[string]any{"image": image},
			"definitionSnapshot": map[string]any{"name": "web", "files": map[string]any{"template.cue": source}},
		},
	}}, corev1alpha1.GroupVersion.WithResource("components"), "definitionSnapshot")
	testkit.Must(s.t, err)
	d := delivery(s.t, "one", "")
	d.Content, d.ShareDefinitions, d.Paced = content, true, true
	return d
}

func (s *signingHub) deliver(deliveries ...dispatch.Delivery) {
	s.t.Helper()
	for _, d := range deliveries {
		testkit.Must(s.t, s.Deliver(s.t.Context(), d))
	}
}

// shared collects unused definitions, and returns the rest.
func (s *signingHub) shared() []workv1.ManifestWork {
	testkit.Must(s.t, s.collect(s.t.Context(), chunkGroup{cluster: "dev-eu", namespace: "shop"}))
	list := &workv1.ManifestWorkList{}
	testkit.Must(s.t, s.api.List(s.t.Context(), list, client.MatchingLabels{dispatch.KindLabel: dispatch.KindChunk}))
	return list.Items
}

func TestWorkFormatChangesOnlyWithContent(t *testing.T) {
	s := newSigningHub(t)
	first, second := s.component("shop-web", "1", "output: {}"), s.component("shop-web", "2", "output: {}")
	want := func(when string, d dispatch.Delivery, shares bool, writes int) {
		t.Helper()
		s.deliver(d)
		if got := sharesDefinitions(s.work(t, d)); got != shares || s.writes != writes {
			t.Errorf("%s: shared %t after %d writes, want %t after %d", when, got, s.writes, shares, writes)
		}
	}
	want("for an old agent", first, false, 1)
	s.upgradeAgent()
	want("after its upgrade", first, false, 1)
	s.keys = s.keys.NextEpoch()
	want("re-signed", first, false, 2)
	want("with new content", second, true, 4)
	s.keys, second.ShareDefinitions = s.keys.NextEpoch(), false
	want("re-signed without ShareDefinitions", second, true, 5)
	want("with a workflow", s.component("shop-web", "2", "workflow: {}"), false, 6)
}

func TestSharedDefinitionsLifecycle(t *testing.T) {
	s := newSigningHub(t)
	s.upgradeAgent()
	const source = `output: text: "<é>"`
	web, api := s.component("shop-web", "1", source), s.component("shop-api", "1", source)
	s.deliver(web, api)
	s.answer(t, web)
	s.answer(t, api)
	shared := s.shared()
	if len(shared) != 1 || s.writes != 3 {
		t.Fatalf("%d works with definitions after %d writes", len(shared), s.writes)
	}
	component := &corev1alpha1.Component{}
	testkit.Must(s.t, json.Unmarshal(s.work(t, web).Spec.Workload.Manifests[0].Raw, component))
	statement, err := sign.Unverified(component.Spec.Signed)
	testkit.Must(s.t, errors.Join(err, statement.DecodeSpec(&component.Spec)))
	snapshot, err := dispatch.OpenDefinitions(&shared[0], statement.Definitions)
	testkit.Must(s.t, err)
	if len(component.Spec.DefinitionSnapshot.Files) > 0 || snapshot.Files["template.cue"] != source || !cmp.Equal(statement.Requires, []string{capability.SharedDefinitions}) {
		t.Errorf("the statement requires %v and has %+v, and the chunk has %+v", statement.Requires, component.Spec.DefinitionSnapshot, snapshot)
	}
	if users, err := UsersOfDefinitions(t.Context(), s.api, &shared[0]); err != nil || len(users) != 2 {
		t.Errorf("%d users (%v)", len(users), err)
	}

	testkit.Must(s.t, s.api.Delete(t.Context(), &shared[0]))
	if feedback, err := s.Read(t.Context(), web); err != nil || feedback.Reason != dispatch.ReasonNotDispatched {
		t.Errorf("without its definitions, got %+v (%v)", feedback, err)
	}
	if s.deliver(web); len(s.shared()) != 1 {
		t.Error("deleted definitions are not restored")
	}

	testkit.Must(s.t, s.api.Delete(t.Context(), s.work(t, api)))
	web = s.component("shop-web", "1", "output: {}")
	s.deliver(web)
	work := s.work(t, web)
	work.Generation++ // as the API server does
	testkit.Must(s.t, s.api.Update(t.Context(), work))
	if got := len(s.shared()); got != 2 {
		t.Errorf("%d definitions while the cluster has the previous revision", got)
	}
	if s.answer(t, web); len(s.shared()) != 1 {
		t.Error("unused definitions are kept")
	}
	_, err = s.Orphan(t.Context(), client.ObjectKeyFromObject(work))
	if testkit.Must(s.t, err); s.shared()[0].Spec.DeleteOption.PropagationPolicy != workv1.DeletePropagationPolicyTypeOrphan {
		t.Error("an orphaned Component would lose its definitions")
	}
	if testkit.Must(s.t, s.api.Delete(t.Context(), work)); len(s.shared()) != 0 {
		t.Error("definitions outlive their last Component")
	}
}

func TestWorthSharing(t *testing.T) {
	s, count := newSigningHub(t), dispatch.DefinitionCount{}
	large, small := s.component("a", "1", strings.Repeat("a", 3000)).Content, s.component("b", "1", "b").Content
	for n, want := range []bool{false, false, false, true} {
		count.Add(large)
		if count.Add(small); count.WorthSharing(large) != want || count.WorthSharing(small) {
			t.Errorf("%d components: want %t for the large definition alone", n+1, want)
		}
	}
}

func TestKeyRotationIsPaced(t *testing.T) {
	exhausted := func(t *testing.T) (*signingHub, dispatch.Delivery) {
		s := newSigningHub(t)
		d := s.component("shop-web", "1", "output: {}")
		s.deliver(d)
		s.answer(t, d)
		s.keys = s.keys.Prepare(sign.NewPrivateKey()).Promote()
		works := 0
		for ; s.ReserveForRotation(d.Content.Size()) == 0; works++ {
		}
		if works < 5000 || works > 10_000 {
			t.Fatalf("%d small works fit into a window", works)
		}
		return s, d
	}
	t.Run("a work waits, and stays healthy", func(t *testing.T) {
		s, d := exhausted(t)
		postponed := &dispatch.PostponedError{}
		if err := s.Deliver(t.Context(), d); !errors.As(err, &postponed) || postponed.Reading.State != dispatch.Healthy || s.writes != 1 {
			t.Fatalf("%v with %+v after %d writes", err, postponed.Reading, s.writes)
		}
		if live, err := s.ReadLive(t.Context(), d); err != nil || live.State != dispatch.Healthy {
			t.Errorf("a gate reads %+v (%v)", live, err)
		}
		s.clock = postponed.Until
		if s.deliver(d); dispatch.SigningEpochOf(s.work(t, d)) != s.keys.SigningEpoch() {
			t.Error("it is not re-signed in the next window")
		}
	})
	for name, change := range map[string]func(*signingHub, *dispatch.Delivery){
		"new content":       func(s *signingHub, d *dispatch.Delivery) { *d = s.component("shop-web", "2", "output: {}") },
		"a retired key":     func(s *signingHub, _ *dispatch.Delivery) { s.keys = s.keys.Retire() },
		"a restored backup": func(s *signingHub, _ *dispatch.Delivery) { s.keys = s.keys.NextEpoch() },
	} {
		t.Run(name+" does not wait", func(t *testing.T) {
			s, d := exhausted(t)
			change(s, &d)
			if live, err := s.ReadLive(t.Context(), d); err != nil || live.State == dispatch.Healthy {
				t.Errorf("a gate reads %+v (%v)", live, err)
			}
			if s.deliver(d); s.writes != 2 {
				t.Errorf("%d writes", s.writes)
			}
		})
	}
}
