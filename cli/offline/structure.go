package offline

import (
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// structure holds the fields that are visible in a struct literal.
type structure struct {
	// values is keyed by label. A repeated label has several values.
	values map[string][]ast.Expr
	// open is set if there may be other fields: embedded, conditional or with computed names.
	open bool
}

func structureOf(lit *ast.StructLit) structure {
	fields := structure{values: map[string][]ast.Expr{}}
	fields.add(lit)
	return fields
}

// structureOfAll merges the fields of values. ok is false unless all are struct literals.
func structureOfAll(values []ast.Expr) (merged structure, ok bool) {
	merged.values = map[string][]ast.Expr{}
	for _, value := range values {
		lit, ok := value.(*ast.StructLit)
		if !ok {
			return structure{}, false
		}
		merged.add(lit)
	}
	return merged, true
}

func (s *structure) add(lit *ast.StructLit) {
	for _, decl := range lit.Elts {
		switch decl := decl.(type) {
		case *ast.Field:
			name, _ := cue.FieldOf(decl)
			if name == "" {
				s.open = true
				continue
			}
			s.values[name] = append(s.values[name], decl.Value)
		case *ast.LetClause, *ast.CommentGroup, *ast.Attribute:
		default:
			s.open = true
		}
	}
}

// literal returns the value of a field that is a single string literal.
func (s *structure) literal(name string) (string, bool) {
	if len(s.values[name]) != 1 {
		return "", false
	}
	return cue.LiteralText(s.values[name][0])
}
