package owner

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// A Pod stands for any object with a status.
func newPod() *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "a"}}
}

func TestCountWritesAreThrottled(t *testing.T) {
	hubClient := fake.NewClientBuilder().WithObjects(newPod()).WithStatusSubresource(newPod()).Build()
	now := time.Unix(100, 0)
	w := NewWriter[*corev1.Pod](hubClient, "Pod", "example.com/works", func() time.Time { return now })
	for _, step := range []struct {
		after       time.Duration
		message     string
		significant bool
		wait        time.Duration
	}{
		{0, "first", false, 0},
		{300 * time.Millisecond, "deferred", false, 700 * time.Millisecond},
		{0, "urgent", true, 0},
		{time.Second, "second", false, 0},
	} {
		now = now.Add(step.after)
		before := &corev1.Pod{}
		if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(newPod()), before); err != nil {
			t.Fatal(err)
		}
		next := before.DeepCopy()
		next.Status.Message = step.message
		wait, err := w.WriteStatus(t.Context(), before, next, step.significant)
		if err != nil || wait != step.wait {
			t.Errorf("%s waits %s (%v), want %s", step.message, wait, err, step.wait)
		}
		live := &corev1.Pod{}
		if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(next), live); err != nil {
			t.Fatal(err)
		}
		if written := live.Status.Message == step.message; written != (step.wait == 0) {
			t.Errorf("%s: the status is %q", step.message, live.Status.Message)
		}
	}
}

func TestKeepAndRelease(t *testing.T) {
	object := newPod()
	hubClient := fake.NewClientBuilder().WithObjects(object).Build()
	w := NewWriter[*corev1.Pod](hubClient, "Pod", "example.com/works", time.Now)
	live := &corev1.Pod{}
	for range 2 { // the second time writes nothing
		if err := w.AddFinalizer(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(object), live); err != nil || !w.HasFinalizer(live) || live.ResourceVersion != object.ResourceVersion {
		t.Errorf("missing finalizer or redundant write: %+v (%v)", live.ObjectMeta, err)
	}
	if err := hubClient.Delete(t.Context(), live.DeepCopy()); err != nil {
		t.Fatal(err)
	}
	if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(object), live); err != nil {
		t.Fatal(err)
	}
	if err := w.RemoveFinalizer(t.Context(), live); err != nil {
		t.Fatal(err)
	}
	if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(object), live); client.IgnoreNotFound(err) != nil || err == nil {
		t.Errorf("object still exists (%v)", err)
	}
}

func TestRequeue(t *testing.T) {
	now := time.Unix(100, 0)
	for name, tc := range map[string]struct {
		wait     time.Duration
		deadline time.Time
		want     time.Duration
	}{
		"neither":                {0, time.Time{}, 0},
		"a wait":                 {time.Second, time.Time{}, time.Second},
		"a deadline":             {0, now.Add(time.Minute), time.Minute},
		"the wait is first":      {time.Second, now.Add(time.Minute), time.Second},
		"the deadline is first":  {time.Second, now.Add(time.Millisecond), time.Millisecond},
		"the deadline is passed": {0, now.Add(-time.Minute), time.Millisecond},
	} {
		if got := Requeue(tc.wait, tc.deadline, now).RequeueAfter; got != tc.want {
			t.Errorf("%s: requeued after %s, want %s", name, got, tc.want)
		}
	}
}

func TestCountWritesShareRateLimit(t *testing.T) {
	hubClient, now := fake.NewClientBuilder().WithStatusSubresource(newPod()).Build(), time.Unix(100, 0)
	w := NewWriter[*corev1.Pod](hubClient, "Pod", "example.com/works", func() time.Time { return now })
	write := func(pod *corev1.Pod, significant bool) time.Duration {
		t.Helper()
		next := pod.DeepCopy()
		next.Status.Message += "."
		wait, err := w.WriteStatus(t.Context(), pod, next, significant)
		if err != nil {
			t.Fatal(err)
		}
		if wait == 0 {
			*pod = *next
		}
		return wait
	}
	pods := make([]*corev1.Pod, countsBurst+2)
	for i := range pods {
		pods[i] = &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("web-", i), UID: types.UID(fmt.Sprint(i))}}
		if err := hubClient.Create(t.Context(), pods[i]); err != nil {
			t.Fatal(err)
		}
		if wait := write(pods[i], false); (wait == maxStatusDelay) != (i >= countsBurst) {
			t.Fatalf("write %d waits %s", i, wait)
		}
	}
	if wait := write(pods[countsBurst], true); wait != 0 {
		t.Errorf("a change of state waits %s", wait)
	}
	for _, want := range []time.Duration{maxStatusDelay / 2, 0} {
		now = now.Add(maxStatusDelay / 2)
		if wait := write(pods[countsBurst+1], false); wait != want {
			t.Errorf("the write waits %s, want %s", wait, want)
		}
	}
}
