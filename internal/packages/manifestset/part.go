package manifestset

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/ignore"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const (
	// settingsDir holds the Application of the charts in a package with parts. If it names a remote chart, that is all there is to deliver.
	settingsDir = ".wheel-helm"
	// chartDir is where a selected chart is, as if its directory had been read alone.
	chartDir = "chart"
	// valuesAnnotation on the Kptfile lists values files, one per line, that would otherwise be delivered as part of a chart or as manifests.
	valuesAnnotation = "package.wheelwright.dev/values-files"
)

// Part is the subset of a package that one Space delivers. Its paths are relative to the package's entry point.
type Part struct {
	// Space is for messages. It may be empty.
	Space       string
	Path        string
	ValuesFiles []string
}

// PartOf returns the part that a Space selects.
func PartOf(space *changev1alpha1.Space) Part {
	return Part{Space: space.Name, Path: space.Spec.Path, ValuesFiles: ptr.Deref(space.Spec.ValuesFiles, nil)}
}

func (p Part) isWhole() bool { return p.Path == "" && len(p.ValuesFiles) == 0 }

// PartsOf returns the parts that a base and its variants deliver, sorted by Space, or nil if all deliver the whole package. The variants
// that the base owns are taken from its stages, since they may not exist yet, or be outdated.
func PartsOf(base *changev1alpha1.Space, variants []*changev1alpha1.Space) []Part {
	var parts []Part
	for _, stage := range base.TargetedStages() {
		parts = append(parts, Part{Space: base.VariantName(stage.Name), Path: cmp.Or(stage.Path, base.Spec.Path),
			ValuesFiles: slices.Concat(PartOf(base).ValuesFiles, stage.ValuesFiles)})
	}
	for _, space := range append([]*changev1alpha1.Space{base}, variants...) {
		if space.Spec.Target != nil && space.Owner() != base.Name && space.DeletionTimestamp.IsZero() {
			parts = append(parts, PartOf(space))
		}
	}
	isRemote := base.Spec.Git != nil && base.Spec.Git.Helm != nil && base.Spec.Git.Helm.Chart != ""
	isBuilt := base.Spec.Git != nil && base.Spec.Git.Build != nil
	switch {
	case !isRemote && !isBuilt && !base.SelectsPart() && !slices.ContainsFunc(parts, func(part Part) bool { return !part.isWhole() }):
		return nil
	case len(parts) == 0:
		return []Part{PartOf(base)}
	}
	slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Space, b.Space) })
	return parts
}

// HashParts identifies what parts select. It is empty for none.
func HashParts(parts []Part) string {
	if len(parts) == 0 {
		return ""
	}
	var selected []string
	for _, part := range parts {
		selected = append(selected, fmt.Sprintf("%q %q", part.Path, part.ValuesFiles))
	}
	slices.Sort(selected)
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, slices.Compact(selected))))
}

// EntryPoints returns the directories of a package that are delivered to these parts, sorted. Without parts, that is its own entry point.
// Layout reports which of them are charts and kustomizations.
func EntryPoints(files content.Files, parts []Part) []string {
	layout := files.Layout()
	switch {
	case hasRemoteChart(files):
		return []string{settingsDir}
	case len(parts) == 0:
		return []string{layout.Entry}
	}
	var entries []string
	for _, part := range parts {
		entries = append(entries, path.Join(layout.Entry, part.Path))
	}
	slices.Sort(entries)
	return slices.Compact(entries)
}

// Selection is the part of a package that one Space delivers.
type Selection struct {
	// Files are an ordinary package. They have no values file of any Space.
	Files content.Files
	*Set

	values []values
}

// Select returns what a part of a package delivers. It returns the same errors as Of.
func Select(ctx context.Context, files content.Files, part Part) (*Selection, error) {
	layout := files.Layout()
	if !layout.HasParts && part.isWhole() {
		set, err := Of(ctx, files)
		return &Selection{Files: files, Set: set}, err
	}
	s := &Selection{}
	var err error
	if s.values, err = readValues(files, layout.Entry, part.ValuesFiles); err != nil {
		return nil, err
	}
	if s.Files, err = narrow(files, layout, part.Path, s.values); err != nil {
		return nil, err
	}
	if versions, found := files[versionsFile]; found {
		s.Files[versionsFile] = versions
	}
	// Publishing has checked only the parts that were selected at the time.
	if err := CheckEncryption(ctx, s.Files); err != nil {
		return nil, err
	}
	if s.Set, err = Of(ctx, s.Files); err != nil {
		return nil, err
	}
	return s, s.Check()
}

