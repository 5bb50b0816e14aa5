package render

import (
	"errors"

	"wheelwright.dev/wheelwright/shared/cue"
)

// withMissing prepends parameter problems to an error about non-concrete objects. In a KubeVela v1 definition, a
// missing parameter otherwise surfaces only as an incomplete field.
func (r Request) withMissing(err error) error {
	cueErr := (*cue.Error)(nil)
	if !errors.As(err, &cueErr) {
		return err
	}
	var errs []error
	if v1 := r.Component.v1; v1 != nil {
		errs = append(errs, v1.CheckParameters(r.Properties))
	}
	for i, trait := range r.Traits {
		if v1 := trait.Definition.v1; v1 != nil {
			errs = append(errs, atTrait(trait.label(i), v1.CheckParameters(trait.Properties)))
		}
	}
	return joinProblems(append(errs, err)...)
}

// withMissing prepends the trait's parameter problems to a merge error.
func (a AppliedTrait) withMissing(err error) error {
	cueErr := (*cue.Error)(nil)
	if a.Definition.v1 == nil || !errors.As(err, &cueErr) {
		return err
	}
	return joinProblems(a.Definition.v1.CheckParameters(a.Properties), err)
}

// atTrait prefixes each problem of err with a trait's label.
func atTrait(label string, err error) error {
	cueErr := (*cue.Error)(nil)
	if !errors.As(err, &cueErr) {
		return err
	}
	problems := make([]cue.Problem, len(cueErr.Problems))
	for i, problem := range cueErr.Problems {
		problems[i] = cue.Problem{Message: label + ": " + problem.String()}
	}
	return &cue.Error{Problems: problems}
}

// joinProblems merges the problems of errs in order. An error that is not a *cue.Error takes precedence and is returned
// alone.
func joinProblems(errs ...error) error {
	var problems []cue.Problem
	for _, err := range errs {
		cueErr := (*cue.Error)(nil)
		if err != nil && !errors.As(err, &cueErr) {
			return err
		}
		if cueErr != nil {
			problems = append(problems, cueErr.Problems...)
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return &cue.Error{Problems: problems}
}
