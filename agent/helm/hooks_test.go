package helm_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/definition"
)

// shortTimeout is for waits that are expected to time out.
const shortTimeout = "5s"

// stuckHook returns an unschedulable hook Job, with a new name in each rendering.
func stuckHook(event string) *chart.File {
	return &chart.File{Name: "templates/gate.yaml", Data: []byte(`apiVersion: batch/v1
kind: Job
metadata:
  name: gate-{{ randAlphaNum 8 | lower }}
  annotations: {"helm.sh/hook": ` + event + `, "helm.sh/hook-delete-policy": hook-succeeded}
spec:
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {pool: gold}
      containers: [{name: gate, image: gate}]
`)}
}

// invalidHook returns a hook that fails immediately.
func invalidHook(event string) *chart.File {
	file := invalidTemplate()
	file.Data = append(file.Data, `  annotations: {"helm.sh/hook": `+event+"}\n"...)
	return file
}

// keyHook returns a hook ConfigMap that conflicts with an existing one, and looks up its previous value.
func keyHook(event string) *chart.File {
	return &chart.File{Name: "templates/key.yaml", Data: []byte(`apiVersion: v1
kind: ConfigMap
metadata:
  name: key
  annotations: {"helm.sh/hook": ` + event + `, "helm.sh/hook-weight": "-5", "helm.sh/hook-delete-policy": hook-succeeded}
data:
  value: {{ dig "data" "value" (randAlpha 8) (lookup "v1" "ConfigMap" .Release.Namespace "key") | quote }}
`)}
}

// keptKeyHook is like keyHook, but its object stays until it is replaced.
func keptKeyHook(event string) *chart.File {
	kept := keyHook(event)
	kept.Data = bytes.ReplaceAll(kept.Data, []byte("hook-succeeded"), []byte("before-hook-creation"))
	return kept
}

func (s *spoke) wantHooks(want int) {
	s.t.Helper()
	jobs := &batchv1.JobList{}
	if err := spokeClient.List(s.t.Context(), jobs, client.InNamespace(s.component.Namespace)); err != nil {
		s.t.Fatal(err)
	}
	if len(jobs.Items) != want {
		s.t.Errorf("got %d hook Jobs, want %d", len(jobs.Items), want)
	}
}

// fails runs an action and requires an error that contains all words.
func (s *spoke) fails(action, changeID string, parameters map[string]any, words ...string) {
	s.t.Helper()
	_, err := s.finish(action, changeID, parameters)
	for _, word := range words {
		if err == nil || !strings.Contains(err.Error(), word) {
			s.t.Errorf("%s returned %v, want an error with %q", action, err, word)
		}
	}
}

func TestTimedOutHooksAreCleanedUp(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*spoke){
		"install": func(*spoke) {},
		"upgrade": func(s *spoke) { s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSpoke(t)
			prepare(s)
			event := "pre-" + name
			stuck := map[string]any{"chart": s.save(newChart("2.0.0", stuckHook(event), keyHook(event))), "timeout": shortTimeout}
			for range 2 {
				s.fails(helm.Upgrade, "first event", stuck, "waiting for hook Job gate-")
				s.wantHooks(1)
				s.restart()
			}
			s.must(helm.Upgrade, "next event", map[string]any{"chart": s.save(newChart("3.0.0"))})
			s.wantHooks(0)
			if s.configMap("key") != nil {
				t.Error("the hook's object was not deleted")
			}
		})
	}
}

// An upgrade runs no install hooks, so nothing would recreate the object.
func TestInstallHookSurvivesFailedInstall(t *testing.T) {
	s := newSpoke(t)
	kept := keptKeyHook("pre-install")
	s.fails(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0", kept, invalidTemplate()))}, "NOT_A_NAME")
	s.must(helm.Install, "corrected", map[string]any{"chart": s.save(newChart("1.0.1", kept))})
	if s.configMap("key") == nil {
		t.Error("the hook's object was deleted")
	}
}

func TestRetriedInstallOverKeptHistory(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	s.must(helm.Uninstall, "delete", map[string]any{"keepHistory": true})
	s.fails(helm.Install, "create again", map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate()))}, "NOT_A_NAME")
	s.must(helm.Install, "create again", map[string]any{"chart": s.save(newChart("2.0.1", keptKeyHook("pre-install")))})
	if s.configMap("key") == nil || s.configMap("db-settings")["kind"] != "install" {
		t.Error("the retry ran as an upgrade")
	}
	s.wantRecords("db", "1 superseded", "2 deployed")
}

