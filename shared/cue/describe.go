package cue

import (
	"encoding/json"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/format"
	"cuelang.org/go/cue/token"
)

// maxDescribed limits the length of a value quoted in a message.
const maxDescribed = 80

// kindNames maps CUE kinds to the type names used in messages.
var kindNames = []struct {
	kind cue.Kind
	name string
}{
	{cue.NullKind, "null"},
	{cue.BoolKind, "bool"},
	{cue.NumberKind, "number"},
	{cue.IntKind, "int"},
	{cue.FloatKind, "float"},
	{cue.StringKind, "string"},
	{cue.BytesKind, "bytes"},
	{cue.StructKind, "map"},
	{cue.ListKind, "list"},
}

// wantedType describes the types that schema accepts, and its default.
func wantedType(schema cue.Value) string {
	kind := schema.IncompleteKind()
	var names []string
	for _, known := range kindNames {
		if kind&known.kind == known.kind {
			names = append(names, known.name)
			kind &^= known.kind
		}
	}
	wanted := strings.Join(names, " or ")
	if value, ok := schema.Default(); ok && value.Kind() != cue.StructKind && value.Kind() != cue.ListKind {
		wanted += fmt.Sprintf(", default %v", value)
	}
	return wanted
}

// describe formats a value with its type.
func describe(encoded []byte, value any) string {
	text := shorten(string(encoded))
	switch value.(type) {
	case nil:
		return "null"
	case bool:
		return "bool " + text
	case string:
		return "string " + text
	case json.Number:
		return "number " + text
	case []any:
		return "list " + text
	}
	return "map " + text
}

func shorten(text string) string {
	if runes := []rune(text); len(runes) > maxDescribed {
		return string(runes[:maxDescribed]) + "…"
	}
	return text
}

// display returns the quoted path of a parameter.
func display(path []string) string { return strconv.Quote(ParameterPath(path)) }

// ParameterPath formats the path of a parameter, quoting ambiguous keys.
func ParameterPath(path []string) string {
	segments := make([]string, len(path))
	for i, segment := range path {
		if segment == "" || strings.ContainsAny(segment, `. []"`) {
			segment = strconv.Quote(segment)
		}
		segments[i] = segment
	}
	return formatPath(segments)
}

// SizedInts holds the bounds of CUE's sized integer types. CUE simplifies int & >=1 & <=65535 to uint16 & >=1, but
// messages should show the bounds that the author wrote.
var SizedInts = map[string]struct{ Least, Most string }{
	"uint":   {"0", ""},
	"uint8":  {"0", "255"},
	"uint16": {"0", "65535"},
	"uint32": {"0", "4294967295"},
	"uint64": {"0", "18446744073709551615"},
	"int8":   {"-128", "127"},
	"int16":  {"-32768", "32767"},
	"int32":  {"-2147483648", "2147483647"},
	"int64":  {"-9223372036854775808", "9223372036854775807"},
	"rune":   {"0", "1114111"},
	"byte":   {"0", "255"},
}

// wantedValue describes the values that schema accepts: numeric ranges in words, and other constraints as single-line
// CUE.
func wantedValue(schema cue.Value) string {
	expression, ok := schema.Syntax().(ast.Expr)
	if !ok {
		return oneLine(fmt.Sprint(schema))
	}
	alternatives, preferred := alternativesOf(expression)
	words := make([]string, len(alternatives))
	inWords := false
	for i, alternative := range alternatives {
		bounds, ok := boundsOf(alternative)
		if ok {
			words[i], inWords = bounds.String(), true
			continue
		}
		words[i] = FormatLine(alternative)
	}
	if !inWords {
		return oneLine(fmt.Sprint(schema))
	}
	wanted := strings.Join(words, " or ")
	if preferred != nil {
		wanted += ", default " + FormatLine(preferred)
	}
	return shorten(wanted)
}

// alternativesOf splits a disjunction into its alternatives and its default.
func alternativesOf(expression ast.Expr) (alternatives []ast.Expr, preferred ast.Expr) {
	switch node := expression.(type) {
	case *ast.ParenExpr:
		return alternativesOf(node.X)
	case *ast.BinaryExpr:
		if node.Op != token.OR {
			break
		}
		left, preferredLeft := alternativesOf(node.X)
		right, preferredRight := alternativesOf(node.Y)
		if preferredLeft == nil {
			preferredLeft = preferredRight
		}
		return append(left, right...), preferredLeft
	case *ast.UnaryExpr:
		if node.Op == token.MUL {
			return nil, node.X
		}
	}
	return []ast.Expr{expression}, nil
}

