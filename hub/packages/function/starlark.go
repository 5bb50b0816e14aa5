package function

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	starlarkjson "go.starlark.net/lib/json"
	"go.starlark.net/lib/math"
	starlarktime "go.starlark.net/lib/time"
	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"
	"go.starlark.net/syntax"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxSteps stops runaway scripts after about a second of work.
const maxSteps = 20_000_000

// runStarlark runs a script that changes ctx.resource_list. It must run in a worker, which bounds its memory.
func runStarlark(_ context.Context, list *ResourceList) error {
	// The script can read every other field of its configuration, so none is unknown.
	config, err := decodeConfig[map[string]yaml.Node](list, configMap, "StarlarkRun")
	if err != nil {
		return err
	}
	source := config["source"]
	if source.Alias != nil {
		source = *source.Alias
	}
	if source.Value == "" {
		return list.configError(errors.New("source must not be empty: it is the script to run"))
	}
	origins := origins{}
	resourceList, err := scriptInput(list, origins)
	if err != nil {
		return err
	}
	thread := &starlark.Thread{Name: "starlark", Load: loadModule, Print: func(_ *starlark.Thread, text string) { list.report(v1alpha1.ResultItem{Message: text}) }}
	thread.SetMaxExecutionSteps(maxSteps)
	starlarktime.SetNow(thread, func() (time.Time, error) {
		return time.Time{}, errors.New("time.now is not available: a package must render the same every time")
	})
	members := starlark.StringDict{"resource_list": resourceList, "environment": starlark.NewDict(0)}
	if strings.Contains(source.Value, "open_api") { // it takes a second to load
		if members["open_api"], err = openAPI(thread); err != nil {
			return err
		}
	}
	predeclared := starlark.StringDict{
		"ctx":  starlarkstruct.FromStringDict(starlarkstruct.Default, members),
		"json": starlarkjson.Module, "math": math.Module, "struct": starlark.NewBuiltin("struct", starlarkstruct.Make),
	}
	// kpt's scripts have loops and conditions outside of functions.
	options := &syntax.FileOptions{TopLevelControl: true, GlobalReassign: true, While: true, Set: true, Recursion: true}
	if _, err := starlark.ExecFileOptions(options, thread, "source", source.Value, predeclared); err != nil {
		if evalErr := (*starlark.EvalError)(nil); errors.As(err, &evalErr) {
			return errors.New(strings.TrimSpace(evalErr.Backtrace()))
		}
		return err
	}
	if err := readScriptOutput(list, resourceList, origins); err != nil {
		return fmt.Errorf("reading the script's output from ctx.resource_list: %w", err)
	}
	return nil
}

func openAPI(thread *starlark.Thread) (starlark.Value, error) {
	text, err := json.Marshal(openapi.Schema())
	if err != nil {
		return nil, err
	}
	return starlark.Call(thread, starlarkjson.Module.Members["decode"], starlark.Tuple{starlark.String(text)}, nil)
}

// scriptInput returns the ResourceList as a script sees it.
func scriptInput(list *ResourceList, origins origins) (*starlark.Dict, error) {
	items := make([]starlark.Value, len(list.Items))
	for i, item := range list.Items {
		var err error
		if items[i], err = origins.value(item.YNode()); err != nil {
			return nil, fmt.Errorf("%s: %w", item.Place(), err)
		}
		annotations := ensureDict(ensureDict(items[i].(*starlark.Dict), "metadata"), "annotations")
		for _, annotation := range locationAnnotations(item, i) {
			set(annotations, annotation[0], starlark.String(annotation[1]))
		}
	}
	config, err := origins.value(list.Config.YNode())
	if err != nil {
		return nil, list.configError(err)
	}
	input := starlark.NewDict(4)
	set(input, "apiVersion", starlark.String("config.kubernetes.io/v1"))
	set(input, "kind", starlark.String("ResourceList"))
	set(input, "items", starlark.NewList(items))
	set(input, "functionConfig", config)
	return input, nil
}

