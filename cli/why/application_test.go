package why

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func application(ready metav1.Condition, feedback ...corev1alpha1.ComponentReading) *corev1alpha1.Application {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "store", Generation: 2}}
	ready.Type = condition.Ready
	app.Status = corev1alpha1.ApplicationStatus{
		ObservedGeneration: 2, AcceptedGeneration: 2, Conditions: []metav1.Condition{ready}, UnhealthyComponents: feedback,
		Counts: corev1alpha1.ApplicationCounts{Clusters: 4, Desired: 8, Healthy: 8 - int32(len(feedback))},
	}
	return app
}

// clusterWith returns a cluster whose Component store-front failed to render with message.
func clusterWith(t *testing.T, reason, message string) client.Reader {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := corev1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	front := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "store-front"}}
	front.Status.Conditions = []metav1.Condition{{Type: condition.Rendered, Status: metav1.ConditionFalse, Reason: reason, Message: message}}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(front).Build()
}

func TestExplainApplication(t *testing.T) {
	progressing := metav1.Condition{Status: metav1.ConditionFalse, Reason: condition.ReasonProgressing, Message: "3 of 8 healthy"}
	on := func(component, cluster, reason string) corev1alpha1.ComponentReading {
		return corev1alpha1.ComponentReading{Component: component, Cluster: cluster, State: "Unhealthy", Reason: reason, Message: "hub message"}
	}
	app := application(progressing,
		on("back", "a", condition.ReasonWaitingForDependency), on("front", "a", condition.ReasonProgressDeadlineExceeded), on("front", "b", condition.ReasonProgressing),
		on("front", "c", condition.ReasonProgressing), on("front", "d", dispatch.ReasonClusterUnavailable), on("late", "a", condition.ReasonApplyFailed))
	app.UID, app.Status.Rollout = "1", &corev1alpha1.ApplicationRollout{Offline: 1}
	reach := func(cluster string) (client.Reader, string, error) {
		switch cluster {
		case "a", "b":
			return clusterWith(t, "DefinitionInvalid", "line 3 is wrong"), cluster, nil
		case "c":
			return nil, "", errors.New("no route")
		}
		t.Errorf("queried cluster %s, which is known to be unreachable", cluster)
		return nil, "", errors.New("away")
	}
	answer, err := ExplainApplication(t.Context(), app, reach)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := answer.Print(&out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"Application shop/store is not healthy: 2/8 components healthy, 1 cluster offline.",
		"front on a and 1 more: Component shop/store-front ", "line 3 is wrong",
		"front on c: hub message. The cluster cannot be queried: no route.\nNext: name a context of the kubeconfig for it, --cluster-context c=CONTEXT",
		"front on d: hub message.",
		"late on a: hub message. The cluster does not have Component shop/store-late.\nNext: find out why it is not delivered: kubectl -n a describe manifestworks -l dispatch.wheelwright.dev/owner-uid=1\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in:\n%s", want, out.String())
		}
	}
	if strings.Contains(out.String(), "back") || len(answer.Causes) != 4 {
		t.Errorf("a waiting component is listed:\n%s", out.String())
	}
}

func TestGroupCausesKeepsDistinctCauses(t *testing.T) {
	crashes := func(reason string) Facts {
		return factsOf(component("web", unhealthy("0 of 1 pods are ready"), withChildren(deployment(live.InProgress, pod(live.Failed, reason, "")))))
	}
	refused := func(message string) Facts {
		return factsOf(component("web", withCondition(condition.Applied, metav1.ConditionFalse, condition.ReasonApplyFailed, message)))
	}
	var causes []Cause
	for i, facts := range []Facts{crashes("CrashLoopBackOff"), crashes("ErrImagePull"), crashes("CrashLoopBackOff"), refused("no such field"), refused("no such kind")} {
		answer := Explain(facts)
		causes = append(causes, Cause{Component: "web", Clusters: []string{fmt.Sprint(i)}, Reason: answer.Reason, Because: answer.Because})
	}
	var got [][]string
	for _, cause := range groupCauses(causes) {
		got = append(got, cause.Clusters)
	}
	if want := "[[0 2] [1] [3] [4]]"; fmt.Sprint(got) != want {
		t.Errorf("got the clusters %v, want %s", got, want)
	}
}

