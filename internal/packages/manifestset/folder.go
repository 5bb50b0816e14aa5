package manifestset

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/ignore"
	"sigs.k8s.io/kustomize/api/konfig"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/kustomize"
)

// LinkFile records the revision that a folder was pulled from. It is not part of the package.
const LinkFile = ".wheel-revision.yaml"

const kptfileFormat = `apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: %q
  annotations:
    config.kubernetes.io/local-config: "true"
    ` + content.PathAnnotation + ": %q\n"

// Folder is a user's directory, read as a package.
type Folder struct {
	// Files include a Kptfile.
	Files content.Files
	// Entry is the directory in Files that is delivered.
	Entry string
	// IsChart is set if a bare chart was read, not a package that contains one.
	IsChart bool
	// IsPackage is set if the folder has a Kptfile of its own.
	IsPackage bool
	// Notices name what was left out of Files.
	Notices []Notice
	// Parts are set if Spaces select parts of the package.
	Parts []Part

	// Origin is where file:// dependencies are found. Without it, they are in Files.
	Origin Origin

	fetcher  *dependency.Fetcher
	gathered kustomize.Gathered
}

// NewFolder returns a package that has only a Kptfile.
func NewFolder(packageName string) *Folder {
	return &Folder{Files: content.Files{content.KptfileName: fmt.Sprintf(kptfileFormat, packageName, ".")}, Entry: "."}
}

// ReadFolder reads a package, a folder of manifests, a kustomization with the files that it references, a chart's folder or archive, or a
// single manifest. The program must call function.ServeIfWorker first thing in main.
func ReadFolder(ctx context.Context, location, packageName string) (*Folder, error) {
	return ReadWithin(ctx, "", location, packageName)
}

// ReadWithin is ReadFolder for untrusted files: a kustomization can read nothing outside root, which must be absolute and contain no links.
func ReadWithin(ctx context.Context, root, location, packageName string) (*Folder, error) {
	return Reader{Within: root}.Read(ctx, location, packageName)
}

// Reader reads folders as ReadWithin does, and downloads what their kustomizations refer to. Folder.Complete downloads the rest.
type Reader struct {
	Within  string
	Fetcher *dependency.Fetcher
}

// Read reads a folder or a file.
func (r Reader) Read(ctx context.Context, location, packageName string) (*Folder, error) {
	f := &Folder{Files: content.Files{}, Entry: ".", Origin: Origin{Within: r.Within}, fetcher: r.Fetcher}
	if err := f.read(ctx, location); err != nil {
		return nil, fmt.Errorf("reading %s: %w", location, err)
	}
	if _, ok := f.Files[content.KptfileName]; ok {
		f.Entry, f.IsPackage = f.Files.Layout().Entry, true
	} else {
		f.Files[content.KptfileName] = fmt.Sprintf(kptfileFormat, packageName, f.Entry)
	}
	f.gathered.Remember(f.Files, f.Entry)
	f.gathered = kustomize.Gathered{}
	return f, nil
}

func (f *Folder) read(ctx context.Context, location string) error {
	location, err := filepath.Abs(location)
	if err != nil {
		return err
	}
	name := filepath.Base(location)
	if location, err = filepath.EvalSymlinks(location); err != nil {
		return err
	}
	info, err := os.Stat(location)
	if err != nil {
		return err
	}
	markers := append(konfig.RecognizedKustomizationFileNames(), content.KptfileName, content.ChartFile)
	switch {
	case info.IsDir():
		return f.readDirectory(ctx, location, markers)
	case !info.Mode().IsRegular():
		return fmt.Errorf("it is %s: save it to one first", reasonIrregular)
	case strings.HasSuffix(name, ".tgz"), strings.HasSuffix(name, ".tar.gz"):
		return f.readChart(location)
	case slices.Contains(markers, name):
		return fmt.Errorf("a %s describes its directory: pass the directory instead", name)
	case !content.IsManifestName(name): // kubectl reads a file that it is given whatever its name
		name += ".yaml"
	}
	return f.load(map[string]string{name: location})
}

