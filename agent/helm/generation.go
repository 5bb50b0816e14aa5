package helm

import (
	"maps"

	"helm.sh/helm/v3/pkg/kube"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	"wheelwright.dev/wheelwright/internal/component/takeover"
)

// keepGenerations leaves the bookkeeping annotations of adopted Deployments as they are, because any change of them raises the generation.
// Labels name the release instead, until an upgrade changes the Deployment's spec. It replaces entries of original.
func (c *kubeClient) keepGenerations(original, target kube.ResourceList) error {
	o := c.operation
	for i, previous := range original {
		if !takeover.CountsAnnotations(contentOf(previous)) {
			continue
		}
		next := target.Get(previous)
		found, err := o.getLive(cloneAll(kube.ResourceList{previous}))
		if err != nil {
			return err
		}
		if next == nil || len(found) == 0 {
			continue
		}
		live := contentOf(found[0])
		hasLabels := live.GetLabels()[helmrecord.NameLabel] != ""
		isUnchanged := hasLabels && equality.Semantic.DeepEqual(contentOf(previous).Object["spec"], contentOf(next).Object["spec"])
		switch {
		case o.ref().fitsLabels(live) && (isUnchanged || o.adopted.Has(keyOf(next)) && !o.ref().isOnlyMarkOf(live)):
			next.Object = o.ref().withMarksOf(live, contentOf(next))
		case hasLabels: // Helm removes what only the previous manifest has
			marked, clone := contentOf(previous).DeepCopy(), *previous
			marked.SetAnnotations(labels.Merge(takeover.Marks(live), marked.GetAnnotations()))
			o.ref().label(marked)
			clone.Object, original[i] = marked, &clone
		}
	}
	return nil
}

// fitsLabels reports whether labels can name the release on a live object: it needs them, and no annotation contradicts them.
func (r releaseRef) fitsLabels(live *unstructured.Unstructured) bool {
	annotations := live.GetAnnotations()
	return takeover.CountsAnnotations(live) && annotations[helmrecord.StorageAnnotation] == "" &&
		(annotations[releaseNameAnnotation] == "" || r.matchesForHelm(annotations))
}

// isOnlyMarkOf reports whether the bookkeeping annotations of a live object are exactly those of the release.
func (r releaseRef) isOnlyMarkOf(live *unstructured.Unstructured) bool {
	return releaseOf(live) == r.String() && !helmrecord.IsLabeled(live) &&
		maps.Equal(takeover.Marks(live), labels.Set{releaseNameAnnotation: r.name, releaseNamespaceAnnotation: r.target})
}

// withMarksOf returns a copy of a manifest with the bookkeeping annotations of live instead of those of the release, and with its labels.
func (r releaseRef) withMarksOf(live, manifest *unstructured.Unstructured) *unstructured.Unstructured {
	marked, annotations := manifest.DeepCopy(), manifest.GetAnnotations()
	for _, key := range []string{releaseNameAnnotation, releaseNamespaceAnnotation, helmrecord.StorageAnnotation} {
		delete(annotations, key)
	}
	if annotations = labels.Merge(takeover.Marks(live), annotations); len(annotations) == 0 {
		annotations = nil
	}
	marked.SetAnnotations(annotations)
	r.label(marked)
	return marked
}

// label is like mark, but sets no annotations.
func (r releaseRef) label(owned client.Object) {
	owned.SetLabels(labels.Merge(owned.GetLabels(), labels.Set{managedByLabel: "Helm", helmrecord.NameLabel: r.name, helmrecord.StorageLabel: r.storage}))
}

// markAdopted is like mark, but preserves the generation of a live object.
func (r releaseRef) markAdopted(owned client.Object) {
	if live, ok := owned.(*unstructured.Unstructured); ok && r.fitsLabels(live) {
		r.label(owned)
	} else {
		r.mark(owned)
	}
}
