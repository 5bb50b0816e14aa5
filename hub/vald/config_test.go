package vald

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"gopkg.in/inf.v0"
)

func compareConfigs(want, got *Config) string {
	same := cmp.Comparer(func(a, b *inf.Dec) bool { return a.Cmp(b) == 0 })
	return cmp.Diff(want, got, same, cmpopts.IgnoreUnexported(Config{}))
}

func TestConfigWithoutVariables(t *testing.T) {
	want := &Config{
		AgentPodsPerNode: 2, StorageClass: "standard", AccessMode: "ReadWriteOnce", VolumeRatio: inf.NewDec(15, 1), VolumeMinimum: 1 << 30,
		EnableIngress: true, GatewayServiceType: "NodePort", LogLevel: "warn", DiscovererMaxSurge: "30%", DiscovererMaxUnavailable: "0%",
	}
	config := environment{}.config(t)
	if diff := compareConfigs(want, config); diff != "" {
		t.Error(diff)
	}
	if agent, _ := config.template.spec["agent"].(object); agent["podManagementPolicy"] != "Parallel" {
		t.Errorf("template = %v, want the built-in one", config.template)
	}
}

func TestConfig(t *testing.T) {
	want := &Config{
		RequireNodePoolMatch: true, NodePoolLabelPrefix: "vald.vdaas.org", AgentPodsPerNode: 3, StorageClass: "fast", AccessMode: "ReadWriteOncePod",
		VolumeRatio: inf.NewDec(2, 0), VolumeMinimum: 1, IngressAnnotations: map[string]string{"example.com/a": "yes", "b": "1.10"},
		GatewayServiceType: "ClusterIP", LogLevel: "debug", DiscovererMaxSurge: "1", DiscovererMaxUnavailable: "50%",
	}
	got := environment{
		"REQUIRE_NODEPOOL_MATCH", "true", "NODEPOOL_LABEL_PREFIX", "vald.vdaas.org", "AGENT_PODS_PER_NODE", "3", "DEFAULT_STORAGE_CLASS", "fast",
		"DEFAULT_ACCESS_MODE", "ReadWriteOncePod", "PV_BUFFER_RATIO", "2.0", "PV_MIN_SIZE_BYTES", "1", "ENABLE_INGRESS", "0",
		"GATEWAY_INGRESS_ANNOTATIONS", "example.com/a: yes\nb: 1.10", "GATEWAY_SERVICE_TYPE", "ClusterIP", "VRS_LOG_LEVEL", "debug",
		"DISCOVERER_DS_MAX_SURGE", "1", "DISCOVERER_DS_MAX_UNAVAILABLE", "50%",
	}.config(t)
	if diff := compareConfigs(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestConfigErrors(t *testing.T) {
	for name, tc := range map[string]struct{ value, want string }{
		"DEFAULT_VRS_PATH":              {"testdata/none.yaml", "it must name the file of a ValdRelease: open testdata/none.yaml"},
		"REQUIRE_NODEPOOL_MATCH":        {"yes", "it must be true or false"},
		"NODEPOOL_LABEL_PREFIX":         {"vald/", "it must be the prefix of a label, such as vald.vdaas.org"},
		"AGENT_PODS_PER_NODE":           {"0", "it must be a whole number from 1 to 1000"},
		"DEFAULT_STORAGE_CLASS":         {"Fast", "it must be the name of an object: lower-case letters, digits, '-' and '.'"},
		"DEFAULT_ACCESS_MODE":           {"RWO", "it must be one of ReadWriteOnce, ReadWriteOncePod, ReadWriteMany, ReadOnlyMany"},
		"PV_BUFFER_RATIO":               {"1,5", "it must be a number above 0, such as 1.5"},
		"PV_MIN_SIZE_BYTES":             {"1Gi", "it must be a whole number from 1 to 1152921504606846976"},
		"ENABLE_INGRESS":                {"on", "it must be true or false"},
		"GATEWAY_INGRESS_ANNOTATIONS":   {"a=b", "it must be a map of strings in YAML, such as {example.com/a: b}"},
		"GATEWAY_SERVICE_TYPE":          {"nodeport", "it must be one of NodePort, ClusterIP, LoadBalancer"},
		"VRS_LOG_LEVEL":                 {"warning", "it must be one of debug, info, warn, error, fatal"},
		"DISCOVERER_DS_MAX_SURGE":       {"30 %", "it must be a number of pods, such as 1, or a percentage, such as 30%"},
		"DISCOVERER_DS_MAX_UNAVAILABLE": {"-1", "it must be a number of pods, such as 1, or a percentage, such as 30%"},
	} {
		_, err := ReadConfig(environment{name, tc.value}.get)
		if want := name + ` is "` + tc.value + `": ` + tc.want; err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got  %v\nwant %s", err, want)
		}
	}
	_, err := ReadConfig(environment{"AGENT_PODS_PER_NODE", "x", "ENABLE_INGRESS", "x"}.get)
	if err == nil || !strings.Contains(err.Error(), "AGENT_PODS_PER_NODE") || !strings.Contains(err.Error(), "ENABLE_INGRESS") {
		t.Errorf("got %v", err)
	}
}

func TestTemplateIsChecked(t *testing.T) {
	file := filepath.Join(t.TempDir(), "vrs.yaml")
	const kind = "apiVersion: vald.vdaas.org/v1\nkind: ValdRelease\n"
	for content, want := range map[string]string{
		"a: b: c":                           "the file is not YAML",
		"":                                  "the file must contain a ValdRelease of vald.vdaas.org/v1",
		"apiVersion: v1\nkind: Pod":         "the file must contain a ValdRelease of vald.vdaas.org/v1",
		kind + "spec: 3":                    "the file does not contain a valid ValdRelease: its spec must be a map",
		kind + "agent: {}":                  "the file has agent next to spec: put all settings under spec",
		kind + "metadata: {labels: {a: 1}}": `the file does not contain a valid ValdRelease: its labels must be strings, but "a" is not: put it in quotes`,
		kind:                                "",
	} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := ReadConfig(environment{"DEFAULT_VRS_PATH", file}.get)
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), `DEFAULT_VRS_PATH is "`+file+`": `+want)) {
			t.Errorf("%q: got %v, want %s", content, err, want)
		}
	}
}

func TestEveryVariableIsDocumented(t *testing.T) {
	content, err := os.ReadFile("../../docs/vald.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, setting := range new(Config).settings() {
		row := strings.Replace("| `"+setting.name+"` | `"+setting.fallback+"` |", "`` ", "", 1)
		if !strings.Contains(string(content), row) {
			t.Errorf("docs/vald.md lacks %s", row)
		}
	}
}
