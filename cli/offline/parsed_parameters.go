package offline

import (
	"slices"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/parser"

	"wheelwright.dev/wheelwright/shared/cue"
)

// parameterRefs returns the references of a definition to its own parameters.
func (d *parsedDefinition) parameterRefs(texts []*ast.File) []cue.SelectorChain {
	var found []cue.SelectorChain
	for _, file := range d.files(texts) {
		for _, name := range []string{plural, singular} {
			found = append(found, cue.SelectorChainsOf(name, file)...)
		}
		if d.kind != kindComponent { // a trait's context has the component's parameters
			continue
		}
		for _, ref := range cue.SelectorChainsOf("context", file) {
			if len(ref.Path) == 0 || ref.Path[0] == plural || ref.Path[0] == singular {
				ref.Path = ref.Path[min(1, len(ref.Path)):]
				found = append(found, ref)
			}
		}
	}
	return found
}

func (d *parsedDefinition) files(texts []*ast.File) []*ast.File {
	files := slices.Clone(texts)
	for _, form := range d.forms {
		files = append(files, form.Syntax)
	}
	return files
}

// statusTextNames are the fields of a KubeVela-style status that contain CUE.
var statusTextNames = []string{"customStatus", "details", "healthPolicy"}

// statusTexts parses the CUE strings of a KubeVela-style status.
func (d *parsedDefinition) statusTexts(root cuelang.Value) []*ast.File {
	var header cue.StatusTexts
	for _, form := range d.forms {
		if form.Header != nil {
			header, _ = form.Header.StatusTexts() // the compiler reports errors
		}
	}
	texts := map[string]string{"healthPolicy": header.HealthPolicy, "customStatus": header.CustomStatus, "details": header.Details}
	for _, name := range statusTextNames {
		if text, err := root.LookupPath(cuelang.ParsePath("status." + name)).String(); err == nil && d.shape == cue.V1 {
			texts[name] = text
		}
	}
	var files []*ast.File
	for _, name := range statusTextNames {
		// The compiler reports syntax errors.
		if file, err := parser.ParseFile(d.definition.Name+"/"+name, texts[name]); err == nil {
			files = append(files, file)
		}
	}
	return files
}

// componentParameterRefs returns the references of a trait to its component's parameters.
func (d *parsedDefinition) componentParameterRefs() []cue.SelectorChain {
	var found []cue.SelectorChain
	for _, form := range d.forms {
		for _, ref := range cue.SelectorChainsOf("context", form.Syntax) {
			if len(ref.Path) > 0 && (ref.Path[0] == plural || ref.Path[0] == singular) {
				ref.Path = ref.Path[1:]
				found = append(found, ref)
			}
		}
	}
	return found
}

// declarationsOf returns the parameter declarations, and the definitions and hidden fields that they may refer to.
func (d *parsedDefinition) declarationsOf() []ast.Node {
	var found []ast.Node
	for _, form := range d.forms {
		for _, decl := range form.Syntax.Decls {
			if name, field := cue.FieldOf(decl); name == d.parameters || strings.HasPrefix(name, "#") || strings.HasPrefix(name, "_") {
				if field != nil && field.Value != nil {
					found = append(found, field.Value)
				}
			}
		}
	}
	return found
}

// hasOpenParameters reports whether the declaration may allow parameters that it does not list.
func (d *parsedDefinition) hasOpenParameters() bool {
	open := false
	for _, decl := range d.declarationsOf() {
		ast.Walk(decl, func(node ast.Node) bool {
			switch node.(type) {
			case *ast.Comprehension, *ast.Ellipsis:
				open = true
			}
			return !open
		}, nil)
	}
	return open
}
