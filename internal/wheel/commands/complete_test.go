package commands

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
)

func TestCompletion(t *testing.T) {
	f := newFixture(t)
	f.createAllKinds()
	hub, err := clusterClient("")
	if err != nil {
		t.Fatal(err)
	}
	if err := hub.Create(t.Context(), &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: f.namespace}}); err != nil {
		t.Fatal(err)
	}
	namespaceFlag := []string{"-n", f.namespace}
	for _, tc := range []struct {
		args []string
		want string
	}{
		{[]string{"get", ""}, "valdoperatorrelease"},
		{append(namespaceFlag, "get", "application", ""), "application"},
		{append(namespaceFlag, "get", "vor", ""), "valdoperatorrelease"},
		{append(namespaceFlag, "why", "component", ""), "component"},
		{append(namespaceFlag, "tree", "app", ""), "application"},
		{append(namespaceFlag, "rollout", "status", ""), "application"},
		{append(namespaceFlag, "rollout", "status", "application", ""), "application"},
		{append(namespaceFlag, "workflow", "logs", "component", ""), "component"},
		{[]string{"get", "-n", ""}, f.namespace},
		{[]string{"tree", "application", "x", "--cluster", ""}, f.namespace},
		{[]string{"keys", "--context", ""}, "spoke"},
		{[]string{"get", "-o", ""}, "jsonpath="},
		{[]string{"schema", "-o", ""}, "table"},
	} {
		if tc.args[0] == "-n" { // move the flag after the subcommand that defines it
			tc.args = append(append(slices.Clone(tc.args[2:len(tc.args)-1]), tc.args[:2]...), "")
		}
		root, out := rootCommand(), &bytes.Buffer{}
		root.SetOut(out)
		root.SetErr(&bytes.Buffer{})
		root.SetArgs(append([]string{cobra.ShellCompRequestCmd}, tc.args...))
		if err := root.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		var completions []string
		for line := range strings.Lines(out.String()) {
			word, _, _ := strings.Cut(strings.TrimSpace(line), "\t")
			completions = append(completions, word)
		}
		if !slices.Contains(completions, tc.want) {
			t.Errorf("%q: want %q among %q", tc.args, tc.want, completions)
		}
	}
}
