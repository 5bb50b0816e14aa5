// Package helmschema validates the values of a chart. Unlike Helm's validator, it downloads nothing and reads no local
// files. Validate is the entry point.
package helmschema

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

const schemaURL = "file:///values.schema.json"

// Validate checks values against the schemas of a chart and its enabled subcharts. If a referenced document is missing,
// it returns the URL, and the caller retries with that document. hint is appended to errors about an invalid schema.
func Validate(loaded *chart.Chart, overrides map[string]any, documents map[string][]byte, hint string) (missing string, err error) {
	loader := &schemaLoader{documents: documents, hint: hint}
	values, err := chartutil.CoalesceValues(loaded, overrides)
	if err == nil {
		err = loader.validate(loaded, values)
	}
	if loader.missing != "" {
		return loader.missing, nil
	}
	return "", err
}

type schemaLoader struct {
	documents map[string][]byte
	missing   string
	hint      string
}

func (l *schemaLoader) Load(url string) (any, error) {
	if document, ok := l.documents[url]; ok {
		return jsonschema.UnmarshalJSON(bytes.NewReader(bytes.TrimPrefix(document, []byte("\ufeff"))))
	}
	if !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://") {
		return nil, errors.New("only HTTP references are supported")
	}
	l.missing = url
	return nil, errors.New("not downloaded yet")
}

func (l *schemaLoader) validate(loaded *chart.Chart, values map[string]any) error {
	if loaded.Schema != nil {
		schema, err := l.compile(loaded.Schema)
		if err != nil {
			return fmt.Errorf("the schema of %s is invalid: %w; %s", loaded.Name(), err, l.hint)
		}
		if err := schema.Validate(values); err != nil {
			_, causes, _ := strings.Cut(err.Error(), "\n") // the first line only names schemaURL
			return fmt.Errorf("%s %s", loaded.Name(), strings.Join(strings.Fields(causes), " "))
		}
	}
	for _, subchart := range loaded.Dependencies() {
		subvalues, _ := values[subchart.Name()].(map[string]any)
		if err := l.validate(subchart, subvalues); err != nil {
			return err
		}
	}
	return nil
}

func (l *schemaLoader) compile(source []byte) (*jsonschema.Schema, error) {
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(source))
	if err != nil {
		return nil, err
	}
	compiler := jsonschema.NewCompiler()
	compiler.UseLoader(l)
	if err := compiler.AddResource(schemaURL, document); err != nil {
		return nil, err
	}
	return compiler.Compile(schemaURL)
}
