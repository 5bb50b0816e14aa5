package application

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestWithAccount(t *testing.T) {
	namespace := func(name string, labels map[string]string) *corev1.Namespace {
		return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}}
	}
	hubClient := fake.NewClientBuilder().WithObjects(
		namespace("team", nil),
		namespace("platform", map[string]string{corev1alpha1.AgentRightsLabel: "true"}),
		namespace("unsure", map[string]string{corev1alpha1.AgentRightsLabel: "yes"}),
	).Build()
	for name, tc := range map[string]struct{ hubDefault, namespace, specAccount, want string }{
		"the agent's permissions":                {"", "team", "", ""},
		"the default of the hub":                 {"deployer", "team", "", "deployer"},
		"its own account":                        {"deployer", "team", "robot", "robot"},
		"an exempt namespace":                    {"deployer", "platform", "", ""},
		"exempt namespace with explicit account": {"deployer", "platform", "robot", "robot"},
		"invalid label value":                    {"deployer", "unsure", "", "deployer"},
	} {
		t.Run(name, func(t *testing.T) {
			r := &Reconciler{hubClient: hubClient, defaultAccount: tc.hubDefault}
			app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: tc.namespace, Name: "shop"}}
			app.Spec.ServiceAccountName = tc.specAccount
			effective, err := r.withAccount(t.Context(), app)
			if err != nil {
				t.Fatal(err)
			}
			if got := effective.Spec.ServiceAccountName; got != tc.want {
				t.Errorf("account = %q, want %q", got, tc.want)
			}
			if app.Spec.ServiceAccountName != tc.specAccount {
				t.Error("the Application of the cache was changed")
			}
		})
	}
}

// grantAgentPermissions sets the hub's default account to deployer, and grants or revokes the namespace's exemption.
func (s *shop) grantAgentPermissions(granted bool) {
	s.t.Helper()
	s.defaultAccount = "deployer"
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Labels: map[string]string{corev1alpha1.AgentRightsLabel: fmt.Sprint(granted)}}}
	err := s.hubClient.Create(s.t.Context(), namespace.DeepCopy())
	if apierrors.IsAlreadyExists(err) {
		err = s.hubClient.Update(s.t.Context(), namespace)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// After a full reconcile fails to write to a cluster, an older cached result must not be reused.
func TestRevokedPermissionsAreNotRestored(t *testing.T) {
	s := newShop(t)
	s.grantAgentPermissions(true)
	request := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(s.rollOut())}
	s.grantAgentPermissions(false)
	s.dispatcher.Broken["c"] = true
	for _, want := range []string{"+a/store-front +b/store-front", ""} {
		if _, err := s.Reconcile(t.Context(), request); err == nil {
			t.Error("want an error for cluster c")
		}
		log := strings.Fields(s.dispatcher.Take())
		slices.Sort(log)
		if got := strings.Join(log, " "); got != want {
			t.Errorf("wrote %q, want %q", got, want)
		}
		s.engine.Notice(request.NamespacedName, rollout.Change{Cluster: "a"})
	}
	s.dispatcher.Broken["c"] = false
	if _, log := s.reconcile(); log != "+c/store-front" {
		t.Errorf("in the end, wrote %q", log)
	}
}

// However an Application holds back changes, its Components lose the agent's permissions when the hub revokes them.
func TestRevocationOverridesHolds(t *testing.T) {
	for name, edit := range map[string]func(*corev1alpha1.Application){
		"a rollout":        func(*corev1alpha1.Application) {},
		"paused":           func(app *corev1alpha1.Application) { app.Spec.Paused = true },
		"a change is held": func(app *corev1alpha1.Application) { app.Spec.Paused = true; setImage("b")(app) },
		"another account":  func(app *corev1alpha1.Application) { app.Spec.Paused, app.Spec.ServiceAccountName = true, "robot" },
		"an invalid spec":  func(app *corev1alpha1.Application) { app.Spec.Components[0].Type = "wbe" },
		"no cluster at all": func(app *corev1alpha1.Application) {
			app.Spec.Placement.Clusters = nil
			app.Spec.Placement.ClusterSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"env": "none"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.grantAgentPermissions(true)
			s.rollOut()
			s.edit(edit)
			if log := s.settle(); log != "" {
				t.Errorf("wrote %q", log)
			}
			s.start() // the hub has another default account
			s.grantAgentPermissions(false)
			if _, log := s.reconcile(); strings.Count(log, "+") != 3 {
				t.Errorf("revocation wrote %q, want all works", log)
			}
			if _, log := s.reconcile(); log != "" {
				t.Errorf("wrote %q once more", log)
			}
			s.grantAgentPermissions(true)
			s.dispatcher.SigningEpoch = "new"
			if log := s.settle(); strings.Count(log, "+") != 3 {
				t.Errorf("re-signed %q, want all works", log)
			}
		})
	}
}

