package application

import (
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Checker detects errors for which every spoke would reject a component. It returns the same errors as
// evaluate.Evaluator.Check.
type Checker interface {
	Check(ctx context.Context, work evaluate.Work) error
}

// Vet returns the reasons for which the hub would reject an Application with these definitions, regardless of
// placement.
func Vet(ctx context.Context, app *corev1alpha1.Application, definitions client.Reader, checker Checker) ([]string, error) {
	resolved, problems := variants.WithParameters(app)
	resolver, misnamed := variants.NewResolver(resolved)
	found, missing, err := reader{cached: definitions, live: definitions}.loadDefinitions(ctx, variants.WithAllTraits(resolved), locks{})
	if err != nil {
		return nil, err
	}
	problems = slices.Concat(problems, misnamed, missing, variants.CheckDependencies(resolved))
	if len(problems) == 0 {
		if problems, err = variants.NewBuilder(resolver, found, checker, time.Now).Check(ctx, nil); err != nil {
			return nil, err
		}
	}
	messages := make([]string, len(problems))
	for i, p := range problems {
		messages[i] = p.Message
	}
	return messages, nil
}
