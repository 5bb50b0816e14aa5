package inuse

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/object"
)

const pageSize = 250

// userKinds are pods, and the controllers that replace a lost pod from an outdated template. A pod comes last, because its name is the least
// stable one for a message.
var userKinds = []schema.GroupVersionKind{
	appsv1.SchemeGroupVersion.WithKind("ReplicaSet"), appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
	batchv1.SchemeGroupVersion.WithKind("Job"), corev1.SchemeGroupVersion.WithKind("Pod"),
}

// Error means that an object is in use. It wraps a *custody.WaitError, so the deletion is deferred as for a successor.
type Error struct {
	// User has the kind, name and resource version of the first object that needs it.
	User *unstructured.Unstructured
}

func (e *Error) Error() string { return "is still used by " + object.KeyOf(e.User).String() }

func (e *Error) Unwrap() error { return &custody.WaitError{Why: e.Error()} }

// Finder finds the users of objects for one round of deletions, and lists each namespace once. It is safe for
// concurrent use.
type Finder struct {
	readers []client.Reader
	// current are the manifests of the new revision.
	current []*unstructured.Unstructured

	mutex sync.Mutex
	users map[string]map[reference]*unstructured.Unstructured
}

// NewFinder returns a Finder that uses the first reader with permission. Kinds that no reader may list do not delay a
// deletion. current holds the manifests of the new revision.
func NewFinder(current []*unstructured.Unstructured, readers ...client.Reader) *Finder {
	return &Finder{readers: readers, current: current, users: map[string]map[reference]*unstructured.Unstructured{}}
}

// Check returns an *Error if an object is in use. f may be nil, and finds nothing then.
func (f *Finder) Check(ctx context.Context, key object.Key) error {
	if f == nil || key.Group != "" || !slices.Contains([]string{configMapKind, secretKind, accountKind, claimKind}, key.Kind) {
		return nil
	}
	if f.isReplaced(key) {
		return nil
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.users[key.Namespace] == nil {
		users := map[reference]*unstructured.Unstructured{}
		for _, kind := range userKinds {
			if err := f.collect(ctx, kind, key.Namespace, users); err != nil {
				// Not wrapped, or NotFound would be mistaken for a deleted object.
				return fmt.Errorf("looking for a %s that uses it: %v", kind.Kind, err)
			}
		}
		f.users[key.Namespace] = users
	}
	if user := f.users[key.Namespace][reference{key.Kind, key.Name}]; user != nil {
		return &Error{User: user}
	}
	return nil
}

// isReplaced reports whether the new revision's pods need an object too. Something else provides it then, such as the hub or a secrets
// operator, which cannot do so while the old one exists. Waiting for these pods would never end.
func (f *Finder) isReplaced(key object.Key) bool {
	for _, manifest := range f.current {
		if manifest.GetNamespace() != key.Namespace {
			continue
		}
		for _, path := range [][]string{{"spec"}, {"spec", "template", "spec"}, {"spec", "jobTemplate", "spec", "template", "spec"}} {
			// A custom resource may have something other than a pod's spec there.
			if pod, err := podSpecAt(manifest, path); err == nil && len(pod.Containers) > 0 && requiredBy(pod).Has(reference{key.Kind, key.Name}) {
				return true
			}
		}
	}
	return false
}

func (f *Finder) collect(ctx context.Context, kind schema.GroupVersionKind, namespace string, users map[reference]*unstructured.Unstructured) error {
	for next := ""; ; {
		page := &unstructured.UnstructuredList{}
		page.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		err := f.read(func(reader client.Reader) error {
			return reader.List(ctx, page, client.InNamespace(namespace), client.Limit(pageSize), client.Continue(next))
		})
		if err != nil {
			return err
		}
		for i := range page.Items {
			pod, err := f.podSpecOf(ctx, &page.Items[i])
			if err != nil {
				return err
			}
			for used := range requiredBy(pod) {
				if users[used] == nil {
					users[used] = stubOf(&page.Items[i])
				}
			}
		}
		if next = page.GetContinue(); next == "" {
			return nil
		}
	}
}

// podSpecOf returns the spec of the pods that user runs or would create, which is empty if there are none.
func (f *Finder) podSpecOf(ctx context.Context, user *unstructured.Unstructured) (*corev1.PodSpec, error) {
	if !isActive(user, time.Now()) {
		return &corev1.PodSpec{}, nil
	}
	source, path := user, []string{"spec", "template", "spec"}
	switch user.GetKind() {
	case "Pod":
		path = []string{"spec"}
	case "StatefulSet": // until a rolling update ends, it recreates the pods that are not updated yet from the previous revision
		revision, _, _ := unstructured.NestedString(user.Object, "status", "currentRevision")
		if strategy, _, _ := unstructured.NestedString(user.Object, "spec", "updateStrategy", "type"); revision == "" || strategy == "OnDelete" {
			break
		}
		source, path = &unstructured.Unstructured{}, append([]string{"data"}, path...)
		source.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("ControllerRevision"))
		err := f.read(func(reader client.Reader) error {
			return reader.Get(ctx, client.ObjectKey{Namespace: user.GetNamespace(), Name: revision}, source)
		})
		if client.IgnoreNotFound(err) != nil {
			return nil, err
		}
	}
	return podSpecAt(source, path)
}

func podSpecAt(source *unstructured.Unstructured, path []string) (*corev1.PodSpec, error) {
	pod := &corev1.PodSpec{}
	value, _, _ := unstructured.NestedFieldNoCopy(source.Object, path...)
	fields, _ := value.(map[string]any)
	return pod, runtime.DefaultUnstructuredConverter.FromUnstructured(fields, pod)
}

// isActive counts a terminating pod until its grace period ends: it may need its account to shut down, but its node may be gone for good.
func isActive(user *unstructured.Unstructured, now time.Time) bool {
	deletion := user.GetDeletionTimestamp()
	switch user.GetKind() {
	case "Pod":
		phase, _, _ := unstructured.NestedString(user.Object, "status", "phase")
		return phase != string(corev1.PodSucceeded) && phase != string(corev1.PodFailed) && (deletion == nil || now.Before(deletion.Time))
	case "Job":
		return deletion == nil && jobrun.ResultOf(user) == ""
	}
	replicas, _, _ := unstructured.NestedInt64(user.Object, "spec", "replicas")
	return deletion == nil && replicas > 0
}

func (f *Finder) read(read func(client.Reader) error) error {
	for _, reader := range f.readers {
		if err := read(reader); !apierrors.IsForbidden(err) {
			return err
		}
	}
	return nil
}

func stubOf(user *unstructured.Unstructured) *unstructured.Unstructured {
	stub := &unstructured.Unstructured{}
	stub.SetGroupVersionKind(user.GroupVersionKind())
	stub.SetNamespace(user.GetNamespace())
	stub.SetName(user.GetName())
	stub.SetResourceVersion(user.GetResourceVersion())
	return stub
}
