package patch

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/errors"
	"cuelang.org/go/cue/token"
)

// item is a list element with the value of each merge key, or nil for a missing key.
type item struct {
	expression ast.Expr
	keys       []any
}

// mergeByKeys reorders patch so that each item lines up with the matching item of base; unmatched items go last. Keys
// are paths, such as configMapRef.name. If no item has a key, the patch is unchanged. With retain, a patch item
// replaces its base item.
func mergeByKeys(base, patch *ast.ListLit, keys []string, retain bool) error {
	patchItems, err := keyedItems(patch, keys)
	if err != nil || len(patchItems) == 0 && len(patch.Elts) > 0 {
		return err
	}
	items := make([]ast.Expr, 0, len(base.Elts)+len(patchItems)+1)
	for i, expression := range base.Elts {
		if _, open := expression.(*ast.Ellipsis); open {
			continue
		}
		baseItem, _ := itemOf(expression, keys) // an unresolved key matches nothing, and is rejected later if it stays unresolved
		index := slices.IndexFunc(patchItems, baseItem.isSame)
		if index < 0 {
			items = append(items, ast.NewStruct())
			continue
		}
		if retain {
			base.Elts[i] = ast.NewStruct()
		}
		items = append(items, patchItems[index].expression)
		patchItems = slices.Delete(patchItems, index, index+1)
	}
	for _, unmatched := range patchItems {
		items = append(items, unmatched.expression)
	}
	patch.Elts = append(items, &ast.Ellipsis{})
	return nil
}

// keyedItems returns the items of patch that have a key. The last duplicate wins.
func keyedItems(patch *ast.ListLit, keys []string) ([]item, error) {
	var patchItems []item
	for i, expression := range patch.Elts {
		if _, open := expression.(*ast.Ellipsis); open {
			continue
		}
		element, unresolved := itemOf(expression, keys)
		if unresolved != "" {
			path := append([]string{strconv.Itoa(i)}, strings.Split(unresolved, ".")...)
			return nil, &keyError{cueError: errors.Newf(token.NoPos, "its value is ambiguous, but elements of this list are merged by it"), path: path}
		}
		if element.hasKey() {
			patchItems = append(slices.DeleteFunc(patchItems, element.isSame), element)
		}
	}
	return patchItems, nil
}

// itemOf reads the keys of an item. unresolved names a key that has no concrete value.
func itemOf(expression ast.Expr, keys []string) (element item, unresolved string) {
	element = item{expression: expression, keys: make([]any, len(keys))}
	for i, key := range keys {
		value, _ := find(expression, strings.Split(key, ".")).(ast.Expr)
		if value == nil {
			continue
		}
		if element.keys[i] = keyValue(value); element.keys[i] == nil {
			unresolved = key
		}
	}
	return element, unresolved
}

func (i item) hasKey() bool {
	return slices.ContainsFunc(i.keys, func(value any) bool { return value != nil })
}

// isSame reports whether two items share at least one key and agree on all shared keys.
func (i item) isSame(other item) bool {
	common := false
	for index, value := range i.keys {
		if value == nil || other.keys[index] == nil {
			continue
		}
		if value != other.keys[index] {
			return false
		}
		common = true
	}
	return common
}

// keyValue returns the value of a literal or of a disjunction's default, or nil.
func keyValue(expression ast.Expr) any {
	var marked []ast.Expr
	for _, alternative := range alternatives(expression) {
		if unary, ok := alternative.(*ast.UnaryExpr); ok && unary.Op == token.MUL {
			marked = append(marked, unary.X)
		}
	}
	if len(marked) == 1 {
		expression = marked[0]
	}
	sign := ""
	if negative, ok := expression.(*ast.UnaryExpr); ok && negative.Op == token.SUB {
		sign, expression = "-", negative.X
	}
	literal, ok := expression.(*ast.BasicLit)
	if !ok {
		return nil
	}
	if text, ok := literalValue(literal); ok && literal.Kind == token.STRING {
		return text
	}
	return json.Number(sign + literal.Value)
}

type cueError = errors.Error

// keyError reports a merge key without a concrete value. Like CUE errors, it has a path.
type keyError struct {
	cueError
	path []string
}

// Path returns the path of the key.
func (e *keyError) Path() []string { return e.path }

// prefixPath prepends the list's path to that of a keyError.
func prefixPath(path []string, err error) error {
	if key := (*keyError)(nil); errors.As(err, &key) {
		key.path = append(path[:len(path):len(path)], key.path...)
	}
	return err
}
