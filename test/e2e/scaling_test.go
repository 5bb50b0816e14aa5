package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	stageDeadline = 45 * time.Second
	stageSoak     = time.Hour
)

// autoscaledWeb has no replicas, as is usual with an autoscaler. Its pods need a node label, so that a test can keep new ones pending.
const autoscaledWeb = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {%s: free}
      containers: [{name: main, image: "%s"}]
`

// soakingStage is a Space on dev-eu that has the change of an order, in a stage with onFailure: Rollback.
type soakingStage struct {
	t     *testing.T
	hub   changes.Hub
	spoke client.Client
}

func TestSoakSurvivesScalingButNotBrokenPods(t *testing.T) {
	good, unready, crashing := newSoakingStage(t), newSoakingStage(t), newSoakingStage(t)
	end := good.awaitSoak()
	unready.awaitSoak()
	crashing.awaitSoak()
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if since := good.space().Status.Release.Time; time.Since(since.Time) < stageDeadline+5*time.Second {
			return errors.New("the deadline after delivery has not passed yet")
		}
		return nil
	})

	t.Log("a scale-up pauses the soak")
	good.allowPods(false)
	good.scale(2)
	good.awaitGap()
	good.allowPods(true)
	good.wantSoakContinues(end)

	t.Log("so does an eviction, also if the hub restarts meanwhile")
	for _, stage := range []*soakingStage{good, unready} {
		stage.allowPods(false)
		testkit.Must(stage.t, stage.spoke.SubResource("eviction").Create(t.Context(), stage.pod(), &policyv1.Eviction{}))
		stage.awaitGap()
	}
	testkit.Must(good.t, shared.fleet.KillPods(t.Context(), "hub"))
	testkit.Must(good.t, shared.fleet.AwaitPods(t.Context(), "hub"))
	awaitReady(t, newApplication(t, good.hub.Namespace, "after-restart", onClusters("dev-eu"), component("a", newObjectsDefinition(t), objects(settings("a")))))
	good.awaitGap()
	good.allowPods(true)
	good.wantSoakContinues(end)

	t.Log("pods that stay unready or keep crashing are rolled back")
	broken := []*soakingStage{unready}
	if crashing.pod().Spec.NodeName == embedded.NodeName { // a real kubelet overwrites a simulated crash
		crashing.setContainer(corev1.ConditionFalse, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}})
		crashing.awaitGap()
		crashing.setContainer(corev1.ConditionTrue, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}})
		broken = append(broken, crashing)
	}
	for _, stage := range broken {
		stage.awaitRollback()
	}
	good.wantSoakContinues(end)
}

func newSoakingStage(t *testing.T) *soakingStage {
	scheme := runtime.NewScheme()
	err := errors.Join(clientgoscheme.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme), packagev1alpha1.AddToScheme(scheme))
	hubClient, clientErr := client.NewWithWatch(shared.fleet.Hub().Config, client.Options{Scheme: scheme})
	ctx, namespace := t.Context(), newNamespace(t)
	s := &soakingStage{t: t, hub: changes.Hub{Hub: packages.Hub{Client: hubClient, Namespace: namespace}}, spoke: shared.spokeClients["dev-eu"]}
	testkit.Must(s.t, errors.Join(err, clientErr))
	s.allowPods(true)
	t.Cleanup(func() {
		s.allowPods(false)
		for _, kind := range []client.Object{&changev1alpha1.ChangeOrder{}, &changev1alpha1.Space{}} {
			testkit.Must(s.t, hubClient.DeleteAllOf(context.WithoutCancel(ctx), kind, client.InNamespace(namespace)))
		}
	})
	testkit.Must(s.t, hubClient.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: s.named("shop")}))
	testkit.Must(s.t, hubClient.Create(ctx, &changev1alpha1.Space{ObjectMeta: s.named("shop"), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop"},
		Workflow: &changev1alpha1.SpaceWorkflow{
			Stages: []changev1alpha1.WorkflowStage{{Name: "dev", WhereSpace: "Slug = 'dev'", OnFailure: changev1alpha1.StageFailureRollback}},
			Final:  changev1alpha1.WorkflowFinal{Soak: &metav1.Duration{Duration: stageSoak}},
		},
	}}))
	first := s.publish("first", "web:1", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}})
	_, err = s.hub.CreateVariant(ctx, &changev1alpha1.Space{ObjectMeta: s.named("dev"), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "dev"}, Upstream: "shop",
		Target: &corev1alpha1.ApplicationPlacement{Clusters: []string{"dev-eu"}, RolloutStrategy: &clusterv1alpha1.RolloutStrategy{
			Type: clusterv1alpha1.All, All: &clusterv1alpha1.RolloutAll{RolloutConfig: clusterv1alpha1.RolloutConfig{ProgressDeadline: stageDeadline.String()}},
		}},
	}}, true)
	testkit.Must(s.t, err)
	s.publish("second", "web:2", packagev1alpha1.Task{
		Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: first.Name}},
	})
	user, err := s.hub.User(ctx)
	testkit.Must(s.t, err)
	_, err = s.hub.Create(ctx, &changev1alpha1.ChangeOrder{ObjectMeta: s.named("change"), Spec: changev1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: changev1alpha1.WorkflowReference{Space: "shop"}, Author: user, PromoteTo: "dev", PromotedBy: user,
	}})
	testkit.Must(s.t, err)
	return s
}

func (s *soakingStage) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: s.hub.Namespace, Name: name}
}

func (s *soakingStage) publish(workspace, image string, task packagev1alpha1.Task) *packagev1alpha1.PackageRevision {
	s.t.Helper()
	revision, err := s.hub.Hub.Create(s.t.Context(), packagev1alpha1.PackageRevisionSpec{
		Repository: "shop", PackageName: "shop", WorkspaceName: workspace, Tasks: []packagev1alpha1.Task{task},
	})
	testkit.Must(s.t, err)
	revision, err = s.hub.Push(s.t.Context(), revision, content.Files{
		"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: shop}\n", "web.yaml": fmt.Sprintf(autoscaledWeb, s.hub.Namespace, image),
	})
	testkit.Must(s.t, err)
	revision, err = s.hub.Hub.Publish(s.t.Context(), revision)
	testkit.Must(s.t, err)
	return revision
}

// allowPods sets or removes the label that new pods need. Running pods stay.
func (s *soakingStage) allowPods(allow bool) {
	s.t.Helper()
	ctx, nodes, value := context.WithoutCancel(s.t.Context()), &corev1.NodeList{}, "null"
	if allow {
		value = `"free"`
	}
	testkit.Must(s.t, s.spoke.List(ctx, nodes))
	for i := range nodes.Items {
		testkit.Must(s.t, s.spoke.Patch(ctx, &nodes.Items[i], client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"labels":{%q:%s}}}`, s.hub.Namespace, value))))
	}
}

