package task_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// model is a generated package. Every name and value in it is a unique word, so that tests can find it in text of any style.
type model struct {
	objects  []item
	pipeline string
	texts    map[string]string
	// executable is the executable bit of run.sh.
	executable bool
	// styleSeed seeds the formatting.
	styleSeed uint64
}

type item struct {
	id              int
	name, namespace string
	file            string
	fields          map[string]string
}

var pipelines = []string{
	"",
	"  - image: set-namespace:v0.4.1\n    configMap: {namespace: shop}\n",
	"  - image: set-namespace:v0.4.5\n    configMap: {namespace: store}\n  - image: set-labels:v0.2\n    configMap: {team: web}\n",
	"  - image: prefix\n",
	"  - image: prefix\n  - image: set-namespace:v0.4.1\n    configMap: {namespace: shop}\n",
}

var fileNames = []string{"a.yaml", "b.yaml", "c.yml", "d.json", "list.yaml", "dir/e.yaml", "sub/f.yaml", "sub/g.yaml"}

func pick[T any](random *rand.Rand, choices []T) T { return choices[random.IntN(len(choices))] }

func newModel(random *rand.Rand) model {
	m := model{pipeline: pick(random, pipelines), styleSeed: random.Uint64(), executable: random.IntN(2) == 0}
	m.texts = map[string]string{"README.md": "about\nthis\n", "run.sh": "echo run\n", "logo.png": "\x89PNG\r\n\x00", "values.yaml": "kind: DaemonSet\n"}
	for id := range 3 + random.IntN(5) {
		m.objects = append(m.objects, newItem(random, id))
	}
	return m
}

func newItem(random *rand.Rand, id int) item {
	object := item{id: id, name: fmt.Sprintf("name%dx", id), namespace: pick(random, []string{"", "old"}), file: pick(random, fileNames), fields: map[string]string{}}
	for _, key := range []string{"a", "b", "c", "d"} {
		object.fields[key] = fmt.Sprintf("base%d%s", id, key)
	}
	object.fields["id"] = fmt.Sprintf("id%dx", id)
	return object
}

func (m model) clone() model {
	m.objects, m.texts = slices.Clone(m.objects), maps.Clone(m.texts)
	for i := range m.objects {
		m.objects[i].fields = maps.Clone(m.objects[i].fields)
	}
	return m
}

func (m model) files() content.Files {
	files := content.Files{"Kptfile": kptfile("web"), "sub/Kptfile": kptfile("sub")}
	if m.pipeline != "" {
		files["Kptfile"] += "pipeline:\n  mutators:\n" + m.pipeline
	}
	maps.Copy(files, m.texts)
	for n, name := range fileNames {
		random := rand.New(rand.NewPCG(m.styleSeed, uint64(n)))
		crlf, text := random.IntN(4) == 0, pick(random, []string{"", "", "---\n", "# licence\n---\n", "# licence\n\n", "\ufeff"})
		var documents []string
		for _, object := range m.objects {
			if object.file != name {
				continue
			}
			style := rand.New(rand.NewPCG(m.styleSeed, uint64(100+object.id))).IntN(len(styles))
			if path.Ext(name) == ".json" {
				style, text = style%2, ""
			}
			documents = append(documents, object.write(style))
		}
		switch {
		case len(documents) == 0:
			continue
		case path.Ext(name) == ".json":
			text = strings.Join(documents, "")
		case name == "list.yaml":
			text += "apiVersion: v1\nkind: List\nitems:\n"
			for _, document := range documents {
				text += "- " + strings.ReplaceAll(strings.TrimSuffix(document, "\n"), "\n", "\n  ") + "\n"
			}
		default:
			text += strings.Join(documents, pick(random, []string{"---\n", "\n---\n", "---\n# switched off\n---\n"}))
		}
		if crlf {
			text = strings.ReplaceAll(text, "\n", "\r\n")
		}
		files[name] = text
	}
	if m.executable {
		files.SetExecutables([]string{"run.sh"})
	}
	return files
}

// style is a way to write an object: a template, and the format and separator of fields.
type style struct{ template, field, metaSeparator, dataSeparator string }

var styles = []style{
	{`{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {META}, "data": {DATA}}` + "\n", `%q: %q`, ", ", ", "},
	{"{\n    \"kind\": \"ConfigMap\",\n    \"apiVersion\": \"v1\",\n    \"metadata\": {\n        META\n    },\n    \"data\": {\n        DATA\n    }\n}\n", `%q: %q`, ",\n        ", ",\n        "},
	{"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  META\ndata:\n  DATA\n", "%s: %s", "\n  ", "\n  "},
	{"apiVersion:  v1   # why\nkind: ConfigMap\n\nmetadata: # owned by ops\n    META\n\n# settings\n# in two lines\ndata:\n    DATA\n", "%s:   '%s'", "\n    ", " # note\n\n    # above\n    "},
	{"apiVersion: v1\nkind: ConfigMap\nmetadata: {META}\ndata:\n  DATA\n", "%s: %s", ", ", "\n  "},
	{"apiVersion: v1\nkind: ConfigMap\ndata: { DATA }\nmetadata: { META }\n", "%s: %s", ", ", ",\n  "},
	{"{apiVersion: v1, kind: ConfigMap, metadata: {META}, data: {DATA}}\n", "%s: %s", ", ", ", "},
	{"apiVersion: v1\nkind: ConfigMap\nmetadata: &meta\n  META\ndata: &data # shared\n  DATA\n", "%s: %s", "\n  ", "\n  "},
}

// write formats the object in a style. The style with anchors also adds an alias of the data.
func (o item) write(number int) string {
	s := styles[number]
	meta := []string{fmt.Sprintf(s.field, "name", o.name)}
	if o.namespace != "" {
		meta = append(meta, fmt.Sprintf(s.field, "namespace", o.namespace))
	}
	var data []string
	for _, key := range slices.Sorted(maps.Keys(o.fields)) {
		data = append(data, fmt.Sprintf(s.field, key, o.fields[key]))
	}
	text := strings.NewReplacer("META", strings.Join(meta, s.metaSeparator), "DATA", strings.Join(data, s.dataSeparator)).Replace(s.template)
	if strings.Contains(text, "&data") {
		return strings.ReplaceAll(text, "&", fmt.Sprint("&o", o.id)) + fmt.Sprintf("copy: *o%ddata\n", o.id)
	}
	return text
}
