package offline

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Definition kinds, which are also folder names.
const (
	kindComponent = "component"
	kindTrait     = "trait"
)

// library is a folder of definitions: <kind>/<name>/*.cue or <kind>/<name>.cue, and files with a KubeVela header at any
// depth.
type library struct {
	files fs.FS
	// deprecated is the sibling folder with KubeVela's deprecated definitions, or nil.
	deprecated fs.FS
	// pathRewrites holds, by kind, old/new pairs that map error positions in loaded definitions to paths in the folder.
	pathRewrites map[string][]string
}

func newLibrary(files fs.FS) library {
	return library{files: files, pathRewrites: map[string][]string{}}
}

// Folders of KubeVela's library that its chart ships, in order of precedence.
const (
	velaInternal   = "internal"
	velaDeprecated = "deprecated"
)

// openLibrary opens a folder of definitions. A folder named internal also uses a sibling named deprecated, as in
// KubeVela's library. If dir is empty, only built-in types are available.
func openLibrary(dir string) (library, func(), error) {
	if dir == "" {
		return newLibrary(embed.FS{}), func() {}, nil
	}
	folder, err := os.OpenRoot(dir)
	if err != nil {
		return library{}, nil, fmt.Errorf("opening the folder of definitions: %w", err)
	}
	opened := newLibrary(folder.FS())
	absolute, err := filepath.Abs(dir)
	if err != nil || filepath.Base(absolute) != velaInternal {
		return opened, func() { _ = folder.Close() }, nil
	}
	sibling, err := os.OpenRoot(filepath.Join(filepath.Dir(absolute), velaDeprecated))
	if err != nil {
		return opened, func() { _ = folder.Close() }, nil
	}
	opened.deprecated = sibling.FS()
	return opened, func() { _, _ = folder.Close(), sibling.Close() }, nil
}

// component finds the definition of a component type.
func (l library) component(typ string) (definition.Definition, error) {
	found, err := l.find(kindComponent, typ)
	return found.Definition, err
}

// trait finds the definition of a trait type.
func (l library) trait(typ string) (definition.Trait, error) {
	return l.find(kindTrait, typ)
}

// find looks in the folder first, then among the built-in types.
func (l library) find(kind, typ string) (definition.Trait, error) {
	found, err := l.findInFolder(kind, typ)
	if !errors.As(err, new(*unknownError)) {
		return found, err
	}
	if builtIn, ok := builtin.Find(kind, typ); ok {
		return builtIn, nil
	}
	if _, noFolder := l.files.(embed.FS); noFolder {
		err = fmt.Errorf("there is no built-in %s %q: name a folder with its definition by --definitions", kind, typ)
	}
	return found, fmt.Errorf("%w; built-in types are %s", err, strings.Join(builtin.Names(kind), ", "))
}

// findInFolder tries the conventional path first, and then searches all files.
func (l library) findInFolder(kind, typ string) (definition.Trait, error) {
	reference, err := definition.ParseReference(typ)
	if err != nil {
		return definition.Trait{}, err
	}
	for _, name := range slices.Compact([]string{reference.ObjectName(), reference.Name}) {
		switch found, err := l.readByName(kind, name); {
		case err == nil:
			return withAPILine(found, reference)
		case !errors.Is(err, fs.ErrNotExist):
			return definition.Trait{}, err
		}
	}
	found, err := l.search(kind, reference.Name)
	if unknown := (*unknownError)(nil); errors.As(err, &unknown) && l.deprecated != nil {
		if found, deprecatedErr := (library{files: l.deprecated, pathRewrites: l.pathRewrites}).search(kind, reference.Name); deprecatedErr == nil {
			return withAPILine(found, reference)
		}
	}
	if err != nil {
		return definition.Trait{}, err
	}
	return withAPILine(found, reference)
}

// withAPILine checks a definition against the requested API line. A definition on the default line adopts the requested
// one.
func withAPILine(found definition.Trait, reference definition.Reference) (definition.Trait, error) {
	switch {
	case reference.Line == "" || reference.Line == found.APIVersion:
	case found.APIVersion != definition.DefaultAPIVersion:
		return found, fmt.Errorf("the definition of %s in the folder is of API line %s, not %s", found.Name, found.APIVersion, reference.Line)
	default:
		found.APIVersion = reference.Line
	}
	return found, nil
}

