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

// TestCompletion asks as a shell does.
func TestCompletion(t *testing.T) {
	w := newWorld(t)
	w.oneOfEach()
	hub, err := clusterClient("")
	if err != nil {
		t.Fatal(err)
	}
	if err := hub.Create(t.Context(), &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: w.namespace}}); err != nil {
		t.Fatal(err)
	}
	in := []string{"-n", w.namespace}
	for _, tc := range []struct {
		args []string
		want string
	}{
		{[]string{"get", ""}, "valdoperatorrelease"},
		{append(in, "get", "application", ""), "application"},
		{append(in, "get", "vor", ""), "valdoperatorrelease"},
		{append(in, "why", "component", ""), "component"},
		{append(in, "tree", "app", ""), "application"},
		{append(in, "rollout", "status", ""), "application"},
		{append(in, "rollout", "status", "application", ""), "application"},
		{append(in, "workflow", "logs", "component", ""), "component"},
		{[]string{"get", "-n", ""}, w.namespace},
		{[]string{"tree", "application", "x", "--cluster", ""}, w.namespace},
		{[]string{"keys", "--context", ""}, "spoke"},
		{[]string{"get", "-o", ""}, "jsonpath="},
		{[]string{"schema", "-o", ""}, "table"},
	} {
		if tc.args[0] == "-n" { // behind the command, which has the flag
			tc.args = append(append(slices.Clone(tc.args[2:len(tc.args)-1]), tc.args[:2]...), "")
		}
		root, out := rootCommand(), &bytes.Buffer{}
		root.SetOut(out)
		root.SetErr(&bytes.Buffer{})
		root.SetArgs(append([]string{cobra.ShellCompRequestCmd}, tc.args...))
		if err := root.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		var offered []string
		for line := range strings.Lines(out.String()) {
			word, _, _ := strings.Cut(strings.TrimSpace(line), "\t")
			offered = append(offered, word)
		}
		if !slices.Contains(offered, tc.want) {
			t.Errorf("%q: %q is not offered, but %q", tc.args, tc.want, offered)
		}
	}
}
