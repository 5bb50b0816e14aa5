package rollout

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
)

// handoverCluster is a dispatcher for one cluster. Its log has +write, ~amendment, >transfer and -withdrawal, with the successors after a colon
// and ! for a release.
type handoverCluster struct {
	dispatch.Dispatcher
	t         *testing.T
	engine    *Engine
	now       time.Time
	oldAgent  bool
	works     map[string]dispatch.Work
	states    map[string]dispatch.WorkState
	log       []string
	neighbors []Peer
}

func newHandoverCluster(t *testing.T) *handoverCluster {
	c := &handoverCluster{t: t, now: time.Unix(1000, 0), works: map[string]dispatch.Work{}, states: map[string]dispatch.WorkState{}}
	c.engine = New(c, Options{Now: func() time.Time { return c.now }})
	return c
}

func (c *handoverCluster) EnsureNamespace(context.Context, string, string) error { return nil }
func (c *handoverCluster) HandsOver(context.Context, string) (bool, error)       { return !c.oldAgent, nil }

func (c *handoverCluster) Transfer(_ context.Context, work dispatch.Work, to dispatch.Owner) error {
	state := c.states[work.Name]
	work.Owner, state.Owner = to, to.UID
	c.works[work.Name], c.states[work.Name] = work, state
	c.log = append(c.log, ">"+work.Object)
	return nil
}

func (c *handoverCluster) StateOf(_ context.Context, _, work string) (dispatch.WorkState, error) {
	return c.states[work], nil
}

func (c *handoverCluster) Owned(_ context.Context, owner dispatch.Owner) ([]dispatch.Work, error) {
	return slices.DeleteFunc(slices.Collect(maps.Values(c.works)), func(work dispatch.Work) bool { return work.Owner != owner }), nil
}

func (c *handoverCluster) Read(_ context.Context, d dispatch.Delivery) (dispatch.Feedback, error) {
	if c.states[d.Content.WorkName()].Revision != d.Content.AsSuccessor().Digest {
		return dispatch.Feedback{State: dispatch.Unknown, Reason: dispatch.ReasonNotDispatched}, nil
	}
	return dispatch.Feedback{State: dispatch.Unhealthy}, nil
}

func (c *handoverCluster) Deliver(_ context.Context, d dispatch.Delivery) error {
	name, id := d.Content.WorkName(), d.Content.AsSuccessor()
	c.write("+", dispatch.Work{Cluster: d.Cluster, Name: name, Object: id.Name, Owner: d.Owner}, id.Digest, d.Handover)
	return nil
}

func (c *handoverCluster) Amend(_ context.Context, work dispatch.Work, statement *handover.Statement) error {
	c.write("~", work, c.states[work.Name].Revision, statement)
	return nil
}

func (c *handoverCluster) write(verb string, work dispatch.Work, revision string, statement *handover.Statement) {
	work.Annotations = map[string]string{dispatch.RevisionAnnotation: revision, handover.Annotation: statement.Encode()}
	stored := *cmp.Or(statement, &handover.Statement{})
	c.works[work.Name] = work
	c.states[work.Name] = dispatch.WorkState{Owner: work.Owner.UID, Revision: revision, Handover: stored, Stale: verb == "~"}
	entry := verb + work.Object + map[bool]string{true: "!"}[stored.Release] + strings.Repeat("?", len(stored.Unknown))
	for _, successor := range stored.Successors {
		if successor.Name != work.Object {
			entry += ":" + successor.Name
		}
	}
	c.log = append(c.log, entry)
}

func (c *handoverCluster) Withdraw(_ context.Context, work dispatch.Work) error {
	delete(c.works, work.Name)
	delete(c.states, work.Name)
	c.log = append(c.log, "-"+work.Object)
	return nil
}

func (c *handoverCluster) arrive(healthy bool) {
	for name, state := range c.states {
		state.Stale, state.Tried, state.Applied, state.Healthy = false, true, true, healthy
		c.states[name] = state
	}
}

// reconcile delivers components, given as name and content. One that ends in * waits for a dependency. It then checks the log.
func (c *handoverCluster) reconcile(app, components string, siblings []Peer, want string) {
	c.t.Helper()
	c.now = c.now.Add(time.Second)
	owner, ctx := dispatch.Owner{Kind: "Application", Namespace: "shop", Name: app, UID: types.UID(app)}, c.t.Context()
	var objects, written []Object
	wanted := map[string]string{}
	for _, component := range strings.Fields(components) {
		content, err := dispatch.NewContent(&unstructured.Unstructured{Object: map[string]any{
			"kind": "Component", "metadata": map[string]any{"namespace": "shop", "name": component[:1]}, "version": strings.TrimSuffix(component, "*"),
		}}, schema.GroupVersionResource{})
		testkit.Must(c.t, err)
		objects, wanted[content.WorkName()] = append(objects, Object{Name: component[:1], Content: content}), component
		if !strings.HasSuffix(component, "*") {
			written = append(written, objects[len(objects)-1])
		}
	}
	c.engine.Announce(Announcement{
		Owner: owner, Objects: objects, Clusters: sets.New("dev-eu"), Siblings: siblings,
		Neighbors: func(context.Context) ([]Peer, error) {
			return slices.DeleteFunc(slices.Clone(c.neighbors), func(peer Peer) bool { return peer.Key.Name == app }), nil
		},
	})
	works, err := c.engine.Works(ctx, owner)
	testkit.Must(c.t, err)
	_, err = c.engine.Deliver(ctx, owner, []Target{{Cluster: "dev-eu", Objects: written}}, works)
	testkit.Must(c.t, err)
	testkit.Must(c.t, c.engine.prepareHandover(ctx, works, map[string]map[string]string{"dev-eu": wanted}))
	testkit.Must(c.t, c.engine.withdraw(ctx, slices.DeleteFunc(works["dev-eu"], func(work dispatch.Work) bool { return wanted[work.Name] != "" })))
	if slices.Sort(c.log); strings.Join(c.log, " ") != want {
		c.t.Errorf("%s with %q: got %q, want %q", app, components, c.log, want)
	}
	c.log = nil
}

