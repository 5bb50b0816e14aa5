package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

// objectsDefinition returns a definition that renders arbitrary objects verbatim.
func objectsDefinition() definition.Definition {
	return inline("objects", `
parameters: objects: [...{...}]
outputs: [for i, o in parameters.objects {name: "object-\(i)", value: o}]
`)
}

// objectsOf returns the properties of objectsDefinition for YAML documents.
func objectsOf(t testing.TB, documents ...string) string {
	t.Helper()
	objects := make([]string, 0, len(documents))
	for _, document := range documents {
		encoded, err := yaml.YAMLToJSON([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, string(encoded))
	}
	return fmt.Sprintf(`{"objects":[%s]}`, strings.Join(objects, ","))
}

// workload returns a workload manifest with extra fields in its spec, pod spec and container.
func workload(kind, spec, pods, container string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: changed}, spec: {selector: {matchLabels: {app: changed}}, %s
  template: {metadata: {labels: {app: changed}}, spec: {%s containers: [{name: main, image: "app:1", %s}]}}}}`, kind, spec, pods, container)
}

func deployment(pods, container string) string {
	return workload("Deployment", "replicas: 0,", pods, container)
}

func service(spec string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: changed}, spec: {selector: {app: changed}, %s}}`, spec)
}

// If defaulting or another writer has set a different member of a union, a plain apply is rejected or leaves both.
func TestConflictingUnionFieldsAreRemoved(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	const pods = "spec.template.spec."
	for name, tc := range map[string]struct {
		before, after string
		// foreignPatch is applied by another writer between the revisions.
		foreignPatch string
		// want maps paths to values. "null" means absent.
		want map[string]string
	}{
		"Deployment to Recreate": {
			before: deployment("", ""), after: workload("Deployment", "replicas: 0, strategy: {type: Recreate},", "", ""),
			want: map[string]string{"spec.strategy.type": "Recreate", "spec.strategy.rollingUpdate": "null"},
		},
		"Deployment to RollingUpdate": {
			before: workload("Deployment", "replicas: 0, strategy: {type: Recreate},", "", ""),
			after:  workload("Deployment", "replicas: 0, strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 3}},", "", ""),
			want:   map[string]string{"spec.strategy.rollingUpdate.maxSurge": "3"},
		},
		"StatefulSet to OnDelete": {
			before: workload("StatefulSet", "replicas: 0, serviceName: changed,", "", ""),
			after:  workload("StatefulSet", "replicas: 0, serviceName: changed, updateStrategy: {type: OnDelete},", "", ""),
			want:   map[string]string{"spec.updateStrategy.type": "OnDelete", "spec.updateStrategy.rollingUpdate": "null"},
		},
		"DaemonSet to OnDelete": {
			before: workload("DaemonSet", "", "nodeSelector: {no: node},", ""),
			after:  workload("DaemonSet", "updateStrategy: {type: OnDelete},", "nodeSelector: {no: node},", ""),
			want:   map[string]string{"spec.updateStrategy.type": "OnDelete", "spec.updateStrategy.rollingUpdate": "null"},
		},
		"defaulted volume source": {
			before: deployment("volumes: [{name: files}],", ""), after: deployment("volumes: [{name: files, configMap: {name: files}}],", ""),
			want: map[string]string{pods + "volumes.0.configMap.name": "files", pods + "volumes.0.emptyDir": "null"},
		},
		"foreign volume source": {
			before: deployment("volumes: [{name: files, emptyDir: {}}],", ""), after: deployment("volumes: [{name: files, secret: {secretName: files}}],", ""),
			foreignPatch: `{"spec":{"template":{"spec":{"volumes":[{"name":"files","hostPath":{"path":"/files"}}]}}}}`,
			want:         map[string]string{pods + "volumes.0.secret.secretName": "files", pods + "volumes.0.hostPath": "null"},
		},
		"foreign env value": {
			before:       deployment("", "env: [{name: A, value: old}]"),
			after:        deployment("", "env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]"),
			foreignPatch: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","env":[{"name":"A","value":"theirs"}]}]}}}}`,
			want:         map[string]string{pods + "containers.0.env.0.valueFrom.fieldRef.fieldPath": "metadata.name", pods + "containers.0.env.0.value": "null"},
		},
		"foreign probe handler": {
			before: deployment("", "livenessProbe: {httpGet: {port: 80}}"), after: deployment("", "livenessProbe: {exec: {command: [ls]}}"),
			foreignPatch: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","livenessProbe":{"tcpSocket":{"port":80}}}]}}}}`,
			want:         map[string]string{pods + "containers.0.livenessProbe.exec.command.0": "ls", pods + "containers.0.livenessProbe.tcpSocket": "null"},
		},
		"foreign lifecycle handler": {
			before: deployment("", "lifecycle: {preStop: {exec: {command: [ls]}}}"), after: deployment("", "lifecycle: {preStop: {sleep: {seconds: 3}}}"),
			foreignPatch: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","lifecycle":{"preStop":{"httpGet":{"port":80}}}}]}}}}`,
			want:         map[string]string{pods + "containers.0.lifecycle.preStop.sleep.seconds": "3", pods + "containers.0.lifecycle.preStop.httpGet": "null"},
		},
		"removed serviceAccountName": {
			before: deployment("serviceAccountName: robot,", ""), after: deployment("", ""),
			want: map[string]string{pods + "serviceAccountName": "null", pods + "serviceAccount": "null"},
		},
		"renumbered container port": {
			before: deployment("", "ports: [{name: http, containerPort: 80}]"), after: deployment("", "ports: [{name: http, containerPort: 8080}]"),
			foreignPatch: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","ports":[{"name":"http","containerPort":80,"protocol":"TCP"}]}]}}}}`,
			want:         map[string]string{pods + "containers.0.ports.0.containerPort": "8080", pods + "containers.0.ports.1": "null"},
		},
		"renumbered Service port": {
			before: service("ports: [{name: http, port: 80}]"), after: service("ports: [{name: http, port: 8080}]"),
			foreignPatch: `{"spec":{"ports":[{"name":"http","port":80,"protocol":"TCP","targetPort":81}]}}`,
			want:         map[string]string{"spec.ports.0.port": "8080", "spec.ports.1": "null"},
		},
		"ClusterIP to ExternalName": {
			before: service("ports: [{port: 80}]"), after: service("type: ExternalName, externalName: example.com"),
			want: map[string]string{"spec.externalName": "example.com", "spec.clusterIP": "null", "spec.ports": "null"},
		},
		"ExternalName to ClusterIP": {
			before: service("type: ExternalName, externalName: example.com"), after: service("ports: [{port: 80}]"),
			foreignPatch: `{"spec":{"externalName":"example.org"}}`,
			want:         map[string]string{"spec.type": "ClusterIP", "spec.externalName": "null"},
		},
		"NodePort to ClusterIP": {
			before: service("type: NodePort, externalTrafficPolicy: Local, ports: [{port: 80}]"), after: service("ports: [{port: 80}]"),
			want: map[string]string{"spec.type": "ClusterIP", "spec.externalTrafficPolicy": "null", "spec.ports.0.nodePort": "null"},
		},
		"LoadBalancer to ClusterIP": {
			before: service("type: LoadBalancer, externalTrafficPolicy: Local, ports: [{port: 80}]"), after: service("ports: [{port: 80}]"),
			foreignPatch: `{"spec":{"loadBalancerSourceRanges":["10.0.0.0/8"]}}`,
			want:         map[string]string{"spec.type": "ClusterIP", "spec.healthCheckNodePort": "null", "spec.loadBalancerSourceRanges": "null"},
		},
		"foreign maxUnavailable": {
			before:       `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: changed}, spec: {minAvailable: 1, selector: {matchLabels: {app: x}}}}`,
			after:        `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: changed}, spec: {minAvailable: 2, selector: {matchLabels: {app: x}}}}`,
			foreignPatch: `{"spec":{"minAvailable":null,"maxUnavailable":1}}`,
			want:         map[string]string{"spec.minAvailable": "2", "spec.maxUnavailable": "null"},
		},
		"foreign Ingress backend": {
			before:       `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: changed}, spec: {defaultBackend: {service: {name: x, port: {number: 80}}}}}`,
			after:        `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: changed}, spec: {defaultBackend: {resource: {kind: Bucket, name: x}}}}`,
			foreignPatch: `{"spec":{"defaultBackend":{"service":{"name":"y","port":{"number":null,"name":"http"}}}}}`,
			want:         map[string]string{"spec.defaultBackend.resource.name": "x", "spec.defaultBackend.service": "null"},
		},
		"removed stringData key": {
			before: `{apiVersion: v1, kind: Secret, metadata: {name: changed}, stringData: {one: first, two: second}}`,
			after:  `{apiVersion: v1, kind: Secret, metadata: {name: changed}, stringData: {one: first}}`,
			want:   map[string]string{"data.one": "Zmlyc3Q=", "data.two": "null"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, tc.before)))
			s.awaitReason("app", condition.Applied, condition.ReasonApplied)
			rendered := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(tc.after), rendered); err != nil {
				t.Fatal(err)
			}
			if tc.foreignPatch != "" {
				s.stopAgent() // so that the patch is not reverted before the next revision
				s.patch(rendered.GetAPIVersion(), rendered.GetKind(), "changed", tc.foreignPatch)
			}
			s.dispatch("app", "r2", objectsOf(t, tc.after))
			if tc.foreignPatch != "" {
				s.startAgent()
			}
			s.awaitReason("app", condition.Applied, condition.ReasonApplied)
			live := s.object(rendered.GetAPIVersion(), rendered.GetKind(), "changed")
			for path, want := range tc.want {
				if got := valueAt(live.Object, path); got != want {
					t.Errorf("%s is %s, want %s", path, got, want)
				}
			}
			s.deleteComponent("app")
		})
	}
}

