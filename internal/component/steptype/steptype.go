package steptype

import (
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/token"
	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// BuiltIn are the types that the agent runs without a definition. It ignores a WorkflowStepDefinition with one of these names.
var BuiltIn = sets.New("dispatch", "dispatch-delete", "wait-healthy", "set-workflow-state", "run-job", "suspend", "step-group")

// withoutSteps lists fields in which "type" refers to something else, such as a Secret or a nested component.
var withoutSteps = sets.New("properties", "output", "outputs", "parameter", "parameters")

// Used returns the sorted step types that a definition with a workflow writes as string literals. It also looks outside the workflow
// field, which can refer to steps elsewhere, so it may return a type that is not a step. It cannot find a computed type.
func Used(def definition.Definition) []string {
	if !slices.ContainsFunc(def.FileNames(), func(file string) bool { return strings.Contains(def.Files[file], "workflow") }) {
		return nil
	}
	forms, err := cue.ReadForms(def)
	if err != nil || cue.Declared(forms)["workflow"] == nil {
		return nil // rendering reports a syntax error
	}
	used := sets.New[string]()
	for _, form := range forms {
		ast.Walk(form.Syntax, func(node ast.Node) bool {
			field, ok := node.(*ast.Field)
			if !ok {
				return true
			}
			name, _ := cue.FieldOf(field)
			if name == "type" {
				used.Insert(alternatives(field.Value)...)
			}
			return !withoutSteps.Has(name)
		}, nil)
	}
	return slices.DeleteFunc(sets.List(used.Difference(BuiltIn)), func(typ string) bool {
		_, err := definition.ParseReference(typ)
		return err != nil
	})
}

// alternatives returns the literals of an expression such as "a" or *"a" | "b".
func alternatives(expression ast.Expr) []string {
	switch expression := expression.(type) {
	case *ast.BinaryExpr:
		if expression.Op == token.OR {
			return append(alternatives(expression.X), alternatives(expression.Y)...)
		}
	case *ast.UnaryExpr:
		return alternatives(expression.X)
	case *ast.ParenExpr:
		return alternatives(expression.X)
	}
	if text, ok := cue.LiteralText(expression); ok {
		return []string{text}
	}
	return nil
}

// Delivered returns the definition of a step type that the hub delivered in a snapshot, which may be nil.
func Delivered(snapshot *corev1alpha1.DefinitionSnapshot, typ string) (definition.Definition, bool) {
	if snapshot != nil {
		for _, step := range snapshot.Steps {
			if step.Type == typ {
				return definition.FromSnapshot(&corev1alpha1.DefinitionSnapshot{Name: step.Name, DefinitionContent: step.DefinitionContent}), true
			}
		}
	}
	return definition.Definition{}, false
}

// HashSuffix extends the hash of a snapshot's definition by the delivered steps that its own workflow uses, so that a changed step is a
// changed definition. It is empty without such steps, which keeps the hashes that earlier agents stored.
func HashSuffix(snapshot *corev1alpha1.DefinitionSnapshot) string {
	if snapshot == nil || len(snapshot.Steps) == 0 {
		return ""
	}
	used := definition.Definition{Files: map[string]string{}}
	for _, typ := range Used(definition.FromSnapshot(snapshot)) {
		if step, ok := Delivered(snapshot, typ); ok {
			used.Files[typ] = step.Hash()
		}
	}
	if len(used.Files) == 0 {
		return ""
	}
	return "+" + used.Hash()
}
