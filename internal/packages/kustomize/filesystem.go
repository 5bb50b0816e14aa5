package kustomize

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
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
	// directories is the set of the package's directories.
	directories map[string]bool
	// kustomizations are the directories on disk, with links resolved, whose kustomization was read.
	kustomizations []string

	downloads *dependency.Downloads
	// aliases are files that rewrite has added to kustomizations, with their paths in the package.
	aliases map[string]string
	// hasChartGenerator is set once a file mentions one. buildsGenerators makes rewrite look for them in the directories among the generators.
	hasChartGenerator, buildsGenerators bool

	used map[string]bool
	// hashes holds the hashes of the files read from disk.
	hashes map[string][sha256.Size]byte
	root   string
	// firstErr is kept because kustomize reports an unreadable kustomization as a missing one.
	firstErr error
	limits   yamlLimits
}

func newFileSystem(req request) *fileSystem {
	f := &fileSystem{
		FileSystem: filesys.MakeFsInMemory(), request: req, directories: map[string]bool{}, used: map[string]bool{}, root: req.Dir,
		downloads: &dependency.Downloads{Have: req.Have}, aliases: map[string]string{}, hashes: map[string][sha256.Size]byte{},
	}
	f.Files = content.Files{}
	for name, data := range req.Files {
		f.store(name, data)
	}
	return f
}

// store adds a file to the package.
func (f *fileSystem) store(name, data string) {
	f.Files[name] = data
	for dir := path.Dir(mounted(name)); dir != "/"; dir = path.Dir(dir) {
		f.directories[dir] = true
	}
}

func (f *fileSystem) isOnDisk(name string) bool { return f.OnDisk && !isStored(name) }

func (f *fileSystem) recordError(err error) { f.firstErr = cmp.Or(f.firstErr, err) }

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
	name = cmp.Or(f.aliases[name], name)
	if f.Within != "" && !isStored(name) && !contains(f.Within, name) {
		return false, errOutside
	}
	if f.isOnDisk(name) {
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
	name = cmp.Or(f.aliases[name], name)
	if isDir, err := f.stat(name); err != nil {
		return nil, err
	} else if isDir { // an unrestricted build tries each resource as a file first
		return nil, fmt.Errorf("%s is a directory", name)
	}
	isKustomization := slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(name))
	data := []byte(f.Files[packagePath(name)])
	if f.isOnDisk(name) {
		var err error
		if data, err = f.readDisk(name, isKustomization); err != nil {
			f.recordError(err)
		}
		f.hashes[name] = sha256.Sum256(data)
	}
	if f.firstErr == nil {
		f.firstErr = f.limits.check(name, data)
	}
	if isKustomization && f.firstErr == nil {
		var err error
		data, err = f.rewrite(name, data)
		f.recordError(err)
	}
	f.hasChartGenerator = f.hasChartGenerator || bytes.Contains(data, []byte(dependency.ChartGenerator))
	f.used[name] = true
	f.include(filepath.Dir(name))
	return data, f.firstErr
}

// readDisk rejects a link to a file outside the kustomizations, as kubectl does.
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

// include moves the root up until it contains a directory.
func (f *fileSystem) include(dir string) {
	for !isStored(dir) && !contains(f.root, dir) && f.root != filepath.Dir(f.root) {
		f.root = filepath.Dir(f.root)
	}
}

func contains(dir, name string) bool {
	relative, err := filepath.Rel(dir, name)
	return err == nil && filepath.IsLocal(relative)
}
