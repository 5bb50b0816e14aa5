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

// objectsDefinition renders any objects, as they are.
func objectsDefinition() definition.Definition {
	return inline("objects", `
parameters: objects: [...{...}]
outputs: [for i, o in parameters.objects {name: "object-\(i)", value: o}]
`)
}

// objectsOf are the properties of objectsDefinition for some YAML documents.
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

// workload is a workload with some fields of its spec, and some of its pods' and of their container.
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

// Of fields of which an object may have one only, the API server filled in the other one, or somebody else wrote it: an apply alone is
// refused, or leaves both.
func TestTheOtherSideOfAnEitherOrGoes(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	const pods = "spec.template.spec."
	for name, tc := range map[string]struct {
		before, after string
		// others is what somebody else writes in between.
		others string
		// want are values by their path, and null is for what must not be there.
		want map[string]string
	}{
		"a Deployment that is to be recreated": {
			before: deployment("", ""), after: workload("Deployment", "replicas: 0, strategy: {type: Recreate},", "", ""),
			want: map[string]string{"spec.strategy.type": "Recreate", "spec.strategy.rollingUpdate": "null"},
		},
		"and back": {
			before: workload("Deployment", "replicas: 0, strategy: {type: Recreate},", "", ""),
			after:  workload("Deployment", "replicas: 0, strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 3}},", "", ""),
			want:   map[string]string{"spec.strategy.rollingUpdate.maxSurge": "3"},
		},
		"a StatefulSet that is updated by hand": {
			before: workload("StatefulSet", "replicas: 0, serviceName: changed,", "", ""),
			after:  workload("StatefulSet", "replicas: 0, serviceName: changed, updateStrategy: {type: OnDelete},", "", ""),
			want:   map[string]string{"spec.updateStrategy.type": "OnDelete", "spec.updateStrategy.rollingUpdate": "null"},
		},
		"a DaemonSet that is updated by hand": {
			before: workload("DaemonSet", "", "nodeSelector: {no: node},", ""),
			after:  workload("DaemonSet", "updateStrategy: {type: OnDelete},", "nodeSelector: {no: node},", ""),
			want:   map[string]string{"spec.updateStrategy.type": "OnDelete", "spec.updateStrategy.rollingUpdate": "null"},
		},
		"a volume that had no source": {
			before: deployment("volumes: [{name: files}],", ""), after: deployment("volumes: [{name: files, configMap: {name: files}}],", ""),
			want: map[string]string{pods + "volumes.0.configMap.name": "files", pods + "volumes.0.emptyDir": "null"},
		},
		"a volume that somebody replaced": {
			before: deployment("volumes: [{name: files, emptyDir: {}}],", ""), after: deployment("volumes: [{name: files, secret: {secretName: files}}],", ""),
			others: `{"spec":{"template":{"spec":{"volumes":[{"name":"files","hostPath":{"path":"/files"}}]}}}}`,
			want:   map[string]string{pods + "volumes.0.secret.secretName": "files", pods + "volumes.0.hostPath": "null"},
		},
		"a variable that somebody set": {
			before: deployment("", "env: [{name: A, value: old}]"),
			after:  deployment("", "env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]"),
			others: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","env":[{"name":"A","value":"theirs"}]}]}}}}`,
			want:   map[string]string{pods + "containers.0.env.0.valueFrom.fieldRef.fieldPath": "metadata.name", pods + "containers.0.env.0.value": "null"},
		},
		"a probe that somebody changed": {
			before: deployment("", "livenessProbe: {httpGet: {port: 80}}"), after: deployment("", "livenessProbe: {exec: {command: [ls]}}"),
			others: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","livenessProbe":{"tcpSocket":{"port":80}}}]}}}}`,
			want:   map[string]string{pods + "containers.0.livenessProbe.exec.command.0": "ls", pods + "containers.0.livenessProbe.tcpSocket": "null"},
		},
		"a hook that somebody changed": {
			before: deployment("", "lifecycle: {preStop: {exec: {command: [ls]}}}"), after: deployment("", "lifecycle: {preStop: {sleep: {seconds: 3}}}"),
			others: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","lifecycle":{"preStop":{"httpGet":{"port":80}}}}]}}}}`,
			want:   map[string]string{pods + "containers.0.lifecycle.preStop.sleep.seconds": "3", pods + "containers.0.lifecycle.preStop.httpGet": "null"},
		},
		"an account that is named no more": {
			before: deployment("serviceAccountName: robot,", ""), after: deployment("", ""),
			want: map[string]string{pods + "serviceAccountName": "null", pods + "serviceAccount": "null"},
		},
		"a port of a container that keeps its name": {
			before: deployment("", "ports: [{name: http, containerPort: 80}]"), after: deployment("", "ports: [{name: http, containerPort: 8080}]"),
			others: `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":"app:1","ports":[{"name":"http","containerPort":80,"protocol":"TCP"}]}]}}}}`,
			want:   map[string]string{pods + "containers.0.ports.0.containerPort": "8080", pods + "containers.0.ports.1": "null"},
		},
		"a port of a Service that keeps its name": {
			before: service("ports: [{name: http, port: 80}]"), after: service("ports: [{name: http, port: 8080}]"),
			others: `{"spec":{"ports":[{"name":"http","port":80,"protocol":"TCP","targetPort":81}]}}`,
			want:   map[string]string{"spec.ports.0.port": "8080", "spec.ports.1": "null"},
		},
		"a Service that becomes an alias": {
			before: service("ports: [{port: 80}]"), after: service("type: ExternalName, externalName: example.com"),
			want: map[string]string{"spec.externalName": "example.com", "spec.clusterIP": "null", "spec.ports": "null"},
		},
		"an alias that becomes a Service": {
			before: service("type: ExternalName, externalName: example.com"), after: service("ports: [{port: 80}]"),
			others: `{"spec":{"externalName":"example.org"}}`,
			want:   map[string]string{"spec.type": "ClusterIP", "spec.externalName": "null"},
		},
		"a Service that nodes do not offer any more": {
			before: service("type: NodePort, externalTrafficPolicy: Local, ports: [{port: 80}]"), after: service("ports: [{port: 80}]"),
			want: map[string]string{"spec.type": "ClusterIP", "spec.externalTrafficPolicy": "null", "spec.ports.0.nodePort": "null"},
		},
		"a Service without a load balancer any more": {
			before: service("type: LoadBalancer, externalTrafficPolicy: Local, ports: [{port: 80}]"), after: service("ports: [{port: 80}]"),
			others: `{"spec":{"loadBalancerSourceRanges":["10.0.0.0/8"]}}`,
			want:   map[string]string{"spec.type": "ClusterIP", "spec.healthCheckNodePort": "null", "spec.loadBalancerSourceRanges": "null"},
		},
		"a budget that somebody turned round": {
			before: `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: changed}, spec: {minAvailable: 1, selector: {matchLabels: {app: x}}}}`,
			after:  `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: changed}, spec: {minAvailable: 2, selector: {matchLabels: {app: x}}}}`,
			others: `{"spec":{"minAvailable":null,"maxUnavailable":1}}`,
			want:   map[string]string{"spec.minAvailable": "2", "spec.maxUnavailable": "null"},
		},
		"a backend of an Ingress": {
			before: `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: changed}, spec: {defaultBackend: {service: {name: x, port: {number: 80}}}}}`,
			after:  `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: changed}, spec: {defaultBackend: {resource: {kind: Bucket, name: x}}}}`,
			others: `{"spec":{"defaultBackend":{"service":{"name":"y","port":{"number":null,"name":"http"}}}}}`,
			want:   map[string]string{"spec.defaultBackend.resource.name": "x", "spec.defaultBackend.service": "null"},
		},
		"a key that leaves stringData": {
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
			if tc.others != "" {
				s.stopAgent() // so that what they write stays until the next revision
				s.patch(rendered.GetAPIVersion(), rendered.GetKind(), "changed", tc.others)
			}
			s.dispatch("app", "r2", objectsOf(t, tc.after))
			if tc.others != "" {
				s.startAgent()
			}
			s.awaitReason("app", condition.Applied, condition.ReasonApplied)
			live := s.object(rendered.GetAPIVersion(), rendered.GetKind(), "changed")
			for path, want := range tc.want {
				if got := at(live.Object, path); got != want {
					t.Errorf("%s is %s, want %s", path, got, want)
				}
			}
			s.deleteComponent("app")
		})
	}
}

// at is the value at a path of names and indexes, as text, or null.
func at(value any, path string) string {
	for _, step := range strings.Split(path, ".") {
		switch within := value.(type) {
		case map[string]any:
			value = within[step]
		case []any:
			var index int
			if _, err := fmt.Sscan(step, &index); err != nil || index >= len(within) {
				return "null"
			}
			value = within[index]
		default:
			return "null"
		}
	}
	if value == nil {
		return "null"
	}
	return fmt.Sprint(value)
}

// A Component takes over an object in the same step that changes it.
func TestWhatWasMadeByHandIsTakenOverAndChangedInOneStep(t *testing.T) {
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
			if ports, _, _ := unstructured.NestedSlice(live.Object, "spec", "ports"); len(ports) != 1 || at(live.Object, "spec.ports.0.port") != "8080" {
				t.Errorf("its ports are %v, want 8080 alone", ports)
			}
			s.deleteComponent("app")
		})
	}
}
