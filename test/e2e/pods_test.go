package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// podCluster is where the tests of this file run their pods.
const podCluster = "dev-eu"

// agentContainer runs the agent's program with one argument. Every cluster has that image, and unlike the placeholders of other workloads
// it can exit: with code 0 after --help, and with code 1 after an unknown flag.
func agentContainer(t *testing.T, argument string) map[string]any {
	t.Helper()
	agent, key := &appsv1.Deployment{}, client.ObjectKey{Namespace: fleet.AgentNamespace, Name: fleet.AgentDeployment}
	testkit.Must(t, shared.spokeClients[podCluster].Get(t.Context(), key, agent))
	container := agent.Spec.Template.Spec.Containers[0]
	return map[string]any{"name": "main", "image": container.Image, "imagePullPolicy": "IfNotPresent", "command": container.Command, "args": []string{argument}}
}

// hasCause checks that the hub reports a component as unhealthy, with a cause that contains the text.
func hasCause(ctx context.Context, app *corev1alpha1.Application, component, text string) error {
	if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(app), app); err != nil {
		return err
	}
	if !slices.ContainsFunc(app.Status.UnhealthyComponents, func(unhealthy corev1alpha1.ComponentReading) bool {
		return unhealthy.Component == component && strings.Contains(unhealthy.Cause, text)
	}) {
		return fmt.Errorf("the cause of %s lacks %q: %s", component, text, dump(app))
	}
	return nil
}

func TestJobBlocksDependentUntilComplete(t *testing.T) {
	t.Parallel()
	namespace, typ, spokeClient := newNamespace(t), newObjectsDefinition(t), shared.spokeClients[podCluster]
	job := map[string]any{"apiVersion": "batch/v1", "kind": "Job", "metadata": map[string]any{"name": "migrate"}, "spec": map[string]any{
		"template": map[string]any{"spec": map[string]any{
			"restartPolicy": "Never", "containers": []any{agentContainer(t, "--help")},
			"schedulingGates": []any{map[string]any{"name": "example.com/test"}}, // the Job is active until the test lets its pod run
		}},
	}}
	app := newApplication(t, namespace, "shop", onClusters(podCluster),
		component("migrate", typ, objects(job)), component("web", typ, objects(settings("migrated")), "migrate"))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return hasCause(ctx, app, "migrate", "1 active") })
	awaitWaiting(t, app, "web")
	if _, err := getWork(t, podCluster, namespace, "shop-web"); !apierrors.IsNotFound(err) {
		t.Errorf("the dependent was dispatched while the Job was active (%v)", err)
	}

	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		pods := &corev1.PodList{}
		if err := spokeClient.List(ctx, pods, client.InNamespace(namespace)); err != nil || len(pods.Items) != 1 {
			return fmt.Errorf("the Job has %d pods, want 1 (%v)", len(pods.Items), err)
		}
		pods.Items[0].Spec.SchedulingGates = nil
		return spokeClient.Update(ctx, &pods.Items[0])
	})
	awaitReady(t, app)
	finished := &batchv1.Job{}
	testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "migrate"}, finished))
	if finished.Status.CompletionTime == nil {
		t.Errorf("the Application is ready before its Job is complete: %+v", finished.Status)
	}
}

func TestCrashingPodIsReportedOnHub(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	deployment := func(container map[string]any) map[string]any {
		labels := map[string]any{"app": "web"}
		return objects(map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": map[string]any{"name": "web"}, "spec": map[string]any{
			"selector": map[string]any{"matchLabels": labels},
			"template": map[string]any{"metadata": map[string]any{"labels": labels}, "spec": map[string]any{"containers": []any{container}}},
		}})
	}
	crashing := agentContainer(t, "--no-such-flag")
	crashing["readinessProbe"] = map[string]any{"tcpSocket": map[string]any{"port": 8081}} // or it would be ready just before each crash
	app := newApplication(t, namespace, "shop", onClusters(podCluster), component("web", typ, deployment(crashing)))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		return errors.Join(simulateCrashes(ctx, namespace), hasCause(ctx, app, "web", "exited with code 1"))
	})
	if app.Status.Counts.Healthy != 0 {
		t.Errorf("a crashing pod counts as healthy: %s", dump(app))
	}

	edit(t, app, setProperties("web", deployment(map[string]any{"name": "main", "image": "web:1"})))
	awaitReady(t, app)
}

// simulateCrashes writes the status that a kubelet would for the pods on the simulated node, which runs no containers and reports all of
// them as ready. It leaves pods on real nodes alone.
func simulateCrashes(ctx context.Context, namespace string) error {
	spokeClient, pods := shared.spokeClients[podCluster], &corev1.PodList{}
	if err := spokeClient.List(ctx, pods, client.InNamespace(namespace), client.MatchingFields{"spec.nodeName": embedded.NodeName}); err != nil {
		return err
	}
	for _, pod := range pods.Items {
		if len(pod.Status.ContainerStatuses) == 0 || !pod.Status.ContainerStatuses[0].Ready {
			continue
		}
		container, now := &pod.Status.ContainerStatuses[0], metav1.Now()
		container.Ready, container.RestartCount = false, 1
		container.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		container.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", StartedAt: now, FinishedAt: now}
		for i, condition := range pod.Status.Conditions {
			if condition.Type == corev1.PodReady || condition.Type == corev1.ContainersReady {
				pod.Status.Conditions[i].Status, pod.Status.Conditions[i].LastTransitionTime = corev1.ConditionFalse, now
			}
		}
		if err := spokeClient.Status().Update(ctx, &pod); err != nil {
			return err
		}
	}
	return nil
}
