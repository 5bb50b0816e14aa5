package helm

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"helm.sh/helm/v3/pkg/release"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Assessment is the state of a Component's releases.
type Assessment struct {
	Releases []corev1alpha1.HelmRelease
	// Problems has one entry for each release that is not healthy.
	Problems []Problem
	// Repaired are the objects whose drift this assessment corrected.
	Repaired []object.Key
	// Workloads are the healthy objects that run pods.
	Workloads []health.Workload
	// Unassessed is as in health.Verdict.
	Unassessed []object.Key
	// RecheckAfter is when a delayed repair or test is due, or 0.
	RecheckAfter time.Duration
}

// Problem is the first reason why a release is not healthy.
type Problem struct {
	Release string
	Verdict health.Verdict
	// NeedsDeploy is set if only a Helm step can fix it.
	NeedsDeploy bool
	// TestsFailed is set, with NeedsDeploy, if a test of the revision has failed.
	TestsFailed bool
	// Objects are the live objects that are not healthy.
	Objects []health.Object
}

// Expect adds a problem for each of these releases that does not exist.
func (a *Assessment) Expect(names []string) {
	for _, name := range names {
		if !slices.ContainsFunc(a.Releases, func(found corev1alpha1.HelmRelease) bool { return found.Name == name }) {
			a.Releases = append(a.Releases, corev1alpha1.HelmRelease{Name: name})
			a.needsDeploy(name, "was uninstalled, or taken over by another Component")
		}
	}
}

func (a *Assessment) needsDeploy(name, cause string) {
	verdict := health.Verdict{Reason: condition.ReasonUnhealthy, Message: fmt.Sprintf("Helm release %s %s.", name, cause)}
	a.Problems = append(a.Problems, Problem{Release: name, Verdict: verdict, NeedsDeploy: true})
}

func (a *Assessment) addTests(problem *Problem, recheckAfter time.Duration) {
	if problem != nil {
		a.Problems = append(a.Problems, *problem)
	}
	a.recheckIn(recheckAfter)
}

func (a *Assessment) recheckIn(delay time.Duration) {
	if delay > 0 && (a.RecheckAfter == 0 || delay < a.RecheckAfter) {
		a.RecheckAfter = delay
	}
}

func (a *Assessment) add(monitored *monitoredRelease) {
	var first *health.Verdict
	var objects []health.Object
	for _, member := range monitored.objects {
		result := member.result
		first = cmp.Or(first, result.problem)
		if result.live != nil {
			objects = append(objects, health.Object{Live: result.live})
		}
		if result.workload != nil {
			a.Workloads = append(a.Workloads, *result.workload)
		}
		if result.unassessed {
			a.Unassessed = append(a.Unassessed, object.KeyOf(member.stub))
		}
		if member.repaired {
			a.Repaired = append(a.Repaired, object.KeyOf(member.stub))
		}
		a.recheckIn(result.recheckAfter)
	}
	unsigned := ""
	if !monitored.trusted {
		unsigned = " (it is not signed, so check it and run wheel migrate helm-releases first, or set takeOver: true)"
	}
	switch record := monitored.record; {
	case record.status != release.StatusDeployed:
		a.needsDeploy(record.release, fmt.Sprintf("has the status %s at revision %d%s", record.status, record.revision, unsigned))
	case record.correctDrift && !record.byStep:
		a.needsDeploy(record.release, fmt.Sprintf("is at revision %d, which this Component did not deploy%s", record.revision, unsigned))
	case first != nil:
		verdict := health.Verdict{Reason: first.Reason, Message: fmt.Sprintf("Helm release %s: %s", record.release, first.Message)}
		a.Problems = append(a.Problems, Problem{Release: record.release, Verdict: verdict, Objects: objects})
	}
	room := corev1alpha1.MaxHelmObjects
	for _, listed := range a.Releases {
		room -= len(listed.Objects)
	}
	a.Releases = append(a.Releases, monitored.summary(room))
}
