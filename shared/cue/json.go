package cue

import (
	"bytes"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/encoding/json"
)

// byteOrderMark must be escaped in CUE strings. It occurs in ConfigMaps that hold files written on Windows.
var byteOrderMark = []byte("\ufeff")

// ExtractJSON converts JSON to CUE syntax without losing numeric precision. A key such as #hash stays a regular field,
// although CUE's decoder would turn it into a definition. It returns an *Error for numbers that CUE cannot represent.
func ExtractJSON(data []byte) (ast.Expr, error) {
	expression, err := json.Extract(InputFile, bytes.ReplaceAll(data, byteOrderMark, []byte(`\ufeff`)))
	if err != nil {
		return nil, NewError([]Problem{{Message: "the input is JSON that cannot be read as CUE"}})
	}
	var problems []Problem
	ast.Walk(expression, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.Field:
			if label, ok := node.Label.(*ast.Ident); ok && strings.HasPrefix(label.Name, "#") {
				node.Label = ast.NewString(label.Name)
			}
		case *ast.BasicLit:
			problems = append(problems, checkNumber(node)...)
		}
		return true
	}, nil)
	return expression, NewError(problems)
}

func decodeJSON(context *cue.Context, data []byte) (cue.Value, error) {
	expression, err := ExtractJSON(data)
	if err != nil {
		return cue.Value{}, err
	}
	return context.BuildExpr(expression), nil
}
