package preview

import (
	"context"
	"maps"
	"slices"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/apply"
	agentobject "wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// liveChange is what the agent would do to an existing object.
type liveChange struct {
	live    *unstructured.Unstructured
	desired apply.Object
	// rendered is what it would apply, and previous is the manifest that Helm or kubectl would compare with.
	rendered, previous *unstructured.Unstructured
	byHelm             bool
	// replaced selects the field managers whose unrendered fields are removed.
	replaced takeover.Selector
}

func (c *liveCheck) changeOf(ctx context.Context, id string, live *unstructured.Unstructured) (change liveChange, err error) {
	obj := c.after[id]
	change = liveChange{live: live, byHelm: obj.release != "", replaced: takeover.ByToolOrCommand}
	if change.desired, err = c.resolve(ctx, obj, obj.Unstructured, live); err != nil {
		return change, err
	}
	change.rendered = change.desired.Against(live)
	var previous *unstructured.Unstructured
	if found := c.records[releaseKey{obj.owner.Namespace, obj.release}]; found != nil && found.objects[id] != nil {
		previous, change.replaced = found.objects[id].Unstructured, noManagers
	} else if _, isOwned := agentobject.OwnerOf(live.GetLabels()); isOwned {
		change.replaced = noManagers
	} else if previous = takeover.LastApplied(live); change.byHelm {
		change.replaced = takeover.ByToolWithoutHelm
	}
	if change.previous = change.rendered; previous != nil {
		previous = previous.DeepCopy()
		previous.SetAPIVersion(obj.GetAPIVersion()) // a merge refuses to compare different versions
		resolved, err := c.resolve(ctx, obj, previous, live)
		if err != nil {
			return change, err
		}
		change.previous = resolved.Against(live)
	}
	return change, nil
}

func noManagers(*unstructured.Unstructured, metav1.ManagedFieldsEntry) bool { return false }

// resolve prepares a manifest as the agent does. Values that only the cluster knows are assumed to be unchanged.
func (c *liveCheck) resolve(ctx context.Context, obj *object, manifest, live *unstructured.Unstructured) (apply.Object, error) {
	manifest = manifest.DeepCopy()
	plain, _ := manifest.Object["stringData"].(map[string]any)
	for key, value := range plain {
		if value == unknownValue { // it must not be encoded
			delete(plain, key)
			_ = unstructured.SetNestedField(manifest.Object, unknownValue, "data", key) // the API server rejects data that is not a map
		}
	}
	assumeLive(manifest.Object, live.Object)
	resolved, failures := apply.Resolve(c.live.Client.RESTMapper(), []cue.Output{{Object: manifest}}, live.GetNamespace())
	if len(failures) > 0 {
		return apply.Object{}, failures[0].Err
	}
	fields := c.ignored
	fields.Rules = obj.owner.Spec.IgnoreFields
	var err error
	resolved[0].Ignored, err = fields.Of(ctx, manifest)
	return resolved[0], err
}

// isAutoscaled implements ignore.Fields.IsAutoscaled. If listing autoscalers is forbidden, replicas may show as
// changed.
func (c *liveCheck) isAutoscaled(ctx context.Context, target ignore.Workload) (bool, error) {
	found := c.autoscalers.get(target.Namespace, func() listedAutoscalers {
		list := &autoscalingv2.HorizontalPodAutoscalerList{}
		err := c.live.Client.List(ctx, list, client.InNamespace(target.Namespace))
		return listedAutoscalers{list.Items, err}
	})
	if found.err != nil && !apierrors.IsForbidden(found.err) {
		return false, found.err
	}
	return slices.ContainsFunc(found.items, func(autoscaler autoscalingv2.HorizontalPodAutoscaler) bool {
		scaled := autoscaler.Spec.ScaleTargetRef
		return scaled.Name == target.Name && schema.FromAPIVersionAndKind(scaled.APIVersion, scaled.Kind).GroupKind() == target.Kind
	}), nil
}

type listedAutoscalers struct {
	items []autoscalingv2.HorizontalPodAutoscaler
	err   error
}

// dryRun returns the object as the API server would store it, with defaults and the changes of admission webhooks.
func (c liveChange) dryRun(ctx context.Context, cluster client.Client) (*unstructured.Unstructured, error) {
	merged := c.rendered.DeepCopy()
	var err error
	if !c.byHelm {
		err = cluster.Patch(ctx, merged, client.Apply, client.FieldOwner(apply.FieldManager), client.ForceOwnership, client.DryRunAll)
	}
	// An apply is also invalid if it conflicts with a field that the agent would remove, as valueFrom does with value.
	if c.byHelm || apierrors.IsInvalid(err) {
		merged, err = c.merge()
	}
	if err != nil {
		return nil, err
	}
	pruned, err := takeover.WithoutUnrendered(merged, c.rendered, c.replaced)
	if err != nil {
		return nil, err
	}
	// A second dry run restores the defaults of removed fields.
	pruned.SetManagedFields(c.live.GetManagedFields())
	pruned.SetResourceVersion(c.live.GetResourceVersion())
	return pruned, cluster.Patch(ctx, pruned, client.MergeFrom(c.live), client.DryRunAll)
}

// isDryRunUnavailable reports whether the user may not make a dry run, or a webhook does not support one.
func isDryRunUnavailable(err error) bool {
	return apply.IsDenied(err) || apierrors.IsBadRequest(err) && strings.Contains(err.Error(), "does not support dry run")
}

// estimate approximates dryRun without the API server. Update managers also own defaulted fields, so only applied
// fields count as removed.
func (c liveChange) estimate() (*unstructured.Unstructured, error) {
	merged, err := c.merge()
	if err != nil {
		return nil, err
	}
	return takeover.WithoutUnrendered(merged, c.rendered, func(obj *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
		return entry.Operation == metav1.ManagedFieldsOperationApply && (c.replaced(obj, entry) || !c.byHelm && entry.Manager == apply.FieldManager)
	})
}

// merge is the three-way merge of Helm and kubectl.
func (c liveChange) merge() (*unstructured.Unstructured, error) {
	var sides [3][]byte
	for i, side := range []*unstructured.Unstructured{c.previous, c.rendered, c.live} {
		sides[i], _ = side.MarshalJSON() // it was decoded from JSON
	}
	encoded, err := c.mergeJSON(sides[0], sides[1], sides[2])
	if err != nil {
		return nil, apierrors.NewBadRequest("it cannot be merged with the live object") // the error would quote values
	}
	merged := &unstructured.Unstructured{}
	return merged, merged.UnmarshalJSON(encoded)
}

func (c liveChange) mergeJSON(previous, rendered, live []byte) ([]byte, error) {
	typed, err := scheme.Scheme.New(c.live.GroupVersionKind())
	if err != nil { // a custom resource
		patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(previous, rendered, live)
		if err != nil {
			return nil, err
		}
		return jsonpatch.MergePatch(live, patch)
	}
	rules, err := strategicpatch.NewPatchMetaFromStruct(typed)
	if err != nil {
		return nil, err
	}
	patch, err := strategicpatch.CreateThreeWayMergePatch(previous, rendered, live, rules, true)
	if err != nil {
		return nil, err
	}
	return strategicpatch.StrategicMergePatchUsingLookupPatchMeta(live, patch, rules)
}

// normalized formats the quantities and empty values of built-in kinds as the API server does.
func normalized(obj *unstructured.Unstructured) *unstructured.Unstructured {
	typed, err := scheme.Scheme.New(obj.GroupVersionKind())
	if err != nil || runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, typed) != nil {
		return obj
	}
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(typed) // it was decoded from JSON
	return &unstructured.Unstructured{Object: fields}
}

