package commands

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const definitions = "../../../examples/definitions"

// wheelRender runs `wheel render` with args.
func wheelRender(t *testing.T, args ...string) (output, warnings string, err error) {
	t.Helper()
	command := renderCommand()
	var out, errOut bytes.Buffer
	command.SetOut(&out)
	command.SetErr(&errOut)
	command.SilenceUsage, command.SilenceErrors = true, true
	command.SetArgs(append([]string{"--definitions", definitions}, args...))
	err = command.ExecuteContext(t.Context())
	return out.String(), errOut.String(), err
}

// asKubectl reads objects as kubectl diff -f - and kubectl apply -f - do.
func asKubectl(t *testing.T, output string) []*resource.Info {
	t.Helper()
	infos, err := resource.NewLocalBuilder().Unstructured().Stream(strings.NewReader(output), "stdin").Flatten().Do().Infos()
	if err != nil {
		t.Fatalf("invalid kubectl input: %v\n%s", err, output)
	}
	return infos
}

func TestRenderOutputIsKubectlInput(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, format := range []string{"yaml", "json"} {
		output, warnings, err := wheelRender(t, "-f", definitions+"/site.yaml", "-o", format)
		if err != nil || warnings != "" {
			t.Fatalf("%v, warnings %s", err, warnings)
		}
		objects := asKubectl(t, output)
		if len(objects) != 3 {
			t.Errorf("kubectl reads %d objects in %s", len(objects), output)
		}
		for _, info := range objects {
			object := info.Object.(*unstructured.Unstructured)
			object.SetNamespace(f.namespace)
			if err := f.client.Create(t.Context(), object, client.DryRunAll); err != nil {
				t.Errorf("dry-run create: %v", err)
			}
		}
	}
	if output, _, err := wheelRender(t, "-f", definitions+"/batch.yaml"); err != nil || !strings.HasPrefix(output, "# output: output\napiVersion: batch/v1\n") {
		t.Errorf("got %v: %s", err, output)
	}
}

func TestRenderWarnsAboutPendingOutputs(t *testing.T) {
	output, warnings, err := wheelRender(t, "-f", definitions+"/stack.yaml")
	if err != nil || warnings != "warning: output frontend waits for context.outputs.backend.status.exports.host\n" {
		t.Errorf("got %v, warnings %q", err, warnings)
	}
	if !strings.Contains(output, "name: shop-backend") || strings.Contains(output, "shop-frontend") {
		t.Errorf("got %s", output)
	}
	live := filepath.Join(t.TempDir(), "context.yaml")
	if err := os.WriteFile(live, []byte("outputs: {backend: {status: {exports: {host: there}}}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	output, warnings, err = wheelRender(t, "-f", definitions+"/stack.yaml", "--values", live)
	if err != nil || warnings != "" || !strings.Contains(output, "BACKEND: http://there:8080") {
		t.Errorf("with the backend live: got %v, warnings %q: %s", err, warnings, output)
	}
}

// The file for --status is optional, and so is the equals sign.
func TestRenderCommandStatus(t *testing.T) {
	for name, tc := range map[string]struct {
		args []string
		want string
	}{
		"separate argument": {[]string{"--status", definitions + "/site-live.yaml"}, "isHealthy: true"},
		"equals sign":       {[]string{"--status=" + definitions + "/site-live.yaml"}, "isHealthy: true"},
		"without a file":    {[]string{"--status"}, "isHealthy: false"},
	} {
		output, _, err := wheelRender(t, append([]string{"-f", definitions + "/site.yaml"}, tc.args...)...)
		if err != nil || !strings.Contains(output, tc.want) {
			t.Errorf("%s: got %v: %s", name, err, output)
		}
	}
}

func TestRenderCommandErrors(t *testing.T) {
	for name, tc := range map[string]struct {
		args []string
		want string
	}{
		"no component":      {nil, `required flag(s) "filename" not set`},
		"an unknown output": {[]string{"-f", definitions + "/site.yaml", "-o", "xml"}, `unknown output "xml": use yaml or json`},
		"extra argument":    {[]string{"-f", definitions + "/site.yaml", "more"}, `unknown command "more"`},
		"no file":           {[]string{"-f", "none.yaml"}, "none.yaml"},
	} {
		if _, _, err := wheelRender(t, tc.args...); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want %q in it", name, err, tc.want)
		}
	}
}
