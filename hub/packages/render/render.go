// Package render runs the function pipelines of a package and its subpackages. Render is the entry point.
package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Render runs the pipelines of all packages in files and returns the result. Subpackages run first unless the root
// Kptfile requests otherwise. The status lists the function results up to the first failure, and each Kptfile's
// warnings under its file name. On error, no file changes.
func Render(ctx context.Context, files content.Files, runtime function.Runtime) (content.Files, *v1alpha1.RenderStatus, error) {
	resources, err := content.Load(files)
	if err != nil {
		return nil, nil, err
	}
	if _, ok := files[content.KptfileName]; !ok {
		return nil, nil, errors.New("there is no Kptfile: a package begins with an init or a clone task")
	}
	r := &renderer{files: files, resources: resources, runtime: runtime, status: &v1alpha1.RenderStatus{}}
	root := r.inFile(content.KptfileName)
	for _, folder := range packageFolders(files, len(root) > 0 && kptfile.RendersTopDown(root[0])) {
		if err := r.runPackage(ctx, folder); err != nil {
			r.status.Error = err.Error()
			return nil, r.status, err
		}
	}
	if !r.mutated {
		return maps.Clone(files), r.status, nil
	}
	rendered, err := files.Write(r.resources)
	if err == nil {
		err = content.Check(rendered)
	}
	if err != nil {
		r.status.Error = err.Error()
		return nil, r.status, err
	}
	return rendered, r.status, nil
}

// packageFolders returns the folders that contain a Kptfile, deepest first, or shallowest first if topDown is set.
func packageFolders(files content.Files, topDown bool) []string {
	var folders []string
	for _, name := range files.Paths() {
		if path.Base(name) == content.KptfileName {
			folders = append(folders, path.Dir(name))
		}
	}
	depth := func(folder string) int {
		if folder == "." {
			return 0
		}
		return strings.Count(folder, "/") + 1
	}
	slices.SortStableFunc(folders, func(a, b string) int {
		if topDown {
			return depth(a) - depth(b)
		}
		return depth(b) - depth(a)
	})
	return folders
}

type renderer struct {
	files     content.Files
	resources []*content.Resource // ordered by file
	runtime   function.Runtime
	status    *v1alpha1.RenderStatus
	mutated   bool
}

// span returns the range of the objects whose files have the prefix, so that a subpackage costs only as much as its own objects.
func (r *renderer) span(prefix string) (from, to int) {
	from, _ = slices.BinarySearchFunc(r.resources, prefix, func(resource *content.Resource, prefix string) int { return cmp.Compare(resource.File, prefix) })
	for to = from; to < len(r.resources) && strings.HasPrefix(r.resources[to].File, prefix); {
		to++
	}
	return from, to
}

func (r *renderer) inFile(name string) []*content.Resource {
	from, to := r.span(name)
	return slices.DeleteFunc(slices.Clone(r.resources[from:to]), func(resource *content.Resource) bool { return resource.File != name })
}

// runPackage runs the pipeline of one package on its objects, including those of its subpackages.
func (r *renderer) runPackage(ctx context.Context, folder string) error {
	pipeline, err := r.pipeline(folder)
	if err != nil {
		return err
	}
	for _, step := range pipeline.Mutators {
		if err := r.runFunction(ctx, folder, step, false); err != nil {
			return err
		}
	}
	for _, step := range pipeline.Validators {
		if err := r.runFunction(ctx, folder, step, true); err != nil {
			return err
		}
	}
	return nil
}

// pipeline decodes the package's Kptfile, including changes made by earlier functions.
func (r *renderer) pipeline(folder string) (*kptfile.Pipeline, error) {
	name := path.Join(folder, content.KptfileName)
	found := r.inFile(name)
	if len(found) == 0 {
		return nil, fmt.Errorf("%s is missing: a function has removed it", name)
	}
	decoded, err := kptfile.Decode(found[0])
	if err != nil {
		return nil, err
	}
	var results []v1alpha1.ResultItem
	for _, warning := range kptfile.Warnings(found[0]) {
		results = append(results, v1alpha1.ResultItem{Message: warning, Severity: "warning", File: &v1alpha1.ResultFile{Path: name}})
	}
	if len(results) > 0 {
		r.report(name, results, nil)
	}
	return &decoded.Pipeline, nil
}

func (r *renderer) runFunction(ctx context.Context, folder string, step kptfile.Function, isValidator bool) error {
	name := cmp.Or(step.Image, step.Exec, content.KptfileName)
	results, err := r.apply(ctx, folder, step, isValidator)
	for _, result := range results {
		if result.File != nil && result.File.Path != "" {
			result.File.Path = path.Join(folder, result.File.Path)
		}
	}
	r.report(name, results, err)
	switch {
	case err == nil:
		return nil
	case folder == ".":
		return fmt.Errorf("%s: %w", name, err)
	default:
		return fmt.Errorf("%s in package %s: %w", name, folder, err)
	}
}

