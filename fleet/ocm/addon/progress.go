package addon

import (
	"encoding/json"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
)

// setProgress sets the Progressing condition, and the last applied configurations once all works are ready.
func setProgress(status *addonv1alpha1.ManagedClusterAddOnStatus, addon *addonv1alpha1.ManagedClusterAddOn, works []*workv1.ManifestWork) {
	condition := progress(status, addon, works)
	if condition.Reason == addonv1alpha1.ProgressingReasonCompleted {
		for i := range status.ConfigReferences {
			status.ConfigReferences[i].LastAppliedConfig = status.ConfigReferences[i].DesiredConfig.DeepCopy()
		}
	}
	meta.SetStatusCondition(&status.Conditions, condition)
}

func progress(
	status *addonv1alpha1.ManagedClusterAddOnStatus, addon *addonv1alpha1.ManagedClusterAddOn, works []*workv1.ManifestWork,
) metav1.Condition {
	for _, config := range addon.Spec.Configs {
		if !slices.Contains(status.SupportedConfigs, config.ConfigGroupResource) {
			return progressing(metav1.ConditionFalse, addonv1alpha1.ProgressingReasonConfigurationUnsupported,
				"Configuration with gvr "+config.Group+"/"+config.Resource+" is not supported for this addon")
		}
	}
	if meta.FindStatusCondition(status.Conditions, addonv1alpha1.ManagedClusterAddOnManifestApplied) == nil {
		return progressing(metav1.ConditionFalse, "WaitingForManifestApplied", "Waiting for ManagedClusterAddOn ManifestApplied condition")
	}
	if len(works) == 0 {
		return progressing(metav1.ConditionTrue, addonv1alpha1.ProgressingReasonProgressing, "progressing... no addon works")
	}
	for _, work := range works {
		switch {
		case work.Name == "addon-"+addon.Name+"-pre-delete":
		case !matchesConfigs(work, status.ConfigReferences):
			return progressing(metav1.ConditionTrue, addonv1alpha1.ProgressingReasonProgressing, "progressing... mca and work configs mismatch")
		case !ready(work):
			return progressing(metav1.ConditionTrue, addonv1alpha1.ProgressingReasonProgressing, "progressing... work is not ready")
		}
	}
	return progressing(metav1.ConditionFalse, addonv1alpha1.ProgressingReasonCompleted, "completed with no errors.")
}

func progressing(status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Type: addonv1alpha1.ManagedClusterAddOnConditionProgressing, Status: status, Reason: reason, Message: message}
}

// matchesConfigs reports whether the work was rendered from exactly these configurations, according to the hashes that
// the addon's manager annotates.
func matchesConfigs(work *workv1.ManifestWork, references []addonv1alpha1.ConfigReference) bool {
	annotation, ok := work.Annotations[workv1.ManifestConfigSpecHashAnnotationKey]
	if !ok {
		return len(references) == 0
	}
	var rendered map[string]string
	if err := json.Unmarshal([]byte(annotation), &rendered); err != nil {
		return false
	}
	desired := map[string]string{}
	for _, reference := range references {
		if reference.DesiredConfig.SpecHash == "" {
			return false
		}
		kind := reference.Resource
		if reference.Group != "" {
			kind += "." + reference.Group
		}
		desired[kind+"/"+reference.DesiredConfig.Namespace+"/"+reference.DesiredConfig.Name] = reference.DesiredConfig.SpecHash
	}
	return maps.Equal(rendered, desired)
}

// ready reports whether the work's current generation is applied and available.
func ready(work *workv1.ManifestWork) bool {
	for _, kind := range []string{workv1.WorkApplied, workv1.WorkAvailable} {
		condition := meta.FindStatusCondition(work.Status.Conditions, kind)
		if condition == nil || condition.Status != metav1.ConditionTrue || condition.ObservedGeneration != work.Generation {
			return false
		}
	}
	return true
}
