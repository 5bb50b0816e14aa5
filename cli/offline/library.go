// Package offline is what definition authors do without a cluster: render components from a folder of definitions, check and test these, and
// describe their parameters.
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

// Kinds of definitions, which are the names of folders too.
const (
	kindComponent = "component"
	kindTrait     = "trait"
)

// library is a folder of definitions: component/<name>/*.cue or component/<name>.cue, and trait likewise; and, at any
// depth, files in KubeVela's own form, which say themselves what they define.
type library struct {
	files fs.FS
	// deprecated is where KubeVela keeps what it gave up, beside the folder that was named; nil for other folders.
	deprecated fs.FS
	// places are, by kind, those that errors name in the definitions that were read, each followed by the one in the folder.
	places map[string][]string
}

func newLibrary(files fs.FS) library { return library{files: files, places: map[string][]string{}} }

// Folders of KubeVela's own library, whose chart ships the first two. Of one definition in several the first counts.
const (
	velaInternal   = "internal"
	velaDeprecated = "deprecated"
)

// openLibrary opens a folder of definitions. What is called internal and has deprecated beside it is KubeVela's, of which each
// is half. Without a folder, there are only the built-in types.
func openLibrary(dir string) (library, func(), error) {
	if dir == "" {
		return newLibrary(embed.FS{}), func() {}, nil
	}
	folder, err := os.OpenRoot(dir)
	if err != nil {
		return library{}, nil, fmt.Errorf("opening the folder of definitions: %w", err)
	}
	opened := newLibrary(folder.FS())
	whole, err := filepath.Abs(dir)
	if err != nil || filepath.Base(whole) != velaInternal {
		return opened, func() { _ = folder.Close() }, nil
	}
	beside, err := os.OpenRoot(filepath.Join(filepath.Dir(whole), velaDeprecated))
	if err != nil {
		return opened, func() { _ = folder.Close() }, nil
	}
	opened.deprecated = beside.FS()
	return opened, func() { _, _ = folder.Close(), beside.Close() }, nil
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

// findInFolder looks where a definition belongs before it looks everywhere.
func (l library) findInFolder(kind, typ string) (definition.Trait, error) {
	reference, err := definition.ParseReference(typ)
	if err != nil {
		return definition.Trait{}, err
	}
	for _, name := range slices.Compact([]string{reference.ObjectName(), reference.Name}) {
		switch found, err := l.at(kind, name); {
		case err == nil:
			return inLine(found, reference)
		case !errors.Is(err, fs.ErrNotExist):
			return definition.Trait{}, err
		}
	}
	found, err := l.search(kind, reference.Name)
	if unknown := (*unknownError)(nil); errors.As(err, &unknown) && l.deprecated != nil {
		if found, deprecatedErr := (library{files: l.deprecated, places: l.places}).search(kind, reference.Name); deprecatedErr == nil {
			return inLine(found, reference)
		}
	}
	if err != nil {
		return definition.Trait{}, err
	}
	return inLine(found, reference)
}

// inLine gives a definition of the first API line, which need not say so, the one that was asked for.
func inLine(found definition.Trait, reference definition.Reference) (definition.Trait, error) {
	switch {
	case reference.Line == "" || reference.Line == found.APIVersion:
	case found.APIVersion != definition.DefaultAPIVersion:
		return found, fmt.Errorf("the definition of %s in the folder is of API line %s, not %s", found.Name, found.APIVersion, reference.Line)
	default:
		found.APIVersion = reference.Line
	}
	return found, nil
}

// at reads the definition in a folder, or in a file of that name.
func (l library) at(kind, name string) (definition.Trait, error) {
	at := path.Join(kind, name)
	if info, err := fs.Stat(l.files, at); err != nil || !info.IsDir() {
		at += ".cue"
	}
	return l.read(place{kind: kind, name: name, at: at})
}

// read reads the definition at a place, and remembers where its files lie.
func (l library) read(from place) (definition.Trait, error) {
	found, err := l.readDefinition(from)
	for _, name := range append(found.FileNames(), statusTextNames...) {
		within := from.name + "/" + name + ":"
		l.places[from.kind] = append(l.places[from.kind], within, from.inFolder([]cue.Problem{{Position: within}})[0].Position)
	}
	return found, err
}

func (l library) readDefinition(from place) (definition.Trait, error) {
	switch {
	case strings.HasSuffix(from.at, ".cue"):
		found, err := definition.FromFile(l.files, from.at, from.name)
		return definition.Trait{Definition: found}, err
	case from.kind == kindTrait:
		return definition.TraitFromDirectory(l.files, from.at)
	}
	found, err := definition.FromDirectory(l.files, from.at)
	return definition.Trait{Definition: found}, err
}

// inFolder is err with places that a person finds in the folder, as wheel vet has them. Where a component and a trait have one
// name, they are in the one of kind.
func (l library) inFolder(kind string, err error) error {
	if err == nil {
		return nil
	}
	places := slices.Concat(l.places[kind], l.places[kindComponent], l.places[kindTrait])
	return &faultError{text: strings.NewReplacer(places...).Replace(err.Error()), err: err}
}

// search looks through all files in KubeVela's own form.
func (l library) search(kind, name string) (definition.Trait, error) {
	var places, names []string
	err := fs.WalkDir(l.files, ".", func(at string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() || !strings.HasSuffix(at, ".cue") {
			return nil
		}
		source, err := definition.ReadFile(l.files, at)
		if err != nil {
			return err
		}
		switch header := cue.FindHeader(source); {
		case header.Type != kind:
		case header.Name == name:
			places = append(places, at)
		default:
			names = append(names, header.Name)
		}
		return nil
	})
	if err != nil {
		return definition.Trait{}, fmt.Errorf("looking for definitions: %w", err)
	}
	switch places = preferred(places); len(places) {
	case 0:
		return definition.Trait{}, &unknownError{l.unknown(kind, name, names)}
	case 1:
		return l.read(place{kind: kind, name: name, at: places[0]})
	}
	return definition.Trait{}, fmt.Errorf("%s %q is defined more than once: %s", kind, name, strings.Join(places, ", "))
}

// preferred are the places that count, of those that define the same.
func preferred(places []string) []string {
	for _, folder := range []string{velaInternal, velaDeprecated} {
		var within []string
		for _, at := range places {
			if strings.HasPrefix(at, folder+"/") {
				within = append(within, at)
			}
		}
		if len(within) > 0 {
			return within
		}
	}
	return places
}

// unknownError is about a definition that is not there.
type unknownError struct{ error }

// unknown names what there is instead, so that a typo explains itself.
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