// scale updates the scale subresource, as the HorizontalPodAutoscaler controller does.
func (s *soakingStage) scale(replicas int32) {
	s.t.Helper()
	scale := &autoscalingv1.Scale{ObjectMeta: s.named("web"), Spec: autoscalingv1.ScaleSpec{Replicas: replicas}}
	testkit.Must(s.t, s.spoke.SubResource("scale").Update(s.t.Context(), &appsv1.Deployment{ObjectMeta: s.named("web")},
		client.WithSubResourceBody(scale), client.FieldOwner("kube-controller-manager")))
}

func (s *soakingStage) pod() *corev1.Pod {
	s.t.Helper()
	pods := &corev1.PodList{}
	testkit.Must(s.t, s.spoke.List(s.t.Context(), pods, client.InNamespace(s.hub.Namespace)))
	for i, pod := range pods.Items {
		if pod.DeletionTimestamp == nil && pod.Status.Phase == corev1.PodRunning {
			return &pods.Items[i]
		}
	}
	s.t.Fatalf("no pod runs in %s", s.hub.Namespace)
	return nil
}

// setContainer writes the kubelet status of a container that has just crashed for the third time.
func (s *soakingStage) setContainer(ready corev1.ConditionStatus, state corev1.ContainerState) {
	s.t.Helper()
	pod := s.pod()
	before, container := pod.DeepCopy(), &pod.Status.ContainerStatuses[0]
	container.Ready, container.RestartCount, container.State = ready == corev1.ConditionTrue, 3, state
	container.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", StartedAt: metav1.Now(), FinishedAt: metav1.Now()}
	for i, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady || c.Type == corev1.ContainersReady {
			pod.Status.Conditions[i].Status, pod.Status.Conditions[i].LastTransitionTime = ready, metav1.Now()
		}
	}
	testkit.Must(s.t, s.spoke.Status().Patch(s.t.Context(), pod, client.MergeFrom(before)))
}

