package render

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

const v1Schema = `
import "strings"

#Probe: {port: int, period: *10 | int}
parameter: {
	image:   string
	port?:   int
	label?:  string
	cpu?:    *"1" | string
	free: {...}
	env?: [...{name: string}]
	probe?: #Probe
	http?: [string]: int
	unused?: string
	enum:   *"A" | "B"
	size:   *1 | number
}
output: {
	apiVersion: "v1", kind: "Thing", image: strings.ToLower(parameter.image), enum: parameter.enum, size: parameter.size
	if parameter.port != _|_ {port: parameter.port}
	if parameter.label != _|_ {label: parameter.label}
	if parameter.cpu != _|_ {cpu: parameter.cpu}
	if parameter.env != _|_ {env: parameter.env}
	if parameter.probe != _|_ {probe: parameter.probe}
	if parameter.http != _|_ {paths: [for path, port in parameter.http {"\(path):\(port)"}]}
}`

func TestV1Parameters(t *testing.T) {
	const head = `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"shop-web"},"image":"x","enum":"A"`
	for name, tc := range map[string]struct {
		properties string
		want       string
		wantErr    []string
	}{
		"minimal":                           {properties: `{"image":"X"}`, want: head + `,"size":1}`},
		"a whole float is an integer":       {properties: `{"image":"X","port":8080.0}`, want: head + `,"size":1,"port":8080}`},
		"integer with an exponent":          {properties: `{"image":"X","port":8e3}`, want: head + `,"size":1,"port":8000}`},
		"an integer keeps every digit":      {properties: `{"image":"X","port":9007199254740993}`, want: head + `,"size":1,"port":9007199254740993}`},
		"a fraction is not an integer":      {properties: `{"image":"X","port":80.5}`, wantErr: []string{`parameter "port"`, "80.5", "want int"}},
		"beyond 10^21 a number is a float":  {properties: `{"image":"X","port":1000000000000000000000}`, wantErr: []string{`parameter "port"`}},
		"number accepts a large float":      {properties: `{"image":"X","size":1e21}`, want: head + `,"size":1e+21}`},
		"keys are sorted":                   {properties: `{"image":"X","http":{"/b":2,"/a":1}}`, want: head + `,"size":1,"paths":["/a:1","/b:2"]}`},
		"unknown parameters pass":           {properties: `{"image":"X","imgae":"y"}`, want: head + `,"size":1}`},
		"unknown fields in a list":          {properties: `{"image":"X","env":[{"name":"A","more":1}]}`, want: head + `,"size":1,"env":[{"name":"A","more":1}]}`},
		"unknown fields in a closed struct": {properties: `{"image":"X","probe":{"port":1,"prot":2}}`, wantErr: []string{`unknown parameter "probe.prot"`, `"probe.port"`}},
		"an optional default is not given":  {properties: `{"image":"X","probe":{"port":1}}`, want: head + `,"size":1,"probe":{"port":1,"period":10}}`},
		"null is not a string":              {properties: `{"image":"X","label":null}`, wantErr: []string{`parameter "label"`, "got null", "want string"}},
		"enum":                              {properties: `{"image":"X","enum":"C"}`, wantErr: []string{`parameter "enum"`, `"C"`, `"A"`, `"B"`}},
		"missing":                           {properties: `{}`, wantErr: []string{`image`}},
		"missing, without any properties":   {wantErr: []string{`image`}},
		"all at once":                       {properties: `{"image":1,"port":"x","enum":"C"}`, wantErr: []string{`"image"`, `"port"`, `"enum"`}},
		"invalid JSON":                      {properties: `{"image":`, wantErr: []string{"not valid JSON"}},
		"special keys":                      {properties: `{"image":"X","http":{"#a":1,"_b":2}}`, want: head + `,"size":1,"paths":["#a:1","_b:2"]}`},
	} {
		t.Run(name, func(t *testing.T) {
			rendering, err := Render(request(t, v1Schema, tc.properties))
			if tc.wantErr != nil {
				wantError(t, err, tc.wantErr...)
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			wantObject(t, rendering, "output", tc.want)
		})
	}
}

func TestV1RequiresOnlyUsedParameters(t *testing.T) {
	const source = `
parameter: {used: string, unused: string}
output: {apiVersion: "v1", kind: "Thing", used: parameter.used}`
	req := request(t, source, `{"used":"x"}`, testTrait{source: "parameter: {a: int, unused: string}\npatch: a: parameter.a", properties: `{"a":1}`})
	if err := Check(req); err != nil {
		t.Errorf("the hub requires an unused parameter: %v", err)
	}
	wantError(t, Check(request(t, source, `{"used":1}`)), `parameter "used": got number 1, want string`)
	rendering, err := Render(req)
	if err != nil {
		t.Fatalf("an unused parameter is required: %v", err)
	}
	wantObject(t, rendering, "output", `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"shop-web"},"used":"x","a":1}`)

	_, err = Render(request(t, v1Schema, `{}`, testTrait{typ: "look", source: `patch: metadata: labels: a: "b"`}))
	wantError(t, err, `missing required parameter "image" (string)`, "web/template.cue:19:")
}

func TestV1CheckMatchesRender(t *testing.T) {
	const declared = "\nparameter: {x: string, y?: string, auth: {type: *\"none\" | string, secret: string}, list?: [...{a: string, b: string}]}"
	const head = `output: {apiVersion: "v1", kind: "Thing", `
	for name, tc := range map[string]struct {
		template, properties string
		traits               []testTrait
		refused              bool
	}{
		"a value":                  {template: head + `x: parameter.x}`, refused: true},
		"interpolation":            {template: head + `x: "a-\(parameter.x)"}`, refused: true},
		"function argument":        {template: "import \"strings\"\n" + head + `x: strings.ToLower(parameter.x)}`, refused: true},
		"in another output":        {template: head + "}\noutputs: other: {kind: \"Thing\", x: [{y: parameter.x}]}", refused: true},
		"all parameters":           {template: head + `all: parameter}`, refused: true},
		"with a trait":             {template: head + `x: parameter.x}`, traits: []testTrait{{source: `outputs: more: {kind: "Thing"}`}}, refused: true},
		"with a patch":             {template: head + `x: parameter.x}`, traits: []testTrait{{source: `patch: x: "a"`}}, refused: true},
		"unselected fallback":      {template: head + `y: [if parameter.y != _|_ {parameter.y}, parameter.x][0]}`, properties: `{"y":"a"}`},
		"a part of a map":          {template: head + `auth: parameter.auth.type}`},
		"all of a map":             {template: head + `auth: parameter.auth, x: parameter.x}`, properties: `{"auth":{}}`, refused: true},
		"a part of an item":        {template: head + `a: parameter.list[0].a}`, properties: `{"list":[{"a":"b"}]}`},
		"the length of a list":     {template: head + `n: len(parameter.list)}`, properties: `{"list":[{"a":"b"}]}`},
		"whether a list has items": {template: "import \"list\"\n" + head + `has: list.MinItems(parameter.list, 1)}`, properties: `{"list":[{"a":"b"}]}`},
		"embedded map":             {template: head + `auth: {parameter.auth, secret: "a"}}`, properties: `{"auth":{}}`},
		"on a condition":           {template: head + `if parameter.y != _|_ {x: parameter.x}}`},
		"with an alternative":      {template: head + `x: [if parameter.y != _|_ {parameter.x}, "a"][0]}`},
		"with a value":             {template: head + `x: parameter.x & "a"}`},
		"hidden field":             {template: head + `_x: parameter.x}`},
		"unrendered field":         {template: "other: parameter.x\n" + head + "}"},
	} {
		t.Run(name, func(t *testing.T) {
			req := request(t, tc.template+declared, tc.properties, tc.traits...)
			_, renderErr := Render(req)
			if (renderErr != nil) != tc.refused {
				t.Errorf("Render returned %v", renderErr)
			}
			checkErr := Check(req)
			if !tc.refused && checkErr != nil {
				t.Errorf("the hub refuses what a spoke renders: %v", checkErr)
			}
			if tc.refused {
				wantError(t, checkErr, `missing required parameter "x" (string)`)
			}
		})
	}
}

func TestV1Errs(t *testing.T) {
	for name, source := range map[string]string{
		"in a trait": `patch: {}
errs: [if context.output.kind == "Thing" {"things take no such trait"}]`,
		"with more problems": `parameter: {n: *1 | int}
patch: {}
errs: ["things take no such trait"]
bad: 1 & 2`,
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Render(request(t, v1Schema, `{"image":"x"}`, testTrait{typ: "no", source: source}))
			wantError(t, err, "traits[0] no", "things take no such trait", "no/template.cue:")
		})
	}
	if _, err := Render(request(t, v1Schema, `{"image":"x"}`, testTrait{typ: "odd", source: "patch: {}\nerrs: \"no list\""})); err != nil {
		t.Errorf("errs that is not a list must be ignored: %v", err)
	}
}

func TestV1Unknown(t *testing.T) {
	req := request(t, v1Schema, "")
	got := req.Component.Unknown([]byte(`{"image":"x","imgae":"y","probe":{"port":1,"zzz":2},"free":{"any":1},"http":{"/x":1}}`))
	want := []string{`parameter "imgae" is unknown to web and has no effect`, `parameter "probe.zzz" is unknown to web and has no effect`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
