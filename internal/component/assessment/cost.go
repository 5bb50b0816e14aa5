package assessment

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/functions"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/overloads"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/interpreter"
)

const (
	// costLimit bounds one evaluation of a user's expression. A unit is one step, one element of a list or a map, or bytesPerUnit of
	// text. A search of ten conditions costs about 150.
	costLimit    = 20_000
	bytesPerUnit = 64
)

// sizeCosts charges calls by the size of their values. cel-go's own prices depend on overloads, which an unchecked expression lacks, so
// it would charge one unit for doubling a string of any length.
type sizeCosts struct{}

// CallCost implements interpreter.ActualCostEstimator.
func (sizeCosts) CallCost(function, _ string, args []ref.Val, result ref.Val) *uint64 {
	cost := uint64(1)
	switch _, isList := result.(traits.Lister); {
	case function == overloads.Size || function == overloads.TypeConvertDyn:
	case function == meteredLiteral:
		cost = addSize(cost, result)
	case function == operators.Add && isList: // map and filter append to their result in place
		cost = addSize(cost, args[1])
	default:
		for _, arg := range args {
			cost = addSize(cost, arg)
		}
		cost = addSize(cost, result)
	}
	return &cost
}

// addSize adds the size of a value with all that it contains. It stops counting above costLimit.
func addSize(cost uint64, value ref.Val) uint64 {
	switch value := value.(type) {
	case types.String:
		return cost + uint64(len(value)/bytesPerUnit)
	case types.Bytes:
		return cost + uint64(len(value)/bytesPerUnit)
	case *types.Optional:
		if value.HasValue() {
			return addSize(cost, value.GetValue())
		}
	case traits.Iterable:
		fields, isMap := value.(traits.Mapper)
		for elements := value.Iterator(); cost <= costLimit && elements.HasNext() == types.True; {
			element := elements.Next()
			cost = addSize(cost+1, element)
			if isMap {
				cost = addSize(cost, fields.Get(element))
			}
		}
	}
	return cost
}

// meteredLiteral is the identity function. Its name cannot be written in an expression.
const meteredLiteral = "@metered"

// meterLiterals passes every list and map literal through a call, so that it is charged by its size. Otherwise repeating [x, x] would
// build a value of exponential size at a constant cost.
func meterLiterals(tree *ast.AST) {
	factory, nextID := ast.NewExprFactory(), ast.MaxID(tree)
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(node ast.Expr) {
		if node.Kind() == ast.MapKind || node.Kind() == ast.ListKind && node.AsList().Size() > 0 {
			nextID++
			literal := factory.NewUnspecifiedExpr(nextID)
			literal.SetKindCase(node)
			node.SetKindCase(factory.NewCall(node.ID(), meteredLiteral, literal))
		}
	}))
}

// resultBytes predicts the size of the result for functions that can multiply the size of their arguments.
var resultBytes = map[string]func(args []ref.Val) int{
	"replace": func(args []ref.Val) int {
		return strings.Count(textOf(args[0]), textOf(args[1])) * len(textOf(args[2]))
	},
	"join": func(args []ref.Val) int {
		return int(addSize(0, args[0])) * len(textOf(args[len(args)-1]))
	},
	"format": func(args []ref.Val) int {
		total := 0
		for clause := range strings.SplitSeq(textOf(args[0]), "%.") {
			precision := 0
			for i := 0; i < len(clause) && '0' <= clause[i] && clause[i] <= '9' && precision <= costLimit*bytesPerUnit; i++ {
				precision = precision*10 + int(clause[i]-'0')
			}
			total += precision
		}
		return total
	},
}

func textOf(value ref.Val) string {
	text, _ := value.(types.String)
	return string(text)
}

// withCostGuards declares meteredLiteral, and makes the functions of resultBytes stop before they allocate more than the limit allows.
// Costs alone are charged only after a call.
func withCostGuards(language *cel.Env) (*cel.Env, error) {
	options := []cel.EnvOption{cel.Function(meteredLiteral,
		cel.Overload(meteredLiteral, []*cel.Type{cel.DynType}, cel.DynType, cel.UnaryBinding(func(value ref.Val) ref.Val { return value })))}
	for name, predict := range resultBytes {
		function := language.Functions()[name]
		bindings, err := function.Bindings()
		if err != nil {
			return nil, fmt.Errorf("limiting the CEL function %s: %w", name, err)
		}
		for _, overload := range function.OverloadDecls() {
			original := bindings[slices.IndexFunc(bindings, func(binding *functions.Overload) bool { return binding.Operator == overload.ID() })]
			if len(overload.ArgTypes()) > 1 {
				options = append(options, cel.Function(name,
					cel.MemberOverload(overload.ID(), overload.ArgTypes(), overload.ResultType(), cel.FunctionBinding(guard(original, predict)))))
			}
		}
	}
	return language.Extend(options...)
}

func guard(original *functions.Overload, predict func([]ref.Val) int) functions.FunctionOp {
	return func(args ...ref.Val) ref.Val {
		if predict(args) > costLimit*bytesPerUnit {
			// This is how cel-go aborts an evaluation. An error value could be absorbed by || and &&.
			panic(interpreter.EvalCancelledError{Cause: interpreter.CostLimitExceeded, Message: "the result would be too large"})
		}
		if original.Binary != nil && len(args) == 2 {
			return original.Binary(args[0], args[1])
		}
		return original.Function(args...)
	}
}
