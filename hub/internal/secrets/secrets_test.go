package secrets

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

var db = types.NamespacedName{Namespace: "shop", Name: "db"}

func TestDecide(t *testing.T) {
	here, elsewhere := lister{selects: sets.New("dev")}, lister{selects: sets.New("prod")}
	for name, c := range map[string]struct {
		listers   map[string]lister
		users     []user
		unsettled []string
		// receivers and accounts are separated by commas.
		receivers, accounts string
		withdraw            bool
	}{
		"SharedByAllAccounts":      {listers: map[string]lister{"a": here, "b": here}, users: []user{{"b", "deployer", false, nil}, {"a", "", false, nil}, {"a", "", false, nil}}, receivers: "a,b", accounts: ",deployer"},
		"NotSentBeforeTheRollout":  {listers: map[string]lister{"a": here}},
		"NotSentIfNoLongerListed":  {users: []user{{"a", "", false, nil}}},
		"NotSentIfNotSelected":     {listers: map[string]lister{"a": elsewhere}, users: []user{{"a", "", false, nil}}},
		"NotSentForAnotherLister":  {listers: map[string]lister{"a": here}, users: []user{{"b", "", false, nil}}},
		"KeptForADeleteWorkflow":   {listers: map[string]lister{"a": here}, users: []user{{"a", "", true, nil}}},
		"KeptUntilHealthyWithout":  {unsettled: []string{"a"}},
		"LeavesWithTheLastUser":    {withdraw: true},
		"LeavesADeselectedCluster": {listers: map[string]lister{"a": elsewhere}, withdraw: true},
		"LeavesWithADeletedLister": {listers: map[string]lister{"a": {selects: here.selects, leaving: true}}, withdraw: true},
	} {
		plans := decide(state{
			listers: c.listers, users: map[string][]user{"dev": c.users}, unsettled: map[string][]string{"dev": c.unsettled},
			carriers: map[string]*workv1.ManifestWork{"dev": {}},
		})
		if got := plans[0]; strings.Join(got.receivers, ",") != c.receivers || strings.Join(got.accounts, ",") != c.accounts || got.withdraw != c.withdraw {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestMayRollBack(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*corev1alpha1.Application)
		want   bool
	}{
		"Stable":      {func(*corev1alpha1.Application) {}, false},
		"JustEdited":  {func(app *corev1alpha1.Application) { app.Generation++ }, true},
		"RollingOut":  {func(app *corev1alpha1.Application) { app.Status.Rollout.Revision++ }, true},
		"RolledBack":  {func(app *corev1alpha1.Application) { app.Status.Rollback = &corev1alpha1.ApplicationRollback{} }, true},
		"OtherPolicy": {func(app *corev1alpha1.Application) { app.Spec.OnFailure, app.Status.Rollout.Revision = "", 2 }, false},
	} {
		app := &corev1alpha1.Application{}
		app.Spec.OnFailure, app.Status.Rollout = corev1alpha1.FailureRollback, &corev1alpha1.ApplicationRollout{Revision: 1, StableRevision: 1}
		c.change(app)
		if mayRollBack(app) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}

// packed returns a Secret, and a plan whose carrier has it.
func packed(t *testing.T, ring *sign.Ring, value []byte) (*corev1.Secret, plan) {
	t.Helper()
	key, err := encryption.NewKey([]byte("seed"))
	testkit.Must(t, err)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: db.Namespace, Name: db.Name, UID: "1", ResourceVersion: "2"}, Data: map[string][]byte{"k": value}}
	p := plan{cluster: "dev", receivers: []string{"a"}, applications: []string{"a"}, accounts: []string{""}, recipient: key.Public(), carrier: &workv1.ManifestWork{}}
	delivery, err := newDelivery(secret, p)
	testkit.Must(t, err)
	testkit.Must(t, delivery.Content.CheckSize())
	work, err := dispatch.Pack(delivery, dispatch.Terms{Ring: ring}, 1)
	testkit.Must(t, err)
	testkit.Must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(work.Object, p.carrier))
	return secret, p
}