// valueAt formats the value at a dotted path, or returns "null".
func valueAt(value any, path string) string {
	for _, step := range strings.Split(path, ".") {
		switch node := value.(type) {
		case map[string]any:
			value = node[step]
		case []any:
			var index int
			if _, err := fmt.Sscan(step, &index); err != nil || index >= len(node) {
				return "null"
			}
			value = node[index]
		default:
			return "null"
		}
	}
	if value == nil {
		return "null"
	}
	return fmt.Sprint(value)
}

// Adoption and update happen in one step.
func TestAdoptionReplacesConflictingPort(t *testing.T) {
	s := newSpoke(t)
	for _, manager := range []string{"kubectl-client-side-apply", "kubectl-create", "helm", "somebody-else"} {
		t.Run(manager, func(t *testing.T) {
			before := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(service("ports: [{name: http, port: 80}]")), before); err != nil {
				t.Fatal(err)
			}
			before.SetNamespace(s.ns)
			testkit.Must(s.t, s.client.Create(t.Context(), before, client.FieldOwner(manager)))
			s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, service("ports: [{name: http, port: 8080}]"))))
			s.awaitHealth("app", "r1", true)
			live := s.object("v1", "Service", "changed")
			if ports, _, _ := unstructured.NestedSlice(live.Object, "spec", "ports"); len(ports) != 1 || valueAt(live.Object, "spec.ports.0.port") != "8080" {
				t.Errorf("its ports are %v, want 8080 alone", ports)
			}
			s.deleteComponent("app")
		})
	}
}
