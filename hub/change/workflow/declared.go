package workflow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Declared returns the spec.workflow of a Space as orders follow it: a stage with a target selects its variant by name.
func Declared(space *v1alpha1.Space) v1alpha1.WorkflowSpec {
	spec := v1alpha1.WorkflowSpec(*space.Spec.Workflow.DeepCopy())
	for i := range spec.Stages {
		if stage := &spec.Stages[i]; stage.Target != nil {
			stage.WhereSpace = fmt.Sprintf("Slug = '%s'", space.VariantName(stage.Name))
			stage.Target, stage.Path, stage.ValuesFiles, stage.Overrides = nil, "", nil, nil
		}
	}
	return spec
}

// describesVariant reports whether a stage has fields that only Declared can resolve.
func describesVariant(stage v1alpha1.WorkflowStage) bool {
	return stage.Target != nil || stage.Path != "" || stage.ValuesFiles != nil || stage.Overrides != nil
}

// Variant returns the Space for a stage with a target. It inherits the base's settings and unprefixed labels. A
// prefixed label can mark the base as managed by another tool, which would then prune the variant.
func Variant(base *v1alpha1.Space, stage v1alpha1.WorkflowStage) (*v1alpha1.Space, error) {
	from, stage := base.Spec.DeepCopy(), *stage.DeepCopy()
	target := &corev1alpha1.ApplicationPlacement{Clusters: stage.Target.Clusters, ClusterSelector: stage.Target.ClusterSelector, PlacementRef: stage.Target.PlacementRef}
	if strategy := stage.Target.RolloutStrategy; strategy != nil {
		if err := yaml.UnmarshalStrict(strategy.Raw, &target.RolloutStrategy); err != nil {
			return nil, fmt.Errorf("reading target.rolloutStrategy: %w", err)
		}
	}
	variant := &v1alpha1.Space{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: base.Namespace, Name: base.VariantName(stage.Name),
			Labels: map[string]string{}, Annotations: map[string]string{v1alpha1.OwnedByAnnotation: base.Name},
		},
		Spec: v1alpha1.SpaceSpec{
			Package:  v1alpha1.SpacePackage{Repository: from.Package.Repository, Name: from.Package.Name + "-" + stage.Name},
			Upstream: base.Name, CloneUpstream: true, ProposedBy: from.ProposedBy, Target: target,
			Path: cmp.Or(stage.Path, from.Path), ValuesFiles: joined(from.ValuesFiles, stage.ValuesFiles), Overrides: joined(from.Overrides, stage.Overrides),
			TargetNamespace: from.TargetNamespace, ServiceAccountName: from.ServiceAccountName, Secrets: from.Secrets,
			IgnoreFields: from.IgnoreFields, HealthRules: from.HealthRules, DeletionProtection: from.DeletionProtection, RemovalLimit: from.RemovalLimit,
		},
	}
	for key, value := range base.Labels {
		if !strings.Contains(key, "/") {
			variant.Labels[key] = value
		}
	}
	if variant.Labels[v1alpha1.StageLabel] = stage.Name; base.AllowsVald() {
		variant.Annotations[v1alpha1.AllowValdAnnotation] = "true"
	}
	return variant, nil
}

func joined[T any](inherited *[]T, own []T) *[]T {
	if all := slices.Concat(ptr.Deref(inherited, nil), own); len(all) > 0 {
		return &all
	}
	return nil
}
