package rollouts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestOutcome(t *testing.T) {
	accepted := metav1.Condition{Type: condition.Accepted, Status: metav1.ConditionTrue}
	rolledOut := func(status metav1.ConditionStatus, reason string) []metav1.Condition {
		return []metav1.Condition{accepted, {Type: condition.RolledOut, Status: status, Reason: reason, Message: reason}}
	}
	unplaced := metav1.Condition{Type: condition.Placed, Status: metav1.ConditionFalse, Message: "the placement selects no cluster"}
	for name, row := range map[string]struct {
		generation  int64
		conditions  []metav1.Condition
		want        Outcome
		wantMessage string
	}{
		"not observed yet":  {2, rolledOut(metav1.ConditionTrue, condition.ReasonReady), "", "newest spec"},
		"refused":           {1, []metav1.Condition{{Type: condition.Accepted, Status: metav1.ConditionFalse, Message: "no such type"}}, Failed, "no such type"},
		"complete":          {1, rolledOut(metav1.ConditionTrue, condition.ReasonReady), Healthy, condition.ReasonReady},
		"progressing":       {1, rolledOut(metav1.ConditionFalse, condition.ReasonProgressing), "", condition.ReasonProgressing},
		"paused":            {1, rolledOut(metav1.ConditionFalse, condition.ReasonPaused), "", condition.ReasonPaused},
		"stopped":           {1, rolledOut(metav1.ConditionFalse, condition.ReasonTooManyFailures), Failed, condition.ReasonTooManyFailures},
		"failed in the end": {1, rolledOut(metav1.ConditionFalse, condition.ReasonProgressDeadlineExceeded), Failed, condition.ReasonProgressDeadlineExceeded},
		"nowhere":           {1, append(rolledOut(metav1.ConditionUnknown, condition.ReasonNoClusters), unplaced), Failed, "the placement selects no cluster"},
		"clusters offline":  {1, rolledOut(metav1.ConditionUnknown, condition.ReasonClustersOffline), Offline, condition.ReasonClustersOffline},
	} {
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: row.generation}}
		app.Status.ObservedGeneration, app.Status.Conditions = 1, row.conditions
		if got, message := outcomeOf(app); got != row.want || !strings.Contains(message, row.wantMessage) {
			t.Errorf("%s: got %q, %q", name, got, message)
		}
	}
}

// A Placement that was created with the Application has not decided yet.
func TestRolloutWaitsForPlacement(t *testing.T) {
	app := &corev1alpha1.Application{Spec: corev1alpha1.ApplicationSpec{Placement: corev1alpha1.ApplicationPlacement{PlacementRef: &corev1alpha1.PlacementReference{Name: "all"}}}}
	app.Status.Conditions = []metav1.Condition{
		{Type: condition.Accepted, Status: metav1.ConditionTrue}, {Type: condition.RolledOut, Status: metav1.ConditionUnknown, Reason: condition.ReasonNoClusters, Message: "nowhere"},
	}
	if got, message := outcomeOf(app); got != "" || message != "nowhere" {
		t.Errorf("got %q, %q", got, message)
	}
}

// The status still describes the previous rollout.
func TestDeletedApplicationFails(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 2, DeletionTimestamp: &metav1.Time{Time: time.Now()}}}
	app.Status = corev1alpha1.ApplicationStatus{ObservedGeneration: 2, AcceptedGeneration: 1, Conditions: []metav1.Condition{
		{Type: condition.Accepted, Status: metav1.ConditionTrue}, {Type: condition.RolledOut, Status: metav1.ConditionTrue},
	}}
	if got, message := outcomeOf(app); got != Failed || !strings.Contains(message, "being deleted") {
		t.Errorf("got %q, %q", got, message)
	}
}

