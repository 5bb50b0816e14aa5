package offline

import (
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// checkComponent reports unknown, duplicate and missing fields of a component output.
func (l *outputList) checkComponent(name string, values []ast.Expr) {
	fields, ok := structureOfAll(values)
	if !ok {
		return
	}
	spelling := map[string]string{}
	for _, field := range sortedNames(fields.values) {
		node := fields.values[field][0]
		switch canonical, known := cue.ComponentFields[field]; {
		case !known:
			l.problem(node, name, cue.UnknownField(field, cue.ComponentFields, cue.ComponentForm))
		case spelling[canonical] != "":
			l.problem(node, name, field+" says the same as "+spelling[canonical]+": keep one of them")
		default:
			spelling[canonical] = field
		}
	}
	switch typ, literal := fields.literal(spelling["type"]); {
	case spelling["type"] == "" && !fields.open:
		l.problem(values[0], name, "a component needs a type, the name of its definition")
	case literal:
		if _, err := definition.ParseReference(typ); err != nil {
			l.problem(fields.values[spelling["type"]][0], name, err.Error())
		}
	}
}

// checkCycle reports outputs that depend on each other's live objects.
func checkCycle(src *parsedDefinition) []cue.Problem {
	references := cue.NewReferences(src.forms)
	reads, positions := map[string][]string{}, map[string]string{}
	for _, form := range src.forms {
		for _, decl := range form.Syntax.Decls {
			name, field := cue.FieldOf(decl)
			if name != "outputs" {
				continue
			}
			list, ok := field.Value.(*ast.ListLit)
			if !ok {
				return nil
			}
			for _, entry := range list.Elts {
				name := cue.NameOfEntry(entry)
				positions[name] = cue.FormatPosition(entry.Pos())
				for _, ref := range references.In(entry) {
					if name != "" && ref.Output != "" && !ref.Optional {
						reads[name] = append(reads[name], ref.Output)
					}
				}
			}
		}
	}
	cycle := cue.FindCycle(reads)
	if cycle == nil {
		return nil
	}
	return []cue.Problem{{Position: positions[cycle[0]], Path: cycle[0], Message: cue.CycleMessage(cycle)}}
}