// bounds are the limits of a number.
type bounds struct {
	integer          bool
	minimum, maximum *big.Float
	// above and below make the minimum and the maximum exclusive.
	above, below bool
}

// boundsOf parses a conjunction of a numeric type and comparisons. It returns false for any other expression.
func boundsOf(expression ast.Expr) (bounds, bool) {
	var b bounds
	if !b.add(expression) || b.minimum == nil && b.maximum == nil {
		return bounds{}, false
	}
	return b, true
}

func (b *bounds) add(expression ast.Expr) bool {
	switch node := expression.(type) {
	case *ast.ParenExpr:
		return b.add(node.X)
	case *ast.BinaryExpr:
		return node.Op == token.AND && b.add(node.X) && b.add(node.Y)
	case *ast.Ident:
		sized, ok := SizedInts[node.Name]
		b.integer = b.integer || ok || node.Name == "int"
		b.raise(parseNumber(sized.Least), false)
		b.lower(parseNumber(sized.Most), false)
		return ok || node.Name == "int" || node.Name == "number" || node.Name == "float"
	case *ast.UnaryExpr:
		return b.compare(node.Op, parseNumber(FormatLine(node.X)))
	}
	return false
}

func (b *bounds) compare(op token.Token, limit *big.Float) bool {
	switch {
	case limit == nil:
		return false
	case op == token.GEQ || op == token.GTR:
		b.raise(limit, op == token.GTR)
	case op == token.LEQ || op == token.LSS:
		b.lower(limit, op == token.LSS)
	default:
		return false
	}
	return true
}

func (b *bounds) raise(limit *big.Float, above bool) {
	if limit != nil && (b.minimum == nil || limit.Cmp(b.minimum) >= 0) {
		b.minimum, b.above = limit, above
	}
}

func (b *bounds) lower(limit *big.Float, below bool) {
	if limit != nil && (b.maximum == nil || limit.Cmp(b.maximum) <= 0) {
		b.maximum, b.below = limit, below
	}
}

// String describes the range, for example "an int from 1 to 65535".
func (b bounds) String() string {
	kind := "a number"
	if b.integer {
		kind = "an int"
	}
	minimum, maximum := "", ""
	if b.minimum != nil {
		minimum = b.minimum.Text('f', -1)
	}
	if b.maximum != nil {
		maximum = b.maximum.Text('f', -1)
	}
	switch {
	case b.minimum != nil && b.maximum != nil && !b.above && !b.below:
		return fmt.Sprintf("%s from %s to %s", kind, minimum, maximum)
	case b.maximum == nil && b.above:
		return fmt.Sprintf("%s above %s", kind, minimum)
	case b.maximum == nil:
		return fmt.Sprintf("%s of at least %s", kind, minimum)
	case b.minimum == nil && b.below:
		return fmt.Sprintf("%s below %s", kind, maximum)
	case b.minimum == nil:
		return fmt.Sprintf("%s of at most %s", kind, maximum)
	}
	lower, upper := "from "+minimum, "to "+maximum
	if b.above {
		lower = "above " + minimum
	}
	if b.below {
		upper = "below " + maximum
	}
	return fmt.Sprintf("%s %s and %s", kind, lower, strings.Replace(upper, "to ", "up to ", 1))
}

func parseNumber(text string) *big.Float {
	if text == "" {
		return nil
	}
	number, _, err := big.ParseFloat(text, 10, 128, big.ToNearestEven)
	if err != nil {
		return nil
	}
	return number
}

// FormatLine formats node as a single line of CUE.
func FormatLine(node ast.Node) string {
	text, err := format.Node(node)
	if err != nil {
		return ""
	}
	return strings.Join(strings.Fields(string(text)), " ")
}

func oneLine(text string) string { return shorten(strings.Join(strings.Fields(text), " ")) }

// Spell is the former name of FormatLine.
//
// Deprecated: use FormatLine.
func Spell(node ast.Node) string { return FormatLine(node) }
