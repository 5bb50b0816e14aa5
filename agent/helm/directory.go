package helm

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"helm.sh/helm/v3/pkg/chart/loader"

	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/outbound"
)

// fromDirectory reads a chart directory or archive from one of the allowed directories. Neither paths nor symbolic
// links can escape them. It ignores .helmignore.
func (s *source) fromDirectory() (reader.Chart, error) {
	path := s.reference.Chart
	for _, directory := range s.options.ChartDirectories {
		local := path
		if filepath.IsAbs(path) {
			relative, err := filepath.Rel(directory, path)
			if err != nil {
				continue
			}
			local = relative
		}
		if !filepath.IsLocal(local) {
			continue
		}
		found, err := s.readWithin(directory, local)
		if !os.IsNotExist(err) {
			return found, err
		}
	}
	return reader.Chart{}, permanentf("it is not in a directory that the agent allows for charts: "+
		"use a repository or an oci:// reference, or deliver the chart in a package (%d directories are allowed)", len(s.options.ChartDirectories))
}

func (s *source) readWithin(directory, local string) (loaded reader.Chart, err error) {
	root, err := os.OpenRoot(directory)
	if err != nil {
		return loaded, err
	}
	defer root.Close()
	info, err := root.Stat(local)
	if err != nil {
		return loaded, err
	}
	if info.IsDir() {
		loaded.Files, err = s.readFiles(root, local)
		return loaded, err
	}
	file, err := root.Open(local)
	if err != nil {
		return loaded, err
	}
	defer file.Close()
	loaded.Archive, err = outbound.ReadAll(file, s.options.MaxChartSize)
	return loaded, err
}

func (s *source) readFiles(root *os.Root, folder string) ([]*loader.BufferedFile, error) {
	var files []*loader.BufferedFile
	remaining := s.options.MaxChartSize
	folder = filepath.ToSlash(filepath.Clean(folder))
	err := fs.WalkDir(root.FS(), folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if !entry.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file", path)
		}
		file, err := root.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		content, err := outbound.ReadAll(file, remaining)
		if errors.Is(err, outbound.ErrTooLarge) {
			return fmt.Errorf("%w: its files have more than %d bytes", outbound.ErrTooLarge, s.options.MaxChartSize)
		}
		if err != nil {
			return err
		}
		remaining -= int64(len(content))
		files = append(files, &loader.BufferedFile{Name: strings.TrimPrefix(path, folder+"/"), Data: content})
		return nil
	})
	return files, err
}
