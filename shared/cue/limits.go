package cue

import (
	"encoding/json"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"unicode/utf8"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/token"
)

// Input limits. They far exceed normal use, and keep hostile input from overflowing the parser's stack.
const (
	// MaxSourceBytes limits the total size of a definition's files.
	MaxSourceBytes = 1 << 20
	// MaxOpenings limits the opening brackets and colons of a definition. Each can add a nesting level, so this bounds
	// the parser's recursion.
	MaxOpenings = 50_000
	// MaxDepth limits the nesting of properties, and of a parsed definition's brackets, operators and selectors. This
	// bounds recursion in the compiler and the evaluator.
	MaxDepth = 1_000
	// MaxPropertiesBytes bounds the JSON of a component's properties.
	MaxPropertiesBytes = 1 << 20
)

func checkSource(name string, sources iter.Seq[string]) error {
	size, openings := 0, 0
	for source := range sources {
		size += len(source)
		for _, opening := range []string{"{", "[", "(", ":"} {
			openings += strings.Count(source, opening)
		}
	}
	switch {
	case size > MaxSourceBytes:
		return NewError([]Problem{{
			Position: name,
			Message:  fmt.Sprintf("the definition has %d bytes of CUE; at most %d are allowed", size, MaxSourceBytes),
		}})
	case openings > MaxOpenings:
		return NewError([]Problem{{
			Position: name,
			Message:  fmt.Sprintf("the definition has %d opening brackets and colons; at most %d are allowed", openings, MaxOpenings),
		}})
	}
	return nil
}

// checkSyntax rejects excessive nesting, numbers that CUE cannot represent, and top-level values that are not fields.
func checkSyntax(file *ast.File) []Problem {
	problems := checkFields(file)
	depth, tooDeep := 0, false
	ast.Walk(file, func(node ast.Node) bool {
		depth++
		if depth > MaxDepth && !tooDeep {
			tooDeep = true
			problems = append(problems, Problem{
				Position: FormatPosition(node.Pos()),
				Message:  fmt.Sprintf("the definition nests deeper than the %d levels that are allowed", MaxDepth),
			})
		}
		if literal, ok := node.(*ast.BasicLit); ok {
			problems = append(problems, checkNumber(literal)...)
		}
		return !tooDeep
	}, func(ast.Node) { depth-- })
	return problems
}

// checkFields rejects top-level literals, which would crash the evaluator.
func checkFields(file *ast.File) []Problem {
	var problems []Problem
	for _, decl := range file.Decls {
		embedded, ok := decl.(*ast.EmbedDecl)
		if !ok {
			continue
		}
		switch embedded.Expr.(type) {
		case *ast.BasicLit, *ast.ListLit:
			problems = append(problems, Problem{
				Position: FormatPosition(embedded.Pos()),
				Message:  "a definition consists of fields, as in parameters: {...}, but this is a bare value",
			})
		}
	}
	return problems
}

// CheckProperties rejects properties that are not a JSON object or are too large. It also limits depth, because
// evaluation time is at least quadratic in it.
func CheckProperties(properties []byte) error {
	switch {
	case len(properties) > MaxPropertiesBytes:
		return NewError([]Problem{{
			Message: fmt.Sprintf("properties have %d bytes; at most %d are allowed", len(properties), MaxPropertiesBytes),
		}})
	case !json.Valid(properties):
		return NewError([]Problem{{Message: "properties are not valid JSON"}})
	case !utf8.Valid(properties):
		return NewError([]Problem{{Message: "properties are not valid UTF-8"}})
	case depthOf(properties) > MaxDepth:
		return NewError([]Problem{{Message: fmt.Sprintf("properties nest deeper than the %d levels that are allowed", MaxDepth)}})
	case properties[0] != '{':
		return NewError([]Problem{{Message: "properties must be a map of parameters"}})
	}
	return nil
}

// depthOf returns the nesting depth of valid JSON.
func depthOf(content []byte) int {
	depth, deepest, inString := 0, 0, false
	for i := 0; i < len(content); i++ {
		switch char := content[i]; {
		case inString && char == '\\':
			i++
		case char == '"':
			inString = !inString
		case inString:
		case char == '{' || char == '[':
			depth++
			deepest = max(deepest, depth)
		case char == '}' || char == ']':
			depth--
		}
	}
	return deepest
}

// checkNumber rejects exponents outside the range of float64. CUE v0.14 silently reads 1e999999 as 1.
func checkNumber(literal *ast.BasicLit) []Problem {
	if literal.Kind != token.FLOAT {
		return nil
	}
	text := strings.ReplaceAll(literal.Value, "_", "")
	mantissa, _, hasExponent := strings.Cut(strings.ToLower(text), "e")
	if !hasExponent {
		return nil
	}
	value, err := strconv.ParseFloat(text, 64)
	if err == nil && (value != 0 || strings.Trim(mantissa, "0.") == "") {
		return nil
	}
	return []Problem{{
		Position: FormatPosition(literal.Pos()),
		Message:  fmt.Sprintf("the number %s is too large or too small: it does not fit into a float of 64 bits", shorten(literal.Value)),
	}}
}
