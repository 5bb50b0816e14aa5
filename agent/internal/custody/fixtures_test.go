package custody

import (
	"context"
	"errors"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The tests are about the Component "old", which owns the object config.
var (
	old       = ownerNamed("old")
	config    = object.Key{Kind: "ConfigMap", Namespace: "shop", Name: "config"}
	forbidden = apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no role allows it"))
	errOutage = errors.New("the API server is down")
)

// ownerNamed takes NAME, which is in the namespace shop, or NAMESPACE/NAME.
func ownerNamed(name string) object.Owner {
	namespace, short, isQualified := strings.Cut(name, "/")
	if !isQualified {
		namespace, short = "shop", name
	}
	return object.Owner{Namespace: namespace, Name: short, UID: types.UID("uid-" + short)}
}

// member is a Component of a test's cluster.
type member struct {
	Intent
	// unseen keeps it off the Board. With edited, its spec is newer than its intent.
	unseen, edited bool
}

// component returns a dispatched Component that has rendered no objects at the revision "a-1".
func component(name string, options ...func(*member)) member {
	m := member{Intent: Intent{
		Subject: Subject{Owner: ownerNamed(name), Generation: 1, Revision: "a-1", Dispatched: true},
		Seen:    true, Rendered: true, Final: true, Outputs: map[object.Key]bool{},
	}}
	for _, option := range options {
		option(&m)
	}
	return m
}

func unseen(m *member)      { m.unseen = true }
func edited(m *member)      { m.edited = true }
func reconciling(m *member) { m.Seen, m.Rendered, m.Outputs = false, false, nil }
func broken(m *member)      { m.Rendered = false }
func deleting(m *member)    { m.Deleting = true }
func released(m *member)    { m.Handover.Release = true }
func protected(m *member)   { m.Protected = true }
func byUser(m *member)      { m.Dispatched = false }
func hasSteps(m *member)    { m.Final = false }

func wants(key object.Key) func(*member)  { return func(m *member) { m.Outputs[key] = false } }
func shares(key object.Key) func(*member) { return func(m *member) { m.Outputs[key] = true } }
func account(name string) func(*member)   { return func(m *member) { m.Account = name } }
func revision(name string) func(*member)  { return func(m *member) { m.Revision = name } }

// installs has a step deploy the Helm release "db". Without objects, its chart is not rendered yet.
func installs(objects ...object.Key) func(*member) {
	return func(m *member) {
		m.Releases, m.AwaitsChart = map[string]sets.Set[object.Key]{"db": nil}, true
		if len(objects) > 0 {
			m.Releases["db"] = sets.New(objects...)
		}
	}
}

func deployed(objects ...object.Key) func(*member) {
	return func(m *member) { m.Deployed = map[string]sets.Set[object.Key]{"db": sets.New(objects...)} }
}

// handsTo adds a handover statement whose successors have the content digest "a".
func handsTo(sequence int64, names ...string) func(*member) {
	return func(m *member) {
		m.Handover.Sequence = sequence
		for _, name := range names {
			next := ownerNamed(name)
			m.Handover.Successors = append(m.Handover.Successors, handover.Successor{Namespace: next.Namespace, Name: next.Name, Digest: "a"})
		}
	}
}

func parentOf(name string) func(*member) {
	return func(m *member) {
		m.Outputs[keyOf(ownerNamed(name))] = false
		m.Children = map[types.NamespacedName]string{nameOf(ownerNamed(name)): "hash"}
	}
}

func childOf(name string) func(*member) {
	parent := ownerNamed(name)
	return func(m *member) { m.Parent, m.SpecHash = &parent, "hash" }
}

// newGuard returns the Guard of "old" on a cluster with these Components and objects. Without members, "old" is alone.
func newGuard(t *testing.T, members []member, objects ...client.Object) *Guard {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), corev1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	if members == nil {
		members = []member{component("old")}
	}
	cluster := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...)
	for _, m := range members {
		stored := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: m.Owner.Namespace, Name: m.Owner.Name, UID: m.Owner.UID, Generation: 1}}
		if m.edited {
			stored.Generation++
		}
		if m.Deleting {
			terminating(stored)
		}
		cluster.WithObjects(stored)
	}
	spokeClient := cluster.Build()
	board := NewBoard(spokeClient)
	for _, m := range members {
		if !m.unseen {
			record(board, m)
		}
	}
	return &Guard{Board: board, Owner: old, Agent: spokeClient, Actor: spokeClient}
}

func record(board *Board, m member) {
	board.Begin(m.Subject)
	board.Update(m.Owner, func(intent *Intent) { *intent = m.Intent })
}

// failing returns a client whose reads fail: those of the named object, or all if name is "".
func failing(spokeClient client.Client, name string, err error) client.Client {
	return interceptor.NewClient(spokeClient.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, next client.WithWatch, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
			if name == "" || name == key.Name {
				return err
			}
			return next.Get(ctx, key, into)
		},
		List: func(ctx context.Context, next client.WithWatch, into client.ObjectList, options ...client.ListOption) error {
			if name == "" {
				return err
			}
			return next.List(ctx, into, options...)
		},
	})
}

func terminating(live client.Object) {
	now := metav1.Now()
	live.SetDeletionTimestamp(&now)
	live.SetFinalizers([]string{"example.com/hold"})
}

func toRetain(live client.Object) {
	live.SetAnnotations(map[string]string{corev1alpha1.GCStrategyAnnotation: corev1alpha1.GCRetain})
}

func toBeDeleted(live client.Object) {
	live.SetAnnotations(map[string]string{corev1alpha1.GCStrategyAnnotation: corev1alpha1.GCDelete})
}

func ownedBy(name string) func(client.Object) {
	owner := ownerNamed(name)
	return func(live client.Object) {
		live.SetLabels(map[string]string{
			corev1alpha1.ComponentNamespaceLabel: owner.Namespace, corev1alpha1.ComponentNameLabel: owner.Name, corev1alpha1.ComponentUIDLabel: string(owner.UID),
		})
	}
}

func inRelease(live client.Object) {
	live.SetAnnotations(map[string]string{"meta.helm.sh/release-name": "db", "meta.helm.sh/release-namespace": "shop"})
}

func named(live client.Object, key object.Key, options ...func(client.Object)) client.Object {
	live.SetNamespace(key.Namespace)
	live.SetName(key.Name)
	live.SetUID(types.UID("uid-" + key.Name))
	for _, option := range options {
		option(live)
	}
	return live
}

// checkVerdict compares the result of a check with "delete", or with "wait", "retain" or "fail" and, after ": ", a part of the reason.
func checkVerdict(t *testing.T, err error, want string) {
	t.Helper()
	got := "fail"
	switch {
	case err == nil:
		got = "delete"
	case errors.As(err, new(*WaitError)):
		got = "wait"
	case errors.As(err, new(*RetainedError)):
		got = "retain"
	}
	if verdict, reason, _ := strings.Cut(want, ": "); got != verdict || err != nil && !strings.Contains(err.Error(), reason) {
		t.Errorf("got %s: %v, want %s", got, err, want)
	}
}

// listsFrom sends lists to another client.
type listsFrom struct {
	client.Client
	lister client.Reader
}

func (l listsFrom) List(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	return l.lister.List(ctx, into, options...)
}
