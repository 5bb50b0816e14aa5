package hubrequest

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

var start = time.Unix(1_800_000_000, 0)

// write stores a run and a reason as a reconcile at that time does. The run may be nil.
func write(component *corev1alpha1.Component, run *workflow.Run, found string, now time.Time) *corev1alpha1.Component {
	next := *component.Status.DeepCopy()
	next.ObservedGeneration = component.Generation
	if run != nil {
		encoded, _ := json.Marshal(run)
		next.WorkflowRun, next.Lifecycle = &runtime.RawExtension{Raw: encoded}, &corev1alpha1.LifecycleChange{ID: "change", Generation: component.Generation}
	}
	next.AwaitedActions = Awaited(component, next, found, now)
	component.Status = next
	return component
}

func newComponent(run *workflow.Run, found string) *corev1alpha1.Component {
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Name: "db", UID: "uid", Generation: 1}, Spec: corev1alpha1.ComponentSpec{Revision: "r1"}}
	if run != nil && run.Kind == workflow.Delete || found == condition.ReasonDeletionBlocked {
		component.DeletionTimestamp = &metav1.Time{Time: start}
	}
	return write(component, run, found, start)
}

// newRun has a step that succeeded, and then last.
func newRun(kind workflow.Kind, phase workflow.Phase, last workflow.StepStatus) *workflow.Run {
	last.Name, last.Element = "last", 1
	return &workflow.Run{ChangeID: "change", Kind: kind, Phase: phase, StartedAt: metav1.NewTime(start), Element: 2,
		Steps: []workflow.StepStatus{{Name: "migrate", Phase: workflow.StepSucceeded}, last}}
}

func failedRun() *workflow.Run {
	return newRun(workflow.Upgrade, workflow.PhaseFailed, workflow.StepStatus{Phase: workflow.StepFailed})
}

func newQuestion(requested corev1alpha1.WorkflowAction, family ...*corev1alpha1.Component) Question {
	q := Question{Family: family, Revision: "r1", Now: start, Request: corev1alpha1.ObservedRequest{
		ID: "request", Action: requested, User: "alice", Created: start.Unix(), Expires: start.Unix() + 600,
	}}
	if isDeleting(family[0]) {
		q.Revision = ""
	}
	return q
}

// sign does what the hub does with the first answer.
func sign(t *testing.T, q Question) Question {
	t.Helper()
	offered := q.Answer()
	if q.Request.State = offered.State; offered.Result != corev1alpha1.RequestPending {
		t.Fatalf("got %+v, want a state", offered)
	}
	return q
}

func apply(t *testing.T, component *corev1alpha1.Component, q Question) {
	t.Helper()
	if !IsDue(component, q.Request, start) {
		t.Fatal("the request is not due")
	}
	effect, err := Apply(component, q.Request, start)
	testkit.Must(t, err)
	component.Status = effect.Status
}

func wantAnswer(t *testing.T, q Question, result corev1alpha1.RequestResult, text string) {
	t.Helper()
	if got := q.Answer(); got.Result != result || !strings.Contains(got.Message, text) {
		t.Errorf("got %+v, want %q with %q", got, result, text)
	}
}

