package override

import (
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Set is a valid list of overrides, with the components that they change.
type Set struct {
	components []corev1alpha1.ApplicationComponent
	overrides  []corev1alpha1.Override
	clusters   []sets.Set[string]
	selectors  []labels.Selector
	// KeepsNullValues reports whether the nulls below a component's property values are delivered. Nil means that none are.
	KeepsNullValues func(corev1alpha1.ApplicationComponent) bool
}

// New returns a Set after the cluster-independent checks: selectors must be valid, and everything that the overrides
// name must exist.
func New(components []corev1alpha1.ApplicationComponent, overrides []corev1alpha1.Override) (*Set, error) {
	s := &Set{components: components, overrides: overrides}
	var errs []error
	for i, override := range overrides {
		selector, err := labels.Everything(), error(nil)
		if override.ClusterSelector != nil {
			if selector, err = metav1.LabelSelectorAsSelector(override.ClusterSelector); err != nil {
				errs = append(errs, fmt.Errorf("overrides[%d].clusterSelector: %w", i, err))
			}
		}
		s.clusters, s.selectors = append(s.clusters, sets.New(override.Clusters...)), append(s.selectors, selector)
		if err := s.checkNames(override); err != nil {
			errs = append(errs, fmt.Errorf("overrides[%d]: %w", i, err))
		}
	}
	return s, errors.Join(errs...)
}

func (s *Set) checkNames(override corev1alpha1.Override) error {
	for _, change := range override.Components {
		at := index(s.components, change.Name)
		if at < 0 {
			return fmt.Errorf("there is no component %q", change.Name)
		}
		for _, trait := range change.Traits {
			isType := func(candidate corev1alpha1.ComponentTrait) bool { return candidate.Type == trait.Type }
			if !slices.ContainsFunc(allTraits(s.components[at], s.overrides), isType) {
				return fmt.Errorf("component %q has no trait %s to disable", change.Name, trait.Type)
			}
		}
	}
	for _, change := range override.Objects {
		if !slices.ContainsFunc(s.components, func(candidate corev1alpha1.ApplicationComponent) bool { return HasObject(candidate, change) }) {
			return fmt.Errorf("there is no plain object %s: objects applies only to the manifests of a package", Describe(change))
		}
	}
	return nil
}

// WithAllTraits returns the components with the types of all traits that overrides can add, so that their definitions can be loaded.
func WithAllTraits(components []corev1alpha1.ApplicationComponent, overrides []corev1alpha1.Override) []corev1alpha1.ApplicationComponent {
	components = slices.Clone(components)
	for i := range components {
		components[i].Traits = allTraits(components[i], overrides)
	}
	return components
}

func allTraits(component corev1alpha1.ApplicationComponent, overrides []corev1alpha1.Override) []corev1alpha1.ComponentTrait {
	traits := slices.Clip(component.Traits)
	for _, override := range overrides {
		for _, change := range override.Components {
			for _, trait := range change.Traits {
				isType := func(candidate corev1alpha1.ComponentTrait) bool { return candidate.Type == trait.Type }
				onlyDisables := ptr.Deref(trait.Disabled, false) && trait.Properties == nil
				if change.Name == component.Name && !onlyDisables && !slices.ContainsFunc(traits, isType) {
					traits = append(traits, corev1alpha1.ComponentTrait{Type: trait.Type})
				}
			}
		}
	}
	return traits
}

// Matching returns the indexes of the overrides that apply to a cluster.
func (s *Set) Matching(name string, clusterLabels map[string]string) []int {
	var matching []int
	for i := range s.overrides {
		if (len(s.clusters[i]) == 0 || s.clusters[i].Has(name)) && s.selectors[i].Matches(labels.Set(clusterLabels)) {
			matching = append(matching, i)
		}
	}
	return matching
}

// MissingValuesFile returns a required values file that none of the given overrides provides, or "".
func (s *Set) MissingValuesFile(indexes []int) string {
	found := sets.New("")
	for _, i := range indexes {
		found.Insert(s.overrides[i].RequiredValuesFile)
	}
	for _, override := range s.overrides {
		if !found.Has(override.RequiredValuesFile) {
			return override.RequiredValuesFile
		}
	}
	return ""
}

// Unconditional returns the indexes of the overrides that apply to every cluster.
func (s *Set) Unconditional() []int {
	var indexes []int
	for i := range s.overrides {
		if len(s.clusters[i]) == 0 && s.selectors[i].Empty() {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// Apply returns the components with the given overrides applied. Everything else stays byte-identical.
func (s *Set) Apply(indexes []int) ([]corev1alpha1.ApplicationComponent, error) {
	drafts := make([]draft, len(s.components))
	for i, component := range s.components {
		component.Traits = slices.Clone(component.Traits)
		drafts[i] = draft{ApplicationComponent: component, disabledTraits: map[int]bool{}, disabledObjects: map[string]bool{}}
		if s.KeepsNullValues != nil && s.KeepsNullValues(component) {
			drafts[i].nulls = nullStaysInValues
		}
	}
	for _, i := range indexes {
		if i < 0 || i >= len(s.overrides) {
			return nil, fmt.Errorf("there is no overrides[%d]", i)
		}
		for _, change := range s.overrides[i].Components {
			if err := drafts[index(s.components, change.Name)].change(change); err != nil {
				return nil, fmt.Errorf("overrides[%d]: component %q: %w", i, change.Name, err)
			}
		}
		for _, change := range s.overrides[i].Objects {
			for n := range drafts {
				if err := drafts[n].changeObjects(s.components[n], change); err != nil {
					return nil, fmt.Errorf("overrides[%d]: %s: %w", i, Describe(change), err)
				}
			}
		}
	}
	return finish(drafts)
}

// draft is a component during Apply. Disabled items are dropped last, because a later override can re-enable them.
type draft struct {
	corev1alpha1.ApplicationComponent
	nulls           nullRule
	disabled        bool
	disabledTraits  map[int]bool
	disabledObjects map[string]bool
}

func (d *draft) change(change corev1alpha1.ComponentOverride) (err error) {
	d.disabled = ptr.Deref(change.Disabled, d.disabled)
	if d.Properties, err = edit(d.Properties, change.Properties, change.Patch, d.nulls); err != nil {
		return err
	}
	used := sets.New[int]()
	for _, trait := range change.Traits {
		at := 0
		for at < len(d.Traits) && (d.Traits[at].Type != trait.Type || used.Has(at)) {
			at++
		}
		if used.Insert(at); at == len(d.Traits) {
			d.Traits = append(d.Traits, corev1alpha1.ComponentTrait{Type: trait.Type})
		}
		d.disabledTraits[at] = ptr.Deref(trait.Disabled, d.disabledTraits[at])
		if d.Traits[at].Properties, err = edit(d.Traits[at].Properties, trait.Properties, trait.Patch, nullRemoves); err != nil {
			return fmt.Errorf("trait %s: %w", trait.Type, err)
		}
	}
	return nil
}

func finish(drafts []draft) ([]corev1alpha1.ApplicationComponent, error) {
	isDisabled := func(dependency corev1alpha1.Dependency) bool {
		return slices.ContainsFunc(drafts, func(other draft) bool { return other.disabled && other.Name == dependency.Name })
	}
	var components []corev1alpha1.ApplicationComponent
	for _, d := range drafts {
		if d.disabled {
			continue
		}
		if err := d.dropObjects(); err != nil {
			return nil, err
		}
		component := d.ApplicationComponent
		component.Traits, component.DependsOn = nil, slices.DeleteFunc(slices.Clone(d.DependsOn), isDisabled)
		for i, trait := range d.Traits {
			if !d.disabledTraits[i] {
				component.Traits = append(component.Traits, trait)
			}
		}
		components = append(components, component)
	}
	if len(components) == 0 { // it would bypass the settling time and the removal limit
		return nil, errors.New("all components are disabled: remove the cluster from the placement instead")
	}
	return components, nil
}

func index(components []corev1alpha1.ApplicationComponent, name string) int {
	return slices.IndexFunc(components, func(candidate corev1alpha1.ApplicationComponent) bool { return candidate.Name == name })
}
