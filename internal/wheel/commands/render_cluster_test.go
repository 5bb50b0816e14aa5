package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRenderManagedCluster(t *testing.T) {
	write := func(text string) string {
		file := filepath.Join(t.TempDir(), "file.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	const app = "../../../examples/deploy/clusters.yaml"
	cluster := write("{kind: ManagedCluster, metadata: {name: eu-1, labels: {region: eu, env: prod, size: '7'}}}")
	plain := write("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {region: {fromCluster: {label: region}}}}")
	for want, args := range map[string][]string{
		"host: shop.eu-1.eu.example.com":     {app, "--managed-cluster", cluster},
		"replicas: 7":                        {app, "--managed-cluster", cluster},
		"region: eu":                         {plain, "--managed-cluster", cluster},
		`the cluster has no label "region"`:  {app},
		"must have one ManagedCluster with ": {app, "--managed-cluster", plain},
	} {
		output, _, err := wheelRender(t, append(args, "--definitions=")...)
		if err != nil {
			output = err.Error()
		}
		if !strings.Contains(output, want) {
			t.Errorf("%v: want %q in:\n%s", args, want, output)
		}
	}
}
