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
	got, err := w.ask(ctx, key, "the patches of the chart", question{Patches: patches, Namespace: namespace, Documents: documents})
	if got.Invalid != "" {
		return chartpatch.Result{}, &InvalidPatchError{got.Invalid}
	}
	return got.Patched, err
}

func (q question) patch() (answer, error) {
	if err := chartpatch.Validate(q.Patches); err != nil {
		return answer{Invalid: err.Error()}, nil
	}
	patched, err := chartpatch.Apply(q.Patches, q.Namespace, q.Documents)
	return answer{Patched: patched}, err
}

// patchPreview patches the manifests in place, and returns the patched hooks. It notes what the agent would reject in made.
func (q question) patchPreview(manifests []releaseutil.Manifest, hooks []*release.Hook, made *Preview) ([]*release.Hook, error) {
	if len(q.Patches) > 0 {
		documents := chartpatch.HookDocuments(hooks)
		for _, manifest := range manifests {
			documents = append(documents, manifest.Content+"\n")
		}
		patched, err := chartpatch.Apply(q.Patches, q.Namespace, documents)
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
			made.Unmet = err.Error()
		}
	}
	if q.Test && made.Unmet == "" && !slices.ContainsFunc(hooks, IsTest) {
		made.Unmet = ErrNoTests.Error()
	}
	return hooks, nil
}

// IsTest reports whether helm test runs a hook.
func IsTest(hook *release.Hook) bool { return slices.Contains(hook.Events, release.HookTest) }
