package gate_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func contains(text, part string) bool { return strings.Contains(text, part) }

// model drives orders through random events, and checks each step against the actual cluster states.
type model struct {
	*fleet
	random  *rand.Rand
	log     []string
	created int
}

// A change never enters a stage before the previous one has proven it. The test runs 10,000 random steps: Spaces join,
// leave and move, clusters flap and disconnect, orders overlap, and users edit, pause and abort.
func TestModelInvariants(t *testing.T) {
	const steps, runs = 1000, 10
	ended := map[changev1alpha1.ChangeOrderPhase]int{}
	for seed := range uint64(runs) {
		m := &model{fleet: newFleet(t), random: rand.New(rand.NewPCG(seed, 7))}
		m.World.Random, m.Settle, m.Fails = m.random, 3*time.Minute, 0.1
		m.workflow.Stages[3].MaxConcurrency = &intstr.IntOrString{Type: intstr.Int, IntVal: 2}
		m.workflow.Stages[3].Soak = minutes(5)
		for range steps {
			m.randomEvent()
			for i := range m.Orders {
				if err := m.step(&m.Orders[i]); err != nil {
					t.Fatalf("seed %d: %v\n%s", seed, err, strings.Join(m.log[max(0, len(m.log)-30):], "\n"))
				}
			}
		}
		for i := range m.Orders {
			ended[m.Orders[i].Status.Phase]++
		}
	}
	t.Logf("orders ended as %v", ended)
	for _, phase := range []changev1alpha1.ChangeOrderPhase{changev1alpha1.PhaseComplete, changev1alpha1.PhaseAborted, changev1alpha1.PhaseSuperseded} {
		if ended[phase] == 0 {
			t.Errorf("no order was %s, so coverage is too low: %v", phase, ended)
		}
	}
}

// randomEvent applies one random change to the fleet.
func (m *model) randomEvent() {
	names := slices.Sorted(maps.Keys(m.Spaces))
	name := names[m.random.IntN(len(names))]
	space := m.Spaces[name]
	record := func(format string, args ...any) { m.log = append(m.log, fmt.Sprintf(format, args...)) }
	switch m.random.IntN(20) {
	case 0:
		m.created++
		joined, stage := fmt.Sprintf("shop-more-%d", m.created), []string{"Development", "Staging", "Production"}[m.random.IntN(3)]
		if len(names) < 15 {
			record("%s joins %s", joined, stage)
			m.Add(joined, "shop", 1+m.random.IntN(3), labels(stage))
		}
	case 1:
		if contains(name, "more") {
			record("%s leaves", name)
			delete(m.Spaces, name)
		}
	case 2:
		if contains(name, "more") {
			space.Labels = labels([]string{"Development", "Staging", "Production", "Sandbox"}[m.random.IntN(4)])
			record("%s moves to %s", name, space.Labels["Stage"])
		}
	case 3, 4, 5:
		if clusters := m.Clusters[name]; len(clusters) > 0 && space.Spec.Target != nil {
			i := m.random.IntN(len(clusters))
			clusters[i] = []simulation.ClusterState{healthy, healthy, failed, offline}[m.random.IntN(4)]
			record("cluster %d of %s is %d", i, name, clusters[i])
			m.Report(space)
		}
	case 6:
		if name != "shop" {
			record("a user edits %s", name)
			m.Publish(space, m.Latest(space).Status.Upstream, "")
		}
	case 7:
		if open := m.open(); len(open) < 3 {
			m.created++
			record("order %d", m.created)
			m.change(fmt.Sprintf("order-%d", m.created), func(spec *changev1alpha1.ChangeOrderSpec) {
				spec.PromoteTo = []string{"dev", "staging", "prod", "prod"}[m.random.IntN(4)]
			})
		}
	case 8:
		if open := m.open(); len(open) > 0 {
			order := open[m.random.IntN(len(open))]
			order.Spec.Paused = !order.Spec.Paused
			record("%s paused: %t", order.Name, order.Spec.Paused)
		}
	case 9:
		if open := m.open(); len(open) > 1 {
			m.order = open[0].Name
			record("%s is aborted", m.order)
			m.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
		}
	case 10, 11:
		for _, order := range m.open() {
			order.Spec.PromoteTo, order.Spec.Paused = "prod", false
		}
	case 12, 13: // all clusters recover
		for name, clusters := range m.Clusters {
			if space := m.Spaces[name]; space != nil && space.Spec.Target != nil {
				for i := range clusters {
					clusters[i] = healthy
				}
				m.Report(space)
			}
		}
		record("all is healthy")
	default:
		m.Pass(time.Duration(1+m.random.IntN(5)) * time.Minute)
	}
}

func (m *model) open() []*changev1alpha1.ChangeOrder {
	var open []*changev1alpha1.ChangeOrder
	for i := range m.Orders {
		if !m.Orders[i].Status.Phase.HasEnded() {
			open = append(open, &m.Orders[i])
		}
	}
	return open
}

