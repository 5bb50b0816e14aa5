package charts_test

import (
	"context"
	"crypto/tls"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/program"
)

// checkMetrics checks that an installed program can serve secure metrics, and only to clients with its metrics-reader
// role.
func checkMetrics(t *testing.T, program string) {
	awaitPermission(t, program, authorizationv1.SubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
		Verb: "create", Group: authorizationv1.GroupName, Resource: "subjectaccessreviews",
	}})
	address := serve(t, login(t, program))
	reader, unauthorized := account(t, program+"-reader"), account(t, program+"-stranger")
	bind(t, reader, program+"-metrics-reader")
	awaitPermission(t, reader, authorizationv1.SubjectAccessReviewSpec{
		NonResourceAttributes: &authorizationv1.NonResourceAttributes{Path: "/metrics", Verb: "get"},
	})
	for name, c := range map[string]struct {
		token string
		want  int
	}{
		"anonymous":    {"", http.StatusUnauthorized},
		"unauthorized": {login(t, unauthorized).BearerToken, http.StatusForbidden},
		"reader":       {login(t, reader).BearerToken, http.StatusOK},
	} {
		if got := scrape(t, address, c.token); got != c.want {
			t.Errorf("%s: got status %d, want %d", name, got, c.want)
		}
	}
}

// serve serves metrics until the test ends, and returns their URL.
func serve(t *testing.T, config *rest.Config) string {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	server, err := metricsserver.NewServer(program.MetricsOptions("127.0.0.1:0", true), config, client)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		defer close(done)
		done <- server.Start(ctx)
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	for {
		if address := server.(interface{ GetBindAddr() string }).GetBindAddr(); address != "" {
			return "https://" + address + "/metrics"
		}
		select {
		case err := <-done:
			t.Fatal(err)
		case <-time.After(time.Millisecond):
		}
	}
}

func scrape(t *testing.T, url, token string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode
}

// login returns a config that authenticates as a ServiceAccount.
func login(t *testing.T, account string) *rest.Config {
	t.Helper()
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := plane.TokenKubeconfig(t.Context(), namespace, account, path); err != nil {
		t.Fatal(err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", path)
	if err != nil {
		t.Fatal(err)
	}
	return config
}

func account(t *testing.T, name string) string {
	t.Helper()
	serviceAccount := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if _, err := admin(t).CoreV1().ServiceAccounts(namespace).Create(t.Context(), serviceAccount, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	return name
}

func bind(t *testing.T, account, role string) {
	t.Helper()
	_, err := admin(t).RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: account},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: account}},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
}

func awaitPermission(t *testing.T, account string, review authorizationv1.SubjectAccessReviewSpec) {
	t.Helper()
	review.User = "system:serviceaccount:" + namespace + ":" + account
	testplane.AwaitRight(t, plane.RESTConfig(), review)
}

func admin(t *testing.T) kubernetes.Interface {
	t.Helper()
	client, err := kubernetes.NewForConfig(plane.RESTConfig())
	if err != nil {
		t.Fatal(err)
	}
	return client
}
