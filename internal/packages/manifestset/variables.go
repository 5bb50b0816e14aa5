package manifestset

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/envsubst"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

const (
	// MaxVariableBytes bounds the value of a variable.
	MaxVariableBytes = 4096
	// maxOperandBytes bounds what follows the name in a reference such as ${NAME/from/to}, whose result grows with it.
	maxOperandBytes = 256
	// substituteKey with the value "disabled" exempts an object, as a label or an annotation. Repositories from Flux have it already.
	substituteKey = "kustomize.toolkit.fluxcd.io/substitute"
)

var (
	// variableReference matches $$, and a reference with its name and the rest. A default can contain further references.
	variableReference = regexp.MustCompile(`\$\$|\$\{([_a-zA-Z]\w*)((?:[^{}]|\{[^{}]*\})*)\}`)
	variableName      = regexp.MustCompile(`^[_a-zA-Z]\w*$`)
	defaultOperator   = regexp.MustCompile(`^(:=|:-|=)`)
)

// VariablesIn returns the sorted names that an object refers to, or nothing if it is exempt.
func VariablesIn(object *content.Resource) []string {
	text, _ := object.MarshalJSON() // an object that cannot be encoded fails elsewhere
	var names []string
	for _, match := range variableReference.FindAllSubmatch(text, -1) {
		if match[1] != nil && !isExempt(object) {
			names = append(names, string(match[1]))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func isExempt(object *content.Resource) bool {
	return object.GetLabels()[substituteKey] == "disabled" || object.GetAnnotations()[substituteKey] == "disabled"
}

// substitute replaces variables in the YAML of each object, as Flux does, so that replicas: ${COUNT} becomes a number.
func substitute(objects []*content.Resource, variables map[string]string) ([]*content.Resource, error) {
	if len(variables) == 0 {
		return objects, nil
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if !variableName.MatchString(name) || len(variables[name]) > MaxVariableBytes || strings.ContainsAny(variables[name], "\r\n") {
			return nil, fmt.Errorf("spec.git.build.variables has %.64q: a name has letters, digits and underscores, and a value one line of up to %d bytes",
				name, MaxVariableBytes)
		}
	}
	s, result := &substitution{variables: variables, budget: content.MaxSize}, make([]*content.Resource, len(objects))
	for i, object := range objects {
		var err error
		if result[i], err = s.inObject(object); err != nil {
			return nil, fmt.Errorf("%s: replacing the variables of %s: %w", object.Place(), object.Identity(), err)
		}
	}
	return result, nil
}

type substitution struct {
	variables map[string]string
	// budget is how many bytes the values may still add to the package.
	budget int
	limits content.Limits
}

func (s *substitution) inObject(object *content.Resource) (*content.Resource, error) {
	encoded, err := object.MarshalJSON()
	if err != nil || isExempt(object) || !variableReference.Match(encoded) {
		return object, err
	}
	if encoded, err = yaml.JSONToYAML(encoded); err != nil {
		return nil, err
	}
	text, err := s.inText(string(encoded))
	if err == nil {
		err = s.limits.Check("the result", text)
	}
	if err != nil {
		return nil, err
	}
	var parsed []*content.Resource
	if encoded, err = yaml.YAMLToJSON([]byte(text)); err == nil {
		parsed, err = content.Parse("output.json", string(encoded))
	}
	if err != nil || len(parsed) != 1 { // the parser's message can quote a value
		return nil, errors.New("the result is not a valid object: check the values for characters that have a meaning in YAML")
	}
	parsed[0].File, parsed[0].Index, parsed[0].IsChartHook = object.File, object.Index, object.IsChartHook
	clearLines(parsed[0].YNode())
	return parsed[0], nil
}

func (s *substitution) inText(text string) (result string, err error) {
	result = variableReference.ReplaceAllStringFunc(text, func(reference string) string {
		value := ""
		if err == nil {
			value, err = s.valueOf(reference)
		}
		if s.budget -= len(value); s.budget < 0 && err == nil {
			err = fmt.Errorf("the values add more than %d MiB", content.MaxSize>>20)
		}
		return value
	})
	return result, err
}

// valueOf leaves a reference to an undeclared variable as it is, since dashboards and scripts have their own.
func (s *substitution) valueOf(reference string) (string, error) {
	match := variableReference.FindStringSubmatch(reference)
	name, rest := match[1], match[2]
	value, isDeclared := s.variables[name]
	switch operator := defaultOperator.FindString(rest); {
	case name == "":
		return "$", nil
	case operator != "" && value == "":
		return s.inText(strings.TrimPrefix(rest, operator))
	case !isDeclared:
		return reference, nil
	case operator != "", rest == "":
		return value, nil
	case len(rest) > maxOperandBytes || strings.Contains(rest, "${"):
		return "", fmt.Errorf("a reference to %s has more than %d bytes, or contains another one outside a default", name, maxOperandBytes)
	}
	return evaluate(reference, name, value)
}

// evaluate applies an operator such as ${NAME:0:3}.
func evaluate(reference, name, value string) (result string, err error) {
	invalid := fmt.Errorf("the reference to %s has an invalid operator: write $${ for a literal ${", name)
	defer func() {
		if recover() != nil { // the library does not check all offsets
			err = invalid
		}
	}()
	if result, err = envsubst.Eval(reference, func(string) (string, bool) { return value, true }); err != nil {
		return "", invalid
	}
	return result, nil
}
