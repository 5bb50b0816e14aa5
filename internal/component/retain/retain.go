// Package retain recognizes objects that must not be deleted, from the annotations of Wheelwright and other tools.
// Start with Why.
package retain

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	argoOptions = "argocd.argoproj.io/sync-options"
	fluxPrune   = "kustomize.toolkit.fluxcd.io/prune"
	helmPolicy  = "helm.sh/resource-policy"
)

// argoKeeps lists the sync options that stop Argo CD from deleting an object automatically.
var argoKeeps = []string{"Prune=false", "Delete=false", "Prune=confirm", "Delete=confirm"}

// Why returns the reason to retain an object, such as "the annotation helm.sh/resource-policy: keep", or "". Wheelwright's own annotation
// overrides the others.
func Why(object metav1.Object) string {
	annotations := object.GetAnnotations()
	annotation := func(name, value string) string { return "the annotation " + name + ": " + value }
	if strategy, isSet := annotations[corev1alpha1.GCStrategyAnnotation]; strategy == corev1alpha1.GCRetain {
		return annotation(corev1alpha1.GCStrategyAnnotation, strategy)
	} else if isSet {
		return ""
	}
	for option := range strings.SplitSeq(annotations[argoOptions], ",") {
		if option = strings.TrimSpace(option); slices.Contains(argoKeeps, option) {
			return annotation(argoOptions, option)
		}
	}
	switch {
	case strings.EqualFold(annotations[fluxPrune], "disabled"):
		return annotation(fluxPrune, "disabled")
	case strings.EqualFold(object.GetLabels()[fluxPrune], "disabled"):
		return "the label " + fluxPrune + ": disabled"
	case strings.EqualFold(strings.TrimSpace(annotations[helmPolicy]), "keep"):
		return annotation(helmPolicy, "keep")
	}
	return ""
}

// Is reports whether an object is retained.
func Is(object metav1.Object) bool { return Why(object) != "" }
