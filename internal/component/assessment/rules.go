package assessment

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/interpreter"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Rules are a user's compiled rules. Nil is valid, and has none. They are safe for concurrent use.
type Rules struct {
	// byKind is keyed by lowercase kind, so that a rule for "certificate" is not silently ignored.
	byKind map[schema.GroupKind]*userRule
}

// Compile checks and compiles rules. The first rule for a kind applies. An error starts with the field, as in "healthRules[2].current: ".
// Compiled expressions are cached, so it is cheap to call for every reconcile.
func Compile(rules []corev1alpha1.HealthRule) (*Rules, error) {
	compiled := &Rules{byKind: make(map[schema.GroupKind]*userRule, len(rules))}
	for i, rule := range rules {
		err := validate(rule)
		var expressions checks
		if err == nil {
			expressions, err = compileChecks(rule, compileUserExpression)
		}
		if err != nil {
			return nil, fmt.Errorf("healthRules[%d].%w", i, err)
		}
		if kind := (schema.GroupKind{Group: rule.Group, Kind: strings.ToLower(rule.Kind)}); compiled.byKind[kind] == nil {
			compiled.byKind[kind] = &userRule{ignore: rule.Ignore, checks: expressions}
		}
	}
	return compiled, nil
}

var (
	kindPattern = regexp.MustCompile(`^[A-Za-z][-A-Za-z0-9]{0,62}$`)
	// coreGroupAlias matches common mistaken names for the core group. No object has such a group.
	coreGroupAlias = regexp.MustCompile(`^(core|v[0-9]+)$`)
)

// validate rejects rules that cannot match any object, or that contradict themselves. An error starts with the field.
func validate(rule corev1alpha1.HealthRule) error {
	switch {
	case coreGroupAlias.MatchString(rule.Group):
		return fmt.Errorf("group: %q is not an API group: leave it empty for the core group", rule.Group)
	case rule.Group != "" && len(validation.IsDNS1123Subdomain(rule.Group)) > 0:
		return fmt.Errorf("group: %q is not an API group: write it in lower case and without a version, such as cert-manager.io", rule.Group)
	case rule.Group == "" && rule.Kind == "":
		return errors.New("kind: a rule needs a group, a kind, or both")
	case rule.Kind != "" && !kindPattern.MatchString(rule.Kind):
		return fmt.Errorf("kind: %q is not a kind: name one, such as Certificate, or leave it empty for the whole group", rule.Kind)
	case rule.Ignore && rule.Current+rule.InProgress+rule.Failed != "":
		return errors.New("ignore: cannot be combined with expressions: remove either")
	case !rule.Ignore && strings.TrimSpace(rule.Current) == "":
		return errors.New("current: is required, unless the rule has ignore: true")
	}
	return nil
}

// ruleFor prefers a rule for the kind to one for its group.
func (r *Rules) ruleFor(kind schema.GroupKind) *userRule {
	if r == nil || len(r.byKind) == 0 {
		return nil
	}
	if rule := r.byKind[schema.GroupKind{Group: kind.Group, Kind: strings.ToLower(kind.Kind)}]; rule != nil {
		return rule
	}
	return r.byKind[schema.GroupKind{Group: kind.Group}]
}

type userRule struct {
	ignore bool
	checks checks
}

// assess follows Flux's healthCheckExprs, which leave a string observedGeneration to the expressions.
func (r *userRule) assess(s *subject) Result {
	if r.ignore {
		return Result{State: Healthy, Exempt: true, Message: "a health rule exempts its kind"}
	}
	if observed, found := integerAt(s.status, "observedGeneration"); found && s.generation != 0 && observed != s.generation {
		return notObserved(s, observed)
	}
	decisive, err := r.checks.firstTrue(s.object.Object)
	switch {
	case errors.As(err, &interpreter.EvalCancelledError{}):
		return progressing(reasonRuleError, fmt.Sprintf("the health rule's expression %s exceeds the cost limit: simplify it", decisive.field))
	case err != nil && len(s.status) == 0:
		return progressing(reasonRuleError, fmt.Sprintf("it has no status yet, and the health rule's expression %s cannot be evaluated: %v", decisive.field, err))
	case err != nil:
		return progressing(reasonRuleError, fmt.Sprintf("the health rule's expression %s cannot be evaluated: %v", decisive.field, err))
	case decisive.state == Healthy:
		return healthy("the health rule's expression current is true")
	}
	result := progressing("", "the health rule's expression current is false")
	if decisive.state != "" {
		result = Result{State: decisive.state, Message: "the health rule's expression " + decisive.field + " is true"}
	}
	if problem := firstProblem(s); problem.State != "" {
		result.Reason, result.Message = problem.Reason, result.Message+"; "+problem.Message
	}
	return result
}

const reasonRuleError = "RuleNotEvaluated"

// check is one expression of a rule, and the state that it stands for.
type check struct {
	field   string
	state   State
	program cel.Program
}

// checks are the expressions of a rule, in the order of evaluation.
type checks []check

// compileChecks returns an error that starts with the field.
func compileChecks(rule corev1alpha1.HealthRule, compile func(string) (cel.Program, error)) (checks, error) {
	var compiled checks
	for _, expression := range []struct {
		field, source string
		state         State
	}{{"inProgress", rule.InProgress, Progressing}, {"failed", rule.Failed, Failed}, {"current", rule.Current, Healthy}} {
		if expression.source == "" {
			continue
		}
		program, err := compile(expression.source)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", expression.field, err)
		}
		compiled = append(compiled, check{field: expression.field, state: expression.state, program: program})
	}
	return compiled, nil
}

// firstTrue returns the first check that is true or has an error, or else the zero check.
func (c checks) firstTrue(variables any) (check, error) {
	for _, next := range c {
		value, _, err := next.program.Eval(variables)
		if err != nil {
			return next, err
		}
		isTrue, isBool := value.(types.Bool)
		if !isBool {
			return next, fmt.Errorf("its result has the type %s, not bool", value.Type().TypeName())
		}
		if isTrue {
			return next, nil
		}
	}
	return check{}, nil
}
