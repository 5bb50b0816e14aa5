package commands

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// createAllKinds creates an object of each listable kind, named by nameOf.
func (f *fixture) createAllKinds() {
	f.t.Helper()
	vor := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(examples.Vald, &vor.Object); err != nil {
		f.t.Fatal(err)
	}
	vor.SetNamespace(f.namespace)
	vor.SetName("valdoperatorrelease")
	f.create(vor)
	for _, entry := range []struct {
		kind kinds.Kind
		spec map[string]any
	}{
		{kinds.Application, map[string]any{"components": []any{map[string]any{"name": "web", "type": "site"}}, "placement": map[string]any{"clusters": []any{"dev-eu"}}}},
		{kinds.Component, map[string]any{"type": "site"}},
		{kinds.PackageRevision, map[string]any{"repository": "packagerevision", "packageName": "web", "workspaceName": "main"}},
		{kinds.Space, map[string]any{"package": map[string]any{"repository": "shop", "name": "web"}}},
		{kinds.ChangeOrder, map[string]any{"space": "space", "author": "alice", "workflow": map[string]any{"space": "workflow"}}},
	} {
		object := &unstructured.Unstructured{Object: map[string]any{"spec": entry.spec}}
		object.SetGroupVersionKind(entry.kind.GroupVersionKind)
		object.SetNamespace(f.namespace)
		object.SetName(nameOf(entry.kind))
		f.create(object)
	}
}

// nameOf returns the name that createAllKinds uses for a kind.
func nameOf(kind kinds.Kind) string {
	if kind.Kind == kinds.PackageRevision.Kind {
		return "packagerevision.web.main"
	}
	return kind.Word()
}

// Every kind is listed and shown in the same ways, with the same exit codes.
func TestGetAllKinds(t *testing.T) {
	f := newFixture(t)
	if out, code := f.wheel(getCommand()); code != 0 || out != "" {
		t.Errorf("empty namespace: got %d %s", code, out)
	}
	f.createAllKinds()
	for _, kind := range kinds.All {
		word, name := kind.Word(), nameOf(kind)
		full := word + "." + kind.Group + "/" + name + "\n"
		for _, tc := range []struct {
			args []string
			code int
			want string
		}{
			{[]string{word}, 0, "NAME "},
			{[]string{kind.Aliases[0], name}, 0, ""},
			{[]string{word, "-o", "wide"}, 0, map[string]string{"Application": "UPDATED", "Component": "REVISION", "ValdOperatorRelease": "PHASE", "PackageRevision": "REPOSITORY", "Space": "SYNCED"}[kind.Kind]},
			{[]string{word, "-o", "name"}, 0, full},
			{[]string{word, name, "-o", "name"}, 0, full},
			{[]string{word, "-o", "json"}, 0, `"kind": "List"`},
			{[]string{word, name, "-o", "yaml"}, 0, "\nkind: " + kind.Kind + "\n"},
			{[]string{word, "-o", "jsonpath={.items[*].metadata.name}"}, 0, word},
			{[]string{word, name, "-o", "jsonpath={.metadata.name}"}, 0, word},
			{[]string{word, "missing"}, 1, kind.Kind + " " + f.namespace + "/missing is not on this cluster: wheel get " + word + " -A lists the existing ones"},
			{[]string{word, "-o", "xml"}, 1, `unknown output "xml": use wide, name, json, yaml or jsonpath=TEMPLATE`},
			{[]string{word, name, "-A"}, 1, "omit -A"},
			{[]string{word, "-A"}, 0, "NAMESPACE "},
		} {
			if out, code := f.wheel(getCommand(), tc.args...); code != tc.code || !strings.Contains(out, tc.want) {
				t.Errorf("get %q: exit code %d, want %d, and %q in\n%s", tc.args, code, tc.code, tc.want, out)
			}
		}
	}
	out, code := f.wheel(getCommand(), "-o", "name")
	if want := "application.core.wheelwright.dev/application\nvaldoperatorrelease.vald.vdaas.org/valdoperatorrelease\ncomponent.core.wheelwright.dev/component\npackagerevision.package.wheelwright.dev/packagerevision.web.main\n" +
		"space.change.wheelwright.dev/space\nchangeorder.change.wheelwright.dev/changeorder\n"; code != 0 || out != want {
		t.Errorf("all kinds: got %d %s", code, out)
	}
	f.awaitOutput(getCommand, nil, "APPLICATION HEALTHY", "VALDOPERATORRELEASE CLUSTERS", "COMPONENT TYPE")
	if out, code := f.wheel(getCommand(), "--watch"); code != 1 || !strings.Contains(out, "only one kind can be watched") {
		t.Errorf("watching all kinds: got %d %s", code, out)
	}
}

func TestNamespaceDefaultsToContext(t *testing.T) {
	f := newFixture(t)
	f.createAllKinds()
	kubeconfig, err := clientcmd.LoadFromFile(os.Getenv("KUBECONFIG"))
	if err != nil {
		t.Fatal(err)
	}
	kubeContext := kubeconfig.Contexts[kubeconfig.CurrentContext].DeepCopy()
	kubeContext.Namespace = f.namespace
	kubeconfig.Contexts["own"] = kubeContext
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "kubeconfig"))
	if err := clientcmd.WriteToFile(*kubeconfig, os.Getenv("KUBECONFIG")); err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"application.core.wheelwright.dev/application\n": {"get", "app", "-o", "name", "--context", "own"},
		"":                  {"get", "app", "-o", "name", "--context", "own", "-n", "default"},
		"application\n:4\n": {cobra.ShellCompRequestCmd, "get", "app", "--context", "own", ""},
	} {
		root, out := rootCommand(), &bytes.Buffer{}
		root.SetOut(out)
		root.SetErr(&bytes.Buffer{})
		root.SetArgs(args)
		if err := root.ExecuteContext(t.Context()); err != nil || out.String() != want {
			t.Errorf("%q: got %q, %v", args, out.String(), err)
		}
	}
}

func TestGetWatch(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.createAllKinds()
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "component"}}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	outputs, done := map[string]*lockedBuffer{}, make(chan error)
	for _, format := range []string{"", "name"} {
		command, out := getCommand(), &lockedBuffer{}
		command.SetOut(out)
		command.SetArgs([]string{"component", "component", "-n", f.namespace, "--watch", "-o", format})
		outputs[format] = out
		go func() { done <- command.ExecuteContext(ctx) }()
	}
	awaitOutput := func(format string, parts ...string) {
		t.Helper()
		testkit.Until(f.t, waitTimeout, "a change is shown", func() string { return missing(strings.Join(strings.Fields(outputs[format].String()), " "), parts...) })
	}
	const name = "component.core.wheelwright.dev/component"
	awaitOutput("", "NAME TYPE READY REASON AGE MESSAGE component site Unknown NotSeenYet")
	awaitOutput("name", name)
	f.patch(component, `{"spec": {"type": "shop"}}`)
	awaitOutput("", "component shop Unknown")
	if err := f.client.Delete(t.Context(), component, client.PropagationPolicy(metav1.DeletePropagationBackground)); err != nil {
		t.Fatal(err)
	}
	awaitOutput("", "component - False Deleted")
	awaitOutput("name", name+" "+name+" "+name)
	stop()
	for range outputs {
		if err := <-done; err != nil {
			t.Errorf("unexpected error after an interrupt: %v", err)
		}
	}
}
