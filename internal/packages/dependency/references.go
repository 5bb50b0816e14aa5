package dependency

import (
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// ChartGenerator is the kind of kustomize's generator for charts.
const ChartGenerator = "HelmChartInflationGenerator"

// maxKustomization bounds what is parsed outside a worker, in bytes.
const maxKustomization = 1 << 20

// References returns the paths outside its own directory that a kustomization, a chart generator or a Chart.yaml refers to, relative to
// the same root as its name. A build reports a file that is invalid.
func References(name, data string) []string {
	var references []string
	switch {
	case len(data) > maxKustomization:
	case slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name)):
		references = kustomizationReferences(data)
	case content.IsManifestName(name):
		references = generatorReferences(data)
	}
	paths := helmchart.References(name, data)
	for _, reference := range references {
		if strings.HasPrefix(path.Clean(reference)+"/", "../") {
			paths = append(paths, path.Join(path.Dir(name), reference))
		}
	}
	return paths
}

// chartSettings determine where kustomize looks for a chart.
type chartSettings struct{ Kind, ChartHome, Name, ChartName, Version, ChartVersion string }

func (c chartSettings) dirs(home string) []string {
	name := c.Name + c.ChartName
	if version := c.Version + c.ChartVersion; version != "" {
		return []string{path.Join(home, name), path.Join(home, name+"-"+version, name)}
	}
	return []string{path.Join(home, name)}
}

func kustomizationReferences(data string) []string {
	var k struct {
		Resources, Bases, Components, Generators, Transformers, Validators []string
		PatchesStrategicMerge, Configurations, Crds                        []string
		Patches, PatchesJSON6902, Replacements                             []struct{ Path string }
		OpenAPI                                                            struct{ Path string }
		ConfigMapGenerator, SecretGenerator                                []struct{ Files, Envs []string }
		HelmGlobals                                                        chartSettings
		HelmCharts, HelmChartInflationGenerator                            []chartSettings
	}
	if yaml.Unmarshal([]byte(data), &k) != nil {
		return nil
	}
	references := slices.Concat(k.Resources, k.Bases, k.Components, k.Generators, k.Transformers, k.Validators,
		k.PatchesStrategicMerge, k.Configurations, k.Crds, []string{k.OpenAPI.Path})
	for _, entry := range slices.Concat(k.Patches, k.PatchesJSON6902, k.Replacements) {
		references = append(references, entry.Path)
	}
	for _, generator := range slices.Concat(k.ConfigMapGenerator, k.SecretGenerator) {
		for _, file := range slices.Concat(generator.Files, generator.Envs) { // [key=]path
			references = append(references, file[strings.Index(file, "=")+1:])
		}
	}
	for _, chart := range slices.Concat(k.HelmCharts, k.HelmChartInflationGenerator) {
		references = slices.Concat(references, chart.dirs(k.HelmGlobals.ChartHome), chart.dirs(chart.ChartHome))
	}
	for _, inline := range k.Generators {
		references = append(references, generatorReferences(inline)...)
	}
	return references
}

func generatorReferences(data string) (references []string) {
	if !strings.Contains(data, ChartGenerator) {
		return nil
	}
	for _, document := range yamltext.Split(data) {
		var generator chartSettings
		if yaml.Unmarshal([]byte(document), &generator) == nil && generator.Kind == ChartGenerator {
			references = append(references, generator.dirs(generator.ChartHome)...)
		}
	}
	return references
}
