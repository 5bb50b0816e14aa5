package preview

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"github.com/pmezard/go-difflib/difflib"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/internal/component/retain"
	"wheelwright.dev/wheelwright/internal/packages/mask"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const crdKind = "CustomResourceDefinition"

// maxComparedLines bounds the objects that are compared line by line, which takes cubic time at worst and cannot be canceled.
const maxComparedLines = 5000

// object is a rendered object, with the rules by which the agent treats it.
type object struct {
	*unstructured.Unstructured
	owner *instance
	// release is the Helm release that it belongs to, if any.
	release string
	// chartVersion is set for a CRD that is never downgraded.
	chartVersion string
	// retained is the reason why the object is never deleted, or "".
	retained       string
	once, readOnly bool
	// takesOver is set if its release may adopt it.
	takesOver bool
	note      string
	unknown   []string
}

func newOutput(rendered *unstructured.Unstructured) *object {
	annotations := rendered.GetAnnotations()
	obj := &object{
		Unstructured: rendered, once: annotations[corev1alpha1.ApplyStrategyAnnotation] == corev1alpha1.ApplyOnce,
		readOnly: annotations[corev1alpha1.OwnershipAnnotation] == corev1alpha1.OwnershipReadOnly,
	}
	if annotations[corev1alpha1.GCStrategyAnnotation] == corev1alpha1.GCRetain {
		obj.retained = "it has the annotation " + corev1alpha1.GCStrategyAnnotation
	} else if retain.Is(rendered) {
		obj.retained = "it has " + retain.Why(rendered)
	}
	return obj
}

// compareObjects returns the objects that differ or may differ, in the order of their actions.
func compareObjects(ctx context.Context, before, after map[string]*object) (diffs []Object) {
	var fields ignore.Fields
	for _, obj := range after {
		fields = fields.With(obj.Unstructured)
	}
	for _, id := range sorted(slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))) {
		if ctx.Err() != nil {
			return nil // finish returns the context's error
		}
		oldObj, newObj := before[id], after[id]
		if oldObj != nil && newObj != nil && newObj.owner != nil {
			fields.Rules = newObj.owner.Spec.IgnoreFields
			ignored, _ := fields.Of(ctx, newObj.Unstructured) // only cluster lookups can fail
			preserved := *newObj
			preserved.Unstructured, newObj = ignored.Preserve(newObj.Unstructured, oldObj.Unstructured), &preserved
		}
		if action, note := decide(oldObj, newObj); action != "" {
			diffs = append(diffs, describe(action, note, oldObj, newObj))
		}
	}
	slices.SortStableFunc(diffs, func(a, b Object) int { return slices.Index(actions, a.Action) - slices.Index(actions, b.Action) })
	return diffs
}

// decide returns the action for an object, or "" if it is known to be unchanged.
func decide(oldObj, newObj *object) (action Action, note string) {
	switch {
	case cmp.Or(newObj, oldObj).readOnly:
		return "", ""
	case newObj == nil:
		return removalOf(oldObj)
	case oldObj == nil && slices.Contains(newObj.unknown, unknownExistence):
		return Unknown, newObj.note
	case oldObj == nil || oldObj.readOnly:
		return Create, newObj.note
	case newObj.once || isOlder(newObj.chartVersion, oldObj.chartVersion):
		return "", ""
	case differs(oldObj.Object, newObj.Object):
		return Change, newObj.note
	case len(oldObj.unknown)+len(newObj.unknown) > 0:
		return Unknown, newObj.note
	}
	return "", ""
}

// removalOf mirrors the agent's deletion guard. The note states conditions that depend on live objects.
func removalOf(oldObj *object) (Action, string) {
	annotations := oldObj.GetAnnotations()
	forceDelete := annotations[corev1alpha1.GCStrategyAnnotation] == corev1alpha1.GCDelete
	switch kind := oldObj.GroupVersionKind().GroupKind().String(); {
	case oldObj.retained != "":
		return Retain, oldObj.retained
	case kind == "Namespace" && !forceDelete:
		return Retain, "deleting a Namespace would delete everything in it"
	case kind == "Namespace":
		return Delete, "with everything in it, unless it is in use"
	case kind == crdKind+".apiextensions.k8s.io":
		return Delete, "unless objects of its kind exist"
	case (kind == "PersistentVolumeClaim" || kind == "PersistentVolume") && oldObj.owner.Spec.DeletionProtection && !forceDelete:
		return Delete, "unless it is bound"
	case annotations[corev1alpha1.OwnershipAnnotation] == corev1alpha1.OwnershipShared:
		return Delete, "unless another component shares it"
	}
	return Delete, oldObj.note
}

func isOlder(version, than string) bool {
	parsed, err := semver.NewVersion(version)
	other, otherErr := semver.NewVersion(than)
	return err == nil && otherErr == nil && parsed.LessThan(other)
}

// differs reports whether two values are known to differ.
func differs(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		if b, ok := b.(map[string]any); ok {
			keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
			slices.Sort(keys)
			return slices.ContainsFunc(slices.Compact(keys), func(key string) bool { return differs(a[key], b[key]) })
		}
	case []any:
		if b, ok := b.([]any); ok {
			return !slices.EqualFunc(a, b, func(x, y any) bool { return !differs(x, y) })
		}
	}
	return a != unknownValue && b != unknownValue && !reflect.DeepEqual(a, b)
}

func describe(action Action, note string, oldObj, newObj *object) Object {
	obj := cmp.Or(newObj, oldObj)
	diff := Object{Action: action, APIVersion: obj.GetAPIVersion(), Kind: obj.GetKind(), Namespace: obj.GetNamespace(), Name: obj.GetName(), Note: note}
	var before, after map[string]any
	if oldObj != nil {
		before, diff.Unknown = oldObj.Object, oldObj.unknown
	}
	if newObj != nil {
		after, diff.Unknown = newObj.Object, sorted(slices.Concat(diff.Unknown, newObj.unknown))
	} else {
		diff.Unknown = slices.DeleteFunc(slices.Clone(diff.Unknown), func(field string) bool { return field != unknownExistence })
	}
	if action == Retain {
		return diff
	}
	a, b := lines(before, after)
	if a != nil && b != nil && max(len(a), len(b)) > maxComparedLines {
		diff.Note = strings.TrimPrefix(diff.Note+"; too large to compare line by line", "; ")
		return diff
	}
	diff.Diff, _ = difflib.GetUnifiedDiffString(difflib.UnifiedDiff{A: a, B: b, Context: 3}) // it writes to memory
	return diff
}

// lines returns both sides as YAML, without the values of Secrets. An object that does not exist has no lines.
func lines(before, after map[string]any) (a, b []string) {
	text := func(fields map[string]any) string {
		if fields == nil {
			return ""
		}
		encoded, _ := yaml.Marshal(fields) // it was decoded from JSON
		return string(encoded)
	}
	first, second := mask.Texts(text(before), text(after), unknownValue)
	return slices.Collect(strings.Lines(first)), slices.Collect(strings.Lines(second))
}
