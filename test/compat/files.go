package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

// compareFiles decodes each YAML file of the release that matches pattern, and compares it with the current file of the same name.
func compareFiles[T any](r *report, old, current, pattern string, compare func(name string, old, current T)) error {
	names, _ := fs.Glob(os.DirFS(old), pattern) // fails for a malformed pattern only
	if len(names) == 0 {
		return fmt.Errorf("the release in %s has no %s", old, pattern)
	}
	for _, name := range names {
		before, err := readYAML[T](filepath.Join(old, name))
		if err != nil {
			return err
		}
		switch after, err := readYAML[T](filepath.Join(current, name)); {
		case errors.Is(err, fs.ErrNotExist):
			r.addf(name, "removed")
		case err != nil:
			return err
		default:
			compare(name, before, after)
		}
	}
	return nil
}

func readYAML[T any](path string) (value T, err error) {
	content, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(content, &value)
	}
	if err != nil {
		return value, fmt.Errorf("reading %s: %w", path, err)
	}
	return value, nil
}
