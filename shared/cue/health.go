package cue

import (
	"fmt"
	"maps"
	"slices"

	"cuelang.org/go/cue"
)

// Judgement is a definition's health assessment of its live objects.
type Judgement struct {
	// Healthy is the value of isHealthy. It is true if the definition declares none, in which case the caller must
	// assess health first.
	Healthy bool
	// Message is the definition's message, or the reason why isHealthy is incomplete. It may be empty.
	Message string
	// Details holds additional status fields, regardless of health. Only the KubeVela v1 shape has them.
	Details map[string]string
	// Exports holds the concrete exports. It is nil unless Healthy.
	Exports map[string]any
	// ExportsError lists the exports that have conflicts. They are omitted from Exports and do not affect Healthy.
	ExportsError error
}

// Judge evaluates isHealthy, message and, if healthy, exports against context.Status and context.Outputs.
//
// An expression that reads a missing value is incomplete. That counts as unhealthy and is not an error, because the
// value may appear later. CUE does not short-circuit && and ||, so this applies to both operands. A conflict, such as
// comparing a number with a string, is an *Error. Incomplete exports are omitted.
func (t *Template) Judge(context Context, properties []byte) (Judgement, error) {
	if context.Status == nil {
		context.Status = map[string]map[string]any{}
	}
	var result Judgement
	err := t.evaluate(context, properties, func(root cue.Value) (err error) {
		result, err = t.assess(root)
		return err
	})
	return result, err
}

func (t *Template) assess(root cue.Value) (Judgement, error) {
	result := Judgement{Healthy: true}
	if t.HasHealth() {
		var err error
		if result, err = readHealth(root.LookupPath(cue.ParsePath("isHealthy"))); err != nil {
			return Judgement{}, err
		}
	}
	if t.source.declared["message"] != nil {
		if message, err := root.LookupPath(cue.ParsePath("message")).String(); err == nil {
			result.Message = message
		}
	}
	if result.Healthy && t.source.declared["exports"] != nil {
		result.Exports, result.ExportsError = readExports(root.LookupPath(cue.ParsePath("exports")))
	}
	return result, nil
}

func readHealth(expression cue.Value) (Judgement, error) {
	if healthy, err := expression.Bool(); err == nil {
		return Judgement{Healthy: healthy}, nil
	}
	if err := expression.Validate(); err != nil {
		return Judgement{}, NewError(ProblemsOf(err))
	}
	if kind := expression.IncompleteKind(); kind != cue.BottomKind && kind&cue.BoolKind == 0 {
		return Judgement{}, NewError([]Problem{ProblemAt(expression, fmt.Sprintf("isHealthy must be true or false, got %v", expression))})
	}
	reason := "isHealthy cannot be evaluated yet"
	if problems := ProblemsOf(expression.Validate(cue.Concrete(true))); len(problems) > 0 {
		reason = fmt.Sprintf("isHealthy cannot be evaluated yet (%s: %s)", problems[0].Position, problems[0].Message)
	}
	return Judgement{Message: reason}, nil
}

func readExports(exports cue.Value) (map[string]any, error) {
	fields, err := exports.Fields()
	if err != nil {
		return nil, NewError(ProblemsOf(err))
	}
	values := map[string]any{}
	reader := &decoder{}
	for fields.Next() {
		value := fields.Value()
		if err := value.Validate(); err != nil {
			reader.problems = append(reader.problems, ProblemsOf(err)...)
			continue
		}
		if value.Validate(cue.Concrete(true)) == nil {
			values[fields.Selector().Unquoted()] = reader.value(value)
		}
	}
	return values, NewError(reader.problems)
}

func sortedKeys[V any](fields map[string]V) []string {
	return slices.Sorted(maps.Keys(fields))
}
