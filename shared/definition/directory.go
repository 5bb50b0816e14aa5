package definition

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// FromDirectory reads the definition in dir, such as component/webservice/*.cue, and names it after the directory. The
// API line and version come from the optional MetadataFile. Test files (*_test.cue), subdirectories and other files are
// ignored. It fails if a file is unreadable, there is no CUE file, or MetadataFile has trait-only fields.
func FromDirectory(files fs.FS, dir string) (Definition, error) {
	trait, err := TraitFromDirectory(files, dir)
	if err != nil {
		return Definition{}, err
	}
	if trait.Phase != "" || len(trait.AppliesTo) > 0 {
		return Definition{}, fmt.Errorf("%s has phase or appliesTo, which only traits can have", path.Join(dir, MetadataFile))
	}
	return trait.Definition, nil
}

// TraitFromDirectory is like FromDirectory, but also reads the phase and component types from MetadataFile.
func TraitFromDirectory(files fs.FS, dir string) (Trait, error) {
	entries, err := fs.ReadDir(files, dir)
	if err != nil {
		return Trait{}, fmt.Errorf("reading definition directory %s: %w", dir, err)
	}
	sources := map[string]string{}
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() || !strings.HasSuffix(name, ".cue") || strings.HasSuffix(name, testSuffix) {
			continue
		}
		source, err := ReadFile(files, path.Join(dir, name))
		if err != nil {
			return Trait{}, fmt.Errorf("reading definition file %s: %w", path.Join(dir, name), err)
		}
		sources[name] = string(source)
	}
	if len(sources) == 0 {
		return Trait{}, fmt.Errorf("directory %s contains no definition: it has no .cue file except tests", dir)
	}
	meta, err := readMetadata(files, dir)
	if err != nil {
		return Trait{}, err
	}
	return Trait{
		Definition: Definition{Name: path.Base(dir), APIVersion: meta.APIVersion, Version: meta.Version, Files: sources},
		Phase:      meta.Phase, AppliesTo: meta.AppliesTo,
	}, nil
}