// apply runs a function on the objects that it selects. A validator's changes are discarded.
func (r *renderer) apply(ctx context.Context, folder string, step kptfile.Function, isValidator bool) ([]v1alpha1.ResultItem, error) {
	if step.Exec != "" {
		return nil, errors.New("exec functions are not run: use a function with an image")
	}
	if step.Image == "" {
		return nil, errors.New("a function of the pipeline has no image")
	}
	runner, err := r.runtime.GetRunner(ctx, step)
	if err != nil {
		return nil, err
	}
	config, err := r.config(folder, step)
	if err != nil {
		return nil, err
	}
	prefix := strings.TrimPrefix(folder+"/", "./")
	from, to := r.span(prefix)
	selected, others := split(r.resources[from:to], step)
	if isValidator {
		selected = copies(selected)
	}
	for _, resource := range selected { // a subpackage renders the same alone and inside its parent
		resource.File = strings.TrimPrefix(resource.File, prefix)
	}
	list := &function.ResourceList{Items: selected, Config: config, ConfigFile: path.Join(folder, cmp.Or(step.ConfigPath, content.KptfileName))}
	limit := list.SizeLimit()
	if err := runner.Run(ctx, list); err != nil || isValidator {
		return list.Results, err
	}
	if err := assignFiles(list.Items, folder); err != nil {
		return list.Results, err
	}
	if err := list.CheckSizeWithin(limit); err != nil {
		return list.Results, err
	}
	updated := append(others, list.Items...)
	slices.SortStableFunc(updated, func(a, b *content.Resource) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Index, b.Index))
	})
	r.resources, r.mutated = slices.Replace(r.resources, from, to, updated...), true
	return list.Results, nil
}

// split partitions the objects by whether the function selects them.
func split(resources []*content.Resource, step kptfile.Function) (selected, others []*content.Resource) {
	for _, resource := range resources {
		matches := func(selector kptfile.Selector) bool { return selector.Matches(resource) }
		excludes := func(selector kptfile.Selector) bool { return !reflect.ValueOf(selector).IsZero() && matches(selector) } // as in kpt
		if (len(step.Selectors) == 0 || slices.ContainsFunc(step.Selectors, matches)) && !slices.ContainsFunc(step.Exclude, excludes) {
			selected = append(selected, resource)
		} else {
			others = append(others, resource)
		}
	}
	return selected, others
}

func copies(resources []*content.Resource) []*content.Resource {
	copied := make([]*content.Resource, len(resources))
	for i, resource := range resources {
		copied[i] = &content.Resource{RNode: resource.Copy(), File: resource.File, Index: resource.Index}
	}
	return copied
}

// config returns the function's configuration: the object in configPath, or a ConfigMap built from configMap.
func (r *renderer) config(folder string, step kptfile.Function) (*yaml.RNode, error) {
	if step.ConfigPath != "" {
		file := path.Join(folder, step.ConfigPath)
		if r.files.PackageOf(file) != folder {
			return nil, fmt.Errorf("its configuration must be in the package itself, and %s is not", step.ConfigPath)
		}
		found := r.inFile(file)
		if len(found) == 0 { // .krmignore can hide it from functions
			var err error
			if found, err = content.Parse(file, r.files[file]); err != nil {
				return nil, err
			}
		}
		if len(found) != 1 {
			return nil, fmt.Errorf("its configuration must be one Kubernetes object in the package itself, and %s has %d", file, len(found))
		}
		return found[0].Copy(), nil
	}
	if len(step.ConfigMap) == 0 {
		return nil, nil
	}
	config, err := yaml.Parse("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: function-input\ndata: {}\n")
	if err != nil {
		return nil, err
	}
	for _, key := range slices.Sorted(maps.Keys(step.ConfigMap)) {
		if err := config.PipeE(yaml.Lookup("data"), yaml.SetField(key, yaml.NewStringRNode(step.ConfigMap[key]))); err != nil {
			return nil, err
		}
	}
	return config, nil
}

// assignFiles makes paths relative to the root again, assigns files to new objects, and rejects paths outside the
// package.
func assignFiles(resources []*content.Resource, folder string) error {
	next := map[string]int{}
	for _, resource := range resources {
		if resource.File == "" {
			resource.File = strings.ToLower(resource.GetKind()+"_"+resource.GetName()) + ".yaml"
		}
		resource.File = path.Join(folder, resource.File) // paths are relative to the package, however functions write them
		if folder != "." && !strings.HasPrefix(resource.File, folder+"/") {
			return fmt.Errorf("it puts %s into %s, outside of the package", resource.Identity(), resource.File)
		}
		next[resource.File] = max(next[resource.File], resource.Index+1)
	}
	taken := map[string]bool{}
	for _, resource := range resources {
		if at := fmt.Sprint(resource.File, " ", resource.Index); taken[at] {
			resource.Index = next[resource.File]
			next[resource.File]++
		}
		taken[fmt.Sprint(resource.File, " ", resource.Index)] = true
	}
	return nil
}

// report records the result of a function.
func (r *renderer) report(image string, results []v1alpha1.ResultItem, err error) {
	item := v1alpha1.FunctionResult{Image: image, Results: results}
	if err != nil {
		item.ExitCode, item.Stderr = 1, err.Error()
		var failure *function.Failure
		if errors.As(err, &failure) && failure.ExitCode != 0 {
			item.ExitCode = failure.ExitCode
		}
		r.status.Result.ExitCode = item.ExitCode
	}
	r.status.Result.Items = append(r.status.Result.Items, item)
}
