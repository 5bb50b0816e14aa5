package commands

import (
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/connection"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestHintsIncludeNamespaceAndContext(t *testing.T) {
	t.Cleanup(func() { terminal.Namespace, terminal.Context = "", "" })
	f := newFixture(t)
	kubeconfig, err := clientcmd.NewDefaultClientConfigLoadingRules().Load()
	if err != nil {
		t.Fatal(err)
	}
	paused := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "shop"}}
	paused.Spec.Paused, paused.Spec.Placement.Clusters = true, []string{"dev"}
	paused.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: "web"}}
	f.create(paused)
	f.create(&corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "web"}, Spec: corev1alpha1.ComponentSpec{Type: "web"}})
	scopeFlags := " -n " + f.namespace + " --context " + kubeconfig.CurrentContext
	for command, want := range map[string]string{
		"get component web":                "wheel why component web" + scopeFlags,
		"why component missing":            "wheel get component -A --context " + kubeconfig.CurrentContext,
		"tree component web":               "wheel why component web" + scopeFlags,
		"rollout undo application shop":    "wheel rollout resume application shop" + scopeFlags,
		"pkg log shop.shop.main":           "wheel get packagerevision" + scopeFlags,
		"changeorder status fix":           "wheel get changeorder" + scopeFlags,
		"rollout refresh application shop": "wheel rollout status application shop" + scopeFlags,
	} {
		if out, _ := f.wheel(rootCommand(), append(strings.Fields(command), "--context", kubeconfig.CurrentContext)...); !strings.Contains(out, want) {
			t.Errorf("%s: %q is not in %s", command, want, out)
		}
	}
}

func TestKubeconfigAndImpersonationFlags(t *testing.T) {
	t.Cleanup(func() {
		terminal.Namespace, terminal.Context = "", ""
		connection.Use(connection.Flags{})
	})
	f := newFixture(t)
	path := os.Getenv("KUBECONFIG")
	t.Setenv("KUBECONFIG", os.DevNull)
	for _, tc := range []struct {
		args []string
		want string
	}{
		{nil, "--kubeconfig"},
		{[]string{"--kubeconfig", path}, "wheel get space -A --kubeconfig " + path},
		{[]string{"--kubeconfig", path + ".missing"}, path + ".missing"},
		{[]string{"--kubeconfig", path, "--as", "dev"}, `User "dev" cannot list`},
		{[]string{"--kubeconfig", path, "--as", "a dev", "--as-group", "system:masters"}, "--as 'a dev' --as-group system:masters"},
		{[]string{"--kubeconfig", path, "--as="}, "--as must name a user"},
		{[]string{"--kubeconfig", path, "--as-group", "a"}, "add --as"},
	} {
		if out, code := f.wheel(rootCommand(), append([]string{"get", "space", "missing"}, tc.args...)...); code != 1 || !strings.Contains(out, tc.want) {
			t.Errorf("%v: exit code %d, and %q is not in %s", tc.args, code, tc.want, out)
		}
	}
}
