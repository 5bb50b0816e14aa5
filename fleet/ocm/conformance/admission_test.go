package conformance

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	certutil "k8s.io/client-go/util/cert"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/admission"
)

// TestAdmission covers the hub's validation of works.
func TestAdmission(t *testing.T) {
	f := &fixture{T: t, namespace: "admission", cluster: "admission", hub: secondHub}
	f.must(secondHub.Create(t.Context(), namespaceOf(f.cluster)))
	good := manifestWork{name: "good", manifests: []object{f.configMap("cm", "")}}
	f.await("the webhook's server", func() error { return f.dryRunCreate(secondHub, good) })

	unnamed := f.configMap("", "")
	generated := f.configMap("cm", "")
	generated.SetGenerateName("cm-")
	versionless := f.configMap("cm", "")
	versionless.SetAPIVersion("")
	for name, tc := range map[string]struct {
		manifests []object
		want      string
	}{
		"NoManifests":  {nil, "manifests should not be empty"},
		"TooLarge":     {[]object{f.configMap("cm", strings.Repeat("x", 512*1000))}, "bytes which exceeds the 512000 limit"},
		"Duplicate":    {[]object{f.configMap("cm", "one"), f.configMap("cm", "two")}, "duplicate manifest for resource admission/cm with resource type v1.ConfigMap"},
		"NoName":       {[]object{unnamed}, "name must be set in manifest"},
		"GenerateName": {[]object{generated}, "generateName must not be set in manifest"},
		"NoAPIVersion": {[]object{versionless}, "manifests[0].apiVersion: Invalid value"},
	} {
		t.Run(name, func(t *testing.T) {
			err := f.dryRunCreate(secondHub, manifestWork{name: strings.ToLower(name), manifests: tc.manifests})
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("got %v, want an error with %q", err, tc.want)
			}
		})
	}
	t.Run("WithinLimit", func(t *testing.T) {
		full := f.configMap("cm", strings.Repeat("x", 511*1000))
		f.must(f.dryRunCreate(secondHub, manifestWork{name: "full", manifests: []object{full}}))
	})
	t.Run("Executor", func(t *testing.T) { executorRequiresPermission(t, f, good) })
}

// dryRunCreate returns the result of creating the work in dry-run mode.
func (f *fixture) dryRunCreate(as client.Client, w manifestWork) error {
	work := newObject("work.open-cluster-management.io/v1", "ManifestWork", f.cluster, w.name, map[string]any{"spec": w.spec()})
	return as.Create(context.Background(), work, client.DryRunAll)
}

func executorRequiresPermission(t *testing.T, f *fixture, w manifestWork) {
	config := secondHub.RESTConfig()
	config.Impersonate = rest.ImpersonationConfig{UserName: "author"}
	author, err := newClient(config)
	f.must(err)
	f.allowAuthor(rbacv1.PolicyRule{APIGroups: []string{workv1.GroupName}, Resources: []string{"manifestworks"}, Verbs: []string{"create"}})
	f.await("the author's permission to create works", func() error { return f.dryRunCreate(author, w) })

	w.executor = &workv1.ManifestWorkExecutor{Subject: workv1.ManifestWorkExecutorSubject{
		Type:           workv1.ExecutorSubjectTypeServiceAccount,
		ServiceAccount: &workv1.ManifestWorkSubjectServiceAccount{Namespace: "default", Name: "powerful"},
	}}
	err = f.dryRunCreate(author, w)
	want := "user author cannot manipulate the Manifestwork with executor default/powerful in namespace admission"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}

	f.allowAuthor(rbacv1.PolicyRule{
		APIGroups: []string{workv1.GroupName}, Resources: []string{"manifestworks"}, Verbs: []string{"execute-as"},
		ResourceNames: []string{"system:serviceaccount:default:powerful"},
	})
	f.await("the author's permission to execute", func() error { return f.dryRunCreate(author, w) })
}

// allowAuthor grants a rule to the user "author".
func (f *fixture) allowAuthor(rule rbacv1.PolicyRule) {
	f.Helper()
	role := &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: f.cluster, GenerateName: "author-"}, Rules: []rbacv1.PolicyRule{rule}}
	f.must(f.hub.Create(f.Context(), role))
	f.must(f.hub.Create(f.Context(), &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.cluster, Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name},
		Subjects:   []rbacv1.Subject{{Kind: "User", Name: "author"}},
	}))
}

// startAdmission serves the second hub's webhooks from the implementation under test, and returns a function that stops
// them.
func startAdmission(ctx context.Context) (stop func() error, err error) {
	const address = "127.0.0.1"
	cert, key, err := certutil.GenerateSelfSignedCertKey(address, []net.IP{net.ParseIP(address)}, nil)
	if err != nil {
		return nil, err
	}
	var url string
	if agentBinary() != "" {
		url, stop, err = serveBinary(cert, key)
	} else {
		url, stop, err = serveStandIn(ctx, cert, key)
	}
	if err != nil {
		return nil, err
	}
	return stop, admission.Install(ctx, secondHub.RESTConfig(), url, cert)
}

func serveStandIn(ctx context.Context, cert, key []byte) (url string, stop func() error, err error) {
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return "", nil, err
	}
	server, err := admission.Listen(ctx, secondHub.RESTConfig(), pair)
	if err != nil {
		return "", nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx) }()
	return server.URL(), func() error { cancel(); return <-done }, nil
}

func serveBinary(cert, key []byte) (url string, stop func() error, err error) {
	dir := filepath.Join(secondHub.Dir(), "webhook")
	port, err := freePort()
	if err != nil {
		return "", nil, err
	}
	err = errors.Join(
		os.MkdirAll(dir, 0o700),
		os.WriteFile(filepath.Join(dir, "tls.crt"), cert, 0o600),
		os.WriteFile(filepath.Join(dir, "tls.key"), key, 0o600))
	if err != nil {
		return "", nil, err
	}
	command := exec.Command(agentBinary(), "webhook-server", fmt.Sprintf("--port=%d", port), "--certdir="+dir,
		"--metrics-port=0", "--health-probe-port=0", "--kubeconfig="+secondHub.Kubeconfig())
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := command.Start(); err != nil {
		return "", nil, fmt.Errorf("cannot start OCM's webhook server: %w", err)
	}
	return fmt.Sprintf("https://127.0.0.1:%d", port), (&binary{command}).stop, nil
}
