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

// Objects are the hub objects of a release.
type Objects struct {
	Applications []*corev1alpha1.Application
	Valds        []*valdv1.ValdOperatorRelease
	// Chunks are the content that the Applications refer to, by Application name. They must be stored first.
	Chunks map[string][]chunk.Chunk
}

// Namespace returns the namespace that a Space releases to.
func Namespace(space *changev1alpha1.Space) string {
	return cmp.Or(space.Spec.TargetNamespace, space.Namespace)
}

// builder builds the release of one package.
type builder struct {
	space *changev1alpha1.Space
	// clusters that the target selects.
	clusters    sets.Set[string]
	result      Objects
	definitions corev1alpha1.OwnDefinitions
	manifests   []*content.Resource
	// ordered is false for a revision that an older hub released.
	ordered bool
	// steps has the manifests in their order, and digest identifies the package for its hooks.
	steps  []syncorder.Step
	digest string
	// names maps each name in use to a description of its object. All hub kinds are released to the same namespace.
	names map[string]string
}

// Build returns the objects of a release. The error lists everything that cannot be delivered.
func Build(space *changev1alpha1.Space, files content.Files, clusters []string) (*Objects, error) {
	return Of(context.Background(), space, contentstore.Contents{Files: files}, clusters)
}

// Of is Build for stored contents. An error is the package's fault unless function.IsTemporary reports it or ctx is done.
func Of(ctx context.Context, space *changev1alpha1.Space, stored contentstore.Contents, clusters []string) (*Objects, error) {
	if space.Spec.Target == nil {
		return nil, fmt.Errorf("space %s has no target", space.Name)
	}
	set, err := deliverablesOf(ctx, space, stored)
	if err != nil {
		return nil, err
	}
	b := &builder{space: space, clusters: sets.New(clusters...), ordered: !stored.Legacy && !stored.Unordered, names: map[string]string{
		"Application " + manifestsName(space): "the generated Application for plain objects",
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
	if err := set.AddValues(b.result.Applications); err != nil {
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

// add classifies one object and adds it to the release.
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
		return b.reserveName(resource, resource.Identity())
	}
	if err := b.reserveName(resource, kind+" "+resource.GetName()); err != nil {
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

// reserveName rejects an object whose released name is already in use, for example by another subpackage.
func (b *builder) reserveName(resource *content.Resource, name string) error {
	if other := b.names[name]; other != "" {
		return fmt.Errorf("%s has the same name, and both are released to namespace %s: rename one of them", other, Namespace(b.space))
	}
	b.names[name] = "the object at " + resource.Place()
	return nil
}

func (b *builder) addVald(resource *content.Resource) error {
	if err := b.reserveName(resource, "ValdOperatorRelease "+resource.GetName()); err != nil {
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
	b.result.Valds = append(b.result.Valds, vald)
	return b.rejectUnselected(outside)
}

// rejectUnselected returns an error for the given clusters outside the Space's target, if there are any.
func (b *builder) rejectUnselected(outside []string) error {
	if len(outside) == 0 {
		return nil
	}
	slices.Sort(outside)
	return fmt.Errorf("the target of Space %s does not select %s: change spec.target of the Space, or name other clusters", b.space.Name, strings.Join(slices.Compact(outside), ", "))
}

// finish wraps the plain objects and applies the Space's settings to all Applications.
func (b *builder) finish() (*Objects, error) {
	if len(b.definitions.Components)+len(b.definitions.Traits) > 0 {
		for _, app := range b.result.Applications {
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
	for _, object := range b.result.all() {
		object.SetNamespace(Namespace(b.space))
		object.SetLabels(labels.Merge(object.GetLabels(), labels.Set{changev1alpha1.SpaceUIDLabel: string(b.space.UID)}))
		object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{changev1alpha1.SpaceAnnotation: b.space.Namespace + "/" + b.space.Name}))
	}
	return &b.result, nil
}

func (o *Objects) all() []client.Object {
	var all []client.Object
	for _, object := range o.Applications {
		all = append(all, object)
	}
	for _, object := range o.Valds {
		all = append(all, object)
	}
	return all
}

// Encode returns the objects as they are applied, without unset fields.
func (o *Objects) Encode() ([]*unstructured.Unstructured, error) {
	var encoded []*unstructured.Unstructured
	for _, object := range o.all() {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		if err != nil {
			return nil, fmt.Errorf("encoding %s: %w", object.GetName(), err)
		}
		delete(fields, "status")
		trimMetadata(fields)
		encoded = append(encoded, &unstructured.Unstructured{Object: fields})
	}
	return encoded, nil
}

// trimMetadata removes the metadata that a package cannot set. An object exported from a cluster has fields, such as a
// resource version and owners, that are invalid elsewhere.
func trimMetadata(fields map[string]any) {
	metadata, _ := fields["metadata"].(map[string]any)
	maps.DeleteFunc(metadata, func(name string, _ any) bool {
		return !slices.Contains([]string{"name", "namespace", "labels", "annotations"}, name)
	})
}

// decode decodes a hub object strictly, since unknown fields would otherwise be ignored silently.
func decode(resource *content.Resource, object any) error {
	text, err := resource.MarshalJSON()
	if err == nil {
		err = yaml.UnmarshalStrict(text, object)
	}
	return err
}

// oneLine flattens an error for use in a condition message.
func oneLine(err error) error { return errors.New(strings.ReplaceAll(err.Error(), "\n", "; ")) }
