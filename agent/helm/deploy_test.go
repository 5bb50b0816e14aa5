package helm_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/release"
	helmtime "helm.sh/helm/v3/pkg/time"

	"wheelwright.dev/wheelwright/agent/helm"
)

func TestReleaseLifecycle(t *testing.T) {
	s := newSpoke(t)
	first := s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	want := fmt.Sprintf(`{"appVersion":"app-1.0.0","chart":"shop","chartVersion":"1.0.0","namespace":%[1]q,`+
		`"notes":"thanks for 1.0.0","releaseName":"db","resources":[`+
		`{"apiVersion":"v1","kind":"ConfigMap","name":"db-extra","namespace":%[1]q},`+
		`{"apiVersion":"v1","kind":"ConfigMap","name":"db-settings","namespace":%[1]q}],`+
		`"resourcesOmitted":0,"revision":1,"status":"deployed"}`, s.component.Namespace)
	if got, _ := json.Marshal(first); string(got) != want {
		t.Errorf("got\n%s, want\n%s", got, want)
	}
	upgrade := map[string]any{
		"chart": s.save(newChart("2.0.0")), "values": map[string]any{"size": int64(12345678901)}, "namespace": s.component.Namespace,
	}
	second := s.must(helm.Upgrade, "upgrade", upgrade)
	if second["revision"] != 2 || second["chartVersion"] != "2.0.0" {
		t.Errorf("the upgrade returns %v", second)
	}
	if data := s.configMap("db-settings"); data["size"] != "12345678901" || data["kind"] != "upgrade" {
		t.Errorf("got settings %v, want the exact integer", data)
	}
	s.wantRecords("db", "1 superseded", "2 deployed")

	s.must(helm.Uninstall, "delete", nil)
	s.wantRecords("db")
	if data := s.configMap("db-settings"); data != nil {
		t.Errorf("the object is still there: %v", data)
	}
	s.must(helm.Uninstall, "delete again", nil)
}

// Reading OpenAPI documents would take longer than everything else that Helm does.
func TestNoOpenAPIDocumentIsRead(t *testing.T) {
	s := newSpoke(t)
	var read atomic.Int32
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if strings.HasPrefix(request.URL.Path, "/openapi/") {
				read.Add(1)
			}
			return next.RoundTrip(request)
		})
	})
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	s.must(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(newChart("2.0.0"))})
	s.must(helm.Uninstall, "delete", nil)
	if read.Load() > 0 {
		t.Errorf("%d OpenAPI documents were read", read.Load())
	}
}

func TestFinishedStepIsIdempotent(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"chart": s.save(newChart("1.0.0"))}
	first := s.must(helm.Install, "create", parameters)
	s.restart()
	if again := s.must(helm.Install, "create", parameters); fmt.Sprint(again) != fmt.Sprint(first) {
		t.Errorf("got %v, want %v as before", again, first)
	}
	s.wantRecords("db", "1 deployed")
}

func TestInstallAndUpgradeAreInterchangeable(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"chart": s.save(newChart("1.0.0"))}
	s.must(helm.Upgrade, "upgrade of a missing release", parameters)
	s.wantRecords("db", "1 deployed")
	s.must(helm.Install, "create once more", parameters)
	s.wantRecords("db", "1 superseded", "2 deployed")
	s.refuses(helm.Upgrade, "no install", map[string]any{"release": "none", "chart": parameters["chart"], "install": false},
		"does not exist", "helm-install")
}

func TestMaxHistoryAndKeepHistory(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"chart": s.save(newChart("1.0.0")), "maxHistory": int64(2)}
	for _, changeID := range []string{"1", "2", "3", "4"} {
		s.must(helm.Upgrade, changeID, parameters)
	}
	s.wantRecords("db", "3 superseded", "4 deployed")
	s.must(helm.Uninstall, "delete", map[string]any{"keepHistory": true})
	s.wantRecords("db", "3 superseded", "4 uninstalled")
	s.must(helm.Install, "create", parameters)
	s.wantRecords("db", "4 superseded", "5 deployed")
}

