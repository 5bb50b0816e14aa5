package dispatch

import (
	"maps"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	"wheelwright.dev/wheelwright/shared/sign"
)

// FieldManager is the field manager with which the work agent applies our objects. OCM requires the prefix work-agent.
const FieldManager = "work-agent-wheelwright"

// WorkGroupVersionKind identifies the ManifestWork kind.
var WorkGroupVersionKind = schema.GroupVersionKind{Group: "work.open-cluster-management.io", Version: "v1", Kind: "ManifestWork"}

// Delivery is content for one cluster on behalf of an owner.
type Delivery struct {
	// Cluster is the ManagedCluster's name, which is also the namespace of its works.
	Cluster string
	Owner   Owner
	Content *Content
	// Annotations are stored on the work, and returned in Work.Annotations. They are written with the content, and
	// never trigger a write themselves.
	Annotations map[string]string
	// Existing prevents recreating a work that was deleted after it was listed.
	Existing bool
	// Handover is written with the content, and never triggers a write itself. It may be nil.
	Handover *handover.Statement
	// ShareDefinitions requests that the definitionSnapshot be sent in a separate work. It never triggers a write
	// itself.
	ShareDefinitions bool
	// Paced allows Deliver to return a *PostponedError.
	Paced bool
	// History makes the progress deadline count from the loss of health.
	History History
}

// Features lists the hub's ManifestWork API features that the oldest supported OCM release lacks.
type Features struct {
	// FeedbackWatch is true if manifestConfigs accept feedbackScrapeType. Other hubs prune or reject the field, and
	// their agents poll.
	FeedbackWatch bool
}

// Terms are the current settings for writing works.
type Terms struct {
	Features
	// Ring signs the objects that have a signature field. If nil, nothing is signed.
	Ring *sign.Ring
}

// SigningEpoch identifies the signing key and its epoch. A work from another epoch is rewritten at a new revision.
func (t Terms) SigningEpoch() string {
	if t.Ring == nil {
		return ""
	}
	return t.Ring.SigningEpoch()
}

// Pack builds the work for a delivery, at a new revision. The sequence must exceed all earlier ones for this object and
// cluster. Fields that OCM would default are set explicitly, to keep later comparisons stable. The result is
// unstructured, because the typed API of an older OCM release would drop newer fields.
func Pack(d Delivery, terms Terms, sequence int64) (*unstructured.Unstructured, error) {
	revision := newRevision(d.Content)
	manifest, err := d.manifest(terms.Ring, revision, sequence)
	if err != nil {
		return nil, err
	}
	config := d.Content.healthObject().manifestConfig()
	config["feedbackRules"] = []any{map[string]any{
		"type":      "JSONPaths",
		"jsonPaths": d.Content.feedback(revision),
	}}
	if terms.FeedbackWatch {
		config["feedbackScrapeType"] = "Watch"
	}
	manifests, configs := []any{manifest}, []any{config}
	if d.Content.observation != nil {
		manifests, configs = []any{d.Content.object.Object, manifest}, []any{d.Content.manifestConfig(), config}
	}
	work := newWork(d.Cluster, d.Content, manifests, configs, "Foreground")
	labels := work.GetLabels()
	labels[KindLabel] = KindObject
	if d.Owner.Kind == AddonOwner {
		labels[KindLabel] = KindQuestion
		// Queries are garbage-collected with the addon.
		work.SetOwnerReferences([]metav1.OwnerReference{{
			APIVersion: addonv1alpha1.GroupVersion.String(), Kind: AddonOwner, Name: d.Owner.Name, UID: d.Owner.UID,
		}})
	}
	labels[OwnerUIDLabel] = string(d.Owner.UID)
	annotations := work.GetAnnotations()
	maps.Copy(annotations, d.Annotations)
	annotations[OwnerAnnotation] = d.Owner.String()
	annotations[RevisionAnnotation] = revision
	d.Content.annotateChunks(annotations)
	d.annotateDefinitions(annotations)
	d.Content.annotateSecrets(annotations)
	if d.Handover != nil {
		annotations[handover.Annotation] = d.Handover.Encode()
	}
	if d.Content.healthObject().signed != nil && terms.Ring != nil {
		labels[SigningEpochLabel] = terms.SigningEpoch()
		labels[SealLabel] = labels[SigningEpochLabel]
		annotations[SequenceAnnotation] = strconv.FormatInt(sequence, 10)
	}
	work.SetLabels(labels)
	work.SetAnnotations(annotations)
	return work, nil
}