func TestHookLookupSurvivesFailure(t *testing.T) {
	s := newSpoke(t)
	kept := keptKeyHook(`"pre-install,pre-upgrade"`)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0", kept))})
	want := s.configMap("key")["value"]
	for range 2 {
		s.fails(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(newChart("2.0.0", kept, invalidTemplate()))}, "NOT_A_NAME")
	}
	s.must(helm.Upgrade, "corrected", map[string]any{"chart": s.save(newChart("2.0.1", kept))})
	if got := s.configMap("key")["value"]; got != want || got == "" {
		t.Errorf("the value is now %q, want %q as before", got, want)
	}
}

func TestHookConflictKeepsForeignObject(t *testing.T) {
	s := newSpoke(t)
	s.createConfigMap("key", map[string]string{"a": "b"})
	for range 2 {
		s.fails(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0", keyHook("pre-install")))}, "already exists")
	}
	if fmt.Sprint(s.configMap("key")) != "map[a:b]" {
		t.Errorf("the foreign ConfigMap changed to %v", s.configMap("key"))
	}
}

func TestInterruptedHookIsRetried(t *testing.T) {
	for name, kill := range map[string]struct {
		write     int32
		delivered bool
	}{"right after its object was created": {3, true}, "before its object is deleted": {4, false}} {
		t.Run(name, func(t *testing.T) {
			s := newSpoke(t)
			s.dieAt(kill.write, kill.delivered)
			create := map[string]any{"chart": s.save(newChart("1.0.0", keyHook("pre-install")))}
			s.fails(helm.Install, "create", create, errKilled.Error())
			if s.configMap("key") == nil {
				t.Fatal("the hook created nothing")
			}
			s.restart()
			s.must(helm.Install, "create", create)
			if s.configMap("key") != nil {
				t.Error("the hook's object was not deleted")
			}
		})
	}
}

func TestUninstallTimeoutNamesObject(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0", stuckHook("pre-delete"), keyHook("pre-delete")))})
	for range 2 {
		s.fails(helm.Uninstall, "delete", map[string]any{"timeout": shortTimeout}, "waiting for hook Job gate-")
		s.wantHooks(1)
	}
	held := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: "db-settings"}}
	hold := func(finalizers string) {
		t.Helper()
		patch := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":`+finalizers+`}}`))
		if err := spokeClient.Patch(t.Context(), held, patch); err != nil {
			t.Fatal(err)
		}
	}
	hold(`["example.com/held"]`)
	for range 2 {
		s.fails(helm.Uninstall, "delete", map[string]any{"timeout": shortTimeout, "disableHooks": true}, "waiting for ConfigMap db-settings to be deleted")
	}
	hold("null")
	s.must(helm.Uninstall, "delete", map[string]any{"disableHooks": true})
	s.wantRecords("db")
}

func TestWaitTimeoutNamesObject(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	volume := &chart.File{Name: "templates/volume.yaml", Data: []byte(`apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: disk}
spec: {accessModes: [ReadWriteOnce], storageClassName: none, resources: {requests: {storage: 1Gi}}}
`)}
	stuck := map[string]any{"chart": s.save(newChart("1.0.0", volume)), "timeout": shortTimeout, "wait": true}
	testkit.Until(s.t, waitTimeout, "the message names the claim", func() string {
		outcome, err := s.call(helm.Install, "create", stuck)
		if err != nil || !strings.Contains(outcome.Message, "PersistentVolumeClaim is not bound: "+s.component.Namespace+"/disk") {
			return fmt.Sprint(outcome.Message, err)
		}
		return ""
	})
	s.fails(helm.Install, "create", stuck, "PersistentVolumeClaim is not bound: "+s.component.Namespace+"/disk")
}

// This test goes through the step definition, with a new engine for each reconcile.
func TestTimeoutsCountTowardRetries(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	properties := fmt.Sprintf(`{chart: %q, timeout: %q}`, s.save(newChart("1.0.0", stuckHook("pre-install"))), shortTimeout)
	stuck := definition.Definition{Name: "gate", Files: map[string]string{
		"workflow.cue": `workflow: create: [{type: "helm-upgrade", retries: 1, properties: ` + properties + `}]`,
	}}
	run := newShippedSteps(t, s).run(s, engine.Change{ID: "create", Kind: workflow.Create, Definition: stuck}).Run
	if run.Phase != workflow.PhaseFailed || run.Steps[0].Failures != 2 || !strings.Contains(run.Message, "waiting for hook Job gate-") {
		t.Errorf("after %d tries it is %s: %s", run.Steps[0].Failures, run.Phase, run.Message)
	}
	s.wantHooks(1)
}
