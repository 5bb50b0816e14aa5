package space

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// hubWith returns a fake hub client with the given objects.
func hubWith(t *testing.T, objects ...client.Object) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{appsv1.AddToScheme, changev1alpha1.AddToScheme, corev1alpha1.AddToScheme, packagev1alpha1.AddToScheme, valdv1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build()
}

// An object that is missing from a stale cache must not be orphaned.
func TestFinalizerWaitsForLiveObjects(t *testing.T) {
	now := metav1.Now()
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop", UID: "u1", DeletionTimestamp: &now, Finalizers: []string{changev1alpha1.SpaceFinalizer}}}
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop", Labels: map[string]string{changev1alpha1.SpaceUIDLabel: "u1"}}}
	cached := hubWith(t, space)
	for _, tc := range []struct {
		live       client.Reader
		wantExists bool
	}{{hubWith(t, app), true}, {hubWith(t), false}} {
		r := &Reconciler{hubClient: cached, hubReader: tc.live, now: time.Now, writer: owner.NewWriter[*changev1alpha1.Space](cached, "Space", changev1alpha1.SpaceFinalizer, time.Now)}
		if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(space)}); err != nil {
			t.Fatal(err)
		}
		if err := cached.Get(t.Context(), client.ObjectKeyFromObject(space), &changev1alpha1.Space{}); client.IgnoreNotFound(err) != nil || (err == nil) != tc.wantExists {
			t.Errorf("got %v, want exists: %t", err, tc.wantExists)
		}
	}
}

// While the newest revision is blocked, the current release continues unless it is blocked too.
func TestChooseFallsBackToCurrentRelease(t *testing.T) {
	aborted := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "broken"}}
	aborted.Status.Phase = changev1alpha1.PhaseAborted
	r := &Reconciler{hubClient: hubWith(t, aborted), now: time.Now}
	for _, tc := range []struct{ first, second, want string }{{"", "", "second"}, {"", "broken", "first"}, {"broken", "", "second"}, {"broken", "broken", ""}} {
		published := make([]packagev1alpha1.PackageRevision, 2)
		published[0].UID, published[1].UID = "1", "2"
		published[0].Name, published[0].Labels = "first", map[string]string{changev1alpha1.OrderLabel: tc.first}
		published[1].Name, published[1].Labels = "second", map[string]string{changev1alpha1.OrderLabel: tc.second}
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop"}}
		space.Status.Release = &changev1alpha1.Release{PackageRevision: "first", UID: "1"}
		got, blocker, err := r.choose(t.Context(), space, published, new(time.Duration))
		if err != nil || (got == nil) != (tc.want == "") || got != nil && got.Name != tc.want || (blocker != "") != (tc.second != "") {
			t.Errorf("%+v: got %v, %q, %v", tc, got, blocker, err)
		}
	}
}

// A revision found in git blocks older revisions until the hub has read it, unless it can never be read.
func TestChooseWaitsForUnreadRevision(t *testing.T) {
	for reason, want := range map[string]string{"": "", condition.ReasonWaiting: "", condition.ReasonTaskFailed: "blueprints.web.v2"} {
		var revisions []client.Object
		for _, name := range []string{"v3", "v2", "v1"} {
			revision := &packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web." + name, UID: types.UID(name)}}
			revision.Spec = packagev1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: "web", WorkspaceName: name, Lifecycle: packagev1alpha1.Published}
			if name != "v3" {
				now := metav1.Now()
				revision.Status.PublishTimestamp, revision.Status.Resources, revision.Status.Revision = &now, revision.Name, int64(name[1]-'0')
			} else if reason != "" {
				revision.Status.Conditions = []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: reason}}
			}
			revisions = append(revisions, revision)
		}
		hub := interceptor.NewClient(hubWith(t, revisions...).(client.WithWatch), interceptor.Funcs{
			List: func(ctx context.Context, hub client.WithWatch, list client.ObjectList, _ ...client.ListOption) error {
				return hub.List(ctx, list)
			}, // there is no index
		})
		published, err := packages.Published(t.Context(), hub, "team", "blueprints", "web")
		if err != nil {
			t.Fatal(err)
		}
		got, blocker, err := (&Reconciler{hubClient: hub, now: time.Now}).choose(t.Context(), &changev1alpha1.Space{}, published, new(time.Duration))
		if err != nil || (got == nil) != (want == "") || got != nil && got.Name != want || (blocker == "") != (want != "") {
			t.Errorf("v3 is %q: got %v, %q, %v", reason, got, blocker, err)
		}
	}
}

