package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Objects are what a release consists of on the hub.
type Objects struct {
	Applications []*corev1alpha1.Application
	Valds        []*valdv1.ValdOperatorRelease
	// Chunks are the content that the Applications refer to, by Application name. They must be stored first.
	Chunks map[string][]chunk.Chunk
}

// Namespace that a Space releases to.
func Namespace(space *changev1alpha1.Space) string {
	return cmp.Or(space.Spec.TargetNamespace, space.Namespace)
}

// builder sorts the objects of one package.
type builder struct {
	space *changev1alpha1.Space
	// clusters that the target selects.
	clusters    sets.Set[string]
	made        Objects
	definitions corev1alpha1.OwnDefinitions
	manifests   []*content.Resource
	// ordered is false for a revision that an older hub released.
	ordered bool
	// steps has the manifests in their order, and digest identifies the package for its hooks.
	steps  []syncorder.Step
	digest string
	// names that are taken, and by what. All kinds that the hub knows itself are released to one namespace.
	names map[string]string
}

// Build makes the objects of a release. All that cannot be delivered is in the error.
func Build(space *changev1alpha1.Space, files content.Files, clusters []string) (*Objects, error) {
	return Of(context.Background(), space, contentstore.Contents{Files: files}, clusters)
}

// Of is Build for stored contents. An error is the package's fault unless function.IsTemporary reports it or ctx has ended.
func Of(ctx context.Context, space *changev1alpha1.Space, stored contentstore.Contents, clusters []string) (*Objects, error) {
	if space.Spec.Target == nil {
		return nil, fmt.Errorf("space %s has no target", space.Name)
	}
	set, err := deliverablesOf(ctx, space, stored)
	if err != nil {
		return nil, err
	}
	b := &builder{space: space, clusters: sets.New(clusters...), ordered: !stored.Legacy && !stored.Unordered, names: map[string]string{
		"Application " + manifestsName(space): "the Application that the hub makes of all other objects",
	}}
	var problems []error
	for _, resource := range set.Objects {
		if err := b.add(resource); err != nil {
			problems = append(problems, fmt.Errorf("%s: %s: %w", resource.Place(), resource.Identity(), err))
		}
	}
	if err := errors.Join(append(problems, b.planSteps(set.Objects))...); err != nil {
		return nil, oneLine(err)
	}
	b.addSuffix()
	if !stored.Legacy {
		if err := b.addCharts(set.Files, set.Chart); err != nil {
			return nil, err
		}
	}
	if err := set.AddValues(b.made.Applications); err != nil {
		return nil, err
	}
	return b.finish()
}

func deliverablesOf(ctx context.Context, space *changev1alpha1.Space, stored contentstore.Contents) (*manifestset.Selection, error) {
	if stored.Legacy && !space.SelectsPart() {
		set, err := manifestset.Legacy(stored.Files)
		return &manifestset.Selection{Files: stored.Files, Set: set}, err
	}
	return manifestset.Select(ctx, stored.Files, manifestset.PartOf(space))
}

// add takes one object to where it belongs.
func (b *builder) add(resource *content.Resource) error {
	kind := resource.GetKind()
	switch group := resource.Group(); {
	case workflow.Is(resource):
		return errors.New("a ChangeWorkflow must be in a Space without a target, since it is not delivered")
	case group == valdv1.GroupVersion.Group && kind == "ValdOperatorRelease":
		return b.addVald(resource)
	case group == packagev1alpha1.GroupVersion.Group, group == changev1alpha1.GroupVersion.Group:
		return errors.New("it is a kind of the hub, and cannot be delivered: apply it to the hub itself, for example with wheel deploy --hub")
	case group != corev1alpha1.GroupVersion.Group, kind == "Component", kind == "WorkflowRun":
		b.manifests = append(b.manifests, resource)
		return b.takeName(resource, resource.Identity())
	}
	if err := b.takeName(resource, kind+" "+resource.GetName()); err != nil {
		return err
	}
	switch kind {
	case "Application":
		return b.addApplication(resource)
	case "ComponentDefinition":
		definition := &corev1alpha1.ComponentDefinition{}
		err := decode(resource, definition)
		b.definitions.Components = append(b.definitions.Components, corev1alpha1.OwnDefinition{Name: definition.Name, DefinitionContent: definition.Spec.DefinitionContent})
		return err
	case "TraitDefinition":
		definition := &corev1alpha1.TraitDefinition{}
		err := decode(resource, definition)
		b.definitions.Traits = append(b.definitions.Traits, corev1alpha1.OwnTraitDefinition{Name: definition.Name, TraitContent: definition.Spec.TraitContent})
		return err
	case "WorkflowStepDefinition":
		return errors.New("a WorkflowStepDefinition cannot be delivered by a package: apply it to the hub, which delivers it with the components that use it")
	}
	return fmt.Errorf("a %s cannot be delivered by a package: install it on the clusters themselves", kind)
}

