package task

import (
	"context"
	"fmt"
	"maps"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// edit copies the files of another revision of the same package.
func (h Handler) edit(ctx context.Context, spec v1alpha1.PackageEditTaskSpec, config Config, report *Report) (content.Files, error) {
	source, err := h.published(ctx, config.Namespace, spec.Source)
	if err != nil {
		return nil, err
	}
	if source.Repository != config.Repository || source.Name != config.Name {
		return nil, fmt.Errorf("%s is a revision of %s in %s: use a clone task to copy another package", spec.Source.Name, source.Name, source.Repository)
	}
	report.Upstream = source.Upstream
	return maps.Clone(source.Files), nil
}
