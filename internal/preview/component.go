package preview

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/lifecycle"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/component/steptype"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// instance is the current or proposed version of a Component on a cluster.
type instance struct {
	*corev1alpha1.Component
	// id is a hash of the Component.
	id string
	// owner is the Application that stores its chunks.
	owner client.ObjectKey
	reads reads
}

func newInstance(component *corev1alpha1.Component, owner client.ObjectKey) *instance {
	encoded, _ := json.Marshal(component) // it was decoded from JSON
	return &instance{component, fmt.Sprintf("%x", sha256.Sum256(encoded)), owner, readsOf(component.Spec.DefinitionSnapshot)}
}

func (i *instance) key() string {
	if i == nil {
		return ""
	}
	return i.id
}

// clusterInfo holds the cluster properties that affect rendering. name is empty if no definition reads it.
type clusterInfo struct{ name, version string }

func (c clusterInfo) context(component *corev1alpha1.Component, assumed assumption) cue.Context {
	cluster := agentrender.ClusterAt(c.version, []string{"linux/amd64", "linux/arm64"}[assumed.variant])
	return agentrender.Context(component, cluster).With(map[string]any{"cluster": c.name})
}

// subject is the input of a rendering.
type subject struct {
	*instance
	clusterInfo clusterInfo
	// current is set for the version that the cluster has. Otherwise former is the version being replaced, or nil.
	current bool
	former  *instance
	history releaseHistory
}

type renderKey struct {
	id, former  string
	clusterInfo clusterInfo
	current     bool
	history     releaseHistory
}

// rendering is the result of rendering a Component. It is shared, and must not be modified.
type rendering struct {
	objects  map[string]*object
	children map[string]*instance
	// steps run when this version is installed, and removal when it is deleted.
	steps, removal []Step
	// releases records for each Helm release whether it replaces the Component's other releases.
	releases map[string]bool
	// targets maps releases to their namespaces. hooks holds the release hooks that can run.
	targets map[string]string
	hooks   map[string]*object
	// takesOver is set if a release may adopt existing objects.
	takesOver bool
	unknown   []string
	// err is set if rendering failed.
	err error

	// unresolved lists the properties that got placeholder values. varies is set if the result depends on any
	// assumption.
	unresolved []string
	varies     bool
}

// render renders under two assumptions if necessary, and marks the differences as unknown.
func (r *run) render(ctx context.Context, subj subject) *rendering {
	return r.renderings.get(renderKey{subj.id, subj.former.key(), subj.clusterInfo, subj.current, subj.history}, func() *rendering {
		var first *rendering
		var assumed assumption
		for _, assumed.guess = range guesses {
			if first = r.renderAssuming(ctx, subj, assumed); first.err == nil || len(first.unresolved) == 0 || errors.Is(first.err, errUnknown) {
				break
			}
		}
		if assumed.variant = 1; first.varies {
			first = merge(first, r.renderAssuming(ctx, subj, assumed))
		}
		if len(first.unresolved) > 0 {
			first.unknown = append(first.unknown, "the cluster resolves "+strings.Join(first.unresolved, ", "))
			if first.err != nil && !errors.Is(first.err, errUnknown) {
				first.err = unknownf("they depend on %s", strings.Join(first.unresolved, ", "))
			}
		}
		if first.err == nil {
			first.err = first.findChildren(subj.instance)
		}
		return first
	})
}

func merge(first, second *rendering) *rendering {
	if first.err != nil && second.err != nil {
		return first
	}
	if first.err != nil {
		first, second = second, first
	}
	if second.err != nil {
		first.unknown = append(first.unknown, "whether it can be rendered depends on the cluster")
		for _, obj := range first.objects {
			obj.unknown = append(obj.unknown, "any field")
		}
		return first
	}
	mergeObjects(first.objects, second.objects)
	mergeObjects(first.hooks, second.hooks)
	return first
}

func mergeObjects(first, second map[string]*object) {
	for id, obj := range first {
		if other := second[id]; other != nil {
			markUnknown(obj.Object, other.Object, "", &obj.unknown)
		} else {
			obj.unknown = append(obj.unknown, unknownExistence)
		}
	}
	for id, other := range second {
		if first[id] == nil {
			first[id], other.unknown = other, append(other.unknown, unknownExistence)
		}
	}
}

const unknownExistence = "whether it exists"

