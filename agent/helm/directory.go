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

// fromDirectory reads a chart, as a folder or packed, from one of the directories that the operator allows. No path and no
// symbolic link leads out of them. A .helmignore is not read.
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
		found, err := s.within(directory, local)
		if !os.IsNotExist(err) {
			return found, err
		}
	}
	return reader.Chart{}, refused("it is not in a directory that the agent allows for charts: "+
		"use a repository or an oci:// reference, or deliver the chart in a package (%d directories are allowed)", len(s.options.ChartDirectories))
}

func (s *source) within(directory, local string) (found reader.Chart, err error) {
	root, err := os.OpenRoot(directory)
	if err != nil {
		return found, err
	}
	defer root.Close()
	info, err := root.Stat(local)
	if err != nil {
		return found, err
	}
	if info.IsDir() {
		found.Files, err = s.files(root, local)
		return found, err
	}
	file, err := root.Open(local)
	if err != nil {
		return found, err
	}
	defer file.Close()
	found.Archive, err = outbound.ReadAll(file, s.options.MaxChartSize)
	return found, err
}

func (s *source) files(root *os.Root, folder string) ([]*loader.BufferedFile, error) {
	var files []*loader.BufferedFile
	left := s.options.MaxChartSize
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
		content, err := outbound.ReadAll(file, left)
		if errors.Is(err, outbound.ErrTooLarge) {
			return fmt.Errorf("%w: its files have more than %d bytes", outbound.ErrTooLarge, s.options.MaxChartSize)
		}
		if err != nil {
			return err
		}
		left -= int64(len(content))
		files = append(files, &loader.BufferedFile{Name: strings.TrimPrefix(path, folder+"/"), Data: content})
		return nil
	})
	return files, err
}
