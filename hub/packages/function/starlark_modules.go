package function

import (
	"fmt"
	"maps"
	"strings"

	"github.com/qri-io/starlib/encoding/base64"
	"github.com/qri-io/starlib/encoding/csv"
	"github.com/qri-io/starlib/hash"
	"github.com/qri-io/starlib/re"
	"github.com/qri-io/starlib/zipfile"
	starlarkjson "go.starlark.net/lib/json"
	"go.starlark.net/lib/math"
	starlarktime "go.starlark.net/lib/time"
	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"
	"sigs.k8s.io/yaml"
)

// loadModule provides the modules of the catalog's starlark function. Like the catalog, it takes most of them from
// starlib.
func loadModule(_ *starlark.Thread, name string) (starlark.StringDict, error) {
	switch name {
	case "krmfn.star":
		return starlark.StringDict{"krmfn": module("krmfn", map[string]builtinFunction{
			"match_gvk": matchGVK, "match_name": matchMetadata("name"), "match_namespace": matchMetadata("namespace"),
		})}, nil
	case "encoding/yaml.star": // starlib's returns keys in random order
		return starlark.StringDict{"yaml": module("yaml", map[string]builtinFunction{"loads": loadYAML, "dumps": dumpYAML})}, nil
	case "encoding/json.star":
		json := module("json", map[string]builtinFunction{"loads": loadYAML, "dumps": dumpJSON})
		maps.Copy(json.Members, starlarkjson.Module.Members)
		return starlark.StringDict{"json": json}, nil
	case "math.star":
		return starlark.StringDict{"math": math.Module}, nil
	case "time.star":
		return starlark.StringDict{"time": starlarktime.Module}, nil
	case base64.ModuleName:
		return base64.LoadModule()
	case csv.ModuleName:
		return csv.LoadModule()
	case hash.ModuleName:
		return hash.LoadModule()
	case re.ModuleName:
		return re.LoadModule()
	case zipfile.ModuleName:
		return zipfile.LoadModule()
	case "bsoup.star", "geo.star", "html.star", "http.star", "xlsx.star":
		name = strings.TrimSuffix(name, ".star")
		return starlark.StringDict{name: missingModule{module(name, nil)}}, nil
	}
	return nil, fmt.Errorf("there is no module %s", name)
}

// missingModule is a module of the catalog that is not built in. A script can load it, and fails if it uses it.
type missingModule struct{ *starlarkstruct.Module }

func (m missingModule) Attr(string) (starlark.Value, error) {
	return nil, fmt.Errorf("module %s is not built in", m.Name)
}

type builtinFunction func(*starlark.Thread, *starlark.Builtin, starlark.Tuple, []starlark.Tuple) (starlark.Value, error)

func module(name string, functions map[string]builtinFunction) *starlarkstruct.Module {
	members := starlark.StringDict{}
	for function, run := range functions {
		members[function] = starlark.NewBuiltin(function, run)
	}
	return &starlarkstruct.Module{Name: name, Members: members}
}

// field returns a field of a mapping as a string, or "".
func field(object starlark.Value, name string) string {
	text, _ := starlark.AsString(get(object, name))
	return text
}

func matchGVK(_ *starlark.Thread, function *starlark.Builtin, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
	var object starlark.Value
	var apiVersion, kind string
	if err := starlark.UnpackArgs(function.Name(), args, kwargs, "resource", &object, "api_version", &apiVersion, "kind", &kind); err != nil {
		return nil, err
	}
	return starlark.Bool(field(object, "apiVersion") == apiVersion && field(object, "kind") == kind), nil
}

func matchMetadata(key string) builtinFunction {
	return func(_ *starlark.Thread, function *starlark.Builtin, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
		var object starlark.Value
		var wanted string
		if err := starlark.UnpackArgs(function.Name(), args, kwargs, "resource", &object, key, &wanted); err != nil {
			return nil, err
		}
		metadata := get(object, "metadata")
		return starlark.Bool(metadata != nil && field(metadata, key) == wanted), nil
	}
}

func loadYAML(thread *starlark.Thread, function *starlark.Builtin, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
	var text string
	if err := starlark.UnpackArgs(function.Name(), args, kwargs, "source", &text); err != nil {
		return nil, err
	}
	asJSON, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return nil, err
	}
	return starlark.Call(thread, starlarkjson.Module.Members["decode"], starlark.Tuple{starlark.String(asJSON)}, nil)
}

func dumpJSON(thread *starlark.Thread, _ *starlark.Builtin, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
	return starlark.Call(thread, starlarkjson.Module.Members["encode"], args, kwargs)
}

func dumpYAML(thread *starlark.Thread, function *starlark.Builtin, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
	encoded, err := dumpJSON(thread, function, args, kwargs)
	if err != nil {
		return nil, err
	}
	text, _ := starlark.AsString(encoded)
	asYAML, err := yaml.JSONToYAML([]byte(text))
	return starlark.String(asYAML), err
}
