package assessment

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/ext"
	"k8s.io/utils/lru"
)

const (
	// maxExpressionLength is the limit of the API, in characters.
	maxExpressionLength = 4096
	maxCachedPrograms   = 1024
)

// languageEnvironment has the language features and libraries that Flux offers in healthCheckExprs.
var languageEnvironment = sync.OnceValues(func() (*cel.Env, error) {
	return cel.NewEnv(cel.DefaultUTCTimeZone(true), cel.CrossTypeNumericComparisons(true), cel.OptionalTypes(),
		ext.Strings(), ext.Sets(), ext.Encoders())
})

var userEnvironment = sync.OnceValues(func() (*cel.Env, error) {
	language, err := languageEnvironment()
	if err != nil {
		return nil, err
	}
	return withCostGuards(language)
})

// userPrograms maps the source of an expression to its cel.Program.
var userPrograms = lru.New(maxCachedPrograms)

// compileUserExpression returns a program that takes an object's top-level fields as variables. As in Flux, the program is built from
// the unchecked syntax tree, since any name can be such a field.
func compileUserExpression(source string) (cel.Program, error) {
	if cached, found := userPrograms.Get(source); found {
		return cached.(cel.Program), nil
	}
	if length := utf8.RuneCountInString(source); length > maxExpressionLength {
		return nil, fmt.Errorf("has %d characters, but at most %d are allowed", length, maxExpressionLength)
	}
	environment, err := userEnvironment()
	if err != nil {
		return nil, err
	}
	parsed, issues := environment.Parse(source)
	if issues.Err() != nil {
		return nil, invalidExpression(issues.Errors()[0])
	}
	if err := checkTypes(environment, source); err != nil {
		return nil, err
	}
	meterLiterals(parsed.NativeRep())
	program, err := environment.Program(parsed, cel.EvalOptions(cel.OptOptimize), cel.CostTracking(sizeCosts{}), cel.CostLimit(costLimit))
	if err != nil {
		return nil, fmt.Errorf("invalid CEL: %w", err)
	}
	userPrograms.Add(source, program)
	return program, nil
}

// typeNames are predeclared, but an object's field of that name hides them, as a Secret's type does.
var typeNames = []string{"bool", "bytes", "double", "dyn", "int", "list", "map", "null_type", "optional_type", "string", "type", "uint"}

// mixedTypeOperators accept operands of different types at run time, although the type checker does not.
var mixedTypeOperators = []string{operators.Equals, operators.NotEquals, operators.In, operators.Conditional}

// checkTypes detects errors that would occur for every object: an unknown function, wrong arguments, or a non-boolean
// result. It parses the source again, because it modifies the syntax tree.
func checkTypes(environment *cel.Env, source string) error {
	parsed, issues := environment.Parse(source)
	if issues.Err() != nil {
		return invalidExpression(issues.Errors()[0])
	}
	if kind := parsed.NativeRep().Expr().Kind(); kind == ast.ListKind || kind == ast.MapKind {
		return errors.New("the result is a list or a map, but must be a bool")
	}
	meterLiterals(parsed.NativeRep()) // makes them dyn: the type of a repeated {x: x} would grow exponentially
	var variables []cel.EnvOption
	tolerated := map[int64]bool{}
	ast.PostOrderVisit(parsed.NativeRep().Expr(), ast.NewExprVisitor(func(node ast.Expr) {
		switch node.Kind() {
		case ast.IdentKind:
			if slices.Contains(typeNames, node.AsIdent()) {
				node.SetKindCase(ast.NewExprFactory().NewIdent(node.ID(), "@"+node.AsIdent()))
			}
			variables = append(variables, cel.Variable(node.AsIdent(), cel.DynType))
		case ast.CallKind:
			tolerated[node.ID()] = slices.Contains(mixedTypeOperators, node.AsCall().FunctionName())
		}
	}))
	declared, err := environment.Extend(variables...)
	if err != nil {
		return fmt.Errorf("invalid CEL: %w", err)
	}
	checked, issues := declared.Check(parsed)
	if issues.Err() != nil {
		for _, issue := range issues.Errors() {
			if !tolerated[issue.ExprID] {
				return invalidExpression(issue)
			}
		}
		return nil
	}
	if result := checked.OutputType(); result.Kind() != types.BoolKind && result.Kind() != types.DynKind {
		return fmt.Errorf("the result has the type %s, but must be a bool", result)
	}
	return nil
}

func invalidExpression(issue *cel.Error) error {
	if issue.Location.Line() < 1 {
		return fmt.Errorf("invalid CEL: %s", issue.Message)
	}
	return fmt.Errorf("invalid CEL at line %d, column %d: %s", issue.Location.Line(), issue.Location.Column()+1, issue.Message)
}
