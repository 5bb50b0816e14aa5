package content

import (
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

const (
	// IgnoreFile lists files that hold no objects of the package, in the format of .gitignore.
	IgnoreFile = ".krmignore"
	// ChartFile makes its directory a Helm chart.
	ChartFile = "Chart.yaml"
	// PathAnnotation on the Kptfile names the entry point: the directory that is delivered.
	PathAnnotation = "package.wheelwright.dev/path"
	// PartsAnnotation on the Kptfile, with the value "true", says that each Space selects a part of the package, relative to the entry point.
	PartsAnnotation = "package.wheelwright.dev/parts"

	kustomizeGroup = "kustomize.config.k8s.io"
)

// Role is the function of a file in its package.
type Role int

// The roles of files. Only manifests and sources are parsed.
const (
	// RoleData is a file that is neither YAML nor JSON, that a kustomization puts into a ConfigMap or Secret, or a download.
	RoleData Role = iota
	// RoleIgnored is a file that is listed in an IgnoreFile.
	RoleIgnored
	// RoleChart is a file of a Helm chart.
	RoleChart
	// RoleSource is YAML or JSON below a kustomization or outside the entry point. Its objects may be patches.
	RoleSource
	// RoleManifest is any other YAML or JSON.
	RoleManifest
)

// Layout is the structure of a package.
type Layout struct {
	// Entry is the directory that is delivered, and Explicit whether the Kptfile names it.
	Entry    string
	Explicit bool
	// HasParts is set if the package is not delivered as a whole. An error in one part must not make the others unreadable.
	HasParts bool
	// Charts and Kustomizations have the path of each Chart.yaml and kustomization file, by directory.
	Charts, Kustomizations map[string]string
	// Roles has the role of each file.
	Roles map[string]Role
}

// IsManifestName reports whether a file of this name can have Kubernetes objects.
func IsManifestName(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)) || path.Base(name) == KptfileName
}

// IsClutter reports whether a file is macOS metadata: .DS_Store or an AppleDouble file.
func IsClutter(name, data string) bool {
	base := path.Base(name)
	return base == ".DS_Store" || strings.HasPrefix(base, "._") && strings.HasPrefix(data, "\x00\x05\x16\x07")
}

// Layout computes the structure of the package.
func (f Files) Layout() *Layout {
	annotations := f.Annotations()
	entry, explicit := annotations[PathAnnotation]
	l := &Layout{Entry: path.Clean(entry), Explicit: explicit, Charts: map[string]string{}, Kustomizations: map[string]string{}, Roles: map[string]Role{}}
	l.HasParts = annotations[PartsAnnotation] == "true"
	paths, isIgnored, embedded := f.Paths(), f.ignored(editorLines), map[string]bool{}
	for _, name := range paths {
		if path.Base(name) == ChartFile && !isIgnored(name) && f.headerOf(name).Kind == "" {
			l.Charts[path.Dir(name)] = name
		}
	}
	for _, name := range paths {
		if !slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name)) || isIgnored(name) || l.ChartOf(name) != "" {
			continue
		}
		header := f.headerOf(name)
		if !header.isKustomization() || !explicit && header.Metadata.Annotations[localConfig] == "true" {
			continue
		}
		l.Kustomizations[path.Dir(name)] = name
		for _, generator := range slices.Concat(header.ConfigMaps, header.Secrets) {
			for _, file := range generator.Files { // [key=]path
				embedded[path.Join(path.Dir(name), file[strings.Index(file, "=")+1:])] = true
			}
		}
	}
	for _, name := range paths {
		switch {
		case IsDependency(name):
			l.Roles[name] = RoleData
		case isIgnored(name):
			l.Roles[name] = RoleIgnored
		case path.Base(name) == KptfileName || name == ContextFile:
			l.Roles[name] = RoleManifest
		case l.ChartOf(name) != "":
			l.Roles[name] = RoleChart
		case !IsManifestName(name) || embedded[name] || IsClutter(name, f[name]):
			l.Roles[name] = RoleData
		case l.HasParts || outermost(l.Kustomizations, name) != "" || !l.InEntry(name) && l.Charts[l.Entry] == "": // a chart's Application is beside it
			l.Roles[name] = RoleSource
		default:
			l.Roles[name] = RoleManifest
		}
	}
	return l
}

// Annotations returns the annotations of the package's Kptfile.
func (f Files) Annotations() map[string]string { return f.headerOf(KptfileName).Metadata.Annotations }

// InEntry reports whether a file is below the entry point.
func (l *Layout) InEntry(name string) bool {
	return l.Entry == "." || strings.HasPrefix(name, l.Entry+"/")
}

// ChartOf returns the directory of the outermost chart that has the file, or "".
func (l *Layout) ChartOf(name string) string { return outermost(l.Charts, name) }

func (l *Layout) isParsed(name string) bool {
	return l.Roles[name] == RoleManifest || l.Roles[name] == RoleSource
}

// isStrict reports whether an error in the file makes the package unreadable.
func (l *Layout) isStrict(name string) bool { return l.Roles[name] == RoleManifest && !isJSON(name) }

func outermost(directories map[string]string, name string) (found string) {
	for dir := path.Dir(name); dir != name; name, dir = dir, path.Dir(dir) {
		if directories[dir] != "" {
			found = dir
		}
	}
	return found
}

// header holds the fields that Layout reads from a Kptfile, Chart.yaml or kustomization.
type header struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Metadata   struct{ Annotations map[string]string }
	ConfigMaps []struct{ Files []string } `yaml:"configMapGenerator"`
	Secrets    []struct{ Files []string } `yaml:"secretGenerator"`
}

// isKustomization is false for a manifest that only has the file name of one, such as a Kustomization of Flux.
func (h header) isKustomization() bool {
	return h.APIVersion == "" || strings.HasPrefix(h.APIVersion, kustomizeGroup+"/")
}

func (f Files) headerOf(name string) (parsed header) {
	_ = yaml.Unmarshal([]byte(f[name]), &parsed) // the file's consumer reports errors
	return parsed
}

// editorLines splits a text that may have a byte order mark, and any kind of line ends.
func editorLines(text string) iter.Seq[string] {
	return strings.FieldsFuncSeq(strings.TrimPrefix(text, yamltext.BOM), func(r rune) bool { return r == '\n' || r == '\r' })
}

func (f Files) ignored(lines func(string) iter.Seq[string]) func(name string) bool {
	var patterns []gitignore.Pattern
	for _, name := range f.Paths() {
		if path.Base(name) != IgnoreFile {
			continue
		}
		var folder []string
		if dir := path.Dir(name); dir != "." {
			folder = strings.Split(dir, "/")
		}
		for line := range lines(f[name]) {
			if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
				patterns = append(patterns, gitignore.ParsePattern(line, folder))
			}
		}
	}
	matcher := gitignore.NewMatcher(patterns)
	return func(name string) bool { return matcher.Match(strings.Split(name, "/"), false) }
}
