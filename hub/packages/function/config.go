package function

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/internal/fields"
)

const (
	configMap = "ConfigMap"
	// configVersion is the apiVersion of the catalog's configuration kinds.
	configVersion = "fn.kpt.dev/v1alpha1"
)

func (l *ResourceList) configError(err error) error {
	return fmt.Errorf("%s: %w", cmp.Or(l.ConfigFile, "functionConfig"), err)
}

func (l *ResourceList) hasConfigMap() bool { return l.Config != nil && l.Config.GetKind() == configMap }

// options returns the data of a ConfigMap, or the fields of another kind except apiVersion, kind and metadata. It fails
// unless the configuration has one of the given kinds.
func (l *ResourceList) options(kinds ...string) (*yaml.Node, error) {
	if l.Config == nil {
		return nil, errors.New("the function has no configuration: give it a configMap or a configPath")
	}
	kind, version := l.Config.GetKind(), configVersion
	if kind == configMap {
		version = "v1"
	}
	switch {
	case !slices.Contains(kinds, kind):
		return nil, l.configError(fmt.Errorf("the configuration is a %s, and must be a %s", kind, strings.Join(kinds, " or ")))
	case l.Config.GetApiVersion() != version:
		return nil, l.configError(fmt.Errorf("the apiVersion of the configuration is %s, and must be %s", l.Config.GetApiVersion(), version))
	}
	options, all := &yaml.Node{Kind: yaml.MappingNode}, l.Config.YNode().Content
	for i := 0; i+1 < len(all); i += 2 {
		switch key := all[i].Value; {
		case kind == configMap && key == "data":
			return all[i+1], nil
		case kind != configMap && key != "apiVersion" && key != "kind" && key != "metadata":
			options.Content = append(options.Content, all[i], all[i+1])
		}
	}
	return options, nil
}

// decodeConfig decodes the function's options into T, and rejects unknown fields. Strings keep their source text: 1.10
// stays "1.10".
func decodeConfig[T any](list *ResourceList, kinds ...string) (config T, err error) {
	options, err := list.options(kinds...)
	if err != nil {
		return config, err
	}
	if unknown := fields.Unknown[T](options); len(unknown) > 0 {
		return config, list.configError(fmt.Errorf("the built-in function has no option %s: fix or remove it", unknown[0].Path))
	}
	if err := options.Decode(&config); err != nil {
		return config, list.configError(err)
	}
	return config, nil
}

// configData returns the values of a ConfigMap as they are written, with or without quotes.
func (l *ResourceList) configData() (map[string]string, error) {
	nodes, err := decodeConfig[map[string]yaml.Node](l, configMap)
	if err != nil {
		return nil, err
	}
	values := make(map[string]string, len(nodes))
	for key, node := range nodes {
		value := cmp.Or(node.Alias, &node)
		if value.Kind != yaml.ScalarNode {
			return nil, l.configError(fmt.Errorf("data.%s must be text: put a list in quotes, or start it with |", key))
		}
		values[key] = value.Value
	}
	return values, nil
}
