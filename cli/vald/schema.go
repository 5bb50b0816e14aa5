package vald

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/manifests"
)

// definition holds the validators of the ValdOperatorRelease CRD.
type definition struct {
	fields *schema.Structural
	values validation.SchemaValidator
	rules  *cel.Validator
}

// installedDefinition finds the CRD in the embedded manifests.
func installedDefinition() (*apiextensionsv1.CustomResourceDefinition, error) {
	const name = "valdoperatorreleases.vald.vdaas.org"
	files, err := fs.Glob(manifests.FS, "*/*.yaml")
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		content, err := manifests.FS.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for _, document := range bytes.Split(content, []byte("\n---\n")) {
			if bytes.Contains(document, []byte("\n  name: "+name+"\n")) {
				found := &apiextensionsv1.CustomResourceDefinition{}
				return found, yaml.Unmarshal(document, found)
			}
		}
	}
	return nil, fmt.Errorf("no manifest defines %s", name)
}

func loadDefinition() (*definition, error) {
	installed, err := installedDefinition()
	if err != nil {
		return nil, err
	}
	converted := &apiextensions.JSONSchemaProps{}
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(installed.Spec.Versions[0].Schema.OpenAPIV3Schema, converted, nil); err != nil {
		return nil, err
	}
	fields, err := schema.NewStructural(converted)
	if err != nil {
		return nil, err
	}
	values, _, err := validation.NewSchemaValidator(converted)
	if err != nil {
		return nil, err
	}
	return &definition{fields: fields, values: values, rules: cel.NewValidator(fields, true, celconfig.PerCallLimit)}, nil
}

// check validates an object like an API server, with the same messages. It rejects unknown fields like kubectl.
func (d *definition) check(ctx context.Context, object map[string]any) error {
	unknown := pruning.PruneWithOptions(object, d.fields, true, schema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})
	if len(unknown) > 0 {
		return fmt.Errorf("there is no field %s", strings.Join(unknown, ", "))
	}
	if errs := validation.ValidateCustomResource(nil, object, d.values); len(errs) > 0 {
		return errs.ToAggregate()
	}
	errs, _ := d.rules.Validate(ctx, nil, d.fields, object, nil, celconfig.RuntimeCELCostBudget)
	return errs.ToAggregate()
}
