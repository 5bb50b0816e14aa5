package helm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/internal/platform/objectwatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The metadata with which Helm marks the objects of a release.
const (
	managedByLabel             = "app.kubernetes.io/managed-by"
	releaseNameAnnotation      = helmrecord.NameAnnotation
	releaseNamespaceAnnotation = helmrecord.NamespaceAnnotation
)

// Limits on what is kept in memory for one release.
const (
	maxObjects       = 10_000
	maxManifestBytes = 64 << 20
)

// monitoredRelease is the latest revision of a release.
type monitoredRelease struct {
	record recordInfo
	ref    releaseRef
	// description holds the cause of a test failure, if any.
	description string
	// trusted is false if the Component has the agent's permissions and the record is not signed.
	trusted bool
	objects []*monitoredObject
	// autoscalers are those in the manifest. The cache of the cluster's autoscalers may not show them yet.
	autoscalers []*unstructured.Unstructured
}

// monitoredObject is an object in the manifest of a release.
type monitoredObject struct {
	// stub identifies the object. manifest is its JSON, which is kept only if drift is corrected.
	stub     *unstructured.Unstructured
	manifest []byte
	// job is the manifest of a Job, and nil for other kinds.
	job *unstructured.Unstructured

	watch *objectwatch.Subscription
	// current is cleared when the object may have changed since result was computed, with these ignored fields.
	current atomic.Bool
	result  objectResult
	err     error
	ignored ignore.Paths
	// compared is set if result includes a check for drift.
	compared bool
	// resourceVersion is the version of the live object that was assessed, or "".
	resourceVersion string

	repairs repairHistory
	// repaired is set if the latest assessment wrote the object.
	repaired bool
	// noopPatch identifies a patch that a dry run found to have no effect.
	noopPatch string
}

// load reads the objects of a revision from its record.
func (m *Monitor) load(ctx context.Context, subject Subject, record recordInfo) (*monitoredRelease, error) {
	namespace, secret := subject.Component.Namespace, &corev1.Secret{}
	if err := m.agent.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: record.secret}, secret); err != nil {
		return nil, err
	}
	stored, err := m.workers.Release(ctx, string(subject.Component.UID), secret.Data["release"], record.exact)
	if err != nil {
		return nil, err
	}
	signed := helmrecord.IsSigned(m.hasher, secret) && secret.ResourceVersion == record.resourceVersion
	loaded := &monitoredRelease{
		record: record, ref: releaseRef{storage: namespace, target: cmp.Or(stored.Namespace, namespace), name: record.release},
		description: stored.Description, trusted: signed || subject.Actor.Config.Impersonate.UserName != "",
	}
	size := 0
	for _, document := range stored.Objects {
		if size += len(document); size > maxManifestBytes {
			return nil, fmt.Errorf("its manifest exceeds %d bytes: split the chart", maxManifestBytes)
		}
		decoded := &unstructured.Unstructured{}
		if err := decoded.UnmarshalJSON(document); err != nil {
			return nil, errors.New("its manifest has a document that is not a Kubernetes object") // the error would quote it
		}
		if err := loaded.add(decoded); err != nil {
			return nil, err
		}
	}
	loaded.dropDuplicates()
	return loaded, nil
}

// add expands lists, as Helm does.
func (r *monitoredRelease) add(desired *unstructured.Unstructured) error {
	if desired.IsList() {
		return desired.EachListItem(func(item runtime.Object) error { return r.add(item.(*unstructured.Unstructured)) })
	}
	if desired.GetName() == "" {
		return nil // an empty list, or an object with a generated name, which Helm cannot find again either
	}
	if len(r.objects) == maxObjects {
		return fmt.Errorf("it has more than %d objects: split the chart", maxObjects)
	}
	if desired.GetNamespace() == "" {
		desired.SetNamespace(r.ref.target) // removed again if the kind turns out to be cluster-scoped
	}
	added := &monitoredObject{stub: &unstructured.Unstructured{}}
	if jobrun.IsJob(object.KeyOf(desired)) {
		added.job = desired
	}
	added.stub.SetGroupVersionKind(desired.GroupVersionKind())
	added.stub.SetNamespace(desired.GetNamespace())
	added.stub.SetName(desired.GetName())
	if desired.Object["spec"] != nil {
		added.stub.Object["spec"] = map[string]any{} // only objects with a spec can be autoscaled
	}
	r.objects = append(r.objects, added)
	if !r.correctsDrift() {
		return nil
	}
	if desired.GetKind() == "HorizontalPodAutoscaler" {
		r.autoscalers = append(r.autoscalers, desired)
	}
	r.ref.mark(desired)
	var err error
	added.manifest, err = desired.MarshalJSON()
	return err
}

// dropDuplicates keeps the last manifest of an object that a chart renders twice. Their repairs would undo each other.
func (r *monitoredRelease) dropDuplicates() {
	last := map[object.Key]*monitoredObject{}
	for _, member := range r.objects {
		last[object.KeyOf(member.stub)] = member
	}
	r.objects = slices.DeleteFunc(r.objects, func(member *monitoredObject) bool { return last[object.KeyOf(member.stub)] != member })
}

func (r *monitoredRelease) correctsDrift() bool {
	return r.record.correctDrift && r.trusted && r.record.byStep && r.record.status == release.StatusDeployed
}

// isReadyForTests reports whether the latest assessment found everything but the tests healthy.
func (r *monitoredRelease) isReadyForTests() bool {
	return r.record.status == release.StatusDeployed &&
		!slices.ContainsFunc(r.objects, func(member *monitoredObject) bool { return member.err != nil || member.result.problem != nil })
}

func (r *monitoredRelease) close() {
	for _, member := range r.objects {
		member.watch.Cancel()
	}
}

// summary lists up to limit objects for the Component's status, and prefers the unhealthy ones.
func (r *monitoredRelease) summary(limit int) corev1alpha1.HelmRelease {
	summary := corev1alpha1.HelmRelease{Name: r.record.release, Revision: int64(r.record.revision)}
	roomForHealthy := limit
	for _, member := range r.objects {
		if member.result.problem != nil {
			roomForHealthy--
		}
	}
	for _, member := range r.objects {
		if member.result.expired {
			continue
		}
		healthy := member.result.problem == nil
		if len(summary.Objects) == limit || healthy && roomForHealthy <= 0 {
			summary.OmittedObjects++
			continue
		}
		if healthy {
			roomForHealthy--
		}
		summary.Objects = append(summary.Objects, corev1alpha1.HelmObject{
			APIVersion: member.stub.GetAPIVersion(), Kind: member.stub.GetKind(), Namespace: member.stub.GetNamespace(), Name: member.stub.GetName(),
		})
	}
	return summary
}

// releaseOf returns the release that owns an object as namespace/name, or "". The namespace is that of its records.
func releaseOf(object metav1.Object) string {
	if owner := helmrecord.ReleaseOf(object); owner.Name != "" {
		return owner.String()
	}
	return ""
}

func withEntry(entries map[string]string, key, value string) map[string]string {
	if entries == nil {
		entries = map[string]string{}
	}
	entries[key] = value
	return entries
}