func peer(name string) []Peer {
	return []Peer{{Key: keyOf(dispatch.Owner{Namespace: "shop", Name: name})}}
}

func TestHandoverAddsNoWritesToEdits(t *testing.T) {
	c := newHandoverCluster(t)
	for _, edit := range [][2]string{{"a1 b1", "+a +b"}, {"a2 b1", "+a"}, {"a3 b2", "+a:b +b:a"}, {"a3 b3", "+b"}, {"a3 b4", "+b"}, {"a3 b4", ""}} {
		c.reconcile("app", edit[0], nil, edit[1])
		c.arrive(true)
	}
}

func TestHandoverWaitsForSuccessors(t *testing.T) {
	c := newHandoverCluster(t)
	c.reconcile("app", "a1", nil, "+a")
	c.arrive(true)
	c.reconcile("app", "b1 c1*", nil, "+b ~a!:b:c")
	c.arrive(false)
	c.reconcile("app", "b1 c1*", nil, "")
	c.reconcile("app", "b1 c1", nil, "+c:b")
	c.arrive(false)
	c.reconcile("app", "b1 c1", nil, "-a")
}

func TestHandoverRepairsStatementsOfRevertedChanges(t *testing.T) {
	c := newHandoverCluster(t)
	c.reconcile("app", "a1 b1", nil, "+a +b")
	c.arrive(true)
	c.reconcile("app", "a2 b2*", nil, "+a:b")
	c.arrive(true)
	c.reconcile("app", "a2 b1", nil, "~a")
	c.arrive(true)
	c.reconcile("app", "a2 c1", nil, "+c ~b!:c")
	c.arrive(true)
	c.reconcile("app", "a2 b1 c1", nil, "~b")
	c.arrive(true)
	c.reconcile("app", "a2 b1 c1", nil, "")
}

func TestHandoverToNewDependency(t *testing.T) {
	c := newHandoverCluster(t)
	c.reconcile("app", "a1", nil, "+a")
	c.arrive(true)
	c.reconcile("app", "b1 a2*", nil, "+b:a")
}

func TestHandoverWaitsForSiblings(t *testing.T) {
	c := newHandoverCluster(t)
	c.reconcile("one", "a1", peer("two"), "+a?")
	c.reconcile("two", "b1", peer("one"), "+b:a")
	c.reconcile("one", "a1", peer("two"), "~a:b")
}

func TestHandoverTransfersOnlyToSiblings(t *testing.T) {
	for want, siblings := range map[string][]Peer{">a": peer("new"), "-a": nil} {
		c := newHandoverCluster(t)
		c.reconcile("old", "a1", nil, "+a")
		c.arrive(true)
		c.neighbors = peer("new")
		c.reconcile("new", "a2*", nil, "")
		c.reconcile("old", "", siblings, want)
	}
}

func TestHandoverNeighborTimeout(t *testing.T) {
	c := newHandoverCluster(t)
	c.reconcile("old", "a1", nil, "+a")
	c.neighbors = peer("new")
	c.reconcile("new", "b1*", nil, "")
	c.reconcile("old", "", nil, "~a!")
	c.arrive(true)
	c.reconcile("old", "", nil, "")
	c.now = c.now.Add(neighborTimeout)
	c.reconcile("old", "", nil, "-a")
}

func TestHandoverLeavesOldAgentsAlone(t *testing.T) {
	c := newHandoverCluster(t)
	c.oldAgent = true
	c.reconcile("app", "a1 b1", nil, "+a +b")
	c.reconcile("app", "a2 c1", nil, "+a +c -b")
}

func TestHandoverWaitMessage(t *testing.T) {
	successors := []handover.Successor{{Name: "shop-new"}}
	for _, test := range []struct {
		statement *handover.Statement
		deleting  bool
		want      string
	}{
		{nil, false, ""},
		{&handover.Statement{Successors: successors}, false, ""},
		{&handover.Statement{Release: true, Successors: successors}, true, ""},
		{&handover.Statement{Release: true, Successors: successors}, false, "Component shop-new"},
		{&handover.Statement{Release: true, Unknown: []string{"Application refused"}}, false, "Application refused"},
		{&handover.Statement{Release: true}, false, "other Applications of the namespace"},
	} {
		got := HandoverWait([]dispatch.Work{{Deleting: test.deleting, Annotations: map[string]string{handover.Annotation: test.statement.Encode()}}})
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%+v: got %q, want %q", test.statement, got, test.want)
		}
	}
}
