package why

import (
	"bytes"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

var now = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func ago(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }

// option modifies a test node.
type option func(*live.Node)

// component returns an hour-old Component whose generation the agent has observed.
func component(name string, options ...option) *live.Node {
	obj := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: name, UID: "uid", Generation: 2, CreationTimestamp: ago(time.Hour), Finalizers: []string{corev1alpha1.ComponentFinalizer},
	}}
	obj.Spec.Type = "webservice"
	obj.Status.ObservedGeneration = 2
	node := &live.Node{
		APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Component", Namespace: "shop", Name: name,
		Health: live.Failed, Component: obj, UID: "uid",
	}
	for _, change := range options {
		change(node)
	}
	return node
}

func with(change func(*corev1alpha1.Component)) option {
	return func(node *live.Node) { change(node.Component) }
}

func withCondition(typ string, status metav1.ConditionStatus, reason, message string) option {
	return with(func(component *corev1alpha1.Component) {
		component.Status.Conditions = append(component.Status.Conditions, metav1.Condition{Type: typ, Status: status, Reason: reason, Message: message})
	})
}

func withChildren(nodes ...*live.Node) option {
	return func(node *live.Node) { node.Below = append(node.Below, nodes...) }
}

func dependingOn(names ...string) option {
	return with(func(component *corev1alpha1.Component) {
		for _, name := range names {
			component.Spec.DependsOn = append(component.Spec.DependsOn, corev1alpha1.Dependency{Name: name})
		}
		component.Status.Conditions = append(component.Status.Conditions, metav1.Condition{
			Type: condition.Applied, Status: metav1.ConditionUnknown, Reason: condition.ReasonWaitingForDependency, Message: "Waiting."})
	})
}

func healthy(node *live.Node) {
	node.Health = live.Current
	withCondition(condition.Ready, metav1.ConditionTrue, condition.ReasonReady, "All is well.")(node)
}

func deleted(node *live.Node) {
	when := ago(time.Minute)
	node.Component.DeletionTimestamp = &when
	node.Health = live.Terminating
	withCondition(condition.Ready, metav1.ConditionFalse, condition.ReasonDeleting, "All objects that it owns are being deleted.")(node)
}

func unhealthy(message string) option {
	return withCondition(condition.Healthy, metav1.ConditionFalse, condition.ReasonUnhealthy, message)
}

func deployment(health live.Health, pods ...*live.Node) *live.Node {
	return &live.Node{APIVersion: "apps/v1", Kind: "Deployment", Namespace: "shop", Name: "web", Health: health, UID: "d", Message: "Available: 0/1", Below: pods}
}

func pod(health live.Health, reason, message string) *live.Node {
	return &live.Node{APIVersion: "v1", Kind: "Pod", Namespace: "shop", Name: "web-1", Health: health, Reason: reason, Message: message, UID: "p"}
}

func held(finalizer string) *live.Node {
	return &live.Node{APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "kept", Health: live.Terminating, UID: "c", Held: []string{finalizer}}
}

type testCase struct {
	facts   Facts
	because string
	next    string
}

func factsOf(node *live.Node) Facts { return Facts{Tree: node, Agent: AgentRuns} }

func withOthers(facts Facts, others map[string]*live.Node) Facts {
	facts.Others = map[client.ObjectKey]*live.Node{}
	for name, node := range others {
		facts.Others[client.ObjectKey{Namespace: "shop", Name: name}] = node
	}
	return facts
}

func (f Facts) agent(state Agent) Facts {
	f.Agent = state
	return f
}

func check(t *testing.T, cases map[string]testCase) {
	t.Helper()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.facts.Now = now
			answer := Explain(tc.facts)
			if want := "Component shop/web " + tc.because + "."; answer.Because != want {
				t.Errorf("got  %s\nwant %s", answer.Because, want)
			}
			if answer.Next != tc.next {
				t.Errorf("got  next %s\nwant next %s", answer.Next, tc.next)
			}
			if wantsHealthy := tc.because == "is healthy: nothing to do"; answer.Healthy != wantsHealthy || answer.Reason == "" {
				t.Errorf("got healthy=%v, reason %q", answer.Healthy, answer.Reason)
			}
		})
	}
}

