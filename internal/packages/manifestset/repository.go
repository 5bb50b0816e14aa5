package manifestset

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/ignore"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const reasonNoPart = "not used by any path or values file"

// Repository describes a package with parts in the files of a repository. The package keeps their paths.
type Repository struct {
	// Directory, Package and Space are the base Space's directory, package name and name.
	Directory, Package, Space string
	Parts                     []Part
	// Helm and Build may be nil.
	Helm  *changev1alpha1.GitHelm
	Build *changev1alpha1.GitBuild
	// Root is the repository's directory on disk, for ReadCheckout. It may be empty.
	Root string
}

// NeedsDirectory is false for a remote chart without a directory, which would otherwise take every file of the repository for values.
func (r Repository) NeedsDirectory() bool {
	return r.Directory != "." || r.Helm == nil || r.Helm.Chart == ""
}

// References returns the paths outside its directory that a file needs.
func References(name, data string) []string { return dependency.References(name, data) }

// Paths returns the files and directories that the parts name. Read needs those that exist, the Directory, and all their References.
func (r Repository) Paths() []string {
	paths := r.inputs()
	for _, entry := range r.valuesEntries() {
		paths = append(paths, entry.searchPath())
	}
	return paths
}

// inputs returns the entry points, plus the paths that the build settings add.
func (r Repository) inputs() (paths []string) {
	if !r.NeedsDirectory() {
		return nil
	}
	for _, dir := range r.entries() {
		paths = append(append(paths, dir), kustomizePaths(dir, r.Build)...)
	}
	return paths
}

func (r Repository) entries() (dirs []string) {
	for _, part := range r.Parts {
		dirs = append(dirs, path.Join(r.Directory, part.Path))
	}
	return dirs
}

// valuesEntries parses the parts' valuesFiles. It skips invalid entries, which Select reports.
func (r Repository) valuesEntries() (entries []valuesEntry) {
	for _, part := range r.Parts {
		for _, written := range part.ValuesFiles {
			if entry, err := parseValuesEntry(r.Directory, written); err == nil {
				entries = append(entries, entry)
			}
		}
	}
	return entries
}

// Read returns the package. It has every overlay, chart and values file of the Directory, so that a Space can select another one at any
// time. If that exceeds the limits, it has only what the Parts need. Folder.CheckParts builds them.
func (r Repository) Read(all content.Files) (*Folder, error) {
	settings, err := r.settings(all)
	if err != nil {
		return nil, err
	}
	files := withEntry(maps.Clone(all), r.Directory)
	layout := files.Layout()
	var valuesFiles []string
	for _, entry := range r.valuesEntries() {
		valuesFiles = append(valuesFiles, slices.DeleteFunc(files.Paths(), func(name string) bool { return len(entry.match(name)) == 0 })...)
	}
	isRemote := r.Helm != nil && r.Helm.Chart != ""
	f := &Folder{Entry: r.Directory, Parts: r.Parts}
	wanted, needed := r.inputs(), r.inputs()
	if r.NeedsDirectory() {
		wanted = append(wanted, r.Directory)
	}
	if isRemote {
		needed = nil
	}
	for _, dirs := range [][]string{wanted, needed} {
		if f.Files, err = deliverable(files, layout, withReferences(files, dirs)); err != nil {
			return nil, err
		}
		for _, name := range valuesFiles {
			f.Files[name] = files[name]
		}
		if isRemote || len(layout.Charts) > 0 {
			maps.Copy(f.Files, settings)
		}
		if r.Build != nil {
			encoded, _ := json.Marshal(r.Build) // it was decoded from JSON
			f.Files[buildFile] = string(encoded)
		}
		f.Files[content.KptfileName] = r.kptfile(files, layout, valuesFiles)
		if err = f.Files.Sizes().Check(); err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	if r.Helm != nil && !isRemote && !slices.ContainsFunc(needed, func(dir string) bool { return layout.Charts[dir] != "" }) {
		return nil, fmt.Errorf("spec.git.helm applies only to charts, and there is none in %s: for a remote chart, set spec.git.helm.chart", Enumerate(slices.Compact(needed)))
	}
	for _, name := range all.Paths() {
		if _, isKept := f.Files[name]; !isKept && layout.InEntry(name) {
			f.Notices = append(f.Notices, Notice{name, reasonNoPart})
		}
	}
	return f, nil
}

// kptfile lists only the values files that Select cannot recognize, so that a new variant rarely changes the package.
func (r Repository) kptfile(files content.Files, layout *content.Layout, valuesFiles []string) string {
	conventional := conventionalValues(files, layout)
	listed := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(valuesFiles))), func(name string) bool {
		return isDefaultValues(layout, name) || slices.Contains(conventional, name) || layout.ChartOf(name) == "" && !strings.Contains(files[name], "kind")
	})
	text := fmt.Sprintf(kptfileFormat+"    %s: \"true\"\n", r.Package, r.Directory, content.PartsAnnotation)
	if len(listed) > 0 {
		text += fmt.Sprintf("    %s: %q\n", valuesAnnotation, strings.Join(listed, "\n"))
	}
	return text
}

// settings returns the files of settingsDir.
func (r Repository) settings(all content.Files) (content.Files, error) {
	properties, err := PropertiesOf(r.Helm, r.Space, func(name string) (string, error) {
		text, found := all[path.Clean(strings.TrimLeft(name, "/"))]
		if !found {
			return "", errors.New("there is no such file")
		}
		return text, nil
	})
	if err != nil {
		return nil, err
	}
	files := content.Files{}
	err = AddHelmApplication(files, r.Space, properties)
	return content.Files{path.Join(settingsDir, applicationFile): files[applicationFile]}, err
}

