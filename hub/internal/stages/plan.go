package stages

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// plan holds the writes that sync the variants of a base with its stages. It never deletes a variant.
type plan struct {
	// write are the variants to create, which have no resource version, and those to update.
	write []*changev1alpha1.Space
	// owned are the Spaces that the base currently owns.
	owned    []*changev1alpha1.Space
	problems []problem
}

type problem struct{ reason, message string }

func (p *plan) report(reason, format string, args ...any) {
	p.problems = append(p.problems, problem{reason, fmt.Sprintf(format, args...)})
}

// decide compares the stages of a base with the Spaces of its namespace.
func decide(base *changev1alpha1.Space, spaces []changev1alpha1.Space) (p plan) {
	byName, described := map[string]*changev1alpha1.Space{}, map[string]bool{}
	for i := range spaces {
		if byName[spaces[i].Name] = &spaces[i]; spaces[i].Owner() == base.Name {
			p.owned = append(p.owned, &spaces[i])
		}
	}
	slices.SortFunc(p.owned, func(a, b *changev1alpha1.Space) int { return strings.Compare(a.Name, b.Name) })
	for _, stage := range base.TargetedStages() {
		name := base.VariantName(stage.Name)
		if described[name] {
			p.report(condition.ReasonInvalidStage, "there are two stages %s: rename one", stage.Name)
			continue
		}
		described[name] = true
		p.addStage(base, stage, byName[name], spaces)
	}
	for _, variant := range p.owned {
		if !described[variant.Name] && variant.DeletionTimestamp.IsZero() {
			p.report(condition.ReasonConfirmationRequired,
				"Space %[1]s has no stage any more, and its workloads stay: remove them with kubectl delete space %[1]s -n %[2]s, or keep the Space with kubectl annotate space %[1]s -n %[2]s %[3]s-",
				variant.Name, variant.Namespace, changev1alpha1.OwnedByAnnotation)
		}
	}
	return p
}

func (p *plan) addStage(base *changev1alpha1.Space, stage changev1alpha1.WorkflowStage, existing *changev1alpha1.Space, spaces []changev1alpha1.Space) {
	wanted, err := newVariant(base, stage)
	if err != nil {
		p.report(condition.ReasonInvalidStage, "stage %s: %v", stage.Name, err)
		return
	}
	switch message := conflict(wanted, existing, spaces); {
	case existing != nil && !existing.DeletionTimestamp.IsZero():
		p.report(condition.ReasonProgressing, "Space %s is being deleted, and is then created again", existing.Name)
	case message != "":
		p.report(condition.ReasonOwnedByAnother, "stage %s: %s", stage.Name, message)
	case existing == nil:
		p.write = append(p.write, withEditor(wanted, base))
	default:
		if next := updatedVariant(existing, wanted); !equality.Semantic.DeepEqual(next, existing) {
			p.write = append(p.write, withEditor(next, base))
		}
	}
}

// condition returns the VariantsReady condition for an executed plan.
func (p *plan) condition(base *changev1alpha1.Space) metav1.Condition {
	ready := metav1.Condition{Type: condition.VariantsReady, Status: metav1.ConditionTrue, Reason: condition.ReasonReady, ObservedGeneration: base.Generation}
	var messages []string
	for _, found := range p.problems {
		messages = append(messages, found.message)
	}
	if len(messages) > 0 {
		ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, p.problems[0].reason, condition.Message(strings.Join(messages, "; "))
		return ready
	}
	for _, stage := range base.TargetedStages() {
		messages = append(messages, base.VariantName(stage.Name))
	}
	ready.Message = condition.Message("its stages deliver through " + strings.Join(messages, ", "))
	return ready
}
