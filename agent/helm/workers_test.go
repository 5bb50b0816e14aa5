package helm_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// bomb returns YAML that is small until its aliases are expanded.
func bomb(field string) string {
	return "a: &a " + strings.Repeat("x", 1<<20) + "\n" + field + ": [" + strings.Repeat("*a, ", 200_000) + "*a]\n"
}

func TestMemoryBombsAreRejected(t *testing.T) {
	s, server := newSpoke(t), newServer(t, false, newChart("1.0.0"))
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	s.processes = evaluate.New(evaluate.Options{Deadline: time.Second})
	defer s.processes.Close()
	server.files["index.yaml"] = []byte(bomb("entries:\n  shop"))
	s.withPlainHTTP(server.host())
	values := newChart("1.1.0")
	values.Raw[0].Data = []byte(bomb("b"))
	template := func(version, text string) map[string]any {
		return map[string]any{"chart": s.save(newChart(version, &chart.File{Name: "templates/bomb.yaml", Data: []byte(text)}))}
	}
	for name, parameters := range map[string]map[string]any{
		"an index":   {"chart": "shop", "repository": server.URL},
		"values":     {"chart": s.save(values)},
		"a string":   template("2.0.0", `a: {{ repeat 2000000000 "a" }}`),
		"a list":     template("3.0.0", `a: {{ until 9000000000 }}`),
		"an object":  template("4.0.0", bomb("b")),
		"an upgrade": template("5.0.0", `a: {{ if .Release.IsUpgrade }}{{ repeat 2000000000 "a" }}{{ end }}`),
	} {
		s.fails(helm.Install, name, parameters, "was stopped")
	}
	s.wantRecords("db", "1 deployed")
	record := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: "sh.helm.release.v1.db.v2"}}
	record.Labels, record.Type = map[string]string{"owner": "helm", "name": "db"}, "helm.sh/release.v1"
	if err := spokeClient.Create(t.Context(), record); err != nil {
		t.Fatal(err)
	}
	forged := s.history("db")[0]
	forged.Version = 2
	for name, content := range forgeries(t, forged) {
		record.Data = map[string][]byte{"release": []byte(base64.StdEncoding.EncodeToString(content))}
		if err := spokeClient.Update(t.Context(), record); err != nil {
			t.Fatal(err)
		}
		s.fails(helm.Uninstall, name, nil, "was stopped")
	}
}

// forgeries returns records that are small until Helm parses them.
func forgeries(t *testing.T, forged *release.Release) map[string][]byte {
	encode := func(manifest string) []byte {
		forged.Manifest = manifest
		encoded, err := json.Marshal(forged)
		if err != nil {
			t.Fatal(err)
		}
		return encoded
	}
	pack := func(content []byte) []byte {
		var packed bytes.Buffer
		writer := gzip.NewWriter(&packed)
		_, _ = writer.Write(content)
		_ = writer.Close()
		return packed.Bytes()
	}
	shorter := "a: &a " + strings.Repeat("x", 50_000) + "\nb: [" + strings.Repeat("*a, ", 100_000) + "*a]\n"
	return map[string][]byte{
		"an object":           pack(encode(bomb("b"))),
		"without compression": encode(shorter),
		// Helm trims documents when it sorts them, but not when it applies them.
		"valid if not trimmed": pack(encode("x: 1\n---\n  " + strings.Replace(bomb("b"), "\n", "\n  ", 1))),
		"valid if trimmed":     pack(encode("  x: 1\ny: 2\n---\n" + bomb("b"))),
		"followed by spaces":   append(pack(encode("")), bytes.Repeat(pack(bytes.Repeat([]byte(" "), 1<<20)), 700)...),
	}
}

// Helm also reads records in its own goroutines, where a panic would crash the agent.
func TestIncompleteRecordIsRejected(t *testing.T) {
	s := newSpoke(t)
	s.withAccount()
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	record := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: "sh.helm.release.v1.db.v0"}}
	record.Labels = map[string]string{"owner": "helm", "name": "db"}
	if err := spokeClient.Create(t.Context(), record); err != nil {
		t.Fatal(err)
	}
	broken := map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate())), "rollbackOnFailure": true}
	for content, want := range map[string]string{
		`{"name":"db","chart":{}}`:                           "it has no info",
		`{"info":{},"chart":{}}`:                             "it has no chart",
		`{"info":{},"chart":{"metadata":{}},"hooks":[null]}`: "it has a hook that is null",
		`[]`: "it is not a release record",
	} {
		record.Data = map[string][]byte{"release": []byte(base64.StdEncoding.EncodeToString([]byte(content)))}
		if err := spokeClient.Update(t.Context(), record); err != nil {
			t.Fatal(err)
		}
		s.fails(helm.Upgrade, "upgrade", broken, "sh.helm.release.v1.db.v0", want)
	}
}
