package integration_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// waitTimeout bounds every wait for an expected state.
const waitTimeout = 3 * time.Minute

// spoke is the fixture of one test: a namespace, a client, an agent, and a record of all changes.
type spoke struct {
	t      testing.TB
	ns     string
	client client.WithWatch
	record *record
	// agent is nil if the test uses the shared agent.
	agent *ownAgent
}

// newSpoke creates a namespace and marks the test as parallel. Its cleanup checks that all Components can be deleted,
// and that every status ever written satisfied the invariants.
func newSpoke(t testing.TB) *spoke {
	t.Helper()
	if test, ok := t.(*testing.T); ok {
		test.Parallel()
	}
	s := newNamespace(t)
	t.Cleanup(s.finish)
	return s
}

// newSpokeWithAgent is for a test that stops its agent, or counts or intercepts its API calls.
func newSpokeWithAgent(t testing.TB, options agent.Options) *spoke {
	t.Helper()
	if test, ok := t.(*testing.T); ok {
		test.Parallel()
	}
	s := newNamespace(t)
	s.agent = &ownAgent{options: options, calls: &callLog{}}
	ownAgents.Store(s.ns, true)
	s.startAgent()
	t.Cleanup(s.finish)
	return s
}

func newNamespace(t testing.TB) *spoke {
	t.Helper()
	scheme, err := agent.NewScheme()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(rbacv1.AddToScheme(scheme), admissionv1.AddToScheme(scheme), storagev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	spokeClient, err := client.NewWithWatch(spokeConfig, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	s := &spoke{t: t, client: spokeClient}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := spokeClient.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	s.ns = namespace.Name
	s.grant("cluster-admin")
	s.record = startRecord(t, spokeClient, s.ns)
	return s
}

// grant binds a ClusterRole to the ServiceAccounts of the test's namespace, which standalone Components act as.
func (s *spoke) grant(role string) {
	s.t.Helper()
	testkit.Must(s.t, s.client.Create(s.t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: s.ns},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.GroupKind, Name: "system:serviceaccounts:" + s.ns}},
	}))
}

func (s *spoke) finish() {
	ctx := context.Background()
	components := &corev1alpha1.ComponentList{}
	testkit.Must(s.t, s.client.List(ctx, components, client.InNamespace(s.ns)))
	for i := range components.Items {
		testkit.Must(s.t, client.IgnoreNotFound(s.client.Delete(ctx, &components.Items[i])))
	}
	testkit.Until(s.t, waitTimeout, "all Components are gone", func() string {
		testkit.Must(s.t, s.client.List(ctx, components, client.InNamespace(s.ns)))
		if n := len(components.Items); n > 0 {
			return fmt.Sprintf("%d are left, first: %s", n, pretty(components.Items[0].Status))
		}
		return ""
	})
	if s.agent != nil {
		s.agent.stop(s.t)
	}
	trackers := &corev1alpha1.ResourceTrackerList{}
	testkit.Must(s.t, s.client.List(ctx, trackers))
	for _, ledger := range trackers.Items {
		if ledger.Spec.Component.Namespace == s.ns {
			s.t.Errorf("tracker %s is left behind", ledger.Name)
		}
	}
	s.record.finish(s.t)
	testkit.Must(s.t, client.IgnoreNotFound(s.client.Delete(ctx, &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: s.ns}})))
	// The namespace is not deleted, because that takes the API server as long as a short test.
}

// component returns a Component with a definition snapshot, as the hub dispatches it. Without a revision it is
// standalone.
func (s *spoke) component(name, revision string, def definition.Definition, properties string) *corev1alpha1.Component {
	return &corev1alpha1.Component{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name},
		Spec: corev1alpha1.ComponentSpec{
			Type: def.Name, Revision: revision, DefinitionSnapshot: def.Snapshot(),
			Properties: &runtime.RawExtension{Raw: []byte(properties)},
		},
	}
}

func (s *spoke) create(object client.Object) {
	s.t.Helper()
	if err := s.client.Create(s.t.Context(), object); err != nil {
		s.t.Fatalf("creating %T %s: %v", object, object.GetName(), err)
	}
}

// edit patches a Component without optimistic locking.
func (s *spoke) edit(name string, change func(*corev1alpha1.Component)) *corev1alpha1.Component {
	s.t.Helper()
	component := s.get(name)
	before := component.DeepCopy()
	change(component)
	testkit.Must(s.t, s.client.Patch(s.t.Context(), component, client.MergeFrom(before)))
	return component
}

