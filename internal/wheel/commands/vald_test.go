package commands

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/examples"
)

const valdExample = "../../../examples/vald/search.yaml"

// valdRender runs `wheel vald render` with args.
func valdRender(t *testing.T, args ...string) (output, warnings string, err error) {
	t.Helper()
	command := valdCommand()
	var out, errOut bytes.Buffer
	command.SetOut(&out)
	command.SetErr(&errOut)
	command.SilenceUsage, command.SilenceErrors = true, true
	command.SetArgs(append([]string{"render"}, args...))
	err = command.ExecuteContext(t.Context())
	return out.String(), errOut.String(), err
}

// write writes content to a temporary file, and returns its path.
func write(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestValdRenderCommand(t *testing.T) {
	output, warnings, err := valdRender(t, "-f", valdExample, "--env-file", "../../../examples/vald/hub.env", "--by-cluster", "-o", "json")
	if err != nil || warnings != "" {
		t.Fatalf("%v, warnings %s", err, warnings)
	}
	var clusters []struct {
		Cluster string
		Objects []unstructured.Unstructured
	}
	if err := json.Unmarshal([]byte(output), &clusters); err != nil || len(clusters) != 2 {
		t.Fatalf("got %d clusters, %v: %s", len(clusters), err, output)
	}
	for i, want := range []string{"prod-eu LoadBalancer agent", "dev-eu LoadBalancer general"} {
		object := clusters[i].Objects[0].Object
		service, _, _ := unstructured.NestedString(object, "spec", "gateway", "lb", "serviceType")
		nodes, _, _ := unstructured.NestedString(object, "spec", "agent", "nodeSelector", "type")
		if got := clusters[i].Cluster + " " + service + " " + nodes; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestValdRenderOutputIsKubectlInput(t *testing.T) {
	for _, format := range []string{"yaml", "json"} {
		output, _, err := valdRender(t, "-f", valdExample, "-o", format)
		if err != nil {
			t.Fatal(err)
		}
		if objects := asKubectl(t, output); len(objects) != 2 || objects[1].Name != "search-dev-eu" {
			t.Errorf("kubectl reads %d objects in %s", len(objects), output)
		}
		if format == "yaml" && !strings.Contains(output, "\n---\n# cluster: dev-eu\n") {
			t.Errorf("output lacks the cluster comment: %s", output)
		}
	}
}

func TestValdRenderCommandWarns(t *testing.T) {
	vor := write(t, strings.Replace(string(examples.Vald), "id: dev-eu", `id: ""`, 1))
	environment := write(t, "# a comment\n\nREQUIRE_NODEPOOL_MATCH=true\nAGENT_PODS=3\n")
	output, warnings, err := valdRender(t, "-f", vor, "--env-file", environment, "--capability", "agent")
	want := []string{
		"warning: " + environment + ":4: AGENT_PODS is not a Vald setting",
		`warning: nothing is delivered yet: spec.infrastructure[1].clusters[0] has id "" and name "dev-eu": it needs both, and the cluster's provisioner sets the id`,
		`warning: a ValdRelease waits: cluster "prod-eu" has no node with the labels namespace=search and type=general`,
		`warning: a ValdRelease waits: cluster "" has no node with the labels namespace=search and type=general`, "",
	}
	if err != nil || output != "" || warnings != strings.Join(want, "\n") {
		t.Errorf("got %v, %s\n%s", err, output, warnings)
	}
}

func TestValdRenderCommandErrors(t *testing.T) {
	for name, tc := range map[string]struct {
		args []string
		want string
	}{
		"no file":               {nil, `required flag(s) "filename" not set`},
		"an unknown output":     {[]string{"-f", valdExample, "-o", "xml"}, `unknown output "xml": use yaml or json`},
		"an unknown capability": {[]string{"-f", valdExample, "--capability", "gpu"}, `unknown capability "gpu": use general, agent, or both`},
		"another kind":          {[]string{"-f", definitions + "/site.yaml"}, `must hold a ValdOperatorRelease of vald.vdaas.org/v1, and holds kind "Component"`},
		"an unknown field": {[]string{"-f", write(t, strings.Replace(string(examples.Vald), "distanceType", "distance", 1))},
			"an API server refuses it: there is no field spec.vectorEngine.vald.agent.ngt.distance"},
		"a wrong namespace": {[]string{"-f", write(t, strings.Replace(string(examples.Vald), "namespace: search", "namespace: Search", 1))}, `metadata.namespace is "Search"`},
		"no environment":    {[]string{"-f", valdExample, "--env-file", "none.env"}, "reading the environment: open none.env"},
		"no variable":       {[]string{"-f", valdExample, "--env-file", write(t, "X")}, ":1 must have the form NAME=value"},
		"a wrong variable":  {[]string{"-f", valdExample, "--env-file", write(t, "AGENT_PODS_PER_NODE=x")}, `AGENT_PODS_PER_NODE is "x": it must be a whole number`},
		"unknown node pools": {[]string{"-f", valdExample, "--env-file", write(t, "REQUIRE_NODEPOOL_MATCH=true")},
			"REQUIRE_NODEPOOL_MATCH is true: list the node pools of the clusters, as in --capability general,agent"},
	} {
		if _, _, err := valdRender(t, tc.args...); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want %q in it", name, err, tc.want)
		}
	}
}

// Validation matches Vald's own CRD, even for values that Vald cannot run with. The API server and the command report
// the same errors.
func TestValdOperatorReleaseValidation(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	example := string(examples.Vald)
	for _, tc := range []struct{ from, to, refusal string }{
		{"distanceType: cos", "distanceType: l3", ""},
		{"indexReplica: 2", "indexReplica: 0\n        serviceType: any", ""},
		{"replicas: 3", "replicas: -3", ""},
		{`cpu: "4"`, "cpu: abc", ""},
		{example[strings.Index(example, "overlay:"):], "overlay: text", ""},
		{example[strings.Index(example, "spec:"):], "", ""},
		{"dimension: 784", "dimension: 1", "dimension must be at least 2: it is how many numbers a vector has"},
		{"dimension: 784", "dimension: 1e30", "dimension in body must be of type int"},
		{"kind: DaemonSet", "kind: StatefulSet", `Unsupported value: "StatefulSet": supported values: "DaemonSet", "Deployment"`},
		{"name: prod-eu", `name: ""`, "a cluster must have a name: it becomes part of the name of its ValdRelease"},
		{`cpu: "4"`, `cpu: ""`, "cpu must say how many cores a node has, such as 16"},
		{"memory: 16Gi", `memory: ""`, "memory must say how much a node has, such as 32Gi"},
		{"creationEdgeSize: 20", "", "creationEdgeSize: Required value"},
	} {
		content := strings.Replace(example, tc.from, tc.to, 1)
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(content), &object.Object); err != nil {
			t.Fatal(err)
		}
		object.SetNamespace(f.namespace)
		if err := f.client.Create(t.Context(), object, client.DryRunAll); (err != nil) != (tc.refusal != "") || err != nil && !strings.Contains(err.Error(), tc.refusal) {
			t.Errorf("with %q, the API server returned %v", tc.to, err)
		}
		_, _, err := valdRender(t, "-f", write(t, content))
		if refused := err != nil && strings.Contains(err.Error(), "an API server refuses it"); refused != (tc.refusal != "") || refused && !strings.Contains(err.Error(), tc.refusal) {
			t.Errorf("with %q, the command returned %v", tc.to, err)
		}
	}
}
