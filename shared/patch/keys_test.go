package patch

import (
	"strings"
	"testing"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/cuecontext"
	"cuelang.org/go/cue/errors"
)

// Elements must match by merge key however the key is written. KubeVela's engine merges by position if it misses a key.
func TestKeys(t *testing.T) {
	for name, tc := range map[string]struct {
		base    string
		patches []string
		// want is the JSON result or an error fragment.
		want string
	}{
		"default key without a match": {`v: [{name: "a", x: 1}]`, []string{"// +patchKey=name\nv: [{name: *\"b\" | string, y: 1}]"},
			`{"v":[{"name":"a","x":1},{"name":"b","y":1}]}`},
		"default key with a match": {`v: [{name: "a"}, {name: "b", x: 1}]`, []string{"// +patchKey=name\nv: [{name: *\"b\" | =~\"^b\", y: 1}]"},
			`{"v":[{"name":"a"},{"name":"b","x":1,"y":1}]}`},
		"a default of the object": {`v: [{name: *"a" | string}, {name: *"b" | string, x: 1}]`, []string{"// +patchKey=name\nv: [{name: \"b\", y: 1}, {name: \"c\"}]"},
			`{"v":[{"name":"a"},{"name":"b","x":1,"y":1},{"name":"c"}]}`},
		"a default of an earlier patch": {`v: [{name: "a"}]`, []string{"// +patchKey=name\nv: [{name: *\"b\" | string}]", "// +patchKey=name\nv: [{name: \"b\", y: 1}, {name: *\"a\" | string, z: 1}]"},
			`{"v":[{"name":"a","z":1},{"name":"b","y":1}]}`},
		"numbers": {`p: [{port: 80}, {port: *443 | int}]`, []string{"// +patchKey=port\np: [{port: *443 | uint16 & >0, name: \"tls\"}, {port: *-1 | int}]"},
			`{"p":[{"port":80},{"port":443,"name":"tls"},{"port":-1}]}`},
		"string and number keys differ": {`p: [{port: 80}]`, []string{"// +patchKey=port\np: [{port: \"80\"}]"}, `{"p":[{"port":80},{"port":"80"}]}`},
		"lists within lists": {`c: [{name: "a", m: [{name: "x"}]}, {name: "b", m: [{name: "x"}]}]`,
			[]string{"// +patchKey=name\nc: [{name: *\"b\" | string, m: [{name: *\"y\" | string}, {name: \"x\", v: 1}]}]"},
			`{"c":[{"name":"a","m":[{"name":"x"}]},{"name":"b","m":[{"name":"x","v":1},{"name":"y"}]}]}`},
		"elements without the key": {`t: [{operator: "Exists"}, {key: "a"}]`, []string{"// +patchKey=key\nt: [{key: \"b\"}, {key: \"a\", v: 1}]"},
			`{"t":[{"operator":"Exists"},{"key":"a","v":1},{"key":"b"}]}`},
		"alternative keys": {`e: [{secret: name: "a"}, {config: name: "a"}]`,
			[]string{"// +patchKey=config.name,secret.name\ne: [{config: name: \"b\"}, {secret: name: \"a\", v: 1}, {config: name: \"a\", v: 2}]"},
			`{"e":[{"secret":{"name":"a"},"v":1},{"config":{"name":"a"},"v":2},{"config":{"name":"b"}}]}`},
		"compound key": {`p: [{port: 53, protocol: "TCP"}, {port: 53, protocol: *"UDP" | string}]`,
			[]string{"// +patchKey=port,protocol\np: [{port: 53, protocol: \"UDP\", name: \"dns\"}, {port: 80, protocol: \"TCP\"}]"},
			`{"p":[{"port":53,"protocol":"TCP"},{"port":53,"protocol":"UDP","name":"dns"},{"port":80,"protocol":"TCP"}]}`},
		"retained keys": {`v: [{name: "a"}, {name: "b", x: 1}]`, []string{"// +patchKey=name\n// +patchStrategy=retainKeys\nv: [{name: *\"b\" | string, y: 1}]"},
			`{"v":[{"name":"a"},{"name":"b","y":1}]}`},
		"alternatives without a default": {`s: v: [{name: "a"}]`, []string{"s: {\n// +patchKey=name\nv: [{name: \"a\"}, {name: \"a\" | \"b\"}]}"},
			"s.v.1.name: its value is ambiguous"},
		"no value": {`v: [{name: "a"}]`, []string{"// +patchKey=name\nv: [{name: string}]"}, "v.0.name: its value is ambiguous"},
	} {
		for form, evaluated := range map[string]bool{"fast path": false, "evaluated": true} {
			t.Run(name+", "+form, func(t *testing.T) {
				var patches []cue.Value
				for _, patch := range tc.patches {
					patches = append(patches, cuecontext.New().CompileString(patch))
				}
				got, err := objectMerge(NewObject(cuecontext.New().CompileString(tc.base), evaluated), patches)
				if err != nil {
					path := strings.Join(errors.Errors(err)[0].Path(), ".")
					if !strings.Contains(path+": "+err.Error(), tc.want) {
						t.Errorf("got %s: %v, want %s", path, err, tc.want)
					}
					return
				}
				if !strings.HasPrefix(tc.want, "{") || !sameJSON(t, got, tc.want) {
					t.Errorf("got %s, want %s", got, tc.want)
				}
			})
		}
	}
}
