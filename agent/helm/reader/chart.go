package reader

import (
	"bytes"
	"encoding/json"
	"io"
	"runtime"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/releaseutil"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// Chart is a chart as it was fetched: an archive, or the files of a folder.
type Chart struct {
	Archive []byte
	Files   []*loader.BufferedFile
}

// Load reads the chart.
func (c Chart) Load() (*chart.Chart, error) {
	if c.Archive != nil {
		return loader.LoadArchive(bytes.NewReader(c.Archive))
	}
	files := make([]*loader.BufferedFile, len(c.Files))
	for i, file := range c.Files {
		files[i] = &loader.BufferedFile{Name: file.Name, Data: file.Data} // Helm renames the files of subcharts
	}
	return loader.LoadFiles(files)
}

// trialRender spends the time and memory that Helm would need to install and upgrade the chart.
func (r request) trialRender() response {
	loaded, values, err := r.load()
	if err != nil {
		return response{}
	}
	if r.Validate {
		if result := validate(loaded, values, r.Schemas); result.MissingSchema != "" || result.Invalid != "" {
			return result
		}
	}
	var objects [][]byte
	for _, crd := range loaded.CRDObjects() {
		objects = append(objects, objectsToApply(string(crd.File.Data))...)
	}
	for _, upgrades := range []bool{false, true} {
		if upgrades && r.InstallOnly {
			break
		}
		options := chartutil.ReleaseOptions{Name: r.Release, Namespace: r.Namespace, Revision: 1, IsInstall: !upgrades, IsUpgrade: upgrades}
		// lookup finds nothing here, so a failing required must not abort the trial.
		rendered, err := renderer{release: options, lenient: true}.render(loaded, values)
		if err != nil {
			continue
		}
		for _, text := range rendered {
			objects = append(objects, objectsIn(text)...)
		}
	}
	runtime.KeepAlive(objects) // Helm also holds all of them in memory
	return response{}
}

// objectsToApply decodes a manifest as Helm's client does, up to the first invalid object. It does not trim documents,
// so the result can differ from objectsIn.
func objectsToApply(manifest string) [][]byte {
	objects, _ := decodeManifest(manifest)
	return objects
}

// decodeManifest is like objectsToApply, but also returns the error.
func decodeManifest(manifest string) ([][]byte, error) {
	var objects [][]byte
	stream := utilyaml.NewYAMLOrJSONDecoder(strings.NewReader(manifest), 4096)
	for {
		var object json.RawMessage
		if err := stream.Decode(&object); err == io.EOF {
			return objects, nil
		} else if err != nil {
			return objects, err
		}
		objects = append(objects, object)
	}
}

// objectsIn converts the documents of a manifest to JSON, which expands aliases. It skips invalid YAML.
func objectsIn(manifest string) [][]byte {
	var objects [][]byte
	for _, document := range releaseutil.SplitManifests(manifest) {
		if object, err := yaml.YAMLToJSON([]byte(document)); err == nil {
			objects = append(objects, object)
		}
	}
	return objects
}