func (r *run) renderAssuming(ctx context.Context, subj subject, assumed assumption) *rendering {
	result := &rendering{objects: map[string]*object{}, releases: map[string]bool{}, targets: map[string]string{}, hooks: map[string]*object{}}
	work, unresolved, err := workOf(subj.instance, subj.clusterInfo, assumed)
	result.unresolved, result.varies = unresolved, len(unresolved) > 0 || subj.current && subj.reads.history() || hasAny(subj.reads.template, "clusterVersion")
	var change changeContext
	if err == nil {
		change, err = changeOf(subj, work, assumed)
	}
	if err == nil {
		work.Context = work.Context.With(lifecycle.TemplateValues(change.kind, change.Context, map[string]any{}))
		err = r.renderOutputs(ctx, subj, work, &change, result)
	}
	if err == nil {
		err = r.renderWorkflow(ctx, subj, work, change, assumed, result)
	}
	result.err = err
	return result
}

func workOf(component *instance, info clusterInfo, assumed assumption) (work evaluate.Work, unresolved []string, err error) {
	spec := component.Spec
	if spec.DefinitionSnapshot == nil {
		return work, nil, unknownf("definition %s is installed on the cluster", spec.Type)
	}
	work = evaluate.Work{Type: spec.Type, Definition: definition.FromSnapshot(spec.DefinitionSnapshot), Context: info.context(component.Component, assumed)}
	work.Properties, unresolved, err = assumed.fill(corev1alpha1.Raw(spec.Properties), "properties")
	for i, trait := range spec.Traits {
		index := slices.IndexFunc(spec.DefinitionSnapshot.Traits, func(snapshot corev1alpha1.TraitSnapshot) bool { return snapshot.Type == trait.Type })
		if index < 0 {
			return work, nil, fmt.Errorf("the definition of trait %s is not delivered with it", trait.Type)
		}
		properties, paths, failure := assumed.fill(corev1alpha1.Raw(trait.Properties), fmt.Sprintf("traits[%d].properties", i))
		unresolved, err = append(unresolved, paths...), cmp.Or(err, failure)
		work.Traits = append(work.Traits, evaluate.Trait{Type: trait.Type, Definition: definition.FromTraitSnapshot(spec.DefinitionSnapshot.Traits[index]), Properties: properties})
	}
	return work, unresolved, err
}

// changeOf determines the lifecycle change as the agent does. The hub does not know which change led to the current
// version.
func changeOf(subj subject, work evaluate.Work, assumed assumption) (changeContext, error) {
	var last *corev1alpha1.LifecycleChange
	var former map[string]any
	if subj.former != nil {
		before, _, err := workOf(subj.former, subj.clusterInfo, assumed)
		if err == nil {
			former, err = lifecycle.Decode(before.Properties)
		}
		if err != nil {
			return changeContext{}, err
		}
		last = lifecycle.Next(nil, lifecycle.Wanted{Inputs: inputsOf(subj.former, before)})
		last.Completed = true
	}
	change := lifecycle.Next(last, lifecycle.Wanted{Inputs: inputsOf(subj.instance, work)})
	target, err := lifecycle.Decode(work.Properties)
	if subj.current && assumed.variant == 1 {
		change.Type, change.ParamsChanged, change.DefinitionChanged, change.TraitsChanged = corev1alpha1.ChangeUpgrade, true, true, true
	}
	return changeContext{lifecycle.Context(change, former, target), change.Type, last == nil || change.ID != last.ID}, err
}

func inputsOf(component *instance, work evaluate.Work) corev1alpha1.ProcessedInputs {
	// Hash the unresolved directives: two of them get the same placeholder, but may have different values.
	work.Properties, work.Traits = corev1alpha1.Raw(component.Spec.Properties), slices.Clone(work.Traits)
	for i := range work.Traits {
		work.Traits[i].Properties = corev1alpha1.Raw(component.Spec.Traits[i].Properties)
	}
	inputs := lifecycle.InputsOf("", work, nil, keyedhash.New([]byte("preview")))
	if content := component.Spec.Content; content != nil {
		inputs.ContentHash = lifecycle.ID(content.Format, content.Chunks)
	}
	inputs.DefinitionHash += steptype.HashSuffix(component.Spec.DefinitionSnapshot)
	return inputs
}

