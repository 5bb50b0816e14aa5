package offline

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"

	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/exact"
)

// readComponent reads a Component. Its properties keep the spelling of their numbers when the file is JSON.
func readComponent(ctx context.Context, file string) (*corev1alpha1.Component, error) {
	content, err := ReadJSON(ctx, file)
	if err != nil {
		return nil, err
	}
	if string(bytes.TrimSpace(content)) == "null" { // YAML with nothing but comments and separators
		return nil, fmt.Errorf("%s has no objects", file)
	}
	component := &corev1alpha1.Component{}
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(component); err != nil {
		return nil, fmt.Errorf("%s is not a valid Component: %w", file, friendlyTypeError(err))
	}
	if component.Kind != "Component" || component.GroupVersionKind().Group != corev1alpha1.GroupVersion.Group {
		return nil, fmt.Errorf("%s holds a %s of %s, want a Component of %s",
			file, cmp.Or(component.Kind, "nothing"), cmp.Or(component.APIVersion, "nothing"), corev1alpha1.GroupVersion)
	}
	if component.Name == "" {
		return nil, fmt.Errorf("the Component in %s has no metadata.name", file)
	}
	return component, nil
}

// readMap reads a map; an empty file name is an empty map.
func readMap(ctx context.Context, file string) (map[string]any, error) {
	if file == "" {
		return nil, nil
	}
	content, err := ReadJSON(ctx, file)
	if err != nil {
		return nil, err
	}
	values := map[string]any{}
	if err := exact.Decode(content, &values); err != nil {
		return nil, fmt.Errorf("%s must hold a map: %w", file, friendlyTypeError(err))
	}
	return values, nil
}

// ReadJSON reads YAML or JSON as JSON. JSON stays as it is written.
func ReadJSON(ctx context.Context, file string) ([]byte, error) {
	content, err := readInput(ctx, file)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	if json.Valid(content) {
		return content, nil
	}
	converted, err := toJSON(content)
	if err != nil {
		return nil, fmt.Errorf("%s is neither YAML nor JSON: %w", file, err)
	}
	return converted, nil
}

// maxInput limits the size of an input file, in bytes.
const maxInput = 16 << 20

// readInput reads a file or pipe. It returns when ctx is done, even if the pipe has no writer.
func readInput(ctx context.Context, name string) ([]byte, error) {
	type content struct {
		bytes []byte
		err   error
	}
	read := make(chan content, 1)
	go func() {
		file, err := os.Open(name)
		if err != nil {
			read <- content{err: err}
			return
		}
		defer file.Close()
		bytes, err := io.ReadAll(io.LimitReader(file, maxInput+1))
		if len(bytes) > maxInput {
			err = fmt.Errorf("it has more than the %d bytes that are allowed", maxInput)
		}
		read <- content{bytes: bytes, err: err}
	}()
	select {
	case got := <-read:
		return got.bytes, got.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// friendlyTypeError rewrites a JSON type error without Go type names.
func friendlyTypeError(err error) error {
	typeErr := (*json.UnmarshalTypeError)(nil)
	if !errors.As(err, &typeErr) {
		return err
	}
	wanted := map[reflect.Kind]string{
		reflect.String: "a text", reflect.Bool: "true or false", reflect.Map: "a map", reflect.Struct: "a map",
		reflect.Slice: "a list", reflect.Int64: "a number", reflect.Int: "a number",
	}[typeErr.Type.Kind()]
	if wanted == "" {
		wanted = "something else"
	}
	actual := map[string]string{"object": "a map", "array": "a list", "string": "a text", "bool": "true or false"}[strings.Fields(typeErr.Value)[0]]
	if actual == "" {
		actual = "a " + strings.Fields(typeErr.Value)[0]
	}
	if typeErr.Field == "" {
		return fmt.Errorf("it is %s, want %s", actual, wanted)
	}
	return fmt.Errorf("%s is %s, want %s", typeErr.Field, actual, wanted)
}

// toJSON converts one YAML document. It replaces the library's garbled message for non-string keys.
func toJSON(content []byte) ([]byte, error) {
	if hasMultipleDocuments(content) {
		return nil, errors.New("it holds more than one document: keep one in a file")
	}
	converted, err := yaml.YAMLToJSONStrict(content)
	if err != nil && strings.Contains(err.Error(), "unsupported map key") {
		return nil, errors.New("it has a key that is not a string, such as null or a list: put it in quotes")
	}
	return converted, err
}

// hasMultipleDocuments reports whether content has more than one non-empty YAML document.
func hasMultipleDocuments(content []byte) bool {
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(content)))
	documents := 0
	for {
		document, err := reader.Read()
		if err != nil {
			return documents > 1
		}
		if value := any(nil); yaml.Unmarshal(document, &value) != nil || value != nil {
			documents++
		}
	}
}
