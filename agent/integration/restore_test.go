package integration_test

import (
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

// migrating runs a Job that is named after the type of the change.
func migrating() definition.Definition {
	return flow(`{type: "run-job", name: context.event, properties: {image: "tool:1", command: ["up"]}},
		if parameters.hold {{type: "suspend"}},
		{type: "set-workflow-state", properties: late: "set"}, {type: "dispatch"}`,
		`if context.params.current.text == "c" {{type: "suspend"}}, {type: "dispatch-delete"}`)
}

func (s *spoke) loseStatus(name string) {
	s.t.Helper()
	testkit.Must(s.t, s.client.Status().Patch(s.t.Context(), s.get(name), client.RawPatch(types.MergePatchType, []byte(`{"status":null}`))))
}

// recreate simulates a restore from a backup: the Component has a new UID and no status, and its objects have the old
// UID.
func (s *spoke) recreate(name string) {
	s.t.Helper()
	former := s.edit(name, func(c *corev1alpha1.Component) { c.Finalizers = nil })
	testkit.Must(s.t, s.client.Delete(s.t.Context(), former))
	s.create(&corev1alpha1.Component{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name, Annotations: former.Annotations}, Spec: former.Spec,
	})
}

// withoutAgent runs change while the agent is stopped. It deletes all Jobs first, to reset their count.
func (s *spoke) withoutAgent(change func()) {
	s.stopAgent()
	for _, stepJob := range s.list("batch/v1", "Job") {
		testkit.Must(s.t, s.client.Delete(s.t.Context(), &stepJob, client.PropagationPolicy(metav1.DeletePropagationBackground)))
	}
	change()
	s.startAgent()
}

func TestLostStatusIsRestoredFromCheckpoint(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("db", "r1", migrating(), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	s.dispatch("db", "r2", `{"text":"b"}`)
	s.awaitHealth("db", "r2", true)
	for _, lose := range []func(string){s.loseStatus, s.recreate, func(name string) { // Velero can also restore the status
		status := s.get(name).Status
		s.recreate(name)
		restored := s.get(name)
		restored.Status = corev1alpha1.ComponentStatus{Lifecycle: status.Lifecycle, Workflow: status.Workflow, WorkflowRun: status.WorkflowRun}
		testkit.Must(s.t, s.client.Status().Update(t.Context(), restored))
	}} {
		s.withoutAgent(func() {
			s.requestWorkflow("db", "restart/before-the-backup")
			lose("db")
		})
		s.awaitHealth("db", "r2", true)
		s.wantJobs(map[string]int{})
		s.wantConfig("db-config", map[string]string{"text": "b", "event": "upgrade", "late": "set"})
	}

	t.Log("a Component that is recreated with other properties is upgraded")
	s.withoutAgent(func() {
		s.dispatch("db", "r3", `{"text":"c"}`)
		s.recreate("db")
	})
	s.awaitHealth("db", "r3", true)
	s.wantJobs(map[string]int{"upgrade": 1})

	t.Log("a Component that is deleted without a status runs its delete workflow")
	s.withoutAgent(func() {
		s.loseStatus("db")
		testkit.Must(s.t, s.client.Delete(t.Context(), s.get("db")))
	})
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	s.requestWorkflow("db", "resume/1")
}

func TestLostStatusWaitsIfCompletionIsUnknown(t *testing.T) {
	noTracker := func(s *spoke) { testkit.Must(s.t, s.client.Delete(s.t.Context(), s.tracker("db"))) }
	otherAccount := func(s *spoke) {
		s.edit("db", func(c *corev1alpha1.Component) { c.Spec.ServiceAccountName = "default" })
	}
	for name, c := range map[string]struct {
		interrupted bool
		damage      func(*spoke)
		verb        string
		jobs        map[string]int
		config      map[string]string
	}{
		"NoTrackerSkip":    {false, noTracker, "skip", map[string]int{}, map[string]string{"text": "b", "event": "create"}},
		"NoTrackerRestart": {false, noTracker, "restart", map[string]int{"create": 1}, map[string]string{"text": "b", "event": "create", "late": "set"}},
		"OtherIdentity":    {false, otherAccount, "skip", map[string]int{}, map[string]string{"text": "b", "event": "create"}},
		"Interrupted":      {true, func(*spoke) {}, "restart", map[string]int{"upgrade": 1}, map[string]string{"text": "b", "event": "upgrade", "late": "set"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSpokeWithAgent(t, agent.Options{})
			s.create(s.component("db", "r1", migrating(), `{"text":"a"}`))
			s.awaitHealth("db", "r1", true)
			if c.interrupted {
				s.dispatch("db", "r2", `{"text":"b","hold":true}`)
				s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
			}
			before := s.configData("db-config")
			s.withoutAgent(func() {
				s.requestWorkflow("db", "restart/before-the-backup")
				s.dispatch("db", "r3", `{"text":"b"}`)
				c.damage(s)
				s.recreate("db")
			})
			s.awaitReason("db", condition.Ready, condition.ReasonStatusLost)
			s.requestWorkflow("db", "resume/1")
			s.awaitEvent("db", "WorkflowRequest")
			s.awaitHealth("db", "r3", false)
			s.wantJobs(map[string]int{})
			s.wantConfig("db-config", before)

			s.requestWorkflow("db", c.verb+"/2")
			s.awaitHealth("db", "r3", true)
			s.wantJobs(c.jobs)
			s.wantConfig("db-config", c.config)
		})
	}
}

func TestHistoryIsRestoredWithoutWorkflow(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("db", "r1", inline("plain", flowTemplate), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	s.dispatch("db", "r2", `{"text":"b"}`)
	s.awaitHealth("db", "r2", true)
	s.withoutAgent(func() { s.recreate("db") })
	s.awaitHealth("db", "r2", true)
	s.wantConfig("db-config", map[string]string{"text": "b", "event": "upgrade"})
}

func TestRecreatedComponentKeepsHelmRelease(t *testing.T) {
	url := chartRepository(t, "../../examples/helm-chart/chart", "1.0.0", "1.1.0")
	s := newSpokeWithAgent(t, agent.Options{Helm: helm.Options{PlainHTTPHosts: []string{strings.TrimPrefix(url, "http://")}}})
	def, err := definition.FromDirectory(os.DirFS("../../examples/helm-chart/definitions/component"), "helm-chart")
	testkit.Must(s.t, err)
	properties := `{"chart":"hello","repository":"` + url + `","version":"1.0.0","values":{}}`
	s.create(s.component("hello", "r1", def, properties))
	s.awaitHealth("hello", "r1", true)
	s.withoutAgent(func() { s.recreate("hello") })
	s.awaitHealth("hello", "r1", true)
	s.dispatch("hello", "r2", strings.Replace(properties, `"1.0.0"`, `"1.1.0"`, 1))
	s.awaitHealth("hello", "r2", true)
	if got := strings.Join(s.releases("hello"), ", "); got != "1 superseded, 2 deployed" {
		t.Errorf("Helm has %q", got)
	}
}
