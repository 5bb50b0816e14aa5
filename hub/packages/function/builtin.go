package function

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Builtin has functions of kpt's catalog.
type Builtin struct {
	// Workers run the functions. Without them, there is no starlark, and the others run in this process, where they can take any time and any memory.
	Workers *Workers
}

// builtin has the functions by name, and by name and minor version where an old version of the catalog's function does something else.
var builtin = map[string]RunnerFunc{
	"apply-replacements": applyReplacements,
	"apply-setters":      applySetters,
	"ensure-context":     EnsureContext,
	"search-replace":     searchReplace,
	"set-annotations":    setAnnotations,
	"set-image":          setImage,
	"set-labels":         setLabels,
	"set-labels:v0.1":    setCommonLabels,
	"set-namespace":      setNamespace,
	"set-namespace:v0.1": setKustomizeNamespace,
	"set-namespace:v0.2": setKustomizeNamespace,
	"starlark":           runStarlark,
}

// catalogs are the addresses of kpt's catalog. Images in other registries are other functions, whatever their names.
var catalogs = []string{"", "gcr.io/kpt-fn/", "ghcr.io/kptdev/krm-functions-catalog/"}

// GetRunner implements Runtime.
func (b Builtin) GetRunner(_ context.Context, function kptfile.Function) (Runner, error) {
	name := builtinName(function)
	if name == "" || name == "starlark" && b.Workers == nil {
		return nil, ErrNotFound
	}
	if _, err := imageOf(function); err != nil && !isRange(function.Tag) {
		return nil, err
	}
	return RunnerFunc(func(ctx context.Context, list *ResourceList) error {
		if isRange(function.Tag) {
			list.warn(fmt.Sprintf("tag %q is a range of versions, which is not resolved: the built-in function runs as for tag latest", function.Tag))
		}
		if b.Workers == nil {
			return builtin[name](ctx, list)
		}
		return b.Workers.run(ctx, name, list)
	}), nil
}

// builtinName returns the function's key in builtin, or "".
func builtinName(function kptfile.Function) string {
	repository, tag := splitImage(function.Image)
	for _, catalog := range catalogs {
		name, ok := strings.CutPrefix(repository, catalog)
		if !ok || builtin[name] == nil {
			continue
		}
		major, rest, _ := strings.Cut(strings.TrimPrefix(cmp.Or(function.Tag, tag), "v"), ".")
		minor, _, _ := strings.Cut(rest, ".")
		if versioned := name + ":v" + major + "." + minor; builtin[versioned] != nil && !isRange(function.Tag) {
			return versioned
		}
		return name
	}
	return ""
}

// nodes returns the objects without their places, as kustomize's filters take them.
func (l *ResourceList) nodes() []*yaml.RNode {
	nodes := make([]*yaml.RNode, len(l.Items))
	for i, item := range l.Items {
		nodes[i] = item.RNode
	}
	return nodes
}

// Results are only for people, and there is no room for more.
const (
	maxResults = 1000
	maxMessage = 1000 // bytes
)

func (l *ResourceList) report(result v1alpha1.ResultItem) {
	if len(l.Results) < maxResults {
		result.Message = strings.ToValidUTF8(result.Message[:min(len(result.Message), maxMessage)], "")
		l.Results = append(l.Results, result)
	}
}

func (l *ResourceList) warn(message string) {
	l.report(v1alpha1.ResultItem{Message: message, Severity: "warning"})
}
