package main

import (
	"context"
	"fmt"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"

	"wheelwright.dev/wheelwright/test/internal/released"
)

func (r *report) goAPI(ctx context.Context, old, current string) error {
	before, err := loadModule(ctx, old, nil)
	if err != nil {
		return err
	}
	after, err := loadModule(ctx, current, nil)
	if err != nil {
		return err
	}
	if after, err = loadModule(ctx, current, pairInternalTypes(before, after).oldPaths()); err != nil {
		return err
	}
	public, internal := apidiff.ModuleChanges(before, after), apidiff.ModuleChanges(pairInternalTypes(before, after).modules())
	for _, change := range append(public.Changes, internal.Changes...) {
		if !change.Compatible {
			r.addf("Go API", "%s", change.Message)
		}
	}
	return nil
}

// loadModule reads the importable packages from the compiler's export data, which the build cache mostly has already. The apidiff command
// would also load the programs, and with them all of Kubernetes. The packages in oldPaths get the paths that they had before a move.
func loadModule(ctx context.Context, dir string, oldPaths map[string]string) (*apidiff.Module, error) {
	list := func(args ...string) (string, error) { return released.Go(ctx, dir, "list", args...) }
	all, err := list("-find", "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...")
	if err != nil {
		return nil, err
	}
	public := slices.DeleteFunc(strings.Fields(all), func(path string) bool { return strings.Contains(path+"/", "/internal/") })
	exports, err := list(append([]string{"-export", "-f", "{{.Module.Path}} {{.ImportPath}} {{.Export}}"}, public...)...)
	if err != nil {
		return nil, err
	}
	module, files := &apidiff.Module{}, map[string]string{}
	for line := range strings.SplitSeq(exports, "\n") {
		fields := strings.SplitN(line, " ", 3)
		module.Path, files[fields[1]] = fields[0], fields[2]
	}
	packages := map[string]*types.Package{}
	for path, old := range oldPaths {
		packages[path] = types.NewPackage(old, filepath.Base(old))
	}
	for _, path := range public {
		loaded, err := readExportData(files[path], path, packages)
		if err != nil {
			return nil, fmt.Errorf("loading package %s in %s: %w", path, dir, err)
		}
		module.Packages = append(module.Packages, loaded)
	}
	return module, nil
}

func readExportData(file, path string, packages map[string]*types.Package) (*types.Package, error) {
	archive, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer archive.Close()
	//lint:ignore SA1019 go list -export returns archives in the Go version of go.mod
	data, err := gcexportdata.NewReader(archive)
	if err != nil {
		return nil, err
	}
	return gcexportdata.Read(data, token.NewFileSet(), packages, path)
}
