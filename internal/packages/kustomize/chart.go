package kustomize

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/kustomize/api/types"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/kustomize/kyaml/yaml/merge2"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
)

// chartConfig is an entry of helmCharts, or the configuration of a generator.
type chartConfig struct {
	types.HelmGlobals
	types.HelmChart
}

// dir returns where kustomize expects the chart, or would pull it to, relative to the kustomization.
func (c chartConfig) dir() string {
	home := cmp.Or(c.ChartHome, types.HelmDefaultHome)
	if c.Version != "" && c.Repo != "" {
		home = path.Join(home, c.Name+"-"+c.Version)
	}
	return path.Join(home, c.Name)
}

// inflation is one chart of a kustomization, with what has been read for it.
type inflation struct {
	chartConfig
	fs *fileSystem
	// chart is nil until a remote chart is pulled.
	chart content.Files
	// values are the texts of valuesFile and additionalValuesFiles. inChart is set instead for a valuesFile of the chart itself.
	values, inChart string
	additional      []string
	// inputs identify all that was read from the package.
	inputs []string
}

// inflate returns the path of a chart's objects in the package, or "" while a download is pending.
//
// A chart is rendered once, when the package is completed: its templates can be random, and depend on Helm's version, and no later build
// may change a workload. The path is a hash of the inputs, so a build never uses objects that an edit has outdated.
func (f *fileSystem) inflate(dir string, config chartConfig) (string, error) {
	in := &inflation{chartConfig: config, fs: f}
	if err := in.read(dir); errors.Is(err, errPending) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	stored, err := in.storedDir()
	if err != nil {
		return "", err
	}
	objects, source := path.Join(stored, content.RenderedFile), path.Join(stored, content.SourceFile)
	if _, found := f.Files[objects]; found {
		return objects, nil
	}
	if !f.Completes {
		return "", ErrIncomplete
	}
	rendered, err := in.render()
	if err != nil || len(f.downloads.Missing) > 0 {
		return "", err
	}
	f.store(objects, rendered)
	f.store(source, in.chart.Hash()+"\n")
	f.used[mounted(source)] = true
	return objects, nil
}

// read reads the values files, and the chart if it is local.
func (in *inflation) read(dir string) (err error) {
	switch {
	case in.Name == "":
		return errors.New("it has no name")
	case filepath.IsAbs(in.ChartHome):
		return errors.New("chartHome must be a relative path")
	case !slices.Contains([]string{"", "merge", "override", "replace"}, in.ValuesMerge):
		return fmt.Errorf("valuesMerge is %q, and must be merge, override or replace", in.ValuesMerge)
	}
	chartDir := filepath.Join(dir, in.dir())
	if isDir, _ := in.fs.stat(chartDir); isDir {
		in.fs.includeReference(dir, in.dir())
		if err := in.readLocal(dir, chartDir); err != nil {
			return err
		}
	} else if in.Repo == "" {
		return fmt.Errorf("it has no repo, and there is no chart in %s", in.dir())
	}
	switch name := filepath.Join(dir, in.ValuesFile); {
	case in.ValuesFile == "":
		in.inChart = chartutil.ValuesfileName
	case in.chart == nil && contains(chartDir, name):
		in.inChart = filepath.ToSlash(name[min(len(chartDir)+1, len(name)):])
	default:
		if in.values, err = in.fs.readFor(dir, in.ValuesFile); err != nil {
			return fmt.Errorf("valuesFile: %w", err)
		}
	}
	for _, name := range in.AdditionalValuesFiles {
		text, err := in.fs.readFor(dir, name)
		if err != nil {
			return fmt.Errorf("additionalValuesFiles: %w", err)
		}
		in.additional = append(in.additional, text)
	}
	in.inputs = slices.Concat(in.inputs, []string{in.values}, in.additional)
	return nil
}

// readLocal reads a chart of the package with its file:// dependencies, and adds those that are downloaded.
func (in *inflation) readLocal(dir, chartDir string) (err error) {
	local := func(chartDir string) (content.Files, error) {
		files, err := in.fs.readChart(dir, chartDir)
		in.inputs = append(in.inputs, files.Hash())
		return files, err
	}
	if in.chart, err = local(chartDir); err != nil {
		return err
	}
	downloads := in.fs.downloads
	if !in.fs.Completes { // only the inputs matter
		downloads = &dependency.Downloads{}
	}
	added, err := helmchart.Resolver{Local: local, Remote: downloads.Chart}.Complete(in.chart, chartDir)
	maps.Copy(in.chart, added)
	return err
}

