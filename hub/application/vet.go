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

// Checker finds what a spoke would refuse of a component whatever the cluster. Its errors are those of evaluate.Evaluator.Check.
type Checker interface {
	Check(ctx context.Context, work evaluate.Work) error
}

// Vet returns what the hub would refuse of an Application with these definitions, wherever it is placed.
func Vet(ctx context.Context, app *corev1alpha1.Application, definitions client.Reader, checker Checker) ([]string, error) {
	resolved, problems := variants.WithParameters(app)
	of, misnamed := variants.NewResolver(resolved)
	found, missing, err := reader{cached: definitions, live: definitions}.loadDefinitions(ctx, variants.WithAllTraits(resolved), locks{})
	if err != nil {
		return nil, err
	}
	problems = slices.Concat(problems, misnamed, missing, variants.CheckDependencies(resolved))
	if len(problems) == 0 {
		if problems, err = variants.NewBuilder(of, found, checker, time.Now).Check(ctx, nil); err != nil {
			return nil, err
		}
	}
	messages := make([]string, len(problems))
	for i, one := range problems {
		messages[i] = one.Message
	}
	return messages, nil
}
