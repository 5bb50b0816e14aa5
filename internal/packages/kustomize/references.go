package kustomize

import (
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/yaml"
)

// maxKustomization bounds what is parsed outside a worker, in bytes.
const maxKustomization = 1 << 20

// References returns the paths outside its own directory that a file refers to if it is a kustomization, relative to the same root as its
// name. A build reports a kustomization that is invalid.
func References(name, data string) []string {
	var k struct{ Resources, Bases, Components, Generators, Transformers, Validators []string }
	if !slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name)) || len(data) > maxKustomization || yaml.Unmarshal([]byte(data), &k) != nil {
		return nil
	}
	var paths []string
	for _, reference := range slices.Concat(k.Resources, k.Bases, k.Components, k.Generators, k.Transformers, k.Validators) {
		if strings.HasPrefix(path.Clean(reference)+"/", "../") {
			paths = append(paths, path.Join(path.Dir(name), reference))
		}
	}
	return paths
}
