package deploy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/cli-runtime/pkg/resource"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Renderer shows the objects that a package delivers, without a cluster.
type Renderer struct {
	Bench *offline.Workbench
	// Options name the folder of definitions, the file of context values and the default namespace.
	Options offline.Options
	// Cluster is the cluster to render for. It may be nil.
	Cluster *clusterv1.ManagedCluster
	// Part selects the part of the package to render.
	Part manifestset.Part
	// Emit receives each object, and where it comes from.
	Emit func(from string, object *unstructured.Unstructured)
	Warn func(string)

	// overrides come from the Space being rendered.
	overrides []corev1alpha1.Override
}

// Render emits plain objects as they are, and the outputs of Applications and Components.
func (r *Renderer) Render(ctx context.Context, name string, folder *manifestset.Folder) error {
	set, err := manifestset.Select(ctx, folder.Files, r.Part)
	if err != nil {
		return err
	}
	r, warnOfPeers := r.withPeerWarnings()
	defer warnOfPeers()
	notices := folder.Notices
	if r.Part.Path == "" && r.Part.ValuesFiles == nil { // otherwise, other parts use the other files
		notices = append(notices, set.Notices...)
	}
	for _, line := range manifestset.Summary(notices) {
		r.Warn("not delivered: " + line)
	}
	r.warnOfHubKinds(set.Set)
	if _, err := syncorder.Steps(set.Objects); err != nil {
		return err
	}
	for _, warning := range syncorder.Warnings(set.Objects) {
		r.Warn(warning)
	}
	var found documents
	for _, object := range set.Objects {
		if err := found.add(object, r.emitPlain); err != nil {
			return fmt.Errorf("%s: %w", object.Place(), err)
		}
	}
	if err := set.AddValues(found.applications); err != nil {
		return err
	}
	if err := addOverrides(found.applications, r.overrides); err != nil {
		return err
	}
	for _, app := range found.applications {
		app.Namespace, app.Spec.Definitions = cmp.Or(app.Namespace, r.Options.Namespace, "default"), cmp.Or(found.definitions, app.Spec.Definitions)
		if err := r.renderApplication(ctx, app, set.Files); err != nil {
			return fmt.Errorf("rendering Application %s: %w", app.Name, err)
		}
	}
	for _, component := range found.components {
		component.Namespace = cmp.Or(component.Namespace, r.Options.Namespace, "default")
		if err := r.renderComponent(ctx, component, found.definitions, set.Files); err != nil {
			return fmt.Errorf("rendering Component %s: %w", component.Name, err)
		}
	}
	if r.Options.Context != "" && len(found.applications)+len(found.components) == 0 {
		return errors.New("--values needs a Component, an Application or a chart without a Kptfile, and there is none")
	}
	if set.Chart != "" && len(found.applications) == 0 {
		return r.renderChart(set.Files, cmp.Or(r.Options.Namespace, "default"), helmProperties{Chart: "./" + set.Chart, ReleaseName: name})
	}
	return nil
}

// documents are the objects of a package that Wheelwright evaluates.
type documents struct {
	applications []*corev1alpha1.Application
	components   []*corev1alpha1.Component
	definitions  *corev1alpha1.OwnDefinitions
}

// add keeps an object that Wheelwright evaluates, and emits any other.
func (d *documents) add(object *content.Resource, emit func(string, *unstructured.Unstructured) error) error {
	definitions := cmp.Or(d.definitions, &corev1alpha1.OwnDefinitions{})
	switch group := corev1alpha1.GroupVersion.Group; object.GetKind() + "." + object.Group() {
	case "Application." + group:
		app, err := decode[corev1alpha1.Application](object)
		d.applications = append(d.applications, app)
		return err
	case "Component." + group:
		component, err := decode[corev1alpha1.Component](object)
		d.components = append(d.components, component)
		return err
	case "ComponentDefinition." + group:
		def, err := decode[corev1alpha1.ComponentDefinition](object)
		d.definitions, definitions.Components = definitions, append(definitions.Components, corev1alpha1.OwnDefinition{Name: def.Name, DefinitionContent: def.Spec.DefinitionContent})
		return err
	case "TraitDefinition." + group:
		def, err := decode[corev1alpha1.TraitDefinition](object)
		d.definitions, definitions.Traits = definitions, append(definitions.Traits, corev1alpha1.OwnTraitDefinition{Name: def.Name, TraitContent: def.Spec.TraitContent})
		return err
	}
	fields, err := object.Map()
	if err != nil {
		return err
	}
	return emit("file: "+object.File, &unstructured.Unstructured{Object: fields})
}

func (r *Renderer) emitPlain(from string, object *unstructured.Unstructured) error {
	object, err := r.withClusterValues(object)
	if err == nil {
		r.Emit(from, object)
	}
	return err
}

func decode[T any](object *content.Resource) (*T, error) {
	into := new(T)
	encoded, err := object.MarshalJSON()
	if err != nil {
		return into, err
	}
	return into, yaml.UnmarshalStrict(encoded, into)
}

func (r *Renderer) renderApplication(ctx context.Context, app *corev1alpha1.Application, files content.Files) error {
	app, err := r.forCluster(app)
	if err != nil {
		return err
	}
	components, err := application.Components(app)
	if err != nil {
		return err
	}
	for i, component := range components {
		if err := r.renderComponent(ctx, component, app.Spec.Definitions, files); err != nil {
			return fmt.Errorf("component %q: %w", app.Spec.Components[i].Name, err)
		}
	}
	return nil
}

