package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/build"
	"cuelang.org/go/cue/format"
	"cuelang.org/go/cue/parser"
	wfupgrade "github.com/kubevela/workflow/pkg/cue/upgrade"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

const (
	parameterField  = "parameter"
	parametersField = "parameters"
	doField         = "#do"
	providerField   = "#provider"
)

// template is the definition of a custom step. Two styles are known: the KEP's, with `parameters` and a bare `#do`, and
// kubevela/workflow's own, with `parameter` and a `#provider` beside `#do`, mostly by import.
type template struct {
	name  string
	files []*ast.File
	// text is the concatenation of all files.
	text string
	// imports are the packages that the files import.
	imports map[string]bool
	// plural is set if the files declare `parameters`.
	plural bool
}

// readTemplate parses a definition. Syntax errors are returned as a *cue.Error with positions.
func readTemplate(def definition.Definition) (*template, error) {
	forms, err := cue.ReadForms(def)
	if err != nil {
		return nil, err
	}
	files, err := cue.ParseForms(forms)
	if err != nil {
		return nil, err
	}
	result := &template{name: def.Name, files: files, imports: map[string]bool{}}
	if err := result.join(); err != nil {
		return nil, err
	}
	return result, result.upgradeSyntax()
}

// join concatenates the files into text.
func (t *template) join() error {
	var imports, body []string
	for _, file := range t.files {
		for _, spec := range file.Imports {
			line := "import " + spec.Path.Value
			if spec.Name != nil {
				line = "import " + spec.Name.Name + " " + spec.Path.Value
			}
			if !slices.Contains(imports, line) {
				imports = append(imports, line)
			}
			if path, err := strconv.Unquote(spec.Path.Value); err == nil {
				t.imports[path] = true
			}
		}
		bare := &ast.File{}
		for _, decl := range file.Decls {
			switch decl := decl.(type) {
			case *ast.Package, *ast.ImportDecl:
				continue
			case *ast.Field:
				t.plural = t.plural || labelOf(decl) == parametersField
			}
			bare.Decls = append(bare.Decls, decl)
		}
		text, err := format.Node(bare)
		if err != nil {
			return fmt.Errorf("formatting the definition of step %s: %w", t.name, err)
		}
		body = append(body, string(text))
	}
	if t.plural {
		body = append(body, parametersField+": "+parameterField)
	}
	t.text = strings.Join(append(imports, body...), "\n")
	return nil
}

// upgradeSyntax rewrites legacy CUE syntax, as kubevela/workflow does for its own definitions.
func (t *template) upgradeSyntax() error {
	const kind, area = wfupgrade.WorkflowStepKind, wfupgrade.TemplateAreaMain
	text, rewritten := wfupgrade.EnsureCueVersionCompatibility(t.text, t.name, kind, area)
	if !rewritten {
		return nil
	}
	file, err := parser.ParseFile(t.name, text, parser.ParseComments)
	if err != nil {
		return cue.NewError(cue.ProblemsOf(err))
	}
	t.text, t.files = text, []*ast.File{file}
	return nil
}

// declares reports whether any file has a top-level field with that name.
func (t *template) declares(name string) bool {
	return slices.ContainsFunc(t.files, func(file *ast.File) bool { return fieldOf(file.Decls, name) != nil })
}

// walkCalls calls visit for each `#do` in the source, with its provider.
func (t *template) walkCalls(visit func(do *ast.Field, name, provider string)) {
	for _, file := range t.files {
		ast.Walk(file, func(node ast.Node) bool {
			var decls []ast.Decl
			switch node := node.(type) {
			case *ast.File:
				decls = node.Decls
			case *ast.StructLit:
				decls = node.Elts
			}
			if do := fieldOf(decls, doField); do != nil {
				provider := ""
				if field := fieldOf(decls, providerField); field != nil {
					provider = literal(field.Value)
				}
				visit(do, literal(do.Value), provider)
			}
			return true
		}, nil)
	}
}

