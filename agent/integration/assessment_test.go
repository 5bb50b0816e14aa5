package integration_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const pendingPod = `{apiVersion: v1, kind: Pod, metadata: {name: pending}, spec: {nodeSelector: {pool: none}, containers: [{name: main, image: "web:1"}]}}`

func (s *spoke) awaitHealthMessage(name, text string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "the condition Healthy says "+text, func() string {
		conditions := s.get(name).Status.Conditions
		if healthy := meta.FindStatusCondition(conditions, condition.Healthy); healthy != nil && strings.Contains(healthy.Message, text) {
			return ""
		}
		return pretty(conditions)
	})
}

func (s *spoke) setHealthRules(name, revision string, rules ...corev1alpha1.HealthRule) {
	s.t.Helper()
	s.edit(name, func(component *corev1alpha1.Component) {
		component.Spec.Revision, component.Spec.HealthRules = revision, rules
	})
}

func (s *spoke) patchStatus(object client.Object, status string) {
	s.t.Helper()
	testkit.Must(s.t, s.client.Status().Patch(s.t.Context(), object, client.RawPatch(types.MergePatchType, []byte(`{"status":`+status+`}`))))
}

// forEachWorkloadType runs a test on a healthy Component web with one Deployment.
func forEachWorkloadType(t *testing.T, test func(*spoke)) {
	t.Parallel()
	start := func(s *spoke, component *corev1alpha1.Component) {
		s.create(component)
		s.awaitHealth("web", "r1", true)
		test(s)
	}
	t.Run("manifests", func(t *testing.T) {
		s := newSpoke(t)
		start(s, s.component("web", "r1", objectsDefinition(), objectsOf(t, webDeployment("replicas: 1"))))
	})
	t.Run("definition with isHealthy", func(t *testing.T) {
		s := newSpoke(t)
		start(s, s.component("web", "r1", webservice(t), `{"image":"web:1","replicas":1}`))
	})
	t.Run("chart", func(t *testing.T) {
		s := newHelmSpoke(t)
		start(s.spoke, s.web(`"values":{}`))
	})
}

func TestHealthRulesDecide(t *testing.T) {
	forEachWorkloadType(t, func(s *spoke) {
		s.setHealthRules("web", "r2", corev1alpha1.HealthRule{Group: "apps", Kind: "Deployment", Current: "true", Failed: "spec.replicas < 9"})
		s.awaitHealth("web", "r2", false)
		s.awaitHealthMessage("web", "/web is Failed")
		s.setHealthRules("web", "r3", corev1alpha1.HealthRule{Group: "apps", Kind: "Deployment", Current: "spec.replicas <"})
		if invalid := s.awaitReason("web", condition.Rendered, condition.ReasonInvalidProperties); !strings.Contains(invalid.Message, "spec.healthRules[0].current") {
			s.t.Errorf("an invalid rule is reported as %q", invalid.Message)
		}
		s.setHealthRules("web", "r4")
		s.awaitHealth("web", "r4", true)
	})
}

func TestExemptObjectsDoNotCount(t *testing.T) {
	s := newSpoke(t)
	stuck := strings.Replace(webDeployment("replicas: 1"), "spec: {containers", "spec: {nodeSelector: {pool: none}, containers", 1)
	s.create(s.component("web", "r1", objectsDefinition(), objectsOf(t, stuck)))
	s.awaitHealth("web", "r1", false)
	s.dispatch("web", "r2", objectsOf(t, strings.Replace(stuck, "{name: web}", "{name: web, annotations: {"+corev1alpha1.HealthAnnotation+": ignore}}", 1), pendingPod))
	s.awaitHealthMessage("web", "/pending is")
	s.setHealthRules("web", "r3", corev1alpha1.HealthRule{Kind: "Pod", Ignore: true})
	s.awaitHealth("web", "r3", true)
}

func TestCrashLoopStaysUnhealthy(t *testing.T) {
	forEachWorkloadType(t, func(s *spoke) {
		pods := &corev1.PodList{}
		testkit.Must(s.t, s.client.List(s.t.Context(), pods, client.InNamespace(s.ns)))
		pod := &pods.Items[slices.IndexFunc(pods.Items, func(pod corev1.Pod) bool { return pod.Status.Phase == corev1.PodRunning })]
		setReady := func(ready corev1.ConditionStatus, restarts int) {
			s.patchStatus(pod, fmt.Sprintf(`{"conditions":[{"type":"Ready","status":%q}],"containerStatuses":[{"name":%q,"restartCount":%d,
				"state":{"running":{"startedAt":%[4]q}},"lastState":{"terminated":{"exitCode":1,"startedAt":%[4]q,"finishedAt":%[4]q}}}]}`,
				ready, pod.Spec.Containers[0].Name, restarts, time.Now().UTC().Format(time.RFC3339)))
		}
		setReady(corev1.ConditionFalse, 2)
		s.awaitHealth("web", "r1", false)
		setReady(corev1.ConditionTrue, 3)
		s.awaitHealthMessage("web", "is not stable")
		s.awaitHealth("web", "r1", false)

		testkit.Must(s.t, s.client.Delete(s.t.Context(), pod)) // its replacement has not crashed
		s.awaitHealth("web", "r1", true)
	})
}

func TestStricterAssessmentWithholdsHealth(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", objectsDefinition(), objectsOf(t, webDeployment("replicas: 1"))))
	s.awaitHealth("web", "r1", true)
	isRunning := corev1alpha1.HealthRule{Group: "apps", Kind: "Deployment", Current: "has(metadata.annotations.running)"}
	upgrade := func(revision string) {
		s.stopAgent()
		s.patchStatus(s.get("web"), `{"assessment":null}`) // as an earlier agent leaves it
		s.patch("apps/v1", "Deployment", "web", `{"metadata":{"annotations":{"running":null}}}`)
		s.setHealthRules("web", revision, isRunning) // stands for a stricter built-in rule
		s.startAgent()
		s.awaitHealthMessage("web", "/web is Progressing")
	}
	upgrade("r1")
	s.restartAgent()
	if status := s.get("web").Status; len(status.Health) > 0 || status.Assessment.WithheldRevision != "r1" {
		t.Errorf("the hub can see a failure: %s", pretty(status))
	}
	s.patch("apps/v1", "Deployment", "web", `{"metadata":{"annotations":{"running":"yes"}}}`)
	s.awaitHealth("web", "r1", true)
	s.patch("apps/v1", "Deployment", "web", `{"metadata":{"annotations":{"running":null}}}`)
	s.awaitHealth("web", "r1", false)

	s.patch("apps/v1", "Deployment", "web", `{"metadata":{"annotations":{"running":"yes"}}}`)
	s.awaitHealth("web", "r1", true)
	upgrade("r2")
	s.awaitHealth("web", "r2", false)
}
