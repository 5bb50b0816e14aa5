package commands

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestPkgPublish(t *testing.T) {
	namespace := newFixture(t).namespace
	startPackages(t)
	hubClient, err := clusterClient("")
	if err == nil {
		err = hubClient.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "team"}})
	}
	if err != nil {
		t.Fatal(err)
	}
	expect := func(want string, args ...string) string {
		t.Helper()
		got := runRoot(t, append(append([]string{"pkg"}, args...), "-n", namespace, "--timeout", waitTimeout.String())...)
		if !strings.Contains(got, want) {
			t.Fatalf("%v prints %q, want %q", args, got, want)
		}
		return got
	}
	write := func(dir, data string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, "settings.yaml"), []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: "+data+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	plain, pulled, stale := t.TempDir(), t.TempDir(), t.TempDir()
	write(plain, "{size: small}")
	expect("set --package", "publish", plain)
	expect("there is no Repository other", "publish", plain, "--package", "shop", "-r", "other")
	testkit.Must(t, os.WriteFile(filepath.Join(plain, "id_rsa"), []byte("key"), 0o600))
	expect("Not delivered: id_rsa (not a .yaml, .yml or .json file)\nshop is published as revision 1", "publish", plain, "--package", "shop")
	expect("unchanged at revision 1", "publish", plain, "--package", "shop")

	first := regexp.MustCompile(`team\.shop\.deploy-1-\w+`).FindString(runRoot(t, "get", "packagerevisions", "-n", namespace))
	expect("files changed", "pull", first, pulled)
	if _, err := os.Stat(filepath.Join(pulled, "id_rsa")); !os.IsNotExist(err) {
		t.Errorf("a file that is not delivered was uploaded: %v", err)
	}
	expect("files changed", "pull", first, stale)
	expect("unchanged at revision 1", "publish", pulled)
	write(pulled, "[wrong]")
	expect("cannot be proposed", "publish", pulled)
	write(pulled, "{size: large}")
	expect("published as revision 2", "publish", pulled)
	write(pulled, "{size: huge}")
	testkit.Must(t, os.WriteFile(filepath.Join(pulled, ".env"), []byte("a=b"), 0o600))
	if got := expect("published as revision 3", "publish", pulled); !strings.Contains(got, "warning: hidden files") || !strings.Contains(got, "Stored on the hub, but not applied to clusters: .env") {
		t.Errorf("a package with a hidden file prints %q", got)
	}
	write(stale, "{size: tiny}")
	expect("revision 3 was published after the one that you pulled", "publish", stale)
}

func TestDeployRejectsUnusedGitFlags(t *testing.T) {
	for args, want := range map[string]string{
		"deploy shop . --branch main":                                      "--branch needs the URL",
		"deploy shop . --git https://git.example.com/shop":                 "cannot be combined",
		"deploy shop --git https://git.example.com/shop --username reader": "cannot be combined",
	} {
		if got := runRoot(t, strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s prints %q, want %q", args, got, want)
		}
	}
}