func TestUninstalledReleaseOwnsNoObjects(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	s.must(helm.Uninstall, "move", map[string]any{"keepHistory": true})
	s.createConfigMap("db-settings", nil)
	s.must(helm.Uninstall, "next change", map[string]any{"keepHistory": true})
	s.must(helm.Uninstall, "delete", nil)
	if s.configMap("db-settings") == nil {
		t.Error("a foreign object with the same name was deleted")
	}
}

// invalidTemplate returns a template whose object the API server rejects.
func invalidTemplate() *chart.File {
	text := "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: NOT_A_NAME\n"
	return &chart.File{Name: "templates/invalid.yaml", Data: []byte(text)}
}

func TestRetryReusesFailedRevision(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	broken := map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate()))}
	for range 2 {
		if _, err := s.finish(helm.Upgrade, "upgrade", broken); err == nil || !strings.Contains(err.Error(), "NOT_A_NAME") {
			t.Fatalf("the error is %v, want it to name the invalid object", err)
		}
		s.wantRecords("db", "1 deployed", "2 failed")
	}
	s.must(helm.Upgrade, "next upgrade", map[string]any{"chart": s.save(newChart("3.0.0"))})
	s.wantRecords("db", "1 superseded", "2 failed", "3 deployed")
}

func TestFailedRecordSurvivesFetchError(t *testing.T) {
	s := newSpoke(t)
	broken := map[string]any{"chart": s.save(newChart("1.0.0", invalidTemplate()))}
	s.fails(helm.Install, "create", broken, "NOT_A_NAME")
	if err := os.RemoveAll(filepath.Join(s.charts, "1.0.0")); err != nil {
		t.Fatal(err)
	}
	s.fails(helm.Install, "create", broken, "not in a directory that the agent allows")
	s.wantRecords("db", "1 failed")
	s.must(helm.Uninstall, "delete", nil)
	if s.configMap("db-settings") != nil {
		t.Error("the objects of the failed install were not deleted")
	}
}

func TestUninstallAfterFailedUpgrade(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	s.fails(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(withoutExtra("2.0.0", invalidHook("pre-upgrade")))}, "NOT_A_NAME")
	s.wantRecords("db", "1 deployed", "2 failed")
	s.must(helm.Uninstall, "delete", nil)
	s.wantRecords("db")
	if s.configMap("db-settings") != nil || s.configMap("db-extra") != nil {
		t.Error("objects are left")
	}
}

func TestUpgradePrunesFailedRevision(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(withoutExtra("1.0.0"))})
	s.fails(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(newChart("2.0.0", invalidHook("post-upgrade")))}, "NOT_A_NAME")
	if s.configMap("db-extra") == nil {
		t.Fatal("the upgrade failed before it created anything")
	}
	s.must(helm.Upgrade, "next upgrade", map[string]any{"chart": s.save(withoutExtra("3.0.0"))})
	if s.configMap("db-extra") != nil || s.configMap("db-settings") == nil {
		t.Error("the live objects do not match the chart")
	}
}

func TestRollbackOnFailureRunsOnce(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	broken := map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate())), "rollbackOnFailure": true}
	if _, err := s.finish(helm.Upgrade, "upgrade", broken); err == nil || !strings.Contains(err.Error(), "NOT_A_NAME") {
		t.Fatalf("the error is %v, want it to name the invalid object", err)
	}
	for range 2 {
		s.wantRecords("db", "1 superseded", "2 failed", "3 deployed")
		s.restart()
		s.refuses(helm.Upgrade, "upgrade", broken, "revision 2 failed", "NOT_A_NAME")
	}
	if data := s.configMap("db-settings"); data["version"] != "1.0.0" {
		t.Errorf("got settings %v, want those of revision 1", data)
	}
}

