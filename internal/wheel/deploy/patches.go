package deploy

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/component/chartpatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// patchEntry is an entry in the patches of a kustomization.
type patchEntry struct {
	corev1alpha1.HelmPatch
	Path string `json:"path"`
}

// readPatches reads the files of --patches.
func readPatches(files []string) ([]corev1alpha1.HelmPatch, error) {
	var all []corev1alpha1.HelmPatch
	for _, file := range files {
		if file == "" {
			continue
		}
		patches, err := readPatchFile(file)
		if err == nil {
			err = chartpatch.Validate(patches)
		}
		if err != nil {
			return nil, fmt.Errorf("reading the patches in %s: %w", file, err)
		}
		all = append(all, patches...)
	}
	return all, nil
}

// readPatchFile accepts a strategic merge patch, a list of entries, or a kustomization that has nothing but such a list.
func readPatchFile(file string) ([]corev1alpha1.HelmPatch, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var kustomization struct {
		APIVersion string       `json:"apiVersion"`
		Kind       string       `json:"kind"`
		Patches    []patchEntry `json:"patches"`
	}
	first, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, err
	}
	_ = yaml.Unmarshal(first, &kustomization) // only the kind matters yet
	switch kind := kustomization.Kind; {
	case kind != "" && kind != "Kustomization" && kind != "Component":
		return []corev1alpha1.HelmPatch{{Patch: string(text)}}, nil
	case len(chartpatch.Split(string(text))) > 1:
		return nil, errors.New("it has several documents: put all entries into one list")
	case bytes.HasPrefix(first, []byte("[")):
		err = yaml.UnmarshalStrict(text, &kustomization.Patches)
	default:
		err = yaml.UnmarshalStrict(text, &kustomization)
	}
	if err == nil && len(kustomization.Patches) == 0 {
		err = errors.New("it has no patches")
	}
	if err != nil {
		return nil, fmt.Errorf("%w; write a strategic merge patch, or a list of entries with patch or path, and target", err)
	}
	patches := make([]corev1alpha1.HelmPatch, len(kustomization.Patches))
	for i, entry := range kustomization.Patches {
		if (entry.Patch == "") == (entry.Path == "") {
			return nil, fmt.Errorf("patches[%d] must have either patch or path", i)
		}
		if patches[i] = entry.HelmPatch; entry.Path != "" {
			if text, err = os.ReadFile(filepath.Join(filepath.Dir(file), entry.Path)); err != nil {
				return nil, err
			}
			patches[i].Patch = string(text)
		}
	}
	return patches, nil
}
