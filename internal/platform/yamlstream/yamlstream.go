// Package yamlstream reads Kubernetes objects from a stream of YAML or JSON, as kubectl get prints them. See Read.
package yamlstream

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	strictjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// Document is one object of the input.
type Document struct {
	Object map[string]any
	// Err is set if the document is not a valid object.
	Err error
}

// Read decodes a stream of YAML documents, or a JSON document, and flattens lists. An invalid document does not affect
// the others.
func Read(input io.Reader) ([]Document, error) {
	// PowerShell redirects the output of kubectl as UTF-16.
	reader := utilyaml.NewYAMLReader(bufio.NewReader(transform.NewReader(input, unicode.BOMOverride(transform.Nop))))
	var documents []Document
	for number := 1; ; number++ {
		text, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return documents, nil
		}
		if err != nil {
			return nil, fmt.Errorf("reading document %d: %w", number, err)
		}
		if len(bytes.TrimSpace(text)) > 0 {
			documents = append(documents, readDocument(number, text)...)
		}
	}
}

func readDocument(number int, text []byte) []Document {
	document := Document{}
	content, err := toJSON(text)
	if err != nil {
		document.Err = fmt.Errorf("document %d is not valid YAML: %w", number, err)
		return []Document{document}
	}
	var value any
	if err := json.Unmarshal(content, &value); err != nil {
		document.Err = fmt.Errorf("document %d cannot be read: %w", number, err)
		return []Document{document}
	}
	if value == nil { // only comments
		return nil
	}
	fields, ok := value.(map[string]any)
	if !ok {
		document.Err = fmt.Errorf("document %d is not an object", number)
		return []Document{document}
	}
	document.Object = fields
	items, isList := fields["items"].([]any)
	if kind, _, _ := unstructured.NestedString(fields, "kind"); !isList || !strings.HasSuffix(kind, "List") {
		return []Document{document}
	}
	var documents []Document
	for i, item := range items {
		entry := Document{}
		if entry.Object, ok = item.(map[string]any); !ok {
			entry.Err = fmt.Errorf("document %d: items[%d] is not an object", number, i)
		}
		documents = append(documents, entry)
	}
	return documents
}

// toJSON keeps valid JSON as it is: the YAML parser refuses some of its escapes, such as surrogate pairs.
func toJSON(text []byte) ([]byte, error) {
	if repeated, err := strictjson.UnmarshalStrict(text, new(any), strictjson.DisallowDuplicateFields); err == nil && len(repeated) == 0 {
		return text, nil
	}
	content, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, err
	}
	return content, checkComplete(text)
}

// checkComplete finds what the conversion to JSON drops silently, as when files are concatenated without a separator: the earlier value of
// a repeated key, and everything after the first object. Unlike YAMLToJSONStrict, it lets a key override one that is merged from an anchor.
func checkComplete(text []byte) error {
	decoder := yamlv3.NewDecoder(bytes.NewReader(text))
	var first, second any
	if repeated := (*yamlv3.TypeError)(nil); errors.As(decoder.Decode(&first), &repeated) {
		return errors.New(repeated.Errors[0])
	}
	if first != nil && !errors.Is(decoder.Decode(&second), io.EOF) {
		return errors.New("text follows the first object: separate objects with a line ---")
	}
	return nil
}
