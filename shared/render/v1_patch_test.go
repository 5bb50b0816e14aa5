package render

import "testing"

// pod is a KubeVela v1 component with two containers, unresolved defaults and an optional list.
const pod = `
parameter: {mode: *420 | int, tolerations?: [...{key: string}]}
output: {
	apiVersion: "apps/v1"
	kind:       "Deployment"
	spec: {
		replicas:    *1 | int
		defaultMode: parameter.mode
		template: spec: {
			containers: [
				{name: context.name, image: "a:1", env: [{name: "A", value: "1"}, {name: "B", value: "2"}]},
				{name: "side", image: "b:1"},
			]
			if parameter.tolerations != _|_ {tolerations: parameter.tolerations}
		}
	}
}`

// podWith returns the expected rendering of pod with the given spec fields.
func podWith(spec, podSpec string) string {
	return `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"shop-web"},"spec":{` + spec + `,"template":{"spec":{` + podSpec + `}}}}`
}

const plainContainers = `"containers":[{"name":"shop-web","image":"a:1","env":[{"name":"A","value":"1"},{"name":"B","value":"2"}]},{"name":"side","image":"b:1"}]`

func TestV1Patch(t *testing.T) {
	const spec = `"replicas":1,"defaultMode":420`
	for name, tc := range map[string]struct {
		properties string
		traits     []testTrait
		want       string
		wantErr    []string
	}{
		"no trait": {want: podWith(spec, plainContainers)},
		"overrides a default": {
			traits: []testTrait{{source: `patch: spec: {replicas: 3, defaultMode: 511}`}},
			want:   podWith(`"replicas":3,"defaultMode":511`, plainContainers),
		},
		"conflicts with an explicit value": {
			properties: `{"mode":256}`, traits: []testTrait{{source: `patch: spec: defaultMode: 511`}},
			wantErr: []string{"traits[0] change", "patch.spec.defaultMode", "511", "256"},
		},
		"conflicts with a default resolved by a JSON merge patch": {
			traits: []testTrait{
				{typ: "label", source: "// +patchStrategy=jsonMergePatch\npatch: {metadata: labels: a: \"b\"}"},
				{source: `patch: spec: replicas: 3`},
			},
			wantErr: []string{"traits[1] change", "spec.replicas"},
		},
		"retainKeys replaces, and the last one wins": {
			traits: []testTrait{
				{source: "patch: spec: {\n\t// +patchStrategy=retainKeys\n\treplicas: 3\n}"},
				{source: "patch: spec: {\n\t// +patchStrategy=retainKeys\n\treplicas: 4\n}"},
			},
			want: podWith(`"replicas":4,"defaultMode":420`, plainContainers),
		},
		"patchKey merges by key and appends new items": {
			traits: []testTrait{{source: `patch: spec: template: spec: {
	// +patchKey=name
	containers: [{name: "new", image: "c:1"}, {name: "side", args: ["x"]}]
}`}},
			want: podWith(spec, `"containers":[{"name":"shop-web","image":"a:1","env":[{"name":"A","value":"1"},{"name":"B","value":"2"}]},{"name":"side","image":"b:1","args":["x"]},{"name":"new","image":"c:1"}]`),
		},
		"patchKey applies to nested lists": {
			traits: []testTrait{{source: `patch: {
	// +patchKey=name
	spec: template: spec: containers: [{name: "shop-web", env: [{name: "C", value: "3"}, {name: "B", value: "2"}]}]
}`}},
			want: podWith(spec, `"containers":[{"name":"shop-web","image":"a:1","env":[{"name":"A","value":"1"},{"name":"B","value":"2"},{"name":"C","value":"3"}]},{"name":"side","image":"b:1"}]`),
		},
		"replace takes the list of the patch": {
			traits: []testTrait{{source: `patch: spec: template: spec: {
	// +patchKey=name
	containers: [{
		name: "shop-web"
		// +patchStrategy=replace
		env: [{name: "Z", value: "9"}]
	}]
}`}},
			want: podWith(spec, `"containers":[{"name":"shop-web","image":"a:1","env":[{"name":"Z","value":"9"}]},{"name":"side","image":"b:1"}]`),
		},
		"without a key lists merge by position, and a shorter one is refused": {
			traits:  []testTrait{{source: `patch: spec: template: spec: containers: [{args: ["x"]}]`}},
			wantErr: []string{"traits[0] change", "incompatible list lengths"},
		},
		"an open list reaches every element": {
			traits: []testTrait{{source: `patch: spec: template: spec: containers: [...{tty: true}]`}},
			want:   podWith(spec, `"containers":[{"name":"shop-web","image":"a:1","tty":true,"env":[{"name":"A","value":"1"},{"name":"B","value":"2"}]},{"name":"side","image":"b:1","tty":true}]`),
		},
		"a longer list with an equal head grows": {
			properties: `{"tolerations":[{"key":"a"}]}`,
			traits:     []testTrait{{source: `patch: spec: template: spec: tolerations: [{key: "a"}, {key: "b"}]`}},
			want:       podWith(spec, plainContainers+`,"tolerations":[{"key":"a"},{"key":"b"}]`),
		},
		"different elements at one position are refused": {
			properties: `{"tolerations":[{"key":"a"}]}`,
			traits:     []testTrait{{source: `patch: spec: template: spec: tolerations: [{key: "b"}]`}},
			wantErr:    []string{"patch.spec.template.spec.tolerations", "conflicting values"},
		},
		"a JSON patch": {
			traits: []testTrait{{source: "parameter: operations: [...{...}]\n// +patchStrategy=jsonPatch\npatch: parameter",
				properties: `{"operations":[{"op":"remove","path":"/spec/template/spec/containers/1"},{"op":"replace","path":"/spec/replicas","value":5}]}`}},
			want: podWith(`"replicas":5,"defaultMode":420`, `"containers":[{"name":"shop-web","image":"a:1","env":[{"name":"A","value":"1"},{"name":"B","value":"2"}]}]`),
		},
		"a JSON patch of a missing path": {
			traits: []testTrait{{source: "parameter: operations: [...{...}]\n// +patchStrategy=jsonPatch\npatch: parameter",
				properties: `{"operations":[{"op":"remove","path":"/spec/none"}]}`}},
			wantErr: []string{"traits[0] change", "/spec/none"},
		},
		"a JSON patch that removes the kind": {
			traits: []testTrait{{source: "parameter: operations: [...{...}]\n// +patchStrategy=jsonPatch\npatch: parameter",
				properties: `{"operations":[{"op":"remove","path":"/kind"}]}`}},
			wantErr: []string{"the object has no kind"},
		},
		"null in a JSON merge patch deletes": {
			traits: []testTrait{{source: "// +patchStrategy=jsonMergePatch\npatch: {spec: template: spec: containers: null}"}},
			want:   podWith(spec, ``),
		},
		"an unknown strategy is ignored": {
			traits: []testTrait{{source: "patch: spec: {\n\t// +patchStrategy=open\n\treplicas: 3\n}"}},
			want:   podWith(`"replicas":3,"defaultMode":420`, plainContainers),
		},
	} {
		t.Run(name, func(t *testing.T) {
			rendering, err := Render(request(t, pod, tc.properties, tc.traits...))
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

func TestV1PatchKeys(t *testing.T) {
	const component = `
parameter: {}
output: {apiVersion: "v1", kind: "Thing", refs: [{configMap: name: "a"}, {secret: name: "b"}]}`
	rendering, err := Render(request(t, component, "", testTrait{source: `patch: {
	// +patchKey=configMap.name,secret.name
	refs: [{secret: name: "b", optional: true}, {configMap: name: "a", optional: false}, {configMap: name: "c"}]
}`}))
	if err != nil {
		t.Fatal(err)
	}
	wantObject(t, rendering, "output", `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"shop-web"},"refs":[
		{"configMap":{"name":"a"},"optional":false},{"secret":{"name":"b"},"optional":true},{"configMap":{"name":"c"}}]}`)
}

func TestV1PatchOutputs(t *testing.T) {
	const component = `
parameter: {}
output: {apiVersion: "v1", kind: "Thing"}
outputs: service: {apiVersion: "v1", kind: "Service", spec: type: *"ClusterIP" | string}`
	rendering, err := Render(request(t, component, "", testTrait{source: `
patchOutputs: {service: spec: type: "NodePort", own: data: b: "2"}
outputs: own: {apiVersion: "v1", kind: "ConfigMap", data: a: context.outputs.service.spec.type}`}))
	if err != nil {
		t.Fatal(err)
	}
	wantObject(t, rendering, "service", `{"apiVersion":"v1","kind":"Service","metadata":{"name":"shop-web-service"},"spec":{"type":"NodePort"}}`)
	// A trait reads the outputs before its own changes, and can patch its own outputs.
	wantObject(t, rendering, "own", `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"shop-web-own"},"data":{"a":"ClusterIP","b":"2"}}`)
}
