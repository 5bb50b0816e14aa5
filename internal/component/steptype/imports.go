package steptype

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// Packages maps the KubeVela packages that a step can import to their supported definitions. It duplicates the workflow
// engine's list, so that programs that only check steps need not link the engine. An engine test keeps the two in sync.
var Packages = map[string][]string{
	"vela/builtin": {"#Break", "#ConditionalWait", "#DoVar", "#Fail", "#Message", "#Steps", "#Suspend"},
	"vela/email":   {"#SendEmail"},
	"vela/http":    {"#HTTPDelete", "#HTTPDo", "#HTTPGet", "#HTTPPost", "#HTTPPut"},
	"vela/kube":    {"#Apply", "#ApplyInParallel", "#Delete", "#List", "#Patch", "#Read"},
	"vela/metrics": {"#PromCheck"},
	"vela/time":    {"#DateToTimestamp", "#TimestampToDate"},
	"vela/util":    {"#ConvertString", "#Log", "#PatchK8sObject"},
	"vela/op": {
		"#Apply", "#ApplyInParallel", "#Break", "#ConditionalWait", "#ConvertString", "#DateToTimestamp", "#Delete", "#DoVar", "#Fail",
		"#HTTPDelete", "#HTTPDo", "#HTTPGet", "#HTTPPost", "#HTTPPut", "#List", "#Log", "#Message", "#Patch", "#PatchK8sObject", "#PromCheck",
		"#Read", "#SendEmail", "#Steps", "#Suspend", "#TimestampToDate",
	},
}

// CheckImports finds the packages, and the definitions in them, that a step uses and the agent does not have.
func CheckImports(forms []cue.Form) []cue.Problem {
	var problems []cue.Problem
	report := func(at ast.Node, format string, args ...any) {
		problems = append(problems, cue.Problem{Position: cue.FormatPosition(at.Pos()), Message: fmt.Sprintf(format, args...)})
	}
	for _, form := range forms {
		imported := map[string]string{} // paths by the name in the file
		for _, spec := range form.Syntax.Imports {
			name, _ := cue.LiteralText(spec.Path)
			first, _, _ := strings.Cut(name, "/")
			switch {
			case Packages[name] != nil && spec.Name != nil:
				imported[spec.Name.Name] = name
			case Packages[name] != nil:
				imported[path.Base(name)] = name
			case first == "vela" || strings.Contains(first, "."):
				report(spec, "it imports %q: a step can import only CUE's standard library and %s", name, strings.Join(slices.Sorted(maps.Keys(Packages)), ", "))
			}
		}
		ast.Walk(form.Syntax, func(node ast.Node) bool {
			if selector, ok := node.(*ast.SelectorExpr); ok {
				from, _ := selector.X.(*ast.Ident)
				member, _, _ := ast.LabelName(selector.Sel)
				if from != nil && imported[from.Name] != "" && strings.HasPrefix(member, "#") && !slices.Contains(Packages[imported[from.Name]], member) {
					report(selector, "%s.%s is not supported: a step acts on its own cluster, without KubeVela's Applications and configs", from.Name, member)
				}
			}
			return true
		}, nil)
	}
	return problems
}
