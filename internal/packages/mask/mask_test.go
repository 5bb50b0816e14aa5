package mask

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

const head = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n"

func inChart(name, text string) content.Files {
	return content.Files{"chart/Chart.yaml": "name: web", "chart/" + name: text}
}

// Each package has "hunter1" where it must be masked, and "visible" where it must not.
func TestSecretsAreMaskedInEveryForm(t *testing.T) {
	for name, test := range map[string]struct {
		files content.Files
		// secretFile is what SecretFiles returns.
		secretFile string
	}{
		"manifest":        {content.Files{"a.yaml": "kind: ConfigMap\ndata: {a: visible}\n---\n" + head + "data:\n  a: hunter1 # or hunter1\nstringData:\n  b: |\n    x\n    hunter1\n"}, "a.yaml"},
		"CRLF":            {content.Files{"a.yaml": strings.ReplaceAll("\ufeff"+head+"stringData:\n  visible: hunter1\n", "\n", "\r\n")}, "a.yaml"},
		"JSON":            {content.Files{"a.json": `{"apiVersion": "v1", "kind": "Secret", "data": {"visible": "hunter1"}}`}, "a.json"},
		"JSON stream":     {content.Files{"a.json": "{\"kind\": \"Secret\", \"type\": \"visible\",\n\"data\": {\n\"a\": \"hunter1\"}}\n{\"kind\": \"Pod\"}"}, "a.json"},
		"List":            {content.Files{"a.yaml": "kind: List\nitems:\n- {apiVersion: v1, kind: Secret, data: {visible: hunter1}}"}, "a.yaml"},
		"SecretList":      {content.Files{"a.yaml": "kind: SecretList\nitems:\n- {metadata: {name: visible}, data: {a: hunter1}}"}, "a.yaml"},
		"alias":           {content.Files{"a.yaml": head + "x: &x {visible: hunter1}\nstringData: *x\n"}, "a.yaml"},
		"merge key":       {content.Files{"a.yaml": head + "x: &x {<<: *x, data: {visible: hunter1}}\n<<: *x\n"}, "a.yaml"},
		"repeated key":    {content.Files{"a.yaml": head + "data: {visible: hunter1}\ndata: {a: hunter1}\n"}, "a.yaml"},
		"invalid YAML":    {content.Files{"a.yaml": head + "data:\n  a: [hunter1\ntype: visible\n"}, "a.yaml"},
		"backup":          {content.Files{"a.yaml.bak": head + "data: {visible: hunter1}"}, ""},
		"annotation":      {content.Files{"a.yaml": "metadata: {name: visible, annotations: {kubectl.kubernetes.io/last-applied-configuration: hunter1}}"}, ""},
		"Component":       {content.Files{"a.yaml": "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nspec: {type: visible, properties: {a: hunter1}}"}, ""},
		"override":        {content.Files{"a.yaml": "objects: [{kind: Secret, name: visible, merge: {data: {a: hunter1}}, patch: [{op: add, path: /data/a, value: hunter1}]}]"}, "a.yaml"},
		"values":          {content.Files{"a.yaml": "components: [{name: c, properties: {values: {dsn: hunter1, image: {tag: visible}, token: {tag: hunter1}}}}]"}, ""},
		"patch of values": {content.Files{"a.yaml": "components: [{name: visible, patch: [{op: add, path: /values/dsn, value: hunter1}]}]"}, ""},
		"chart's values":  {inChart("values.yaml", "host: visible\nauth: {adminPassword: hunter1}"), ""},
		"template": {
			inChart("templates/a.yaml", "kind: Secret\ndata:\n{{- if .Values.a }}\n  a: {{ .Values.visible }}\n  b: {{ \"hunter1\" | b64enc }}\n  c: |\n    hunter1: x\n{{- end }}\n"),
			"chart/templates/a.yaml",
		},
		"literals":     {content.Files{"kustomization.yaml": "secretGenerator: [{name: visible, literals: [a=hunter1]}]"}, "kustomization.yaml"},
		"env file":     {content.Files{"k/kustomization.yaml": "secretGenerator: [{name: visible, envs: [.env]}]", "k/.env": "a=hunter1"}, "k/.env"},
		"key file":     {content.Files{"kustomization.yaml": "secretGenerator: [{name: visible, files: [key=id]}]", "id": "hunter1"}, "id"},
		"patch file":   {content.Files{"kustomization.yaml": "patches: [{path: p.yaml, target: {kind: Secret, name: visible}}]", "p.yaml": "[{value: hunter1}]"}, "p.yaml"},
		"inline patch": {content.Files{"kustomization.yaml": "namespace: visible\npatches:\n- patch: |\n    kind: Secret\n    data: {a: hunter1}\n"}, "kustomization.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			changed := maps.Clone(test.files)
			for file, text := range changed {
				changed[file] = strings.ReplaceAll(text, "hunter1", "hunter2")
			}
			before, after := Changes(test.files, changed)
			for mark, files := range map[string]content.Files{Masked: Files(test.files), "*** (before)": before, "*** (after)": after} {
				if text := fmt.Sprint(files); strings.Contains(text, "hunter") || mark == Masked && !strings.Contains(text, "visible") || !strings.Contains(text, mark) {
					t.Errorf("want %s, got %s", mark, text)
				}
			}
			if got := strings.Join(SecretFiles(test.files), " "); got != test.secretFile {
				t.Errorf("the files with Secrets are %q", got)
			}
		})
	}
}

func TestOnlyValuesThatDifferAreMarked(t *testing.T) {
	text := func(value string) string { return head + "data:\n  a: " + value + "\n  same: x\n  open: unknown\n" }
	before, after := Texts(text("1"), text("2")+"  new: y\n", "unknown")
	masked := func(side string) string {
		return head + "data:\n  a: '*** (" + side + ")'\n  same: '***'\n  open: unknown\n"
	}
	if before != masked("before") || after != masked("after")+"  new: '***'\n" {
		t.Errorf("got\n%s\nand\n%s", before, after)
	}
}

func TestOtherFilesKeepTheirText(t *testing.T) {
	files := inChart("templates/a.yaml", "kind: Secret\nmetadata:\n  name: {{ include \"name\" . }}\ndata:\n  a: \"{{ .Values.a | b64enc }}\"\n")
	files["chart/templates/b.yaml"] = "kind: Secret\ndata:\n  {{ .Values.key | default \"ca.crt\" }}: {{ required \"set it\" .Values.b }}\n"
	files["chart/values.yaml"] = "password:   \"\"\nsecret: {create: true}\n"
	files["empty.yaml"] = head + "data:   {}\n"
	files["sealed.yaml"] = "apiVersion: example.com/v1\nkind:   Secret\ndata: {a: b}\n"
	files["schema.yaml"] = "properties:   {name: {type: string}, properties: {values: {description: text}}, values: {type: object}}"
	files["logo.png"] = "\xffSecret"
	if got := Files(files); !maps.Equal(got, files) || !slices.Equal(SecretFiles(files), nil) {
		t.Errorf("got %q, with Secrets in %v", got, SecretFiles(files))
	}
}
