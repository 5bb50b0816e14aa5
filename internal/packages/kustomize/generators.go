package kustomize

import (
	"fmt"
	"path/filepath"
	"strings"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/kio"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/dependency"
)

// takeCharts removes the charts from a kustomization: those in helmCharts, and those that its generators configure.
func (f *fileSystem) takeCharts(dir string, k *types.Kustomization) ([]chartConfig, error) {
	var charts []chartConfig
	for _, chart := range k.HelmCharts {
		charts = append(charts, chartConfig{ptr.Deref(k.HelmGlobals, types.HelmGlobals{}), chart})
	}
	var others []string
	for _, generator := range k.Generators {
		text, err := f.generatorConfig(dir, generator)
		if err != nil {
			return nil, err
		}
		if !strings.Contains(text, dependency.ChartGenerator) {
			others = append(others, generator)
			continue
		}
		found, inline, err := splitGenerators(text)
		if err != nil {
			return nil, fmt.Errorf("reading the generator %.100s: %w", generator, err)
		}
		charts, others = append(charts, found...), append(others, inline...)
	}
	k.HelmCharts, k.Generators = nil, others
	return charts, nil
}

// generatorConfig returns the text that an entry of generators is or refers to.
func (f *fileSystem) generatorConfig(dir, generator string) (string, error) {
	name := filepath.Join(dir, generator)
	isDir, err := f.stat(name)
	switch {
	case err != nil && isURL(generator):
		return f.readFor(dir, generator)
	case err != nil: // inline, or kustomize reports it
		return generator, nil
	case !isDir:
		return f.readFor(dir, generator)
	case !f.buildsGenerators:
		return "", nil
	}
	built, err := run(f, name)
	if err != nil {
		return "", err
	}
	text, err := built.AsYaml()
	return string(text), err
}

func splitGenerators(text string) (charts []chartConfig, others []string, err error) {
	documents, err := kio.FromBytes([]byte(text))
	if err != nil {
		return nil, nil, err
	}
	for _, document := range documents {
		text, err := document.String()
		if err != nil {
			return nil, nil, err
		}
		if document.GetKind() != dependency.ChartGenerator || document.GetApiVersion() != konfig.BuiltinPluginApiVersion {
			others = append(others, text)
			continue
		}
		var chart chartConfig
		if err := yaml.Unmarshal([]byte(text), &chart); err != nil {
			return nil, nil, err
		}
		charts = append(charts, chart)
	}
	return charts, others, nil
}

func isURL(reference string) bool {
	return strings.HasPrefix(reference, "https://") || strings.HasPrefix(reference, "http://")
}

// readFor reads a file or a URL for the kustomization in a directory, with kustomize's restriction.
func (f *fileSystem) readFor(dir, reference string) (string, error) {
	if isURL(reference) {
		data, err := f.remoteFile(reference)
		return string(data), err
	}
	name := filepath.Join(dir, reference)
	if filepath.IsAbs(reference) || !contains(dir, name) {
		return "", fmt.Errorf("%s is not in or below the directory of the kustomization", reference)
	}
	data, err := f.ReadFile(name)
	return string(data), err
}
