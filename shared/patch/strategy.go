package patch

import (
	"maps"
	"strconv"
	"strings"

	"cuelang.org/go/cue/ast"
)

// Tags and strategies in patch comments, such as // +patchKey=name.
const (
	patchKey      = "patchKey"
	patchStrategy = "patchStrategy"

	retainKeys = "retainKeys"
	replace    = "replace"
)

// applyStrategies rewrites base and patch so that unifying them implements the tags in patch. As in KubeVela, a
// strategy that does not apply to its field is ignored.
func applyStrategies(base, patch *ast.File) error {
	r := &rewriter{base: base}
	r.declarations(patch.Decls, nil, nil)
	return r.err
}

// rewriter walks a patch and the corresponding nodes of its base.
type rewriter struct {
	base *ast.File
	err  error
}

func (r *rewriter) declarations(declarations []ast.Decl, path []string, tags map[string]string) {
	for _, declaration := range declarations {
		r.node(declaration, path, tags)
	}
}

func (r *rewriter) expressions(expressions []ast.Expr, path []string, tags map[string]string) {
	for index, expression := range expressions {
		r.node(expression, childPath(path, strconv.Itoa(index)), tags)
	}
}

// node visits the node at path. tags come from the enclosing fields, and lists inherit them.
func (r *rewriter) node(node ast.Node, path []string, tags map[string]string) {
	switch node := node.(type) {
	case *ast.Field:
		r.field(node, path, tags)
	case *ast.StructLit:
		r.declarations(node.Elts, path, tags)
	case *ast.ListLit:
		r.expressions(node.Elts, path, tags)
	case *ast.BinaryExpr:
		r.node(node.X, path, tags)
		r.node(node.Y, path, tags)
	case *ast.UnaryExpr:
		r.node(node.X, path, tags)
	case *ast.EmbedDecl:
		r.node(node.Expr, path, tags)
	case *ast.Comprehension:
		r.node(node.Value, path, tags)
	case *ast.CallExpr:
		if inner := withoutClose(node); inner != ast.Node(node) {
			r.node(inner, path, tags)
			return
		}
		r.expressions(node.Args, path, tags)
	}
}

func (r *rewriter) field(field *ast.Field, path []string, tags map[string]string) {
	label := labelOf(field)
	own := tagsOf(field)
	key := tags[patchKey]
	if ownKey, ok := own[patchKey]; ok {
		key = ownKey
	}
	if list, ok := withoutClose(field.Value).(*ast.ListLit); ok {
		r.list(list, childPath(path, label), key, own[patchStrategy])
	} else if own[patchStrategy] == retainKeys {
		r.replaceField(field, path)
	}
	if label == "" || strings.HasPrefix(label, "#") || field.Value == nil {
		return
	}
	inherited := maps.Clone(tags)
	if inherited == nil {
		inherited = map[string]string{}
	}
	maps.Copy(inherited, own)
	r.node(field.Value, childPath(path, label), inherited)
}

func (r *rewriter) list(list *ast.ListLit, path []string, key, strategy string) {
	base, ok := find(r.base, path).(*ast.ListLit)
	switch {
	case !ok:
	case strategy == replace:
		base.Elts = list.Elts
	case key != "":
		if err := mergeByKeys(base, list, strings.Split(key, ","), strategy == retainKeys); err != nil {
			r.err = prefixPath(path, err)
		}
	}
}

// replaceField overwrites the base's field in the struct at path with the patch's value.
func (r *rewriter) replaceField(field *ast.Field, path []string) {
	var declarations []ast.Decl
	switch base := find(r.base, path).(type) {
	case *ast.StructLit:
		declarations = base.Elts
	case *ast.File:
		declarations = base.Decls
	}
	for _, declaration := range declarations {
		if baseField, ok := declaration.(*ast.Field); ok && labelOf(baseField) == labelOf(field) {
			baseField.Value = field.Value
		}
	}
}

// find returns the node at path, unwrapping close(), or nil.
func find(node ast.Node, path []string) ast.Node {
	if len(path) == 0 {
		return withoutClose(node)
	}
	switch node := node.(type) {
	case *ast.File:
		return findField(node.Decls, path)
	case *ast.StructLit:
		return findField(node.Elts, path)
	case *ast.ListLit:
		return findItem(node.Elts, path)
	case *ast.CallExpr:
		if inner := withoutClose(node); inner != ast.Node(node) {
			return find(inner, path)
		}
		return findItem(node.Args, path)
	}
	return nil
}

func findField(declarations []ast.Decl, path []string) ast.Node {
	for _, declaration := range declarations {
		field, ok := declaration.(*ast.Field)
		if ok && field.Value != nil && strings.Trim(labelOf(field), `"`) == strings.Trim(path[0], `"`) {
			return find(field.Value, path[1:])
		}
	}
	return nil
}

func findItem(items []ast.Expr, path []string) ast.Node {
	index, err := strconv.Atoi(path[0])
	if err != nil || index < 0 || index >= len(items) {
		return nil
	}
	return find(items[index], path[1:])
}

// withoutClose returns the argument of a close() call, or node itself.
func withoutClose(node ast.Node) ast.Node {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 {
		return node
	}
	if name, ok := call.Fun.(*ast.Ident); ok && name.Name == "close" {
		return call.Args[0]
	}
	return node
}

// labelOf returns a field's label verbatim, including quotes.
func labelOf(field *ast.Field) string {
	switch label := field.Label.(type) {
	case *ast.Ident:
		return label.Name
	case *ast.BasicLit:
		return label.Value
	}
	return ""
}

// tagsOf parses a field's comment tags, such as // +patchKey=name.
func tagsOf(field *ast.Field) map[string]string {
	tags := map[string]string{}
	for _, group := range ast.Comments(field) {
		for _, comment := range group.List {
			line, ok := strings.CutPrefix(strings.TrimSpace(strings.TrimPrefix(comment.Text, "//")), "+")
			if !ok {
				continue
			}
			name, value, ok := strings.Cut(line, "=")
			if value = strings.TrimSpace(value); ok && len(strings.Fields(value)) <= 1 {
				tags[strings.TrimSpace(name)] = value
			}
		}
	}
	return tags
}

func childPath(path []string, name string) []string {
	return append(path[:len(path):len(path)], name)
}
