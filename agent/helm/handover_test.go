package helm_test

import (
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/priortool"
)

// workloadChart has no replicas, so that it is healthy without nodes.
func workloadChart(image string, optional bool) *chart.Chart {
	return &chart.Chart{
		Metadata:  &chart.Metadata{APIVersion: "v2", Name: "web", Version: "1.0.0"},
		Templates: []*chart.File{{Name: "templates/all.yaml", Data: []byte(idleWorkload(image, optional))}},
	}
}

func idleWorkload(image string, optional bool) string {
	return strings.Replace(priortool.Workload(image, optional), "spec:\n", "spec:\n  replicas: 0\n", 1)
}

func (s *spoke) adopting(target string, chrt *chart.Chart, takeOver bool) map[string]any {
	return s.packaged(chrt, map[string]any{"targetNamespace": target, "takeOver": takeOver, "correctDrift": true})
}

func (s *spoke) awaitHeld(parameters map[string]any, tool priortool.Tool) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "the step waits for "+tool.Name, func() string {
		outcome, err := s.call(helm.Upgrade, "adopt", parameters)
		if err != nil || outcome.Done {
			s.t.Fatalf("the step has ended while the tool is active: %v", err)
		}
		if !strings.Contains(outcome.Message, "is still reconciled by "+tool.Name) {
			return outcome.Message
		}
		return ""
	})
}

func TestAdoptionWaitsForTool(t *testing.T) {
	t.Parallel()
	// The letters name the namespaces of the Component (c), the records (r) and the target (t).
	for name, test := range map[string]struct {
		tool            priortool.Tool
		records, target string
	}{
		"Flux":                                  {priortool.FluxHelmRelease, "c", "c"},
		"Flux with a target":                    {priortool.FluxHelmRelease, "c", "t"},
		"Flux with a storage namespace":         {priortool.FluxHelmRelease, "r", "c"},
		"Flux with both":                        {priortool.FluxHelmRelease, "r", "t"},
		"Fleet":                                 {priortool.Fleet, "c", "c"},
		"Fleet in the target":                   {priortool.Fleet, "t", "t"},
		"Argo CD":                               {priortool.ArgoClientSide, "", "c"},
		"Argo CD with server-side and a target": {priortool.ArgoServerSide, "", "t"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, tool := newSpoke(t), test.tool
			namespaces := map[string]string{"c": s.component.Namespace, "r": newSpoke(t).component.Namespace, "t": newSpoke(t).component.Namespace}
			source, target := namespaces[test.records], namespaces[test.target]
			var running []*unstructured.Unstructured
			history := []string{"1 deployed"}
			if test.records == "" {
				source = target
				running = tool.Deliver(t, spokeClient, target, idleWorkload("web:1", true))
			} else {
				config, err := helm.Configuration(t.Context(), spokeConfig, source)
				testkit.Must(t, err)
				running = tool.Release(t, spokeClient, config, source, target, "db", workloadChart("web:1", true))
				history = []string{"1 superseded", "2 superseded", "3 deployed"}
			}
			tool.Start(t, spokeClient, source)
			monitor := s.newMonitor()

			if _, err := s.finish(helm.Upgrade, "unasked", s.adopting(target, workloadChart("web:1", true), false)); !strings.Contains(fmt.Sprint(err), "takeOver: true") {
				t.Fatalf("without takeOver, the step ends with %v", err)
			}
			s.awaitHeld(s.adopting(target, workloadChart("web:1", true), true), tool)
			tool.Suspend(t, spokeClient, source)
			s.must(helm.Upgrade, "adopt", s.adopting(target, workloadChart("web:1", true), true))
			s.wantRecords("db", history...)
			monitor.await("")
			priortool.WantAdopted(t, spokeClient, running, tool.Manager)

			s.must(helm.Upgrade, "same", s.adopting(target, workloadChart("web:1", true), false))
			priortool.WantAdopted(t, spokeClient, running, tool.Manager)

			s.must(helm.Upgrade, "fewer", s.adopting(target, workloadChart("web:1", false), false))
			priortool.WantNoOptional(t, spokeClient, running)
			live := priortool.Current(t, spokeClient, running[0])
			if marks := fmt.Sprint(live.GetLabels(), live.GetAnnotations()); strings.Contains(marks, "dev/release-name") || strings.Contains(marks, "argocd") ||
				strings.Contains(marks, "fluxcd") || strings.Contains(marks, "cattle") || live.GetAnnotations()["meta.helm.sh/release-name"] != "db" {
				t.Errorf("the changed Deployment has metadata other than Helm's: %s", marks)
			}
		})
	}
}

