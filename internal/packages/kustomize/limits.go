package kustomize

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// yamlLimits checks what kustomize is about to parse, since it expands aliases and nesting until its worker runs out of memory or time.
type yamlLimits struct {
	content.Limits
	// skipped are files that were checked, and the data of generators, which kustomize does not parse.
	skipped map[string]bool
}

func (l *yamlLimits) check(name string, data []byte) error {
	if l.skipped[name] {
		return nil
	}
	if l.skipped == nil {
		l.skipped = map[string]bool{}
	}
	l.skipped[name] = true
	err := l.Check(name, string(data))
	var k types.Kustomization
	if err != nil || !slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(name)) || k.Unmarshal(data) != nil {
		return err
	}
	k.FixKustomization()
	for _, generator := range k.ConfigMapGenerator {
		l.skipData(filepath.Dir(name), generator.KvPairSources)
	}
	for _, generator := range k.SecretGenerator {
		l.skipData(filepath.Dir(name), generator.KvPairSources)
	}
	inline := slices.Concat(k.Generators, k.Transformers, k.Validators)
	//lint:ignore SA1019 kustomize still reads the field
	for _, patch := range slices.Concat(k.Patches, k.PatchesJson6902) {
		inline = append(inline, patch.Patch)
	}
	//lint:ignore SA1019 kustomize still reads the field
	for _, patch := range k.PatchesStrategicMerge {
		inline = append(inline, string(patch))
	}
	for _, text := range inline {
		err = cmp.Or(err, l.Check(name+": an inline patch", text))
	}
	return err
}

func (l *yamlLimits) skipData(dir string, sources types.KvPairSources) {
	for _, file := range sources.FileSources { // [key=]path
		l.skipped[filepath.Join(dir, file[strings.Index(file, "=")+1:])] = true
	}
	for _, file := range sources.EnvSources {
		l.skipped[filepath.Join(dir, file)] = true
	}
}