// dispatch replaces a Component's properties and revision, as the hub does.
func (s *spoke) dispatch(name, revision, properties string) {
	s.t.Helper()
	patch := fmt.Sprintf(`[{"op":"add","path":"/spec/revision","value":%q},{"op":"add","path":"/spec/properties","value":%s}]`, revision, properties)
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}}
	testkit.Must(s.t, s.client.Patch(s.t.Context(), component, client.RawPatch(types.JSONPatchType, []byte(patch))))
}

func (s *spoke) get(name string) *corev1alpha1.Component {
	s.t.Helper()
	component := &corev1alpha1.Component{}
	if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: name}, component); err != nil {
		s.t.Fatalf("reading Component %s: %v", name, err)
	}
	return component
}

// awaitHealth waits until status.health has the given value for revision.
func (s *spoke) awaitHealth(name, revision string, healthy bool) *corev1alpha1.Component {
	s.t.Helper()
	var component *corev1alpha1.Component
	testkit.Until(s.t, waitTimeout, fmt.Sprintf("Component %s is healthy=%v at %s", name, healthy, revision), func() string {
		component = s.get(name)
		for _, entry := range component.Status.Health {
			if entry.Revision == revision && entry.IsHealthy == healthy {
				return ""
			}
		}
		return pretty(component.Status)
	})
	return component
}

// awaitReason waits until a condition of the Component's present generation has the reason.
func (s *spoke) awaitReason(name, typ, reason string) metav1.Condition {
	s.t.Helper()
	var found metav1.Condition
	testkit.Until(s.t, waitTimeout, fmt.Sprintf("Component %s has %s with reason %s", name, typ, reason), func() string {
		component := s.get(name)
		for _, cond := range component.Status.Conditions {
			if cond.Type == typ && cond.Reason == reason && cond.ObservedGeneration == component.Generation {
				found = cond
				return ""
			}
		}
		return pretty(component.Status)
	})
	return found
}

// awaitEvent waits for a Kubernetes event on the Component.
func (s *spoke) awaitEvent(name, reason string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "an event with reason "+reason, func() string {
		events := &corev1.EventList{}
		testkit.Must(s.t, s.client.List(s.t.Context(), events, client.InNamespace(s.ns)))
		for _, event := range events.Items {
			if event.InvolvedObject.Name == name && event.Reason == reason {
				return ""
			}
		}
		return fmt.Sprintf("%d others", len(events.Items))
	})
}

func (s *spoke) tracker(name string) *corev1alpha1.ResourceTracker {
	s.t.Helper()
	ledger := &corev1alpha1.ResourceTracker{}
	testkit.Must(s.t, s.client.Get(s.t.Context(), client.ObjectKey{Name: s.ns + "." + name}, ledger))
	return ledger
}

// object returns an object of any kind in the test's namespace, or nil.
func (s *spoke) object(apiVersion, kind, name string) *unstructured.Unstructured {
	s.t.Helper()
	found := &unstructured.Unstructured{}
	found.SetGroupVersionKind(schema.FromAPIVersionAndKind(apiVersion, kind))
	err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: name}, found)
	if apierrors.IsNotFound(err) {
		return nil
	}
	testkit.Must(s.t, err)
	return found
}

// list returns all objects of a kind in the test's namespace, sorted by name.
func (s *spoke) list(apiVersion, kind string) []unstructured.Unstructured {
	s.t.Helper()
	found := &unstructured.UnstructuredList{}
	found.SetGroupVersionKind(schema.FromAPIVersionAndKind(apiVersion, kind))
	testkit.Must(s.t, s.client.List(s.t.Context(), found, client.InNamespace(s.ns)))
	return found.Items
}

// patch applies a merge patch as a foreign field manager.
func (s *spoke) patch(apiVersion, kind, name, patch string) {
	s.t.Helper()
	target := &unstructured.Unstructured{}
	target.SetGroupVersionKind(schema.FromAPIVersionAndKind(apiVersion, kind))
	target.SetNamespace(s.ns)
	target.SetName(name)
	testkit.Must(s.t, s.client.Patch(s.t.Context(), target, client.RawPatch(types.MergePatchType, []byte(patch)), client.FieldOwner("somebody-else")))
}

func (s *spoke) configData(name string) map[string]string {
	s.t.Helper()
	config := &corev1.ConfigMap{}
	if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: name}, config); err != nil {
		testkit.Must(s.t, client.IgnoreNotFound(err))
		return nil
	}
	return config.Data
}

func pretty(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// webservice returns the definition of the quickstart example.
func webservice(t testing.TB) definition.Definition {
	t.Helper()
	def, err := definition.FromDirectory(os.DirFS("../../examples/quickstart/definitions/component"), "webservice")
	if err != nil {
		t.Fatal(err)
	}
	return def
}

func inline(name, source string) definition.Definition {
	return definition.Definition{Name: name, APIVersion: "v1", Files: map[string]string{"template.cue": source}}
}