func TestAdoptedReleaseLifecycle(t *testing.T) {
	t.Parallel()
	s, tool := newSpoke(t), priortool.ArgoClientSide
	namespace := s.component.Namespace
	running := tool.Deliver(t, spokeClient, namespace, idleWorkload("web:1", true))
	monitor := s.newMonitor()
	s.must(helm.Upgrade, "adopt", s.adopting(namespace, workloadChart("web:1", false), true))
	priortool.WantNoOptional(t, spokeClient, running)

	tool.Start(t, spokeClient, namespace)
	deployment, _, _ := strings.Cut(idleWorkload("web:0", false), "---")
	reverted := tool.Deliver(t, spokeClient, namespace, deployment)[0]
	monitor.await("is still reconciled by " + tool.Name)
	if priortool.Current(t, spokeClient, reverted).GetGeneration() != reverted.GetGeneration() {
		t.Error("the agent has changed the Deployment back")
	}
	tool.Suspend(t, spokeClient, namespace)
	monitor.await("")

	s.must(helm.Uninstall, "delete", map[string]any{"managed": true})
	for _, object := range running {
		if err := spokeClient.Get(t.Context(), client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
			t.Errorf("%s is not deleted: %v", object.GetKind(), err)
		}
	}
}

func TestFailedAdoptionUninstallsNothing(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	running := priortool.ArgoClientSide.Deliver(t, spokeClient, s.component.Namespace, idleWorkload("web:1", true))
	broken := workloadChart("web:1", true)
	broken.Templates = append(broken.Templates, &chart.File{Name: "templates/invalid.yaml", Data: []byte("apiVersion: v1\nkind: Service\nmetadata: {name: no-ports}")})
	if _, err := s.finish(helm.Upgrade, "adopt", s.packaged(broken, map[string]any{"takeOver": true, "rollbackOnFailure": true})); !strings.Contains(fmt.Sprint(err), "no-ports") {
		t.Fatalf("the step ends with %v", err)
	}
	s.must(helm.Upgrade, "fixed", s.adopting(s.component.Namespace, workloadChart("web:1", true), true))
	priortool.WantAdopted(t, spokeClient, running, priortool.ArgoClientSide.Manager)
}

func TestInterruptedRecordCopyIsCompleted(t *testing.T) {
	t.Parallel()
	s, storage := newSpoke(t), newSpoke(t)
	config, err := helm.Configuration(t.Context(), spokeConfig, storage.component.Namespace)
	testkit.Must(t, err)
	priortool.FluxHelmRelease.Release(t, spokeClient, config, storage.component.Namespace, s.component.Namespace, "db", workloadChart("web:1", false))
	latest := &corev1.Secret{}
	testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKey{Namespace: storage.component.Namespace, Name: "sh.helm.release.v1.db.v2"}, latest))
	latest.Labels["workflow.wheelwright.dev/copied-from"] = latest.Namespace
	latest.ObjectMeta = metav1.ObjectMeta{Namespace: s.component.Namespace, Name: latest.Name, Labels: latest.Labels}
	testkit.Must(t, spokeClient.Create(t.Context(), latest))

	s.must(helm.Upgrade, "adopt", s.adopting(s.component.Namespace, workloadChart("web:1", false), true))
	s.wantRecords("db", "1 superseded", "2 superseded", "3 deployed")
	storage.wantRecords("db", "1 superseded", "2 deployed")
}
