package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/helm"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// pair is one Component of a cluster before and after the change. Either may be nil.
type pair struct{ before, after *instance }

func pairsOf(before, after map[string]*instance) (pairs []pair) {
	for _, name := range sorted(slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))) {
		pairs = append(pairs, pair{before[name], after[name]})
	}
	return pairs
}

func (p pair) changes() bool { return p.before.key() != p.after.key() }

func (p pair) readsCluster() bool {
	return p.before != nil && p.before.reads.cluster() || p.after != nil && p.after.reads.cluster()
}

// rendersAlike reports whether both sides have the same rendering inputs.
func (p pair) rendersAlike() bool {
	inputs := func(component *instance) []any {
		spec := component.Spec
		return []any{component.Labels, spec.Type, spec.Properties, spec.Traits, spec.Content, spec.DefinitionSnapshot}
	}
	return p.before != nil && p.after != nil && reflect.DeepEqual(inputs(p.before), inputs(p.after))
}

// comparison collects the objects of all Components of a cluster, so that an object that moves between them does not
// show as deleted.
type comparison struct {
	before, after map[string]*object
	Effect
}

// effectOf computes the effect of changing a cluster's Components.
func (r *run) effectOf(ctx context.Context, pairs []pair, info clusterInfo) Effect {
	c := &comparison{before: map[string]*object{}, after: map[string]*object{}}
	for _, p := range pairs {
		addSecrets(c.before, p.before)
		addSecrets(c.after, p.after)
		if !p.changes() {
			continue
		}
		if opaque := r.addPair(ctx, c, p, info); opaque || p.before != nil && p.after != nil {
			addComponent(c.before, p.before, opaque)
			addComponent(c.after, p.after, opaque)
		}
	}
	c.Objects = compareObjects(ctx, c.before, c.after)
	c.Unknown = sorted(append(c.Unknown, affectedReaders(pairs, c.Objects)...))
	return c.Effect
}

// affectedReaders describes the unchanged Components that the agent re-renders because they read changed values.
func affectedReaders(pairs []pair, changed []Object) (found []string) {
	changing, unchanged := map[string]bool{}, []*instance(nil)
	for _, candidate := range pairs {
		if !candidate.changes() || candidate.rendersAlike() {
			unchanged = append(unchanged, candidate.after)
		} else {
			changing[cmp.Or(candidate.after, candidate.before).Name] = true
		}
	}
	for count := -1; len(changing) > 0 && count < len(found); { // iterate to a fixed point: reads can be transitive
		count = len(found)
		for _, candidate := range unchanged {
			if !changing[candidate.Name] && candidate.readsAny(changing, changed) {
				changing[candidate.Name], found = true, append(found, "component "+candidate.Name+": it reads values that may change")
			}
		}
	}
	return found
}

func (i *instance) readsAny(components map[string]bool, objects []Object) bool {
	inputs := [][]byte{corev1alpha1.Raw(i.Spec.Properties)}
	for _, trait := range i.Spec.Traits {
		inputs = append(inputs, corev1alpha1.Raw(trait.Properties))
	}
	return slices.ContainsFunc(inputs, func(properties []byte) bool {
		if !directive.Has(properties) {
			return false
		}
		sources := directive.Sources(properties)
		return slices.ContainsFunc(directive.Dependencies(properties), func(name string) bool { return components[directive.ComponentOf(i.Component, name)] }) ||
			slices.ContainsFunc(objects, func(o Object) bool {
				return o.Namespace == i.Namespace && slices.Contains(sources, directive.Source{Kind: o.Kind, Name: o.Name})
			})
	})
}