// readChart reads the chart in a directory for the kustomization in another.
func (f *fileSystem) readChart(dir, chartDir string) (files content.Files, err error) {
	if _, err = f.stat(chartDir); cmp.Or(checkConfined(dir, chartDir), err) != nil {
		return nil, cmp.Or(checkConfined(dir, chartDir), err)
	}
	if f.isOnDisk(chartDir) {
		files, err = helmchart.FromDisk(chartDir)
		f.include(chartDir)
	} else {
		files, err = helmchart.FromPackage(f.Files, packagePath(chartDir))
	}
	for name, data := range files {
		files[name], f.used[filepath.Join(chartDir, name)] = helmchart.TrimBOM(data), true
	}
	return files, err
}

// storedDir returns where a package stores the result. Stored packages depend on it.
func (in *inflation) storedDir() (string, error) {
	var fields map[string]json.RawMessage // sorts them, whatever their order in kustomize's types
	config, err := json.Marshal(in.chartConfig)
	if err == nil {
		err = json.Unmarshal(config, &fields)
	}
	if err == nil {
		config, err = json.Marshal(fields)
	}
	return path.Join(content.ChartsDir, dependency.SafeName(in.Name)+"-"+dependency.ShortHash(append(in.inputs, string(config))...)), err
}

// render does what kustomize does with helm pull and helm template. The result is empty while a download is pending.
func (in *inflation) render() (string, error) {
	downloads := in.fs.downloads
	if in.chart == nil {
		archive, found := downloads.Chart(in.Repo, in.Name, cmp.Or(in.Version, "*"))
		if !found {
			return "", nil
		}
		archive, err := helmchart.Resolver{Remote: downloads.Chart}.CompleteArchive(archive)
		if err == nil {
			in.chart, err = helmchart.Unpack(archive)
		}
		if err != nil {
			return "", err
		}
	}
	if len(downloads.Missing) > 0 {
		return "", nil
	}
	values, err := in.mergedValues()
	if err != nil {
		return "", err
	}
	release, err := in.releaseName()
	if err != nil {
		return "", fmt.Errorf("nameTemplate: %w", err)
	}
	return helmchart.Template{
		Release: release, Namespace: in.Namespace, Values: append([]string{values}, in.additional...),
		KubeVersion: in.KubeVersion, APIVersions: in.ApiVersions, IncludeCRDs: in.IncludeCRDs, SkipHooks: in.SkipHooks, SkipTests: in.SkipTests,
		Schema: func(url string) (string, bool) {
			download, found := downloads.Get(dependency.Request{Kind: dependency.File, URL: url})
			return download.Data, found
		},
	}.Render(in.chart)
}

// releaseName evaluates nameTemplate without the functions that Helm would allow it for the environment and DNS.
func (in *inflation) releaseName() (string, error) {
	if in.ReleaseName != "" || in.NameTemplate == "" {
		return in.ReleaseName, nil
	}
	parsed, err := template.New("").Funcs(sprig.HermeticTxtFuncMap()).Parse(in.NameTemplate)
	if err != nil {
		return "", err
	}
	var name strings.Builder
	err = parsed.Execute(&name, nil)
	return name.String(), err
}

// mergedValues returns valuesFile combined with valuesInline, as valuesMerge says.
func (in *inflation) mergedValues() (string, error) {
	text := in.values
	if in.inChart != "" {
		var found bool
		if text, found = in.chart[in.inChart]; !found && in.ValuesFile != "" {
			return "", fmt.Errorf("valuesFile: the chart has no %s", in.inChart)
		}
	}
	if len(in.ValuesInline) == 0 {
		return text, nil
	}
	merged := in.ValuesInline
	var file map[string]any
	if err := yaml.Unmarshal([]byte(text), &file); err != nil {
		return "", fmt.Errorf("valuesFile: %w", err)
	}
	if in.ValuesMerge != "replace" && len(file) > 0 {
		loser, err := kyaml.Parse(text)
		if err != nil {
			return "", fmt.Errorf("valuesFile: %w", err)
		}
		winner, err := kyaml.FromMap(in.ValuesInline)
		if in.ValuesMerge == "merge" {
			winner, loser = loser, winner
		}
		if err == nil {
			winner, err = merge2.Merge(winner, loser.Copy(), kyaml.MergeOptions{})
		}
		if err == nil {
			merged, err = winner.Map()
		}
		if err != nil {
			return "", fmt.Errorf("merging valuesInline: %w", err)
		}
	}
	encoded, err := yaml.Marshal(merged)
	return string(encoded), err
}
