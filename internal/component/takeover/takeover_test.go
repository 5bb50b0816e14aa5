package takeover

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func decode(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	decoded := &unstructured.Unstructured{}
	testkit.Must(t, yaml.Unmarshal([]byte(text), &decoded.Object))
	return decoded
}

const dns = `
kind: Service
metadata:
  annotations: {tool: a, user: b}
  managedFields:
    - manager: argocd-controller
      operation: Update
      fieldsV1:
        f:metadata: {f:annotations: {.: {}, f:tool: {}}}
        f:spec:
          f:type: {}
          f:ports:
            'k:{"port":53,"protocol":"TCP"}': {.: {}, f:name: {}, f:port: {}, f:protocol: {}}
            'k:{"port":53,"protocol":"UDP"}': {.: {}, f:name: {}, f:port: {}, f:protocol: {}, f:appProtocol: {}}
            'k:{"port":80,"protocol":"TCP"}': {.: {}, f:name: {}, f:port: {}, f:protocol: {}}
    - {manager: user, operation: Update, fieldsV1: {f:metadata: {f:annotations: {f:user: {}}}}}
    - {manager: argocd-controller, operation: Update, subresource: scale, fieldsV1: {f:spec: {f:replicas: {}}}}
spec:
  type: NodePort
  replicas: 2
  clusterIP: unowned
  ports: [{name: tcp, port: 53, protocol: TCP}, {name: udp, port: 53, protocol: UDP, appProtocol: dns}, {name: http, port: 80, protocol: TCP}]
`

func TestWithoutUnrendered(t *testing.T) {
	got, err := WithoutUnrendered(decode(t, dns), decode(t, `spec: {ports: [{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP, appProtocol: dns}]}`), ByTool)
	testkit.Must(t, err)
	got.SetManagedFields(nil)
	want := decode(t, `{kind: Service, metadata: {annotations: {user: b}},
spec: {replicas: 2, clusterIP: unowned, ports: [{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP, appProtocol: dns}]}}`)
	if diff := cmp.Diff(want.Object, got.Object); diff != "" {
		t.Error(diff)
	}
}

func TestClientSideApplyDefaultsAreKept(t *testing.T) {
	live := decode(t, dns)
	live.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: `{"kind":"Service","spec":{"ports":[{"name":"http","port":80}]}}`})
	got, err := WithoutUnrendered(live, decode(t, `spec: {}`), ByTool)
	testkit.Must(t, err)
	if spec := fmt.Sprint(got.Object["spec"]); !strings.Contains(spec, "NodePort") || strings.Contains(spec, "http") {
		t.Errorf("the spec is %s", spec)
	}
	entries, err := Transfer(live, ByTool, Owner{"agent", metav1.ManagedFieldsOperationApply})
	testkit.Must(t, err)
	if taken := string(entries[len(entries)-1].FieldsV1.Raw); strings.Contains(taken, "f:type") || !strings.Contains(taken, "f:name") {
		t.Errorf("the agent owns %s", taken)
	}
}

func TestContender(t *testing.T) {
	for rendered, want := range map[string]bool{
		`spec: {type: ClusterIP}`:                  true,
		`spec: {ports: [{name: other, port: 80}]}`: true,
		`spec: {type: NodePort, replicas: 3, ports: [{name: tcp, port: 53}, {name: new, port: 81}]}`: false,
		`metadata: {annotations: {user: other}}`:                                                     false,
	} {
		if entry, err := Contender(decode(t, dns), decode(t, rendered)); err != nil || (entry != nil) != want {
			t.Errorf("%s: got %v and %v, want a contender: %v", rendered, entry, err, want)
		}
	}
}

func TestTransferSkipsToolsOwnKinds(t *testing.T) {
	release := decode(t, `{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {managedFields: [
{manager: kustomize-controller, operation: Apply, fieldsV1: {f:spec: {}}}, {manager: helm-controller, operation: Update, fieldsV1: {f:metadata: {f:finalizers: {}}}}]}}`)
	entries, err := Transfer(release, ByToolOrCommand, Owner{"agent", metav1.ManagedFieldsOperationApply})
	if err != nil || len(entries) != 2 || entries[0].Manager != "helm-controller" || string(entries[1].FieldsV1.Raw) != `{"f:spec":{}}` {
		t.Errorf("got %v and %v", entries, err)
	}
}

