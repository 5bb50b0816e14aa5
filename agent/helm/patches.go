package helm

import (
	"errors"
	"slices"

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/storage/driver"

	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/internal/component/chartpatch"
)

func (o *operation) patch(documents []string) (chartpatch.Result, error) {
	return o.helm.workers.Patch(o.ctx, string(o.request.Identity.Component.UID), o.parameters.Patches, o.target(), documents)
}

// checkPatches rejects invalid patches before anything is downloaded.
func (o *operation) checkPatches() error {
	_, err := o.patch(nil)
	if errors.As(err, new(*reader.InvalidPatchError)) {
		return permanentf("%w", err)
	}
	return err
}

// patchManifest returns the manifest of the new revision. completeRendering must follow it.
func (o *operation) patchManifest(manifest string) (string, error) {
	o.patched = &chartpatch.Result{}
	if len(o.parameters.Patches) == 0 {
		return manifest, nil
	}
	var err error
	*o.patched, err = o.patch(chartpatch.Split(manifest))
	return o.patched.Manifest(), err
}

// completeRendering patches the hooks of a revision that was just rendered, and checks that it has what the step asks for.
func (o *operation) completeRendering(record *release.Release) error {
	objects := o.patched
	if o.patched = nil; objects == nil { // it is a rollback
		return nil
	}
	if len(o.parameters.Patches) > 0 {
		hooks, err := o.patch(chartpatch.HookDocuments(record.Hooks))
		if err == nil {
			record.Hooks, err = hooks.Hooks(record.Hooks)
		}
		if err == nil {
			err = chartpatch.CheckMatched(*objects, hooks)
		}
		if err != nil {
			return err
		}
	}
	if o.parameters.Test && !slices.ContainsFunc(record.Hooks, reader.IsTest) {
		return reader.ErrNoTests
	}
	return nil
}

// completingDriver completes a revision before it is first stored. Helm 3 shows no hooks to a post-renderer, but it stores a revision
// before it runs a hook or writes an object, and then continues with the same value.
type completingDriver struct {
	driver.Driver
	complete func(*release.Release) error
}

func (d *completingDriver) Create(key string, record *release.Release) error {
	if err := d.complete(record); err != nil {
		return err
	}
	return d.Driver.Create(key, record)
}
