package work

import (
	"context"
	"encoding/base64"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
)

// update replaces the live object with the manifest, preserving metadata that the manifest does not set. It skips no-op
// writes.
func (a *applier) update(ctx context.Context, m manifest, want ownership) (*unstructured.Unstructured, error) {
	var live *unstructured.Unstructured
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() (err error) {
		live, err = a.updateOnce(ctx, m, want)
		return err
	})
	return live, err
}

func (a *applier) updateOnce(ctx context.Context, m manifest, want ownership) (*unstructured.Unstructured, error) {
	live, err := a.spokeClient.get(ctx, m.meta)
	if apierrors.IsNotFound(err) {
		if live, err = a.create(ctx, m, want); err == nil {
			a.cache.record(m, want, live)
		}
		return live, err
	}
	if err != nil {
		return nil, err
	}
	if a.cache.upToDate(m, want, live) {
		return live, nil
	}
	desired, changed := toUpdate(m.object, live, want)
	if changed {
		live, err = a.spokeClient.resourceFor(m.meta).Update(ctx, desired, metav1.UpdateOptions{})
		if err != nil {
			return nil, err
		}
	}
	a.cache.record(m, want, live)
	return live, nil
}

// toCreate returns the object to create, with removal keys stripped and the owner set.
func toCreate(required *unstructured.Unstructured, want ownership) *unstructured.Unstructured {
	object := required.DeepCopy()
	object.SetLabels(withoutRemovals(object.GetLabels()))
	object.SetAnnotations(withoutRemovals(object.GetAnnotations()))
	owners, _ := mergeOwner(nil, want)
	object.SetOwnerReferences(owners)
	return object
}

// toUpdate merges the manifest with the live object and reports whether an update is needed.
func toUpdate(required, live *unstructured.Unstructured, want ownership) (*unstructured.Unstructured, bool) {
	labels, labelsChanged := mergeKeys(live.GetLabels(), required.GetLabels())
	annotations, annotationsChanged := mergeKeys(live.GetAnnotations(), required.GetAnnotations())
	owners, ownersChanged := mergeOwner(live.GetOwnerReferences(), want)
	metadataChanged := labelsChanged || annotationsChanged || ownersChanged

	desired := normalize(required)
	if onlyMetadata(required) {
		desired = live.DeepCopy()
	}
	if isAggregatedRole(required) {
		desired.Object["rules"] = live.DeepCopy().Object["rules"]
	}
	desired.SetResourceVersion(live.GetResourceVersion())
	desired.SetLabels(labels)
	desired.SetAnnotations(annotations)
	desired.SetOwnerReferences(owners)
	desired.SetFinalizers(live.GetFinalizers())
	return desired, metadataChanged || !sameContent(desired, live)
}

// onlyMetadata reports whether updates of this kind are limited to labels, annotations and owners, because the cluster
// populates the rest.
func onlyMetadata(object *unstructured.Unstructured) bool {
	switch object.GroupVersionKind().GroupKind().String() {
	case "Namespace", "ServiceAccount", "Pod":
		return true
	}
	return false
}

// isAggregatedRole reports whether the control plane owns the rules of a ClusterRole. Replacing them would revoke its permissions until
// they are aggregated again, so OCM's work agent keeps them.
func isAggregatedRole(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind().GroupKind().String() == "ClusterRole.rbac.authorization.k8s.io" && object.Object["aggregationRule"] != nil
}

// sameContent compares two objects, ignoring status and metadata, which is merged separately.
func sameContent(a, b *unstructured.Unstructured) bool {
	return equality.Semantic.DeepEqual(content(a), content(b))
}

func content(object *unstructured.Unstructured) map[string]any {
	content := maps.Clone(object.Object)
	delete(content, "metadata")
	delete(content, "status")
	return content
}

// normalize converts a Secret to the form returned by the API server, for comparison.
func normalize(required *unstructured.Unstructured) *unstructured.Unstructured {
	object := required.DeepCopy()
	if object.GroupVersionKind().GroupKind().String() != "Secret" {
		return object
	}
	plain, _, _ := unstructured.NestedStringMap(object.Object, "stringData")
	data, _, _ := unstructured.NestedMap(object.Object, "data")
	if data == nil {
		data = map[string]any{}
	}
	for key, value := range plain {
		data[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	delete(object.Object, "stringData")
	if len(data) > 0 {
		object.Object["data"] = data
	}
	if object.Object["type"] == nil {
		object.Object["type"] = "Opaque"
	}
	return object
}

// mergeKeys merges required labels or annotations into live and reports whether anything changed. A required key
// "name-" removes "name".
func mergeKeys(live, required map[string]string) (map[string]string, bool) {
	merged := maps.Clone(live)
	if merged == nil {
		merged = map[string]string{}
	}
	changed := false
	for key, value := range required {
		before, found := merged[strings.TrimRight(key, "-")]
		switch {
		case strings.HasSuffix(key, "-"):
			delete(merged, strings.TrimRight(key, "-"))
			changed = changed || found
		case !found || before != value:
			merged[key] = value
			changed = true
		}
	}
	return merged, changed
}

func withoutRemovals(required map[string]string) map[string]string {
	kept := maps.Clone(required)
	maps.DeleteFunc(kept, func(key, _ string) bool { return strings.HasSuffix(key, "-") })
	return kept
}
