package secrets

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// applicationsAnnotation, on a carrier and its EncryptedSecret, has the Applications that use the Secret there, separated by commas.
const applicationsAnnotation = "core.wheelwright.dev/applications"

// state is the observed state of one Secret, without its content.
type state struct {
	// listers are the Applications that list it in their spec, by name.
	listers map[string]lister
	fleet   rollout.Fleet
	// users are the Components that list it, by cluster.
	users map[string][]user
	// carriers are the works that carry it, by cluster.
	carriers map[string]*workv1.ManifestWork
	// unsettled are the Applications that have stopped listing it on a cluster, and are not healthy without it yet, or may roll back.
	unsettled map[string][]string
}

type lister struct {
	selects sets.Set[string]
	// leaving is set while it is deleted or retired.
	leaving bool
	restart bool
	// namespaces get copies.
	namespaces []string
	// account is the one that its spec names, if any.
	account string
}

type user struct {
	application, account string
	deleting             bool
	work                 *workv1.ManifestWork
}

// plan is what to do on one cluster.
type plan struct {
	cluster string
	// carrier is nil if there is none.
	carrier  *workv1.ManifestWork
	withdraw bool
	// receivers are the Applications for which the current value is sent. Without any, the cluster only keeps what it has.
	receivers []string
	// applications also includes the Applications for which the Secret is only retained.
	applications []string
	accounts     []string
	restart      bool
	copies       []corev1alpha1.SecretCopy
	recipient    string
	// unverified are the accounts that only an annotation names, each with a work that has it.
	unverified map[string]*workv1.ManifestWork
}

func isCarrier(work *workv1.ManifestWork) bool {
	owner, _ := dispatch.ParseOwner(work)
	return owner.Kind == dispatch.SecretOwner
}

func applicationsOf(carrier metav1.Object) []string {
	return strings.FieldsFunc(carrier.GetAnnotations()[applicationsAnnotation], func(r rune) bool { return r == ',' })
}

func (s *state) add(work *workv1.ManifestWork) {
	if isCarrier(work) {
		s.carriers[work.Namespace] = work
		return
	}
	owner, _ := dispatch.ParseOwner(work)
	use, _ := dispatch.SecretUseOf(work)
	s.users[work.Namespace] = append(s.users[work.Namespace], user{owner.Name, use.ServiceAccountName, !work.DeletionTimestamp.IsZero(), work})
}

// formerUsers returns the Applications that a cluster's carrier was written for, and that no longer list the Secret there.
func (s *state) formerUsers(cluster string) []string {
	return slices.DeleteFunc(applicationsOf(s.carriers[cluster]), func(app string) bool {
		return slices.ContainsFunc(s.users[cluster], func(u user) bool { return u.application == app })
	})
}

// mayRollBack reports whether the hub may yet return an Application to an earlier revision. The Secrets of that revision must stay until
// then, since only those of the spec can be sent again.
func mayRollBack(app *corev1alpha1.Application) bool {
	rolled := app.Status.Rollout
	return app.Spec.OnFailure == corev1alpha1.FailureRollback &&
		(app.Status.AcceptedGeneration != app.Generation || app.Status.Rollback != nil || rolled == nil || rolled.StableRevision != rolled.Revision)
}

// decide returns a plan for each cluster that uses or has the Secret, sorted by cluster.
//
// A cluster can edit its own works, so they only decide what it keeps. A value is sent only for an Application that lists the Secret
// and selects the cluster now: admission has checked the author of that spec.
func decide(s state) []plan {
	clusters := sets.List(sets.KeySet(s.users).Union(sets.KeySet(s.carriers)))
	plans := make([]plan, len(clusters))
	for i, cluster := range clusters {
		p := plan{cluster: cluster, carrier: s.carriers[cluster], recipient: encryption.ClaimOf(s.fleet.Clusters[cluster]), unverified: map[string]*workv1.ManifestWork{}}
		receivers, applications, accounts := sets.New[string](), sets.New(s.unsettled[cluster]...), sets.New[string]()
		for _, u := range s.users[cluster] {
			applications.Insert(u.application)
			if app := s.listers[u.application]; app.selects.Has(cluster) && !u.deleting {
				receivers.Insert(u.application)
				account := cmp.Or(u.account, app.account) // an old work, written again, must not bring back the agent's permissions
				if accounts.Insert(account); account == "" || account != app.account {
					p.unverified[account] = u.work
				}
				p.restart, p.copies = p.restart || app.restart, withCopies(p.copies, app, account)
			}
		}
		p.receivers, p.applications, p.accounts = sets.List(receivers), sets.List(applications), sets.List(accounts)
		p.withdraw = p.carrier != nil && len(applications) == 0 && !s.isExpected(cluster)
		plans[i] = p
	}
	return plans
}

// isExpected reports whether an Application that lists the Secret is yet to arrive on a cluster, such as the successor of a renamed one.
func (s *state) isExpected(cluster string) bool {
	for _, app := range s.listers {
		if app.selects.Has(cluster) && !app.leaving {
			return true
		}
	}
	return false
}