func TestStatus(t *testing.T) {
	unseen := with(func(c *corev1alpha1.Component) { c.Status.ObservedGeneration = 1 })
	never := with(func(c *corev1alpha1.Component) { c.Status.ObservedGeneration = 0 })
	changed := with(func(c *corev1alpha1.Component) {
		when := ago(5 * time.Second)
		c.ManagedFields = []metav1.ManagedFieldsEntry{{Time: &when}}
	})
	foreign := with(func(c *corev1alpha1.Component) { c.Finalizers = []string{"example.com/kept"} })
	const describeAgent, agentLogs = "kubectl -n wheelwright-system describe deployment,pods", "kubectl -n wheelwright-system logs deployment/wheelwright-agent"
	check(t, map[string]testCase{
		"healthy":              {factsOf(component("web", healthy)), "is healthy: nothing to do", ""},
		"healthy, agent gone":  {factsOf(component("web", healthy)).agent(AgentDown), "was healthy at the last reconcile, but the agent is not running; no pod of Deployment wheelwright-system/wheelwright-agent is available", describeAgent},
		"healthy, object gone": {factsOf(component("web", healthy, withChildren(deployment(live.Missing)))), "counts as healthy, and Deployment shop/web is missing, which the agent recreates immediately", agentLogs},
		"just changed":         {factsOf(component("web", healthy, unseen, changed)), "was changed 5s ago, and the agent has not answered yet", "check again in a few seconds: wheel why component web -n shop"},
		"agent silent":         {factsOf(component("web", healthy, unseen)), "has been at generation 2 for 60m, and the agent has seen 1", agentLogs},
		"never reconciled": {factsOf(component("web", never)).agent(AgentUnknown), "has existed for 60m, and the agent has never reconciled it",
			"check that the agent is running: kubectl -n wheelwright-system get deployment wheelwright-agent"},
		"no conditions": {factsOf(component("web")), "has no status conditions", agentLogs},
		"refused": {factsOf(component("web", withCondition(condition.Verified, metav1.ConditionFalse, condition.ReasonUntrusted, "Refused: it is not signed; what was applied before keeps running."))),
			"is left as it is: it is not signed; what was applied before keeps running",
			"if the hub delivers it, wait until OCM writes it again, some minutes at most; if not, kubectl -n shop delete component.core.wheelwright.dev web"},
		"altered": {factsOf(component("web", withCondition(condition.Verified, metav1.ConditionFalse, condition.ReasonAltered, "Its spec differs from what Component shop/site rendered."))),
			"is left as it is: Its spec differs from what Component shop/site rendered", "check again in a few seconds: wheel why component web -n shop"},
		"exports": {factsOf(component("web", withCondition(condition.Ready, metav1.ConditionFalse, condition.ReasonExportsFailed, "Healthy, but exports cannot be evaluated: exports.cue:3:7: no."))),
			"is not ready: Healthy, but exports cannot be evaluated: exports.cue:3:7: no", "correct line 3 of exports.cue in definition webservice, then wheel vet DIR and wheel def apply DIR"},
		"deleting": {factsOf(component("web", deleted, withChildren(deployment(live.Terminating), held("example.com/kept")))),
			"is being deleted, and waits for ConfigMap shop/kept to be gone, which the finalizer example.com/kept holds; 1 more objects are still there",
			"check that the controller that set the finalizer is running: kubectl -n shop describe configmap kept"},
		"deleting, nested": {factsOf(component("web", deleted, withChildren(component("part", deleted, withChildren(held("a/b")))))),
			"is being deleted, and waits for Component shop/part, which is being deleted, and waits for ConfigMap shop/kept to be gone, which the finalizer a/b holds",
			"check that the controller that set the finalizer is running: kubectl -n shop describe configmap kept"},
		"deleting, foreign finalizer": {factsOf(component("web", deleted, foreign, unseen)),
			"is being deleted, and is blocked by the finalizer example.com/kept", "check that the controller that set the finalizer is running; it removes the finalizer when it is done"},
		"deleting, nothing left": {factsOf(component("web", deleted)), "is being deleted: All objects that it owns are being deleted", "check again in a few seconds: wheel why component web -n shop"},
		"deleting, workflow failed": {factsOf(component("web", deleted, withCondition(condition.Workflow, metav1.ConditionFalse, condition.ReasonWorkflowFailed,
			"In the delete workflow, step backup failed: exit code 1."))),
			"is being deleted; it has a workflow that failed: step backup failed: exit code 1",
			"wheel workflow logs component web -n shop shows what its steps wrote; after you fix that, wheel workflow restart component web -n shop, or wheel workflow terminate component web -n shop to delete without it"},
	})
}

