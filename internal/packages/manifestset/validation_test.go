package manifestset

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestSOPSIsRefused(t *testing.T) {
	const value = "ENC[AES256_GCM,data:c2VjcmV0,iv:aXY=,tag:dGFn,type:str]"
	const metadata = "sops:\n  mac: " + value + "\n  version: 3.9.0\n"
	encrypted := func(kind, annotations string) string {
		return fmt.Sprintf("apiVersion: v1\nkind: %s\nmetadata: {name: db, annotations: {%s}}\nstringData:\n  password: %s\n%s", kind, annotations, value, metadata)
	}
	application := func(values string) string {
		return "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: web}\nspec: {components: [{properties: {values: " + values + "}}]}"
	}
	for name, tc := range map[string]struct {
		files content.Files
		want  string
	}{
		"a manifest":           {content.Files{"db.yaml": encrypted("Secret", "")}, "db.yaml:1 is encrypted"},
		"with its kind":        {content.Files{"db.yaml": "apiVersion: " + value + "\nkind: " + value + "\nmetadata:\n  name: " + value + "\n" + metadata}, "db.yaml"},
		"a generator":          {content.Files{"kustomization.yaml": "secretGenerator: [{name: db, envs: [db.env]}]", "db.env": "password=" + value}, "built from db.env"},
		"a patch":              {content.Files{"kustomization.yaml": "resources: [a.yaml]\npatches: [{path: p.yaml}]", "a.yaml": "apiVersion: v1\nkind: Secret\nmetadata: {name: db}", "p.yaml": encrypted("Secret", "")}, "built from p.yaml"},
		"a chart's values":     {content.Files{"Chart.yaml": chartYAML, "values.yaml": "password: " + value + "\n" + metadata}, "chart/values.yaml"},
		"a chart's template":   {content.Files{"Chart.yaml": chartYAML, "templates/db.yaml": encrypted("Secret", "")}, "chart/templates/db.yaml"},
		"a component's values": {content.Files{"a.yaml": application("{sops: {mac: '" + value + "'}}")}, "a.yaml:1"},
		"for an operator":      {content.Files{"db.yaml": encrypted("SopsSecret", "")}, ""},
		"an operator's chart":  {content.Files{"Chart.yaml": chartYAML, "templates/db.yaml": encrypted("SopsSecret", "")}, ""},
		"a single value":       {content.Files{"a.yaml": application("{password: '" + value + "'}")}, ""},
		"annotated":            {content.Files{"db.yaml": encrypted("Secret", CiphertextAnnotation+": deliver")}, ""},
		"not delivered":        {content.Files{"a.yaml": object("a"), "secrets.yaml": "password: " + value + "\n" + metadata}, ""},
		"unused in a chart":    {content.Files{"Chart.yaml": chartYAML, "secrets.yaml": "password: " + value + "\n" + metadata}, ""},
	} {
		folder, err := ReadFolder(t.Context(), write(t, tc.files), "web")
		testkit.Must(t, err)
		err = CheckEncryption(t.Context(), folder.Files)
		if isRefused := errors.As(err, new(EncryptedError)); tc.want == "" && err != nil || tc.want != "" && (!isRefused || !strings.Contains(err.Error(), tc.want)) {
			t.Errorf("%s: got %v, want %q", name, err, tc.want)
		}
	}
}

func TestChartWithKustomizationIsRejected(t *testing.T) {
	files := content.Files{"Chart.yaml": chartYAML, "kustomization.yaml": "resources: [a.yaml]", "a.yaml": object("a")}
	if _, err := ReadFolder(t.Context(), write(t, files), "web"); err == nil || !strings.Contains(err.Error(), "both Chart.yaml and kustomization.yaml") {
		t.Errorf("got %v", err)
	}
	for ignoreFile, ignored := range map[string]string{".helmignore": "kustomization.yaml", ".krmignore": "Chart.yaml"} {
		dir := write(t, content.Files{"Chart.yaml": chartYAML, "kustomization.yaml": files["kustomization.yaml"], "a.yaml": object("a"), ignoreFile: ignored})
		folder, err := ReadFolder(t.Context(), dir, "web")
		if testkit.Must(t, err); folder.IsChart != (ignored != "Chart.yaml") {
			t.Errorf("with %s in %s, the files are %v", ignored, ignoreFile, folder.Files.Paths())
		}
	}
}

func TestFleetSettingsAreReported(t *testing.T) {
	for _, files := range []content.Files{{"Chart.yaml": chartYAML}, {"a.yaml": object("a")}, {"kustomization.yaml": "resources: [a.yaml]", "a.yaml": object("a")}} {
		files["fleet.yaml"] = "helm: {values: {tier: production}}"
		folder, err := ReadFolder(t.Context(), write(t, files), "web")
		testkit.Must(t, err, folder.Trim(t.Context()))
		if got := strings.Join(Summary(folder.Notices), "\n"); got != "fleet.yaml ("+reasonFleet+")" {
			t.Errorf("%v: got %q", files.Paths(), got)
		}
	}
}

func TestKustomizationYAMLLimits(t *testing.T) {
	const head = "apiVersion: example.com/v1\nkind: Thing\nmetadata: {name: t}\n"
	aliases, deep := head+"a0: &a0 [x]\n", head+"spec: "+strings.Repeat("{a: ", 3000)+strings.Repeat("}", 3000)
	for i := range 10 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d,", i), 9))
	}
	dir := write(t, content.Files{
		"aliases/kustomization.yaml": "resources: [t]", "aliases/t": aliases, "deep/kustomization.yaml": "resources: [t.yaml]", "deep/t.yaml": deep,
		"patch/kustomization.yaml": fmt.Sprintf("resources: [t.yaml]\npatches: [{patch: %q}]", aliases), "patch/t.yaml": head,
		"data/kustomization.yaml": "configMapGenerator: [{name: a, files: [key=t.yaml]}]", "data/t.yaml": aliases,
	})
	for location, want := range map[string]string{"aliases": "aliases/t:10: the aliases", "deep": "deep/t.yaml:4: the value is too deep", "patch": "an inline patch:10", "data": ""} {
		if _, err := ReadFolder(t.Context(), filepath.Join(dir, location), "web"); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", location, err, want)
		}
	}
}
