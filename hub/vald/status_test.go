package vald

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestCheckClusters(t *testing.T) {
	type vor = *valdv1.ValdOperatorRelease
	for name, tc := range map[string]struct {
		change func(vor)
		want   string
	}{
		"no infrastructure": {func(v vor) { v.Spec.Infrastructure = nil }, "False Failed spec.infrastructure is empty"},
		"no clusters":       {func(v vor) { v.Spec.Infrastructure[1].Clusters = nil }, "False Failed spec.infrastructure[1].clusters is empty"},
		"no id":             {func(v vor) { v.Spec.Infrastructure[0].Clusters[1].ID = "" }, `Unknown Pending spec.infrastructure[0].clusters[1] has id ""`},
		"no name":           {func(v vor) { v.Spec.Infrastructure[0].Clusters[0].Name = "" }, `Unknown Pending spec.infrastructure[0].clusters[0] has id "eu-1" and name ""`},
		"complete":          {func(vor) {}, "True Succeeded every cluster has an id and a name"},
		"not active yet": {func(v vor) {
			v.Spec.Infrastructure[0].Active, v.Spec.Infrastructure[0].Clusters[0].ID = false, ""
		}, "True Succeeded"},
		"none active": {func(v vor) { v.Spec.Infrastructure[0].Active, v.Spec.Infrastructure[1].Active = false, false },
			"Unknown Pending no entry of spec.infrastructure is active"},
		"failure outranks pending": {func(v vor) { v.Spec.Infrastructure[0].Clusters[0].ID = ""; v.Spec.Infrastructure[1].NodePools = nil },
			"False Failed spec.infrastructure[1].nodePools has no nodes"},
		"duplicate name": {func(v vor) { v.Spec.Infrastructure[0].Clusters[0].Name = v.Spec.Infrastructure[0].Clusters[1].Name },
			`False Failed spec.infrastructure[0].clusters[1].name is "bhnjmktyuioi", the same`},
	} {
		result := CheckClusters(changed(t, tc.change))
		if got := fmt.Sprintln(result.Status, result.Reason, result.Message); !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

func TestCheckReleases(t *testing.T) {
	ready, progressing := Standing{"a", Succeeded("runs")}, Standing{"b", Progressing("is applied")}
	pending, broken := Standing{"c", Pending("no such cluster")}, Standing{"d", Failed(errors.New("no such field"))}
	for _, tc := range []struct {
		statuses []Standing
		want     Result
	}{
		{nil, Failed(errors.New("there is no ValdRelease to deliver; existing deliveries are kept"))},
		{[]Standing{ready, ready}, Succeeded("Vald runs on 2 clusters")},
		{[]Standing{ready, progressing}, Progressing("Vald runs on 1 of 2 clusters; on b: is applied")},
		{[]Standing{progressing, pending, ready}, Pending("Vald runs on 1 of 3 clusters; on c: no such cluster")},
		{[]Standing{progressing, broken, pending}, Failed(errors.New("Vald runs on 0 of 3 clusters; on d: no such field"))},
	} {
		if got := CheckReleases(tc.statuses); got != tc.want {
			t.Errorf("got %+v, want %+v", got, tc.want)
		}
	}
}

// formatStatus formats a status as "phase completed/total", followed by each condition and its reason.
func formatStatus(status valdv1.ValdOperatorReleaseStatus) string {
	text := fmt.Sprintf("%s %d/%d", status.Phase, status.Progress.Completed, status.Progress.Total)
	for _, c := range status.Conditions {
		text += ", " + c.Type + " " + c.Reason
	}
	return text
}

// Each step is one reconcile in the lifecycle of a ValdOperatorRelease.
func TestNextStatus(t *testing.T) {
	done, broken := Succeeded("done"), Failed(errors.New("broken"))
	var status valdv1.ValdOperatorReleaseStatus
	for i, step := range []struct {
		clusters, releases Result
		want               string
	}{
		{Result{}, Result{}, "WaitingClusterCreate 0/2, WaitingClusterCreate Progressing"},
		{Pending("no id"), Result{}, "WaitingClusterCreate 0/2, WaitingClusterCreate Pending"},
		{done, Result{}, "WaitingCreateVrs 1/2, WaitingClusterCreate Succeeded, WaitingCreateVrs Progressing"},
		{done, broken, "WaitingCreateVrs 1/2, WaitingClusterCreate Succeeded, WaitingCreateVrs Failed"},
		{done, done, "Completed 2/2, WaitingClusterCreate Succeeded, WaitingCreateVrs Succeeded, Completed Succeeded"},
		{done, Progressing("gone"), "WaitingCreateVrs 1/2, WaitingClusterCreate Succeeded, WaitingCreateVrs Progressing, Completed Progressing"},
		{broken, done, "WaitingClusterCreate 0/2, WaitingClusterCreate Failed, WaitingCreateVrs Progressing, Completed Progressing"},
		{done, done, "Completed 2/2, WaitingClusterCreate Succeeded, WaitingCreateVrs Succeeded, Completed Succeeded"},
	} {
		now := metav1.NewTime(time.Unix(int64(i), 0))
		findings := Findings{Generation: int64(i), Time: now, Clusters: step.clusters, Releases: step.releases, Counts: valdv1.ClusterCounts{Desired: 2}}
		next := NextStatus(status, findings)
		if got := formatStatus(next); got != step.want {
			t.Errorf("step %d:\ngot  %s\nwant %s", i, got, step.want)
		}
		if next.ObservedGeneration != int64(i) || next.Clusters.Desired != 2 || next.Conditions[len(next.Conditions)-1].ObservedGeneration != int64(i) {
			t.Errorf("step %d: got %+v", i, next)
		}
		findings.Time = metav1.Now()
		if diff := cmp.Diff(next, NextStatus(next, findings)); diff != "" {
			t.Errorf("step %d: identical findings change the status:\n%s", i, diff)
		}
		status = next
	}
	first := meta.FindStatusCondition(status.Conditions, condition.WaitingClusterCreate)
	if first.LastTransitionTime.Unix() != 7 {
		t.Errorf("last transition at step %d, want 7", first.LastTransitionTime.Unix())
	}
}
