package release_test

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func configMap(name, value string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {text: %s}\n", name, value)
}

func TestOnlyOversizedContentIsChunked(t *testing.T) {
	random := make([]byte, 300_000)
	_, _ = rand.Read(random)
	large := strings.Repeat("x", 1_040_000)
	for name, tc := range map[string]struct {
		files      content.Files
		properties string // expected suffix
		stored     bool
	}{
		"small":           {content.Files{"a.yaml": configMap("a", "a<b")}, `"value":{"apiVersion":"v1","data":{"text":"a\u003cb"},"kind":"ConfigMap","metadata":{"name":"a"}}}]}`, false},
		"just fits":       {content.Files{"a.yaml": configMap("a", large)}, `{"name":"a"}}}]}`, false},
		"over properties": {content.Files{"a.yaml": configMap("a", large), "b.yaml": configMap("b", large)}, `{"objects":{"stored":2}}`, true},
		"over a work":     {content.Files{"a.yaml": configMap("a", "x"+hex.EncodeToString(random))}, `{"objects":{"stored":1}}`, true},
		"a directive": {
			content.Files{"a.yaml": configMap("a", large+large), "b.yaml": configMap("b", "{fromSource: settings.host}")},
			`{"fromSource":"settings.host"}},"kind":"ConfigMap","metadata":{"name":"b"}}}]}}`, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			built, err := release.Build(prod(), tc.files, nil)
			if err != nil {
				t.Fatal(err)
			}
			got := built.Applications[0].Spec.Components[0]
			if (got.Content != nil) != tc.stored || (len(built.Chunks) > 0) != tc.stored || !strings.HasSuffix(string(got.Properties.Raw), tc.properties) {
				t.Errorf("got content %+v, properties %.300s", got.Content, got.Properties.Raw)
			}
		})
	}
}

func TestChartsAreAttachedToComponents(t *testing.T) {
	const chart = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
	appWithChart := func(path string) string {
		return strings.Replace(app, "type: web, properties: {image: nginx}", "type: helm, properties: {chart: "+path+"}", 1)
	}
	for want, files := range map[string]content.Files{
		`{"chart":".","releaseName":"shop-prod"}`: {"Chart.yaml": chart},
		`{"chart":"./web"}`:                       {"web/Chart.yaml": chart, "app.yaml": appWithChart("./web")},
	} {
		built, err := release.Build(prod(), files, nil)
		if err != nil || len(built.Applications) != 1 {
			t.Fatalf("got %+v, %v", built, err)
		}
		got, chunks := built.Applications[0].Spec.Components[0], built.Chunks[built.Applications[0].Name]
		if string(got.Properties.Raw) != want || len(chunks) != 1 || got.Content.Format != corev1alpha1.ContentChart || got.Content.Chunks[0] != chunks[0].Digest {
			t.Errorf("got %s with %+v, want %s", got.Properties.Raw, got.Content, want)
		}
	}
	_, err := release.Build(prod(), content.Files{"web/Chart.yaml": chart, "app.yaml": appWithChart("./typo")}, nil)
	if err == nil || !strings.Contains(err.Error(), "the package has no typo/Chart.yaml") {
		t.Errorf("got %v", err)
	}
}
