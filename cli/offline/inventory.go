package offline

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"cuelang.org/go/cue/parser"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

const (
	kindStep = "step"
	// headerStep is the type of a step in a KubeVela file header.
	headerStep = "workflow-step"
	// testsSuffix is the suffix of the test folder of a single-file definition.
	testsSuffix = ".tests"
)

// inventory lists the definitions in a folder in a stable order, and reports stray files.
func (l library) inventory() ([]location, []cue.Problem, error) {
	inv := &inventory{library: l, byName: map[string]location{}}
	err := fs.WalkDir(l.files, ".", func(relPath string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			if base := path.Base(relPath); relPath != "." && (strings.HasPrefix(base, ".") || base == "cue.mod") {
				return fs.SkipDir
			}
			return inv.folder(relPath)
		case strings.HasSuffix(relPath, ".cue") && !strings.HasSuffix(relPath, "_test.cue"):
			return inv.file(relPath)
		}
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("looking for definitions: %w", err)
	}
	return inv.locations, inv.problems, nil
}

type inventory struct {
	library
	locations []location
	problems  []cue.Problem
	// byName indexes the locations by kind and name.
	byName map[string]location
}

func isKind(folder string) bool {
	return slices.Contains([]string{kindComponent, kindTrait, kindStep}, folder)
}

// folder adds a <kind>/<name> folder, or reports that it is empty.
func (i *inventory) folder(relPath string) error {
	kind, name := path.Split(relPath)
	kind = strings.TrimSuffix(kind, "/")
	if !isKind(kind) {
		return nil
	}
	if file, ok := strings.CutSuffix(relPath, testsSuffix); ok {
		if _, err := fs.Stat(i.files, file+".cue"); err != nil {
			i.problem(relPath, fmt.Sprintf("the cases belong to no definition: there is no %s.cue beside them", file))
		}
		return nil
	}
	entries, err := fs.ReadDir(i.files, relPath)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if !entry.IsDir() && strings.HasSuffix(entry.Name(), ".cue") && !strings.HasSuffix(entry.Name(), "_test.cue") {
			i.add(location{kind: kind, name: name, path: relPath})
			return nil
		}
	}
	i.problem(relPath, "the folder holds no definition: it has no .cue file that is not a test")
	return nil
}

// file adds a single-file definition, or reports a stray file.
func (i *inventory) file(relPath string) error {
	text, err := definition.ReadFile(i.files, relPath)
	if err != nil {
		i.problem(relPath, "the file cannot be read: "+err.Error())
		return nil
	}
	parts := strings.Split(relPath, "/")
	if isKind(parts[0]) && len(parts) == 3 {
		return nil // part of a multi-file definition
	}
	if isKind(parts[0]) && len(parts) == 2 {
		i.add(location{kind: parts[0], name: strings.TrimSuffix(parts[1], ".cue"), path: relPath})
		return nil
	}
	switch header := cue.FindHeader(text); header.Type {
	case kindComponent, kindTrait:
		i.add(location{kind: header.Type, name: header.Name, path: relPath})
	case headerStep:
		i.add(location{kind: kindStep, name: header.Name, path: relPath})
	case "":
		i.stray(relPath, text)
	}
	return nil
}

// stray reports why a file is not a definition.
func (i *inventory) stray(relPath string, text []byte) {
	if _, err := parser.ParseFile(relPath, text); err != nil {
		i.problems = append(i.problems, cue.ProblemsOf(err)...)
		return
	}
	if parts := strings.Split(relPath, "/"); isKind(parts[0]) {
		i.problem(relPath, fmt.Sprintf("the file belongs to no definition: move it directly into %s/%s", parts[0], parts[1]))
		return
	}
	i.problem(relPath, `the file holds no definition: move it to component/<name>/ or trait/<name>/, or give it a header, "name": {type: "component"}, and template: {...}`)
}

func (i *inventory) add(loc location) {
	if errs := validation.IsDNS1123Subdomain(loc.name); len(errs) > 0 {
		i.problem(loc.path, fmt.Sprintf("%q cannot be the name of a definition: use lower case letters, digits, '-' and '.'", loc.name))
		return
	}
	key := loc.kind + " " + loc.name
	if first, ok := i.byName[key]; ok {
		i.problem(loc.path, fmt.Sprintf("%s %q is defined already, in %s", loc.kind, loc.name, first.path))
		return
	}
	i.byName[key] = loc
	i.locations = append(i.locations, loc)
}

func (i *inventory) problem(relPath, message string) {
	i.problems = append(i.problems, cue.Problem{Position: relPath, Message: message})
}
