package kustomize

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// mountPoint is where a build sees the package. At the root, a path that leaves the package would lead back into it.
const mountPoint = "/wheelwright-package"

var errOutside = errors.New("the path is outside the repository")

func packagePath(name string) string {
	return strings.TrimPrefix(filepath.ToSlash(name), mountPoint+"/")
}

// fileSystem serves a package or the disk to kustomize, and records what is read. kustomize's in-memory file system refuses names with
// spaces or non-ASCII letters, so an empty one only supplies the methods that builds do not call.
type fileSystem struct {
	filesys.FileSystem
	request
	// directories are those of the package.
	directories map[string]bool
	// kustomizations are the directories on disk, with links resolved, whose kustomization was read.
	kustomizations []string

	used map[string]bool
	root string
	// refusal is kept because kustomize reports an unreadable kustomization as a missing one.
	refusal error
	limits  yamlLimits
}

func newFileSystem(asked request) *fileSystem {
	f := &fileSystem{FileSystem: filesys.MakeFsInMemory(), request: asked, directories: map[string]bool{}, used: map[string]bool{}, root: asked.Dir}
	for name := range asked.Files {
		for dir := path.Dir(path.Join(mountPoint, name)); dir != "/"; dir = path.Dir(dir) {
			f.directories[dir] = true
		}
	}
	return f
}

// CleanedAbs does not resolve links, so that files are recorded under the paths by which they are referenced.
func (f *fileSystem) CleanedAbs(name string) (filesys.ConfirmedDir, string, error) {
	name = filepath.Clean(name)
	isDir, err := f.stat(name)
	if isDir {
		return filesys.ConfirmedDir(name), "", nil
	}
	return filesys.ConfirmedDir(filepath.Dir(name)), filepath.Base(name), err
}

func (f *fileSystem) stat(name string) (isDir bool, err error) {
	if f.Within != "" && !contains(f.Within, name) {
		return false, errOutside
	}
	if f.OnDisk {
		info, err := os.Stat(name)
		return err == nil && info.IsDir(), err
	}
	isDir = f.directories[filepath.ToSlash(name)]
	if _, isFile := f.Files[packagePath(name)]; !isFile && !isDir {
		return false, fmt.Errorf("%s is not in the package", name)
	}
	return isDir, nil
}

func (f *fileSystem) ReadFile(name string) ([]byte, error) {
	if _, err := f.stat(name); err != nil {
		return nil, err
	}
	isKustomization := slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(name))
	data := []byte(f.Files[packagePath(name)])
	if f.OnDisk {
		var err error
		if data, err = f.readDisk(name, isKustomization); err != nil {
			f.refusal = cmp.Or(f.refusal, err)
		}
	}
	if f.refusal == nil {
		f.refusal = f.limits.check(name, data)
	}
	if isKustomization && f.refusal == nil {
		f.refusal = f.inspect(name, data)
	}
	f.used[name] = true
	f.include(filepath.Dir(name))
	return data, f.refusal
}

// readDisk refuses a link to a file outside the kustomizations, as kubectl does.
func (f *fileSystem) readDisk(name string, isKustomization bool) ([]byte, error) {
	if isKustomization {
		dir, err := filepath.EvalSymlinks(filepath.Dir(name))
		if err != nil {
			return nil, err
		}
		f.kustomizations = append(f.kustomizations, dir)
	}
	target, err := filepath.EvalSymlinks(name)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(f.kustomizations, func(dir string) bool { return contains(dir, target) }) {
		return nil, fmt.Errorf("%s links to %s, outside the kustomization: copy the file instead", name, target)
	}
	return os.ReadFile(target)
}

var (
	remote  = regexp.MustCompile(`(?i)^(git::)?([a-z]+://|[a-z][a-z0-9-]*@|github\.com[/:])`)
	upwards = regexp.MustCompile(`^(\.\./)*`)
)

// inspect refuses unsupported features with a clearer message than kustomize's, and records how far up references lead.
func (f *fileSystem) inspect(name string, data []byte) error {
	var k types.Kustomization
	if k.Unmarshal(data) != nil { // kustomize reports it
		return nil
	}
	k.FixKustomization()
	if len(k.HelmCharts) > 0 {
		return fmt.Errorf("%s: helmCharts is not supported: deliver the chart with a component of type helm", name)
	}
	dir := filepath.Dir(name)
	for _, reference := range slices.Concat(k.Resources, k.Components, k.Generators, k.Transformers, k.Validators) {
		target := filepath.Join(dir, reference)
		if _, err := f.stat(target); err != nil && remote.MatchString(reference) {
			return fmt.Errorf("%s: %s: %w", name, reference, errRemote)
		}
		if f.Within != "" && (filepath.IsAbs(reference) || !contains(f.Within, target)) {
			return fmt.Errorf("%s: %s: %w", name, reference, errOutside)
		}
		if !f.OnDisk && !contains(mountPoint, target) {
			return fmt.Errorf("%s: %s is outside the package: make a common parent directory the package, or use wheel deploy", name, reference)
		}
		f.include(filepath.Join(dir, upwards.FindString(path.Clean(reference))))
	}
	return nil
}

// include moves the root up until it contains a directory.
func (f *fileSystem) include(dir string) {
	for !contains(f.root, dir) && f.root != filepath.Dir(f.root) {
		f.root = filepath.Dir(f.root)
	}
}

func contains(dir, name string) bool {
	relative, err := filepath.Rel(dir, name)
	return err == nil && filepath.IsLocal(relative)
}