func TestStages(t *testing.T) {
	rendered := func(reason, message string) Facts {
		return factsOf(component("web", withCondition(condition.Rendered, metav1.ConditionFalse, reason, message)))
	}
	applied := func(reason, message string, options ...option) Facts {
		return factsOf(component("web", append(options, withCondition(condition.Applied, metav1.ConditionFalse, reason, message))...))
	}
	workflow := func(status metav1.ConditionStatus, reason, message string, options ...option) Facts {
		return factsOf(component("web", append(options, withCondition(condition.Workflow, status, reason, message))...))
	}
	fromHub := rendered(condition.ReasonInvalidProperties, "spec.properties do not fit.")
	fromHub.Tree.Component.Labels = map[string]string{corev1alpha1.ApplicationLabel: "shop", corev1alpha1.ApplicationComponentLabel: "front"}
	nested := rendered(condition.ReasonInvalidProperties, "spec.properties do not fit.")
	nested.Tree.Component.Labels = map[string]string{corev1alpha1.ComponentNameLabel: "site", corev1alpha1.ComponentNamespaceLabel: "shop"}
	withContext := workflow(metav1.ConditionUnknown, condition.ReasonWorkflowSuspended, "In the create workflow: step approve: suspended.")
	withContext.Context = "dev-eu"
	const toAgent = `forbidden: User "system:serviceaccount:wheelwright-system:wheelwright-agent" cannot create resource "widgets" in API group ""`
	const toAccount = `forbidden: User "system:serviceaccount:shop:deployer" cannot create resource "widgets" in API group ""`
	const schema = "; wheel schema webservice --definitions DIR lists its parameters"
	check(t, map[string]testCase{
		"no definition":        {rendered(condition.ReasonDefinitionNotFound, "ComponentDefinition webservice is not installed."), "is not rendered: ComponentDefinition webservice is not installed", "wheel def apply DIR, with a folder that has the missing definition; or another type: kubectl -n shop edit component.core.wheelwright.dev web"},
		"broken definition":    {rendered(condition.ReasonDefinitionInvalid, "webservice/template.cue:7:3: no."), "is not rendered: webservice/template.cue:7:3: no", "correct line 7 of webservice/template.cue in definition webservice, then wheel vet DIR and wheel def apply DIR"},
		"properties":           {rendered(condition.ReasonInvalidProperties, "spec.properties do not fit."), "is not rendered: spec.properties do not fit", "kubectl -n shop edit component.core.wheelwright.dev web" + schema},
		"properties, from hub": {fromHub, "is not rendered: spec.properties do not fit", "change component front of Application shop on the hub" + schema},
		"properties, nested":   {nested, "is not rendered: spec.properties do not fit", "change Component shop/site, or its definition, which renders this one" + schema},
		"unresolved":           {rendered(condition.ReasonUnresolved, "no ConfigMap x."), "is not rendered: no ConfigMap x", "create the object that the properties refer to, or kubectl -n shop edit component.core.wheelwright.dev web"},
		"exceeded":             {rendered(condition.ReasonEvaluationExceeded, "It took 10s."), "is not rendered: It took 10s", "simplify the definition; wheel render shows it without a cluster; it is retried automatically"},
		"suspended":            {withContext, "has a suspended workflow: step approve: suspended", "wheel workflow resume component web -n shop --context dev-eu"},
		"waits for a Secret":   {rendered(condition.ReasonWaitingForSecret, "Waiting for Secret db."), "is not rendered: Waiting for Secret db", "on the hub, see condition SecretsSynced of the Application that lists the Secret"},
		"Secret conflict":      {rendered(condition.ReasonSecretConflict, "Secret db exists."), "is not rendered: Secret db exists", "kubectl -n shop describe encryptedsecrets"},
		"failed": {workflow(metav1.ConditionFalse, condition.ReasonWorkflowFailed, "In the create workflow, step migrate failed."), "has a workflow that failed: step migrate failed",
			"wheel workflow logs component web -n shop shows what its steps wrote; after you fix that, wheel workflow restart component web -n shop"},
		"failed before dispatch": {workflow(metav1.ConditionFalse, condition.ReasonWorkflowFailed, "In the create workflow, step migrate failed.",
			withCondition(condition.Ready, metav1.ConditionFalse, condition.ReasonWorkflowFailed, "In the create workflow, step migrate failed."),
			withCondition(condition.Rendered, metav1.ConditionFalse, condition.ReasonWorkflowFailed, condition.NotJudged(condition.Workflow)),
			withCondition(condition.Applied, metav1.ConditionFalse, condition.ReasonWorkflowFailed, condition.NotApplied(condition.Workflow))),
			"has a workflow that failed: step migrate failed",
			"wheel workflow logs component web -n shop shows what its steps wrote; after you fix that, wheel workflow restart component web -n shop"},
		"unreadable tracker": {applied(condition.ReasonApplyFailed, "ResourceTracker x is "+toAgent,
			withCondition(condition.Rendered, metav1.ConditionFalse, condition.ReasonApplyFailed, condition.NotJudged(condition.Applied))),
			"is not applied: ResourceTracker x is " + toAgent, grantAgent + "; it is retried automatically"},
		"not watched": {applied(condition.ReasonApplyFailed, "the agent is not allowed to list and watch Widget."),
			"is not applied: the agent is not allowed to list and watch Widget", grantAgent + "; it is retried automatically"},
		"forbidden in a step that retries": {workflow(metav1.ConditionUnknown, condition.ReasonWorkflowRunning, toAgent),
			"is still running its workflow: " + toAgent, grantAgent},
		"forbidden in a step that failed": {workflow(metav1.ConditionFalse, condition.ReasonWorkflowFailed, toAgent),
			"has a workflow that failed: " + toAgent, grantAgent + "; then wheel workflow restart component web -n shop"},
		"terminated": {workflow(metav1.ConditionFalse, condition.ReasonWorkflowTerminated, "In the create workflow: terminated."), "has a terminated workflow: terminated", "wheel workflow restart component web -n shop"},
		"running":    {workflow(metav1.ConditionUnknown, condition.ReasonWorkflowRunning, "In the create workflow, step migrate: runs."), "is still running its workflow: step migrate: runs", "wheel workflow logs component web -n shop"},
		"a step's pod has no image": {workflow(metav1.ConditionUnknown, condition.ReasonWorkflowRunning, "In the create workflow, step migrate: runs.", withChildren(
			&live.Node{APIVersion: "batch/v1", Kind: "Job", Namespace: "shop", Name: "web-x", Health: live.InProgress, UID: "j", Below: []*live.Node{pod(live.Failed, "ErrImagePull", "no such image")}})),
			"is still running its workflow: step migrate: runs; look at Pod shop/web-1: ErrImagePull, no such image",
			"fix the image name or the pull credentials; kubectl -n shop describe pod web-1 says more"},
		"refused":   {applied(condition.ReasonApplyFailed, "Deployment shop/web: spec.x: unknown."), "is not applied: Deployment shop/web: spec.x: unknown", "kubectl -n shop edit component.core.wheelwright.dev web"},
		"forbidden": {applied(condition.ReasonApplyFailed, "Widget shop/web: widgets is "+toAgent), "is not applied: Widget shop/web: widgets is " + toAgent, grantAgent + "; it is retried automatically"},
		"forbidden to an account": {applied(condition.ReasonApplyFailed, "Widget shop/web: widgets is "+toAccount, withCondition(condition.Verified, metav1.ConditionTrue, condition.ReasonFromHub, "By the hub.")),
			"is not applied: Widget shop/web: widgets is " + toAccount,
			"kubectl -n shop create rolebinding deployer --clusterrole=edit --serviceaccount=shop:deployer, or another role that allows what the message names; it is retried automatically"},
		"forbidden by a quota": {applied(condition.ReasonApplyFailed, `Job shop/web: jobs.batch "web" is forbidden: exceeded quota: few, requested: count/jobs.batch=1, used: count/jobs.batch=1, limited: count/jobs.batch=1.`),
			`is not applied: Job shop/web: jobs.batch "web" is forbidden: exceeded quota: few, requested: count/jobs.batch=1, used: count/jobs.batch=1, limited: count/jobs.batch=1`,
			"kubectl -n shop edit component.core.wheelwright.dev web"},
		"owned":     {applied(condition.ReasonOwnedByAnother, "ConfigMap shop/a: belongs to Component shop/b already."), "is not applied: ConfigMap shop/a: belongs to Component shop/b already", "kubectl -n shop edit component.core.wheelwright.dev web"},
		"leftovers": {applied(condition.ReasonProgressing, "Waiting for what is not rendered any more to be gone."), "is not applied: Waiting for what is not rendered any more to be gone", "wheel events component web -n shop"},
		"output":    {applied(condition.ReasonWaitingForOutput, "Waiting for output lb."), "is partially applied: Waiting for output lb", "wheel tree component web -n shop"},
	})
}

