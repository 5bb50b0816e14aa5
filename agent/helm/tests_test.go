package helm_test

import (
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// monitored assesses the releases of a spoke, as its Component's reconciles do.
type monitored struct {
	*spoke
	monitor *helm.Monitor
}

func (s *spoke) newMonitor() monitored {
	monitor := s.helm.NewMonitor(identity.Actor{Client: spokeClient, Config: spokeConfig}, s.processes)
	testkit.Must(s.t, monitor.Start(s.t.Context(), nil))
	return monitored{s, monitor}
}

// problem returns the first problem, or "" if the releases are healthy.
func (m monitored) problem() string {
	reader, err := client.New(m.config, client.Options{Mapper: spokeClient.RESTMapper()})
	testkit.Must(m.t, err)
	assessment, err := m.monitor.Assess(m.t.Context(), helm.Subject{
		Component: m.component, Actor: identity.Actor{Client: reader, Config: m.config}, Repair: true,
	})
	switch {
	case err != nil:
		return err.Error()
	case len(assessment.Problems) > 0:
		return assessment.Problems[0].Verdict.Message
	}
	return ""
}

// await waits for a problem with this text, or for health if it is empty.
func (m monitored) await(text string) {
	m.t.Helper()
	testkit.Until(m.t, waitTimeout, fmt.Sprintf("the problem is %q", text), func() string {
		if got := m.problem(); !strings.Contains(got, text) || text == "" && got != "" {
			return fmt.Sprintf("it is %q", got)
		}
		return ""
	})
}

func (s *spoke) pod(name string) *corev1.Pod {
	pod := &corev1.Pod{}
	testkit.Must(s.t, client.IgnoreNotFound(spokeClient.Get(s.t.Context(), client.ObjectKey{Namespace: s.component.Namespace, Name: name}, pod)))
	return pod
}

// awaitTest waits for a run of a test other than before. The release must not be healthy meanwhile.
func (m monitored) awaitTest(name string, before types.UID) (pod *corev1.Pod) {
	m.t.Helper()
	testkit.Until(m.t, waitTimeout, "the test starts", func() string {
		problem := m.problem()
		if problem == "" {
			m.t.Fatal("the release is healthy before its test has passed")
		}
		if pod = m.pod(name); pod.UID == "" || pod.UID == before {
			return problem
		}
		return ""
	})
	return pod
}

func (s *spoke) setStatus(pod *corev1.Pod, status string) {
	testkit.Must(s.t, spokeClient.Status().Patch(s.t.Context(), pod, client.RawPatch(types.MergePatchType, []byte(`{"status":`+status+`}`))))
}

// testPod returns a test hook that is never scheduled, so only setStatus finishes it.
func testPod(name string) *chart.File {
	return templateFile("test", `{apiVersion: v1, kind: Pod, metadata: {name: "`+name+`", annotations: {helm.sh/hook: test, helm.sh/hook-delete-policy: hook-succeeded}},
spec: {schedulerName: none, restartPolicy: Never, containers: [{name: probe, image: probe}]}}`)
}

func TestTestsRunOncePerRevision(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	m := s.newMonitor()
	tested := func(chrt *chart.Chart, timeout string) map[string]any {
		return s.packaged(chrt, map[string]any{"test": true, "testTimeout": timeout})
	}
	chrt := newChart("1.0.0", testPod("test-{{ .Release.Revision }}"))
	s.retries(helm.Upgrade, "none", tested(newChart("1.0.0"), "1h"), "renders no tests")
	s.refuses(helm.Upgrade, "long", tested(chrt, "2h"), "testTimeout")
	s.must(helm.Upgrade, "install", tested(chrt, "1h"))

	// Neither a test that is deleted nor one that the agent stops waiting for has passed.
	pod := m.awaitTest("test-1", "")
	testkit.Must(t, spokeClient.Delete(t.Context(), pod))
	pod = m.awaitTest("test-1", pod.UID)
	s.restart()
	m = s.newMonitor()
	pod = m.awaitTest("test-1", pod.UID)
	s.setStatus(pod, `{"phase":"Succeeded"}`)
	m.await("")
	s.restart()
	if m = s.newMonitor(); m.problem() != "" {
		t.Errorf("a restart has lost the result: %s", m.problem())
	}

	s.must(helm.Upgrade, "failing", tested(chrt, "1h"))
	s.setStatus(m.awaitTest("test-2", ""), `{"phase":"Failed","containerStatuses":[{"name":"probe","image":"probe","imageID":"","ready":false,"restartCount":0,"state":{"terminated":{"exitCode":7}}}]}`)
	const failure = "test-2 has failed, because container probe exited with code 7"
	m.await(failure)
	s.restart()
	if m = s.newMonitor(); !strings.Contains(m.problem(), failure) || s.pod("test-2").UID == "" {
		t.Errorf("a restart has lost the result, or the failed test is gone: %s", m.problem())
	}

	s.must(helm.Upgrade, "hanging", tested(chrt, "1s"))
	m.await("test-3 did not finish within the testTimeout of 1s")
	if s.pod("test-2").UID != "" {
		t.Error("the test of an earlier revision is left")
	}
	s.must(helm.Upgrade, "off", s.packaged(chrt, nil))
	if problem := m.problem(); problem != "" || s.pod("test-4").UID != "" {
		t.Errorf("tests that are turned off count: %s", problem)
	}
}

func TestTestsWaitForPrerequisites(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	m := s.newMonitor()
	chrt := newChart("1.0.0", templateFile("test", `{apiVersion: v1, kind: Pod, metadata: {name: needy, annotations: {helm.sh/hook: test}},
spec: {schedulerName: none, serviceAccountName: late, restartPolicy: Never, containers: [{name: probe, image: probe}]}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: brief, annotations: {helm.sh/hook: test, helm.sh/hook-weight: "1"}},
spec: {ttlSecondsAfterFinished: 0, template: {spec: {restartPolicy: Never, containers: [{name: probe, image: probe}]}}}}`))
	s.must(helm.Upgrade, "install", s.packaged(chrt, map[string]any{"test": true}))
	extra := &corev1.ConfigMap{}
	testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKey{Namespace: s.component.Namespace, Name: "db-extra"}, extra), spokeClient.Delete(t.Context(), extra))
	if problem := m.problem(); !strings.Contains(problem, "db-extra is missing") {
		t.Errorf("the problem is %q", problem)
	}
	extra.ResourceVersion = ""
	testkit.Must(t, spokeClient.Create(t.Context(), extra))
	m.await(`serviceaccount "late" not found`)
	testkit.Must(t, spokeClient.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: "late"}}))
	s.setStatus(m.awaitTest("needy", ""), `{"phase":"Succeeded"}`)
	m.await("")
	s.must(helm.Uninstall, "delete", map[string]any{"managed": true})
	if s.pod("needy").UID != "" {
		t.Error("the uninstall has left a test")
	}
}

func TestForgedTestResultIsRejected(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	parameters := s.packaged(newChart("1.0.0", testPod("test")), map[string]any{"test": true})
	s.must(helm.Upgrade, "install", parameters)
	record := s.record(1)
	record.Labels["workflow.wheelwright.dev/test-result"] = "1.passed"
	testkit.Must(t, spokeClient.Update(t.Context(), record))
	s.newMonitor().await("did not sign")
}

func TestRepairKeepsFinalNewline(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	chrt := newChart("1.0.0", templateFile("script", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: script}\ndata:\n  run: |\n    exit 0\n"))
	s.must(helm.Upgrade, "install", s.packaged(chrt, map[string]any{"correctDrift": true}))
	if s.newMonitor().await(""); s.configMap("script")["run"] != "exit 0\n" {
		t.Errorf("the script is %q", s.configMap("script")["run"])
	}
}