func TestActions(t *testing.T) {
	running := func(last workflow.StepStatus) *corev1alpha1.Component {
		last.Phase = workflow.StepRunning
		return newComponent(newRun(workflow.Upgrade, workflow.PhaseRunning, last), "")
	}
	succeeded := func(found string) *corev1alpha1.Component {
		return newComponent(newRun(workflow.Create, workflow.PhaseSucceeded, workflow.StepStatus{Type: "helm-install", Phase: workflow.StepSucceeded}), found)
	}
	chart := succeeded(condition.ReasonJobFailed)
	chart.Status.HelmReleases = []corev1alpha1.HelmRelease{{Name: "db"}}
	suspended := func(timed bool) *corev1alpha1.Component {
		return newComponent(newRun(workflow.Create, workflow.PhaseSuspended, workflow.StepStatus{Type: workflow.TypeSuspend, Phase: workflow.StepSuspending, Timed: timed}), "")
	}
	held := newComponent(&workflow.Run{Kind: workflow.Delete, Phase: workflow.PhaseSuspended, Suspended: true, AwaitsConfirmation: true}, "")
	failedDeletion := newComponent(newRun(workflow.Delete, workflow.PhaseFailed, workflow.StepStatus{Phase: workflow.StepFailed}), "")
	betweenSteps := newComponent(newRun(workflow.Create, workflow.PhaseFailed, workflow.StepStatus{Phase: workflow.StepSucceeded}), "")
	const retry, restart, terminate, resume = corev1alpha1.ActionRetry, corev1alpha1.ActionRestart, corev1alpha1.ActionTerminate, corev1alpha1.ActionResume
	for name, tc := range map[string]struct {
		component   *corev1alpha1.Component
		action      corev1alpha1.WorkflowAction
		onlyWaiting bool
		// phase and steps are those of the run afterwards, unless refusal is set.
		phase   workflow.Phase
		steps   int
		refusal string
	}{
		"a retry keeps earlier steps":      {component: newComponent(failedRun(), ""), action: retry, phase: workflow.PhaseRunning, steps: 1},
		"a retry between steps keeps all":  {component: betweenSteps, action: retry, phase: workflow.PhaseRunning, steps: 2},
		"a retry of a deletion":            {component: failedDeletion, action: retry, phase: workflow.PhaseRunning, steps: 1},
		"a retry of a Job":                 {component: succeeded(condition.ReasonJobFailed), action: retry, phase: workflow.PhaseSucceeded, steps: 2},
		"a retry of a chart's Job":         {component: chart, action: retry, phase: workflow.PhaseRunning, steps: 1},
		"a retry between two tries":        {component: running(workflow.StepStatus{LastError: "429", Reason: workflow.ReasonExecute}), action: retry, phase: workflow.PhaseRunning, steps: 1},
		"a retry during a try":             {component: running(workflow.StepStatus{LastError: "429", Reason: workflow.ReasonWait}), action: retry, phase: workflow.PhaseRunning, steps: 2},
		"a retry without a failure":        {component: running(workflow.StepStatus{}), action: retry, refusal: "no step has failed"},
		"a retry after success":            {component: succeeded(""), action: retry, refusal: "no workflow or Job has failed"},
		"a retry passes no suspend step":   {component: suspended(false), action: retry, refusal: "WorkflowSuspended"},
		"a retry confirms no deletion":     {component: held, action: retry, refusal: "ConfirmationRequired"},
		"a retry decides no lost status":   {component: newComponent(nil, condition.ReasonStatusLost), action: retry, refusal: "use skip"},
		"a restart":                        {component: succeeded(""), action: restart, phase: workflow.PhaseRunning},
		"a restart of all that wait":       {component: succeeded(""), action: restart, onlyWaiting: true, refusal: "name the cluster"},
		"a restart confirms no deletion":   {component: held, action: restart, refusal: "use resume or terminate"},
		"a restart without a workflow":     {component: newComponent(nil, ""), action: restart, refusal: "no workflow"},
		"a skip without a lost status":     {component: newComponent(failedRun(), ""), action: corev1alpha1.ActionSkip, refusal: "StatusLost"},
		"a resume":                         {component: suspended(false), action: resume, phase: workflow.PhaseRunning, steps: 2},
		"a confirmation":                   {component: held, action: resume, phase: workflow.PhaseRunning},
		"a timed suspension does not wait": {component: suspended(true), action: terminate, onlyWaiting: true, refusal: "does not wait"},
		"a terminated deletion":            {component: failedDeletion, action: terminate, onlyWaiting: true, phase: workflow.PhaseTerminated, steps: 2},
		"a blocked deletion":               {component: newComponent(failedRun(), condition.ReasonDeletionBlocked), action: terminate, phase: workflow.PhaseTerminated},
		"a suspension":                     {component: running(workflow.StepStatus{}), action: corev1alpha1.ActionSuspend, phase: workflow.PhaseSuspended, steps: 2},
	} {
		t.Run(name, func(t *testing.T) {
			component := tc.component.DeepCopy()
			q := newQuestion(tc.action, component)
			if q.Request.OnlyWaiting = tc.onlyWaiting; tc.refusal != "" {
				wantAnswer(t, q, corev1alpha1.RequestNotApplicable, tc.refusal)
				return
			}
			q = sign(t, q)
			apply(t, component, q)
			if run := storedRun(component.Status); run.Phase != tc.phase || len(run.Steps) != tc.steps {
				t.Errorf("got %+v, want %s with %d steps", run, tc.phase, tc.steps)
			}
			if Matches(component, q.Request) || IsDeletionTerminated(component) != (tc.phase == workflow.PhaseTerminated) {
				t.Errorf("the request still matches, or IsDeletionTerminated is wrong: %+v", component.Status)
			}
		})
	}
}

