package application

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Labels of a dispatched Component, for people on the spoke.
const (
	applicationLabel = corev1alpha1.ApplicationLabel
	componentLabel   = corev1alpha1.ApplicationComponentLabel
)

var componentResource = corev1alpha1.GroupVersion.WithResource("components")

// maxShown bounds the properties of a component, and those of its traits, that people can read in the Component on its cluster, in bytes.
// What is larger travels once, in what is signed, where it is compressed.
const maxShown = 64 << 10

// contents builds what each component is on every cluster: a Component with the definition that it renders with. The same
// content goes to all clusters, so it is built and hashed once.
func contents(app *corev1alpha1.Application, found map[string]definitions) (map[string]*dispatch.Content, error) {
	built := make(map[string]*dispatch.Content, len(app.Spec.Components))
	for _, component := range app.Spec.Components {
		content, err := contentOf(app, component, found[component.Name])
		if err != nil {
			return nil, err
		}
		built[component.Name] = content
	}
	return built, nil
}

func contentOf(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, found definitions) (*dispatch.Content, error) {
	snapshot := found.snapshot(component)
	component.HealthRules = slices.Concat(component.HealthRules, found.healthRules)
	object, err := buildComponent(app, component, snapshot)
	if err != nil {
		return nil, fmt.Errorf("building component %q: %w", component.Name, err)
	}
	content, err := dispatch.NewSignedContent(object, componentResource, bulkyFields(component)...)
	if err != nil {
		return nil, fmt.Errorf("building component %q: %w", component.Name, err)
	}
	content = content.WithChunks(digestsOf(component))
	if len(readsUnprefixed(app, component)) > 0 {
		content = content.Requiring(capability.FullNames)
	}
	return content.Requiring(capability.RequiredBy(&newComponent(app, component, snapshot).Spec)...), nil
}

// bulkyFields are the fields of a Component's spec that are not shown beside what is signed.
func bulkyFields(component corev1alpha1.ApplicationComponent) []string {
	fields := []string{"definitionSnapshot"}
	if len(rawProperties(component.Properties)) > maxShown {
		fields = append(fields, "properties")
	}
	ofTraits := 0
	for _, trait := range component.Traits {
		ofTraits += len(rawProperties(trait.Properties))
	}
	if ofTraits > maxShown {
		fields = append(fields, "traits")
	}
	return fields
}

// newComponent is a component as its clusters get it.
func newComponent(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, snapshot *corev1alpha1.DefinitionSnapshot) *corev1alpha1.Component {
	component = withShortNames(app, component)
	made := &corev1alpha1.Component{
		TypeMeta: metav1.TypeMeta{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Component"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: app.Namespace, Name: componentName(app, component.Name),
			Labels: map[string]string{applicationLabel: app.Name, componentLabel: shortName(app, component.Name)},
		},
		Spec: corev1alpha1.ComponentSpec{
			Type: component.Type, Properties: component.Properties, Traits: component.Traits, DefinitionSnapshot: snapshot, Content: component.Content,
			ServiceAccountName: app.Spec.ServiceAccountName, ProgressDeadlineSeconds: component.ProgressDeadlineSeconds,
			IgnoreFields: component.IgnoreFields, DeletionProtection: ptr.Deref(app.Spec.DeletionProtection, false), Secrets: secretNames(app),
			HealthRules: component.HealthRules,
		},
	}
	for _, dependency := range component.DependsOn {
		made.Spec.DependsOn = append(made.Spec.DependsOn, corev1alpha1.Dependency{Name: componentName(app, dependency.Name)})
	}
	return made
}

// secretNames is the form in which spec.secrets is part of a revision and of each Component. The values are part of neither.
func secretNames(app *corev1alpha1.Application) []string {
	var names []string
	for _, secret := range app.Spec.Secrets {
		names = append(names, secret.Name)
	}
	slices.Sort(names)
	return names
}

func buildComponent(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, snapshot *corev1alpha1.DefinitionSnapshot) (*unstructured.Unstructured, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(newComponent(app, component, snapshot))
	if err != nil {
		return nil, err
	}
	delete(content, "status")
	// A null in metadata would make server-side apply see a change for ever.
	unstructured.RemoveNestedField(content, "metadata", "creationTimestamp")
	return &unstructured.Unstructured{Object: content}, nil
}

func ownerOf(app *corev1alpha1.Application) dispatch.Owner {
	return dispatch.Owner{Kind: ownerKind, Namespace: app.Namespace, Name: app.Name, UID: app.UID}
}
