package definition

import (
	"errors"
	"fmt"
	"io/fs"
	"path"

	"sigs.k8s.io/yaml"
)

// MetadataFile is an optional file in a definition's directory. It sets apiVersion and version, and for traits phase
// and appliesTo.
const MetadataFile = "definition.yaml"

type metadata struct {
	APIVersion string   `json:"apiVersion"`
	Version    string   `json:"version"`
	Phase      Phase    `json:"phase"`
	AppliesTo  []string `json:"appliesTo"`
}

// readMetadata reads the metadata of the definition in dir. The API line defaults to the suffix of the directory name,
// as in webservice-v2, and then to DefaultAPIVersion.
func readMetadata(files fs.FS, dir string) (metadata, error) {
	meta := metadata{APIVersion: lineInName(path.Base(dir))}
	file := path.Join(dir, MetadataFile)
	content, err := ReadFile(files, file)
	if errors.Is(err, fs.ErrNotExist) {
		return meta, nil
	}
	if err != nil {
		return meta, fmt.Errorf("reading %s: %w", file, err)
	}
	if err := yaml.UnmarshalStrict(content, &meta); err != nil {
		return meta, fmt.Errorf("%s can have apiVersion, version, phase and appliesTo: %w", file, err)
	}
	if !linePattern.MatchString(meta.APIVersion) {
		return meta, fmt.Errorf("%s: apiVersion %q is not an API line: use one such as v1 or v2beta1", file, meta.APIVersion)
	}
	switch meta.Phase {
	case "", PhasePre, PhaseDefault, PhasePost:
		return meta, nil
	}
	return meta, fmt.Errorf("%s: phase is %q: use %s, %s or %s", file, meta.Phase, PhasePre, PhaseDefault, PhasePost)
}
