package variants

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/lru"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/hub/internal/override"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

const (
	// maxShapes bounds the combinations of overrides that are cached for one revision.
	maxShapes = 8192
	// MaxValuesBytes bounds what one cluster contributes to a revision. The values are stored, and an annotation can have 256 KiB.
	MaxValuesBytes = 64 << 10
)

// Inputs are everything about a cluster that its components depend on.
type Inputs struct {
	// Overrides are the indexes of the matching overrides.
	Overrides []int `json:"overrides,omitempty"`
	// Values holds the cluster values that fromCluster directives read, by key.
	Values map[string]string `json:"values,omitempty"`
	// TooLarge replaces Values that exceed MaxValuesBytes.
	TooLarge bool `json:"tooLarge,omitempty"`
}

// Key is equal for equal inputs.
func (in Inputs) Key() string {
	encoded, _ := json.Marshal(in) // strings and numbers cannot fail
	return string(encoded)
}

// variants computes the components of each cluster from an Application whose parameters are resolved. It is safe for concurrent use.
type variants struct {
	App       *corev1alpha1.Application
	overrides *override.Set
	shapes    *lru.Cache
}

// shape is an Application with some of its overrides applied. It still has its fromCluster directives, which read keys.
type shape struct {
	app  *corev1alpha1.Application
	keys []string
	err  error
}

// NewResolver returns nil and the problems if the overrides are invalid.
func NewResolver(app *corev1alpha1.Application) (*variants, []Problem) {
	overrides, err := override.New(app.Spec.Components, app.Spec.Overrides)
	if err != nil {
		return nil, []Problem{{condition.ReasonInvalidProperties, strings.ReplaceAll(err.Error(), "\n", "; ")}}
	}
	// NewBuilder replaces this with the definitions that the hub uses.
	overrides.KeepsNullValues = func(component corev1alpha1.ApplicationComponent) bool { return usesBuiltInValues(app, component) }
	return &variants{App: app, overrides: overrides, shapes: lru.New(maxShapes)}, nil
}

// usesBuiltInValues reports whether a component has a built-in type that takes a chart's values.
func usesBuiltInValues(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) bool {
	isOwn := func(own corev1alpha1.OwnDefinition) bool { return own.Name == component.Type }
	if app.Spec.Definitions != nil && slices.ContainsFunc(app.Spec.Definitions.Components, isOwn) {
		return false
	}
	def, _ := builtin.Find(builtin.Component, component.Type)
	return override.KeepsNullValues(def.Definition)
}

// NullValues returns the paths of the chart's defaults that overrides remove from a component of a built-in type.
func NullValues(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) [][]string {
	if paths := override.NullValues(app.Spec.Overrides, component.Name); len(paths) > 0 && usesBuiltInValues(app, component) {
		return paths
	}
	return nil
}

// WithComponents returns a shallow copy of an Application with other components, and no overrides.
func WithComponents(app *corev1alpha1.Application, components []corev1alpha1.ApplicationComponent) *corev1alpha1.Application {
	changed := *app
	changed.Spec.Components, changed.Spec.Overrides = components, nil
	return &changed
}

// WithAllTraits returns an Application whose components name every definition that some cluster can need.
func WithAllTraits(app *corev1alpha1.Application) *corev1alpha1.Application {
	return WithComponents(app, override.WithAllTraits(app.Spec.Components, app.Spec.Overrides))
}

// Uniform returns the Application that every cluster gets, or nil if clusters can differ.
func (v *variants) Uniform() *corev1alpha1.Application {
	app := v.App
	if all := v.overrides.Unconditional(); len(all) < len(app.Spec.Overrides) {
		return nil
	} else if len(all) > 0 {
		app = v.shapeOf(all).app
	}
	if app == nil || slices.ContainsFunc(app.Spec.Components, readsCluster) {
		return nil
	}
	return app
}

func readsCluster(component corev1alpha1.ApplicationComponent) bool {
	return directive.HasCluster(RawProperties(component.Properties)) || slices.ContainsFunc(component.Traits, func(trait corev1alpha1.ComponentTrait) bool {
		return directive.HasCluster(RawProperties(trait.Properties))
	})
}

func (v *variants) shapeOf(overrides []int) shape {
	key := fmt.Sprint(overrides)
	if cached, found := v.shapes.Get(key); found {
		return cached.(shape)
	}
	result := shape{}
	if result.app, result.keys, result.err = v.applyOverrides(overrides); result.err != nil {
		result.app = nil
	}
	v.shapes.Add(key, result)
	return result
}