func TestHealth(t *testing.T) {
	failing := func(nodes ...*live.Node) Facts {
		return factsOf(component("web", unhealthy("0 of 1 pods are ready"), withChildren(nodes...)))
	}
	check(t, map[string]testCase{
		"no culprit": {failing(), "is not healthy: 0 of 1 pods are ready", "wheel tree component web -n shop"},
		"broken expression": {factsOf(component("web", withCondition(condition.Healthy, metav1.ConditionFalse, condition.ReasonHealthCheckFailed, "health.cue:2:1: no."))), "is not healthy: health.cue:2:1: no",
			"correct line 2 of health.cue in definition webservice, then wheel vet DIR and wheel def apply DIR"},
		"object": {failing(deployment(live.InProgress)), "is not healthy: 0 of 1 pods are ready; look at Deployment shop/web: InProgress, Available: 0/1", "kubectl -n shop describe deployment.apps web"},
		"crash": {failing(deployment(live.InProgress, pod(live.Failed, "CrashLoopBackOff", "it exited with code 1"))),
			"is not healthy: 0 of 1 pods are ready; look at Pod shop/web-1: CrashLoopBackOff, it exited with code 1", "kubectl -n shop logs web-1 --all-containers --ignore-errors --previous"},
		"killed": {failing(deployment(live.InProgress, pod(live.InProgress, "OOMKilled", "it exited with code 137"))),
			"is not healthy: 0 of 1 pods are ready; look at Pod shop/web-1: OOMKilled, it exited with code 137", "kubectl -n shop logs web-1 --all-containers --ignore-errors"},
		"probe": {failing(deployment(live.InProgress, pod(live.InProgress, "NotReady", "it runs"))),
			"is not healthy: 0 of 1 pods are ready; look at Pod shop/web-1: NotReady, it runs", "kubectl -n shop logs web-1 --all-containers --ignore-errors"},
		"no node": {failing(deployment(live.InProgress, pod(live.InProgress, "Unschedulable", "0/3 nodes"))),
			"is not healthy: 0 of 1 pods are ready; look at Pod shop/web-1: Unschedulable, 0/3 nodes", "kubectl -n shop describe pod web-1"},
		"gone":    {failing(deployment(live.Missing)), "is not healthy: 0 of 1 pods are ready; look at Deployment shop/web: Missing, Available: 0/1", "wheel events component web -n shop"},
		"foreign": {failing(deployment(live.Foreign)), "is not healthy: 0 of 1 pods are ready; look at Deployment shop/web: Foreign, Available: 0/1", "delete or rename the object that is in the way: kubectl -n shop describe deployment.apps web"},
		"nested": {failing(component("part", unhealthy("no leader"), withChildren(deployment(live.Failed)))),
			"is not healthy because of Component shop/part, which is not healthy: no leader; look at Deployment shop/web: Failed, Available: 0/1", "kubectl -n shop describe deployment.apps web"},
	})
}

