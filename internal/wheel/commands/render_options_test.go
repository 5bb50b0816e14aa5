package commands

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/opencontainers/image-spec/specs-go"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"helm.sh/helm/v3/pkg/registry"
	ocicontent "oras.land/oras-go/v2/content"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var webChart = map[string]string{
	"web/Chart.yaml":       "apiVersion: v2\nname: web\nversion: 1.0.0\n",
	"web/templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {in: {{ .Release.Namespace }}, size: is-{{ .Values.size }} }\n",
}

func writeAll(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700), os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
}

// wantRendered checks the output or the error for each line of arguments.
func wantRendered(t *testing.T, expand *strings.Replacer, cases map[string]string) {
	t.Helper()
	for args, want := range cases {
		output, _, err := wheelRender(t, strings.Fields(expand.Replace(args))...)
		if err != nil {
			output = "error: " + err.Error()
		}
		if !strings.Contains(output, expand.Replace(want)) {
			t.Errorf("%s: want %q, got:\n%s", args, want, output)
		}
	}
}

func TestRenderPatchesAndTargetNamespace(t *testing.T) {
	dir := t.TempDir()
	writeAll(t, dir, webChart)
	writeAll(t, dir, map[string]string{
		"merge.yaml":         "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {size: merged}\n",
		"list.yaml":          "- target: {kind: ConfigMap}\n  patch: |\n    - {op: replace, path: /data/size, value: listed}\n",
		"kustomization.yaml": "kind: Kustomization\npatches: [{path: merge.yaml}]\n",
		"images.yaml":        "kind: Kustomization\nimages: []\npatches: [{path: merge.yaml}]\n",
		"operations.yaml":    "- {op: remove, path: /data}\n",
		"typo.yaml":          "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: b}\n",
		"empty.yaml":         "",
	})
	wantRendered(t, strings.NewReplacer("@", dir+"/"), map[string]string{
		"@web --patches @merge.yaml":                      "size: merged",
		"@web --patches @merge.yaml --patches @list.yaml": "size: listed",
		"@ --path web --patches @merge.yaml":              "size: merged",
		"@web --patches @kustomization.yaml":              "size: merged",
		"@web --patches @images.yaml":                     `unknown field "images"`,
		"@web --patches @operations.yaml":                 "a list of entries with patch or path, and target",
		"@web --patches @empty.yaml":                      "it has no patches",
		"@web --patches @typo.yaml":                       "(v1 ConfigMap b) matches no object",
		"@web -n shop --target-namespace other":           "in: other",
		"@web --target-namespace Other":                   "not a valid name",
		"@merge.yaml --patches @merge.yaml":               "apply only to charts",
	})
}

// serveChart serves the chart web as a registry with basic auth, and a repository index that points to the registry
// listed, or to the server itself if listed is empty.
func serveChart(t *testing.T, listed string) (host string) {
	archive, err := manifestset.Chart(webChart, "web")
	testkit.Must(t, err)
	const config = `{"name":"web","version":"1.0.0","apiVersion":"v2"}`
	manifest := ocispec.Manifest{
		Versioned: specs.Versioned{SchemaVersion: 2}, MediaType: ocispec.MediaTypeImageManifest,
		Config: ocicontent.NewDescriptorFromBytes(registry.ConfigMediaType, []byte(config)),
		Layers: []ocispec.Descriptor{ocicontent.NewDescriptorFromBytes(registry.ChartLayerMediaType, archive)},
	}
	encoded, err := json.Marshal(manifest)
	testkit.Must(t, err)
	digest := ocicontent.NewDescriptorFromBytes(manifest.MediaType, encoded).Digest.String()
	files := map[string][]byte{
		"manifests/1.0.0": encoded, "manifests/" + digest: encoded,
		"blobs/" + manifest.Config.Digest.String(): []byte(config), "blobs/" + manifest.Layers[0].Digest.String(): archive,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		name := strings.TrimPrefix(request.URL.Path, "/v2/web/")
		switch user, password, _ := request.BasicAuth(); {
		case name == "/index.yaml":
			fmt.Fprintf(w, "{apiVersion: v1, entries: {web: [{apiVersion: v2, name: web, version: 1.0.0, urls: ['oci://%s/web']}]}}", cmp.Or(listed, request.Host))
		case user != "reader" || password != "secret":
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case files[name] == nil:
			w.WriteHeader(http.StatusNotFound)
		default:
			if strings.HasPrefix(name, "manifests/") {
				w.Header().Set("Content-Type", manifest.MediaType)
				w.Header().Set("Docker-Content-Digest", digest)
			}
			w.Header().Set("Content-Length", fmt.Sprint(len(files[name])))
			_, _ = w.Write(files[name])
		}
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestRenderRegistryChartWithBasicAuth(t *testing.T) {
	dir := t.TempDir()
	for _, variable := range []string{"HELM_CONFIG_HOME", "HELM_CACHE_HOME", "DOCKER_CONFIG"} {
		t.Setenv(variable, dir)
	}
	host := serveChart(t, "")
	other := serveChart(t, host)
	writeAll(t, dir, map[string]string{
		"values.yaml":       "size: large",
		"repositories.yaml": "repositories: [{name: mine, url: 'http://" + host + "'}]",
		"repository/mine-index.yaml": "{apiVersion: v1, entries: {web: [{apiVersion: v2, name: web, version: 1.0.0, urls: ['oci://" + host +
			"/web:1.0.0']}]}}",
	})
	const flags = " --version 1.0.0 --plain-http"
	expand := strings.NewReplacer("@", dir+"/", "HOST", host, "OTHER", other, "LOGIN", "--username reader --password secret"+flags)
	wantRendered(t, expand, map[string]string{
		"--chart oci://HOST/web LOGIN -f @values.yaml":     "size: is-large",
		"--chart web --repo oci://HOST LOGIN":              "kind: ConfigMap",
		"--chart web --repo http://HOST LOGIN":             "kind: ConfigMap",
		"--chart mine/web LOGIN":                           "kind: ConfigMap",
		"--chart web --repo http://OTHER LOGIN":            "refers to oci://HOST/web", // and the password is not sent there
		"--chart oci://HOST/web" + flags:                   "credential",
		"--chart oci://HOST/web --username reader" + flags: "set both --username and --password",
		"@values.yaml --chart oci://HOST/web" + flags:      "and no path",
	})
}
