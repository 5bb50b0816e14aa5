package mask

import (
	"encoding/json"
	"errors"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// Masked replaces a hidden value.
const Masked = "***"

// Files masks the files of a package.
func Files(files content.Files) content.Files { return new(masker).maskFiles(files) }

// Changes masks two states of a package for a diff. The results lack the files that are equal.
func Changes(before, after content.Files) (content.Files, content.Files) {
	differing := func(files, others content.Files) []string {
		return slices.DeleteFunc(files.Paths(), func(name string) bool {
			other, exists := others[name]
			return exists && other == files[name]
		})
	}
	return pair(nil, func(m *masker) content.Files { return m.mask(before, differing(before, after)) },
		func(m *masker) content.Files { return m.mask(after, differing(after, before)) })
}

// Texts masks two YAML streams for a diff. Placeholders are values that stay as they are.
func Texts(before, after string, placeholders ...string) (string, string) {
	const name = "objects.yaml"
	side := func(text string) func(*masker) content.Files {
		return func(m *masker) content.Files { return m.maskFiles(content.Files{name: text}) }
	}
	first, second := pair(placeholders, side(before), side(after))
	return first[name], second[name]
}

// pair masks each side with the values of the other.
func pair(placeholders []string, before, after func(*masker) content.Files) (content.Files, content.Files) {
	earlier := &masker{placeholders: placeholders}
	first := before(earlier)
	later := &masker{side: "after", other: earlier.values, placeholders: placeholders}
	second := after(later)
	if len(earlier.values) > 0 && len(later.values) > 0 {
		first = before(&masker{side: "before", other: later.values, placeholders: placeholders})
	}
	return first, second
}

// Values is the set of masked values of some objects. It masks fragments that lack the context to be recognized as
// secret.
type Values map[string]bool

// ValuesOf returns the masked values of objects.
func ValuesOf(objects ...*yaml.Node) Values {
	values := Values{}
	for _, object := range objects {
		for _, found := range find(object, shown) {
			values[found.value.Value] = true
		}
	}
	return values
}

// Mask masks a fragment in place. It must be a copy without aliases.
func (v Values) Mask(part *yaml.Node) {
	if part.Kind == yaml.ScalarNode && v[part.Value] {
		set(part, Masked)
	}
	for i, child := range part.Content {
		if part.Kind != yaml.MappingNode || i%2 == 1 {
			v.Mask(child)
		}
	}
}

// SecretFiles returns the files that have the data of a Secret, sorted.
func SecretFiles(files content.Files) []string {
	m := &masker{}
	m.maskFiles(files)
	return m.secretFiles
}

// masker masks one side.
type masker struct {
	// side labels values that differ from the other side. values and other hold each side's original values by address.
	side          string
	values, other map[string]string
	placeholders  []string

	repeats     map[string]int
	hasSecret   bool
	secretFiles []string
}

// replace records a value, and returns what is shown instead.
func (m *masker) replace(address, value string, sensitivity level) string {
	if slices.Contains(m.placeholders, value) {
		return value
	}
	m.repeats[address]++
	address += "\x00" + strconv.Itoa(m.repeats[address])
	m.values[address], m.hasSecret = value, m.hasSecret || sensitivity == secretData && value != ""
	if other, exists := m.other[address]; exists && other != value {
		return Masked + " (" + m.side + ")"
	}
	return Masked
}

func (m *masker) maskFiles(files content.Files) content.Files { return m.mask(files, files.Paths()) }

func (m *masker) mask(files content.Files, names []string) content.Files {
	m.values, m.repeats = map[string]string{}, map[string]int{}
	masked, layout := make(content.Files, len(names)), files.Layout()
	sources := secretSources(files, layout)
	for _, name := range names {
		text := files[name]
		m.hasSecret = false
		switch inChart := layout.Roles[name] == content.RoleChart; {
		case sources[name]:
			text = m.replace(name, text, secretData) + "\n"
		case content.IsBinary(text):
		case inChart && strings.Contains("/"+name, "/templates/") && strings.Contains(text, "{{"):
			text = eachDocument(text, func(document string) string { return m.maskLines(name, document) })
		case inChart && content.IsManifestName(name) && strings.Contains(name, "values") && path.Ext(name) != ".json":
			text = eachDocument(text, func(document string) string { return m.maskDocument(name, document, chartDefaults) })
		default:
			text = eachDocument(text, func(document string) string { return m.maskDocument(name, document, shown) })
		}
		if masked[name] = text; m.hasSecret && (sources[name] || content.IsManifestName(name)) { // not for an example in a README
			m.secretFiles = append(m.secretFiles, name)
		}
	}
	return masked
}

func eachDocument(text string, mask func(string) string) string {
	documents := yamltext.Split(text)
	for i, document := range documents {
		documents[i] = mask(document)
	}
	return strings.Join(documents, "")
}

// maskDocument re-encodes a document if it has something to mask. Patching its text could leave a part of a value behind.
func (m *masker) maskDocument(file, text string, base level) string {
	if base == shown && !slices.ContainsFunc(ruleKeywords, func(word string) bool { return strings.Contains(text, word) }) {
		return text
	}
	document := parse(text)
	if document == nil {
		return m.maskLines(file, text)
	}
	findings := find(document.Content[0], base)
	if len(findings) == 0 {
		return text
	}
	replacements := make([]string, len(findings))
	for i, found := range findings { // before any is set, since aliases can make two findings one node
		replacements[i] = m.replace(file+"\x00"+found.address, found.value.Value, found.level)
	}
	for i, found := range findings {
		if replacements[i] != found.value.Value {
			set(found.value, replacements[i])
		}
	}
	written, err := encode(document, text)
	if err != nil {
		return Masked + "\n"
	}
	return written
}

func set(scalar *yaml.Node, text string) {
	scalar.Value, scalar.Tag, scalar.Style, scalar.LineComment = text, yaml.NodeTagString, 0, ""
}

// parse returns nil unless the text is exactly one document with a mapping or a list.
func parse(text string) *yaml.Node {
	decoder, document := yaml.NewDecoder(strings.NewReader(yamltext.WithLineEnds(text, false))), &yaml.Node{}
	if decoder.Decode(document) != nil || !errors.Is(decoder.Decode(&yaml.Node{}), io.EOF) || len(document.Content) == 0 || len(document.Content[0].Content) == 0 {
		return nil
	}
	return document
}

// encode writes a document in the style of the text that it was read from.
func encode(document *yaml.Node, original string) (string, error) {
	if json.Valid([]byte(original)) {
		text, err := yamltext.EncodeJSON(document.Content[0], "", "  ")
		return text + "\n", err
	}
	text, err := yamltext.Encode(document, yaml.SequenceIndentStyle(yaml.DeriveSeqIndentStyle(original)))
	if yamltext.HasMarker(original) {
		text = yamltext.Marker + "\n" + text
	}
	return text, err
}

// secretSources returns the files that kustomizations generate Secrets from, or patch Secrets with.
func secretSources(files content.Files, layout *content.Layout) map[string]bool {
	sources := map[string]bool{}
	for dir, name := range layout.Kustomizations {
		for _, text := range yamltext.Split(files[name]) {
			document := parse(text)
			if document == nil {
				continue
			}
			kustomization := document.Content[0]
			for _, generator := range itemsOf(kustomization, "secretGenerator") {
				sources[path.Join(dir, textOf(generator, "env"))] = true
				for _, item := range slices.Concat(itemsOf(generator, "files"), itemsOf(generator, "envs")) {
					file := yamltext.Resolve(item).Value // [key=]path
					sources[path.Join(dir, file[strings.Index(file, "=")+1:])] = true
				}
			}
			for _, patch := range slices.Concat(itemsOf(kustomization, "patches"), itemsOf(kustomization, "patchesJson6902")) {
				if roleOf(patch) == patchOfSecret {
					sources[path.Join(dir, textOf(patch, "path"))] = true
				}
			}
		}
	}
	return sources
}
