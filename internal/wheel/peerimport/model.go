package peerimport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The kinds that deliver objects.
const (
	kindKustomization  = "Kustomization"
	kindHelmRelease    = "HelmRelease"
	kindApplication    = "Application"
	kindApplicationSet = "ApplicationSet"
	kindGitRepo        = "GitRepo"
	kindBundle         = "Bundle"
	// kindPath stands for a file or directory that is not read as objects.
	kindPath = ""
)

// chartComponent is the name of the component that a Space has for its chart.
const chartComponent = "chart"

// origin is an object of the previous tool, with the result of its conversion.
type origin struct {
	kind, namespace, name string
	// cluster is where the tool runs, and file where the object is declared.
	cluster, file string
	// text is the object as JSON. It distinguishes a repeated declaration from a conflicting one.
	text string

	// A gap is what could not be converted, and pauses the Spaces. A note is a difference that leaves the delivered objects as they are.
	gaps, notes []string
	// hasUnknownEffect is set if a field is not converted, which may change the objects that this one creates too.
	hasUnknownEffect bool
	// skipped says why there is nothing to convert.
	skipped string
	// isSuspended pauses the Spaces without a gap.
	isSuspended bool
	// isAssumed is set for a GitRepo that the input lacks, although it must exist.
	isAssumed bool

	deliveries []*delivery
	// parent creates the object. If waits is set, an object is ready only when all its children are.
	parent   *origin
	children []*origin
	waits    bool
	// after are the objects that must be ready first.
	after []*origin
}

func (o *origin) gap(format string, args ...any) {
	o.gaps = appendNew(o.gaps, readable(fmt.Sprintf(format, args...)))
}

func (o *origin) note(format string, args ...any) {
	o.notes = appendNew(o.notes, readable(fmt.Sprintf(format, args...)))
}

func (o *origin) String() string {
	return readable(strings.TrimSpace(o.kind + " " + strings.TrimPrefix(o.namespace+"/"+o.name, "/")))
}

// allGaps returns the object's gaps, including inherited ones: all gaps of a generating ApplicationSet or GitRepo, and
// the unconverted fields of other ancestors.
func (o *origin) allGaps() []string {
	if p := o.parent; p != nil && slices.Contains([]string{kindApplicationSet, kindGitRepo, kindBundle}, p.kind) {
		return slices.Concat(p.allGaps(), o.gaps)
	}
	for p := o.parent; p != nil; p = p.parent {
		if p.hasUnknownEffect && (o.kind == kindHelmRelease || o.kind == kindKustomization || o.kind == kindApplication || o.kind == kindApplicationSet) {
			return append([]string{fmt.Sprintf("%s creates it, and has fields that are not converted", p)}, o.gaps...)
		}
	}
	return o.gaps
}

// add records an origin.
func (c *converter) add(o *origin) *origin {
	if o.parent != nil {
		o.parent.children, o.cluster = append(o.parent.children, o), cmp.Or(o.cluster, o.parent.cluster)
	}
	c.result.origins = append(c.result.origins, o)
	return o
}

// declare returns the origin of an object, or nil if that object has one already.
func (c *converter) declare(obj object, cluster string, parent *origin) *origin {
	o := &origin{kind: obj.kind, namespace: obj.namespace, name: obj.name, cluster: cluster, file: obj.file, text: string(obj.json), parent: parent}
	key := strings.Join([]string{cluster, obj.group, o.String()}, " ")
	switch first := c.declared[key]; {
	case len(c.result.origins) >= maxOrigins:
	case obj.name == "":
		c.add(o).gap("it has no metadata.name")
	case first == nil:
		c.declared[key] = o
		return c.add(o)
	case first.text != o.text && (parent == nil || !parent.descendsFrom(first)) && (first.parent == nil) == (parent == nil):
		c.add(o).gap("%s declares it differently from %s, which is converted: import the directory of each installation by itself", o.file, first.file)
	case first.parent == nil && parent != nil && !parent.descendsFrom(first): // it was read before the object that creates it
		first.parent, parent.children = parent, append(parent.children, first)
	}
	return nil
}

// descendsFrom reports whether o is other or one of its descendants.
func (o *origin) descendsFrom(other *origin) bool {
	return o != nil && (o == other || o.parent.descendsFrom(other))
}

// delivery is one directory or chart for some clusters. Equal deliveries for different clusters share a Space.
type delivery struct {
	origin *origin
	// name and namespace are the desired ones for the Space. variant distinguishes deliveries with the same name.
	// Deliveries of one family can share a Space with the family's name.
	name, namespace, variant, family string
	clusters                         selection
	git                              changev1alpha1.GitSource
	// isLocal is set if the checkout has the files.
	isLocal bool
	// hasValuesSource is set once a remote chart follows the repository of its values files.
	hasValuesSource bool

	serviceAccount string
	ignoreFields   []corev1alpha1.IgnoreRule
	healthRules    []corev1alpha1.HealthRule

	// values are those of a chart. valuesFiles take precedence over them, then properties, and then overrides.
	values      values
	valuesFiles []string
	properties  map[string]any
	overrides   []valuesOverride
}

// values are decoded JSON.
type values = map[string]any

// valuesOverride has further values for some clusters.
type valuesOverride struct {
	clusters selection
	values   values
}

// deliver adds a delivery to an origin.
func (o *origin) deliver(d *delivery) {
	d.origin, d.name, d.namespace = o, cmp.Or(d.name, o.name), cmp.Or(d.namespace, "default")
	o.deliveries = append(o.deliveries, d)
}

// receiver returns the cluster whose tool would reconcile the delivered objects.
func (d *delivery) receiver(o *origin) string {
	if len(d.clusters.names) == 1 {
		return d.clusters.names[0]
	}
	return o.cluster
}

// set sets a property of the type helm that spec.git.helm does not have.
func (d *delivery) set(property string, value any) {
	if d.properties == nil {
		d.properties = map[string]any{}
	}
	d.properties[property] = value
}

// setIf sets a boolean property whose default is false.
func (d *delivery) setIf(property string, isSet bool) {
	if isSet {
		d.set(property, true)
	}
}

// merged merges values as Helm does. It changes neither.
func merged(base, override values) values {
	result := values{}
	for key, value := range base {
		result[key] = value
	}
	for key, value := range override {
		inner, isMap := result[key].(values)
		if other, ok := value.(values); ok && isMap {
			value = merged(inner, other)
		}
		result[key] = value
	}
	return result
}

// toJSON encodes decoded JSON or an API type, which cannot fail.
func toJSON[T any](value T) []byte {
	encoded, _ := json.Marshal(value)
	return encoded
}

func raw(fields map[string]any) *runtime.RawExtension {
	return &runtime.RawExtension{Raw: toJSON(fields)}
}
