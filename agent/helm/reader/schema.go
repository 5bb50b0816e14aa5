package reader

import (
	"errors"

	"helm.sh/helm/v3/pkg/chart"

	"wheelwright.dev/wheelwright/internal/platform/helmschema"
)

// ErrSchema reports that values do not match the schema of a chart, or that the schema is unusable.
var ErrSchema = errors.New("validation against values.schema.json failed")

const (
	// MaxSchemaSize bounds the total size of the documents that the schemas of a chart refer to, in bytes.
	MaxSchemaSize = 16 << 20
	maxSchemas    = 64

	skipHint = "to install the chart without validation, set skipSchemaValidation: true"
	// skipValidation turns off Helm's validator, which would download references and read local files.
	skipValidation = true
)

// validate checks values against the schemas of a chart and its enabled subcharts. Workers download nothing: the
// response names the first missing document, and the agent repeats the request with it.
func validate(loaded *chart.Chart, overrides map[string]any, documents map[string][]byte) response {
	missing, err := helmschema.Validate(loaded, overrides, documents, skipHint)
	if err != nil {
		return response{Invalid: err.Error()}
	}
	return response{MissingSchema: missing}
}
