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

// rendersAlike reports whether only settings differ that no definition sees.
func (p pair) rendersAlike() bool {
	inputs := func(of *instance) []any {
		spec := of.Spec
		return []any{of.Labels, spec.Type, spec.Properties, spec.Traits, spec.Content, spec.DefinitionSnapshot}
	}
	return p.before != nil && p.after != nil && reflect.DeepEqual(inputs(p.before), inputs(p.after))
}

// comparison collects the objects of all Components of a cluster, so that one that moves between them is not taken for deleted.
type comparison struct {
	before, after map[string]*object
	Effect
}

// effectOf is what a cluster does when its Components change.
func (r *run) effectOf(ctx context.Context, pairs []pair, at place) Effect {
	c := &comparison{before: map[string]*object{}, after: map[string]*object{}}
	for _, one := range pairs {
		addSecrets(c.before, one.before)
		addSecrets(c.after, one.after)
		if !one.changes() {
			continue
		}
		if opaque := r.addPair(ctx, c, one, at); opaque || one.before != nil && one.after != nil {
			addComponent(c.before, one.before, opaque)
			addComponent(c.after, one.after, opaque)
		}
	}
	c.Objects = compareObjects(ctx, c.before, c.after)
	c.Unknown = sorted(append(c.Unknown, followers(pairs, c.Objects)...))
	return c.Effect
}

// followers describes the Components that the agent renders again although their own inputs stay, because they read what changes.
func followers(pairs []pair, changed []Object) (found []string) {
	changing, same := map[string]bool{}, []*instance(nil)
	for _, one := range pairs {
		if !one.changes() || one.rendersAlike() {
			same = append(same, one.after)
		} else {
			changing[cmp.Or(one.after, one.before).Name] = true
		}
	}
	for count := -1; len(changing) > 0 && count < len(found); { // until no more are found: they can follow each other
		count = len(found)
		for _, one := range same {
			if !changing[one.Name] && one.readsAny(changing, changed) {
				changing[one.Name], found = true, append(found, "component "+one.Name+": it reads values that may change")
			}
		}
	}
	return found
}

func (i *instance) readsAny(components map[string]bool, objects []Object) bool {
	all := [][]byte{corev1alpha1.Raw(i.Spec.Properties)}
	for _, trait := range i.Spec.Traits {
		all = append(all, corev1alpha1.Raw(trait.Properties))
	}
	return slices.ContainsFunc(all, func(properties []byte) bool {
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
func (r *run) addPair(ctx context.Context, c *comparison, p pair, at place) (opaque bool) {
	if p.rendersAlike() {
		return false
	}
	if !p.readsCluster() {
		at.name = ""
	}
	before, after, name := &rendering{}, &rendering{}, "component "+cmp.Or(p.after, p.before).Name
	if p.before != nil {
		before = r.render(ctx, subject{instance: p.before, place: at, given: true})
	}
	if p.after != nil {
		after = r.render(ctx, subject{instance: p.after, place: at, former: p.before})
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
	for id, one := range after.objects {
		if copied := *one; before.err != nil {
			copied.unknown, one = append(slices.Clip(one.unknown), unknownExistence), &copied
		}
		c.after[id] = one
	}
	for _, child := range pairsOf(before.children, after.children) {
		if child.changes() {
			r.addPair(ctx, c, child, at)
		}
	}
	return before.err != nil
}

// replaced returns the objects that a change takes the place of. A Helm release outlives its step unless another one removes it.
func replaced(before, after *rendering, isDeleted bool) map[string]*object {
	uninstalls := slices.ContainsFunc(before.removal, func(step Step) bool { return step.Type == helm.Uninstall })
	isManaged := slices.Contains(slices.Collect(maps.Values(after.releases)), true)
	objects := maps.Clone(before.objects)
	for id, one := range objects {
		_, deployed := after.releases[one.release]
		isReplaced := isManaged && one.release != "" && after.targets[one.release] != before.targets[one.release]
		switch copied := *one; {
		case isReplaced && slices.Contains([]string{"PersistentVolumeClaim", "PersistentVolume", "Namespace"}, one.GroupVersionKind().GroupKind().String()):
			copied.retained, objects[id] = "its release is replaced by one with another name or namespace", &copied
		case one.release == "" || deployed || isManaged || isDeleted && uninstalls:
		case isDeleted:
			copied.retained, objects[id] = "no step uninstalls its Helm release", &copied
		default:
			delete(objects, id)
		}
	}
	return objects
}

// addComponent adds the Component itself, with the settings that are not visible in its objects. Opaque adds its inputs too.
func addComponent(to map[string]*object, of *instance, opaque bool) {
	if of == nil {
		return
	}
	spec := of.Spec
	if spec.DefinitionSnapshot, spec.Content, spec.Secrets = nil, nil, nil; !opaque {
		spec.Properties, spec.Traits = nil, nil
	}
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec) // it was decoded from JSON
	made := reference(corev1alpha1.GroupVersion.String(), "Component", of.Namespace, of.Name)
	made.Object["spec"], to["Component "+of.Namespace+" "+of.Name] = fields, made
}

// addSecrets adds the Secrets from the hub, of which only the names are read.
func addSecrets(to map[string]*object, of *instance) {
	if of == nil {
		return
	}
	for _, name := range of.Spec.Secrets {
		made := reference("v1", "Secret", of.Namespace, name)
		made.note, to["Secret from the hub "+of.Namespace+" "+name] = "from the hub, unless another Application lists it too", made
	}
}

func reference(apiVersion, kind, namespace, name string) *object {
	return &object{Unstructured: &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"namespace": namespace, "name": name},
	}}}
}
