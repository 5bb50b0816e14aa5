package gitops

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/demo"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// store replaces "shop" in examples/gitops, which the demonstration uses at the same time.
const store = "store"

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec: {containers: [{name: web, image: %q}]}
`

// checks are added to stage prod, and measure staging.
const checks = `soak: 6s, checks: [{name: errors, query: 'last_over_time(store_error_ratio{stage="{{ labels.Stage }}"}[1m])', max: 0.05, interval: 2s}],`

// broken becomes healthy, and answers half of its requests with errors.
const broken = "web:broken"

func TestDemo(t *testing.T) {
	t.Parallel()
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	testkit.Must(t, demo.RunGitOps(t.Context(), shared.fleet, steps))
}

func TestFromCommitToProduction(t *testing.T) {
	t.Parallel()
	addStandby(t)
	server := startPrometheus(t, serveErrorRatio(t))
	server.await(t, "store_error_ratio")

	t.Log("The first commit passes the gates like any other.")
	commit := setUpStore(t)
	awaitOrder(t, "store-1", condition.ReasonReady)
	awaitImages(t, "web:1", "web:1", "web:1")

	t.Log("A good commit reaches prod without a Warning.")
	commit("web:2")
	awaitOrder(t, "store-2", condition.ReasonReady)
	awaitImages(t, "web:2", "web:2", "web:2")
	awaitEvent(t, "Normal ChangeOrder store-2 Ready")
	for cluster := range shared.clients {
		for _, event := range events(t, cluster) {
			if strings.HasPrefix(event, corev1.EventTypeWarning) {
				t.Errorf("a healthy delivery has this Event on %s: %s", cluster, event)
			}
		}
	}
	if server.has(t.Context(), `count_over_time(ALERTS{namespace="store", alertstate="firing"}[1h])`) == nil {
		t.Error("a healthy delivery has fired an alert")
	}

	t.Log("A commit that is healthy but breaks a metric is rolled back in staging, and the alert fires.")
	commit(broken)
	if order := awaitOrder(t, "store-3", condition.ReasonRolledBack); order.Status.Stages[1].Taken != 1 || order.Status.Stages[2].Begun != nil {
		t.Errorf("it should have entered staging and not prod: %+v", order.Status.Stages)
	}
	awaitImages(t, broken, "web:2", "web:2")
	awaitEvent(t, "Warning ChangeOrder store-3 RolledBack")
	server.await(t, `ALERTS{alertname="WheelwrightRolloutFailed", alertstate="firing", kind="changeorder", namespace="store", name="store-3"}`)

	t.Log("The next commit goes through.")
	commit("web:3")
	awaitOrder(t, "store-4", condition.ReasonReady)
	awaitImages(t, "web:3", "web:3", "web:3")
	awaitEvent(t, "Normal ChangeOrder store-4 Ready")

	checkMetrics(t, server)
	checkEventsAreLogged(t)
}

// addStandby gives the hub a second replica, as its chart does.
func addStandby(t *testing.T) {
	hub := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: fleet.HubNamespace, Name: fleet.HubDeployment}}
	patch(t, "hub", hub, `{"spec": {"replicas": 2}}`)
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if pods := shared.fleet.Pods("hub").Pods(); len(pods) != 2 || !pods[0].Ready || !pods[1].Ready {
			return fmt.Errorf("the hub's pods are %+v", pods)
		}
		return nil
	})
}

func patch(t *testing.T, cluster string, object client.Object, merge string) {
	t.Helper()
	testkit.Must(t, shared.clients[cluster].Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(merge))))
}

// serveErrorRatio stands in for the application's pods, which run no containers here. It returns its address.
func serveErrorRatio(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		running := &appsv1.Deployment{}
		err := shared.clients["staging"].Get(request.Context(), client.ObjectKey{Namespace: store, Name: store}, running)
		if client.IgnoreNotFound(err) != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		ratio := 0.01
		if err == nil && running.Spec.Template.Spec.Containers[0].Image == broken {
			ratio = 0.5
		}
		fmt.Fprintf(w, "store_error_ratio{stage=\"staging\"} %g\n", ratio)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// setUpStore commits web:1 and applies the example. The hub finds further commits by polling.
func setUpStore(t *testing.T) (commit func(image string)) {
	git, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, git.Stop()) })
	url, err := git.Create(t.Context(), store)
	testkit.Must(t, err)
	commit = func(image string) {
		_, err := git.Commit(t.Context(), store, "Use "+image, demo.GitOpsFiles(store, fmt.Sprintf(deployment, image)))
		testkit.Must(t, err)
	}
	commit("web:1")
	user, err := packages.Hub{Client: shared.clients["hub"]}.User(t.Context())
	testkit.Must(t, err)
	setup := strings.NewReplacer("directory: deploy", "directory: deploy, poll: 1s", "shop", store, "{name: prod,", "{name: prod, "+checks).Replace(demo.GitOpsSetup(url, user))
	testkit.Must(t, apply.Stream(t.Context(), shared.fleet.Hub().Config, strings.NewReader(setup)))
	return commit
}

// awaitImages waits until dev, staging and prod run these images, with the replicas of their overlays, and are healthy.
func awaitImages(t *testing.T, images ...string) {
	t.Helper()
	for i, spoke := range shared.fleet.Spokes() {
		testkit.Retry(t, waitTimeout, func(context.Context) error {
			running, space := &appsv1.Deployment{}, &changev1alpha1.Space{}
			if err := shared.clients["hub"].Get(t.Context(), client.ObjectKey{Namespace: store, Name: store + "-" + spoke.Name}, space); err != nil {
				return err
			}
			if !meta.IsStatusConditionTrue(space.Status.Conditions, condition.Healthy) {
				return fmt.Errorf("the conditions of Space %s are %+v", space.Name, space.Status.Conditions)
			}
			if err := shared.clients[spoke.Name].Get(t.Context(), client.ObjectKey{Namespace: store, Name: store}, running); err != nil {
				return err
			}
			if image := running.Spec.Template.Spec.Containers[0].Image; image != images[i] || int(running.Status.ReadyReplicas) != i+1 {
				return fmt.Errorf("%s runs %d of %s, want %d of %s", spoke.Name, running.Status.ReadyReplicas, image, i+1, images[i])
			}
			return nil
		})
	}
}

// awaitOrder waits until an order has ended, and checks its reason.
func awaitOrder(t *testing.T, name, reason string) *changev1alpha1.ChangeOrder {
	t.Helper()
	order := &changev1alpha1.ChangeOrder{}
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if err := shared.clients["hub"].Get(t.Context(), client.ObjectKey{Namespace: store, Name: name}, order); err != nil || order.Status.Phase.HasEnded() {
			return err
		}
		return fmt.Errorf("ChangeOrder %s has not ended: %+v", name, order.Status.Conditions)
	})
	if ready := meta.FindStatusCondition(order.Status.Conditions, condition.Ready); ready.Reason != reason {
		t.Fatalf("ChangeOrder %s has ended with %+v, want reason %s", name, ready, reason)
	}
	return order
}

func describe(typ, kind, name, reason, message string) string {
	return fmt.Sprintf("%s %s %s %s: %s", typ, kind, name, reason, message)
}

// events returns Wheelwright's Events in the store namespace, sorted, and repeated by their count.
func events(t *testing.T, cluster string) []string {
	list := &corev1.EventList{}
	testkit.Must(t, shared.clients[cluster].List(t.Context(), list, client.InNamespace(store)))
	var lines []string
	for _, event := range list.Items {
		if strings.HasPrefix(event.Source.Component, "wheelwright-") {
			line := describe(event.Type, event.InvolvedObject.Kind, event.InvolvedObject.Name, event.Reason, event.Message)
			lines = append(lines, slices.Repeat([]string{line}, int(event.Count))...)
		}
	}
	slices.Sort(lines)
	return lines
}

// awaitEvent waits until the hub has exactly one Event with prefix.
func awaitEvent(t *testing.T, prefix string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if all := "\n" + strings.Join(events(t, "hub"), "\n"); strings.Count(all, "\n"+prefix+":") != 1 {
			return fmt.Errorf("want one Event %q among:%s", prefix, all)
		}
		return nil
	})
}

// checkEventsAreLogged compares the Events with the logs of both replicas.
func checkEventsAreLogged(t *testing.T) {
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		var logged []string
		for _, pod := range shared.fleet.Pods("hub").Pods() {
			log, err := os.ReadFile(pod.LogFile)
			testkit.Must(t, err)
			for line := range strings.Lines(string(log)) {
				var entry struct{ Msg, Kind, Namespace, Name, Type, Reason, Message string }
				if json.Unmarshal([]byte(line), &entry) == nil && entry.Msg == "state changed" && entry.Namespace == store {
					logged = append(logged, describe(entry.Type, entry.Kind, entry.Name, entry.Reason, entry.Message))
				}
			}
		}
		slices.Sort(logged)
		if diff := cmp.Diff(events(t, "hub"), logged); diff != "" {
			return fmt.Errorf("-Events +log:\n%s", diff)
		}
		return nil
	})
	for _, want := range []string{"Application store-prod-manifests Ready", "Space store-prod Healthy", "Space store Published", "package store is published, from commit"} {
		if all := strings.Join(events(t, "hub"), "\n"); strings.Count(all, want) < 3 {
			t.Errorf("want an Event %q for each of three deliveries among:\n%s", want, all)
		}
	}
}