// hub returns a fake hub with an Application at its third revision.
func hub(t *testing.T) (client.WithWatch, client.ObjectKey) {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := corev1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	if err := appsv1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "shop", UID: "u"}}
	app.Status.Rollout = &corev1alpha1.ApplicationRollout{Revision: 3}
	objects := []client.Object{app}
	for n := 1; n <= 3; n++ {
		app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: "web", Properties: &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"size":%d}`, n)}}}
		raw, err := json.Marshal(corev1alpha1.ApplicationRevision{Components: app.Spec.Components})
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("shop-", n), Labels: map[string]string{
			application.ApplicationUIDLabel: "u", application.RevisionLabel: fmt.Sprint(n),
		}}, Revision: int64(n), Data: runtime.RawExtension{Raw: raw}})
	}
	byName := func(object client.Object) []string { return []string{object.GetName()} }
	hubClient := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithIndex(&corev1alpha1.Application{}, "metadata.name", byName).Build()
	return hubClient, client.ObjectKeyFromObject(app)
}

func TestUndo(t *testing.T) {
	for name, row := range map[string]struct {
		to, want    int64
		paused      bool
		wantMessage string
	}{
		"previous":         {0, 2, false, ""},
		"explicit":         {1, 1, false, ""},
		"unknown revision": {9, 0, false, "there are 1, 2, 3"},
		"while paused":     {0, 0, true, "resume"},
	} {
		hubClient, key := hub(t)
		if err := Pause(t.Context(), hubClient, key, row.paused); err != nil {
			t.Fatal(err)
		}
		got, err := Undo(t.Context(), hubClient, key, row.to)
		if got != row.want || (err == nil) != (row.wantMessage == "") || err != nil && !strings.Contains(err.Error(), row.wantMessage) {
			t.Errorf("%s: got %d, %v", name, got, err)
		}
		app := &corev1alpha1.Application{}
		if err := hubClient.Get(t.Context(), key, app); err != nil {
			t.Fatal(err)
		}
		if err == nil && (string(app.Spec.Components[0].Properties.Raw) != fmt.Sprintf(`{"size":%d}`, row.want) || *app.Spec.DefinitionRevision != row.want) {
			t.Errorf("%s: got spec %+v", name, app.Spec)
		}
	}
}

// Undo does not restore the account, and so rejects a revision with a different one.
func TestUndoWithAnotherAccount(t *testing.T) {
	for name, row := range map[string]struct {
		current, former, wantMessage string
	}{
		"the same":          {"builder", "builder", ""},
		"another":           {"other", "builder", "set spec.serviceAccountName to builder first, then roll back with --to-revision 2"},
		"none before":       {"other", "", "remove spec.serviceAccountName"},
		"none now":          {"", "builder", "set spec.serviceAccountName to builder"},
		"the hub's default": {"", "", ""},
	} {
		hubClient, key := hub(t)
		app := &corev1alpha1.Application{}
		if err := hubClient.Get(t.Context(), key, app); err != nil {
			t.Fatal(err)
		}
		app.Spec.ServiceAccountName = row.current
		objects := []client.Object{app}
		for number, account := range map[int]string{2: row.former, 3: row.current} {
			raw, err := json.Marshal(corev1alpha1.ApplicationRevision{Components: app.Spec.Components, ServiceAccountName: account})
			if err != nil {
				t.Fatal(err)
			}
			revision := &appsv1.ControllerRevision{}
			if err := hubClient.Get(t.Context(), client.ObjectKey{Namespace: key.Namespace, Name: fmt.Sprint("shop-", number)}, revision); err != nil {
				t.Fatal(err)
			}
			revision.Data.Raw = raw
			objects = append(objects, revision)
		}
		for _, object := range objects {
			if err := hubClient.Update(t.Context(), object); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := Undo(t.Context(), hubClient, key, 0); (err == nil) != (row.wantMessage == "") || err != nil && !strings.Contains(err.Error(), row.wantMessage) {
			t.Errorf("%s: got %v, want %q", name, err, row.wantMessage)
		}
		if all, err := Revisions(t.Context(), hubClient, key); err != nil || strings.Contains(all[2].Changed, "account") != (row.former != row.current) {
			t.Errorf("%s: revision 3 has changed %q, %v", name, all[2].Changed, err)
		}
	}
}

func TestHistory(t *testing.T) {
	hubClient, key := hub(t)
	var out bytes.Buffer
	if err := History(t.Context(), &out, hubClient, key, 0); err != nil || strings.Count(out.String(), "web") != 3 || !strings.HasPrefix(out.String(), "REVISION") {
		t.Errorf("got %v\n%s", err, out.String())
	}
	out.Reset()
	if err := History(t.Context(), &out, hubClient, key, 2); err != nil || !strings.Contains(out.String(), "size: 2") {
		t.Errorf("got %v\n%s", err, out.String())
	}
}

// A spec without a revision is undone to the latest revision.
func TestUndoSpecWithoutRevision(t *testing.T) {
	for name, row := range map[string]struct {
		edit func(*corev1alpha1.Application)
		want int64
	}{
		"refused":      {func(app *corev1alpha1.Application) { app.Status.ObservedGeneration = 2 }, 3},
		"not seen yet": {func(app *corev1alpha1.Application) { app.Spec.Components[0].Type = "wrong" }, 3},
		"refreshed":    {func(app *corev1alpha1.Application) { app.Spec.RefreshTime = &metav1.Time{Time: time.Unix(1, 0)} }, 3},
		"resumed":      {func(*corev1alpha1.Application) {}, 2},
	} {
		hubClient, key := hub(t)
		app := &corev1alpha1.Application{}
		if err := hubClient.Get(t.Context(), key, app); err != nil {
			t.Fatal(err)
		}
		app.Generation, app.Status.ObservedGeneration, app.Status.AcceptedGeneration = 2, 1, 1
		row.edit(app)
		if err := hubClient.Update(t.Context(), app); err != nil {
			t.Fatal(err)
		}
		if got, err := Undo(t.Context(), hubClient, key, 0); err != nil || got != row.want {
			t.Errorf("%s: it rolls back to revision %d, %v, want %d", name, got, err, row.want)
		}
	}
}

func TestAwaitSanitizesMessages(t *testing.T) {
	hubClient, key := hub(t)
	app := &corev1alpha1.Application{}
	if err := hubClient.Get(t.Context(), key, app); err != nil {
		t.Fatal(err)
	}
	app.Status.Conditions = []metav1.Condition{{Type: condition.Accepted, Status: metav1.ConditionFalse, Message: "\x1b[2Jno\nway"}}
	if err := hubClient.Update(t.Context(), app); err != nil {
		t.Fatal(err)
	}
	reported := ""
	if outcome, err := Await(t.Context(), hubClient, key, func(message string) { reported += message }); err != nil || outcome != Failed || reported != "the spec is refused: \uFFFD[2Jno way" {
		t.Errorf("got outcome %q, %v, message %q", outcome, err, reported)
	}
}

func TestFollowSkipsStaleGeneration(t *testing.T) {
	hubClient, key := hub(t)
	app := &corev1alpha1.Application{}
	if err := hubClient.Get(t.Context(), key, app); err != nil {
		t.Fatal(err)
	}
	app.Generation = 2
	if err := hubClient.Update(t.Context(), app); err != nil {
		t.Fatal(err)
	}
	lagging := interceptor.NewClient(hubClient, interceptor.Funcs{
		List: func(ctx context.Context, inner client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			err := inner.List(ctx, list, options...)
			if apps, ok := list.(*corev1alpha1.ApplicationList); ok && len(apps.Items) == 1 {
				apps.Items[0].Generation = 1
			}
			return err
		},
		Watch: func(ctx context.Context, inner client.WithWatch, list client.ObjectList, options ...client.ListOption) (watch.Interface, error) {
			events, err := inner.Watch(ctx, list, options...)
			return events, errors.Join(err, Pause(ctx, inner, key, true)) // triggers an event with the new generation
		},
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var seen []int64
	err := Follow(ctx, lagging, key, func(_ watch.EventType, app *corev1alpha1.Application) (bool, error) {
		seen = append(seen, app.Generation)
		return true, nil
	})
	if err != nil || len(seen) != 1 || seen[0] != 2 {
		t.Errorf("got generations %v, %v", seen, err)
	}
}

func TestCausesAreDeduplicated(t *testing.T) {
	app := &corev1alpha1.Application{Status: corev1alpha1.ApplicationStatus{UnhealthyComponents: []corev1alpha1.ComponentReading{
		{Component: "web", Cluster: "a"}, {Component: "web", Cluster: "b", Cause: "no image"}, {Component: "web", Cluster: "c", Cause: "no image"},
	}}}
	if got := causesOf(app); len(got) != 1 || got[0] != "web on b: no image" {
		t.Errorf("got %q", got)
	}
	app.Generation++
	if got := causesOf(app); got != nil {
		t.Errorf("got %q after an edit", got)
	}
}
