package jobrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// byHolder indexes the Jobs that have the finalizer by their OwnerAnnotation.
const byHolder = "wheelwright.job-holder"

// Recorder has the runs of all Components of a cluster. It acts with the agent's permissions, so that a finalizer can be removed after a
// Component has lost its own. It is safe for concurrent use.
type Recorder struct {
	mgr      ctrl.Manager
	trackers *tracker.Store
	hasher   keyedhash.Hasher
}

// NewRecorder adds a watch of the metadata of Jobs to a manager that has not started yet.
func NewRecorder(ctx context.Context, mgr ctrl.Manager, trackers *tracker.Store, hasher keyedhash.Hasher) (*Recorder, error) {
	if err := mgr.GetFieldIndexer().IndexField(ctx, metadataOnly(), byHolder, holderOf); err != nil {
		return nil, fmt.Errorf("indexing Jobs by Component: %w", err)
	}
	return &Recorder{mgr: mgr, trackers: trackers, hasher: hasher}, nil
}

func metadataOnly() *metav1.PartialObjectMetadata {
	job := &metav1.PartialObjectMetadata{}
	job.SetGroupVersionKind(Kind)
	return job
}

func holderOf(job client.Object) []string {
	if holder := job.GetAnnotations()[OwnerAnnotation]; strings.Contains(holder, "/") && IsHeld(job) {
		return []string{holder}
	}
	return nil
}

// Source enqueues a Component when a Job that it holds changes, even if the Component no longer exists.
func (r *Recorder) Source() source.Source {
	enqueue := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, job client.Object) (requests []reconcile.Request) {
		for _, holder := range holderOf(job) {
			namespace, name, _ := strings.Cut(holder, "/")
			requests = append(requests, reconcile.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}})
		}
		return requests
	})
	return source.Kind[client.Object](r.mgr.GetCache(), metadataOnly(), enqueue)
}

// Collect records the results of the Jobs that a Component holds, and releases those that have ended. It releases all of them if the
// Component is being deleted or gone. It needs no rendering, so a broken Component blocks no deletion. It must not overlap with a reconcile
// of that Component.
func (r *Recorder) Collect(ctx context.Context, name types.NamespacedName) error {
	held := &metav1.PartialObjectMetadataList{}
	held.SetGroupVersionKind(Kind.GroupVersion().WithKind("JobList"))
	if err := r.mgr.GetCache().List(ctx, held, client.MatchingFields{byHolder: name.String()}); err != nil || len(held.Items) == 0 {
		return err
	}
	component := &corev1alpha1.Component{}
	err := r.mgr.GetClient().Get(ctx, name, component)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading Component %s: %w", name, err)
	}
	isGone, owner := err != nil || component.DeletionTimestamp != nil, object.OwnerFor(component)
	runs := r.Begin(owner, func(ctx context.Context, jobs []corev1alpha1.JobRun) error {
		ledger, err := r.trackers.Load(ctx, owner)
		if err == nil {
			_, err = r.trackers.SaveJobs(ctx, owner, ledger, jobs)
		}
		return err
	})
	var errs []error
	for i := range held.Items {
		live, err := r.Read(ctx, client.ObjectKeyFromObject(&held.Items[i]))
		switch {
		case live == nil || !slices.Contains(holderOf(live), name.String()):
		case isGone:
			err = r.release(ctx, live)
		default:
			_, err = runs.Observe(ctx, live, VersionOf(live))
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// Read returns a Job from the API server, or nil. A cache may be too old to decide that a Job has to be created.
func (r *Recorder) Read(ctx context.Context, name client.ObjectKey) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(Kind)
	if err := r.mgr.GetAPIReader().Get(ctx, name, live); apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("reading Job %s: %w", name, err)
	}
	live.SetManagedFields(nil)
	return live, nil
}

// Lookup returns owner's run of a version of a Job. isKnown is false if owner has no record of any version. To decide whether to create the
// Job, call it after the Job was found missing: its result is recorded before it can disappear.
func (r *Recorder) Lookup(ctx context.Context, owner object.Owner, key object.Key, version string) (run Run, isKnown bool, err error) {
	jobs, err := r.trackers.Jobs(ctx, owner)
	i := indexOf(jobs, key)
	if i < 0 {
		return Run{}, false, err
	}
	// After the hash key was lost, versions cannot be compared, and not running a Job is the safer choice.
	if recorded, wanted := jobs[i].Version, r.hasher.Rehash(version); version != AnyVersion && recorded != wanted && keyedhash.SameKey(recorded, wanted) {
		return Run{}, true, nil
	}
	return Run(jobs[i]), true, nil
}

// Find is Lookup for a Job that is missing. It also accepts a result that another Component of the namespace has seen: one that shares the
// Job, or had it before.
func (r *Recorder) Find(ctx context.Context, owner object.Owner, key object.Key, version string) (run Run, isKnown bool, err error) {
	if run, isKnown, err = r.Lookup(ctx, owner, key, version); err != nil || run.Result != "" {
		return run, isKnown, err
	}
	others, err := r.trackers.JobsIn(ctx, owner.Namespace)
	for _, other := range others {
		if KeyOf(other) == key && other.Version == r.hasher.Rehash(version) && other.UID != "" && other.Result != "" && !other.Retry {
			return Run(other), true, nil
		}
	}
	return run, isKnown, err
}

// KeyOf identifies the Job of a record.
func KeyOf(run corev1alpha1.JobRun) object.Key {
	return object.Key{Group: Kind.Group, Kind: Kind.Kind, Namespace: run.Namespace, Name: run.Name}
}

func indexOf(jobs []corev1alpha1.JobRun, key object.Key) int {
	return slices.IndexFunc(jobs, func(run corev1alpha1.JobRun) bool { return KeyOf(run) == key })
}

// metadataPatch is a strategic merge patch. It does not conflict with status updates, and the UID keeps it from changing a successor.
type metadataPatch struct {
	UID              types.UID         `json:"uid"`
	Annotations      map[string]string `json:"annotations,omitempty"`
	AddFinalizers    []string          `json:"finalizers,omitempty"`
	RemoveFinalizers []string          `json:"$deleteFromPrimitiveList/finalizers,omitempty"`
}

func (r *Recorder) release(ctx context.Context, live *unstructured.Unstructured) error {
	return r.patch(ctx, live, metadataPatch{RemoveFinalizers: []string{Finalizer}})
}

func (r *Recorder) patch(ctx context.Context, live *unstructured.Unstructured, change metadataPatch) error {
	change.UID = live.GetUID()
	body, _ := json.Marshal(map[string]metadataPatch{"metadata": change}) // strings always encode
	err := r.mgr.GetClient().Patch(ctx, live.DeepCopy(), client.RawPatch(types.StrategicMergePatchType, body))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("updating the finalizers of %s: %w", object.KeyOf(live), err)
	}
	return nil
}