// withoutBookkeeping returns a copy of a live object without its status and tracking metadata. That includes the
// last-applied annotation, which can contain Secret values.
func withoutBookkeeping(live *unstructured.Unstructured) *unstructured.Unstructured {
	stripped := live.DeepCopy()
	delete(stripped.Object, "status")
	metadata, _ := stripped.Object["metadata"].(map[string]any)
	for _, field := range []string{"managedFields", "resourceVersion", "uid", "creationTimestamp", "generation"} {
		delete(metadata, field)
	}
	for _, field := range []string{"labels", "annotations"} {
		entries, _ := metadata[field].(map[string]any)
		maps.DeleteFunc(entries, func(key string, value any) bool {
			return takeover.IsMark(key) || isAgentMark(key) || key == "deployment.kubernetes.io/revision" ||
				key == "app.kubernetes.io/managed-by" && value == "Helm"
		})
		if len(entries) == 0 {
			delete(metadata, field)
		}
	}
	return stripped
}

// isAgentMark reports whether the agent sets a label or annotation on the objects that it delivers, or interprets it.
func isAgentMark(key string) bool {
	prefix, _, _ := strings.Cut(key, "/")
	return prefix == corev1alpha1.GroupVersion.Group || prefix == "workflow.wheelwright.dev"
}

// assumeLive replaces the unknown values of a manifest with the live ones, and drops those that have none. It returns the result.
func assumeLive(manifest, live any) any {
	switch manifest := manifest.(type) {
	case map[string]any:
		fields, _ := live.(map[string]any)
		for key, value := range manifest {
			if manifest[key] = assumeLive(value, fields[key]); manifest[key] == nil && value != nil {
				delete(manifest, key)
			}
		}
	case []any:
		items, _ := live.([]any)
		for i, item := range manifest {
			manifest[i] = assumeLive(item, counterpart(item, i, items))
		}
		return slices.DeleteFunc(manifest, func(item any) bool { return item == nil })
	case string:
		if manifest == unknownValue {
			return runtime.DeepCopyJSONValue(live)
		}
	}
	return manifest
}

// hideUnknown replaces the values of a live object that are unknown in its manifest, because they may come from Secrets. It returns the result.
func hideUnknown(live, manifest any) any {
	if manifest == unknownValue {
		return unknownValue
	}
	switch live := live.(type) {
	case map[string]any:
		fields, _ := manifest.(map[string]any)
		for key, value := range live {
			live[key] = hideUnknown(value, fields[key])
		}
	case []any:
		items, _ := manifest.([]any)
		for i, item := range live {
			live[i] = hideUnknown(item, counterpart(item, i, items))
		}
	}
	return live
}

// counterpart returns the item of another list with the same name, or at the same index if the item has no name.
func counterpart(item any, index int, others []any) any {
	nameOf := func(item any) string {
		fields, _ := item.(map[string]any)
		name, _ := fields["name"].(string)
		return name
	}
	if name := nameOf(item); name != "" && name != unknownValue {
		index = slices.IndexFunc(others, func(other any) bool { return nameOf(other) == name })
	}
	if index < 0 || index >= len(others) {
		return nil
	}
	return others[index]
}
