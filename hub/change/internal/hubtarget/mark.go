package hubtarget

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// appliedKeys is the value of changev1alpha1.AppliedKeysAnnotation.
type appliedKeys struct {
	// Object distinguishes the object from a copy that carries its annotations.
	Object      string   `json:"object"`
	Labels      []string `json:"labels,omitempty"`
	Annotations []string `json:"annotations,omitempty"`
	hubset.Pause
}

// keysOf parses the mark of an object, and reports whether it is valid.
func keysOf(object client.Object) (appliedKeys, bool) {
	var keys appliedKeys
	if json.Unmarshal([]byte(object.GetAnnotations()[changev1alpha1.AppliedKeysAnnotation]), &keys) != nil || keys.Object != hubset.ID(object).String() {
		return appliedKeys{}, false
	}
	return keys, true
}

// namedSpace reads the annotation that names a Space. Anyone who can edit the object can write anything there.
func namedSpace(object client.Object) (client.ObjectKey, bool) {
	namespace, name, _ := strings.Cut(object.GetAnnotations()[changev1alpha1.AppliedByAnnotation], "/")
	return client.ObjectKey{Namespace: namespace, Name: name}, len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) == 0
}

// appliedBy returns the Space that applied an object, if any.
func appliedBy(object client.Object) (client.ObjectKey, bool) {
	key, isNamed := namedSpace(object)
	_, isValid := keysOf(object)
	return key, isNamed && isValid
}

// toolMarks are the labels and annotations by which other tools track their objects.
var toolMarks = []struct{ tool, key string }{
	{"Flux", "kustomize.toolkit.fluxcd.io/name"},
	{"Flux", "helm.toolkit.fluxcd.io/name"},
	{"Argo CD", "argocd.argoproj.io/tracking-id"},
	{"Argo CD", "argocd.argoproj.io/instance"},
	{"Rancher Fleet", "objectset.rio.cattle.io/id"},
	{"Helm", "meta.helm.sh/release-name"},
}

// foreignManager describes the other manager of an object, or returns "". Tool marks that are declared in git are
// ignored.
func foreignManager(object client.Object) string {
	if owner := metav1.GetControllerOf(object); owner != nil {
		return fmt.Sprintf("%s is controlled by %s %s: remove it from git", hubset.ID(object), owner.Kind, owner.Name)
	}
	if base := object.GetAnnotations()[changev1alpha1.OwnedByAnnotation]; base != "" {
		return fmt.Sprintf("%s is the variant of a stage of Space %s: remove it from git, or remove the stage and the annotation %s", hubset.ID(object), base, changev1alpha1.OwnedByAnnotation)
	}
	ours, _ := keysOf(object)
	for _, mark := range toolMarks {
		isSet := object.GetLabels()[mark.key] != "" || object.GetAnnotations()[mark.key] != ""
		if isSet && !slices.Contains(ours.Labels, mark.key) && !slices.Contains(ours.Annotations, mark.key) {
			return fmt.Sprintf("%s is managed by %s: to hand it over, have that stop applying it, and remove %s from its metadata", hubset.ID(object), mark.tool, mark.key)
		}
	}
	return ""
}

// merge returns the updated live object, or the object to create if live is nil. The spec is replaced as a whole, which
// drops fields set by hand or by a former manager. Labels and annotations of other writers are preserved.
func merge(live, desired *unstructured.Unstructured, space client.ObjectKey) *unstructured.Unstructured {
	next, before := desired.DeepCopy(), appliedKeys{}
	_, declaresPause, _ := unstructured.NestedFieldNoCopy(desired.Object, "spec", "paused")
	if live != nil {
		declared := next.Object["spec"]
		next = live.DeepCopy()
		before, _ = keysOf(live)
		if spec, hasSpec := declared.(map[string]any); hasSpec {
			if isPaused, _, _ := unstructured.NestedBool(live.Object, "spec", "paused"); isPaused && !declaresPause && !before.DeclaresPause {
				spec["paused"] = true // a user's pause must outlast repairs and commits
			}
			next.Object["spec"] = withConfirmations(spec, live)
		}
	}
	keys, _ := json.Marshal(appliedKeys{ // cannot fail for plain types
		Object: hubset.ID(desired).String(), Labels: slices.Sorted(maps.Keys(desired.GetLabels())), Annotations: slices.Sorted(maps.Keys(desired.GetAnnotations())),
		Pause: hubset.Pause{DeclaresPause: declaresPause},
	})
	next.SetLabels(replaceKeys(next.GetLabels(), before.Labels, labels.Merge(desired.GetLabels(), labels.Set{changev1alpha1.AppliedLabel: "true"})))
	next.SetAnnotations(replaceKeys(next.GetAnnotations(), before.Annotations, labels.Merge(desired.GetAnnotations(), labels.Set{
		changev1alpha1.AppliedByAnnotation: space.String(), changev1alpha1.AppliedKeysAnnotation: string(keys),
	})))
	return next
}

func replaceKeys(live map[string]string, former []string, wanted map[string]string) map[string]string {
	maps.DeleteFunc(live, func(key, _ string) bool { return slices.Contains(former, key) })
	return labels.Merge(live, wanted)
}

// withConfirmations keeps the removals that users have confirmed on the hub, in addition to those that git confirms.
func withConfirmations(spec map[string]any, live *unstructured.Unstructured) map[string]any {
	const field = "confirmedRemovals"
	confirmed, _, _ := unstructured.NestedSlice(live.Object, "spec", field)
	inGit, _ := spec[field].([]any)
	idOf := func(entry any) string {
		fields, _ := entry.(map[string]any)
		id, _ := fields["id"].(string)
		return id
	}
	for _, entry := range inGit {
		if at := slices.IndexFunc(confirmed, func(other any) bool { return idOf(other) == idOf(entry) }); at >= 0 {
			confirmed[at] = entry
		} else {
			confirmed = append(confirmed, entry)
		}
	}
	if len(confirmed) > 0 {
		spec[field] = confirmed
	}
	return spec
}
