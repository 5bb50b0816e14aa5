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

// Builtin is a Runtime with native implementations of functions from kpt's catalog.
type Builtin struct {
	// Workers run the functions. If nil, starlark is unavailable, and the other functions run in this process without
	// time or memory limits.
	Workers *Workers
}

// builtin maps names to functions. A name has a minor version if that version of the catalog's function behaves
// differently.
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

// nodes returns the objects as plain nodes, for kustomize's filters.
func (l *ResourceList) nodes() []*yaml.RNode {
	nodes := make([]*yaml.RNode, len(l.Items))
	for i, item := range l.Items {
		nodes[i] = item.RNode
	}
	return nodes
}

// Results are informational and are stored in API objects, so they are truncated.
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
