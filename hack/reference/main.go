package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/go-cmp/cmp"
)

const folder = "docs/reference"

func main() {
	check := flag.Bool("check", false, "Report pages that are out of date, and write nothing.")
	flag.Parse()
	pages, err := generate()
	if err == nil && *check {
		err = compare(folder, pages)
	} else if err == nil {
		err = write(folder, pages)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "reference:", err)
		os.Exit(1)
	}
}

// generate returns all pages by file name.
func generate() (map[string]*page, error) {
	pages, err := kinds("manifests/crds")
	if err != nil {
		return nil, err
	}
	index := newPage("Reference")
	index.text("The [limits](../limits.md) have their own page. `kubectl explain` shows the same fields as the pages of the kinds.")
	var kindRows, pageRows [][]string
	for _, file := range slices.Sorted(maps.Keys(pages)) {
		kindRows = append(kindRows, pages[file].row(file))
	}
	for _, generator := range []struct {
		file     string
		generate func() (*page, error)
	}{
		{"commands.md", commands}, {"types.md", builtinTypes}, {"charts.md", charts}, {"conditions.md", conditions},
		{"metrics.md", metricsPage},
	} {
		p, err := generator.generate()
		if err != nil {
			return nil, fmt.Errorf("generating %s: %w", generator.file, err)
		}
		pageRows, pages[generator.file] = append(pageRows, p.row(generator.file)), p
	}
	index.table([]string{"page", "content"}, pageRows)
	index.table([]string{"kind", "purpose"}, kindRows)
	pages["README.md"] = index
	return pages, nil
}

func write(folder string, pages map[string]*page) error {
	if err := errors.Join(os.RemoveAll(folder), os.MkdirAll(folder, 0o755)); err != nil {
		return err
	}
	for file, content := range pages {
		if err := os.WriteFile(filepath.Join(folder, file), content.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func compare(folder string, pages map[string]*page) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	var stale []string
	for _, entry := range entries {
		if pages[entry.Name()] == nil {
			stale = append(stale, entry.Name())
		}
	}
	for file, want := range pages {
		if got, err := os.ReadFile(filepath.Join(folder, file)); err != nil || string(got) != want.String() {
			stale = append(stale, file)
			fmt.Fprintf(os.Stderr, "%s (-committed +generated):\n%s", file, cmp.Diff(string(got), want.String()))
		}
	}
	if slices.Sort(stale); len(stale) > 0 {
		return fmt.Errorf("%v in %s are out of date: run 'make generate' and commit the result", stale, folder)
	}
	return nil
}
