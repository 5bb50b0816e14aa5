package helm_test

import (
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"

	"wheelwright.dev/wheelwright/agent/helm"
)

func templateFile(name, text string) *chart.File {
	return &chart.File{Name: "templates/" + name + ".yaml", Data: []byte(text)}
}

func mergePatch(name, fields string) map[string]any {
	return map[string]any{"patch": "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}, " + fields + "}"}
}

func TestPatchesChangeObjectsAndHooks(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	chrt := newChart("1.0.0", crd(s.group(), "v1"),
		templateFile("hook", "{apiVersion: v1, kind: ConfigMap, metadata: {name: hook, annotations: {helm.sh/hook: 'pre-install,pre-upgrade'}}}"))
	with := func(patches ...any) map[string]any {
		return s.packaged(chrt, map[string]any{"patches": append([]any{}, patches...)})
	}
	s.must(helm.Upgrade, "install", with(
		mergePatch("hook", "data: {a: b}"), mergePatch("db-extra", "$patch: delete"),
		map[string]any{"target": map[string]any{"name": "db-.*"}, "patch": "- {op: replace, path: /data/size, value: patched}"},
	))
	if s.configMap("hook")["a"] != "b" || s.configMap("db-settings")["size"] != "patched" || s.configMap("db-extra") != nil {
		t.Errorf("the patches are not applied: %s", s.history("db")[0].Manifest)
	}

	s.retries(helm.Upgrade, "typo", with(mergePatch("db-setings", "data: {}")), "patches[0] (v1 ConfigMap db-setings) matches no object")
	s.retries(helm.Upgrade, "crd", with(map[string]any{"target": map[string]any{"kind": "Custom.*"}, "patch": "- {op: remove, path: /spec}"}), "crds")
	s.refuses(helm.Upgrade, "invalid", with(map[string]any{"patch": "- {op: remove, path: /spec}"}), "needs a target")
	s.wantRecords("db", "1 deployed")

	// A rollback keeps the patches of the revision that it goes back to.
	failing := with(mergePatch("db-settings", "data: {'not a key': a}"))
	failing["rollbackOnFailure"] = true
	s.fails(helm.Upgrade, "atomic", failing, "rolled back")
	if last := s.history("db")[2]; s.configMap("db-settings")["size"] != "patched" || !strings.Contains(last.Hooks[0].Manifest, "a: b") {
		t.Errorf("the rollback has %s and the hook %s", last.Manifest, last.Hooks[0].Manifest)
	}

	optional := mergePatch("none", "data: {}")
	optional["optional"] = true
	s.must(helm.Upgrade, "removed", with(optional))
	if len(s.configMap("hook")) > 0 || s.configMap("db-settings")["size"] != "small" || s.configMap("db-extra") == nil {
		t.Error("the patches still have an effect after their removal")
	}
}
