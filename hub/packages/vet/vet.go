// Package vet implements the cue-vet function, which validates the Applications of a package against their definitions.
// Start with Runtime.
package vet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Runtime provides the cue-vet function.
type Runtime struct {
	Checker application.Checker
	// Definitions supplies definitions from outside the package, such as the hub's. It may be nil.
	Definitions client.Reader
}

// GetRunner implements function.Runtime.
func (r Runtime) GetRunner(_ context.Context, wanted kptfile.Function) (function.Runner, error) {
	if wanted.Image != "cue-vet" {
		return nil, function.ErrNotFound
	}
	return function.RunnerFunc(r.run), nil
}

// run validates every Application, and adds a result for each problem that would make the hub reject it.
func (r Runtime) run(ctx context.Context, list *function.ResourceList) error {
	if list.Config != nil {
		return errors.New("the function has no options: remove its configMap or configPath")
	}
	definitions := reader{local: map[string]*content.Resource{}, fallback: r.Definitions}
	for _, item := range list.Items {
		if item.Group() == corev1alpha1.GroupVersion.Group {
			definitions.local[item.GetKind()+" "+item.GetName()] = item
		}
	}
	found := 0
	for _, item := range list.Items {
		if item.Group() != corev1alpha1.GroupVersion.Group || item.GetKind() != "Application" {
			continue
		}
		app := &corev1alpha1.Application{}
		if err := decode(item, app); err != nil {
			return err
		}
		problems, err := application.Vet(ctx, app, definitions, r.Checker)
		if err != nil {
			return err
		}
		for _, problem := range problems {
			found++
			list.Results = append(list.Results, v1alpha1.ResultItem{
				Message: problem, Severity: "error", File: &v1alpha1.ResultFile{Path: item.File, Index: int32(item.Index)},
				ResourceRef: &v1alpha1.ResourceRef{APIVersion: item.GetApiVersion(), Kind: item.GetKind(), Name: item.GetName(), Namespace: item.GetNamespace()},
			})
		}
	}
	if found > 0 {
		return fmt.Errorf("the hub would refuse Applications for %s, the first of which is: %s", condition.Count(found, "reason"), list.Results[len(list.Results)-found].Message)
	}
	return nil
}

func decode(item *content.Resource, object any) error {
	text, err := item.MarshalJSON()
	if err == nil {
		err = json.Unmarshal(text, object)
	}
	if err != nil {
		return fmt.Errorf("%s: reading %s: %w", item.Place(), item.Identity(), err)
	}
	return nil
}

// reader looks up definitions in the package first, and then in the fallback.
type reader struct {
	local    map[string]*content.Resource
	fallback client.Reader
}

// Get implements client.Reader.
func (r reader) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	kind := "ComponentDefinition"
	switch object.(type) {
	case *corev1alpha1.TraitDefinition:
		kind = "TraitDefinition"
	case *corev1alpha1.WorkflowStepDefinition:
		kind = "WorkflowStepDefinition"
	}
	if item := r.local[kind+" "+key.Name]; item != nil {
		return decode(item, object)
	}
	if r.fallback != nil {
		return r.fallback.Get(ctx, key, object, options...)
	}
	return apierrors.NewNotFound(schema.GroupResource{Group: corev1alpha1.GroupVersion.Group, Resource: kind}, key.Name)
}

// List implements client.Reader.
func (r reader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if r.fallback == nil {
		return nil
	}
	return r.fallback.List(ctx, list, options...)
}