// A new revision can reuse the number and name of a deleted one.
func TestRecreatedRevisionIsReleased(t *testing.T) {
	revision := &packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Name: "shop.shop.main", UID: "first"}}
	revision.Status.Revision, revision.Status.Resources = 1, "shop.shop.v1"
	space := &changev1alpha1.Space{}
	recordRelease(space, revision, nil, metav1.Now())
	setReleaseStatus(space, []released{readApplication(&corev1alpha1.Application{})}, nil, revision, "", "")
	if isDue(space, revision, nil) {
		t.Error("the released revision is due again")
	}
	other := revision.DeepCopy()
	other.UID = "second"
	if !isDue(space, other, nil) {
		t.Error("another revision is not due")
	}
	setReleaseStatus(space, nil, nil, other, condition.ReasonPaused, "the window is closed")
	if ready := meta.FindStatusCondition(space.Status.Conditions, condition.Ready); ready.Message != "revision 1 is not released, and the former revision 1 stays: the window is closed" {
		t.Errorf("message = %s", ready.Message)
	}
}

// A release that was blocked before it became healthy must not reach a joining cluster, even if all other clusters have
// it. A paused Application delivers its last healthy revision instead.
func TestPauseProtectsJoiningClusters(t *testing.T) {
	for succeeded, want := range map[metav1.ConditionStatus]bool{metav1.ConditionFalse: true, metav1.ConditionTrue: false} {
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop"}}
		app.Status.Rollout = &corev1alpha1.ApplicationRollout{Updated: 2, Failed: 2}
		app.Status.Counts = corev1alpha1.ApplicationCounts{Clusters: 2, Desired: 2, Unhealthy: 2}
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop"}}
		space.Status.Release = &changev1alpha1.Release{}
		space.Status.Conditions = []metav1.Condition{{Type: condition.Succeeded, Status: succeeded}}
		r := &Reconciler{hubClient: hubWith(t, app)}
		if err := r.pause(t.Context(), space, []released{readApplication(app)}); err != nil {
			t.Fatal(err)
		}
		if err := r.hubClient.Get(t.Context(), client.ObjectKeyFromObject(app), app); err != nil || app.Spec.Paused != want || space.Status.Release.Paused != want {
			t.Errorf("Succeeded=%s: paused = %t, %v", succeeded, app.Spec.Paused, err)
		}
	}
}

