package gate_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var seeds = flag.Uint64("seeds", 8, "how many histories TestStoppingAndRollingBack plays")

// scenario is a random history of one component. Its expectations derive from the files alone, never from the gate's
// bookkeeping.
type scenario struct {
	*packages
	random *rand.Rand
	log    []string
	// count numbers keys, orders and drafts, so that a newer key sorts after an older one.
	count  int
	drafts map[string]*manualDraft
	orders map[string]*orderInfo
	// deliveredBy holds the orders that added a key to a variant, by "SPACE KEY", with "" for a user.
	deliveredBy map[string]keySet
	// proven keys reached all Spaces through a completed order. gone keys were rolled back, and are no longer in the
	// base.
	proven, gone keySet
	// returned keys came to a Space for a second time, after a rollback that was stopped or overruled. No single order has brought them.
	returned keySet
	seen     map[string]int
}

// manualDraft is a revision with which a user merges the newest change of the base.
type manualDraft struct {
	space string
	files content.Files
	// heldBy is an order that was bringing the change when the draft was last approved.
	heldBy string
}

// orderInfo describes an order's change. key is the key that its revision adds, if any.
type orderInfo struct {
	key    string
	proven keySet
	// original is the order that a rollback reverts.
	original string
}

// Stopping an order never ships its change, and a rollback removes all that the order brought and nothing else: with manual publishing,
// several revisions of the base in one order, aborts, deletions and rollbacks, checked on the files.
func TestStoppingAndRollingBack(t *testing.T) {
	seen := map[string]int{}
	played := sets.New[uint64](646, 647, 673, 800, 805, 1252, 1989) // regression seeds
	for seed := range *seeds {
		played.Insert(seed)
	}
	for _, seed := range sets.List(played) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newScenario(t, seed)
			s.seen = seen
			for range 70 {
				s.randomEvent()
				s.Pass(time.Minute)
				s.runHub()
			}
		})
	}
	t.Log(seen)
	for _, event := range []string{"held at an abort", "held at a deletion", "approved again", "rolled back", "several revisions rolled back"} {
		if seen[event] == 0 {
			t.Errorf("nothing was %s, so coverage is too low: %v", event, seen)
		}
	}
}

func newScenario(t *testing.T, seed uint64) *scenario {
	f := newFleet(t)
	if seed%4 == 3 { // a workflow can leave out the base
		f.workflow.Stages = f.workflow.Stages[1:]
	}
	return &scenario{
		packages: newPackages(f), random: rand.New(rand.NewPCG(seed, 11)), drafts: map[string]*manualDraft{}, orders: map[string]*orderInfo{},
		deliveredBy: map[string]keySet{}, proven: keySet{"first": true}, gone: keySet{}, returned: keySet{}, seen: map[string]int{},
	}
}

func (s *scenario) record(format string, args ...any) {
	s.log = append(s.log, fmt.Sprintf(format, args...))
}

func (s *scenario) fail(format string, args ...any) {
	s.Helper()
	s.Fatalf("%s\n%s", fmt.Sprintf(format, args...), strings.Join(s.log, "\n"))
}

func (s *scenario) name(prefix string) string {
	s.count++
	return fmt.Sprintf("%s-%03d", prefix, s.count)
}

// pick returns a random order among those that have ended, or that have not, or nil.
func (s *scenario) pick(ended bool) *changev1alpha1.ChangeOrder {
	var found []*changev1alpha1.ChangeOrder
	for i := range s.Orders {
		if s.Orders[i].Status.Phase.HasEnded() == ended {
			found = append(found, &s.Orders[i])
		}
	}
	if len(found) == 0 {
		return nil
	}
	return found[max(s.random.IntN(len(found)), s.random.IntN(len(found)))]
}

func (s *scenario) randomEvent() {
	variant := []string{"shop-dev", "shop-staging", "shop-prod-eu", "shop-prod-us"}[s.random.IntN(4)]
	open, ended := s.pick(false), s.pick(true)
	switch event := s.random.IntN(20); {
	case event < 3 && (open == nil || event == 0):
		key := ""
		for range s.random.IntN(4) {
			key = s.name("change")
			s.edit("shop", key)
			s.record("the base gets %s", key)
		}
		name := s.name("order")
		s.create(name, func(spec *changev1alpha1.ChangeOrderSpec) {
			spec.PromoteTo = []string{"dev", "staging", "prod", "prod"}[s.random.IntN(4)]
		})
		s.orders[name] = &orderInfo{key: key, proven: maps.Clone(s.proven)}
		s.record("%s is created", name)
	case event == 3:
		key := s.name("own")
		s.edit(variant, key)
		s.record("%s gets %s", variant, key)
	case event == 4, event == 5:
		s.upgradeManually(variant)
	case event == 6:
		for _, name := range slices.Sorted(maps.Keys(s.drafts)) {
			s.approve(name)
		}
	case event == 7 && open != nil:
		s.order = open.Name
		s.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
		s.record("%s is aborted", open.Name)
	case event == 8 && open != nil:
		s.delete(open)
	case event == 9 && ended != nil && s.random.IntN(2) == 0:
		s.delete(ended)
	case (event == 10 || event == 11) && ended != nil && s.orders[ended.Name].key != "":
		name, original := s.name("back"), ended.Name
		s.create(name, func(spec *changev1alpha1.ChangeOrderSpec) {
			spec.Reverts, spec.PromoteTo = original, s.workflow.Stages[0].Name
		})
		s.orders[name] = &orderInfo{original: original}
		s.record("%s rolls back %s", name, original)
	case event == 12 && open != nil && open.Spec.Reverts == "":
		open.Spec.PromoteTo = "prod"
	}
}

