package helm_test

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/kube"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// in returns a read-only view of another namespace.
func (s *spoke) in(namespace string) *spoke {
	other := *s
	other.component.Namespace = namespace
	return &other
}

func (s *spoke) targeting(namespace string, chrt *chart.Chart, more ...string) map[string]any {
	parameters := s.packaged(chrt, map[string]any{"targetNamespace": namespace, "correctDrift": true})
	for _, flag := range more {
		parameters[flag] = true
	}
	return parameters
}

func TestReleaseMovesBetweenNamespaces(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	first, second, role := s.component.Namespace+"-a", s.component.Namespace+"-b", strings.ToLower(rand.Text())
	chrt := newChart("1.0.0",
		templateFile("where", "{apiVersion: v1, kind: ConfigMap, metadata: {name: where}, data: {namespace: {{ .Release.Namespace }} }}"),
		templateFile("hook", "{apiVersion: v1, kind: ConfigMap, metadata: {name: hook, annotations: {helm.sh/hook: pre-install}}}"),
		templateFile("last", "{apiVersion: v1, kind: ConfigMap, metadata: {name: last, annotations: {helm.sh/hook: pre-delete}}}"),
		templateFile("role", "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: "+role+", annotations: {helm.sh/resource-policy: keep}}}"),
		templateFile("claim", "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"))
	s.retries(helm.Upgrade, "missing", s.targeting(first+"-typo", chrt), "set createNamespace: true") // its delete hook has no namespace to run in
	returns := s.must(helm.Upgrade, "install", s.targeting(first, chrt, "createNamespace"))
	if returns["namespace"] != first || s.in(first).configMap("where")["namespace"] != first || s.configMap("where") != nil || s.in(first).history("db") != nil {
		t.Errorf("the release is not in %s with its records in %s: %v", first, s.component.Namespace, returns)
	}
	s.must(helm.Upgrade, "prune", s.targeting(first, withoutExtra("2.0.0", chrt.Templates[3:]...)))
	if s.in(first).configMap("db-extra") != nil {
		t.Error("an object is not pruned")
	}

	s.retries(helm.Upgrade, "typo", s.targeting(second, chrt), "stays in namespace "+first)
	s.refuses(helm.Upgrade, "unmanaged", map[string]any{"chart": "./chart"}, "set targetNamespace: "+first)
	if s.in(first).configMap("where") == nil {
		t.Fatal("a move that cannot succeed has uninstalled the release")
	}
	s.must(helm.Upgrade, "move", s.targeting(second, chrt, "createNamespace"))
	s.wantRecords("db", "1 deployed")
	claim, kept := &corev1.PersistentVolumeClaim{}, &rbacv1.ClusterRole{}
	testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKey{Namespace: first, Name: "data"}, claim), spokeClient.Get(t.Context(), client.ObjectKey{Name: role}, kept))
	if s.in(first).configMap("where") != nil || s.in(second).configMap("hook") == nil || claim.DeletionTimestamp != nil ||
		kept.Annotations["meta.helm.sh/release-namespace"] != second {
		t.Errorf("the release has not moved, or has lost its data: %v %v", claim, kept)
	}

	s.must(helm.Uninstall, "delete", map[string]any{"managed": true})
	namespace := &corev1.Namespace{}
	testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKey{Name: second}, namespace))
	if s.in(second).configMap("where") != nil || namespace.DeletionTimestamp != nil {
		t.Error("the uninstall has left an object, or has deleted the namespace")
	}
}

func TestTargetNamespaceRequiresPermissions(t *testing.T) {
	t.Parallel()
	s, tenant := newSpoke(t), newSpoke(t)
	target, chrt := tenant.component.Namespace, newChart("1.0.0")
	s.allow("*", "*")
	await := func(event string, parameters map[string]any, want string) { // a new permission takes a moment
		testkit.Until(t, waitTimeout, event+" returns "+want, func() string {
			if _, err := s.finish(helm.Upgrade, event, parameters); !strings.Contains(fmt.Sprint(err), want) {
				return fmt.Sprint(err)
			}
			return ""
		})
	}
	const success = "<nil>"
	await("install", s.packaged(chrt, nil), success)
	s.retries(helm.Upgrade, "create", s.targeting(target+"-new", chrt, "createNamespace"), "cannot create resource")
	tenant.allow("configmaps", "get")
	await("move", s.targeting(target, chrt), "may not create it")
	if s.configMap("db-settings") == nil || tenant.configMap("db-settings") != nil {
		t.Fatal("the release has moved without the permission")
	}
	tenant.allow("configmaps", "*")
	await("granted", s.targeting(target, chrt, "createNamespace"), success) // it exists, so it needs no permission for namespaces
	if s.configMap("db-settings") != nil || tenant.configMap("db-settings") == nil {
		t.Error("the release has not moved")
	}
}

// To Helm, these are all the same release.
func TestSameNameAndTargetConflict(t *testing.T) {
	t.Parallel()
	first, second, home := newSpoke(t), newSpoke(t), newSpoke(t)
	target, chrt := home.component.Namespace, newChart("1.0.0")
	first.must(helm.Upgrade, "install", first.targeting(target, chrt))
	for _, other := range []*spoke{second, home} {
		other.retries(helm.Upgrade, "install", other.targeting(target, chrt), "belongs to release "+first.component.Namespace+"/db")
		other.wantRecords("db")
	}
	home.must(helm.Upgrade, "take", home.targeting(target, chrt, "takeOver"))
	second.retries(helm.Upgrade, "again", second.targeting(target, chrt), "belongs to release "+target+"/db")
	first.newMonitor().await("was taken over by Helm release " + target + "/db")
	first.must(helm.Uninstall, "delete", map[string]any{"managed": true})
	if home.configMap("db-settings") == nil {
		t.Error("the uninstall has deleted an object of the release that took it over")
	}
	home.must(helm.Uninstall, "delete", map[string]any{"managed": true})
	second.must(helm.Upgrade, "free", second.targeting(target, chrt))
}

// Flux stores a release in the namespace of its HelmRelease, whatever its target.
func TestTakeOverWithSeparateStorageNamespace(t *testing.T) {
	t.Parallel()
	s, target := newSpoke(t), newSpoke(t)
	config, err := helm.Configuration(t.Context(), spokeConfig, s.component.Namespace)
	testkit.Must(t, err)
	config.KubeClient.(*kube.Client).Namespace = target.component.Namespace
	install := action.NewInstall(config)
	install.ReleaseName, install.Namespace, install.DisableOpenAPIValidation = "db", target.component.Namespace, true
	_, err = install.Run(newChart("1.0.0"), nil)
	testkit.Must(t, err)

	s.retries(helm.Upgrade, "elsewhere", s.packaged(newChart("1.0.0"), map[string]any{"takeOver": true}), "set targetNamespace: "+target.component.Namespace)
	s.must(helm.Upgrade, "take", s.targeting(target.component.Namespace, withoutExtra("2.0.0"), "takeOver"))
	s.wantRecords("db", "1 superseded", "2 deployed")
	if target.configMap("db-settings")["kind"] != "upgrade" || target.configMap("db-extra") != nil {
		t.Error("the release is not upgraded in place and pruned")
	}
	s.newMonitor().await("")
}
