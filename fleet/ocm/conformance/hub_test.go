package conformance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// waitTimeout bounds each wait. OCM's agent backs off after errors, so a few retries can take half a minute.
const waitTimeout = time.Minute

// await polls until check returns nil. On timeout, it fails with the last error and a dump of the test's works and
// records.
func (f *fixture) await(what string, check func() error) {
	f.Helper()
	var last error
	err := wait.PollUntilContextTimeout(f.Context(), 20*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	if err != nil {
		f.Fatalf("%s: %v\n%s", what, last, f.dump())
	}
}

// must fails the test on an error.
func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatalf("%v\n%s", err, f.dump())
	}
}

// create creates the work on the hub, and deletes it when the test ends.
func (f *fixture) create(w manifestWork) {
	f.Helper()
	work := newObject("work.open-cluster-management.io/v1", "ManifestWork", f.cluster, w.name, map[string]any{"spec": w.spec()})
	work.SetLabels(w.labels)
	work.SetAnnotations(w.annotations)
	f.must(f.hub.Create(f.Context(), work))
	hub := f.hub
	f.Cleanup(func() { _ = hub.Delete(context.Background(), work) })
}

// update replaces the work's spec, labels and annotations.
func (f *fixture) update(w manifestWork) {
	f.Helper()
	f.must(retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		work := newObject("work.open-cluster-management.io/v1", "ManifestWork", "", "", nil)
		if err := f.hub.Get(f.Context(), f.key(w.name), work); err != nil {
			return err
		}
		work.Object["spec"] = w.spec()
		work.SetLabels(w.labels)
		work.SetAnnotations(w.annotations)
		return f.hub.Update(f.Context(), work)
	}))
}

func (f *fixture) key(work string) client.ObjectKey {
	return client.ObjectKey{Namespace: f.cluster, Name: work}
}

// delete deletes the work without waiting.
func (f *fixture) delete(name string) {
	f.Helper()
	f.must(f.hub.Delete(f.Context(), &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: f.cluster, Name: name}}))
}

// forceDelete removes the work despite its finalizer, as a restore of the hub might.
func (f *fixture) forceDelete(name string) {
	f.Helper()
	f.delete(name)
	patch := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))
	work := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: f.cluster, Name: name}}
	f.must(client.IgnoreNotFound(f.hub.Patch(f.Context(), work, patch)))
	f.awaitGone(name)
}

func (f *fixture) work(name string) (*workv1.ManifestWork, error) {
	work := &workv1.ManifestWork{}
	return work, f.hub.Get(f.Context(), f.key(name), work)
}

// mustWork reads a work that must exist.
func (f *fixture) mustWork(name string) *workv1.ManifestWork {
	f.Helper()
	work, err := f.work(name)
	f.must(err)
	return work
}

// awaitWork waits until the work satisfies all checks, and returns it.
func (f *fixture) awaitWork(name string, checks ...func(*workv1.ManifestWork) error) *workv1.ManifestWork {
	f.Helper()
	var work *workv1.ManifestWork
	f.await("work "+name, func() (err error) {
		if work, err = f.work(name); err != nil {
			return err
		}
		return all(work, checks)
	})
	return work
}

func all[T any](subject T, checks []func(T) error) error {
	var errs []error
	for _, check := range checks {
		errs = append(errs, check(subject))
	}
	return errors.Join(errs...)
}

func (f *fixture) awaitGone(name string) {
	f.Helper()
	f.await("work "+name, func() error {
		work, err := f.work(name)
		return gone(work, err)
	})
}

func gone(object client.Object, err error) error {
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("%s is still there", object.GetName())
}

// fence waits until the agent has applied and reported new works on the same cluster. By then, it has long since begun
// to react to the test's earlier changes.
//
// A test that asserts that the agent ignores a change needs a fence on both sides of it. The agent's own writes trigger
// one more reconcile, which would notice the change by accident.
func (f *fixture) fence() {
	f.Helper()
	for i := range 2 {
		name := fmt.Sprintf("%s-fence-%d-%d", f.namespace, time.Now().UnixNano(), i)
		f.create(manifestWork{name: name, manifests: []object{f.configMap(name, "")}})
		f.awaitWork(name, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
		f.awaitRecord(name, recorded(name))
	}
}

// awaitNextSecond waits until a new transition time would differ from t.
func (f *fixture) awaitNextSecond(t metav1.Time) {
	f.Helper()
	f.await("the clock", func() error {
		if time.Now().Unix() <= t.Unix() {
			return errors.New("it is still that second")
		}
		return nil
	})
}

// dump returns the test's works and records as YAML.
func (f *fixture) dump() string {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	var works workv1.ManifestWorkList
	var records workv1.AppliedManifestWorkList
	text := ""
	if err := f.hub.List(ctx, &works, client.InNamespace(f.cluster)); err != nil {
		text += err.Error()
	}
	if err := spoke.List(ctx, &records); err != nil {
		text += err.Error()
	}
	for _, work := range works.Items {
		text += f.dumpIfOurs(work.Name, &work)
	}
	for _, record := range records.Items {
		text += f.dumpIfOurs(record.Spec.ManifestWorkName, &record)
	}
	return text
}

func toJSON(value any) any {
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(err) // test literals always encode
	}
	var decoded any
	if err := json.Unmarshal(encoded, &decoded); err != nil {
		panic(err)
	}
	return decoded
}

func (f *fixture) dumpIfOurs(work string, subject client.Object) string {
	if len(work) < len(f.namespace) || work[:len(f.namespace)] != f.namespace {
		return ""
	}
	subject.SetManagedFields(nil)
	encoded, err := yaml.Marshal(subject)
	if err != nil {
		return err.Error()
	}
	return "---\n" + string(encoded)
}

func keyOf(object client.Object) client.ObjectKey { return client.ObjectKeyFromObject(object) }

// addCondition adds a condition to the work's status, as another writer.
func (f *fixture) addCondition(name, kind string) {
	f.Helper()
	f.must(retry.RetryOnConflict(wait.Backoff{Steps: 100, Duration: time.Millisecond, Jitter: 1}, func() error {
		work, err := f.work(name)
		if err != nil {
			return err
		}
		meta.SetStatusCondition(&work.Status.Conditions, metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: "Test"})
		return f.hub.Status().Update(f.Context(), work)
	}))
}
