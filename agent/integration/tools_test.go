package integration_test

import (
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/priortool"
)

func toolWorkload(t *testing.T, image string, optional bool) string {
	return objectsOf(t, strings.Split(priortool.Workload(image, optional), "---\n")...)
}

func (s *spoke) awaitHandover(text string) {
	s.t.Helper()
	ready := s.awaitReason("app", condition.Ready, condition.ReasonWaitingForHandover)
	if status := s.get("app").Status; !strings.Contains(ready.Message, text) || status.IsHealthy != nil {
		s.t.Errorf("want %q and no verdict in %s", text, pretty(status))
	}
}

func TestAdoptionWaitsForTool(t *testing.T) {
	t.Parallel()
	for name, tool := range map[string]priortool.Tool{
		"Flux": priortool.FluxKustomization, "Argo CD": priortool.ArgoClientSide, "Argo CD with server-side apply": priortool.ArgoServerSide,
		"Argo CD with labels": priortool.ArgoWithLabels, "Fleet": priortool.Fleet,
	} {
		t.Run(name, func(t *testing.T) {
			s := newSpoke(t)
			tool.Start(t, s.client, s.ns)
			running := tool.Deliver(t, s.client, s.ns, priortool.Workload("web:1", true))
			s.patch("v1", "ConfigMap", "web", `{"data":{"foreign":"stays"}}`)
			s.create(s.component("app", "r1", objectsDefinition(), toolWorkload(t, "web:1", true)))
			s.awaitHandover(tool.Name + " " + s.ns + "/" + s.ns)
			for _, object := range running {
				if priortool.Current(t, s.client, object).GetLabels()[corev1alpha1.ComponentUIDLabel] != "" {
					t.Errorf("%s was adopted while its tool is active", object.GetKind())
				}
			}

			tool.Suspend(t, s.client, s.ns)
			s.awaitHealth("app", "r1", true)
			priortool.WantAdopted(t, s.client, running, tool.Manager)

			s.dispatch("app", "r2", toolWorkload(t, "web:1", false))
			s.awaitHealth("app", "r2", true)
			priortool.WantNoOptional(t, s.client, running)
			if annotations := pretty(priortool.Current(t, s.client, running[0]).GetAnnotations()); strings.Contains(annotations, s.ns) {
				t.Errorf("the changed Deployment still has the marks of its tool: %s", annotations)
			}
			if s.configData("web")["foreign"] != "stays" {
				t.Error("the field of another manager is gone")
			}
		})
	}
}

func TestAdoptedDeploymentKeepsGeneration(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	running := priortool.ArgoClientSide.Deliver(t, s.client, s.ns, priortool.Workload("web:1", true)) // from another cluster
	s.create(s.component("app", "r1", objectsDefinition(), toolWorkload(t, "web:1", true)))
	s.awaitHealth("app", "r1", true)
	s.stopAgent()
	s.patch("apps/v1", "Deployment", "web", `{"metadata":{"labels":{"`+corev1alpha1.OutputLabel+`":"drifted"}}}`)
	s.startAgent()
	s.dispatch("app", "r2", toolWorkload(t, "web:1", true))
	s.awaitHealth("app", "r2", true)
	if priortool.Current(t, s.client, running[0]).GetLabels()[corev1alpha1.OutputLabel] == "drifted" {
		t.Error("the label is not repaired")
	}
	priortool.WantAdopted(t, s.client, running, priortool.ArgoClientSide.Manager)
}

func TestRepairYieldsToActiveTool(t *testing.T) {
	s, tool := newSpoke(t), priortool.FluxKustomization
	s.create(s.component("app", "r1", objectsDefinition(), toolWorkload(t, "web:2", false)))
	s.awaitHealth("app", "r1", true)
	tool.Start(t, s.client, s.ns)
	manifest, _, _ := strings.Cut(priortool.Workload("web:1", true), "---")
	deployment := tool.Deliver(t, s.client, s.ns, manifest)
	s.awaitHandover("flux suspend kustomization " + s.ns)
	if live := priortool.Current(t, s.client, deployment[0]); live.GetGeneration() != deployment[0].GetGeneration() {
		t.Errorf("the agent has changed the Deployment back: %s", pretty(live))
	}

	tool.Suspend(t, s.client, s.ns)
	s.awaitHealth("app", "r1", true)
	priortool.WantNoOptional(t, s.client, deployment)

	// A tool on another cluster has no source here.
	priortool.ArgoServerSide.Deliver(t, s.client, s.ns, manifest)
	testkit.Until(t, waitTimeout, "the agent has paused", func() string {
		for _, version := range s.record.statuses("app") {
			if strings.Contains(pretty(version.Status), "was changed back by Argo CD (field manager argocd-controller)") {
				return ""
			}
		}
		return pretty(s.get("app").Status)
	})
}

// A Namespace, for example, can have labels from both.
func TestToolKeepsItsOwnFields(t *testing.T) {
	s, tool := newSpoke(t), priortool.FluxKustomization
	config := func(data string) string {
		return "{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {" + data + "}}"
	}
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, config("own: a, shared: b"))))
	s.awaitHealth("app", "r1", true)
	tool.Start(t, s.client, s.ns)
	tool.Deliver(t, s.client, s.ns, config("shared: b, theirs: c"))
	s.patch("v1", "ConfigMap", "web", `{"data":{"own":"drifted"}}`) // once that is repaired, the agent's watch shows the marks
	testkit.Until(t, waitTimeout, "drift is repaired", func() string { return strings.TrimPrefix(s.configData("web")["own"], "a") })
	s.dispatch("app", "r2", objectsOf(t, config("own: changed")))
	s.awaitHealth("app", "r2", true)
	if got := pretty(s.configData("web")); got != `{"own":"changed","theirs":"c"}` {
		t.Errorf("the data is %s", got)
	}
}

func TestDeletionDuringHandoverKeepsObjects(t *testing.T) {
	s, tool := newSpoke(t), priortool.FluxKustomization
	tool.Start(t, s.client, s.ns)
	running := tool.Deliver(t, s.client, s.ns, priortool.Workload("web:1", false))
	s.create(s.component("app", "r1", objectsDefinition(), toolWorkload(t, "web:1", false)))
	s.awaitHandover(tool.Name)
	s.deleteComponent("app")
	priortool.WantAdopted(t, s.client, running, "wheelwright-agent")
}
