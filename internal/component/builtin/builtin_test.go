package builtin_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/component/requirements"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/render"
)

// renderSpec renders a Component's spec to one line of JSON for each object, after the name of its output.
func renderSpec(t *testing.T, text string) (string, error) {
	t.Helper()
	var spec corev1alpha1.ComponentSpec
	testkit.Must(t, yaml.UnmarshalStrict([]byte("{"+text+"}"), &spec))
	compiler := render.NewCompiler()
	def, _ := builtin.Find(builtin.Component, spec.Type)
	component, err := compiler.Component(def.Definition)
	testkit.Must(t, err)
	request := render.Request{Type: spec.Type, Component: component, Properties: corev1alpha1.Raw(spec.Properties), Context: cue.Context{Name: "shop", Namespace: "team"}}
	for _, trait := range spec.Traits {
		def, _ := builtin.Find(builtin.Trait, trait.Type)
		compiled, err := compiler.Trait(def)
		testkit.Must(t, err)
		request.Traits = append(request.Traits, render.AppliedTrait{Type: trait.Type, Definition: compiled, Properties: corev1alpha1.Raw(trait.Properties)})
	}
	rendering, err := render.Render(request)
	if err != nil {
		return "", err
	}
	strict := serializer.NewCodecFactory(scheme.Scheme, serializer.EnableStrict).UniversalDeserializer()
	var lines strings.Builder
	for _, output := range rendering.Objects {
		encoded, err := output.Object.MarshalJSON()
		testkit.Must(t, err)
		if scheme.Scheme.Recognizes(output.Object.GroupVersionKind()) {
			_, _, err = strict.Decode(encoded, nil, nil)
			testkit.Must(t, err)
		}
		lines.WriteString(output.Name + " " + strings.ReplaceAll(string(encoded), `"`, ""))
	}
	return lines.String(), nil
}

const (
	web = `type: webservice, properties: {image: nginx, replicas: 2, port: 8080, args: [a]}, `
	two = `type: kubernetes-objects, properties: {objects: [
		{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 1}},
		{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: b, namespace: data}, spec: {serviceName: b}},
		{apiVersion: example.com/v1, kind: AllowList, metadata: {name: c}, spec: {hosts: [one], old: 1}}]}, `
	none = `type: kubernetes-objects, properties: {objects: []}, `
)

func TestRender(t *testing.T) {
	for name, test := range map[string]struct {
		spec string
		want []string
	}{
		"webservice": {web, []string{"containerPort:8080", "replicas:2", "ports:[{name:http,port:8080,targetPort:http}],selector:{app.kubernetes.io/name:shop}"}},
		"worker": {
			`type: worker, properties: {image: i, env: {A: '\(x)', B: {secretKeyRef: {name: s, key: k}}}, resources: {limits: {cpu: 1, memory: 1Gi}}, imagePullSecrets: [p],
				volumes: [{name: v, emptyDir: {}}], readinessProbe: {httpGet: {port: 80}}}`,
			[]string{`env:[{name:A,value:\\(x)},{name:B,valueFrom:{secretKeyRef:{key:k,name:s}}}]`, "limits:{cpu:1,memory:1Gi}", "imagePullSecrets:[{name:p}]", "emptyDir:{}", "httpGet:{port:80}"},
		},
		"cron-task": {`type: cron-task, properties: {image: i, schedule: "0 3 * * *", timeZone: UTC}`, []string{"restartPolicy:Never", "schedule:0 3 * * *", "timeZone:UTC"}},
		"objects":   {two, []string{"deployment-", "statefulset-", "kind:AllowList"}},
		"List and named output": {
			`type: kubernetes-objects, properties: {objects: [{name: mine, value: {apiVersion: v1, kind: Secret, metadata: {name: s}}},
				{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}]}]}`,
			[]string{"mine {apiVersion:v1,kind:Secret", "configmap-"},
		},
		"scaler replaces":  {web + `traits: [{type: scaler, properties: {replicas: 0}}]`, []string{"replicas:0"}},
		"scaler selects":   {two + `traits: [{type: scaler, properties: {replicas: 5, workload: b}}]`, []string{"spec:{replicas:1}", "replicas:5,serviceName:b"}},
		"autoscaler":       {web + `traits: [{type: autoscaler, properties: {maxReplicas: 4, cpuUtilization: 60}}]`, []string{"averageUtilization:60", "scaleTargetRef:{apiVersion:apps/v1,kind:Deployment,name:shop}"}},
		"autoscaler moves": {two + `traits: [{type: autoscaler, properties: {maxReplicas: 4, workload: b}}]`, []string{"HorizontalPodAutoscaler,metadata:{name:b,namespace:data}"}},
		"ingress twice": {
			web + `traits: [{type: ingress, properties: {host: a.example, tlsSecretName: tls}}, {type: ingress, properties: {host: b.example, name: b}}]`,
			[]string{"service:{name:shop,port:{number:8080}}", "tls:[{hosts:[a.example],secretName:tls}]", "kind:Ingress,metadata:{name:b}"},
		},
		"ingress for a chart": {none + `traits: [{type: ingress, properties: {host: a.example, service: s, port: 81}}]`, []string{"service:{name:s,port:{number:81}}"}},
		"labels keep selectors": {
			web + `traits: [{type: labels, properties: {example.com/team: a}}]`,
			[]string{"selector:{matchLabels:{app.kubernetes.io/name:shop}},template:{metadata:{labels:{app.kubernetes.io/name:shop,example.com/team:a}}", "Service,metadata:{labels:{app.kubernetes.io/name:shop,example.com/team:a}"},
		},
		"strategic merge patch": {
			web + `traits: [{type: patch, properties: {strategicMergePatch: {spec: {template: {spec: {containers: [{name: main, image: other, args: null}]}}}}}}, {type: scaler, properties: {replicas: 7}}]`,
			[]string{"containers:[{image:other,name:main,ports:[{containerPort:8080", "replicas:7"},
		},
		"patch of a custom resource": {two + `traits: [{type: patch, properties: {target: {name: c}, strategicMergePatch: {spec: {hosts: [two], old: null}}}}]`, []string{"spec:{hosts:[two]}"}},
		"JSON patch":                 {web + `traits: [{type: patch, properties: {target: {kind: Service}, jsonPatch: [{op: replace, path: /spec/ports/0/port, value: 80}]}}]`, []string{"port:80,targetPort"}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := renderSpec(t, test.spec)
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range test.want {
				if !strings.Contains(got, want) {
					t.Errorf("%s is missing in\n%s", want, got)
				}
			}
		})
	}
}