// All of these happen in the same second as the request, so timestamps cannot tell them apart.
func TestRequestAppliesOnlyToSignedState(t *testing.T) {
	later := start.Add(time.Millisecond)
	for name, change := range map[string]func(*testing.T, *corev1alpha1.Component, Question){
		"a later failure": func(t *testing.T, c *corev1alpha1.Component, q Question) {
			apply(t, c, q)
			write(c, failedRun(), "", later)
		},
		"a later failure, and a status that forgot the request": func(t *testing.T, c *corev1alpha1.Component, q Question) {
			apply(t, c, q)
			c.Status = corev1alpha1.ComponentStatus{}
			write(c, failedRun(), "", later)
		},
		"a restart on the cluster": func(_ *testing.T, c *corev1alpha1.Component, _ Question) { c.Status.WorkflowRequest = "restart/1" },
		"a recreated Component":    func(_ *testing.T, c *corev1alpha1.Component, _ Question) { c.UID = "other" },
		"a later revision":         func(_ *testing.T, c *corev1alpha1.Component, _ Question) { c.Generation, c.Spec.Revision = 2, "r2" },
		"a deletion": func(_ *testing.T, c *corev1alpha1.Component, _ Question) {
			c.DeletionTimestamp = &metav1.Time{Time: later}
		},
	} {
		t.Run(name, func(t *testing.T) {
			component := newComponent(failedRun(), "")
			q := sign(t, newQuestion(corev1alpha1.ActionRestart, component))
			change(t, component, q)
			if got := q.Answer().Result; IsDue(component, q.Request, later) || got != corev1alpha1.RequestRefused && got != corev1alpha1.RequestFailed {
				t.Errorf("the request is due, or its result is %q", got)
			}
		})
	}
}

func TestRequestStaysDueUntilExpiry(t *testing.T) {
	component := newComponent(nil, condition.ReasonStatusLost)
	q := sign(t, newQuestion(corev1alpha1.ActionSkip, component))
	write(component, nil, condition.ReasonStatusLost, start.Add(time.Minute))
	if !IsDue(component, q.Request, start.Add(time.Minute)) || IsDue(component, q.Request, start.Add(10*time.Minute)) {
		t.Error("the request must be due after another reconcile, and not after its expiry")
	}
	wantAnswer(t, q, "", "")
}

// A cluster that was unreachable, or a restored hub, asks for the state late.
func TestLateQueryIsRefused(t *testing.T) {
	component := newComponent(failedRun(), "")
	first := newQuestion(corev1alpha1.ActionRetry, component)
	apply(t, component, sign(t, first))
	write(component, failedRun(), "", start)
	wantAnswer(t, first, corev1alpha1.RequestRefused, "applied before")
	component.Status = corev1alpha1.ComponentStatus{}
	write(component, failedRun(), "", start.Add(time.Second))
	wantAnswer(t, first, corev1alpha1.RequestRefused, "after the request was made")
	first.Now = start.Add(time.Hour)
	wantAnswer(t, first, corev1alpha1.RequestRefused, "expired")
	component.Spec.Revision = "r2"
	wantAnswer(t, first, corev1alpha1.RequestNotApplicable, "newer")
}

func TestAnswerTracksResult(t *testing.T) {
	set := func(component *corev1alpha1.Component, typ string) {
		meta.SetStatusCondition(&component.Status.Conditions, metav1.Condition{Type: typ, Status: metav1.ConditionTrue})
	}
	parent, child := newComponent(nil, ""), newComponent(failedRun(), "")
	child.UID, child.Spec.Revision = "child", ""
	set(child, condition.Stalled)
	q := sign(t, newQuestion(corev1alpha1.ActionRetry, parent, child))
	if IsDue(parent, q.Request, start) {
		t.Error("the request is for the parent")
	}
	apply(t, child, q)
	wantAnswer(t, q, corev1alpha1.RequestRunning, "alice")
	set(child, condition.Ready)
	wantAnswer(t, q, corev1alpha1.RequestRunning, "")
	set(parent, condition.Ready)
	wantAnswer(t, q, corev1alpha1.RequestSucceeded, "ready")
	child.Status.Conditions = nil
	write(child, failedRun(), "", start)
	wantAnswer(t, q, corev1alpha1.RequestFailed, "")

	deleted := newComponent(newRun(workflow.Delete, workflow.PhaseFailed, workflow.StepStatus{Phase: workflow.StepFailed}), "")
	q = sign(t, newQuestion(corev1alpha1.ActionTerminate, deleted))
	apply(t, deleted, q)
	wantAnswer(t, q, corev1alpha1.RequestRunning, "")
	q.Family = nil
	wantAnswer(t, q, corev1alpha1.RequestSucceeded, "deleted")
}
