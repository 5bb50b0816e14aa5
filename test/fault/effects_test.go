package fault

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// effects holds the observable effects of a Component's events on the cluster.
type effects struct {
	// Jobs by step.
	Jobs map[string]int
	// Release lists the revisions of its Helm release.
	Release string
	// Objects lists the ConfigMaps named after it, including those of the release.
	Objects []string
	// Text is the value in its main ConfigMap.
	Text string
}

// expected holds the effects of a fullComponent after each event.
var expected = map[string]func(name string) effects{
	"create": func(name string) effects {
		return effects{Jobs: map[string]int{"before": 1, "behind": 1}, Release: "1 deployed", Text: "A",
			Objects: []string{name + "-a", name + "-badge", name + "-chart", name + "-config"}}
	},
	"upgrade": func(name string) effects {
		return effects{Jobs: map[string]int{"before": 2, "behind": 2}, Release: "1 superseded, 2 deployed", Text: "B",
			Objects: []string{name + "-badge", name + "-chart", name + "-config"}}
	},
	"delete": func(string) effects {
		return effects{Jobs: map[string]int{"before": 2, "behind": 2, "undo": 1}}
	},
}

func (e *testEnv) effects(name string) effects {
	e.t.Helper()
	got := effects{Jobs: map[string]int{}}
	for _, job := range e.jobs(name) {
		got.Jobs[job.Annotations["workflow.wheelwright.dev/step"]]++
	}
	secrets := &corev1.SecretList{}
	testkit.Must(e.t, shared.client.List(context.Background(), secrets, client.InNamespace(e.ns), client.MatchingLabels{"owner": "helm", "name": name}))
	var revisions []string
	for i := range secrets.Items {
		labels := secrets.Items[i].Labels
		revisions = append(revisions, labels["version"]+" "+labels["status"])
	}
	slices.Sort(revisions)
	got.Release = strings.Join(revisions, ", ")
	configs := &corev1.ConfigMapList{}
	testkit.Must(e.t, shared.client.List(context.Background(), configs, client.InNamespace(e.ns)))
	for i := range configs.Items {
		if strings.HasPrefix(configs.Items[i].Name, name+"-") {
			got.Objects = append(got.Objects, configs.Items[i].Name)
		}
		if configs.Items[i].Name == name+"-config" {
			got.Text = configs.Items[i].Data["text"]
		}
	}
	return got
}

func (e *testEnv) jobs(name string) []batchv1.Job {
	e.t.Helper()
	jobs := &batchv1.JobList{}
	testkit.Must(e.t, shared.client.List(context.Background(), jobs,
		client.InNamespace(e.ns), client.MatchingLabels{corev1alpha1.ComponentNameLabel: name}))
	return jobs.Items
}

// wantEffects checks that the events of a fullComponent took effect exactly once.
func (e *testEnv) wantEffects(name, event, when string) bool {
	e.t.Helper()
	diff := cmp.Diff(expected[event](name), e.effects(name))
	if event != "delete" {
		diff += cmp.Diff(trackedOf(name, event), e.tracked(name))
	}
	if diff != "" {
		e.t.Errorf("%s: after the %s event of %s (-want +got):\n%s", when, event, name, diff)
	}
	return diff == ""
}

// trackedOf returns the expected tracker entries of a fullComponent: all objects except those of the release.
func trackedOf(name, event string) []string {
	return slices.DeleteFunc(expected[event](name).Objects, func(object string) bool { return object == name+"-chart" })
}

func (e *testEnv) tracked(name string) []string {
	e.t.Helper()
	tracker := &corev1alpha1.ResourceTracker{}
	err := shared.client.Get(context.Background(), client.ObjectKey{Name: e.ns + "." + name}, tracker)
	testkit.Must(e.t, client.IgnoreNotFound(err))
	var names []string
	for _, resource := range tracker.Spec.Resources {
		names = append(names, resource.Name)
	}
	slices.Sort(names)
	return names
}

// wantNotified checks that an event sent between 1 and limit notifications, and returns the count. The agent resends
// after a lost response.
func (e *testEnv) wantNotified(name, event, when string, limit int) int {
	e.t.Helper()
	count := e.receiver.count(e.t, name, event)
	if count < 1 || count > limit {
		e.t.Errorf("%s: the %s event of %s was notified %d times, want %s", when, event, name, count, atMost(limit))
	}
	return count
}

func atMost(limit int) string {
	if limit == 1 {
		return "once"
	}
	return fmt.Sprintf("once, or at most %d times", limit)
}