func TestDependencies(t *testing.T) {
	web := component("web", dependingOn("db"))
	check(t, map[string]testCase{
		"missing": {withOthers(factsOf(web), map[string]*live.Node{"db": nil}), "waits for Component shop/db, which is not on this cluster",
			"create Component shop/db, or remove the dependency on it: kubectl -n shop edit component.core.wheelwright.dev web"},
		"not healthy": {withOthers(factsOf(web), map[string]*live.Node{"db": component("db", unhealthy("no leader"))}), "waits for Component shop/db, which is not healthy: no leader", "wheel tree component db -n shop"},
		"behind another": {withOthers(factsOf(web), map[string]*live.Node{"db": component("db", dependingOn("disk")), "disk": component("disk", unhealthy("full"))}),
			"waits for Component shop/db, which waits for Component shop/disk, which is not healthy: full", "wheel tree component disk -n shop"},
		"cycle": {withOthers(factsOf(web), map[string]*live.Node{"db": component("db", dependingOn("web"))}),
			"waits for Component shop/db, which has a dependency cycle: shop/web → shop/db → shop/web",
			"remove one of them from the dependsOn, or the properties, of another: kubectl -n shop edit component.core.wheelwright.dev db"},
		"itself": {factsOf(component("web", dependingOn("web"))), "has a dependency cycle: shop/web → shop/web",
			"remove one of them from the dependsOn, or the properties, of another: kubectl -n shop edit component.core.wheelwright.dev web"},
		"healthy by now": {withOthers(factsOf(web), map[string]*live.Node{"db": component("db", healthy)}), "is not applied: Waiting", "wheel events component web -n shop"},
		"not read":       {factsOf(web), "is not applied: Waiting", "wheel events component web -n shop"},
	})
	if got := Explain(withOthers(factsOf(web), map[string]*live.Node{"db": component("db", unhealthy("no leader"))})).Through; len(got) != 1 || got[0] != "shop/db" {
		t.Errorf("got through %v", got)
	}
}

func TestAnswerPrint(t *testing.T) {
	for want, answer := range map[string]Answer{
		"It waits.\nNext: wait\n":         {Because: "It waits.", Next: "wait"},
		"It is healthy: nothing to do.\n": {Because: "It is healthy: nothing to do."},
	} {
		var out bytes.Buffer
		if err := answer.Print(&out); err != nil || out.String() != want {
			t.Errorf("got %q, %v, want %q", out.String(), err, want)
		}
	}
}
