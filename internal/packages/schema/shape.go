package schema

import (
	"encoding/json"
	"maps"
	"reflect"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

const numberOrString = "number or string"

// shape describes the type that an API server expects for a value.
type shape interface {
	// jsonType is a type of OpenAPI, numberOrString, or "" for any.
	jsonType() string
	field(name string) shape
	element() shape
	required() []string
}

var builtinTypes = sync.OnceValue(func() map[schema.GroupVersionKind]reflect.Type {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientscheme.AddToScheme(scheme))
	utilruntime.Must(apiextensionsv1.AddToScheme(scheme))
	return scheme.AllKnownTypes()
})

func (s *Schemas) shapeOf(object *content.Resource) shape {
	if custom := s.custom[object.GetApiVersion()+" "+object.GetKind()]; custom != nil {
		return customShape{custom.node}
	}
	if builtin := builtinTypes()[schema.FromAPIVersionAndKind(object.GetApiVersion(), object.GetKind())]; builtin != nil {
		return shapeOfType(builtin)
	}
	return unknown{}
}

// unknown accepts everything.
type unknown struct{}

func (unknown) jsonType() string   { return "" }
func (unknown) field(string) shape { return unknown{} }
func (unknown) element() shape     { return unknown{} }
func (unknown) required() []string { return nil }

// customShape is a part of a CRD's schema.
type customShape struct{ node *yaml.Node }

func (c customShape) element() shape { return customShape{lookup(c.node, "items")} }

func (c customShape) jsonType() string {
	if lookup(c.node, "x-kubernetes-int-or-string").Value == "true" {
		return numberOrString
	}
	return lookup(c.node, "type").Value
}

func (c customShape) field(name string) shape {
	if property := lookup(c.node, "properties", name); !property.IsZero() {
		return customShape{property}
	}
	return customShape{lookup(c.node, "additionalProperties")}
}

func (c customShape) required() (names []string) {
	for _, name := range lookup(c.node, "required").Content {
		if lookup(c.node, "properties", name.Value, "default").IsZero() {
			names = append(names, name.Value)
		}
	}
	return names
}

// lookup follows field names, aliases and merge keys. It returns a zero node for a missing field.
func lookup(node *yaml.Node, path ...string) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	if len(path) == 0 {
		return node
	}
	var merged []*yaml.Node
	for i := 0; node.Kind == yaml.MappingNode && i+1 < len(node.Content); i += 2 {
		switch key, value := node.Content[i], node.Content[i+1]; {
		case key.Value == path[0]:
			return lookup(value, path[1:]...)
		case key.Tag == yaml.MergeTag:
			merged = mergedMappings(value)
		}
	}
	for _, mapping := range merged {
		if value := lookup(mapping, path[0]); !value.IsZero() {
			return lookup(value, path[1:]...)
		}
	}
	return &yaml.Node{}
}

func mergedMappings(value *yaml.Node) []*yaml.Node {
	if value.Kind == yaml.SequenceNode {
		return value.Content
	}
	return []*yaml.Node{value}
}

// requiredFields are fields that every supported API server demands. Kubernetes' OpenAPI schema cannot be used: it also marks
// fields as required that have a default or may be empty.
var requiredFields = map[reflect.Type][]string{
	reflect.TypeFor[appsv1.DeploymentSpec]():                        {"selector", "template"},
	reflect.TypeFor[appsv1.StatefulSetSpec]():                       {"selector", "template"},
	reflect.TypeFor[appsv1.DaemonSetSpec]():                         {"selector", "template"},
	reflect.TypeFor[appsv1.ReplicaSetSpec]():                        {"selector"},
	reflect.TypeFor[batchv1.JobSpec]():                              {"template"},
	reflect.TypeFor[batchv1.CronJobSpec]():                          {"schedule", "jobTemplate"},
	reflect.TypeFor[corev1.PodSpec]():                               {"containers"},
	reflect.TypeFor[corev1.Container]():                             {"name"},
	reflect.TypeFor[corev1.ContainerPort]():                         {"containerPort"},
	reflect.TypeFor[corev1.EnvVar]():                                {"name"},
	reflect.TypeFor[corev1.Volume]():                                {"name"},
	reflect.TypeFor[corev1.VolumeMount]():                           {"name", "mountPath"},
	reflect.TypeFor[corev1.ServicePort]():                           {"port"},
	reflect.TypeFor[rbacv1.PolicyRule]():                            {"verbs"},
	reflect.TypeFor[rbacv1.RoleBinding]():                           {"roleRef"},
	reflect.TypeFor[rbacv1.ClusterRoleBinding]():                    {"roleRef"},
	reflect.TypeFor[rbacv1.RoleRef]():                               {"kind", "name"},
	reflect.TypeFor[rbacv1.Subject]():                               {"kind", "name"},
	reflect.TypeFor[apiextensionsv1.CustomResourceDefinitionSpec](): {"group", "names", "scope", "versions"},
}

// builtinShape comes from the Go type that an API server decodes the value into.
type builtinShape struct {
	goType reflect.Type
	name   string
	fields map[string]reflect.Type
}

// builtinShapes has at most one entry for each Go type of the Kubernetes API.
var builtinShapes sync.Map

func shapeOfType(goType reflect.Type) *builtinShape {
	if goType.Kind() == reflect.Pointer {
		goType = goType.Elem()
	}
	if known, ok := builtinShapes.Load(goType); ok {
		return known.(*builtinShape)
	}
	result := &builtinShape{goType: goType, name: jsonTypeOf(goType), fields: map[string]reflect.Type{}}
	if result.name == "object" && goType.Kind() == reflect.Struct {
		for i := range goType.NumField() {
			field := goType.Field(i)
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				result.fields[name] = field.Type
			} else if field.Anonymous {
				maps.Copy(result.fields, shapeOfType(field.Type).fields)
			}
		}
	}
	builtinShapes.Store(goType, result)
	return result
}

func jsonTypeOf(goType reflect.Type) string {
	switch {
	case goType == reflect.TypeFor[resource.Quantity](), goType == reflect.TypeFor[intstr.IntOrString]():
		return numberOrString
	case reflect.PointerTo(goType).Implements(reflect.TypeFor[json.Unmarshaler]()):
		return ""
	case goType == reflect.TypeFor[[]byte]():
		return "string"
	}
	return map[reflect.Kind]string{
		reflect.Struct: "object", reflect.Map: "object", reflect.Slice: "array", reflect.String: "string", reflect.Bool: "boolean",
		reflect.Int32: "integer", reflect.Int64: "integer", reflect.Float64: "number",
	}[goType.Kind()]
}

func (b *builtinShape) jsonType() string   { return b.name }
func (b *builtinShape) required() []string { return requiredFields[b.goType] }

func (b *builtinShape) field(name string) shape {
	if b.goType.Kind() == reflect.Map {
		return shapeOfType(b.goType.Elem())
	}
	if field := b.fields[name]; field != nil {
		return shapeOfType(field)
	}
	return unknown{}
}

func (b *builtinShape) element() shape {
	if b.name != "array" {
		return unknown{}
	}
	return shapeOfType(b.goType.Elem())
}
