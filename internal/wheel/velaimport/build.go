package velaimport

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

const (
	accountAnnotation = "app.oam.dev/service-account-name"
	userAnnotation    = "app.oam.dev/username"
	// maxShortName is the limit of a component's name in an Application.
	maxShortName = 61
)

// build returns one Application for each group of targets.
func (c *converter) build() ([]*corev1alpha1.Application, error) {
	metadata := c.source.Metadata
	if user := metadata.Annotations[userAnnotation]; user != "" && metadata.Annotations[accountAnnotation] == "" {
		c.gap("it acts as user %q; set spec.serviceAccountName (docs/security.md)", user)
	}
	var applications []*corev1alpha1.Application
	inNamespace := map[string]int{}
	for _, targets := range c.groups() {
		app := &corev1alpha1.Application{
			TypeMeta: metav1.TypeMeta{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Application"},
			ObjectMeta: metav1.ObjectMeta{
				Namespace: targets[0].namespace, Name: metadata.Name, Labels: c.userKeys(metadata.Labels), Annotations: c.userKeys(metadata.Annotations),
			},
			Spec: corev1alpha1.ApplicationSpec{Placement: targets.placement(), ServiceAccountName: metadata.Annotations[accountAnnotation]},
		}
		if inNamespace[app.Namespace]++; inNamespace[app.Namespace] > 1 {
			app.Name += fmt.Sprintf("-%d", inNamespace[app.Namespace])
			c.gap("one placement for its topologies, so there is also Application %s, whose context.appName differs; "+
				"give the clusters a common label, or make sure that no cluster is in both", app.Name)
		}
		if app.Namespace != metadata.Namespace && metadata.Namespace != "" || len(applications) > 0 && app.Namespace != applications[0].Namespace {
			c.note("an Application delivers to its own namespace: create namespace %s on the hub, and bind its clusters to it", app.Namespace)
		}
		if err := checkName("metadata.name", app.Name); err != nil {
			return nil, err
		}
		if err := c.fill(app, targets); err != nil {
			return nil, err
		}
		applications = append(applications, app)
	}
	if len(applications) == 0 {
		return nil, errors.New("its workflow deploys no component; to run steps alone, use a WorkflowRun")
	}
	return applications, nil
}

// userKeys returns labels or annotations without the keys of KubeVela and kubectl.
func (c *converter) userKeys(all map[string]string) map[string]string {
	filtered := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(all)) {
		switch prefix, _, _ := strings.Cut(key, "/"); {
		case key == accountAnnotation, prefix == "kubectl.kubernetes.io":
		case prefix == "oam.dev", strings.HasSuffix(prefix, ".oam.dev"):
			c.note("metadata key %s is left out: it has no effect in Wheelwright", key)
		default:
			filtered[key] = all[key]
		}
	}
	return filtered
}

// fill sets the components, and an override for the targets that differ from them.
func (c *converter) fill(app *corev1alpha1.Application, targets group) error {
	bases := c.bases(targets)
	for _, base := range bases {
		converted, err := c.component(base, bases)
		if err != nil {
			return fmt.Errorf("component %q: %w", base.Name, err)
		}
		if i := slices.IndexFunc(bases, func(other component) bool { return shortName(other.Name) == converted.Name }); bases[i].Name != base.Name {
			return fmt.Errorf("components %q and %q both would be named %q: rename one, and set its fullName in the result", bases[i].Name, base.Name, converted.Name)
		}
		app.Spec.Components = append(app.Spec.Components, converted)
	}
	for _, dep := range targets {
		changes, err := c.changes(bases, dep.components)
		if err != nil {
			return err
		}
		same := slices.IndexFunc(app.Spec.Overrides, func(other corev1alpha1.Override) bool { return reflect.DeepEqual(other.Components, changes) })
		switch {
		case len(changes) == 0:
		case dep.selector != nil:
			app.Spec.Overrides = append(app.Spec.Overrides, corev1alpha1.Override{ClusterSelector: &metav1.LabelSelector{MatchLabels: dep.selector}, Components: changes})
		case same >= 0:
			app.Spec.Overrides[same].Clusters = append(app.Spec.Overrides[same].Clusters, dep.cluster)
		default:
			app.Spec.Overrides = append(app.Spec.Overrides, corev1alpha1.Override{Clusters: []string{dep.cluster}, Components: changes})
		}
	}
	return nil
}