func (s *scenario) upgradeManually(name string) {
	space := s.Spaces[name]
	local, newest := s.Latest(space), s.Latest(s.Spaces["shop"])
	if local.Status.Upstream == newest.Name {
		return
	}
	draft := packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Name: s.name("hand"), CreationTimestamp: metav1.Time{Time: s.Now}}}
	draft.Spec = packagev1alpha1.PackageRevisionSpec{
		Repository: local.Spec.Repository, PackageName: local.Spec.PackageName, Lifecycle: packagev1alpha1.Proposed,
		Tasks: []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeUpgrade, Upgrade: &packagev1alpha1.PackageUpgradeTaskSpec{
			OldUpstream: packagev1alpha1.PackageRevisionRef{Name: local.Status.Upstream}, NewUpstream: packagev1alpha1.PackageRevisionRef{Name: newest.Name},
			LocalPackageRevisionRef: packagev1alpha1.PackageRevisionRef{Name: local.Name},
		}}},
	}
	manual := &manualDraft{space: name}
	manual.files, draft.Status.Upstream = s.apply(&draft)
	draft.Status.Lifecycle = packagev1alpha1.Proposed
	s.Revisions, s.drafts[draft.Name] = append(s.Revisions, draft), manual
	s.approve(draft.Name)
}

func (s *scenario) revision(name string) *packagev1alpha1.PackageRevision {
	return &s.Revisions[slices.IndexFunc(s.Revisions, func(revision packagev1alpha1.PackageRevision) bool { return revision.Name == name })]
}

func (s *scenario) approve(name string) {
	revision, draft := s.revision(name), s.drafts[name]
	if approval.IsPending(revision) {
		return
	}
	revision.Spec.Lifecycle, draft.heldBy = packagev1alpha1.Published, ""
	for _, order := range s.Orders {
		key := s.orders[order.Name].key
		if !order.Status.Phase.HasEnded() && keysIn(draft.files)[key] && len(s.deliverers(draft.space, key)) == 0 {
			draft.heldBy = order.Name
		}
	}
	s.record("%s for %s is approved, and held by %q", name, draft.space, draft.heldBy)
}

func (s *scenario) deliverers(space, key string) keySet { return s.deliveredBy[space+" "+key] }

// delete does what the order's finalizer does.
func (s *scenario) delete(order *changev1alpha1.ChangeOrder) {
	name := order.Name
	s.record("%s is deleted", name)
	if held := gate.Withholds(s.Facts(order)); len(held) > 0 {
		s.withdraw(held)
		s.seen["held at a deletion"]++
	}
	for i := range s.Revisions {
		if gate.HasMade(order, &s.Revisions[i]) && gate.Stopped(order) != "" {
			s.Revisions[i].Labels[changev1alpha1.StoppedLabel] = "true"
		}
	}
	s.Orders = slices.DeleteFunc(s.Orders, func(other changev1alpha1.ChangeOrder) bool { return other.Name == name })
}

func (s *scenario) withdraw(held []gate.Withheld) {
	for _, withheld := range held {
		*s.revision(withheld.Revision.Name) = *approval.Withdrawn(withheld.Revision, withheld.Reason)
	}
}

// runHub runs each controller once. The package controller is modeled as the worst case: it never withdraws an approval
// itself.
func (s *scenario) runHub() {
	for i := range s.Orders {
		if !s.Orders[i].Status.Phase.HasEnded() {
			s.reconcile(&s.Orders[i])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.drafts)) {
		revision, draft := *s.revision(name), s.drafts[name]
		space := s.Spaces[draft.space]
		if !approval.IsPending(&revision) || gate.Hold(s.Facts(&changev1alpha1.ChangeOrder{}), []*changev1alpha1.Space{space}, &revision) != "" {
			continue
		}
		if draft.heldBy != "" {
			s.fail("%s has held %s, which is published without a new approval: %s gets %v", draft.heldBy, name, draft.space, keysIn(draft.files))
		}
		if revision.Annotations[approval.Annotation] != "" {
			s.seen["approved again"]++
		}
		delete(s.drafts, name)
		s.Revisions = slices.DeleteFunc(s.Revisions, func(other packagev1alpha1.PackageRevision) bool { return other.Name == name })
		s.ship(space, &revision, draft.files, revision.Status.Upstream, "")
	}
}