func TestIsCurrent(t *testing.T) {
	ring := sign.NewRing()
	secret, p := packed(t, ring, []byte("hunter2"))
	if !isCurrent(secret, p, ring.SigningEpoch()) || isCurrent(secret, p, ring.NextEpoch().SigningEpoch()) {
		t.Error("it must be current in its own signing epoch, and in no other")
	}
	for name, change := range map[string]func(*corev1.Secret, *plan){
		"Rotated":        func(s *corev1.Secret, _ *plan) { s.ResourceVersion = "3" },
		"Recreated":      func(s *corev1.Secret, _ *plan) { s.UID = "4" },
		"NewAgentKey":    func(_ *corev1.Secret, p *plan) { p.recipient = "other" },
		"NewAccount":     func(_ *corev1.Secret, p *plan) { p.accounts = []string{"deployer"} },
		"NewApplication": func(_ *corev1.Secret, p *plan) { p.applications = []string{"a", "b"} },
		"Restart":        func(_ *corev1.Secret, p *plan) { p.restart = true },
	} {
		changedSecret, changedPlan := *secret, p
		change(&changedSecret, &changedPlan)
		if isCurrent(&changedSecret, changedPlan, ring.SigningEpoch()) {
			t.Errorf("%s: it is not written again", name)
		}
	}
	if _, other := packed(t, ring, []byte("another")); other.carrier.Annotations[dispatch.ContentHashAnnotation] != p.carrier.Annotations[dispatch.ContentHashAnnotation] {
		t.Error("the hash depends on the value, which could be guessed from it")
	}
}

func TestLargestSecretFitsInWork(t *testing.T) {
	value := make([]byte, encryption.MaxBytes-100)
	_, _ = rand.NewChaCha8([32]byte{}).Read(value)
	secret, p := packed(t, sign.NewRing(), value)
	if size := p.carrier.Spec.Workload.Manifests[0].Size(); check(secret) != "" || size > dispatch.MaxManifestBytes {
		t.Errorf("it needs %d bytes: %s", size, check(secret))
	}
	secret.Data["more"] = make([]byte, 100)
	if !strings.Contains(check(secret), "the limit is") || check(&corev1.Secret{Type: corev1.SecretTypeServiceAccountToken}) == "" {
		t.Error("a larger Secret and a ServiceAccount's token must be refused")
	}
}

func TestResignRequiresTrustedSignature(t *testing.T) {
	ring := sign.NewRing()
	_, p := packed(t, ring, []byte("hunter2"))
	manifest := &unstructured.Unstructured{}
	testkit.Must(t, manifest.UnmarshalJSON(bytes.Replace(p.carrier.Spec.Workload.Manifests[0].Raw, []byte(`[""]`), []byte(`["shown"]`), 1)))
	rotated := ring.Prepare(sign.NewPrivateKey()).Promote()
	if content, err := verifiedContent(manifest, db, rotated); err != nil || !content.Is(p.carrier.Annotations[dispatch.ContentHashAnnotation]) {
		t.Errorf("the signed content is not recovered: %v", err)
	}
	if _, err := verifiedContent(manifest, db, rotated.Retire()); err == nil {
		t.Error("the signature of a retired key is accepted")
	}
	if _, err := verifiedContent(manifest, types.NamespacedName{Namespace: db.Namespace, Name: "other"}, ring); err == nil {
		t.Error("the signature for another Secret is accepted")
	}
}

func TestSecretUseFollowsCurrentRevision(t *testing.T) {
	component := &unstructured.Unstructured{Object: map[string]any{
		"kind": "Component", "metadata": map[string]any{"name": "a"}, "spec": map[string]any{"secrets": []any{"db", "registry"}, "serviceAccountName": "deployer"},
	}}
	content, err := dispatch.NewSignedContent(component, resource)
	testkit.Must(t, err)
	work, err := dispatch.Pack(dispatch.Delivery{Content: content}, dispatch.Terms{}, 1)
	testkit.Must(t, err)
	if use, _ := dispatch.SecretUseOf(work); !reflect.DeepEqual(use, dispatch.SecretUse{ServiceAccountName: "deployer", Names: []string{"db", "registry"}}) {
		t.Errorf("got %+v", use)
	}
	testkit.Must(t, unstructured.SetNestedField(work.Object, "next", "metadata", "annotations", dispatch.RevisionAnnotation))
	if use, ever := dispatch.SecretUseOf(work); !ever || use.Names != nil {
		t.Errorf("a later revision without Secrets: got %+v, %t", use, ever)
	}
}