// A ValdOperatorRelease is paused by an annotation, and annotations normally survive a release.
func TestValdPausedUntilNextRelease(t *testing.T) {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "search"}}
	space.Status.Release = &changev1alpha1.Release{}
	vald := &valdv1.ValdOperatorRelease{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "search", Annotations: map[string]string{"of": "others", changev1alpha1.SpaceAnnotation: "team/search"}}}
	hub := hubWith(t, vald)
	r := &Reconciler{hubClient: hub, hubReader: hub}
	if err := r.pause(t.Context(), space, []released{readVald(vald)}); err != nil {
		t.Fatal(err)
	}
	if err := hub.Get(t.Context(), client.ObjectKeyFromObject(vald), vald); err != nil || vald.Annotations[valdv1.PausedAnnotation] != "true" {
		t.Errorf("its annotations are %v, %v", vald.Annotations, err)
	}
	space.Status.Objects = make([]changev1alpha1.ReleasedObject, 1)
	if !hasDrifted(space, []released{readVald(vald)}) {
		t.Error("an unrecorded pause is not detected as drift")
	}
	next := &unstructured.Unstructured{}
	next.SetGroupVersionKind(valdv1.GroupVersion.WithKind("ValdOperatorRelease"))
	next.SetNamespace("team")
	next.SetName("search")
	if err := r.claim(t.Context(), space, next); err != nil || next.GetAnnotations()[valdv1.PausedAnnotation] != "" || next.GetAnnotations()["of"] != "others" {
		t.Errorf("it is released with %v, %v", next.GetAnnotations(), err)
	}
	next.SetAnnotations(map[string]string{valdv1.PausedAnnotation: "true"}) // by the package itself
	if err := r.claim(t.Context(), space, next); err != nil || next.GetAnnotations()[valdv1.PausedAnnotation] != "true" {
		t.Errorf("paused by its package, it is released with %v, %v", next.GetAnnotations(), err)
	}
	recordRelease(space, &packagev1alpha1.PackageRevision{}, []*unstructured.Unstructured{next}, metav1.Now())
	if hasDrifted(space, []released{readVald(vald)}) {
		t.Error("a pause set by the package counts as drift")
	}
}

// A quota can admit each dry run and still reject a later write.
func TestPartialReleaseError(t *testing.T) {
	full := interceptor.NewClient(hubWith(t).(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, hub client.WithWatch, object client.Object, options ...client.CreateOption) error {
			if opts := (&client.CreateOptions{}).ApplyOptions(options); opts.DryRun == nil && object.GetName() == "second" {
				return apierrors.NewForbidden(schema.GroupResource{Resource: "applications"}, "second", errors.New("exceeded quota"))
			}
			return hub.Create(ctx, object, options...)
		},
	})
	objects := make([]*unstructured.Unstructured, 2)
	for i, name := range []string{"first", "second"} {
		objects[i] = &unstructured.Unstructured{}
		objects[i].SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Application"))
		objects[i].SetNamespace("team")
		objects[i].SetName(name)
	}
	err := (&Reconciler{hubClient: full}).writeAll(t.Context(), &changev1alpha1.Space{}, objects, nil)
	if !errors.As(err, new(*refusal)) || !strings.Contains(err.Error(), "1 of its 2 objects were written before this error: writing Application team/second") {
		t.Errorf("got %v", err)
	}
}

func TestAggregateClusterCounts(t *testing.T) {
	app := func(name string, clusters, healthy int32, accepted int64) released {
		object := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Name: name, Generation: 2}}
		object.Status = corev1alpha1.ApplicationStatus{
			ObservedGeneration: 2, AcceptedGeneration: accepted, Rollout: &corev1alpha1.ApplicationRollout{Updated: healthy, Healthy: healthy},
			Counts:     corev1alpha1.ApplicationCounts{Clusters: clusters, Desired: clusters, Healthy: healthy},
			Conditions: []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionTrue}},
		}
		return readApplication(object)
	}
	for name, tc := range map[string]struct {
		objects []released
		healthy int32
		synced  bool
	}{
		"all":              {[]released{app("a", 3, 3, 2), app("b", 3, 3, 2)}, 3, true},
		"cluster subset":   {[]released{app("a", 1, 1, 2), app("b", 3, 3, 2)}, 3, true},
		"unhealthy subset": {[]released{app("b", 3, 3, 2), app("a", 2, 1, 2)}, 2, false},
		"refused":          {[]released{app("a", 3, 3, 1), app("b", 3, 3, 2)}, 0, false},
		"never reconciled": {[]released{app("a", 0, 0, 0), app("b", 3, 3, 2)}, 0, false},
	} {
		clusters, synced, _ := aggregate(tc.objects)
		if clusters.Desired != 3 || clusters.Healthy != tc.healthy || synced != tc.synced {
			t.Errorf("%s: got %+v, synced: %t", name, clusters, synced)
		}
	}
}
