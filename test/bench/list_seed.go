package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

var (
	listedApplications = rounds(50, 3)
	// listedStages share the clusters, in percent.
	listedStages = []struct {
		name     string
		from, to int
	}{{"dev", 0, 10}, {"staging", 10, 30}, {"prod", 30, 100}}
)

const (
	listedVersion = "1.42.0"
	// finishedOrders is the number of orders that the hub retains per application.
	finishedOrders = 20
)

// seedDeployments stores applications in five namespaces. Each has a full history of orders, and one whose last stage waits for approval.
func seedDeployments(ctx context.Context, hubClient client.Client) error {
	return forEach(ctx, listedApplications, func(ctx context.Context, n int) error {
		ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("team-", n%5)}}
		if err := hubClient.Create(ctx, ns); client.IgnoreAlreadyExists(err) != nil {
			return err
		}
		base := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: ns.Name, Name: fmt.Sprintf("app-%02d", n)}}
		base.Spec = changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "default", Name: base.Name}, Workflow: &changev1alpha1.SpaceWorkflow{}}
		for _, stage := range listedStages {
			target := &changev1alpha1.StageTarget{ClusterSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"stage": stage.name}}}
			base.Spec.Workflow.Stages = append(base.Spec.Workflow.Stages, changev1alpha1.WorkflowStage{Name: stage.name, Target: target})
		}
		base.Status = changev1alpha1.SpaceStatus{ObservedGeneration: 1, Conditions: trueConditions(condition.Ready, condition.SourceReady, condition.VariantsReady)}
		failures := []error{createWithStatus(ctx, hubClient, base)}
		for i, stage := range listedStages {
			revision := int64(finishedOrders + 1 - i/2)
			failures = append(failures, seedStage(ctx, hubClient, base, i, revision, simulated.Names(clusters)[clusters*stage.from/100:clusters*stage.to/100]))
		}
		for revision := range int64(finishedOrders + 1) {
			failures = append(failures, createWithStatus(ctx, hubClient, orderOf(base, revision+1)))
		}
		return errors.Join(failures...)
	})
}

func seedStage(ctx context.Context, hubClient client.Client, base *changev1alpha1.Space, stage int, revision int64, names []string) error {
	space, err := workflow.Variant(base, base.Spec.Workflow.Stages[stage])
	if err != nil {
		return err
	}
	if err := hubClient.Create(ctx, space); err != nil {
		return err
	}
	count, works := int32(len(names)), []deliveries.Work(nil)
	for _, name := range names {
		works = append(works, deliveries.Work{Cluster: name, Source: deliveries.Source{FullName: space.Name + "-chart", Revision: revision}, Healthy: true})
	}
	app := &corev1alpha1.Application{
		ObjectMeta: metav1.ObjectMeta{Namespace: space.Namespace, Name: space.Name, Labels: map[string]string{changev1alpha1.SpaceUIDLabel: string(space.UID)}},
		Spec: corev1alpha1.ApplicationSpec{Placement: *space.Spec.Target, Components: []corev1alpha1.ApplicationComponent{
			{Name: "chart", Type: "helm", Properties: &runtime.RawExtension{Raw: []byte(`{"chart": "./chart", "values": {"replicas": 2}}`)}},
		}},
		Status: corev1alpha1.ApplicationStatus{
			ObservedGeneration: 1, AcceptedGeneration: 1, Deliveries: deliveries.Summarize(works),
			Counts:     corev1alpha1.ApplicationCounts{Clusters: count, Desired: count, Dispatched: count, Healthy: count},
			Rollout:    &corev1alpha1.ApplicationRollout{Revision: revision, StableRevision: revision, Updated: count, Healthy: count},
			Conditions: trueConditions(condition.Accepted, condition.Dispatched, condition.RolledOut, condition.Ready),
		},
	}
	if err := createWithStatus(ctx, hubClient, app); err != nil {
		return err
	}
	space.Status = changev1alpha1.SpaceStatus{
		ObservedGeneration: 1, Clusters: changev1alpha1.ClusterCounts{Desired: count, Healthy: count},
		Release:    &changev1alpha1.Release{Revision: revision, Time: metav1.Now(), Generation: 1},
		Objects:    []changev1alpha1.ReleasedObject{{Kind: "Application", Name: app.Name, UID: app.UID, Generation: 1}},
		Conditions: trueConditions(condition.Ready, condition.SourceReady, condition.Synced, condition.Succeeded, condition.Healthy),
	}
	for _, number := range []int64{revision, revision - 1} {
		space.Status.Versions = append(space.Status.Versions, changev1alpha1.ReleaseVersion{
			Revision: number, BaseRevision: number, Commit: strings.Repeat("c0ffee00", 5), Ref: "refs/heads/main", Applications: map[string]int64{app.Name: number},
			Charts: []changev1alpha1.ChartVersion{{Name: base.Name, Version: listedVersion}}, Images: []string{"registry.example/" + base.Name + ":1", "registry.example/proxy:2"},
		})
	}
	return hubClient.Status().Update(ctx, space)
}

func orderOf(base *changev1alpha1.Space, revision int64) *changev1alpha1.ChangeOrder {
	order := &changev1alpha1.ChangeOrder{
		ObjectMeta: metav1.ObjectMeta{Namespace: base.Namespace, Name: fmt.Sprint(base.Name, "-", revision)},
		Spec:       changev1alpha1.ChangeOrderSpec{Space: base.Name, Author: "bench", Workflow: changev1alpha1.WorkflowReference{Space: base.Name}},
		Status: changev1alpha1.ChangeOrderStatus{
			ObservedGeneration: 1, Phase: changev1alpha1.PhaseComplete, RevisionNumber: revision, Conditions: trueConditions(condition.Ready),
			Workflow: &changev1alpha1.PinnedWorkflow{Name: base.Name, WorkflowSpec: workflow.Declared(base)},
		},
	}
	for _, stage := range listedStages {
		order.Status.Stages = append(order.Status.Stages, changev1alpha1.StageStatus{Name: stage.name, Spaces: []string{base.VariantName(stage.name)}, Members: 1})
	}
	if revision > finishedOrders {
		order.Status.Phase, order.Status.Next, order.Status.WaitingFor = changev1alpha1.PhaseWaiting, "prod", changev1alpha1.WaitingForApproval
		order.Status.Conditions[0].Status, order.Status.Conditions[0].Message = metav1.ConditionFalse, "stage prod needs 1 more approval"
	}
	return order
}

func trueConditions(types ...string) (conditions []metav1.Condition) {
	for _, typ := range types {
		conditions = append(conditions, metav1.Condition{
			Type: typ, Status: metav1.ConditionTrue, Reason: condition.ReasonReady, Message: "it is healthy on all clusters", LastTransitionTime: metav1.Now(),
		})
	}
	return conditions
}

// createWithStatus creates object with its status, and sets its UID.
func createWithStatus(ctx context.Context, hubClient client.Client, object client.Object) error {
	created := object.DeepCopyObject().(client.Object)
	if err := hubClient.Create(ctx, created); err != nil {
		return err
	}
	object.SetUID(created.GetUID())
	object.SetResourceVersion(created.GetResourceVersion())
	return hubClient.Status().Update(ctx, object)
}
