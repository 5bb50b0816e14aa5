package definitions

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/literal"
	"cuelang.org/go/cue/token"
)

// maxHashes limits the number of # delimiters of a raw string.
const maxHashes = 8

// expressionOf converts a JSON value to CUE, with sorted keys.
func expressionOf(value any) ast.Expr {
	switch value := value.(type) {
	case map[string]any:
		var fields []ast.Decl
		for _, name := range slices.Sorted(maps.Keys(value)) {
			fields = append(fields, fieldOf(name, value[name]))
		}
		return structOf(fields)
	case []any:
		list := &ast.ListLit{}
		for _, item := range value {
			list.Elts = append(list.Elts, expressionOf(item))
		}
		return list
	case string:
		return stringLiteral(value)
	case bool:
		return ast.NewBool(value)
	case int64:
		return ast.NewLit(token.INT, strconv.FormatInt(value, 10))
	case float64:
		return ast.NewLit(token.FLOAT, strconv.FormatFloat(value, 'g', -1, 64))
	}
	return ast.NewNull()
}

// fieldOf returns a field that starts on a new line.
func fieldOf(name string, value any) *ast.Field {
	field := &ast.Field{Label: ast.NewString(name), Value: expressionOf(value)}
	if ast.IsValidIdent(name) && !strings.ContainsAny(name[:1], "_#") && token.Lookup(name) == token.IDENT {
		field.Label = ast.NewIdent(name)
	}
	ast.SetRelPos(field, token.Newline)
	return field
}

// stringLiteral returns a literal that keeps text readable, since it may be CUE itself: multi-line if needed, and with
// enough # delimiters to avoid escapes. It falls back to an escaped string.
func stringLiteral(text string) *ast.BasicLit {
	if strings.ContainsFunc(text, func(char rune) bool { return unicode.IsControl(char) && char != '\n' && char != '\t' }) {
		return ast.NewString(text)
	}
	quote, raw := `"`, text
	if strings.Contains(text, "\n") {
		quote, raw = `"""`, "\n"+indented(text)+"\n\t"
	}
	if raw == text && !strings.ContainsAny(text, `"\`) {
		return ast.NewString(text)
	}
	for count := 1; count <= maxHashes; count++ {
		hashes := strings.Repeat("#", count)
		if strings.Contains(text, quote+hashes) || strings.Contains(text, `\`+hashes) {
			continue
		}
		quoted := hashes + quote + raw + quote + hashes
		if unquoted, err := literal.Unquote(quoted); err == nil && unquoted == text {
			return ast.NewLit(token.STRING, quoted)
		}
		break
	}
	return ast.NewString(text)
}

// indented prefixes each non-empty line with a tab.
func indented(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if line != "" {
			lines[i] = "\t" + line
		}
	}
	return strings.Join(lines, "\n")
}
