package function

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/kptdev/krm-functions-catalog/functions/go/apply-setters/applysetters"
	"sigs.k8s.io/kustomize/api/filters/replacement"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/utils"
	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// applySetters fills in the values that comments such as "# kpt-set: ${name}" ask for.
func applySetters(_ context.Context, list *ResourceList) error {
	values, err := list.configData()
	if err != nil {
		return err
	}
	var filter applysetters.ApplySetters
	for _, name := range slices.Sorted(maps.Keys(values)) {
		filter.Setters = append(filter.Setters, applysetters.Setter{Name: name, Value: values[name]})
	}
	_, err = filter.Filter(list.nodes())
	return err
}

// applyReplacements copies values from fields of some objects to fields of others.
func applyReplacements(_ context.Context, list *ResourceList) error {
	config, err := decodeConfig[struct{ Replacements []types.Replacement }](list, "ApplyReplacements")
	if err != nil {
		return err
	}
	defer keepFormatting(list.Items)()
	for _, rule := range config.Replacements {
		if err := checkReplacement(rule); err != nil {
			return list.configError(err)
		}
		for _, target := range rule.Targets {
			if len(target.FieldPaths) == 0 {
				target.FieldPaths = []string{types.DefaultReplacementFieldPath}
			}
			for _, field := range target.FieldPaths {
				if err := replaceField(list, rule.Source, *target, field); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func checkReplacement(rule types.Replacement) error {
	if rule.Source == nil || len(rule.Targets) == 0 || slices.Contains(rule.Targets, nil) {
		return errors.New("every replacement needs a source and at least one target")
	}
	encodes := func(options *types.FieldOptions) bool { return options != nil && options.Encoding != "" }
	if encodes(rule.Source.Options) || slices.ContainsFunc(rule.Targets, func(target *types.TargetSelector) bool { return encodes(target.Options) }) {
		return errors.New("options.encoding is not supported: remove it") // kustomize has the field, and ignores it
	}
	return nil
}

// replaceField copies a value to one field of the objects that the target selects. Kustomize stops at the first object
// without the field, so such objects are passed last.
func replaceField(list *ResourceList, source *types.SourceSelector, target types.TargetSelector, field string) error {
	var having, lacking []*yaml.RNode
	for _, node := range list.nodes() {
		found, err := node.Pipe(&yaml.PathMatcher{Path: utils.SmarterPathSplitter(field, ".")})
		if err == nil && len(found.Content()) > 0 {
			having = append(having, node)
		} else {
			lacking = append(lacking, node)
		}
	}
	target.FieldPaths = []string{field}
	rule := types.Replacement{Source: source, Targets: []*types.TargetSelector{&target}}
	_, err := replacement.Filter{Replacements: []types.Replacement{rule}}.Filter(append(having, lacking...))
	if err != nil && strings.Contains(err.Error(), "unable to find field") {
		list.warn(err.Error())
		return nil
	}
	return err
}
