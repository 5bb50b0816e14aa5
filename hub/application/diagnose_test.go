package application

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// fakeDiagnostics answers immediately. The agent of cluster a does not support diagnostics.
type fakeDiagnostics struct {
	open    map[ocm.CauseQuery]dispatch.Work
	failure error
}

func (f *fakeDiagnostics) AnswersCauses(_ context.Context, cluster string) (bool, error) {
	return cluster != "a", nil
}

func (f *fakeDiagnostics) CauseQueries(context.Context, types.NamespacedName) (map[ocm.CauseQuery]dispatch.Work, error) {
	return maps.Clone(f.open), f.failure
}

func (f *fakeDiagnostics) AskCause(_ context.Context, _ types.NamespacedName, query ocm.CauseQuery) (string, error) {
	f.open[query] = dispatch.Work{Name: fmt.Sprint(query)}
	return "the disk is full", nil
}

func (f *fakeDiagnostics) Withdraw(_ context.Context, work dispatch.Work) error {
	maps.DeleteFunc(f.open, func(_ ocm.CauseQuery, open dispatch.Work) bool { return open.Name == work.Name })
	return nil
}

func TestDiagnoseOnlyWhileUnhealthy(t *testing.T) {
	s, clusters := newShop(t), &fakeDiagnostics{open: map[ocm.CauseQuery]dispatch.Work{}}
	s.diagnostics = clusters
	check := func(when string, wait time.Duration, queries int) {
		t.Helper()
		s.now = s.now.Add(wait)
		ready := meta.FindStatusCondition(s.rollOut().Status.Conditions, condition.Ready)
		if len(clusters.open) != queries || strings.Contains(ready.Message, "front on b: the disk is full") != (queries > 0) {
			t.Fatalf("%s: got the queries %v, want %d; Ready says: %s", when, clusters.open, queries, ready.Message)
		}
	}
	check("healthy", time.Hour, 0)
	s.dispatcher.Sick["a"], s.dispatcher.Sick["b"] = true, true
	check("briefly unhealthy", time.Hour, 0)
	check("still unhealthy", diagnoseAfter, 1)
	s.start()
	s.diagnostics = clusters
	check("after a restart", 0, 1)
	clear(s.dispatcher.Sick)
	check("recovered", 0, 0)

	clusters.failure = errors.New("unavailable")
	s.edit(setImage("b"))
	if got, want := *s.rollOut().Status.Rollout, (corev1alpha1.ApplicationRollout{Revision: 2, StableRevision: 2, Updated: 3, Healthy: 3}); got != want {
		t.Errorf("failing diagnostics held up the rollout: %+v", got)
	}
}

func TestChooseQueries(t *testing.T) {
	for components, want := range map[int]int{1: maxQueriesPerComponent, 8: maxQueriesPerApplication} {
		var candidates []ocm.CauseQuery
		for i := range components * 6 {
			candidates = append(candidates, ocm.CauseQuery{Component: fmt.Sprint(i / 6), Cluster: fmt.Sprint(i % 6)})
		}
		open := candidates[5]
		chosen, _ := chooseQueries(candidates, map[ocm.CauseQuery]dispatch.Work{open: {}}, nil, time.Now())
		covered := map[string]bool{}
		for _, query := range chosen {
			covered[query.Component] = true
		}
		if len(chosen) != want || len(covered) != components || !slices.Contains(chosen, open) {
			t.Errorf("%d components: got %v", components, chosen)
		}
	}
}
