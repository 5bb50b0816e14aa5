package schema

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/kube-openapi/pkg/validation/spec"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/manifests"
)

// Schemas holds the schemas for one package. CRD schemas are not registered with kyaml, whose global registry would
// leak them to other packages.
type Schemas struct {
	custom map[string]*customSchema // by apiVersion and kind
}

// customSchema is the schema of one version of a CRD. Converting a large one is slow, and only merges need that.
type customSchema struct {
	node      *yaml.Node
	converted func() *openapi.ResourceSchema
}

// ownSchemas returns the schemas of Wheelwright's kinds, which are loaded once.
var ownSchemas = sync.OnceValue(func() map[string]*customSchema {
	crds, err := manifests.FS.ReadFile("hub/crds.yaml")
	if err != nil { // the file is embedded
		panic(err)
	}
	resources, err := content.Parse("crds.yaml", string(crds))
	if err != nil {
		panic(err)
	}
	known := customSchemas(resources)
	// In a package, an Application can leave its placement to the Space that delivers it.
	required := lookup(known["core.wheelwright.dev/v1alpha1 Application"].node, "properties", "spec", "required")
	required.Content = slices.DeleteFunc(required.Content, func(name *yaml.Node) bool { return name.Value == "placement" })
	// A Space in a package is applied to the hub, which fills in the author of its orders.
	required = lookup(known["change.wheelwright.dev/v1alpha1 Space"].node, "properties", "spec", "properties", "automaticOrders", "required")
	required.Content = slices.DeleteFunc(required.Content, func(name *yaml.Node) bool { return name.Value == "author" })
	return known
})

// Load reads the CRDs in the files.
func Load(files content.Files) (*Schemas, error) {
	candidates := maps.Clone(files)
	maps.DeleteFunc(candidates, func(_, text string) bool { return !strings.Contains(text, "CustomResourceDefinition") })
	resources, _, err := files.Layout().Parse(candidates)
	if err != nil {
		return nil, err
	}
	return New(resources), nil
}

// New reads the CRDs among the objects.
func New(resources []*content.Resource) *Schemas {
	known := maps.Clone(ownSchemas())
	maps.Copy(known, customSchemas(resources))
	return &Schemas{custom: known}
}

func customSchemas(resources []*content.Resource) map[string]*customSchema {
	schemas := map[string]*customSchema{}
	for _, resource := range resources {
		if resource.GetKind() != "CustomResourceDefinition" {
			continue
		}
		crd := lookup(resource.YNode(), "spec")
		for _, version := range lookup(crd, "versions").Content {
			if node := lookup(version, "schema", "openAPIV3Schema"); node.Kind == yaml.MappingNode {
				key := lookup(crd, "group").Value + "/" + lookup(version, "name").Value + " " + lookup(crd, "names", "kind").Value
				schemas[key] = &customSchema{node: node, converted: sync.OnceValue(func() *openapi.ResourceSchema { return convert(node) })}
			}
		}
	}
	return schemas
}

// convert returns nil for a malformed schema. Check reports that at the CRD.
func convert(node *yaml.Node) *openapi.ResourceSchema {
	fields, err := yaml.NewRNode(node).Map()
	if err != nil {
		return nil
	}
	converted := &spec.Schema{}
	if text, err := json.Marshal(fields); err != nil || json.Unmarshal(text, converted) != nil {
		return nil
	}
	return &openapi.ResourceSchema{Schema: converted}
}

// Of returns the schema that merges use for the object, or nil if none is known.
func (s *Schemas) Of(resource *content.Resource) *openapi.ResourceSchema {
	if schema := s.custom[resource.GetApiVersion()+" "+resource.GetKind()]; schema != nil {
		return schema.converted()
	}
	return openapi.SchemaForResourceType(yaml.TypeMeta{APIVersion: resource.GetApiVersion(), Kind: resource.GetKind()})
}

// Field returns the schema of a field, or nil.
func Field(schema *openapi.ResourceSchema, name string) *openapi.ResourceSchema {
	if schema == nil || schema.Schema == nil {
		return nil
	}
	return schema.Field(name)
}

// Elements returns the schema of a list's elements, or nil.
func Elements(schema *openapi.ResourceSchema) *openapi.ResourceSchema {
	if schema == nil || schema.Schema == nil {
		return nil
	}
	return schema.Elements()
}

// ListKeys returns the candidate merge keys of a list, simplest first, or nil if the list is atomic. A composite key is
// needed only if elements share the first field, such as a port served over both TCP and UDP.
func ListKeys(schema *openapi.ResourceSchema) [][]string {
	if schema == nil || schema.Schema == nil {
		return nil
	}
	extensions := schema.Schema.Extensions
	strategy, keys := schema.PatchStrategyAndKeyList()
	if listType, _ := extensions.GetString("x-kubernetes-list-type"); listType == "map" {
		keys, _ = extensions.GetStringSlice("x-kubernetes-list-map-keys")
	} else if !strings.Contains(strategy, "merge") {
		return nil
	}
	if len(keys) == 0 {
		return nil
	}
	return [][]string{keys[:1], keys}
}
