package main

import (
	"context"
	"fmt"
	"go/importer"
	"go/token"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"

	"wheelwright.dev/wheelwright/test/internal/released"
)

func (r *report) goAPI(ctx context.Context, old, current string) error {
	before, err := loadModule(ctx, old)
	if err != nil {
		return err
	}
	after, err := loadModule(ctx, current)
	if err != nil {
		return err
	}
	for _, change := range apidiff.ModuleChanges(before, after).Changes {
		if !change.Compatible {
			r.addf("Go API", "%s", change.Message)
		}
	}
	return nil
}

// loadModule reads the importable packages from the compiler's export data, which the build cache mostly has already. The apidiff command
// would also load the programs, and with them all of Kubernetes.
func loadModule(ctx context.Context, dir string) (*apidiff.Module, error) {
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
	loader := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(files[path]) })
	for _, path := range public {
		loaded, err := loader.Import(path)
		if err != nil {
			return nil, fmt.Errorf("loading package %s in %s: %w", path, dir, err)
		}
		module.Packages = append(module.Packages, loaded)
	}
	return module, nil
}
