package patch

import (
	"encoding/json"
	"reflect"
	"regexp"
	"testing"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/cuecontext"
	"github.com/kubevela/workflow/pkg/cue/model/sets"

	"wheelwright.dev/wheelwright/shared/exact"
)

// pairs lists objects and patches that cover every strategy, including misapplied ones.
var pairs = [][2]string{
	{`a: 1, b: c: "x"`, `b: d: "y"`},
	{`a: 1`, `a: 2`},
	{`list: [{name: "x", v: 1}, {name: "y"}]`, "// +patchKey=name\nlist: [{name: \"y\", w: 2}, {name: \"z\"}]"},
	{`list: [{ref: name: "x"}, {other: name: "y"}]`, "// +patchKey=ref.name,other.name\nlist: [{other: name: \"y\", v: 1}, {ref: name: \"z\"}]"},
	{`list: [{name: "x", v: 1}]`, "// +patchKey=name\n// +patchStrategy=retainKeys\nlist: [{name: \"x\", w: 2}]"},
	{`list: [{name: "x"}], m: list: [{id: 1}]`, "// +patchKey=id\nm: {list: [{id: 1, v: 2}], more: [{id: 3}]}"},
	{`list: [{name: "x"}]`, "// +patchKey=name\nlist: [{name: \"y\"}, {name: \"y\", v: 1}]"},
	{`list: [{name: "x"}]`, "// +patchKey=name\nlist: [{name: string | *\"x\", v: 1}]"},
	{`list: [{name: "x"}]`, "// +patchKey=name\nlist: [{v: 1}]"},
	{`list: [{name: "x"}]`, "// +patchKey=name\nlist: []"},
	{`list: [{name: string}]`, "// +patchKey=name\nlist: [{name: \"x\"}]"},
	{`list: [{name: *"x" | string, v: 1}]`, "// +patchKey=name\nlist: [{name: *\"y\" | string}, {name: \"x\", w: 1}]"},
	{`list: [{name: "x"}]`, "// +patchKey=name\nlist: [{name: \"x\" | \"y\"}]"},
	{`spec: {a: 1, b: 2}`, "// +patchStrategy=retainKeys\nspec: {c: 3}"},
	{`spec: {a: 1}`, "spec: {\n// +patchStrategy=retainKeys\na: 2}"},
	{`a: 1`, "// +patchStrategy=retainKeys\na: 2"},
	{`args: ["a", "b"]`, "// +patchStrategy=replace\nargs: [\"c\"]"},
	{`args: ["a", "b"]`, `args: ["a"]`},
	{`args: ["a"]`, `args: ["a", "b"]`},
	{`args: ["a"]`, `args: ["b"]`},
	{`a: *1 | int, b: a`, `a: 2`},
	{`#D: {a: int}, d: close({a: 1, list: [{name: "x"}]})`, "d: close({\n// +patchKey=name\nlist: [{name: \"x\", v: 1}]})"},
	{`c: [{name: "a", env: [{name: "E", value: "1"}]}]`, "// +patchKey=name\nc: [{name: \"a\", env: [{name: \"E\", value: \"2\"}]}]"},
	{`c: [{name: "a", env: [{name: "E", value: "1"}]}]`, "// +patchKey=name\nc: [{name: \"a\",\n// +patchStrategy=retainKeys\nenv: [{name: \"E\", value: \"2\"}]}]"},
	{`c: [{name: "a"}, {name: "b"}]`, `c: [...{image: "i"}]`},
	{`"quoted-key": [{name: "x"}]`, "// +patchKey=name\n\"quoted-key\": [{name: \"x\", v: 1}]"},
	{`import "strings"
a: strings.ToUpper("x")`, `b: 1`},
	{`s: {[string]: string, a: "x"}`, `s: b: "y"`},
	{`s: {[string]: string, a: "x"}`, `s: b: 1`},
	{`s: {v?: string, n: 1}, t: {v?: int}`, `s: v: "x"`},
	{`s: {v?: string, n: 1}`, `s: v: 2`},
	{`p: *"TCP" | "UDP", q: *1 | int`, `p: "UDP"`},
	{`p: *"TCP" | "UDP"`, `p: "X"`},
	{`#P: {a: int, b?: string}, p: #P & {a: 1}`, `p: b: "x"`},
	{`#P: {a: int, b?: string}, p: #P & {a: 1}`, `p: c: "x"`},
	{`n: 1.0, m: 1e3, z: -1, big: 12345678901234567890`, `n: 1.0`},
	{`n: 1`, `n: 1.0`},
	{`"if": {for: 1}, "a b": 2`, `"if": {for: 1, let: 2}`},
	{`c: [{name: "a"}]`, `c: [...{image: string | *"i"}]`},
	{`c: [{name: "a"}]`, "// +patchKey=name\nc: [{name: \"b\"}, ...{image: \"i\"}]"},
	{`c: [{name: "a"}]`, "// +patchKey=name\nc: [{name: \"b\"}]"},
	{`list: 1`, "// +patchKey=name\nlist: [{name: \"x\"}]"},
	{`_hidden: 1, a: _hidden`, `b: 2`},
	{`a?: int, b!: string`, `b: "x"`},
}