func TestReferencesOf(t *testing.T) {
	for metadata, want := range map[string]string{
		`labels: {helm.toolkit.fluxcd.io/name: a, helm.toolkit.fluxcd.io/namespace: b}`:                "HelmRelease b/a",
		`labels: {kustomize.toolkit.fluxcd.io/namespace: b}`:                                           "",
		`annotations: {argocd.argoproj.io/tracking-id: "a:rbac.authorization.k8s.io/Role:x/system:r"}`: "Application /a",
		`annotations: {argocd.argoproj.io/tracking-id: "b_a:/Role:x/system:r"}`:                        "Application b/a",
		`annotations: {argocd.argoproj.io/tracking-id: "a:/Role:x/copied"}`:                            "",
		`labels: {app.kubernetes.io/instance: a}`:                                                      "",
		`labels: {app.kubernetes.io/instance: a}, managedFields: [{manager: argocd-controller}]`:       "Application /a",
		`annotations: {objectset.rio.cattle.io/id: default-a-cattle-fleet-local-system}`:               "BundleDeployment /a",
		`annotations: {objectset.rio.cattle.io/id: "default-a,b=c"}`:                                   "",
	} {
		var got []string
		for _, ref := range referencesOf(decode(t, `{kind: Role, metadata: {name: "system:r", `+metadata+`}}`)) {
			got = append(got, ref.kind.Kind+" "+ref.namespace+"/"+ref.name)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", metadata, got, want)
		}
	}
}

func TestSourceReconciles(t *testing.T) {
	const ready, automated = "conditions: [{type: Ready, status: 'True'}]", "spec: {syncPolicy: {automated: {}}}"
	role := decode(t, `{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {namespace: x, name: "system:r"}}`)
	for _, test := range []struct {
		tool   Tool
		fields string
		want   bool
	}{
		{Flux, "spec: {}", true},
		{Flux, "spec: {suspend: true}", false},
		{Flux, "status: {inventory: {entries: [{id: x_system__r_rbac.authorization.k8s.io_Role}]}, " + ready + "}", true},
		{Flux, "status: {inventory: {entries: []}, " + ready + "}", false},
		{Flux, "status: {inventory: {entries: []}}", true},
		{ArgoCD, automated, true},
		{ArgoCD, "spec: {syncPolicy: {automated: {enabled: false}}}", false},
		{ArgoCD, "spec: {}", false},
		{ArgoCD, "operation: {sync: {}}", true},
		{ArgoCD, "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}", true},
		{ArgoCD, automated + ", metadata: {annotations: {argocd.argoproj.io/skip-reconcile: 'true'}}", false},
		{ArgoCD, automated + ", status: {resources: [{kind: Service, namespace: x, name: other}]}", false},
		{ArgoCD, automated + ", status: {resources: [{group: rbac.authorization.k8s.io, kind: Role, namespace: x, name: 'system:r'}]}", true},
		{Fleet, "spec: {paused: true}", false},
	} {
		source, err := newSource(test.tool, schema.GroupVersionResource{}, decode(t, "{kind: Kustomization, "+test.fields+"}"))
		if testkit.Must(t, err); source.reconciles(role) != test.want {
			t.Errorf("%s with %s: want %v", test.tool, test.fields, test.want)
		}
	}
	source, err := newSource(Flux, schema.GroupVersionResource{}, decode(t, "kind: Kustomization"))
	role.SetAnnotations(map[string]string{"kustomize.toolkit.fluxcd.io/reconcile": "disabled"})
	if testkit.Must(t, err); source.reconciles(role) {
		t.Error("Flux reconciles an object that opts out")
	}
}

func TestRevertBackoff(t *testing.T) {
	reverts, start := NewReverts(), time.Now()
	for _, step := range []struct{ written, now, want time.Duration }{
		{0, 0, minBackoff}, {0, minBackoff, 0}, {time.Minute, time.Minute, 2 * minBackoff}, {3 * time.Hour, 3 * time.Hour, minBackoff},
	} {
		if got := reverts.remaining("uid", &metav1.Time{Time: start.Add(step.written)}, start.Add(step.now)); got != step.want {
			t.Errorf("%+v: got %s", step, got)
		}
	}
}