// A new default takes effect immediately, even for a paused Application.
func TestPausedApplicationUsesNewDefaultAccount(t *testing.T) {
	for _, pausedFirst := range []bool{false, true} {
		s := newShop(t)
		s.rollOut()
		pause := func() {
			s.edit(func(app *corev1alpha1.Application) { app.Spec.Paused = true })
			s.settle()
		}
		if pausedFirst {
			pause()
		}
		s.grantAgentPermissions(false)
		if log := s.settle(); strings.Count(log, "+") != 3 {
			t.Errorf("paused first %t: %q gets the first default account, want all works", pausedFirst, log)
		}
		if !pausedFirst {
			pause()
		}
		s.start()
		s.defaultAccount, s.dispatcher.SigningEpoch = "other", "new"
		if log := s.settle(); strings.Count(log, "+") != 3 {
			t.Errorf("paused first %t: %q gets the other default account, want all works", pausedFirst, log)
		}
		for cluster, works := range s.dispatcher.Works {
			for _, work := range works {
				if got := work.Annotations[defaultAccountAnnotation]; got != "other" {
					t.Errorf("paused first %t: cluster %s has account %q", pausedFirst, cluster, got)
				}
			}
		}
	}
}

// A cluster that joins during a rollout gets the stable revision with the current default account.
func TestJoiningClusterUsesNewDefaultAccount(t *testing.T) {
	s := newShop(t)
	s.grantAgentPermissions(false)
	s.rollOut()
	s.start()
	s.defaultAccount = "other"
	s.rollOut()
	joined := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "d"}}
	joined.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
	if err := s.hubClient.Create(t.Context(), joined); err != nil {
		t.Fatal(err)
	}
	s.edit(func(app *corev1alpha1.Application) {
		setImage("b")(app)
		app.Spec.Paused, app.Spec.Placement.Clusters = true, append(app.Spec.Placement.Clusters, "d")
	})
	log, work := s.settle(), s.dispatcher.Works["d"][dispatch.WorkName("Component", "shop", "store-front")]
	if log != "+d/store-front" || work.Annotations[defaultAccountAnnotation] != "other" {
		t.Errorf("wrote %q, and cluster d has %v", log, work.Annotations)
	}
}

// Clusters that wait for a revision that names an account keep that account, even if they got it by default.
func TestExplicitAccountSurvivesDefaultChange(t *testing.T) {
	s := newShop(t)
	s.grantAgentPermissions(false)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		setImage("b")(app)
		app.Spec.Paused, app.Spec.ServiceAccountName = true, "deployer"
	})
	s.settle()
	before := s.dispatcher.Works["a"][dispatch.WorkName("Component", "shop", "store-front")]
	s.start()
	s.defaultAccount, s.dispatcher.SigningEpoch = "other", "new"
	if log := s.settle(); strings.Count(log, "+") != 3 {
		t.Errorf("re-signed %q, want all works", log)
	}
	if after := s.dispatcher.Works["a"][before.Name]; after.Annotations[dispatch.ContentHashAnnotation] != before.Annotations[dispatch.ContentHashAnnotation] {
		t.Errorf("it has %v, and had %v", after.Annotations, before.Annotations)
	}
}

// A new default account does not create a revision, even across a restart.
func TestDefaultAccountChangeKeepsRolloutStopped(t *testing.T) {
	s := newShop(t)
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Placement.RolloutStrategy.Progressive.ProgressDeadline = "10m"
	})
	s.rollOut()
	s.dispatcher.Sick["a"] = true
	s.edit(setImage("b"))
	s.rollOut()
	s.now = s.now.Add(10 * time.Minute)
	s.start()
	s.grantAgentPermissions(false)
	for _, written := range []int{3, 0} {
		app, log := s.reconcile()
		if now := *app.Status.Rollout; now.Failed != 1 || now.Updated != 1 || strings.Count(log, "+") != written {
			t.Errorf("wrote %q, and the rollout is %+v", log, now)
		}
	}
}

// An unreachable cluster keeps its revision indefinitely, but loses revoked permissions like the others.
func TestUnreachableClusterLosesRevokedPermissions(t *testing.T) {
	for _, typ := range []clusterv1alpha1.RolloutType{clusterv1alpha1.Progressive, clusterv1alpha1.All} {
		s := newShop(t)
		s.grantAgentPermissions(true)
		s.edit(func(app *corev1alpha1.Application) {
			app.Spec.RevisionHistoryLimit, app.Spec.Placement.RolloutStrategy.Type = ptr.To[int32](0), typ
			back := app.Spec.Components[0]
			back.Name, back.DependsOn = "back", []corev1alpha1.Dependency{{Name: "front"}}
			app.Spec.Components = append(app.Spec.Components, back)
		})
		s.rollOut()
		lost := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "c"}}
		unavailable := client.RawPatch(types.MergePatchType, []byte(`{"status":{"conditions":null}}`))
		if err := s.hubClient.Patch(t.Context(), lost, unavailable); err != nil {
			t.Fatal(err)
		}
		s.dispatcher.Down["c"] = true
		for _, image := range []string{"b", "c", "d"} {
			s.edit(func(app *corev1alpha1.Application) {
				setImage(image)(app)
				app.Spec.Components[1].Properties = app.Spec.Components[0].Properties
			})
			s.rollOut()
		}
		s.grantAgentPermissions(false)
		if log := s.settle(); strings.Count(log, "+") != 6 || !strings.Contains(log, "+c/store-front") || !strings.Contains(log, "+c/store-back") {
			t.Errorf("%s: revocation wrote %q, want all works", typ, log)
		}
	}
}
