package manifestset

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/kustomize"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Origin is where a directory of a package was read from.
type Origin struct {
	// Dir is the directory in the package, and OnDisk is its path on disk.
	Dir, OnDisk string
	// Within is the directory that references must not leave. It may be empty.
	Within string
}

// diskPath maps a package directory to its path on disk, or returns "".
func (o Origin) diskPath(dir string) string {
	relative, err := filepath.Rel(o.Dir, dir)
	if o.OnDisk == "" || err != nil || !filepath.IsLocal(relative) {
		return ""
	}
	return filepath.Join(o.OnDisk, relative)
}

// Complete adds the missing dependencies of each part's entry point: remote bases and files, the charts of
// kustomizations, chart dependencies, and resolved version ranges. Other problems with an entry point are left for Of
// to report. A failed download is a *dependency.Error.
func (f *Folder) Complete(ctx context.Context, fetcher *dependency.Fetcher) error {
	layout, entries := f.Files.Layout(), EntryPoints(f.Files, f.Parts)
	if layout.HasParts && len(f.Parts) == 0 { // a pulled revision
		return nil
	}
	if err := f.completeKustomizations(ctx, fetcher, layout, entries); err != nil {
		return err
	}
	delete(f.Files, versionsFile)
	var charts []string
	var ranges []chartVersion
	for _, entry := range entries {
		moreCharts, moreRanges, err := f.chartsOf(ctx, layout, entry)
		if err != nil {
			return err
		}
		charts, ranges = append(charts, moreCharts...), append(ranges, moreRanges...)
	}
	slices.Sort(charts)
	for _, chart := range slices.Compact(charts) {
		if err := f.completeChart(ctx, fetcher, chart); err != nil {
			return err
		}
	}
	if err := pinVersions(ctx, fetcher, f.Files, ranges); err != nil {
		return err
	}
	if err := dependency.Lock(f.Files, fetcher.Records()); err != nil {
		return err
	}
	return f.Files.Sizes().Check()
}

// mustStop reports whether err is a cancellation or worker failure. The entry point's dependencies are then unknown,
// although a later build may succeed.
func mustStop(ctx context.Context, err error) bool {
	return err != nil && (ctx.Err() != nil || errors.Is(err, worker.ErrBusy) || errors.Is(err, worker.ErrNoWorker) || errors.As(err, new(*worker.Exceeded)))
}

// packageAt returns the package that is built for an entry point, and the directory of f.Files that is its root.
func (f *Folder) packageAt(layout *content.Layout, entry string) (files content.Files, root string) {
	if settings, _ := buildOf(f.Files); settings != nil && settings.Kustomize != nil { // Select reports errors
		if files, err := narrowBuilt(f.Files, layout, entry, settings); err == nil {
			delete(files, buildFile)
			return files, "."
		}
	}
	switch {
	case !layout.HasParts && entry == layout.Entry:
		return f.Files, "."
	case layout.Kustomizations[entry] != "":
		return withEntry(maps.Clone(f.Files), entry), "."
	}
	return withEntry(subtree(withoutValues(f.Files, layout, nil), layout, entry, "."), "."), entry
}

// chartsOf returns the charts of the package that an entry point delivers, and the ranges of its remote charts.
func (f *Folder) chartsOf(ctx context.Context, layout *content.Layout, entry string) (charts []string, ranges []chartVersion, err error) {
	if layout.Charts[entry] != "" && (layout.HasParts || entry != layout.Entry) {
		return []string{entry}, nil, nil
	}
	files, root := f.packageAt(layout, entry)
	set, err := Of(ctx, files)
	if mustStop(ctx, err) {
		return nil, nil, err
	} else if err != nil {
		return nil, nil, nil
	}
	for _, chart := range set.charts() {
		charts = append(charts, path.Join(root, chart))
	}
	return charts, slices.Collect(maps.Values(set.versionRanges())), nil
}

// completeKustomizations keeps the downloads that the package has if they suffice, as in one that was pulled. Otherwise it replaces them all.
func (f *Folder) completeKustomizations(ctx context.Context, fetcher *dependency.Fetcher, layout *content.Layout, entries []string) error {
	isComplete := true
	settings, _ := buildOf(f.Files) // Select reports it
	if settings == nil || settings.Kustomize == nil {
		entries = slices.DeleteFunc(slices.Clone(entries), func(entry string) bool { return layout.Kustomizations[entry] == "" })
	}
	for _, entry := range entries {
		files, _ := f.packageAt(layout, entry)
		_, err := kustomize.Build(ctx, files, entry)
		if mustStop(ctx, err) {
			return fmt.Errorf("building %s: %w", cmp.Or(layout.Kustomizations[entry], entry), err)
		}
		if isComplete = !errors.Is(err, kustomize.ErrIncomplete); !isComplete {
			break
		}
	}
	if isComplete {
		return nil
	}
	maps.DeleteFunc(f.Files, func(name, _ string) bool { return content.IsDependency(name) })
	for _, entry := range entries {
		files, _ := f.packageAt(layout, entry)
		added, err := kustomize.Complete(ctx, fetcher, files, entry)
		if err != nil {
			return fmt.Errorf("building %s: %w", cmp.Or(layout.Kustomizations[entry], entry), err)
		}
		maps.Copy(f.Files, added)
	}
	return nil
}

func (f *Folder) completeChart(ctx context.Context, fetcher *dependency.Fetcher, chart string) error {
	_, isDirectory := f.Files[path.Join(chart, content.ChartFile)]
	if _, exists := f.Files[chart]; !isDirectory && (!exists || path.Ext(chart) != ".tgz") {
		return nil // the release reports it, unless the property means something else
	}
	added, err := fetcher.CompleteChart(ctx, dependency.PackagedChart{Package: f.Files, Path: chart, Origin: f.Origin.diskPath(chart), Within: f.Origin.Within})
	if err != nil && !f.IsChart {
		return fmt.Errorf("%s: %w", chart, err)
	}
	maps.Copy(f.Files, added)
	return err
}