func fieldOf(decls []ast.Decl, name string) *ast.Field {
	for _, decl := range decls {
		if field, ok := decl.(*ast.Field); ok && labelOf(field) == name {
			return field
		}
	}
	return nil
}

// literal returns the value of a string literal, or "".
func literal(expression ast.Expr) string {
	if basic, ok := expression.(*ast.BasicLit); ok {
		if text, err := strconv.Unquote(basic.Value); err == nil {
			return text
		}
	}
	return ""
}

// check evaluates the template without executing calls. kubevela/workflow must never see an invalid template, because
// it reports success for one from the second attempt on.
func (t *template) check(packages []*build.Instance, context, parameters []byte) error {
	input := &ast.File{Filename: cue.InputFile}
	if t.plural {
		input.Decls = append(input.Decls, &ast.Field{Label: ast.NewIdent(parametersField), Value: ast.NewIdent(parameterField)})
	}
	for name, encoded := range map[string][]byte{"context": context, parameterField: parameters} {
		expression, err := cue.ExtractJSON(encoded)
		if err != nil {
			return err
		}
		input.Decls = append(input.Decls, &ast.Field{Label: ast.NewIdent(name), Value: expression})
	}
	root, err := cue.Build(t.name, append(t.files, input), packages...)
	if err != nil {
		return err
	}
	return t.validate(root)
}

func (t *template) validate(root cuelang.Value) error {
	if err := root.Validate(); err != nil {
		return cue.NewError(cue.ProblemsOf(err))
	}
	// No action result can supply a definition that an import lacks.
	if err := checkResolved(root); err != nil && strings.Contains(err.Error(), "undefined field: #") {
		return cue.NewError([]cue.Problem{{Position: t.name, Message: err.Error()}})
	}
	for _, field := range []string{parameterField, parametersField} {
		parameters := root.LookupPath(cuelang.ParsePath(field))
		if err := parameters.Validate(cuelang.Concrete(true), cuelang.Final()); parameters.Exists() && err != nil {
			return cue.NewError(cue.ProblemsOf(err))
		}
	}
	return nil
}

// checkProperties refuses properties that the template does not declare, which nothing would ever read.
func (p *providers) checkProperties(t *template, properties map[string]json.RawMessage) error {
	if len(properties) == 0 {
		return nil
	}
	const schema = "#WheelwrightStep"
	declared := parameterField
	if t.plural {
		declared = parametersField
	}
	compiler, err := p.compiler(t.imports)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("%s\ncontext: _\n%s: _\n%s: %s\n", t.text, parameterField, schema, declared)
	file, err := parser.ParseFile(t.name, text)
	if err != nil {
		return cue.NewError(cue.ProblemsOf(err))
	}
	root, err := cue.Build(t.name, []*ast.File{file}, compiler.GetImports()...)
	if err != nil {
		return err
	}
	parameters := root.LookupPath(cuelang.ParsePath(schema))
	var problems []cue.Problem
	for _, name := range sortedKeys(properties) {
		if !t.declares(declared) || !parameters.Allows(cuelang.Str(name)) {
			problems = append(problems, cue.Problem{Position: t.name, Message: fmt.Sprintf("there is no parameter %q", name)})
		}
	}
	return cue.NewError(problems)
}

// checkResolved fails for a value that could not be evaluated, such as a condition on a missing field. CUE silently
// skips such a value and its dependents. Merely non-concrete values, such as types, pass.
func checkResolved(value cuelang.Value) error {
	if err := value.Err(); err != nil {
		return fmt.Errorf("it cannot be decided: %s", reasonOf(err))
	}
	if items, err := value.List(); err == nil {
		for items.Next() {
			if err := checkResolved(items.Value()); err != nil {
				return err
			}
		}
		return nil
	}
	fields, err := value.Fields(cuelang.Hidden(true))
	if err != nil {
		return nil // a scalar
	}
	for fields.Next() {
		if err := checkResolved(fields.Value()); err != nil {
			return fmt.Errorf("%s: %w", fields.Selector(), err)
		}
	}
	return nil
}
