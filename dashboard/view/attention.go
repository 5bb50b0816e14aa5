package view

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/internal/overview"
)

// Attention is an object that needs the user's attention.
type Attention struct {
	Kind, Name, Path string
	Health           Health
	Because          string
	// Decision is what a user has to decide, or empty.
	Decision string
}

// attention lists the deployments, orders and Vald clusters that need attention: open decisions first, then by
// severity.
func attention(s *state.State) []Attention {
	all := unhealthyDeployments(s)
	for _, order := range s.Orders.All() {
		if !order.Status.Phase.HasEnded() {
			all = append(all, Attention{"ChangeOrder", order.Namespace + "/" + order.Name, orderPath(order), orderHealth(order), changes.Message(order), decisionOfOrder(order)})
		}
	}
	for _, vald := range s.Valds.All() {
		if health := valdHealth(vald); health != Good {
			cond := meta.FindStatusCondition(vald.Status.Conditions, vald.Status.Phase)
			message := "the hub has not processed it yet"
			if cond != nil {
				message = cond.Message
			}
			all = append(all, Attention{"ValdOperatorRelease", vald.Namespace + "/" + vald.Name, valdPath(vald), health, sentence(message), ""})
		}
	}
	slices.SortFunc(all, func(a, b Attention) int {
		return cmp.Or(trueFirst(a.Decision != "", b.Decision != ""), cmp.Compare(slices.Index(healths, a.Health), slices.Index(healths, b.Health)),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// unhealthyDeployments names a cause once for all stages that share it, such as a commit that cannot be delivered.
func unhealthyDeployments(s *state.State) (all []Attention) {
	decisions, covered := openDecisions(s), sets.New[string]()
	for _, deployment := range deploymentsOf(s) {
		causes := sets.New[string]()
		for _, row := range deployment.Rows {
			for _, name := range row.Applications {
				covered.Insert(row.TargetNamespace + "/" + name)
			}
			decision := decisions.forApplications(row).Text
			isFine := row.State == overview.Healthy || row.State == overview.NoTarget || row.State == overview.Waiting && row.Behind // its order is listed
			if decision != "" || !isFine && !causes.Has(row.Message) {
				causes.Insert(row.Message)
				all = append(all, Attention{row.Kind, row.Namespace + "/" + cmp.Or(row.Space, row.Name), rowPath(row), healthOfState(row.State), row.Message, decision})
			}
		}
	}
	for _, app := range s.Applications.All() { // Applications that their Space no longer releases
		if name := app.Namespace + "/" + app.Name; !covered.Has(name) {
			if status := overview.OfApplication(app); status.State != overview.Healthy {
				all = append(all, Attention{overview.KindApplication, name, applicationPath(app), healthOfState(status.State), status.Message, decisionOfApplication(app)})
			}
		}
	}
	return all
}