func TestIneffectiveInputIsRejected(t *testing.T) {
	for spec, want := range map[string]string{
		`type: worker, properties: {image: i, port: 80}`:                                    "unknown parameter",
		`type: cron-task, properties: {image: i}`:                                           "schedule",
		`type: kubernetes-objects`:                                                          "objects",
		`type: kubernetes-objects, properties: {objects: [{apiVersion: v1}]}`:               "name",
		`type: kubernetes-objects, properties: {objects: [{apiVersion: v1, kind: Secret}]}`: "metadata",
		two + `traits: [{type: scaler, properties: {replicas: 1}}]`:                         "found 2",
		none + `traits: [{type: autoscaler, properties: {maxReplicas: 2}}]`:                 "found 0",
		web + `traits: [{type: autoscaler, properties: {minReplicas: 3, maxReplicas: 2}}]`:  "must not exceed",
		two + `traits: [{type: ingress, properties: {host: a}}]`:                            "exactly one Service",
		none + `traits: [{type: labels, properties: {a: b}}]`:                               "no outputs to label",
		web + `traits: [{type: labels, properties: {app.kubernetes.io/name: b}}]`:           "conflicts",
		web + `traits: [{type: patch}]`:                                                     "the patch is empty",
		web + `traits: [{type: patch, properties: {target: {kind: Job}, jsonPatch: []}}]`:   "Deployment shop",
		web + `traits: [{type: patch, properties: {jsonPatch: [{op: remove, path: /no}]}}]`: "patching Deployment shop",
	} {
		if got, err := renderSpec(t, spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot %s%v, want an error with %q", spec, got, err, want)
		}
	}
}

func TestTraitsDeclareCapabilities(t *testing.T) {
	want := map[string]string{"patch": capability.DataPatches, "autoscaler": capability.IgnoreFields}
	for _, name := range builtin.Names(builtin.Trait) {
		trait, _ := builtin.Find(builtin.Trait, name)
		snapshot := &corev1alpha1.DefinitionSnapshot{Traits: []corev1alpha1.TraitSnapshot{trait.Snapshot(name)}}
		required := requirements.Of(&corev1alpha1.ComponentSpec{DefinitionSnapshot: snapshot})
		if strings.Join(required, ",") != want[name] || len(capability.Missing(capability.Claim(), required...)) > 0 {
			t.Errorf("trait %s requires %v, want %q, which this build must support", name, required, want[name])
		}
	}
}

// Standalone Components have no locks, so a changed definition would reach them with the next agent.
func TestReleasedDefinitionsDoNotChange(t *testing.T) {
	released := map[string]string{
		"cron-task":          "d1-51af343ee744ef48be62ba28d55e1f2b",
		"helm":               "d1-b1508082c2455fc4956351b98d82cbb2",
		"kubernetes-objects": "d1-816f6029b979d3a9fce62294cbd6a319",
		"webservice":         "d1-3dd8e426c676cd24c64407abb3fde895",
		"worker":             "d1-e9c44035a74f912a71d331afc09a8d31",
		"autoscaler":         "d1-1abf02d86d53eb5bffef82330ab7c98f",
		"ingress":            "d1-364b9fccf2c44ff0edd1dd54f4c97d77",
		"labels":             "d1-2134b144553c8c6e823d59711fae51d1",
		"patch":              "d1-8dcd3ea5fd94f71ce55762fe2643462a",
		"scaler":             "d1-c5a83fde9daea4c84d62311af936cda7",
	}
	if former, _ := builtin.Find(builtin.Former, "helm"); former.Hash() != "d1-5c7d2f850eef1e7a905085dc68a43cee" {
		t.Errorf("the former helm type has the hash %s: restore its files", former.Hash())
	}
	for _, kind := range []string{builtin.Component, builtin.Trait} {
		for _, name := range builtin.Names(kind) {
			if found, _ := builtin.Find(kind, name); found.Hash() != released[name] {
				t.Errorf("%s has the hash %s: before you change a released definition, let the agent keep the old one for Components that use it", name, found.Hash())
			}
		}
	}
}