// PropertiesOf returns the properties for the spec.git.helm of a Space, which may be nil. read returns a file of the repository.
func PropertiesOf(settings *changev1alpha1.GitHelm, space string, read func(name string) (string, error)) (HelmProperties, error) {
	helm := ptr.Deref(settings, changev1alpha1.GitHelm{})
	properties := HelmProperties{
		Chart: cmp.Or(helm.Chart, "./"+chartDir), Repository: helm.Repository, Version: helm.Version,
		ReleaseName: cmp.Or(helm.ReleaseName, space), TakeOver: helm.TakeOver, IntegerValues: helm.IntegerValues,
		HelmOptions: HelmOptionsOf(helm),
	}
	if err := chartutil.ValidateReleaseName(properties.ReleaseName); err != nil {
		return properties, fmt.Errorf("release %q: %w", properties.ReleaseName, err)
	}
	for _, name := range helm.ValuesFiles {
		text, err := read(name)
		if err != nil {
			return properties, fmt.Errorf("reading the values in %s: %w", name, err)
		}
		parsed, err := ParseValues(name, text)
		if err != nil {
			return properties, err
		}
		properties.Values = chartutil.MergeTables(parsed, properties.Values)
	}
	if helm.Values != nil {
		parsed, err := chartutil.ReadValues(helm.Values.Raw)
		if err != nil {
			return properties, fmt.Errorf("reading spec.git.helm.values: %w", err)
		}
		properties.Values = chartutil.MergeTables(parsed, properties.Values)
	}
	return properties, nil
}

// withReferences returns the files in dirs and their transitive references.
func withReferences(files content.Files, dirs []string) map[string]bool {
	paths, found, seen := files.Paths(), map[string]bool{}, map[string]bool{}
	for pending := slices.Clone(dirs); len(pending) > 0; pending = pending[1:] {
		dir := pending[0]
		if seen[dir] {
			continue
		}
		seen[dir] = true
		for _, name := range paths {
			if _, isInside := relativeTo(dir, name); (isInside || name == dir) && !found[name] {
				found[name] = true
				pending = append(pending, References(name, files[name])...)
			}
		}
	}
	return found
}

// deliverable filters names down to the files that a part can use: chart files, manifests, values, and generator
// inputs.
func deliverable(files content.Files, layout *content.Layout, names map[string]bool) (content.Files, error) {
	rules := map[string]*ignore.Rules{}
	// mentions holds, per kustomization directory, all text that can reference a file.
	mentions := map[string]string{}
	isReferenced := map[string]bool{}
	for name := range names {
		if isKustomization(name) {
			for _, reference := range References(name, files[name]) {
				isReferenced[reference] = true
			}
		}
		if chart := layout.ChartOf(name); chart != "" && rules[chart] == nil {
			var err error
			if rules[chart], err = helmchart.Rules(files, chart); err != nil {
				return nil, err
			}
		}
		if isKustomization(name) || content.IsManifestName(name) && strings.Contains(files[name], "builtin") {
			for _, dir := range kustomizationsAbove(layout, name) {
				mentions[dir] += files[name]
			}
		}
	}
	kept := content.Files{}
	for name := range names {
		chart := layout.ChartOf(name)
		inChart, _ := relativeTo(chart, name)
		isMentioned := func(dir string) bool { return strings.Contains(mentions[dir], path.Base(name)) }
		switch extension := path.Ext(name); {
		case isMarker(name), isReferenced[name], path.Base(name) == ignore.HelmIgnore, slices.ContainsFunc(kustomizationsAbove(layout, name), isMentioned):
		case chart != "" && !helmchart.IsIgnored(rules[chart], inChart):
		case layout.Roles[name] == content.RoleIgnored:
			continue
		case extension == ".yaml", extension == ".yml", extension == ".tgz", extension == ".json" && manifestKey.MatchString(files[name]):
		default:
			continue
		}
		kept[name] = files[name]
	}
	return kept, nil
}

func kustomizationsAbove(layout *content.Layout, name string) (dirs []string) {
	for dir := path.Dir(name); dir != name; name, dir = dir, path.Dir(dir) {
		if layout.Kustomizations[dir] != "" {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// CheckParts builds all parts, and returns the first error. It returns the same errors as Of.
func (f *Folder) CheckParts(ctx context.Context) error {
	for _, part := range f.Parts {
		if err := f.checkPart(ctx, part); err != nil && part.Space != "" {
			return fmt.Errorf("for Space %s: %w", part.Space, err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (f *Folder) checkPart(ctx context.Context, part Part) error {
	selected, err := Select(ctx, f.Files, part)
	switch {
	case err != nil:
		return err
	case selected.Chart != "":
		return f.checkChart(selected)
	case len(selected.Objects) == 0 && !f.IsPackage: // the functions of a package may yet generate some
		return fmt.Errorf("%s has nothing to deliver: check path; for a remote chart, set spec.git.helm.chart", path.Join(f.Entry, part.Path))
	}
	return nil
}

// checkChart runs the same checks as reading a chart directory, without unpacking its archives.
func (f *Folder) checkChart(selected *Selection) error {
	rules, err := helmchart.Rules(selected.Files, selected.Chart)
	if err != nil {
		return err
	}
	chart := &Folder{Files: maps.Clone(selected.Files), Entry: selected.Chart}
	maps.DeleteFunc(chart.Files, func(name, _ string) bool {
		relative, isInside := relativeTo(selected.Chart, name)
		return !isInside || helmchart.IsIgnored(rules, relative)
	})
	if err := chart.checkChartFolder(); err != nil {
		return err
	}
	for _, notice := range chart.Notices {
		if !slices.Contains(f.Notices, notice) {
			f.Notices = append(f.Notices, notice)
		}
	}
	return checkMetadata(chart.Files, selected.Chart)
}