// manifest returns the health object's manifest for one cluster. Unchanged fields share memory with the content.
func (d Delivery) manifest(ring *sign.Ring, revision string, sequence int64) (map[string]any, error) {
	healthObject := d.Content.healthObject()
	manifest := maps.Clone(healthObject.object.Object)
	spec, _ := manifest["spec"].(map[string]any)
	spec = maps.Clone(spec)
	if spec == nil {
		spec = map[string]any{}
	}
	spec["revision"], manifest["spec"] = revision, spec
	if healthObject.signed == nil || ring == nil {
		return manifest, nil
	}
	statement := sign.Statement{
		Subject: sign.Subject{
			Cluster: d.Cluster, Kind: healthObject.object.GetKind(), Namespace: healthObject.Namespace(), Name: healthObject.object.GetName(),
		},
		Revision: revision, Sequence: sequence, Spec: healthObject.signed, Requires: d.Content.requires,
	}
	if d.sharesDefinitions() {
		_, statement.Spec = d.Content.definitions.split()
		statement.Definitions = d.Content.definitions.digest
		statement.Requires = append(slices.Clip(statement.Requires), capability.SharedDefinitions)
	}
	envelope, err := ring.Sign(statement)
	if err != nil {
		return nil, err
	}
	if spec["signed"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(envelope); err != nil {
		return nil, err
	}
	return manifest, d.addHandover(manifest, ring, revision)
}

// NextSequence returns the sequence that follows the previous work, which may be nil. It is based on the clock, so it
// also increases after a work is deleted or the hub is restored from a backup.
func NextSequence(previous metav1.Object, now time.Time) int64 {
	next := now.UnixMicro()
	if previous == nil {
		return next
	}
	last, ok := sequenceOf(previous.GetAnnotations())
	if !ok {
		return next
	}
	return max(next, last+1)
}

// WrittenAt returns when a work's content was written, based on its sequence, or zero if it has none.
func WrittenAt(work metav1.Object) time.Time { return writtenAt(work.GetAnnotations()) }

// WrittenAt returns when the work's content was written, or zero.
func (w Work) WrittenAt() time.Time { return writtenAt(w.Annotations) }

func writtenAt(annotations map[string]string) time.Time {
	sequence, ok := sequenceOf(annotations)
	if !ok {
		return time.Time{}
	}
	return time.UnixMicro(sequence)
}

func sequenceOf(annotations map[string]string) (int64, bool) {
	sequence, err := strconv.ParseInt(annotations[SequenceAnnotation], 10, 64)
	return sequence, err == nil
}

// PackNamespace builds the work that delivers a namespace. Deleting the work orphans the namespace: Wheelwright never
// deletes it.
func PackNamespace(cluster, namespace string) (*unstructured.Unstructured, error) {
	content, err := NewContent(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": namespace},
	}}, schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
	if err != nil {
		return nil, err
	}
	work := newWork(cluster, content, []any{content.object.Object}, []any{content.manifestConfig()}, "Orphan")
	labels := work.GetLabels()
	labels[KindLabel] = KindNamespace
	labels[NamespaceLabel] = namespace
	work.SetLabels(labels)
	return work, nil
}

func newWork(cluster string, content *Content, manifests, configs []any, propagation string) *unstructured.Unstructured {
	work := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{
			"workload":        map[string]any{"manifests": manifests},
			"deleteOption":    map[string]any{"propagationPolicy": propagation},
			"manifestConfigs": configs,
		},
	}}
	work.SetGroupVersionKind(WorkGroupVersionKind)
	work.SetNamespace(cluster)
	work.SetName(content.WorkName())
	work.SetLabels(map[string]string{})
	if content.Namespace() != "" {
		work.SetLabels(map[string]string{NamespaceLabel: content.Namespace()})
	}
	work.SetAnnotations(map[string]string{
		ContentHashAnnotation: content.Hash(),
		ObjectAnnotation:      content.Describe(),
	})
	return work
}

func (c *Content) manifestConfig() map[string]any {
	identifier := map[string]any{
		"group":    c.resource.Group,
		"resource": c.resource.Resource,
		"name":     c.object.GetName(),
	}
	if c.Namespace() != "" {
		identifier["namespace"] = c.Namespace()
	}
	return map[string]any{
		"resourceIdentifier": identifier,
		"updateStrategy": map[string]any{
			"type":            "ServerSideApply",
			"serverSideApply": map[string]any{"force": true, "fieldManager": FieldManager},
		},
	}
}

// Revision returns the revision that a work carries.
func Revision(work metav1.Object) string { return work.GetAnnotations()[RevisionAnnotation] }
