package render

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

func TestV1Context(t *testing.T) {
	const component = `
parameter: {a: 1}
output: {
	apiVersion: "v1", kind: "Thing"
	seen: "\(context.name) \(context.namespace) \(context.appName) \(context.revision) \(context.parameter.a) [\(context.cluster)\(context.workflowName)\(context.publishVersion)\(context.replicaKey)] \(context.appRevisionNum)"
	labels: context.appLabels
	if context.clusterVersion.minor < 25 {old: true}
	if context["config"] != _|_ {config: context.config}
}`
	for name, tc := range map[string]struct {
		values map[string]any
		old    bool
	}{
		"a number":         {map[string]any{"clusterVersion": map[string]any{"minor": 33}}, false},
		"text with a sign": {map[string]any{"clusterVersion": map[string]any{"minor": "24+"}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			req := request(t, component, `{"a":1}`)
			req.Context = req.Context.With(tc.values)
			rendering, err := Render(req)
			if err != nil {
				t.Fatal(err)
			}
			want := `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"shop-web"},"seen":"shop-web shop shop r1 1 [] 0","labels":{}`
			if tc.old {
				want += `,"old":true`
			}
			wantObject(t, rendering, "output", want+"}")
		})
	}
}

// A standalone Component uses its own name as context.appName.
func TestV1AppName(t *testing.T) {
	req := request(t, `output: {apiVersion: "v1", kind: "Thing", of: context.appName}`, "", testTrait{source: `patch: patchedOf: context.appName`})
	req.Context.AppName = ""
	rendering, err := Render(req)
	if err != nil {
		t.Fatal(err)
	}
	wantObject(t, rendering, "output", `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"shop-web"},"of":"shop-web","patchedOf":"shop-web"}`)
}

func TestV1TraitContext(t *testing.T) {
	rendering, err := Render(request(t, `
parameter: {n: *2 | int}
output: {apiVersion: "v1", kind: "Thing", n: *1 | int}
outputs: {"a-b": {apiVersion: "v1", kind: "Other", d: *"x" | string}}`, `{"n":7}`, testTrait{source: `
patch: {seen: "\(context.output.n) \(context.outputs["a-b"].d) \(context.componentType) \(context.parameter.n)", n: 3}`}))
	if err != nil {
		t.Fatal(err)
	}
	wantObject(t, rendering, "output", `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"shop-web"},"n":3,"seen":"1 x web 7"}`)
}

