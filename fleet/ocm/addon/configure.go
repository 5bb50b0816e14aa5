package addon

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
)

// defaultReferences returns an addon's default configurations, preserving known hashes. As in OCM, the addon's own
// manager computes the hashes.
func defaultReferences(management *addonv1alpha1.ClusterManagementAddOn) []addonv1alpha1.DefaultConfigReference {
	var references []addonv1alpha1.DefaultConfigReference
	for _, supported := range management.Spec.SupportedConfigs {
		if supported.DefaultConfig == nil {
			continue
		}
		reference := addonv1alpha1.DefaultConfigReference{
			ConfigGroupResource: supported.ConfigGroupResource,
			DesiredConfig:       &addonv1alpha1.ConfigSpecHash{ConfigReferent: *supported.DefaultConfig},
		}
		for _, known := range management.Status.DefaultConfigReferences {
			if known.ConfigGroupResource == supported.ConfigGroupResource && known.DesiredConfig != nil &&
				known.DesiredConfig.ConfigReferent == *supported.DefaultConfig {
				reference = known
			}
		}
		references = append(references, reference)
	}
	return references
}

// configReferences returns an addon's desired configurations: for each kind, those in its spec, or else the default. It
// preserves the status of unchanged entries.
func configReferences(
	addon *addonv1alpha1.ManagedClusterAddOn, defaults []addonv1alpha1.DefaultConfigReference,
) []addonv1alpha1.ConfigReference {
	var references []addonv1alpha1.ConfigReference
	named := map[addonv1alpha1.ConfigGroupResource]bool{}
	for _, config := range addon.Spec.Configs {
		named[config.ConfigGroupResource] = true
		references = append(references, configReference(addon, config.ConfigGroupResource, config.ConfigReferent))
	}
	for _, config := range defaults {
		if !named[config.ConfigGroupResource] {
			reference := configReference(addon, config.ConfigGroupResource, config.DesiredConfig.ConfigReferent)
			reference.DesiredConfig = config.DesiredConfig
			references = append(references, reference)
		}
	}
	slices.SortStableFunc(references, func(x, y addonv1alpha1.ConfigReference) int {
		return cmp.Or(cmp.Compare(x.Group, y.Group), cmp.Compare(x.Resource, y.Resource))
	})
	return references
}

// configReference returns a configuration's existing status entry, or a new one.
func configReference(
	addon *addonv1alpha1.ManagedClusterAddOn, kind addonv1alpha1.ConfigGroupResource, name addonv1alpha1.ConfigReferent,
) addonv1alpha1.ConfigReference {
	for _, known := range addon.Status.ConfigReferences {
		if known.ConfigGroupResource == kind && known.DesiredConfig != nil && known.DesiredConfig.ConfigReferent == name {
			return *known.DeepCopy()
		}
	}
	return addonv1alpha1.ConfigReference{
		ConfigGroupResource: kind, ConfigReferent: name, DesiredConfig: &addonv1alpha1.ConfigSpecHash{ConfigReferent: name},
	}
}

func configured() metav1.Condition {
	return metav1.Condition{
		Type:    addonv1alpha1.ManagedClusterAddOnConditionConfigured,
		Status:  metav1.ConditionTrue,
		Reason:  "ConfigurationsConfigured",
		Message: "Configurations configured",
	}
}
