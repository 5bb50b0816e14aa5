package reader

import (
	"errors"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
)

// load returns the request's chart without its disabled subcharts, and its values.
func (r request) load() (*chart.Chart, map[string]any, error) {
	values := map[string]any{}
	loaded, err := r.Chart.Load()
	if err = errors.Join(err, utiljson.Unmarshal(r.Values, &values)); err != nil {
		return nil, nil, err
	}
	values = helmvalues.WithTypes(values, r.Integers)
	return loaded, values, chartutil.ProcessDependenciesWithMerge(loaded, values)
}

// renderer renders templates without installing their chart.
type renderer struct {
	release chartutil.ReleaseOptions
	// capabilities are Helm's defaults if nil.
	capabilities *chartutil.Capabilities
	// cluster answers lookup, which otherwise finds nothing.
	cluster engine.ClientProvider
	// lenient turns required and fail off, and uses no cluster.
	lenient bool
}

// render returns the output of each template, by path.
func (r renderer) render(loaded *chart.Chart, values map[string]any) (map[string]string, error) {
	scope, err := chartutil.ToRenderValuesWithSchemaValidation(loaded, values, r.release, r.capabilities, skipValidation)
	if err != nil {
		return nil, err
	}
	if r.cluster != nil && !r.lenient {
		return engine.RenderWithClientProvider(loaded, scope, r.cluster)
	}
	return engine.Engine{LintMode: r.lenient}.Render(loaded, scope)
}
