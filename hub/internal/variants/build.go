package variants

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/requirements"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Labels of a dispatched Component, for users on the spoke.
const (
	applicationLabel = corev1alpha1.ApplicationLabel
	componentLabel   = corev1alpha1.ApplicationComponentLabel
)

var ComponentResource = corev1alpha1.GroupVersion.WithResource("components")

// maxShown is the size limit, in bytes, for component or trait properties that appear in readable form in the
// Component. Larger properties travel only in the compressed, signed payload.
const maxShown = 64 << 10

// Contents builds each component into a Component with its definitions. All clusters get the same content, so it is
// built and hashed once.
func Contents(app *corev1alpha1.Application, defs map[string]Definitions) (map[string]*dispatch.Content, error) {
	built := make(map[string]*dispatch.Content, len(app.Spec.Components))
	for _, component := range app.Spec.Components {
		content, err := ContentOf(app, component, defs[component.Name])
		if err != nil {
			return nil, err
		}
		built[component.Name] = content
	}
	return built, nil
}

// ContentOf builds the content of one component.
func ContentOf(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, defs Definitions) (*dispatch.Content, error) {
	snapshot := defs.Snapshot(component)
	component.HealthRules = slices.Concat(component.HealthRules, defs.HealthRules)
	object, err := BuildComponent(app, component, snapshot)
	if err != nil {
		return nil, fmt.Errorf("building component %q: %w", component.Name, err)
	}
	content, err := dispatch.NewSignedContent(object, ComponentResource, bulkyFields(component)...)
	if err != nil {
		return nil, fmt.Errorf("building component %q: %w", component.Name, err)
	}
	content = content.WithChunks(DigestsOf(component))
	if len(readsUnprefixed(app, component)) > 0 {
		content = content.Requiring(capability.FullNames)
	}
	return content.Requiring(requirements.Of(&NewComponent(app, component, snapshot).Spec)...), nil
}

// bulkyFields returns the spec fields that appear only in the signed payload.
func bulkyFields(component corev1alpha1.ApplicationComponent) []string {
	fields := []string{"definitionSnapshot"}
	if len(RawProperties(component.Properties)) > maxShown {
		fields = append(fields, "properties")
	}
	traitBytes := 0
	for _, trait := range component.Traits {
		traitBytes += len(RawProperties(trait.Properties))
	}
	if traitBytes > maxShown {
		fields = append(fields, "traits")
	}
	return fields
}

// NewComponent returns the Component that clusters receive for a component.
func NewComponent(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, snapshot *corev1alpha1.DefinitionSnapshot) *corev1alpha1.Component {
	component = WithShortNames(app, component)
	object := &corev1alpha1.Component{
		TypeMeta: metav1.TypeMeta{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Component"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: app.Namespace, Name: ComponentName(app, component.Name),
			Labels: map[string]string{applicationLabel: app.Name, componentLabel: shortName(app, component.Name)},
		},
		Spec: corev1alpha1.ComponentSpec{
			Type: component.Type, Properties: component.Properties, Traits: component.Traits, DefinitionSnapshot: snapshot, Content: component.Content,
			ServiceAccountName: app.Spec.ServiceAccountName, ProgressDeadlineSeconds: component.ProgressDeadlineSeconds,
			IgnoreFields: component.IgnoreFields, DeletionProtection: ptr.Deref(app.Spec.DeletionProtection, false), Secrets: SecretNames(app),
			HealthRules: component.HealthRules,
		},
	}
	for _, dependency := range component.DependsOn {
		object.Spec.DependsOn = append(object.Spec.DependsOn, corev1alpha1.Dependency{Name: ComponentName(app, dependency.Name)})
	}
	return object
}

// SecretNames returns the sorted names in spec.secrets. Revisions and Components contain only the names, never the
// values.
func SecretNames(app *corev1alpha1.Application) []string {
	var names []string
	for _, secret := range app.Spec.Secrets {
		names = append(names, secret.Name)
	}
	slices.Sort(names)
	return names
}

func BuildComponent(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, snapshot *corev1alpha1.DefinitionSnapshot) (*unstructured.Unstructured, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(NewComponent(app, component, snapshot))
	if err != nil {
		return nil, err
	}
	delete(content, "status")
	// A null in metadata would make server-side apply see a change on every apply.
	unstructured.RemoveNestedField(content, "metadata", "creationTimestamp")
	return &unstructured.Unstructured{Object: content}, nil
}

// DigestsOf returns the chunks that components refer to.
func DigestsOf(components ...corev1alpha1.ApplicationComponent) []string {
	var digests []string
	for _, component := range components {
		if component.Content != nil {
			digests = append(digests, component.Content.Chunks...)
		}
	}
	return digests
}
