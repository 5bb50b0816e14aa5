package helmchart

import (
	"archive/tar"
	"bytes"
	"fmt"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/ignore"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

// Rules returns the ignore rules of the chart in a directory.
func Rules(files content.Files, dir string) (*ignore.Rules, error) {
	rules, err := ignore.Parse(strings.NewReader(files[path.Join(dir, ignore.HelmIgnore)]))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path.Join(dir, ignore.HelmIgnore), err)
	}
	rules.AddDefaults()
	return rules, nil
}

// IsIgnored reports whether the rules exclude a file, or a directory that it is in.
func IsIgnored(rules *ignore.Rules, name string) bool {
	for kind := byte(tar.TypeReg); name != path.Dir(name); name, kind = path.Dir(name), tar.TypeDir {
		if rules.Ignore(name, (&tar.Header{Name: name, Typeflag: kind}).FileInfo()) {
			return true
		}
	}
	return false
}

// FromPackage returns the chart in a directory of a package, without the files that it ignores.
func FromPackage(files content.Files, dir string) (content.Files, error) {
	rules, err := Rules(files, dir)
	if err != nil {
		return nil, err
	}
	found := content.Files{}
	for name, data := range files {
		relative, inside := strings.CutPrefix(name, dir+"/")
		if (inside || dir == "." && !content.IsDependency(name)) && !IsIgnored(rules, relative) {
			found[relative] = data
		}
	}
	if _, ok := files[path.Join(dir, content.ChartFile)]; !ok {
		return nil, fmt.Errorf("the package has no %s", path.Join(dir, content.ChartFile))
	}
	return found, nil
}

// FromDisk returns the chart in a directory on disk, without the files that it ignores.
func FromDisk(dir string) (content.Files, error) {
	loaded, err := loader.LoadDir(dir)
	if err != nil {
		return nil, err
	}
	files := content.Files{}
	for _, file := range loaded.Raw {
		if !slices.Contains(strings.Split(file.Name, "/"), ".git") {
			files[file.Name] = string(file.Data)
		}
	}
	return files, nil
}

// Unpack returns the files in the archive of a chart.
func Unpack(archive string) (content.Files, error) {
	unpacked, err := loader.LoadArchiveFiles(strings.NewReader(archive))
	if err != nil {
		return nil, err
	}
	files := content.Files{}
	for _, file := range unpacked {
		files[file.Name] = string(file.Data)
	}
	return files, nil
}

// Pack returns the archive of a chart. The output is deterministic.
func Pack(files content.Files) ([]byte, error) {
	nested := content.Files{}
	for name, data := range files {
		nested["chart/"+name] = data // Helm drops the first directory
	}
	var archive bytes.Buffer
	if err := nested.WriteTar(&archive); err != nil {
		return nil, err
	}
	return gzipped.Encode(archive.Bytes()), nil
}

// TrimBOM removes the byte order mark of a file, as Helm does when it reads one.
func TrimBOM(data string) string { return strings.TrimPrefix(data, "\ufeff") }

func load(files content.Files) (*chart.Chart, error) {
	var buffered []*loader.BufferedFile
	for _, name := range files.Paths() {
		buffered = append(buffered, &loader.BufferedFile{Name: name, Data: []byte(TrimBOM(files[name]))})
	}
	return loader.LoadFiles(buffered)
}
