package assessment

import (
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/interpreter"
)

const conditionFunction = "conditionField"

// builtinEnvironment adds the variables and macros that the header of builtin.yaml describes. Users' rules do not get them, so that
// they stay interchangeable with Flux's.
var builtinEnvironment = sync.OnceValues(func() (*cel.Env, error) {
	language, err := languageEnvironment()
	if err != nil {
		return nil, err
	}
	return language.Extend(
		cel.Variable("metadata", cel.DynType), cel.Variable("spec", cel.DynType), cel.Variable("status", cel.DynType),
		cel.Variable("generation", cel.IntType),
		cel.Function(conditionFunction, cel.Overload("condition_field", []*cel.Type{cel.DynType, cel.StringType, cel.StringType, cel.IntType},
			cel.StringType, cel.FunctionBinding(func(args ...ref.Val) ref.Val {
				holder, _ := args[0].Value().(map[string]any)
				return types.String(conditionField(holder, textOf(args[1]), textOf(args[2]), int64(args[3].(types.Int))))
			}))),
		cel.Function("sum", cel.Overload("sum_list", []*cel.Type{cel.ListType(cel.DynType)}, cel.IntType, cel.UnaryBinding(sum))),
		cel.Macros(
			conditionMacro("isTrue", "status", operators.Equals, statusTrue),
			conditionMacro("isFalse", "status", operators.Equals, statusFalse),
			conditionMacro("isCurrent", "type", operators.NotEquals, ""),
			conditionMacro("reason", "reason", "", ""),
			conditionMacro("message", "message", "", ""),
			conditionMacro("severity", "severity", "", ""),
			cel.ReceiverMacro("reports", 1, func(f cel.MacroExprFactory, holder ast.Expr, args []ast.Expr) (ast.Expr, *cel.Error) {
				found := f.NewCall(conditionFunction, holder, args[0], f.NewLiteral(types.String("type")), f.NewLiteral(types.IntZero))
				return f.NewCall(operators.NotEquals, found, f.NewLiteral(types.String(""))), nil
			}),
		))
})

// conditionMacro declares holder.name(type). It reads a field of that condition and, given an operator, compares it with the operand.
func conditionMacro(name, field, operator, operand string) cel.Macro {
	return cel.ReceiverMacro(name, 1, func(f cel.MacroExprFactory, holder ast.Expr, args []ast.Expr) (ast.Expr, *cel.Error) {
		value := f.NewCall(conditionFunction, holder, args[0], f.NewLiteral(types.String(field)), f.NewIdent("generation"))
		if operator == "" {
			return value, nil
		}
		return f.NewCall(operator, value, f.NewLiteral(types.String(operand))), nil
	})
}

// conditionField returns a field of the last condition of a type, or "" if there is none or it is older than the generation.
func conditionField(holder map[string]any, conditionType, field string, generation int64) string {
	entries := listAt(holder, "conditions")
	for i := len(entries) - 1; i >= 0; i-- {
		fields, _ := entries[i].(map[string]any)
		if stringAt(fields, "type") != conditionType {
			continue
		}
		if observed, _ := observedGeneration(fields); (condition{generation: observed}).isStale(generation) {
			return ""
		}
		if field == "status" {
			return conditionStatus(fields)
		}
		return stringAt(fields, field)
	}
	return ""
}

func sum(list ref.Val) ref.Val {
	total := types.IntZero
	for elements := list.(traits.Lister).Iterator(); elements.HasNext() == types.True; {
		number, _ := elements.Next().(types.Int)
		total += number
	}
	return total
}

// compileBuiltinExpression sets no cost limit: tracking costs would take most of the time, and these expressions are our own.
func compileBuiltinExpression(source string) (cel.Program, error) {
	environment, err := builtinEnvironment()
	if err != nil {
		return nil, err
	}
	checked, issues := environment.Compile(source)
	if issues.Err() != nil {
		return nil, invalidExpression(issues.Errors()[0])
	}
	return environment.Program(checked, cel.EvalOptions(cel.OptOptimize))
}

// builtinVariables provides a missing spec or status as an empty map.
type builtinVariables struct{ *subject }

// ResolveName implements interpreter.Activation.
func (v builtinVariables) ResolveName(name string) (any, bool) {
	switch name {
	case "metadata":
		return v.metadata, true
	case "spec":
		return v.spec, true
	case "status":
		return v.status, true
	case "generation":
		return types.Int(v.generation), true
	}
	return nil, false
}

// Parent implements interpreter.Activation.
func (builtinVariables) Parent() interpreter.Activation { return nil }
