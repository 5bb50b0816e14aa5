package helm_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var errKilled = errors.New("the agent was killed")

// dieAt simulates a crash at the nth write request. If delivered is set, that request reaches the server and only its
// response is lost. The result reports whether the crash has happened.
func (s *spoke) dieAt(n int32, delivered bool) *atomic.Bool {
	var writes atomic.Int32
	dead := &atomic.Bool{}
	s.config = rest.CopyConfig(spokeConfig)
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if dead.Load() {
				return nil, errKilled
			}
			if request.Method == http.MethodGet || writes.Add(1) != n {
				return next.RoundTrip(request)
			}
			dead.Store(true)
			if delivered {
				if response, err := next.RoundTrip(request); err == nil {
					response.Body.Close()
				}
			}
			return nil, errKilled
		})
	})
	return dead
}

// killAtEachWrite crashes act at each of its writes in turn, on a freshly prepared spoke. It then restarts the agent,
// repeats act, and calls check.
func killAtEachWrite(t *testing.T, prepare, act, check func(*spoke)) {
	for _, delivered := range []bool{false, true} {
		for n := int32(1); ; n++ {
			s := newSpoke(t)
			prepare(s)
			dead := s.dieAt(n, delivered)
			act(s)
			if !dead.Load() {
				if n < 4 {
					t.Fatalf("the agent was killed at %d points only", n-1)
				}
				break
			}
			s.restart()
			act(s)
			check(s)
			if t.Failed() {
				t.Fatalf("after the agent was killed at write %d, delivered to the server: %v", n, delivered)
			}
		}
	}
}

// try runs an action, and tolerates only errors from a simulated crash.
func (s *spoke) try(action, changeID string, parameters map[string]any) {
	_, err := s.finish(action, changeID, parameters)
	if err != nil && !strings.Contains(err.Error(), errKilled.Error()) &&
		!strings.Contains(err.Error(), "failed to delete") { // Helm hides the cause of a failed deletion
		s.t.Errorf("%s failed unexpectedly: %v", action, err)
	}
}

func TestKilledInstallCreatesOneRevision(t *testing.T) {
	killAtEachWrite(t, func(*spoke) {}, func(s *spoke) {
		s.try(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	}, func(s *spoke) {
		s.wantRecords("db", "1 deployed")
		if data := s.configMap("db-settings"); data["version"] != "1.0.0" {
			t.Errorf("got settings %v", data)
		}
	})
}

func TestKilledUpgradeCreatesOneRevision(t *testing.T) {
	next := withoutExtra("2.0.0", &chart.File{
		Name: "templates/more.yaml", Data: []byte("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-more\n"),
	})
	killAtEachWrite(t, func(s *spoke) {
		s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	}, func(s *spoke) {
		s.try(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(next)})
	}, func(s *spoke) {
		s.wantRecords("db", "1 superseded", "2 deployed")
		if s.configMap("db-settings")["version"] != "2.0.0" || s.configMap("db-extra") != nil {
			t.Error("the live objects do not match the chart")
		}
	})
}

func TestKilledRollbackIsFinished(t *testing.T) {
	var last error
	killAtEachWrite(t, func(s *spoke) {
		s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	}, func(s *spoke) {
		parameters := map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate())), "rollbackOnFailure": true}
		for range 2 { // the second attempt finds the result of the first
			_, last = s.finish(helm.Upgrade, "upgrade", parameters)
		}
	}, func(s *spoke) {
		if final := (*workflow.FailureError)(nil); !errors.As(last, &final) || !strings.Contains(last.Error(), "NOT_A_NAME") {
			t.Errorf("the error is %v, want a permanent failure that names the invalid object", last)
		}
		s.wantRecords("db", "1 superseded", "2 failed", "3 deployed")
		if data := s.configMap("db-settings"); data["version"] != "1.0.0" {
			t.Errorf("got settings %v, want those of revision 1", data)
		}
	})
}

func TestKilledUninstallLeavesNothing(t *testing.T) {
	killAtEachWrite(t, func(s *spoke) {
		s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	}, func(s *spoke) {
		s.try(helm.Uninstall, "delete", nil)
	}, func(s *spoke) {
		s.wantRecords("db")
		if s.configMap("db-settings") != nil || s.configMap("db-extra") != nil {
			t.Error("objects are left")
		}
	})
}

func TestNextChangeUnlocksPendingRelease(t *testing.T) {
	s := newSpoke(t)
	s.dieAt(1, true)
	s.fails(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))}, errKilled.Error())
	s.wantRecords("db", "1 pending-install")
	s.restart()
	s.must(helm.Upgrade, "next event", map[string]any{"chart": s.save(newChart("2.0.0"))})
	s.wantRecords("db", "1 superseded", "2 deployed")
}

func TestInstallFailsIfRecordUpdateFails(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"chart": s.save(newChart("1.0.0"))}
	s.config = rest.CopyConfig(spokeConfig)
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if request.Method == http.MethodPut && strings.Contains(request.URL.Path, "/secrets/") {
				return nil, errors.New("not now")
			}
			return next.RoundTrip(request)
		})
	})
	_, err := s.finish(helm.Install, "create", parameters)
	if err == nil || !strings.Contains(err.Error(), "recording that revision") {
		t.Errorf("the error is %v, want a failure to record the revision", err)
	}
	s.wantRecords("db", "1 pending-install")
	s.config = rest.CopyConfig(spokeConfig)
	s.must(helm.Install, "create", parameters)
	s.wantRecords("db", "1 deployed")
}