func TestMissingKeyClaimIsReported(t *testing.T) {
	plans := []plan{{cluster: "dev", receivers: []string{"a", "b"}}, {cluster: "prod", receivers: []string{"a"}}}
	noKey, err := (&reconciler{}).deliver(t.Context(), &corev1.Secret{}, plans[1])
	testkit.Must(t, err)
	reports := &Reports{}
	reports.publish(db, summarize(map[string]lister{"a": {}, "b": {}, "c": {}}, finding{}, plans, []finding{{condition.ReasonWaitingForSecret, "soon"}, noKey}))
	for name, want := range map[string]struct{ synced, ready, message string }{
		"a": {condition.ReasonEncryptionKeyMissing, condition.ReasonEncryptionKeyMissing, "cluster prod, which reports no valid ClusterClaim " + encryption.ClaimName},
		"b": {condition.ReasonWaitingForSecret, condition.ReasonReady, "soon"},
		"c": {condition.ReasonSecretsWritten, condition.ReasonReady, "current"},
	} {
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: db.Namespace, Name: name}}
		app.Spec.Secrets = []corev1alpha1.SecretReference{{Name: db.Name}}
		for _, reporter := range []*Reports{reports, {}} { // the second has just started
			next := app.Status.DeepCopy()
			meta.SetStatusCondition(&next.Conditions, metav1.Condition{Type: condition.Ready, Status: metav1.ConditionTrue, Reason: condition.ReasonReady})
			reporter.Report(app, next)
			synced, ready := meta.FindStatusCondition(next.Conditions, condition.SecretsSynced), meta.FindStatusCondition(next.Conditions, condition.Ready)
			if synced.Reason != want.synced || ready.Reason != want.ready || !strings.Contains(synced.Message, want.message) {
				t.Errorf("%s has %+v", name, next.Conditions)
			}
			if app.Status.Conditions != nil && !reflect.DeepEqual(app.Status, *next) {
				t.Errorf("%s: the same finding changes the status to %+v", name, next.Conditions)
			}
			app.Status = *next
		}
	}
}

func TestAccountVerification(t *testing.T) {
	ring, scheme := sign.NewRing(), runtime.NewScheme()
	testkit.Must(t, workv1.Install(scheme))
	secret, _ := packed(t, ring, nil)
	for name, c := range map[string]struct {
		named, signed, annotated, lists, cluster string
		signer                                   *sign.Ring
		want                                     string
	}{
		"Agent":           {"", "", "", "db", "dev", ring, ""},
		"HubDefault":      {"", "deployer", "deployer", "db", "dev", ring, "deployer"},
		"EarlierRevision": {"next", "deployer", "deployer", "db", "dev", ring, "deployer"},
		"NeverTheAgent":   {"deployer", "", "", "db", "dev", ring, "deployer"},
		"EditedToAgent":   {"", "deployer", "", "db", "dev", ring, "refused"},
		"EditedToAnother": {"deployer", "deployer", "admin", "db", "dev", ring, "refused"},
		"OtherSecret":     {"", "", "", "registry", "dev", ring, "refused"},
		"OtherCluster":    {"", "", "", "db", "prod", ring, "refused"},
		"OtherKey":        {"", "", "", "db", "dev", sign.NewRing(), "refused"},
		"Unsigned":        {"", "", "", "db", "dev", nil, "refused"},
	} {
		content, err := dispatch.NewSignedContent(&unstructured.Unstructured{Object: map[string]any{
			"kind": "Component", "metadata": map[string]any{"namespace": db.Namespace, "name": "a"},
			"spec": map[string]any{"secrets": []any{c.lists}, "serviceAccountName": c.signed},
		}}, resource)
		testkit.Must(t, err)
		written, err := dispatch.Pack(dispatch.Delivery{Cluster: c.cluster, Content: content}, dispatch.Terms{Ring: c.signer}, 1)
		testkit.Must(t, err)
		work := &workv1.ManifestWork{}
		testkit.Must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(written.Object, work))
		work.Namespace, work.ResourceVersion = "dev", "1"
		r := &reconciler{hubReader: fake.NewClientBuilder().WithScheme(scheme).WithObjects(work).Build(), ring: func() *sign.Ring { return ring }}
		p := decide(state{
			listers: map[string]lister{"a": {selects: sets.New("dev"), account: c.named}}, users: map[string][]user{"dev": {{"a", c.annotated, false, work}}},
		})[0]
		if c.want == "refused" {
			p.recipient = "a key"
			if _, err := r.deliver(t.Context(), secret, p); err == nil || !strings.Contains(err.Error(), "not as the hub wrote it") {
				t.Errorf("%s: got %v", name, err)
			}
		} else if verified, err := r.verifyAccounts(t.Context(), db, p); !verified || !reflect.DeepEqual(p.accounts, []string{c.want}) {
			t.Errorf("%s: got %q, %v", name, p.accounts, err)
		}
	}
}
