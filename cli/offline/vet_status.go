package offline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// checkStatus reports references to live values that nothing provides. It covers a component's health, message and
// exports, and post-phase traits with appliesTo.
func (v *vetter) checkStatus(def vetTarget) []cue.Problem {
	switch {
	case def.shape == cue.V1:
		return checkPolicy(def.parsedDefinition)
	case def.kind == kindComponent:
		return append(v.checkStatusReads(def.parsedDefinition, outputsOf(def.parsedDefinition), ""), checkCycle(def.parsedDefinition)...)
	}
	var problems []cue.Problem
	for _, name := range appliesTo(def.parsedDefinition) {
		for _, other := range v.definitions {
			if other.kind == kindComponent && other.definition.Name == name && other.shape == cue.KEP {
				problems = append(problems, v.checkStatusReads(def.parsedDefinition, outputsOf(other.parsedDefinition), " of component "+name)...)
			}
		}
	}
	return problems
}

// checkStatusReads checks references to context.status.<output>.<name> against outputs. For a component, it also checks
// context.outputs.<output>.
func (v *vetter) checkStatusReads(src *parsedDefinition, outputs *outputList, ownerSuffix string) []cue.Problem {
	byName, known := map[string][]outputSyntax{}, outputs.complete
	for _, output := range outputs.list {
		byName[output.name] = append(byName[output.name], output)
	}
	fromTraits, all := v.outputsOfTraits()
	var problems []cue.Problem
	for _, form := range src.forms {
		for _, ref := range cue.SelectorChainsOf("context", form.Syntax) {
			if len(ref.Path) < 2 || ref.Path[0] != "status" && (ref.Path[0] != "outputs" || src.kind != kindComponent) {
				continue
			}
			root, name := ref.Path[0], ref.Path[1]
			message := ""
			switch declared := byName[name]; {
			case len(declared) == 0 && known && all && !fromTraits[name]:
				message = fmt.Sprintf("context.%s.%s: there is no output %q%s: there are %s", root, name, name, ownerSuffix, listOf(byName))
			case root == "status" && len(declared) > 0 && len(ref.Path) > 2:
				message = missingPath(declared, ref.Path[2], ownerSuffix)
			}
			if message != "" {
				problems = append(problems, cue.Problem{Position: cue.FormatPosition(ref.Position), Message: message})
			}
		}
	}
	return problems
}

// missingPath returns a message if none of the outputs has the named statusPath. An output without statusPaths exposes
// its whole status.
func missingPath(outputs []outputSyntax, name, ownerSuffix string) string {
	var declared []string
	for _, output := range outputs {
		if !output.pathsKnown || output.paths == nil || output.paths[name] {
			return ""
		}
		declared = slices.Sorted(maps.Keys(output.paths))
	}
	return fmt.Sprintf("context.status.%s.%s: output %q%s has no statusPath of the name %q: add {name: %q, path: ...} to its statusPaths; there are %s",
		outputs[0].name, name, outputs[0].name, ownerSuffix, name, name, strings.Join(declared, ", "))
}

// outputsOfTraits returns the output names that the folder's traits add. all is false if some are computed.
func (v *vetter) outputsOfTraits() (names map[string]bool, all bool) {
	names, all = map[string]bool{}, true
	for _, def := range v.definitions {
		if def.kind != kindTrait || def.shape == cue.V1 {
			continue
		}
		outputs := outputsOf(def.parsedDefinition)
		all = all && outputs.complete
		for _, output := range outputs.list {
			names[output.name] = true
		}
	}
	return names, all
}

// checkPolicy checks references to context.outputs.<name> in a KubeVela-style health policy, which sees only its own
// objects.
func checkPolicy(src *parsedDefinition) []cue.Problem {
	objects := namedOutputsOf(src)
	if !objects.complete {
		return nil
	}
	root, err := src.build("_")
	if err != nil {
		return nil
	}
	var problems []cue.Problem
	for _, text := range src.statusTexts(root) {
		for _, ref := range cue.SelectorChainsOf("context", text) {
			if len(ref.Path) < 2 || ref.Path[0] != "outputs" || objects.values[ref.Path[1]] != nil {
				continue
			}
			problems = append(problems, cue.Problem{Position: cue.FormatPosition(ref.Position),
				Message: fmt.Sprintf("context.outputs.%s: the definition declares no such output: there are %s", ref.Path[1], listOf(objects.values))})
		}
	}
	return problems
}

// appliesTo returns the component types from a trait's metadata, or else from literals in its CUE.
func appliesTo(src *parsedDefinition) []string {
	if len(src.definition.AppliesTo) > 0 {
		return src.definition.AppliesTo
	}
	var names []string
	for _, form := range src.forms {
		for _, decl := range form.Syntax.Decls {
			name, field := cue.FieldOf(decl)
			if name != "appliesTo" {
				continue
			}
			if list, ok := field.Value.(*ast.ListLit); ok {
				for _, item := range list.Elts {
					if text, ok := cue.LiteralText(item); ok {
						names = append(names, text)
					}
				}
			}
		}
	}
	return names
}

// listOf joins the sorted keys of a map.
func listOf[V any](values map[string]V) string {
	if names := sortedNames(values); len(names) > 0 {
		return strings.Join(names, ", ")
	}
	return "none"
}

func sortedNames[V any](values map[string]V) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(values)), func(name string) bool { return name == "" })
}

// lineOf returns the line number of a position.
func lineOf(position string) string {
	parts := strings.Split(position, ":")
	return parts[min(1, len(parts)-1)]
}