func (r *Renderer) renderComponent(ctx context.Context, component *corev1alpha1.Component, definitions *corev1alpha1.OwnDefinitions, files content.Files) error {
	component.Status.Lifecycle = &corev1alpha1.LifecycleChange{Cluster: cmp.Or(r.Cluster, placeholderCluster).Name}
	options := r.Options
	options.KubernetesVersion = r.kubernetesVersion()
	result, err := r.Bench.RenderComponent(ctx, component, definitions, options)
	if err != nil {
		return err
	}
	for _, warning := range append(result.Warnings, result.Waiting()...) {
		r.Warn(component.Name + ": " + warning)
	}
	for _, output := range result.Objects {
		r.Emit("component: "+component.Name+", output: "+output.Name, output.Object)
	}
	return r.RenderRelease(ctx, result, files)
}

// RenderRelease emits the chart's objects if the result comes from the built-in type helm.
func (r *Renderer) RenderRelease(_ context.Context, result *offline.Result, files content.Files) error {
	work := result.Work()
	if helm, _ := builtin.Find(builtin.Component, "helm"); work.Definition.Hash() != helm.Hash() {
		return nil
	}
	properties := helmProperties{ReleaseName: work.Context.Name}
	if err := utiljson.Unmarshal(result.Properties, &properties); err != nil {
		return err
	}
	if !strings.HasPrefix(properties.Chart, ".") {
		r.Warn(fmt.Sprintf("%s: the objects of chart %s are not shown, because the clusters download it", work.Context.Name, properties.Chart))
		return nil
	}
	return r.renderChart(files, work.Context.Namespace, properties)
}

// renderChart emits the CRDs and objects of a local chart, as wheel diff renders them for an install.
func (r *Renderer) renderChart(files content.Files, namespace string, properties helmProperties) error {
	archive, err := manifestset.Chart(files, properties.Chart)
	if err != nil {
		return fmt.Errorf("%w, and render the folder that contains it", err)
	}
	if err := chartutil.ValidateReleaseName(properties.ReleaseName); err != nil {
		return fmt.Errorf("release name %q: %w", properties.ReleaseName, err)
	}
	chart, err := reader.Chart{Archive: archive}.Preview(
		reader.Trial{
			Release: properties.ReleaseName, Namespace: cmp.Or(properties.TargetNamespace, namespace),
			Values: helmvalues.WithTypes(properties.Values, properties.IntegerValues), Patches: properties.Patches, Test: properties.Test,
		},
		reader.Assumptions{KubeVersion: r.kubernetesVersion(), Strict: true})
	if err == nil && chart.InvalidCRDs != "" && !properties.SkipCRDs {
		err = errors.New(chart.InvalidCRDs)
	}
	if err == nil && chart.Unmet != "" {
		err = errors.New(chart.Unmet)
	}
	if err != nil {
		return fmt.Errorf("rendering chart %s: %w", cmp.Or(chart.Name, properties.Chart), err)
	}
	var objects []*unstructured.Unstructured
	hooks := 0
	for _, document := range chart.Documents {
		if document.Hooks != nil {
			hooks++
		} else if document.Template != "" || !properties.SkipCRDs {
			decoded, decodeErr := decodeObjects(document.JSON, chart.Name)
			objects, err = append(objects, decoded...), cmp.Or(err, decodeErr)
		}
	}
	if hooks > 0 {
		r.Warn(fmt.Sprintf("chart %s: its hooks and tests (%d) are not shown", chart.Name, hooks))
	}
	from := "chart: " + chart.Name
	if properties.TargetNamespace != "" {
		from += ", target namespace: " + properties.TargetNamespace
	}
	var unordered []string
	for _, object := range objects {
		if annotations := object.GetAnnotations(); annotations[syncorder.HookAnnotation]+annotations[syncorder.WaveAnnotation] != "" {
			unordered = append(unordered, object.GetKind()+" "+object.GetName())
		}
		r.Emit(from, object)
	}
	if len(unordered) > 0 {
		r.Warn(fmt.Sprintf("chart %s: Helm ignores Argo CD's hooks and sync waves, and applies these with its other objects: %s. Use Helm's hooks instead",
			chart.Name, manifestset.Enumerate(unordered)))
	}
	return err
}

// decodeObjects returns the objects of a document. Lists and errors are left to kubectl's reader, which decodes each document several times.
func decodeObjects(document []byte, chart string) ([]*unstructured.Unstructured, error) {
	object := &unstructured.Unstructured{}
	if utiljson.Unmarshal(document, &object.Object) == nil {
		if _, isList := object.Object["items"]; !isList && object.GroupVersionKind().Kind != "" && object.GroupVersionKind().Version != "" {
			return []*unstructured.Unstructured{object}, nil
		}
	}
	infos, err := resource.NewLocalBuilder().Unstructured().Stream(bytes.NewReader(document), "chart "+chart).Flatten().Do().Infos()
	objects := make([]*unstructured.Unstructured, len(infos))
	for i, info := range infos {
		objects[i] = info.Object.(*unstructured.Unstructured)
	}
	return objects, err
}
