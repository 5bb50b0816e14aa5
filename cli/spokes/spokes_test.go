package spokes

import (
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// kubeconfig writes a kubeconfig with a hub and the given contexts, and sets KUBECONFIG.
func kubeconfig(t *testing.T, contexts ...string) {
	t.Helper()
	config := clientcmdapi.NewConfig()
	config.AuthInfos["me"] = &clientcmdapi.AuthInfo{Token: "secret"}
	for _, name := range append(contexts, "hub") {
		config.Clusters[name] = &clientcmdapi.Cluster{Server: "https://" + name + ".example"}
		config.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: "me"}
	}
	config.CurrentContext = "hub"
	file := filepath.Join(t.TempDir(), "config")
	if err := clientcmd.WriteToFile(*config, file); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", file)
}

func TestConfig(t *testing.T) {
	kubeconfig(t, "dev", "admin@prod")
	clusters, err := New(Options{Contexts: map[string]string{"prod": "admin@prod", "lost": "nowhere"}})
	if err != nil {
		t.Fatal(err)
	}
	for cluster, want := range map[string]string{"dev": "https://dev.example dev", "prod": "https://admin@prod.example admin@prod"} {
		config, context, err := clusters.Config(cluster)
		if err != nil || config.Host+" "+context != want {
			t.Errorf("%s: got %v %s, %v", cluster, config, context, err)
		}
	}
	if _, _, err := clusters.Config("test"); !errors.Is(err, errNoContext) {
		t.Errorf("a cluster without a context: %v", err)
	}
	if _, _, err := clusters.Config("lost"); err == nil || !strings.Contains(err.Error(), "no context nowhere") {
		t.Errorf("a missing context: %v", err)
	}
}

// OCM's cluster-proxy serves each cluster under its name, and accepts the hub's token.
func TestConfigUsesProxy(t *testing.T) {
	request := ""
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request = r.URL.Path + " " + r.Header.Get("Authorization")
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"major":"1"}`))
	}))
	defer proxy.Close()
	ca := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	kubeconfig(t)
	clusters, err := New(Options{Proxy: proxy.URL + "/", ProxyCA: ca})
	if err != nil {
		t.Fatal(err)
	}
	config, context, err := clusters.Config("prod")
	if err != nil || context != "" {
		t.Fatal(context, err)
	}
	if _, err := kubernetes.NewForConfigOrDie(config).ServerVersion(); err != nil || request != "/prod/version Bearer secret" {
		t.Errorf("got request %q, %v", request, err)
	}
}
