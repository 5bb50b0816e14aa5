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

// try takes what Helm takes to install the chart, and to upgrade to it.
func (q question) try() answer {
	loaded, values, err := q.load()
	if err != nil {
		return answer{}
	}
	if q.Validate {
		if result := validate(loaded, values, q.Schemas); result.MissingSchema != "" || result.Invalid != "" {
			return result
		}
	}
	var objects [][]byte
	for _, crd := range loaded.CRDObjects() {
		objects = append(objects, objectsToApply(string(crd.File.Data))...)
	}
	for _, upgrades := range []bool{false, true} {
		if upgrades && q.InstallOnly {
			break
		}
		options := chartutil.ReleaseOptions{Name: q.Release, Namespace: q.Namespace, Revision: 1, IsInstall: !upgrades, IsUpgrade: upgrades}
		// What templates require of looked up objects is not there, and must not end the trial.
		rendered, err := rendering{release: options, lenient: true}.render(loaded, values)
		if err != nil {
			continue
		}
		for _, text := range rendered {
			objects = append(objects, objectsIn(text)...)
		}
	}
	runtime.KeepAlive(objects) // as Helm holds all at once
	return answer{}
}

// objectsToApply are the objects of a manifest as Helm's client reads them, up to the first one that is invalid. It does not trim documents,
// so that it can find other ones than Helm itself does.
func objectsToApply(manifest string) [][]byte {
	objects, _ := decodeManifest(manifest)
	return objects
}

// decodeManifest is objectsToApply, and also returns why an object is invalid.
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

// objectsIn are the documents of a manifest as JSON, in which aliases are what they refer to. Those that are no YAML are left out.
func objectsIn(manifest string) [][]byte {
	var objects [][]byte
	for _, document := range releaseutil.SplitManifests(manifest) {
		if object, err := yaml.YAMLToJSON([]byte(document)); err == nil {
			objects = append(objects, object)
		}
	}
	return objects
}
