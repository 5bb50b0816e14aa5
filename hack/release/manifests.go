package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/releaseutil"

	"wheelwright.dev/wheelwright/manifests/charts"
)

// writeManifests writes both charts and the hub's install.yaml, with the version and image of the release.
func (r release) writeManifests(dir string) error {
	if _, err := r.writeChart(dir, charts.Agent); err != nil {
		return err
	}
	hub, err := r.writeChart(dir, charts.Hub)
	if err != nil {
		return err
	}
	rendered, err := charts.Render(hub, "wheelwright-system", map[string]any{"createNamespace": true, "image": r.image})
	if err != nil {
		return err
	}
	_, manifests, err := releaseutil.SortManifests(rendered, nil, releaseutil.InstallOrder)
	if err != nil {
		return err
	}
	var all []byte
	for _, crd := range hub.CRDObjects() {
		all = append(all, crd.File.Data...)
	}
	for _, manifest := range manifests {
		all = fmt.Appendf(all, "---\n%s\n", manifest.Content)
	}
	return os.WriteFile(filepath.Join(dir, "install.yaml"), all, 0o644)
}

func (r release) writeChart(dir, name string) (*chart.Chart, error) {
	loaded, err := charts.Load(name)
	if err != nil {
		return nil, err
	}
	loaded.Metadata.Version, loaded.Metadata.AppVersion = strings.TrimPrefix(r.version, "v"), r.version
	for _, file := range loaded.Raw {
		if file.Name == chartutil.ValuesfileName { // edited as text, to keep its comments
			file.Data = bytes.ReplaceAll(file.Data, []byte(placeholderImage+":dev"), []byte(r.image))
		}
	}
	_, err = chartutil.Save(loaded, dir)
	return loaded, err
}
