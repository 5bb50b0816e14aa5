package reader

import (
	"context"
	"errors"
	"slices"

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"

	"wheelwright.dev/wheelwright/internal/component/chartpatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// InvalidPatchError is a patch that cannot be parsed, whatever the chart.
type InvalidPatchError struct{ Why string }

func (e *InvalidPatchError) Error() string { return e.Why }

// ErrNoTests keeps a release from passing tests that it does not have.
var ErrNoTests = errors.New("the chart renders no tests: enable them in its values, or remove test: true")

// Patch applies patches to the documents of a release. Without documents, it only validates them.
func (w Workers) Patch(ctx context.Context, key string, patches []corev1alpha1.HelmPatch, namespace string, documents []string) (chartpatch.Result, error) {
	if len(patches) == 0 {
		return chartpatch.Result{Documents: documents}, nil
	}
	resp, err := w.call(ctx, key, "the patches of the chart", request{Patches: patches, Namespace: namespace, Documents: documents})
	if resp.Invalid != "" {
		return chartpatch.Result{}, &InvalidPatchError{resp.Invalid}
	}
	return resp.Patched, err
}

func (r request) patch() (response, error) {
	if err := chartpatch.Validate(r.Patches); err != nil {
		return response{Invalid: err.Error()}, nil
	}
	patched, err := chartpatch.Apply(r.Patches, r.Namespace, r.Documents)
	return response{Patched: patched}, err
}

// patchPreview patches the manifests in place, and returns the patched hooks. It sets preview.Unmet if the agent would
// reject them.
func (r request) patchPreview(manifests []releaseutil.Manifest, hooks []*release.Hook, preview *Preview) ([]*release.Hook, error) {
	if len(r.Patches) > 0 {
		documents := chartpatch.HookDocuments(hooks)
		for _, manifest := range manifests {
			documents = append(documents, manifest.Content+"\n")
		}
		patched, err := chartpatch.Apply(r.Patches, r.Namespace, documents)
		if err != nil {
			return nil, err
		}
		for i := range manifests {
			manifests[i].Content = patched.Documents[len(hooks)+i]
		}
		if hooks, err = (chartpatch.Result{Documents: patched.Documents[:len(hooks)]}).Hooks(hooks); err != nil {
			return nil, err
		}
		if err := chartpatch.CheckMatched(patched); err != nil {
			preview.Unmet = err.Error()
		}
	}
	if r.Test && preview.Unmet == "" && !slices.ContainsFunc(hooks, IsTest) {
		preview.Unmet = ErrNoTests.Error()
	}
	return hooks, nil
}

// IsTest reports whether helm test runs a hook.
func IsTest(hook *release.Hook) bool { return slices.Contains(hook.Events, release.HookTest) }
