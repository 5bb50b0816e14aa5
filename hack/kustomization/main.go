// Command kustomization writes the kustomizations manifests/hub and manifests/agent: the charts, rendered with their default
// values, and the CRDs that they bring. A kustomization may only name files of its own folder, so these are in it too.
package main

import (
	"bytes"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/releaseutil"

	"wheelwright.dev/wheelwright/manifests/charts"
)

const (
	namespace = "wheelwright-system"
	header    = "# Generated from charts/%s by 'make generate'.\n"
)

// values overrides the chart defaults, because kubectl, unlike Helm, does not create the namespace.
var values = map[string]any{"createNamespace": true}

func main() {
	for folder, name := range map[string]string{"manifests/hub": charts.Hub, "manifests/agent": charts.Agent} {
		if err := write(folder, name); err != nil {
			fmt.Fprintf(os.Stderr, "rendering chart %s into %s: %v\n", name, folder, err)
			os.Exit(1)
		}
	}
}

// write replaces the folder's contents with the rendered chart.
func write(folder, name string) error {
	chart, err := charts.Load(name)
	if err != nil {
		return err
	}
	rendered, err := charts.Render(chart, namespace, values)
	if err != nil {
		return err
	}
	_, sorted, err := releaseutil.SortManifests(rendered, nil, releaseutil.InstallOrder)
	if err != nil {
		return err
	}
	files, names := map[string][]byte{"crds.yaml": crds(chart)}, []string{"crds.yaml"}
	for _, manifest := range sorted {
		if file := path.Base(manifest.Name); !slices.Contains(names, file) {
			names = append(names, file)
			files[file] = []byte(strings.TrimSpace(rendered[manifest.Name]) + "\n")
		}
	}
	files["kustomization.yaml"] = kustomization(names)
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for file, content := range files {
		content = append(fmt.Appendf(nil, header, name), content...)
		if err := os.WriteFile(filepath.Join(folder, file), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func crds(chart *chart.Chart) []byte {
	var all bytes.Buffer
	for _, crd := range chart.CRDObjects() {
		all.Write(crd.File.Data)
	}
	return all.Bytes()
}

func kustomization(names []string) []byte {
	return []byte("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n  - " + strings.Join(names, "\n  - ") + "\n")
}