// addPair adds the objects and steps of a Component, and of those nested in it. It reports whether a side cannot be rendered.
func (r *run) addPair(ctx context.Context, c *comparison, p pair, info clusterInfo) (opaque bool) {
	if p.rendersAlike() {
		return false
	}
	if !p.readsCluster() {
		info.name = ""
	}
	before, after, name := &rendering{}, &rendering{}, "component "+cmp.Or(p.after, p.before).Name
	if p.before != nil {
		before = r.render(ctx, subject{instance: p.before, clusterInfo: info, current: true})
	}
	if p.after != nil {
		after = r.render(ctx, subject{instance: p.after, clusterInfo: info, former: p.before})
	}
	c.Steps = append(c.Steps, after.steps...)
	if p.after == nil {
		c.Steps = append(c.Steps, before.removal...)
	}
	switch {
	case errors.Is(after.err, errUnknown):
		c.Unknown = append(c.Unknown, fmt.Sprintf("%s: %v", name, after.err))
		return true
	case after.err != nil:
		c.Errors = append(c.Errors, fmt.Sprintf("%s: %v", name, after.err))
		return true
	case before.err != nil:
		c.Unknown = append(c.Unknown, fmt.Sprintf("%s, as the cluster has it: %v", name, before.err))
	default:
		maps.Copy(c.before, replaced(before, after, p.after == nil))
		if p.after != nil { // the steps of a deletion name its hooks
			c.Hooks = append(c.Hooks, compareHooks(ctx, before.hooks, after.hooks)...)
		}
	}
	for _, text := range slices.Concat(before.unknown, after.unknown) {
		c.Unknown = append(c.Unknown, name+": "+text)
	}
	for id, obj := range after.objects {
		if copied := *obj; before.err != nil {
			copied.unknown, obj = append(slices.Clip(obj.unknown), unknownExistence), &copied
		}
		c.after[id] = obj
	}
	for _, child := range pairsOf(before.children, after.children) {
		if child.changes() {
			r.addPair(ctx, c, child, info)
		}
	}
	return before.err != nil
}

// replaced returns the objects that a change supersedes. A Helm release outlives its step unless another step removes
// it.
func replaced(before, after *rendering, isDeleted bool) map[string]*object {
	uninstalls := slices.ContainsFunc(before.removal, func(step Step) bool { return step.Type == helm.Uninstall })
	isManaged := slices.Contains(slices.Collect(maps.Values(after.releases)), true)
	objects := maps.Clone(before.objects)
	for id, obj := range objects {
		_, deployed := after.releases[obj.release]
		isReplaced := isManaged && obj.release != "" && after.targets[obj.release] != before.targets[obj.release]
		switch copied := *obj; {
		case isReplaced && slices.Contains([]string{"PersistentVolumeClaim", "PersistentVolume", "Namespace"}, obj.GroupVersionKind().GroupKind().String()):
			copied.retained, objects[id] = "its release is replaced by one with another name or namespace", &copied
		case obj.release == "" || deployed || isManaged || isDeleted && uninstalls:
		case isDeleted:
			copied.retained, objects[id] = "no step uninstalls its Helm release", &copied
		default:
			delete(objects, id)
		}
	}
	return objects
}

// addComponent adds the Component itself, with the settings that are not visible in its objects. Opaque adds its inputs too.
func addComponent(objects map[string]*object, component *instance, opaque bool) {
	if component == nil {
		return
	}
	spec := component.Spec
	if spec.DefinitionSnapshot, spec.Content, spec.Secrets = nil, nil, nil; !opaque {
		spec.Properties, spec.Traits = nil, nil
	}
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec) // it was decoded from JSON
	obj := reference(corev1alpha1.GroupVersion.String(), "Component", component.Namespace, component.Name)
	obj.Object["spec"], objects["Component "+component.Namespace+" "+component.Name] = fields, obj
}

// addSecrets adds the Secrets from the hub, of which only the names are read.
func addSecrets(objects map[string]*object, component *instance) {
	if component == nil {
		return
	}
	for _, name := range component.Spec.Secrets {
		obj := reference("v1", "Secret", component.Namespace, name)
		obj.note, objects["Secret from the hub "+component.Namespace+" "+name] = "from the hub, unless another Application lists it too", obj
	}
}

func reference(apiVersion, kind, namespace, name string) *object {
	return &object{Unstructured: &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"namespace": namespace, "name": name},
	}}}
}
