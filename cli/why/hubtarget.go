package why

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/terminal"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// nextOnHub returns the next step for a Space that targets the hub.
func nextOnHub(space *changev1alpha1.Space, ready *metav1.Condition) string {
	source, removing := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady), meta.FindStatusCondition(space.Status.Conditions, condition.Removing)
	switch {
	case source != nil && source.Reason == condition.ReasonInvalidSource:
		return fmt.Sprintf("push a fix, which you can check with %s render DIR --hub", terminal.Program)
	case source != nil && source.Status != metav1.ConditionTrue:
		return ""
	case ready.Reason == condition.ReasonReleaseRefused, ready.Reason == condition.ReasonApplyFailed:
		return fmt.Sprintf("push a fix, or grant what is missing; kubectl%s auth can-i --list --as system:serviceaccount:%s:%s lists the account's permissions",
			terminal.Context, space.Namespace, space.Spec.ServiceAccountName)
	case removing != nil && removing.Reason == condition.ReasonConfirmationRequired:
		return fmt.Sprintf("restore the objects in git, or delete them with %s rollout confirm space %s -n %s%s", terminal.Program, space.Name, space.Namespace, terminal.Context)
	case ready.Status == metav1.ConditionTrue:
		return fmt.Sprintf("%s get spaces -A%s shows the health of the Spaces that it applies", terminal.Program, terminal.Context)
	}
	return ""
}
