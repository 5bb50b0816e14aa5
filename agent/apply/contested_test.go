package apply

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestContested(t *testing.T) {
	for name, tc := range map[string]struct {
		live, desired string
		want          []string
	}{
		"fields that do not contradict": {
			live:    `{apiVersion: apps/v1, kind: Deployment, spec: {replicas: 3, strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}}}`,
			desired: `{apiVersion: apps/v1, kind: Deployment, spec: {paused: true}}`,
		},
		"a default of another strategy": {
			live:    `{apiVersion: apps/v1, kind: Deployment, spec: {strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}}}`,
			desired: `{apiVersion: apps/v1, kind: Deployment, spec: {strategy: {type: Recreate}}}`,
			want:    []string{".spec.strategy.rollingUpdate"},
		},
		"elements of lists, by their keys": {
			live: `{apiVersion: v1, kind: Pod, spec: {
  volumes: [{name: other, hostPath: {path: /}}, {name: files, emptyDir: {}}],
  containers: [{name: main, env: [{name: A, value: x}], ports: [{name: http, containerPort: 80, protocol: TCP}]}]}}`,
			desired: `{apiVersion: v1, kind: Pod, spec: {
  volumes: [{name: files, secret: {secretName: x}}],
  containers: [{name: main, env: [{name: A, valueFrom: {fieldRef: {fieldPath: x}}}], ports: [{name: http, containerPort: 81}]}]}}`,
			want: []string{
				`.spec.containers[name="main"].env[name="A"].value`,
				`.spec.containers[name="main"].ports[containerPort=80,protocol="TCP"]`,
				`.spec.volumes[name="files"].emptyDir`,
			},
		},
		"a custom kind that looks the same": {
			live:    `{apiVersion: example.com/v1, kind: Deployment, spec: {strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}}}`,
			desired: `{apiVersion: example.com/v1, kind: Deployment, spec: {strategy: {type: Recreate}}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			live, desired := &unstructured.Unstructured{}, &unstructured.Unstructured{}
			for text, object := range map[string]*unstructured.Unstructured{tc.live: live, tc.desired: desired} {
				if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
					t.Fatal(err)
				}
			}
			var got []string
			paths, unowned := contested(live, desired, true)
			for _, path := range append(paths, unowned...) {
				got = append(got, path.String())
			}
			slices.Sort(got)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("contested fields (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPodKeepsItsDefaultServiceAccount(t *testing.T) {
	pod := func(spec map[string]any) *unstructured.Unstructured {
		spec["containers"] = []any{map[string]any{"name": "app"}}
		return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Pod", "spec": spec}}
	}
	live := pod(map[string]any{"serviceAccount": "default", "serviceAccountName": "default"})
	if paths, unowned := contested(live, pod(map[string]any{}), false); len(paths)+len(unowned) > 0 {
		t.Errorf("the agent would remove %v and %v", paths, unowned)
	}
}