// A cluster's last report may be stale, so every liveness condition must be true.
func TestExplainClusterRequiresLiveAgent(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clusterv1.Install(scheme), addonv1alpha1.Install(scheme), workv1.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	allTrue := func(types ...string) (conditions []metav1.Condition) {
		for _, typ := range types {
			conditions = append(conditions, metav1.Condition{Type: typ, Status: metav1.ConditionTrue})
		}
		return conditions
	}
	const applied, available = addonv1alpha1.ManagedClusterAddOnManifestApplied, addonv1alpha1.ManagedClusterAddOnConditionAvailable
	for because, row := range map[string]struct{ cluster, addon []metav1.Condition }{
		"Cluster eu is reachable, and all its deliveries are healthy: 0 objects.":       {allTrue(clusterv1.ManagedClusterConditionAvailable), allTrue(applied, available)},
		"The agent on cluster eu is not available, so its last report may be outdated.": {allTrue(clusterv1.ManagedClusterConditionAvailable), allTrue(applied)},
		"Cluster eu accepts no new deliveries: addon wheelwright is not installed on cluster eu yet: if this lasts, see the conditions of the ManagedClusterAddOn.": {
			allTrue(clusterv1.ManagedClusterConditionAvailable), allTrue(available)},
		"Cluster eu is unreachable; pending changes apply when it reconnects.": {nil, allTrue(applied, available)},
	} {
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "eu"}, Status: clusterv1.ManagedClusterStatus{Conditions: row.cluster}}
		addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: "eu", Name: dispatch.AddonName, Finalizers: []string{dispatch.AddonFinalizer}}}
		addon.Status.Conditions = row.addon
		answer, err := ExplainCluster(t.Context(), fake.NewClientBuilder().WithScheme(scheme).WithObjects(cluster, addon).Build(), "eu")
		if err != nil || answer.Because != because || answer.Healthy != strings.Contains(because, "healthy") {
			t.Errorf("got %+v, %v, want %q", answer, err, because)
		}
	}
}

// A proxied cluster has no context, and the current context targets a different cluster.
func TestAdviceNamesProxiedCluster(t *testing.T) {
	app := application(metav1.Condition{Status: metav1.ConditionFalse}, corev1alpha1.ComponentReading{Component: "front", Cluster: "a", State: "Unhealthy"})
	answer, err := ExplainApplication(t.Context(), app, func(string) (client.Reader, string, error) {
		return clusterWith(t, condition.ReasonInvalidProperties, "no text"), "", nil
	})
	if err != nil || len(answer.Causes) != 1 || !strings.HasPrefix(answer.Causes[0].Next, "on cluster a: kubectl -n shop edit") {
		t.Errorf("got %+v, %v", answer.Causes, err)
	}
}

func TestExplainApplicationFromHubStatus(t *testing.T) {
	unseen, refused := application(metav1.Condition{}), application(metav1.Condition{Status: metav1.ConditionFalse, Message: "no such type"})
	deleted := application(metav1.Condition{Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting, Message: "waiting for 1 object"})
	unseen.Status.ObservedGeneration, refused.Status.AcceptedGeneration, deleted.Status.AcceptedGeneration = 1, 1, 1
	unplaced := application(metav1.Condition{Status: metav1.ConditionFalse})
	unplaced.Status.Conditions = append(unplaced.Status.Conditions, metav1.Condition{Type: condition.Placed, Status: metav1.ConditionFalse, Message: "it selects no cluster"})
	deleted.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	for want, app := range map[string]*corev1alpha1.Application{
		"is healthy: all of it.":               application(metav1.Condition{Status: metav1.ConditionTrue, Message: "all of it"}),
		"and the hub has not processed it yet": unseen,
		"is refused: no such type.":            refused,
		"is being deleted: waiting for 1":      deleted,
		"is not placed: it selects no cluster": unplaced,
	} {
		answer, err := ExplainApplication(t.Context(), app, nil)
		if err != nil || !strings.Contains(answer.Because, want) || answer.Healthy != strings.Contains(want, "healthy") {
			t.Errorf("got %+v, %v, want %q", answer, err, want)
		}
		if edit := "kubectl -n shop edit application.core.wheelwright.dev store"; app == refused && answer.Next != edit {
			t.Errorf("next is %q, want %q", answer.Next, edit)
		}
	}
}

func TestReportedCausesNeedNoAccessToClusters(t *testing.T) {
	app := application(metav1.Condition{Status: metav1.ConditionFalse})
	const denial = "the agent is not allowed to list and watch Lamp"
	for i, cause := range []string{"", denial, "no such image", denial} {
		app.Status.UnhealthyComponents = append(app.Status.UnhealthyComponents,
			corev1alpha1.ComponentReading{Component: "web", Cluster: fmt.Sprint(i), Reason: condition.ReasonProgressing, Message: "not healthy", Cause: cause})
	}
	answer, err := ExplainApplication(t.Context(), app, func(string) (client.Reader, string, error) { return nil, "", errors.New("no context") })
	var out bytes.Buffer
	if err := errors.Join(err, answer.Print(&out)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"web on 1 and 1 more: " + denial + "\nNext: set agentClusterAdmin=true", "web on 2: no such image", "web on 0: not healthy"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in:\n%s", want, out.String())
		}
	}
}
