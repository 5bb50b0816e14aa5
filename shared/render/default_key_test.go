package render

import "testing"

// Merge keys that come from defaults must work in every kind of patch.
func TestDefaultMergeKeys(t *testing.T) {
	const component = `
parameter: {}
output: {apiVersion: "v1", kind: "Thing", spec: {volumes: [{name: "data"}], ports: [{port: *80 | int, name: "http"}]}}
outputs: side: {apiVersion: "v1", kind: "Side", spec: volumes: [{name: "data"}]}`
	logs := testTrait{typ: "logs", source: `
patch: spec: {
	// +patchKey=name
	volumes: [{name: parameter.volume, path: parameter.path}]
}
patchOutputs: side: spec: {
	// +patchKey=name
	volumes: [{name: parameter.volume}]
}
parameter: {volume: *"logs" | string, path: *"/var/log" | string}`}
	scratch := testTrait{typ: "scratch", source: "patch: spec: {\n// +patchKey=name\nvolumes: [{name: \"scratch\", size: 1}]\n}"}
	labels := testTrait{typ: "labels", source: "// +patchStrategy=jsonMergePatch\npatch: {metadata: labels: a: \"b\"}"}
	tls := testTrait{typ: "tls", source: `
patch: spec: {
	// +patchKey=port
	ports: [{port: parameter.port, name: "https"}]
}
parameter: port: *443 | int`}
	kep := testTrait{typ: "kep", source: `
parameters: {volume: *"logs" | string}
patch: outputs: [{name: "output", value: spec: {
	// +patchKey=name
	volumes: [{name: parameters.volume, readOnly: true}]
}}]`}
	for name, tc := range map[string]struct {
		traits                      []testTrait
		volumes, ports, sideVolumes string
	}{
		"one":                {[]testTrait{logs}, `{"name":"data"},{"name":"logs","path":"/var/log"}`, ``, `{"name":"data"},{"name":"logs"}`},
		"after another":      {[]testTrait{scratch, logs}, `{"name":"data"},{"name":"scratch","size":1},{"name":"logs","path":"/var/log"}`, ``, `{"name":"data"},{"name":"logs"}`},
		"before another":     {[]testTrait{logs, scratch}, `{"name":"data"},{"name":"logs","path":"/var/log"},{"name":"scratch","size":1}`, ``, `{"name":"data"},{"name":"logs"}`},
		"twice":              {[]testTrait{logs, logs}, `{"name":"data"},{"name":"logs","path":"/var/log"}`, ``, `{"name":"data"},{"name":"logs"}`},
		"after a JSON patch": {[]testTrait{logs, labels, logs}, `{"name":"data"},{"name":"logs","path":"/var/log"}`, ``, `{"name":"data"},{"name":"logs"}`},
		"KEP shape":          {[]testTrait{scratch, kep}, `{"name":"data"},{"name":"scratch","size":1},{"name":"logs","readOnly":true}`, ``, `{"name":"data"}`},
		"mixed shapes":       {[]testTrait{logs, kep}, `{"name":"data"},{"name":"logs","path":"/var/log","readOnly":true}`, ``, `{"name":"data"},{"name":"logs"}`},
		"by a number":        {[]testTrait{tls}, `{"name":"data"}`, `,{"port":443,"name":"https"}`, `{"name":"data"}`},
	} {
		t.Run(name, func(t *testing.T) {
			rendering, err := Render(request(t, component, "", tc.traits...))
			if err != nil {
				t.Fatal(err)
			}
			metadata := `{"name":"shop-web"}`
			if name == "after a JSON patch" {
				metadata = `{"name":"shop-web","labels":{"a":"b"}}`
			}
			wantObject(t, rendering, "output", `{"apiVersion":"v1","kind":"Thing","metadata":`+metadata+
				`,"spec":{"volumes":[`+tc.volumes+`],"ports":[{"port":80,"name":"http"}`+tc.ports+`]}}`)
			wantObject(t, rendering, "side", `{"apiVersion":"v1","kind":"Side","metadata":{"name":"shop-web-side"},"spec":{"volumes":[`+tc.sideVolumes+`]}}`)
		})
	}
}

func TestAmbiguousMergeKeys(t *testing.T) {
	const component = "parameter: {}\noutput: {apiVersion: \"v1\", kind: \"Thing\", volumes: [{name: \"data\"}]}"
	for name, parameter := range map[string]string{"a parameter that is missing": `string`, "alternatives without a default": `"data" | "logs"`} {
		t.Run(name, func(t *testing.T) {
			_, err := Render(request(t, component, "", testTrait{
				source: "parameter: volume: " + parameter + "\npatch: {\n// +patchKey=name\nvolumes: [{name: parameter.volume}]\n}"}))
			wantError(t, err, "traits[0] change", `missing required parameter "volume"`, "patch.volumes[0].name: its value is ambiguous")
		})
	}
}