func (v *variants) applyOverrides(overrides []int) (app *corev1alpha1.Application, keys []string, err error) {
	components, err := v.overrides.Apply(overrides)
	if err != nil {
		return nil, nil, err
	}
	app = WithComponents(v.App, components)
	for i := range components {
		err := EachProperties(&components[i], func(properties **runtime.RawExtension) error {
			read, err := directive.ClusterKeys(RawProperties(*properties))
			keys = append(keys, read...)
			return err
		})
		if err != nil {
			return nil, nil, err
		}
		if len(overrides) > 0 && v.changesChart(components[i]) {
			return nil, nil, fmt.Errorf("component %q: its chart is part of the package, so an override cannot change the property chart", components[i].Name)
		}
		for _, name := range exportSources(components[i]) {
			isNamed := func(c corev1alpha1.ApplicationComponent) bool { return c.Name == name }
			if !slices.ContainsFunc(components, isNamed) && slices.ContainsFunc(v.App.Spec.Components, isNamed) {
				return nil, nil, fmt.Errorf("component %q reads exports of %q, which is disabled: override these properties too", components[i].Name, name)
			}
		}
	}
	if problems := CheckNames(app); len(overrides) > 0 && len(problems) > 0 {
		return nil, nil, errors.New(problems[0].Message)
	}
	slices.Sort(keys)
	return app, slices.Compact(keys), nil
}

func (v *variants) changesChart(component corev1alpha1.ApplicationComponent) bool {
	chartOf := func(c corev1alpha1.ApplicationComponent) string {
		var properties struct{ Chart json.RawMessage }
		_ = json.Unmarshal(RawProperties(c.Properties), &properties) // invalid properties are reported elsewhere
		return string(properties.Chart)
	}
	return component.Content != nil && slices.ContainsFunc(v.App.Spec.Components, func(base corev1alpha1.ApplicationComponent) bool {
		return base.Name == component.Name && chartOf(base) != chartOf(component)
	})
}

// EachProperties visits the properties of a component and of its traits, and adds their location to the first error.
func EachProperties(component *corev1alpha1.ApplicationComponent, visit func(**runtime.RawExtension) error) error {
	if err := visit(&component.Properties); err != nil {
		return fmt.Errorf("component %q: %w", component.Name, err)
	}
	for i := range component.Traits {
		if err := visit(&component.Traits[i].Properties); err != nil {
			return fmt.Errorf("component %q: traits[%d] %s: %w", component.Name, i, component.Traits[i].Type, err)
		}
	}
	return nil
}

// InputsOf reads the inputs of a cluster.
func (v *variants) InputsOf(cluster *clusterv1.ManagedCluster) Inputs {
	in, size := Inputs{Overrides: v.overrides.Matching(cluster.Name, cluster.Labels), Values: map[string]string{}}, 0
	for _, key := range v.shapeOf(in.Overrides).keys {
		if value, found := valueOf(cluster, key); found {
			in.Values[key], size = value, size+len(key)+len(value)
		}
	}
	if size > MaxValuesBytes {
		in.Values, in.TooLarge = nil, true
	}
	return in
}

func valueOf(cluster *clusterv1.ManagedCluster, key string) (value string, found bool) {
	if name, ok := strings.CutPrefix(key, directive.LabelPrefix); ok {
		value, found = cluster.Labels[name]
		return value, found
	}
	if name, ok := strings.CutPrefix(key, directive.AnnotationPrefix); ok {
		value, found = cluster.Annotations[name]
		return value, found
	}
	for _, claim := range cluster.Status.ClusterClaims {
		if directive.ClaimPrefix+claim.Name == key {
			return claim.Value, true
		}
	}
	return cluster.Name, key == directive.ClusterName
}

// Resolve returns the Application as a cluster with these inputs gets it, or why it cannot.
func (v *variants) Resolve(in Inputs) (*corev1alpha1.Application, *Problem) {
	shaped := v.shapeOf(in.Overrides)
	switch {
	case shaped.err != nil:
		return nil, &Problem{condition.ReasonInvalidProperties, shaped.err.Error()}
	case in.TooLarge:
		return nil, &Problem{condition.ReasonTooLarge, fmt.Sprintf("the cluster's values for %s have more than %d bytes: shorten them",
			strings.Join(shaped.keys, ", "), MaxValuesBytes)}
	}
	if missing := v.overrides.MissingValuesFile(in.Overrides); missing != "" {
		return nil, &Problem{condition.ReasonClusterValueMissing, fmt.Sprintf(
			"the package has no values file %s for this cluster: commit it, or write %q in valuesFiles", missing, "optional:"+missing)}
	}
	components := slices.Clone(shaped.app.Spec.Components)
	for i := range components {
		components[i].Traits = slices.Clone(components[i].Traits)
		err := EachProperties(&components[i], func(properties **runtime.RawExtension) error {
			if !directive.HasCluster(RawProperties(*properties)) {
				return nil
			}
			raw, err := directive.ResolveCluster((*properties).Raw, in.Values)
			*properties = &runtime.RawExtension{Raw: raw}
			return err
		})
		if missing := (*directive.UnresolvedError)(nil); errors.As(err, &missing) && missing.Waits() {
			return nil, &Problem{condition.ReasonClusterValueMissing, err.Error() + ": add it to the ManagedCluster, or set a default"}
		}
		if err != nil {
			return nil, &Problem{condition.ReasonInvalidProperties, err.Error()}
		}
	}
	return WithComponents(shaped.app, components), nil
}
