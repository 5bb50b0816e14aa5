package kustomize

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"path/filepath"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
)

// ErrIncomplete is the error of a build that needs a download which the package does not have.
var ErrIncomplete = errors.New("the package is not complete: publish it with wheel deploy or wheel pkg publish, which download its dependencies")

// errPending aborts a build that needs a download. It never reaches users, because the build is retried.
var errPending = errors.New("it is not downloaded yet")

func mounted(name string) string { return path.Join(mountPoint, name) }

// isStored reports whether a path is among the package's downloads. They are in memory even when the rest is on disk.
func isStored(name string) bool { return contains(mounted(content.DependenciesDir), name) }

// checkConfined keeps a remote base from reading anything but its own repository.
func checkConfined(dir, target string) error {
	if !isStored(dir) {
		return nil
	}
	parts := strings.SplitN(packagePath(dir), "/", 4) // see dependency.Base.Root
	if !contains(mounted(path.Join(parts[:min(len(parts), 3)]...)), target) {
		return errOutside
	}
	return nil
}

// localize returns the reference under which kustomize finds the download of a remote resource, or "" if that is pending.
func (f *fileSystem) localize(dir, reference string) (string, error) {
	base, isBase := dependency.ParseBase(reference)
	if f.Completes {
		download, found := f.downloads.Get(dependency.Request{Kind: dependency.Resource, URL: reference})
		if !found {
			return "", nil
		}
		if download.Files == nil {
			f.store(dependency.FilePath(reference), download.Data)
		}
		for name, data := range download.Files {
			f.store(name, data)
		}
	}
	if data, isFile := f.Files[dependency.FilePath(reference)]; isFile {
		return reference, f.limits.check(reference, []byte(data)) // RoundTrip serves it
	}
	target := mounted(path.Join(base.Root(), base.Dir))
	switch isDir, err := f.stat(target); {
	case !isBase || err != nil:
		return "", ErrIncomplete
	case !isDir:
		return "", errors.New("it is a file in a git repository: refer to a directory, or to the file's own URL")
	}
	return filepath.Rel(dir, target)
}

// remoteFile returns the download of a URL.
func (f *fileSystem) remoteFile(url string) ([]byte, error) {
	name := dependency.FilePath(url)
	if _, found := f.Files[name]; !found {
		if !f.Completes {
			f.recordError(fmt.Errorf("%s: %w", dependency.Request{Kind: dependency.File, URL: url}, ErrIncomplete))
			return nil, f.firstErr
		}
		download, found := f.downloads.Get(dependency.Request{Kind: dependency.File, URL: url})
		if !found {
			return nil, errPending
		}
		f.store(name, download.Data)
	}
	f.used[mounted(name)] = true
	data := []byte(f.Files[name])
	if content.IsManifestName(name) {
		f.recordError(f.limits.check(url, data))
	}
	return data, f.firstErr
}

// RoundTrip serves the remote files that kustomize asks for: resources, patches, schemas and the data of generators.
func (f *fileSystem) RoundTrip(request *http.Request) (*http.Response, error) {
	data, err := f.remoteFile(request.URL.String())
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(data)), Request: request}, nil
}

// usedDownloads returns the downloads that the build has read, by their paths in the package.
func (f *fileSystem) usedDownloads() content.Files {
	used := content.Files{}
	for name := range f.used {
		if isStored(name) {
			used[packagePath(name)] = f.Files[packagePath(name)]
		}
	}
	return used
}