// renderOutputs adds the outputs of the definition and the traits, and sets the parameters that the workflow sees.
func (r *run) renderOutputs(ctx context.Context, subj subject, work evaluate.Work, change *changeContext, result *rendering) error {
	var stored []cue.Output
	if content := subj.Spec.Content; content != nil && content.Format == corev1alpha1.ContentObjects {
		encoded, err := r.content(ctx, subj.instance)
		if err == nil {
			stored, err = cue.PlainOutputs(encoded, subj.Namespace)
		}
		if err != nil {
			return err
		}
		work.Properties, _ = rawmanifests.Inline(work.Properties)
	}
	readsState := slices.Contains(subj.reads.template, "workflow")
	rendered, err := r.evaluator.Render(ctx, work)
	if readsState && errors.As(err, new(*cue.Error)) {
		return unknownf("they depend on context.workflow")
	} else if err != nil {
		return err
	}
	outputs := append(rendered.Objects, stored...)
	if rendered.HasAfter {
		after, err := r.evaluator.After(ctx, work, rendered)
		if err != nil {
			result.unknown = append(result.unknown, "its post traits add objects once it is healthy")
		}
		outputs = append(outputs, after...)
	}
	for _, pending := range rendered.Pending {
		result.unknown = append(result.unknown, fmt.Sprintf("output %s depends on live objects", pending.Name))
	}
	if len(rendered.Pending) == 0 && !rendered.Reads.None() {
		result.unknown = append(result.unknown, "its outputs read live objects")
	}
	for _, output := range outputs {
		if output.Replaced {
			continue
		}
		if obj := r.add(result, subj.instance, newOutput(output.Object)); readsState {
			obj.unknown = append(obj.unknown, "fields that depend on context.workflow")
		}
	}
	change.Parameters, err = lifecycle.Decode(rendered.Properties)
	return err
}

// add adds an object, and defaults its namespace if the scope of its kind is known.
func (r *run) add(result *rendering, owner *instance, obj *object) *object {
	return r.addIn(owner.Namespace, result, owner, obj)
}

// addIn is like add, with an explicit default namespace.
func (r *run) addIn(namespace string, result *rendering, owner *instance, obj *object) *object {
	switch r.scopeOf(obj.GroupVersionKind().GroupKind()) {
	case meta.RESTScopeNameNamespace:
		obj.SetNamespace(cmp.Or(obj.GetNamespace(), namespace))
	case meta.RESTScopeNameRoot:
		obj.SetNamespace("")
		namespace = ""
	}
	obj.owner, result.objects[cue.Identity(obj.Unstructured, namespace)] = owner, obj
	return obj
}

func (r *run) scopeOf(kind schema.GroupKind) meta.RESTScopeName {
	return r.scopes.get(kind, func() meta.RESTScopeName {
		mapper := r.hub.RESTMapper()
		if r.live != nil {
			mapper = r.live.Client.RESTMapper()
		}
		if mapping, err := mapper.RESTMapping(kind); err == nil {
			return mapping.Scope.Name()
		}
		return ""
	})
}

// findChildren collects the nested Components, with the definitions that the agent passes to them.
func (r *rendering) findChildren(parent *instance) error {
	r.children = map[string]*instance{}
	for id, obj := range r.objects {
		if !cue.IsComponent(obj.Unstructured) {
			continue
		}
		owned, err := agentrender.Own(parent.Component, []cue.Output{{Object: &unstructured.Unstructured{Object: runtime.DeepCopyJSON(obj.Object)}}})
		if err != nil {
			return err
		}
		child := &corev1alpha1.Component{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(owned[0].Object.Object, child); err != nil {
			return unknownf("the cluster determines the spec of Component %s", obj.GetName())
		}
		child.Namespace = cmp.Or(child.Namespace, parent.Namespace)
		r.children[id] = newInstance(child, parent.owner)
	}
	return nil
}

// content assembles the chunks of a Component.
func (r *run) content(ctx context.Context, component *instance) ([]byte, error) {
	found := r.contents.get(fmt.Sprint(component.owner, component.Spec.Content.Chunks), func() fetched {
		data, err := r.assemble(ctx, component.owner, component.Spec.Content.Chunks)
		return fetched{data, err}
	})
	return found.data, found.err
}

func (r *run) assemble(ctx context.Context, owner client.ObjectKey, digests []string) (content []byte, err error) {
	for _, digest := range digests {
		stored, err := chunk.Store{HubReader: r.hub}.Get(ctx, owner, digest)
		if err != nil {
			return nil, err
		}
		piece, err := stored.Open()
		if err != nil {
			return nil, err
		}
		content = append(content, piece...)
	}
	return content, nil
}