// bases returns each component that some target gets: as the source lists it, or else as the first target gets it.
func (c *converter) bases(targets group) []component {
	var bases []component
	for _, target := range targets {
		for _, comp := range target.components {
			if i := indexOf(c.source.Spec.Components, comp.Name); i >= 0 && c.source.Spec.Components[i].Type == comp.Type {
				comp.Properties, comp.Traits = c.source.Spec.Components[i].Properties, c.source.Spec.Components[i].Traits
			}
			if indexOf(bases, comp.Name) < 0 {
				bases = append(bases, comp)
			}
		}
	}
	return bases
}

func (c *converter) changes(bases, desired []component) ([]corev1alpha1.ComponentOverride, error) {
	var changes []corev1alpha1.ComponentOverride
	for _, base := range bases {
		i := indexOf(desired, base.Name)
		if i >= 0 && desired[i].Type != base.Type {
			c.gap("component %q: type %s on some clusters, where it is disabled instead; add a component of that type for them", base.Name, desired[i].Type)
		}
		if i < 0 || desired[i].Type != base.Type {
			changes = append(changes, corev1alpha1.ComponentOverride{Name: shortName(base.Name), Disabled: ptr.To(true)})
			continue
		}
		change, differs, err := difference(base, desired[i])
		for j := 0; j < len(change.Traits) && err == nil; j++ {
			change.Traits[j].Type, err = c.typeOf(builtin.Trait, change.Traits[j].Type)
		}
		if err != nil {
			return nil, fmt.Errorf("component %q: %w", base.Name, err)
		}
		if differs {
			changes = append(changes, change)
		}
	}
	return changes, nil
}

// component converts a component. Its fullName makes context.name what it is in KubeVela, so that it adopts the running objects.
func (c *converter) component(comp component, all []component) (corev1alpha1.ApplicationComponent, error) {
	converted := corev1alpha1.ApplicationComponent{Name: shortName(comp.Name), FullName: comp.Name, Properties: extension(comp.Properties)}
	if checkName("name", comp.Name) != nil { // such as those of vela adopt
		converted.FullName = converted.Name
		if err := checkName("name", converted.Name); err != nil {
			return converted, err
		}
		if comp.Type != "k8s-objects" { // whose objects have their own names
			c.gap("the name of component %q, which is %s here; check the names of its objects", comp.Name, converted.Name)
		}
	}
	if !isMap(comp.Properties) {
		return converted, errProperties
	}
	var err error
	if converted.Type, err = c.typeOf(builtin.Component, comp.Type); err != nil {
		return converted, err
	}
	if nearest := nearestComponent[converted.Type]; nearest != "" {
		c.gap("component %q of type %s, which KubeVela implements in Go; %s", comp.Name, comp.Type, nearest)
	}
	for _, sourceTrait := range comp.Traits {
		typ, err := c.typeOf(builtin.Trait, sourceTrait.Type)
		if err != nil {
			return converted, err
		}
		if !isMap(sourceTrait.Properties) {
			return converted, fmt.Errorf("trait %s: %w", typ, errProperties)
		}
		converted.Traits = append(converted.Traits, corev1alpha1.ComponentTrait{Type: typ, Properties: extension(sourceTrait.Properties)})
	}
	for _, name := range appendOnce(nil, comp.DependsOn...) {
		if indexOf(all, name) < 0 {
			c.gap("component %q: its dependency on %q, which is not deployed with it; %s", comp.Name, name, useStages)
			continue
		}
		converted.DependsOn = append(converted.DependsOn, corev1alpha1.Dependency{Name: shortName(name)})
	}
	return converted, nil
}

// typeOf returns a type without KubeVela's revision, as in webservice@v2.
func (c *converter) typeOf(kind, reference string) (string, error) {
	typ, revision, pinned := strings.Cut(reference, "@")
	if pinned {
		c.gap("revision %s of definition %s; import that revision: an Application locks the definitions that it first finds", revision, typ)
	}
	if _, err := definition.ParseReference(typ); err != nil {
		return "", fmt.Errorf("type %q is not the name of a definition", reference)
	}
	if _, shadowed := builtin.Find(kind, typ); shadowed {
		c.note("install KubeVela's definition of %s first, with wheel def import: the built-in type of that name renders other objects", typ)
	}
	return typ, nil
}

func checkName(field, name string) error {
	if len(validation.IsDNS1123Subdomain(name)) > 0 || len(name) > validation.LabelValueMaxLength {
		return fmt.Errorf("%s %q must have 1 to 63 lower-case letters, digits, '-' or '.'", field, name)
	}
	return nil
}

// shortName is a component's name in the Application, which is more restricted than its fullName.
func shortName(name string) string {
	name = notInShortName.ReplaceAllString(strings.ToLower(name), "-")
	return strings.Trim(name[:min(len(name), maxShortName)], "-")
}

var notInShortName = regexp.MustCompile(`[^a-z0-9]`)