// FuzzAgreesWithTheEngine compares two consecutive patches with KubeVela's engine, the reference implementation. The
// engine merges an element by position unless it has exactly one literal key; TestKeys covers those cases.
func FuzzAgreesWithTheEngine(f *testing.F) {
	for _, pair := range pairs {
		f.Add(pair[0], pair[1], "")
		for _, next := range pairs {
			f.Add(pair[0], pair[1], next[1])
		}
	}
	f.Fuzz(func(t *testing.T, baseText, firstText, secondText string) {
		base := cuecontext.New().CompileString(baseText)
		patches := []cue.Value{cuecontext.New().CompileString(firstText), cuecontext.New().CompileString(secondText)}
		for _, value := range append(patches, base) {
			if value.Validate() != nil {
				return
			}
		}
		got, err := objectMerge(NewObject(base, false), patches)
		evaluated, evaluatedErr := objectMerge(NewObject(base, true), patches)
		if (err == nil) != (evaluatedErr == nil) || err == nil && !sameJSON(t, got, evaluated) {
			t.Errorf("got %s, %v, and evaluated %s, %v", got, err, evaluated, evaluatedErr)
		}
		want, refused, comparable := engineMerge(base, patches, firstText, secondText)
		if !comparable {
			return
		}
		if refused != (err != nil) || !refused && !sameJSON(t, got, want) {
			t.Errorf("got %s, %v, want %s", got, err, want)
		}
	})
}

// objectMerge returns the merged object as JSON, using the fast path if possible.
func objectMerge(object Object, patches []cue.Value) (string, error) {
	for _, patch := range patches {
		if err := object.MergeStrategic(patch); err != nil {
			return "", err
		}
	}
	if plain, ok := object.Plain(); ok {
		encoded, err := json.Marshal(plain)
		return string(encoded), err
	}
	encoded, err := object.Value().MarshalJSON()
	return string(encoded), err
}

// engineMerge returns the JSON that KubeVela's engine produces, or refused if it fails or panics. The result is
// comparable only if every element has its merge key.
func engineMerge(base cue.Value, patches []cue.Value, texts ...string) (merged string, refused, comparable bool) {
	defer func() {
		if recover() != nil {
			merged, refused, comparable = "", true, true
		}
	}()
	for i, patch := range patches {
		if !isByKey(base, patch, texts[i]) {
			return "", false, false
		}
		var err error
		if base, err = sets.StrategyUnify(base, patch); err != nil {
			return "", true, true
		}
	}
	encoded, err := base.MarshalJSON()
	return string(encoded), err != nil, true
}

var patchKeys = regexp.MustCompile(`\+patchKey=(\S+)`)

// isByKey reports whether either all list elements of base and patch have literal merge keys, or no element of patch
// has a key.
func isByKey(base, patch cue.Value, text string) bool {
	for _, key := range patchKeys.FindAllStringSubmatch(text, -1) {
		path := cue.ParsePath(key[1])
		if path.Err() != nil {
			return false
		}
		patchWith, patchWithout := countKeys(patch, path)
		_, baseWithout := countKeys(base, path)
		if patchWith > 0 && patchWithout+baseWithout > 0 {
			return false
		}
	}
	return true
}

// countKeys counts the list elements in value that have key, and the elements without a literal at key.
func countKeys(value cue.Value, key cue.Path) (with, without int) {
	value.Walk(func(node cue.Value) bool {
		items, err := node.List()
		for err == nil && items.Next() {
			found := items.Value().LookupPath(key)
			if found.Exists() {
				with++
			}
			if found.Kind()&(cue.StringKind|cue.NumberKind) == 0 {
				without++
			}
		}
		return true
	}, nil)
	return with, without
}

// sameJSON reports whether two JSON documents are equal, comparing numbers exactly.
func sameJSON(t *testing.T, texts ...string) bool {
	t.Helper()
	var values []any
	for _, text := range texts {
		var value any
		if err := exact.Decode([]byte(text), &value); err != nil {
			t.Errorf("%s is not JSON: %v", text, err)
		}
		values = append(values, value)
	}
	return reflect.DeepEqual(values[0], values[1])
}