// step reconciles an order once, and checks the decision.
func (m *model) step(order *changev1alpha1.ChangeOrder) error {
	if order.Status.Phase.HasEnded() {
		return nil
	}
	if err := m.checkRestart(order); err != nil {
		return err
	}
	before, clusters := len(m.Revisions), map[string][]simulation.ClusterState{}
	for name, states := range m.Clusters {
		clusters[name] = slices.Clone(states)
	}
	decision, err := m.Reconcile(order)
	if err != nil {
		return err
	}
	m.log = append(m.log, fmt.Sprintf("%s %s %s: %s %v", m.Now.Format("15:04"), order.Name, decision.Phase, decision.Message, decision.Promote))
	switch {
	case decision.Message == "":
		return fmt.Errorf("%s does not say what it waits for", order.Name)
	case decision.Phase == changev1alpha1.PhasePromoting && len(decision.Promote) == 0 && !m.isBusy(decision):
		return fmt.Errorf("%s promotes nothing: %s", order.Name, decision.Message)
	}
	for _, revision := range m.Revisions[before:] {
		if revision.Status.Upstream != order.Status.PackageRevision {
			return fmt.Errorf("%s was made from %s, and not from %s", revision.Name, revision.Status.Upstream, order.Status.PackageRevision)
		}
	}
	return m.checkProof(order, decision, clusters)
}

// isBusy reports whether the next stage has Spaces in progress.
func (m *model) isBusy(decision gate.Decision) bool {
	for _, stage := range decision.Stages {
		if stage.Name == decision.Next {
			return stage.Clusters.Progressing+stage.Clusters.Offline > 0
		}
	}
	return false
}

// checkProof verifies a promotion against the cluster states: prod requires all of staging to be healthy with the
// change, staging requires all of dev to have it, and maxConcurrency holds.
func (m *model) checkProof(order *changev1alpha1.ChangeOrder, decision gate.Decision, clusters map[string][]simulation.ClusterState) error {
	if len(decision.Promote) == 0 || decision.Next == "dev" {
		return nil
	}
	stage := map[string]string{"staging": "Development", "prod": "Staging"}[decision.Next]
	for name, space := range m.Spaces {
		if space.Labels["Stage"] != stage {
			continue
		}
		latest := m.Latest(space)
		if newer := m.numberOf(latest.Status.Upstream) > order.Status.RevisionNumber; newer && (decision.Next == "staging" || !m.isPlanned(order, name)) {
			continue // it has this change too
		}
		if latest.Status.Upstream != order.Status.PackageRevision {
			return fmt.Errorf("%s enters %s, and %s has %s", order.Name, decision.Next, name, latest.Status.Upstream)
		}
		if decision.Next == "prod" && slices.ContainsFunc(clusters[name], func(state simulation.ClusterState) bool { return state != healthy }) {
			return fmt.Errorf("%s enters prod, and %s is %v", order.Name, name, clusters[name])
		}
	}
	if count := m.inProgress(order); decision.Next == "prod" && count > 2 {
		return fmt.Errorf("%d Spaces of prod are under way", count)
	}
	return nil
}

func (m *model) numberOf(revision string) int64 {
	for i := range m.Revisions {
		if m.Revisions[i].Name == revision {
			return m.Revisions[i].Status.Revision
		}
	}
	return 0
}

// isPlanned reports whether the Space was in staging from the start. The order ignores Spaces that join with a newer
// change.
func (m *model) isPlanned(order *changev1alpha1.ChangeOrder, space string) bool {
	return slices.Contains(order.Status.Stages[2].Spaces, space)
}

func (m *model) inProgress(order *changev1alpha1.ChangeOrder) int {
	count := 0
	for name, space := range m.Spaces {
		hasIt := space.Labels["Stage"] == "Production" && m.Latest(space).Status.Upstream == order.Status.PackageRevision
		if hasIt && slices.Contains(m.Clusters[name], simulation.Progressing) && !slices.Contains(m.Clusters[name], failed) {
			count++
		}
	}
	return count
}

// checkRestart verifies that the decision depends only on persisted state.
func (m *model) checkRestart(order *changev1alpha1.ChangeOrder) error {
	text, err := json.Marshal(order)
	if err != nil {
		return err
	}
	decoded := &changev1alpha1.ChangeOrder{}
	if err := json.Unmarshal(text, decoded); err != nil {
		return err
	}
	before, after := gate.Decide(m.Facts(order)), gate.Decide(m.Facts(decoded))
	if !reflect.DeepEqual(before.Promote, after.Promote) || before.Message != after.Message || before.Phase != after.Phase {
		return fmt.Errorf("a restart changes %s from %+v to %+v", order.Name, before, after)
	}
	return nil
}