// readScriptOutput replaces the list's objects with the script's output, and adds its results.
func readScriptOutput(list *ResourceList, output *starlark.Dict, origins origins) error {
	items, ok := get(output, "items").(starlark.Indexable)
	if !ok {
		return errors.New("items must be a list")
	}
	resources := make([]*content.Resource, items.Len())
	for i := range resources {
		item, ok := items.Index(i).(*starlark.Dict)
		if !ok || field(item, "apiVersion") == "" || field(item, "kind") == "" {
			return fmt.Errorf("item %d is not a Kubernetes object", i)
		}
		var err error
		if resources[i], err = resourceOf(item, list.Items, origins); err != nil {
			return fmt.Errorf("%s %s: %w", field(item, "kind"), field(get(item, "metadata"), "name"), err)
		}
	}
	list.Items = resources
	if results := get(output, "results"); results != nil && results != starlark.None {
		node, err := newBuilder(origins).node(results, nil, 0)
		if err != nil {
			return err
		}
		decoded, err := decodeResults(yaml.NewRNode(node))
		list.Results = append(list.Results, decoded...)
		return err
	}
	return nil
}

// resourceOf converts an output item to an object, preserving the formatting of the input that it came from.
func resourceOf(item *starlark.Dict, sent []*content.Resource, origins origins) (*content.Resource, error) {
	// Copies, because the script's values are frozen by now, and several items can share them.
	item, metadata, annotations := cloneDict(item), cloneDict(get(item, "metadata")), cloneDict(get(get(item, "metadata"), "annotations"))
	location := map[string]string{}
	for _, annotation := range locationAnnotations(&content.Resource{}, 0) {
		if value, found, _ := annotations.Delete(starlark.String(annotation[0])); found {
			text, ok := starlark.AsString(value)
			if !ok { // an index as a number
				text = value.String()
			}
			location[annotation[0]] = text
		}
	}
	resource, before, err := readLocation(location, sent)
	if err != nil {
		return nil, err
	}
	original := before.YNode()
	setOrRestore(metadata, "annotations", annotations, entry(original, "metadata"))
	setOrRestore(item, "metadata", metadata, original)
	if original != nil && equalsNode(item, original) {
		resource.RNode = before.Copy() // the script may have listed it twice
		return resource, nil
	}
	node, err := newBuilder(origins).node(item, original, 0)
	if err != nil {
		return nil, err
	}
	document := yaml.Node{Kind: yaml.DocumentNode}
	if original != nil && before.Document().Kind == yaml.DocumentNode {
		document = *before.Document() // with its comments
	}
	document.Content = []*yaml.Node{node}
	resource.RNode = yaml.NewRNode(&document)
	return resource, nil
}

// setOrRestore sets a key to a dict. A dict that is empty because it only held location annotations reverts to its
// original form: {}, null or absent.
func setOrRestore(parent *starlark.Dict, key string, value *starlark.Dict, mapping *yaml.Node) {
	switch original := entry(mapping, key); {
	case value.Len() > 0 || original != nil && equalsNode(value, original):
		set(parent, key, value)
	case original != nil && equalsNode(starlark.None, original):
		set(parent, key, starlark.None)
	default:
		_, _, _ = parent.Delete(starlark.String(key)) // as in set
	}
}

// get returns the value of a key of a dict, or nil.
func get(dict starlark.Value, key string) starlark.Value {
	if mapping, ok := dict.(starlark.Mapping); ok {
		if value, found, err := mapping.Get(starlark.String(key)); err == nil && found {
			return value
		}
	}
	return nil
}

func set(dict *starlark.Dict, key string, value starlark.Value) {
	_ = dict.SetKey(starlark.String(key), value) // fails only for frozen dicts
}

func ensureDict(parent *starlark.Dict, key string) *starlark.Dict {
	dict, ok := get(parent, key).(*starlark.Dict)
	if !ok {
		dict = starlark.NewDict(0)
		set(parent, key, dict)
	}
	return dict
}

// cloneDict returns a shallow copy, which is empty if the value is not a dict.
func cloneDict(value starlark.Value) *starlark.Dict {
	if dict, ok := value.(*starlark.Dict); ok {
		return dict.Union(starlark.NewDict(0))
	}
	return starlark.NewDict(0)
}