func TestForeignReleaseRequiresTakeOver(t *testing.T) {
	s := newSpoke(t)
	parameters := map[string]any{"release": "theirs", "chart": s.save(newChart("1.0.0"))}
	s.must(helm.Install, "create", parameters)
	s.component.UID, s.component.Name = "another", "web"
	s.refuses(helm.Install, "create", parameters, "theirs", "belongs to Component db", "takeOver")
	s.refuses(helm.Uninstall, "delete", map[string]any{"release": "theirs"}, "belongs to Component db")
	s.wantRecords("theirs", "1 deployed")

	manual := s.history("theirs")[0]
	manual.Version, manual.Labels = 2, nil
	if err := s.storage().Create(manual); err != nil {
		t.Fatal(err)
	}
	s.refuses(helm.Upgrade, "upgrade", parameters, "was not installed by Wheelwright")
	parameters["takeOver"] = true
	s.must(helm.Upgrade, "take over", parameters)
	s.must(helm.Uninstall, "delete", map[string]any{"release": "theirs"})
}

func TestAbandonedPendingReleaseIsUnlocked(t *testing.T) {
	foreign := func(record *release.Release) { record.Labels = nil }
	staleForeign := func(record *release.Release) {
		record.Labels = nil
		record.Info.LastDeployed = helmtime.Time{Time: time.Now().AddDate(0, 0, -1)}
	}
	ours := func(*release.Release) {}
	replaced := []string{"1 superseded", "2 deployed"}
	for name, test := range map[string]struct {
		status    release.Status
		change    func(*release.Release)
		wantError string
		want      []string
	}{
		"an install of an earlier change": {status: release.StatusPendingInstall, change: ours, want: replaced},
		"an upgrade of an earlier change": {status: release.StatusPendingUpgrade, change: ours, want: replaced},
		"a rollback of an earlier change": {status: release.StatusPendingRollback, change: ours, want: replaced},
		"foreign and stale":               {status: release.StatusPendingUpgrade, change: staleForeign, want: replaced},
		"foreign and recent": {
			status: release.StatusPendingUpgrade, change: foreign,
			wantError: "another operation is in progress", want: []string{"1 pending-upgrade"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSpoke(t)
			parameters := map[string]any{"chart": s.save(newChart("1.0.0")), "takeOver": true}
			s.must(helm.Install, "create", parameters)
			record := s.history("db")[0]
			record.Info.Status = test.status
			test.change(record)
			if err := s.storage().Update(record); err != nil {
				t.Fatal(err)
			}
			_, err := s.finish(helm.Upgrade, "upgrade", parameters)
			if (err != nil) != (test.wantError != "") || err != nil && !strings.Contains(err.Error(), test.wantError) {
				t.Errorf("the error is %v, want %q", err, test.wantError)
			}
			s.wantRecords("db", test.want...)
		})
	}
}

func TestInvalidParameters(t *testing.T) {
	s := newSpoke(t)
	for name, test := range map[string]struct {
		action     string
		parameters map[string]any
		want       string
	}{
		"no chart":           {helm.Install, map[string]any{}, "has no chart"},
		"an unknown field":   {helm.Install, map[string]any{"chart": "x", "vaules": map[string]any{}}, "no parameter vaules"},
		"an upgrade field":   {helm.Install, map[string]any{"chart": "x", "install": true}, "no parameter install"},
		"an install field":   {helm.Uninstall, map[string]any{"chart": "x"}, "no parameter chart"},
		"another namespace":  {helm.Install, map[string]any{"chart": "x", "namespace": "kube-system"}, "not the Component's"},
		"a bad release name": {helm.Install, map[string]any{"chart": "x", "release": "Big_Name"}, "Big_Name"},
		"a bad timeout":      {helm.Install, map[string]any{"chart": "x", "timeout": "soon"}, "not a duration"},
		"a long timeout":     {helm.Uninstall, map[string]any{"timeout": "61m"}, "at most 1h"},
		"no history":         {helm.Install, map[string]any{"chart": "x", "maxHistory": int64(0)}, "maxHistory"},
		"non-map values":     {helm.Install, map[string]any{"chart": "x", "values": "a=b"}, "values must be a struct"},
		"a wrong type":       {helm.Install, map[string]any{"chart": int64(3)}, "invalid parameters"},
		"no versions":        {helm.MigrateSchema, map[string]any{"chart": "x"}, "fromVersion"},
	} {
		t.Run(name, func(t *testing.T) {
			s.t = t
			s.refuses(test.action, "event", test.parameters, test.want)
		})
	}
}
