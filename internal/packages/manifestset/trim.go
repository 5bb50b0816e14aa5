package manifestset

import (
	"context"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/ignore"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
)

// Trim removes the files that contribute nothing from a folder of manifests, and adds a notice for each. A chart and a kustomization are read
// without such files. A package or subpackage stays whole, since its functions and its clones may need any file.
func (f *Folder) Trim(ctx context.Context) error {
	layout := f.Files.Layout()
	if f.IsPackage || f.IsChart || layout.HasParts || layout.Kustomizations[f.Entry] != "" {
		return nil
	}
	set, err := Of(ctx, f.Files)
	if err != nil {
		return err
	}
	reasons := map[string]string{}
	for _, notice := range set.Notices {
		reasons[notice.File] = notice.Reason
	}
	charts := set.charts()
	rules := map[string]*ignore.Rules{}
	for _, chart := range charts {
		if rules[chart], err = helmchart.Rules(f.Files, chart); err != nil {
			return err
		}
	}
	for _, name := range f.Files.Paths() {
		notice := Notice{name, reasons[name]}
		if chart := layout.ChartOf(name) + "/"; notice.Reason == "" && reasons[chart] != "" && !slices.ContainsFunc(charts, func(dir string) bool { return isBelow(name, dir) }) {
			notice = Notice{chart, reasons[chart]}
		}
		if notice.Reason == "" && isExcludedFromCharts(rules, name) {
			notice.Reason = reasonHelmIgnored
		}
		if notice.Reason != "" && !isPackageMetadata(name) && f.Files.PackageOf(name) == "." {
			delete(f.Files, name)
			f.Notices = append(f.Notices, notice)
		}
	}
	f.Notices = slices.Compact(f.Notices)
	return nil
}

func isBelow(name, dir string) bool { return strings.HasPrefix(name, dir+"/") }

// isExcludedFromCharts reports whether a file is in a chart, and the rules of each chart that it is in exclude it.
func isExcludedFromCharts(rules map[string]*ignore.Rules, name string) bool {
	isExcluded := false
	for dir, chartRules := range rules {
		if relative, isInside := strings.CutPrefix(name, dir+"/"); isInside {
			if isExcluded = helmchart.IsIgnored(chartRules, relative); !isExcluded {
				return false
			}
		}
	}
	return isExcluded && path.Base(name) != ignore.HelmIgnore && path.Base(name) != content.ChartFile
}
