// Package charts embeds the Helm charts that install Wheelwright. See Load and Render. The charts are the single source
// of truth: the kustomizations in manifests/hub and manifests/agent are rendered from them, and the addon manager
// renders the agent chart for each cluster.
//
// Each crds folder holds copies of the files in manifests/crds that its chart needs. CRDs are not templates, because
// the charts share some, and because uninstalling a chart must not delete users' custom resources.
package charts

import (
	"embed"
	"fmt"
	"io/fs"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
)

// Chart names, which are also their folders in FS.
const (
	Hub   = "wheelwright-hub"
	Agent = "wheelwright-agent"
)

// FS holds the charts. The all: prefix includes template files that begin with _.
//
//go:embed all:wheelwright-hub all:wheelwright-agent
var FS embed.FS

// Load loads the named chart.
func Load(name string) (*chart.Chart, error) {
	var files []*loader.BufferedFile
	err := fs.WalkDir(FS, name, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := FS.ReadFile(path)
		files = append(files, &loader.BufferedFile{Name: strings.TrimPrefix(path, name+"/"), Data: content})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("reading chart %s: %w", name, err)
	}
	return loader.LoadFiles(files)
}

// Render renders a chart's templates for a release in a namespace, and returns them by path. values override the
// chart's values.yaml. CRDs are not included: see the chart's CRDObjects.
func Render(chart *chart.Chart, namespace string, values map[string]any) (map[string]string, error) {
	release := chartutil.ReleaseOptions{Name: chart.Name(), Namespace: namespace, IsInstall: true}
	renderValues, err := chartutil.ToRenderValues(chart, values, release, chartutil.DefaultCapabilities)
	if err != nil {
		return nil, err
	}
	return engine.Render(chart, renderValues)
}