func (s *soakingStage) space() *changev1alpha1.Space {
	s.t.Helper()
	space, err := s.hub.Space(s.t.Context(), "dev")
	testkit.Must(s.t, err)
	return space
}

// awaitOrder waits until done accepts the order. It fails immediately if the order ends in another state.
func (s *soakingStage) awaitOrder(done func(*changev1alpha1.ChangeOrder) bool) (order *changev1alpha1.ChangeOrder) {
	s.t.Helper()
	testkit.Retry(s.t, waitTimeout, func(ctx context.Context) (err error) {
		if order, err = s.hub.Order(ctx, "change"); err != nil || done(order) {
			return err
		}
		err = fmt.Errorf("the order is %s: %s; its Space has %+v", order.Status.Phase, changes.Message(order), s.space().Status)
		if order.Status.Phase.HasEnded() {
			s.t.Fatal(err)
		}
		return err
	})
	return order
}

// awaitSoak waits for the soak to run, and returns its scheduled end.
func (s *soakingStage) awaitSoak() time.Time {
	s.t.Helper()
	return s.awaitOrder(func(order *changev1alpha1.ChangeOrder) bool {
		return order.Status.WaitingFor == changev1alpha1.WaitingForSoak
	}).Status.NextTime.Time
}

func (s *soakingStage) awaitGap() {
	s.t.Helper()
	s.awaitOrder(func(order *changev1alpha1.ChangeOrder) bool {
		return order.Status.WaitingFor == changev1alpha1.WaitingForPrerequisites && order.Status.Held[0].Reason == condition.ReasonProgressing
	})
	apps := &corev1alpha1.ApplicationList{}
	testkit.Must(s.t, shared.hubClient.List(s.t.Context(), apps, client.InNamespace(s.hub.Namespace)))
	for _, app := range apps.Items {
		if meta.IsStatusConditionTrue(app.Status.Conditions, condition.Stalled) {
			s.t.Errorf("Application %s is stalled: %+v", app.Name, app.Status)
		}
	}
}

// wantSoakContinues checks that a soak ends later than first planned by no more than its gaps.
func (s *soakingStage) wantSoakContinues(planned time.Time) {
	s.t.Helper()
	end, gaps := s.awaitSoak(), s.space().Status.HealthGaps
	if gaps == nil || !end.Equal(planned.Add(time.Duration(gaps.Seconds)*time.Second)) {
		s.t.Fatalf("the soak ends at %s instead of %s, after the gaps %+v", end, planned, gaps)
	}
}

func (s *soakingStage) awaitRollback() {
	s.t.Helper()
	order := s.awaitOrder(func(order *changev1alpha1.ChangeOrder) bool {
		return meta.FindStatusCondition(order.Status.Conditions, condition.Ready).Reason == condition.ReasonRolledBack
	})
	wantMessage(s.t, changes.Message(order), "rolls back stage dev")
}
