package stages

import (
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// updatedVariant returns an existing variant as its stage describes it. It preserves confirmations, the pause, and
// foreign labels and annotations.
func updatedVariant(existing, wanted *changev1alpha1.Space) *changev1alpha1.Space {
	next := existing.DeepCopy()
	next.Spec = wanted.Spec
	next.Spec.ConfirmedRemovals, next.Spec.ProposedBy, next.Spec.Paused = existing.Spec.ConfirmedRemovals, existing.Spec.ProposedBy, existing.Spec.Paused
	maps.DeleteFunc(next.Labels, func(key, _ string) bool { return !strings.Contains(key, "/") })
	next.Labels = labels.Merge(next.Labels, wanted.Labels)
	if delete(next.Annotations, changev1alpha1.AllowValdAnnotation); wanted.AllowsVald() {
		next.Annotations[changev1alpha1.AllowValdAnnotation] = "true"
	}
	return next
}

// newVariant returns a new variant for a stage.
func newVariant(base *changev1alpha1.Space, stage changev1alpha1.WorkflowStage) (*changev1alpha1.Space, error) {
	variant, err := workflow.Variant(base, stage)
	if err == nil {
		variant.Annotations[release.SuffixAnnotation] = "-" + stage.Name
	}
	return variant, err
}

// withEditor copies the base's last editor to a variant, so that the ChangeRecord of the hub's edit names that user.
func withEditor(variant, base *changev1alpha1.Space) *changev1alpha1.Space {
	for _, key := range []string{changev1alpha1.ChangedByAnnotation, changev1alpha1.ChangedAtAnnotation} {
		if delete(variant.Annotations, key); base.Annotations[key] != "" {
			metav1.SetMetaDataAnnotation(&variant.ObjectMeta, key, base.Annotations[key])
		}
	}
	return variant
}

// conflict describes why a stage cannot have the variant that it describes, or returns "". existing may be nil.
func conflict(wanted, existing *changev1alpha1.Space, spaces []changev1alpha1.Space) string {
	base := wanted.Spec.Upstream
	if existing == nil {
		for _, other := range spaces {
			if other.Spec.Package == wanted.Spec.Package {
				return fmt.Sprintf("Space %s has the package %s, which Space %s needs: rename the stage, or delete that Space", other.Name, other.Spec.Package.Name, wanted.Name)
			}
		}
		return ""
	}
	moves := existing.Owner() != base && release.Namespace(existing) != release.Namespace(wanted)
	switch {
	case existing.Spec.Upstream != base || existing.Spec.Package != wanted.Spec.Package || moves:
		return fmt.Sprintf("Space %s exists with another upstream, package or target namespace, and is left as it is: rename the stage, or delete that Space", existing.Name)
	case existing.Owner() != base:
		return fmt.Sprintf("Space %[1]s exists, and is left as it is: rename the stage, or have it replace the spec with kubectl annotate space %[1]s -n %[2]s %[3]s=%[4]s",
			existing.Name, existing.Namespace, changev1alpha1.OwnedByAnnotation, base)
	}
	return ""
}
