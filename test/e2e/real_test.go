package e2e

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"wheelwright.dev/wheelwright/fleet"
)

// realFleet injects faults through the API servers of a fleet with real nodes and real OCM.
type realFleet struct{ fleet.Fleet }

// wheelwrightSelector selects Wheelwright's Deployments and pods, in whichever namespace they are.
const wheelwrightSelector = "app.kubernetes.io/name in (" + fleet.HubDeployment + ", " + fleet.AgentDeployment + ")"

func (f realFleet) client(cluster string) (kubernetes.Interface, error) {
	return kubernetes.NewForConfig(clusterOf(f, cluster).Config)
}

func (f realFleet) KillPods(ctx context.Context, cluster string) error {
	client, err := f.client(cluster)
	if err != nil {
		return err
	}
	pods, err := client.CoreV1().Pods("").List(ctx, metav1.ListOptions{LabelSelector: wheelwrightSelector})
	if err != nil {
		return err
	}
	gracePeriod := int64(0)
	for _, pod := range pods.Items {
		if err := client.CoreV1().Pods(pod.Namespace).Delete(ctx, pod.Name, metav1.DeleteOptions{GracePeriodSeconds: &gracePeriod}); err != nil {
			return err
		}
	}
	return nil
}

func (f realFleet) AwaitPods(ctx context.Context, cluster string) error {
	client, err := f.client(cluster)
	if err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, time.Second, waitTimeout, true, func(ctx context.Context) (bool, error) {
		deployments, err := client.AppsV1().Deployments("").List(ctx, metav1.ListOptions{LabelSelector: wheelwrightSelector})
		if err != nil {
			return false, err
		}
		for _, deployment := range deployments.Items {
			if deployment.Status.AvailableReplicas != *deployment.Spec.Replicas {
				return false, nil
			}
		}
		return len(deployments.Items) > 0, nil
	})
}

// StopWorkAgent stops the operator first, which would otherwise restart the work agent.
func (f realFleet) StopWorkAgent(ctx context.Context, spoke string) error {
	return f.scaleAll(ctx, spoke, 0, operator, workAgent)
}

func (f realFleet) StartWorkAgent(ctx context.Context, spoke string) error {
	return f.scaleAll(ctx, spoke, 1, workAgent, operator)
}

// CutOff stops the OCM agents that connect a spoke to the hub.
func (f realFleet) CutOff(ctx context.Context, spoke string) error {
	return f.scaleAll(ctx, spoke, 0, operator, workAgent, registrationAgent)
}

func (f realFleet) Reconnect(ctx context.Context, spoke string) error {
	return f.scaleAll(ctx, spoke, 1, registrationAgent, workAgent, operator)
}

// The Deployments of OCM's klusterlet.
var (
	operator          = metav1.ObjectMeta{Namespace: "open-cluster-management", Name: "klusterlet"}
	workAgent         = metav1.ObjectMeta{Namespace: "open-cluster-management-agent", Name: "klusterlet-work-agent"}
	registrationAgent = metav1.ObjectMeta{Namespace: "open-cluster-management-agent", Name: "klusterlet-registration-agent"}
)

func (f realFleet) scaleAll(ctx context.Context, spoke string, replicas int32, deployments ...metav1.ObjectMeta) error {
	for _, deployment := range deployments {
		if err := f.scale(ctx, spoke, deployment, replicas); err != nil {
			return err
		}
	}
	return nil
}

// scale scales a Deployment and waits for the new replica count.
func (f realFleet) scale(ctx context.Context, spoke string, key metav1.ObjectMeta, replicas int32) error {
	client, err := f.client(spoke)
	if err != nil {
		return err
	}
	deployments := client.AppsV1().Deployments(key.Namespace)
	scale, err := deployments.GetScale(ctx, key.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	scale.Spec.Replicas = replicas
	if _, err := deployments.UpdateScale(ctx, key.Name, scale, metav1.UpdateOptions{}); err != nil {
		return err
	}
	err = wait.PollUntilContextTimeout(ctx, time.Second, waitTimeout, true, func(ctx context.Context) (bool, error) {
		deployment, err := deployments.Get(ctx, key.Name, metav1.GetOptions{})
		return err == nil && deployment.Status.ObservedGeneration >= deployment.Generation && deployment.Status.Replicas == replicas, err
	})
	if err != nil {
		return fmt.Errorf("scaling %s on %s to %d: %w", key.Name, spoke, replicas, err)
	}
	return nil
}
