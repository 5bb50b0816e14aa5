// Package hubchart installs the hub chart for tests; see Install. It is separate from testplane because most tests do
// not need Helm.
package hubchart

import (
	"context"
	"path"
	"strings"

	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/manifests/charts"
)

// Install applies the named templates of the hub chart, such as rbac.yaml, in order.
func Install(ctx context.Context, config *rest.Config, namespace string, templates ...string) error {
	chart, err := charts.Load(charts.Hub)
	if err != nil {
		return err
	}
	rendered, err := charts.Render(chart, namespace, map[string]any{"createNamespace": true})
	if err != nil {
		return err
	}
	for _, template := range templates {
		for name, text := range rendered {
			if path.Base(name) != template {
				continue
			}
			if err := apply.Stream(ctx, config, strings.NewReader(text)); err != nil {
				return err
			}
		}
	}
	return nil
}