// narrow returns a package whose entry point is a directory below the entry point of another one.
func narrow(all content.Files, layout *content.Layout, dir string, own []values) (content.Files, error) {
	entry := path.Join(layout.Entry, dir)
	settings, err := buildOf(all)
	switch isRemote := hasRemoteChart(all); {
	case err != nil:
		return nil, err
	case settings != nil && (settings.Kustomize != nil || layout.Charts[entry] != ""):
		return narrowBuilt(all, layout, entry, settings)
	case isRemote && dir != "":
		return nil, fmt.Errorf("path %s has no effect with the remote chart of spec.git.helm: remove it, and name the files in valuesFiles", dir)
	case isRemote:
		return withEntry(subtree(all, layout, settingsDir, "."), "."), nil
	case layout.Kustomizations[entry] != "":
		return withEntry(maps.Clone(all), entry), nil
	}
	files := withoutValues(all, layout, own)
	switch {
	case !layout.HasParts && dir == "":
		return files, nil
	case layout.Charts[entry] != "":
		chart := subtree(files, layout, entry, chartDir)
		maps.Copy(chart, subtree(files, layout, settingsDir, "."))
		return withEntry(chart, chartDir), nil
	}
	var choices []string
	for _, other := range slices.Concat(slices.Collect(maps.Keys(layout.Kustomizations)), slices.Collect(maps.Keys(layout.Charts))) {
		if relative, isInside := relativeTo(layout.Entry, other); isInside && layout.ChartOf(other) == "" && !content.IsDependency(other) {
			choices = append(choices, relative)
		}
	}
	slices.Sort(choices)
	manifests := subtree(files, layout, entry, ".")
	switch {
	case len(manifests) == 0 && len(choices) > 0:
		return nil, fmt.Errorf("the package has no directory %s: commit it, or set path to one of %s", entry, Enumerate(choices))
	case len(manifests) == 0:
		return nil, fmt.Errorf("the package has no manifests in %s: commit them, or correct path; for a remote chart, set spec.git.helm.chart", entry)
	case len(withEntry(manifests, ".").Layout().Kustomizations) > 0:
		return nil, fmt.Errorf("%s has kustomizations in its subdirectories, and none of its own: set path to one of %s", entry, Enumerate(choices))
	case settings != nil:
		manifests[buildFile] = all[buildFile]
	}
	return manifests, nil
}

// withEntry adds a Kptfile for the entry point. It is the same for all Spaces, so that they share cached builds.
func withEntry(files content.Files, entry string) content.Files {
	files[content.KptfileName] = fmt.Sprintf(kptfileFormat, "part", entry)
	return files
}

// subtree re-roots the files of one directory under another, omitting settings and ignored files.
func subtree(files content.Files, layout *content.Layout, from, to string) content.Files {
	moved := content.Files{}
	for name, data := range files {
		relative, isInside := relativeTo(from, name)
		isIgnored := layout.Roles[name] == content.RoleIgnored && layout.ChartOf(name) == "" && from != settingsDir
		if isInside && !isIgnored && relative != content.KptfileName && name != buildFile && !isBelow(relative, settingsDir) && !content.IsDependency(name) {
			moved[path.Join(to, relative)] = data
		}
	}
	return moved
}

// relativeTo returns a path below a directory, relative to it.
func relativeTo(dir, name string) (relative string, isInside bool) {
	if dir == "." {
		return name, true
	}
	return strings.CutPrefix(name, dir+"/")
}

// hasRemoteChart reports whether the settings of a package name a chart of their own.
func hasRemoteChart(files content.Files) bool {
	name := path.Join(settingsDir, applicationFile)
	objects, _ := content.Parse(name, files[name]) // Of reports errors
	return len(objects) > 0 && !slices.Contains((&Set{Objects: objects}).charts(), chartDir)
}

// withoutValues removes all values files, since clusters get a chart with all its files.
func withoutValues(all content.Files, layout *content.Layout, own []values) content.Files {
	files := maps.Clone(all)
	names := slices.Concat(strings.Split(all.Annotations()[valuesAnnotation], "\n"), conventionalValues(all, layout))
	for _, file := range own {
		names = append(names, file.file)
	}
	for _, name := range names {
		if !isDefaultValues(layout, name) {
			delete(files, name)
		}
	}
	return files
}

func isDefaultValues(layout *content.Layout, name string) bool {
	return layout.Charts[path.Dir(name)] != "" && (path.Base(name) == chartutil.ValuesfileName || path.Base(name) == content.ChartFile)
}

var (
	valuesName  = regexp.MustCompile(`^values[-_.].*\.ya?ml$`)
	readsValues = regexp.MustCompile(`\.Files\.[^}]*"values[-_.*]`)
)

// conventionalValues returns the files such as values-prod.yaml at the top of charts, unless a template reads them. They are for some
// environment, even if no Space names them.
func conventionalValues(files content.Files, layout *content.Layout) []string {
	var names []string
	isRead := map[string]bool{}
	for name, data := range files {
		switch chart := layout.ChartOf(name); {
		case chart == path.Dir(name) && valuesName.MatchString(path.Base(name)):
			names = append(names, name)
		case chart != "" && path.Base(name) != ignore.HelmIgnore && strings.Contains(data, ".Files.") && readsValues.MatchString(data):
			isRead[chart] = true
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return isRead[path.Dir(name)] })
}