// readByName reads the definition in <kind>/<name> or <kind>/<name>.cue.
func (l library) readByName(kind, name string) (definition.Trait, error) {
	file := path.Join(kind, name)
	if info, err := fs.Stat(l.files, file); err != nil || !info.IsDir() {
		file += ".cue"
	}
	return l.read(location{kind: kind, name: name, path: file})
}

// read reads a definition, and records its paths for error messages.
func (l library) read(loc location) (definition.Trait, error) {
	found, err := l.readDefinition(loc)
	for _, name := range append(found.FileNames(), statusTextNames...) {
		within := loc.name + "/" + name + ":"
		l.pathRewrites[loc.kind] = append(l.pathRewrites[loc.kind], within, loc.inFolder([]cue.Problem{{Position: within}})[0].Position)
	}
	return found, err
}

func (l library) readDefinition(loc location) (definition.Trait, error) {
	switch {
	case strings.HasSuffix(loc.path, ".cue"):
		found, err := definition.FromFile(l.files, loc.path, loc.name)
		return definition.Trait{Definition: found}, err
	case loc.kind == kindTrait:
		return definition.TraitFromDirectory(l.files, loc.path)
	}
	found, err := definition.FromDirectory(l.files, loc.path)
	return definition.Trait{Definition: found}, err
}

// inFolder rewrites the positions in err to paths within the folder, like wheel vet. If a component and a trait share a
// name, kind decides.
func (l library) inFolder(kind string, err error) error {
	if err == nil {
		return nil
	}
	rewrites := slices.Concat(l.pathRewrites[kind], l.pathRewrites[kindComponent], l.pathRewrites[kindTrait])
	return &messageError{text: strings.NewReplacer(rewrites...).Replace(err.Error()), err: err}
}

// search scans all files with a KubeVela header.
func (l library) search(kind, name string) (definition.Trait, error) {
	var paths, names []string
	err := fs.WalkDir(l.files, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() || !strings.HasSuffix(file, ".cue") {
			return nil
		}
		source, err := definition.ReadFile(l.files, file)
		if err != nil {
			return err
		}
		switch header := cue.FindHeader(source); {
		case header.Type != kind:
		case header.Name == name:
			paths = append(paths, file)
		default:
			names = append(names, header.Name)
		}
		return nil
	})
	if err != nil {
		return definition.Trait{}, fmt.Errorf("looking for definitions: %w", err)
	}
	switch paths = preferred(paths); len(paths) {
	case 0:
		return definition.Trait{}, &unknownError{l.unknown(kind, name, names)}
	case 1:
		return l.read(location{kind: kind, name: name, path: paths[0]})
	}
	return definition.Trait{}, fmt.Errorf("%s %q is defined more than once: %s", kind, name, strings.Join(paths, ", "))
}

// preferred narrows duplicate definitions to the folder with the highest precedence.
func preferred(paths []string) []string {
	for _, folder := range []string{velaInternal, velaDeprecated} {
		var within []string
		for _, file := range paths {
			if strings.HasPrefix(file, folder+"/") {
				within = append(within, file)
			}
		}
		if len(within) > 0 {
			return within
		}
	}
	return paths
}

// unknownError indicates that a definition does not exist.
type unknownError struct{ error }

// unknown returns a not-found error that lists the available names.
func (l library) unknown(kind, name string, names []string) error {
	if entries, err := fs.ReadDir(l.files, kind); err == nil {
		for _, entry := range entries {
			if !strings.HasSuffix(entry.Name(), ".tests") {
				names = append(names, strings.TrimSuffix(entry.Name(), ".cue"))
			}
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	if len(names) == 0 {
		return fmt.Errorf("there is no %s %q: the folder of definitions has none: expected %s/%s/*.cue or %s/%s.cue", kind, name, kind, name, kind, name)
	}
	return fmt.Errorf("there is no %s %q in the folder of definitions; there are %s", kind, name, strings.Join(names, ", "))
}
