package assessment

import (
	"cmp"
	_ "embed"
	"fmt"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

//go:embed builtin.yaml
var builtinYAML []byte

// builtinRule is an entry of builtin.yaml, whose header describes the fields.
type builtinRule struct {
	Groups     []string `json:"groups"`
	Kinds      []string `json:"kinds"`
	Current    string   `json:"current"`
	InProgress string   `json:"inProgress"`
	Failed     string   `json:"failed"`
	Ignore     bool     `json:"ignore"`
	Message    string   `json:"message"`
	// Conventions stands in for the expressions.
	Conventions bool `json:"conventions"`

	// compiled defers the compilation until an object needs the rule.
	compiled func() (builtinPrograms, error)
}

type builtinPrograms struct {
	checks checks
	// message is nil if the rule has none.
	message cel.Program
}

var builtinRules = sync.OnceValue(func() map[schema.GroupKind]*builtinRule {
	var rules []*builtinRule
	if err := yaml.UnmarshalStrict(builtinYAML, &rules); err != nil {
		panic(fmt.Sprintf("reading the embedded builtin.yaml: %v", err))
	}
	byKind := map[schema.GroupKind]*builtinRule{}
	for _, rule := range rules {
		rule.compiled = sync.OnceValues(rule.compile)
		kinds := rule.Kinds
		if len(kinds) == 0 {
			kinds = []string{""}
		}
		for _, group := range rule.Groups {
			for _, kind := range kinds {
				byKind[schema.GroupKind{Group: strings.TrimPrefix(group, "*"), Kind: kind}] = rule
			}
		}
	}
	return byKind
})

// builtinFor returns the most specific rule, or nil. The key of a wildcard is its suffix, with the leading dot.
func builtinFor(kind schema.GroupKind) *builtinRule {
	rules := builtinRules()
	for group := kind.Group; group != ""; {
		if rule := cmp.Or(rules[schema.GroupKind{Group: group, Kind: kind.Kind}], rules[schema.GroupKind{Group: group}]); rule != nil {
			return rule
		}
		dot := strings.IndexByte(group[1:], '.')
		if dot < 0 {
			break
		}
		group = group[dot+1:]
	}
	return nil
}

func (r *builtinRule) compile() (builtinPrograms, error) {
	var programs builtinPrograms
	var err error
	programs.checks, err = compileChecks(corev1alpha1.HealthRule{Current: r.Current, InProgress: r.InProgress, Failed: r.Failed}, compileBuiltinExpression)
	if err == nil && r.Message != "" {
		programs.message, err = compileBuiltinExpression(r.Message)
	}
	return programs, err
}

func (r *builtinRule) assess(s *subject) Result {
	if r.Ignore {
		return Result{State: Healthy, Exempt: true, Message: "its kind reports no health"}
	}
	if r.Conventions && len(s.status) > 0 {
		return byConventions(s)
	}
	programs, err := r.compiled()
	var decisive check
	if err == nil {
		decisive, err = programs.checks.firstTrue(builtinVariables{s})
	}
	switch {
	case decisive.state == Healthy && err == nil:
		return healthy("its status reports it as ready")
	case len(s.status) == 0:
		return progressing("NoStatus", "it has no status yet: check that its controller is running")
	case err != nil:
		return progressing(reasonRuleError, fmt.Sprintf("the built-in rule cannot read its status: %v; add a health rule for its kind", err))
	}
	result := firstProblem(s)
	result.State = cmp.Or(decisive.state, Progressing)
	if programs.message != nil {
		if value, _, err := programs.message.Eval(builtinVariables{s}); err == nil {
			result.Message = cmp.Or(textOf(value), result.Message)
		}
	}
	if result.Message == "" {
		result.Message = "its status does not report it as ready" + summarize(conditionsOf(s.status))
	}
	return result
}

// summarize lists conditions in parentheses, or is empty.
func summarize(conditions []condition) string {
	if len(conditions) == 0 {
		return ""
	}
	parts := make([]string, len(conditions))
	for i, c := range conditions {
		parts[i] = c.conditionType + "=" + c.status
	}
	return " (" + strings.Join(parts, ", ") + ")"
}
