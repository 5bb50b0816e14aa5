package reader

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

// ErrSchema reports that values do not match the schema of a chart, or that the schema is unusable.
var ErrSchema = errors.New("validation against values.schema.json failed")

const (
	// MaxSchemaSize bounds the total size of the documents that the schemas of a chart refer to, in bytes.
	MaxSchemaSize = 16 << 20
	maxSchemas    = 64

	schemaURL = "file:///values.schema.json"
	skipHint  = "to install the chart without validation, set skipSchemaValidation: true"
	// skipValidation turns off Helm's validator, which would download references and read local files.
	skipValidation = true
)

// validate checks values against the schemas of a chart and its enabled subcharts. Workers make no requests: the answer names the
// first referenced document that is missing, and the agent asks again with it.
func validate(loaded *chart.Chart, overrides map[string]any, documents map[string][]byte) answer {
	loader := &schemaLoader{documents: documents}
	values, err := chartutil.CoalesceValues(loaded, overrides)
	if err == nil {
		err = loader.validate(loaded, values)
	}
	if err == nil || loader.missing != "" {
		return answer{MissingSchema: loader.missing}
	}
	return answer{Invalid: err.Error()}
}

type schemaLoader struct {
	documents map[string][]byte
	missing   string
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
			return fmt.Errorf("the schema of %s is invalid: %w; %s", loaded.Name(), err, skipHint)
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