func (s *scenario) reconcile(order *changev1alpha1.ChangeOrder) {
	facts := s.Facts(order)
	decision := gate.Decide(facts)
	s.withdraw(decision.Withheld)
	for _, withheld := range decision.Withheld {
		if decision.Phase == changev1alpha1.PhaseAborted {
			s.seen["held at an abort"]++
			if !contains(decision.Message, withheld.Revision.Name) {
				s.fail("the abort of %s does not name %s: %s", order.Name, withheld.Revision.Name, decision.Message)
			}
		}
	}
	for _, name := range decision.Promote {
		draft, err := gate.Upgrade(facts, s.Spaces[name])
		if err != nil {
			s.fail("%s in %s: %v", order.Name, name, err)
		}
		files, upstream := s.apply(draft)
		s.ship(s.Spaces[name], draft, files, upstream, order.Name)
	}
	order.Status = decision.Status(facts)
	switch info := s.orders[order.Name]; {
	case decision.Phase != changev1alpha1.PhaseComplete:
	case info.original != "":
		s.checkRollback(order, info.original)
	case info.key != "":
		s.proven[info.key] = true
	}
	if decision.Phase.HasEnded() {
		s.record("%s is %s: %s %v", order.Name, decision.Phase, decision.Message, decision.Warnings)
	}
}

// ship publishes a revision for an order or a user, and checks what it adds and removes.
func (s *scenario) ship(space *changev1alpha1.Space, draft *packagev1alpha1.PackageRevision, files content.Files, upstream, order string) {
	before, after, info := s.keys(space.Name), keysIn(files), s.orders[order]
	s.publish(space, draft.Spec.Tasks, files, upstream, order)
	upgrade := draft.Spec.Tasks[0].Upgrade
	s.record("%q takes %s from %s to %s: %v", order, space.Name, upgrade.OldUpstream.Name, upgrade.NewUpstream.Name, slices.Sorted(maps.Keys(after)))
	for key := range after {
		if before[key] {
			continue
		}
		if info != nil && s.gone[key] {
			s.fail("%s brings %s to %s, although that was rolled back", order, key, space.Name)
		}
		if s.deliverers(space.Name, key) == nil {
			s.deliveredBy[space.Name+" "+key] = keySet{}
		} else {
			s.returned[key] = true
		}
		s.deliverers(space.Name, key)[order] = true
	}
	for key := range before {
		if after[key] {
			continue
		}
		if strings.HasPrefix(key, "own") {
			s.fail("%q removes %s, an edit of %s itself", order, key, space.Name)
		}
		if info != nil && info.original != "" {
			if original := s.orders[info.original]; key > original.key || original.proven[key] && !s.returned[key] {
				s.fail("%s removes %s from %s, which %s has not brought", order, key, space.Name, info.original)
			}
		}
	}
}

// checkRollback checks all Spaces when a rollback is complete.
func (s *scenario) checkRollback(rollback *changev1alpha1.ChangeOrder, original string) {
	brought, shared := keySet{s.orders[original].key: true}, keySet{}
	for place, deliveredBy := range s.deliveredBy {
		_, key, _ := strings.Cut(place, " ")
		if deliveredBy[original] {
			brought[key] = true
		}
		if len(deliveredBy) > 1 || !deliveredBy[original] {
			shared[key] = key != s.orders[original].key
		}
	}
	maps.DeleteFunc(brought, func(key string, _ bool) bool { return s.returned[key] })
	warned := slices.ContainsFunc(rollback.Status.Warnings, func(warning string) bool { return contains(warning, "keeps the changes") })
	for name := range s.Spaces {
		for key := range s.keys(name) {
			if brought[key] && !shared[key] || brought[key] && s.deliverers(name, key)[original] {
				s.fail("%s is complete, and %s still has %s", rollback.Name, name, key)
			}
		}
	}
	base := s.keys("shop")
	for key := range brought {
		s.gone[key] = !base[key]
		if base[key] && !warned && slices.ContainsFunc(rollback.Status.Stages, func(stage changev1alpha1.StageStatus) bool {
			return slices.ContainsFunc(stage.Spaces, func(space string) bool { return s.deliverers(space, key)[original] })
		}) {
			s.fail("%s is complete, and does not say that the base keeps %s", rollback.Name, key)
		}
	}
	if slices.ContainsFunc(rollback.Status.Warnings, func(warning string) bool {
		return !contains(warning, "keeps the changes") && !contains(warning, "stays unpublished")
	}) {
		s.fail("%s warns: %v", rollback.Name, rollback.Status.Warnings)
	}
	s.seen["rolled back"]++
	if len(brought) > 1 {
		s.seen["several revisions rolled back"]++
	}
}
