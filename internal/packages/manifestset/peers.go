package manifestset

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"

	"helm.sh/helm/v3/pkg/ignore"
	"sigs.k8s.io/kustomize/api/konfig"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// fleetFiles hold the settings of Rancher Fleet.
var fleetFiles = []string{"fleet.yaml", "fleet.yml"}

// checkChartFolder looks for files at the top of a chart that other tools would act on, and Helm does not.
func (f *Folder) checkChartFolder() error {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if _, found := f.Files[path.Join(f.Entry, name)]; found {
			return fmt.Errorf("it has both %s and %s: to deliver the chart, list %[2]s in %s; to deliver the kustomization, list %[1]s in %[4]s",
				content.ChartFile, name, ignore.HelmIgnore, content.IgnoreFile)
		}
	}
	for _, name := range fleetFiles {
		if _, found := f.Files[path.Join(f.Entry, name)]; found {
			f.Notices = append(f.Notices, Notice{name, reasonFleet})
		}
	}
	return nil
}

// PeerOf returns the tool that acts on a kind by delivering other objects, if wheel import converts it, or "".
func PeerOf(group, kind string) string {
	switch kind + "." + group {
	case "Kustomization.kustomize.toolkit.fluxcd.io", "HelmRelease.helm.toolkit.fluxcd.io",
		"GitRepository.source.toolkit.fluxcd.io", "HelmRepository.source.toolkit.fluxcd.io", "OCIRepository.source.toolkit.fluxcd.io":
		return "Flux"
	case "Application.argoproj.io", "ApplicationSet.argoproj.io":
		return "Argo CD"
	case "GitRepo.fleet.cattle.io":
		return "Rancher Fleet"
	}
	return ""
}

// PeerWarnings collects the objects of other tools, by tool, to point to wheel import.
type PeerWarnings map[string][]string

// Add records an object if it belongs to another tool.
func (w PeerWarnings) Add(group, kind, name string) {
	if tool := PeerOf(group, kind); tool != "" && !slices.Contains(w[tool], kind+" "+name) {
		w[tool] = append(w[tool], kind+" "+name)
	}
}

var templateHeader = regexp.MustCompile(`(?m)^apiVersion: *["']?([\w.]+)/\w+["']? *\r?\nkind: *["']?(\w+)`)

// AddTemplate records the objects of other tools that a chart template declares.
func (w PeerWarnings) AddTemplate(file, text string) {
	for _, header := range templateHeader.FindAllStringSubmatch(text, -1) {
		w.Add(header[1], header[2], "in "+file)
	}
}

// Lines returns one warning for each tool.
func (w PeerWarnings) Lines() (lines []string) {
	for _, tool := range slices.Sorted(maps.Keys(w)) {
		lines = append(lines, fmt.Sprintf("%s: only %s acts on such objects. To convert them to Spaces, run wheel import", Enumerate(w[tool]), tool))
	}
	return lines
}