// KubeVela allows duplicate output names and duplicate objects, with or without an explicit namespace.
func TestV1DuplicateOutputs(t *testing.T) {
	service := testTrait{typ: "expose", source: `
parameter: {port: int, name: *context.name | string, metadata: {...}}
outputs: service: {apiVersion: "v1", kind: "Service", metadata: {name: parameter.name, parameter.metadata}, spec: ports: [{port: parameter.port}]}
status: healthPolicy: "isHealth: context.outputs.service.up"`}
	first, second, third := service, service, service
	first.properties, second.properties, third.properties = `{"port":1,"metadata":{"namespace":"shop"}}`, `{"port":2}`, `{"port":3,"name":"other"}`
	rendering, err := Render(request(t, `
parameter: {}
output: {apiVersion: "v1", kind: "Thing"}`, "", first, second, third))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, object := range rendering.Objects {
		line := object.Name + " " + object.Object.GetName() + " " + object.From
		if object.Replaced {
			line += " replaced"
		}
		got = append(got, line)
	}
	want := []string{"output shop-web ", "service shop-web expose replaced", "service-2 shop-web expose", "service-3 other expose"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	live := map[string]map[string]any{"output": {}, "service-2": {"up": true}, "service-3": {"up": true}}
	if got, err := rendering.Judge(cue.Context{Name: "a", Outputs: live}); err != nil || !got.Healthy {
		t.Errorf("with all objects live: got %+v, %v", got, err)
	}
}

// Unnamed objects of KubeVela v1 traits get unique names, for components of either shape.
func TestV1UnnamedOutputs(t *testing.T) {
	config := testTrait{typ: "settings", source: `outputs: config: {apiVersion: "v1", kind: "ConfigMap"}`}
	for _, component := range []string{
		`outputs: [{name: "output", value: {apiVersion: "v1", kind: "ConfigMap"}}]`, `output: {apiVersion: "v1", kind: "ConfigMap"}`,
	} {
		rendering, err := Render(request(t, component, "", config, config))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, object := range rendering.Objects {
			got = append(got, object.Name+" "+object.Object.GetName())
		}
		want := []string{"output shop-web", "config shop-web-config", "config-2 shop-web-config-2"}
		if diff := cmp.Diff(want, got); diff != "" || len(rendering.Warnings()) > 0 {
			t.Errorf("%s: warnings %q (-want +got):\n%s", component, rendering.Warnings(), diff)
		}
	}
}

// KubeVela's files have a header and a nested template.
func TestV1FileForm(t *testing.T) {
	const file = `import "strings"

"web": {
	type: "component"
	annotations: {}
	attributes: {
		workload: definition: {apiVersion: "v1", kind: "Thing"}
		status: {
			healthPolicy: #"""
				isHealth: context.output.status.ready == context.output.spec.n && context.outputs.side.status.up
				"""#
			customStatus: #"""
				message: "\(context.output.status.ready) of \(parameter.n) in \(context.name)"
				"""#
		}
	}
}
template: {
	parameter: {n: int}
	output: {apiVersion: "v1", kind: "Thing", spec: {n: parameter.n, s: strings.ToUpper("x")}}
	outputs: side: {apiVersion: "v1", kind: "Side"}
	#Extra: {a: 1}
}
`
	component, err := NewCompiler().Component(definition.Definition{Name: "web", Files: map[string]string{"web.cue": file}})
	if err != nil {
		t.Fatal(err)
	}
	req := Request{Type: "web", Component: component, Properties: []byte(`{"n":2}`), Context: cue.Context{Name: "a", Namespace: "b"}}
	rendering, err := Render(req)
	if err != nil {
		t.Fatal(err)
	}
	wantObject(t, rendering, "output", `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"a"},"spec":{"n":2,"s":"X"}}`)
	for name, tc := range map[string]struct {
		outputs map[string]map[string]any
		want    cue.Judgement
	}{
		"healthy": {map[string]map[string]any{
			"output": {"spec": map[string]any{"n": 2}, "status": map[string]any{"ready": 2}}, "side": {"status": map[string]any{"up": true}},
		}, cue.Judgement{Healthy: true, Message: "2 of 2 in a"}},
		"not healthy": {map[string]map[string]any{
			"output": {"spec": map[string]any{"n": 2}, "status": map[string]any{"ready": 1}}, "side": {"status": map[string]any{"up": true}},
		}, cue.Judgement{Message: "1 of 2 in a"}},
		"incomplete": {map[string]map[string]any{"output": {"spec": map[string]any{"n": 2}}, "side": {}},
			cue.Judgement{Message: "isHealth cannot be evaluated yet (web/healthPolicy:1:26: undefined field: status)"}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := rendering.Judge(cue.Context{Name: "a", Outputs: tc.outputs})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// Error positions refer to the original file, in either form.
func TestV1ErrorPositions(t *testing.T) {
	_, err := NewCompiler().Component(definition.Definition{Name: "web", Files: map[string]string{"web.cue": `"web": {
	type: "component"
}
template: {
	parameter: {n: int}
	output: {apiVersion: "v1", kind: nobody}
}
`}})
	wantError(t, err, "web/web.cue:6:35", "nobody")

	_, err = NewCompiler().Component(definition.Definition{Name: "web", Files: map[string]string{"web.cue": "import \"vela/op\"\n\"web\": type: \"component\"\ntemplate: {\n\toutput: op.x\n}\n"}})
	wantError(t, err, "web/web.cue:1:8", "only CUE's standard library")

	for name, source := range map[string]string{
		"no output":  `"web": {type: "component"}` + "\ntemplate: {parameter: {}}\n",
		"processing": "output: {}\nprocessing: http: url: \"x\"\n",
	} {
		_, err := NewCompiler().Component(definition.Definition{Name: "web", Files: map[string]string{"web.cue": source}})
		wantError(t, err, strings.Fields(name)[len(strings.Fields(name))-1])
	}
}

// An unhealthy trait makes the component unhealthy. Each trait sees only its own outputs, even if its type is used
// twice.
func TestV1TraitHealth(t *testing.T) {
	ingress := testTrait{typ: "ingress", source: `
outputs: in: {apiVersion: "v1", kind: "Ingress"}
status: {
	healthPolicy: "isHealth: len(context.outputs.in.status.ips) > 0"
	customStatus: "message: \"waits for an address\""
}`}
	rendering, err := Render(request(t, `
parameter: {}
output: {apiVersion: "v1", kind: "Thing"}`, "", ingress, ingress))
	if err != nil {
		t.Fatal(err)
	}
	address := []any{"10.0.0.1"}
	for name, tc := range map[string]struct {
		first, second []any
		want          cue.Judgement
	}{
		"both have one":    {address, address, cue.Judgement{Healthy: true}},
		"the first waits":  {[]any{}, address, cue.Judgement{Message: "traits[0] ingress: waits for an address"}},
		"the second waits": {address, []any{}, cue.Judgement{Message: "traits[1] ingress: waits for an address"}},
	} {
		got, err := rendering.Judge(cue.Context{Name: "a", Outputs: map[string]map[string]any{
			"output": {}, "in": {"status": map[string]any{"ips": tc.first}}, "in-2": {"status": map[string]any{"ips": tc.second}},
		}})
		if diff := cmp.Diff(tc.want, got); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
	}
}

// An unhealthy result has all details, and the message of the first failure.
func TestV1UnhealthyDetails(t *testing.T) {
	withStatus := func(policy string) string {
		return "\nstatus: {healthPolicy: \"isHealth: " + policy + "\", details: \"policy: \\\"" + policy + "\\\"\"}"
	}
	trait := func(typ, policy string) testTrait {
		return testTrait{typ: typ, source: "patch: {}" + withStatus(policy)}
	}
	const conflict = "1 & 2"
	for name, tc := range map[string]struct {
		component, first, second string
		want                     cue.Judgement
		err                      string
	}{
		"the component":                     {component: "false", first: "true", second: "false", want: cue.Judgement{}},
		"the component, with a trait error": {component: "false", first: conflict, second: "true", want: cue.Judgement{}},
		"both traits":                       {component: "true", first: "false", second: "false", want: cue.Judgement{Message: "traits[0] a: not healthy yet"}},
		"a trait before an error":           {component: "true", first: "false", second: conflict, want: cue.Judgement{Message: "traits[0] a: not healthy yet"}},
		"a trait after an error":            {component: "true", first: conflict, second: "false", err: "traits[0] a: "},
	} {
		rendering, err := Render(request(t, `output: {apiVersion: "v1", kind: "Thing"}`+withStatus(tc.component), "", trait("a", tc.first), trait("b", tc.second)))
		if err != nil {
			t.Fatal(err)
		}
		got, err := rendering.Judge(cue.Context{Name: "a"})
		if tc.err != "" {
			wantError(t, err, tc.err)
			continue
		}
		tc.want.Details = map[string]string{"policy": tc.component}
		for typ, policy := range map[string]string{"a": tc.first, "b": tc.second} {
			if policy != conflict {
				tc.want.Details[typ+".policy"] = policy
			}
		}
		if diff := cmp.Diff(tc.want, got); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
	}
}