// takeName refuses a second object that would be released as the same one, such as that of another subpackage.
func (b *builder) takeName(resource *content.Resource, name string) error {
	if other := b.names[name]; other != "" {
		return fmt.Errorf("%s has the same name, and both are released to namespace %s: rename one of them", other, Namespace(b.space))
	}
	b.names[name] = "that at " + resource.Place()
	return nil
}

func (b *builder) addVald(resource *content.Resource) error {
	if err := b.takeName(resource, "ValdOperatorRelease "+resource.GetName()); err != nil {
		return err
	}
	vald := &valdv1.ValdOperatorRelease{}
	if err := decode(resource, vald); err != nil {
		return err
	}
	var outside []string
	for _, infrastructure := range vald.Spec.Infrastructure {
		for _, cluster := range infrastructure.Clusters {
			if cluster.ID != "" && !b.clusters.Has(cluster.ID) {
				outside = append(outside, cluster.ID)
			}
		}
	}
	b.made.Valds = append(b.made.Valds, vald)
	return b.refuse(outside)
}

// refuse names clusters that the target of the Space does not select.
func (b *builder) refuse(outside []string) error {
	if len(outside) == 0 {
		return nil
	}
	slices.Sort(outside)
	return fmt.Errorf("the target of Space %s does not select %s: change spec.target of the Space, or name other clusters", b.space.Name, strings.Join(slices.Compact(outside), ", "))
}

// finish puts the objects together.
func (b *builder) finish() (*Objects, error) {
	if len(b.definitions.Components)+len(b.definitions.Traits) > 0 {
		for _, app := range b.made.Applications {
			app.Spec.Definitions = b.definitions.DeepCopy()
		}
	}
	if err := b.addSteps(); err != nil {
		return nil, err
	}
	if err := b.addDependencies(); err != nil {
		return nil, err
	}
	if err := b.addOverrides(); err != nil {
		return nil, err
	}
	if err := b.addSecrets(); err != nil {
		return nil, err
	}
	if err := b.addIgnoreFields(); err != nil {
		return nil, err
	}
	if err := b.addHealthRules(); err != nil {
		return nil, err
	}
	for _, object := range b.made.all() {
		object.SetNamespace(Namespace(b.space))
		object.SetLabels(labels.Merge(object.GetLabels(), labels.Set{changev1alpha1.SpaceUIDLabel: string(b.space.UID)}))
		object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{changev1alpha1.SpaceAnnotation: b.space.Namespace + "/" + b.space.Name}))
	}
	return &b.made, nil
}

func (o *Objects) all() []client.Object {
	var all []client.Object
	for _, one := range o.Applications {
		all = append(all, one)
	}
	for _, one := range o.Valds {
		all = append(all, one)
	}
	return all
}

// Encode gives the objects as they are applied, without fields that are not set.
func (o *Objects) Encode() ([]*unstructured.Unstructured, error) {
	var encoded []*unstructured.Unstructured
	for _, object := range o.all() {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		if err != nil {
			return nil, fmt.Errorf("encoding %s: %w", object.GetName(), err)
		}
		delete(fields, "status")
		trim(fields)
		encoded = append(encoded, &unstructured.Unstructured{Object: fields})
	}
	return encoded, nil
}

// trim leaves what a package can say in the metadata of an object. One that was exported from a cluster has more, such as a version and owners, which
// are wrong anywhere else.
func trim(fields map[string]any) {
	metadata, _ := fields["metadata"].(map[string]any)
	maps.DeleteFunc(metadata, func(name string, _ any) bool {
		return !slices.Contains([]string{"name", "namespace", "labels", "annotations"}, name)
	})
}

// decode reads an object of ours. Fields that there are not are an error: nobody would see later that they have no effect.
func decode(resource *content.Resource, object any) error {
	text, err := resource.MarshalJSON()
	if err == nil {
		err = yaml.UnmarshalStrict(text, object)
	}
	return err
}

// oneLine is for conditions.
func oneLine(err error) error { return errors.New(strings.ReplaceAll(err.Error(), "\n", "; ")) }
