package manifestset

import (
	"fmt"
	"path"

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