func (f *Folder) readDirectory(ctx context.Context, dir string, markers []string) error {
	// The top-level marker files determine the kind of folder.
	top, found := NewFolder("top"), map[string]string{}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if name := entry.Name(); !entry.IsDir() && (slices.Contains(markers, name) || name == content.IgnoreFile) {
			found[name] = filepath.Join(dir, name)
		}
	}
	if err := top.load(found); err != nil {
		return err
	}
	switch layout := top.Files.Layout(); {
	case found[content.KptfileName] != "":
		return f.readManifests(dir, true)
	case len(layout.Charts) > 0:
		f.Origin.Dir, f.Origin.OnDisk = chartDir, dir
		if err := f.readChart(dir); err != nil {
			return err
		}
		if err := f.checkChartFolder(); err != nil {
			return err
		}
		return f.reportSkipped(dir, reasonHelmIgnored)
	case len(layout.Kustomizations) > 0:
		if err := f.readKustomization(ctx, dir); err != nil {
			return err
		}
		return f.reportSkipped(dir, reasonUnreferenced)
	}
	return f.readManifests(dir, false)
}

// readManifests follows links to manifests, as kubectl does. Unless the folder is a package, other hidden files stay on disk: they often
// hold credentials.
func (f *Folder) readManifests(dir string, isPackage bool) error {
	f.Origin.Dir, f.Origin.OnDisk = ".", dir
	paths := map[string]string{}
	err := walk(dir, func(name string, entry fs.DirEntry) error {
		isHidden := strings.Contains("/"+name, "/.") && entry.Name() != content.IgnoreFile && entry.Name() != ignore.HelmIgnore
		switch isManifest := content.IsManifestName(name); {
		case entry.IsDir():
		case !isManifest && !entry.Type().IsRegular():
			f.Notices = append(f.Notices, Notice{name, reasonIrregular})
		case !isManifest && isHidden && !isPackage:
			f.Notices = append(f.Notices, Notice{name, reasonHidden})
		default:
			paths[name] = filepath.Join(dir, name)
		}
		return nil
	})
	if err == nil && !isPackage {
		err = f.dropUndelivered(paths)
	}
	if err != nil {
		return err
	}
	return f.load(paths)
}

func (f *Folder) readKustomization(ctx context.Context, dir string) error {
	inputs, err := kustomize.Inputs(ctx, f.fetcher, f.Origin.Within, dir)
	if err != nil {
		return err
	}
	paths := map[string]string{}
	for name := range inputs.Files {
		paths[inputs.PathOf(name)] = name
	}
	f.Entry, f.gathered = inputs.PathOf(dir), inputs
	maps.Copy(f.Files, inputs.Downloads)
	return f.load(paths)
}

func (f *Folder) readChart(location string) error {
	loaded, err := loader.Load(location)
	if err != nil {
		return err
	}
	f.Entry, f.IsChart = chartDir, true
	for _, file := range loaded.Raw {
		// The ignore rules have been applied. Applying them to an unpacked archive could remove files of its subcharts.
		if file.Name != ignore.HelmIgnore && !slices.Contains(strings.Split(file.Name, "/"), ".git") {
			f.Files[f.Entry+"/"+file.Name] = string(file.Data)
		}
	}
	return f.Files.Sizes().Check()
}

// load reads files from disk, by their names in the package. It checks their total size first.
func (f *Folder) load(paths map[string]string) error {
	sizes, err := sizesOf(paths)
	if err == nil {
		err = sizes.Check()
	}
	if err != nil {
		return err
	}
	for name, file := range paths {
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		f.Files[name] = string(data)
	}
	return nil
}

// reportSkipped adds a notice for each file or whole directory in the entry point on disk that was not read.
func (f *Folder) reportSkipped(dir, reason string) error {
	taken := map[string]bool{}
	for name := range f.Files {
		for name = filepath.FromSlash(name); !taken[name]; name = filepath.Dir(name) {
			taken[name] = true
		}
	}
	return walk(dir, func(name string, entry fs.DirEntry) error {
		if taken[filepath.Join(f.Entry, name)] || name == ignore.HelmIgnore {
			return nil
		}
		if entry.IsDir() {
			f.Notices = append(f.Notices, Notice{name + "/", reason})
			return fs.SkipDir
		}
		f.Notices = append(f.Notices, Notice{name, reason})
		return nil
	})
}

// walk visits everything below dir except git's data and the link to the hub.
func walk(dir string, visit func(name string, entry fs.DirEntry) error) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case entry.Name() == ".git" && entry.IsDir():
			return fs.SkipDir
		case entry.Name() == ".git" || entry.Name() == LinkFile:
			return nil
		}
		return visit(name, entry)
	})
}