func TestUninstallFailsIfRecordsAreUnreadable(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	var reads atomic.Int32
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if strings.HasSuffix(request.URL.Path, "/secrets") && reads.Add(1) > 2 { // the first two reads are the step's, not Helm's
				return nil, errors.New("not now")
			}
			return next.RoundTrip(request)
		})
	})
	s.fails(helm.Uninstall, "delete", nil, "not now")
	s.config = rest.CopyConfig(spokeConfig)
	s.must(helm.Uninstall, "delete", nil)
	s.wantRecords("db")
}

func TestFailedPruneIsRetried(t *testing.T) {
	revisions := map[string]func(*spoke){
		"one revision": func(s *spoke) { s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))}) },
		"revisions that failed": func(s *spoke) {
			s.fails(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0", invalidHook("post-install")))}, "NOT_A_NAME")
			s.fails(helm.Upgrade, "repair", map[string]any{"chart": s.save(withoutExtra("1.0.1", invalidTemplate()))}, "NOT_A_NAME")
		},
	}
	later := map[string]func(*spoke, map[string]any){
		"the next try":    func(s *spoke, parameters map[string]any) { s.must(helm.Upgrade, "upgrade", parameters) },
		"the next change": func(s *spoke, parameters map[string]any) { s.must(helm.Upgrade, "next upgrade", parameters) },
		"an uninstall":    func(s *spoke, _ map[string]any) { s.must(helm.Uninstall, "delete", nil) },
	}
	for before, prepare := range revisions {
		for after, act := range later {
			t.Run(after+" after "+before, func(t *testing.T) {
				s := newSpoke(t)
				prepare(s)
				s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
					return roundTripper(func(request *http.Request) (*http.Response, error) {
						if request.Method == http.MethodDelete && strings.HasSuffix(request.URL.Path, "/configmaps/db-extra") {
							return nil, errors.New("not now")
						}
						return next.RoundTrip(request)
					})
				})
				parameters := map[string]any{"chart": s.save(withoutExtra("2.0.0"))}
				s.fails(helm.Upgrade, "upgrade", parameters, "deleting the objects", "not now")
				s.config = rest.CopyConfig(spokeConfig)
				act(s, parameters)
				if s.configMap("db-extra") != nil {
					t.Error("an object that the chart no longer has is left")
				}
			})
		}
	}
}

// hangCreates blocks ConfigMap creations until they are canceled. The channel is closed when the first one blocks.
func (s *spoke) hangCreates() <-chan struct{} {
	hangs := make(chan struct{})
	var once sync.Once
	s.config = rest.CopyConfig(spokeConfig)
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if request.Method != http.MethodPost || !strings.HasSuffix(request.URL.Path, "/configmaps") {
				return next.RoundTrip(request)
			}
			once.Do(func() { close(hangs) })
			<-request.Context().Done()
			return nil, request.Context().Err()
		})
	})
	return hangs
}

// startHungInstall starts an install and waits until it blocks.
func (s *spoke) startHungInstall(changeID string, parameters map[string]any, hangs <-chan struct{}) {
	s.t.Helper()
	if outcome, err := s.call(helm.Install, changeID, parameters); err != nil || outcome.Done || outcome.RecheckAfter == 0 {
		s.t.Fatalf("the first call returned %+v, %v; want a recheck", outcome, err)
	}
	<-hangs
	s.wantRecords("db", "1 pending-install")
}

func TestShutdownUnlocksRelease(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"chart": s.save(newChart("1.0.0"))}
	s.startHungInstall("create", parameters, s.hangCreates())
	s.pool.Close()
	s.wantRecords("db", "1 failed")
	s.restart()
	s.must(helm.Install, "create", parameters)
	s.wantRecords("db", "1 deployed")
}

func TestCancelUnlocksRelease(t *testing.T) {
	s := newSpoke(t)
	s.startHungInstall("create", map[string]any{"chart": s.save(newChart("1.0.0"))}, s.hangCreates())
	s.pool.Cancel(s.component.UID)
	testkit.Until(s.t, waitTimeout, "the release is free", func() string {
		if records := fmt.Sprint(s.records("db")); records != "[1 failed]" {
			return records
		}
		return ""
	})
}

func TestNewChangeCancelsOperation(t *testing.T) {
	s := newSpoke(t)
	s.startHungInstall("create", map[string]any{"chart": s.save(newChart("1.0.0"))}, s.hangCreates())
	s.config = rest.CopyConfig(spokeConfig)
	s.must(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(newChart("2.0.0"))})
	s.wantRecords("db", "1 superseded", "2 deployed")
}

func TestTimeoutExcludesPreparation(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0")), "timeout": "1ns"})
	s.wantRecords("db", "1 deployed")
}

func TestOperationTimeout(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"chart": s.save(newChart("1.0.0")), "timeout": "100ms"}
	s.helm.AllowNoPreparation()
	_ = s.hangCreates()
	_, err := s.finish(helm.Install, "create", parameters)
	final := (*workflow.FailureError)(nil)
	if err == nil || errors.As(err, &final) || !strings.Contains(err.Error(), "before it finished") {
		t.Errorf("the error is %v, want a retryable error", err)
	}
	for _, record := range s.records("db") {
		if strings.Contains(record, "pending") {
			t.Errorf("the release is locked: %s", record)
		}
	}
}
