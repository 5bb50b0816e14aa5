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

// oneOfEach makes an object of each kind that can be listed, with the kind's word as its name.
func (w *world) oneOfEach() {
	w.t.Helper()
	vor := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(examples.Vald, &vor.Object); err != nil {
		w.t.Fatal(err)
	}
	vor.SetNamespace(w.namespace)
	vor.SetName("valdoperatorrelease")
	w.create(vor)
	for _, one := range []struct {
		kind kinds.Kind
		spec map[string]any
	}{
		{kinds.Application, map[string]any{"components": []any{map[string]any{"name": "web", "type": "site"}}, "placement": map[string]any{"clusters": []any{"dev-eu"}}}},
		{kinds.Component, map[string]any{"type": "site"}},
		{kinds.PackageRevision, map[string]any{"repository": "packagerevision", "packageName": "web", "workspaceName": "main"}},
		{kinds.Space, map[string]any{"package": map[string]any{"repository": "shop", "name": "web"}}},
		{kinds.ChangeOrder, map[string]any{"space": "space", "author": "alice", "workflow": map[string]any{"space": "workflow"}}},
	} {
		object := &unstructured.Unstructured{Object: map[string]any{"spec": one.spec}}
		object.SetGroupVersionKind(one.kind.GroupVersionKind)
		object.SetNamespace(w.namespace)
		object.SetName(nameOf(one.kind))
		w.create(object)
	}
}

// nameOf returns the name of the object of a kind that oneOfEach makes.
func nameOf(kind kinds.Kind) string {
	if kind.Kind == kinds.PackageRevision.Kind {
		return "packagerevision.web.main"
	}
	return kind.Word()
}

// Every kind is listed and shown in the same ways, with the same exit codes.
func TestGetIsAlikeForAllKinds(t *testing.T) {
	w := newWorld(t)
	if out, code := w.wheel(getCommand()); code != 0 || out != "" {
		t.Errorf("an empty namespace gives %d %s", code, out)
	}
	w.oneOfEach()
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
			{[]string{word, "nobody"}, 1, kind.Kind + " " + w.namespace + "/nobody is not on this cluster: wheel get " + word + " -A lists those that are"},
			{[]string{word, "-o", "xml"}, 1, `unknown output "xml": use wide, name, json, yaml or jsonpath=TEMPLATE`},
			{[]string{word, name, "-A"}, 1, "omit -A"},
			{[]string{word, "-A"}, 0, "NAMESPACE "},
		} {
			if out, code := w.wheel(getCommand(), tc.args...); code != tc.code || !strings.Contains(out, tc.want) {
				t.Errorf("get %q: exit code %d, want %d, and %q in\n%s", tc.args, code, tc.code, tc.want, out)
			}
		}
	}
	out, code := w.wheel(getCommand(), "-o", "name")
	if want := "application.core.wheelwright.dev/application\nvaldoperatorrelease.vald.vdaas.org/valdoperatorrelease\ncomponent.core.wheelwright.dev/component\npackagerevision.package.wheelwright.dev/packagerevision.web.main\n" +
		"space.change.wheelwright.dev/space\nchangeorder.change.wheelwright.dev/changeorder\n"; code != 0 || out != want {
		t.Errorf("all kinds together give %d %s", code, out)
	}
	w.shows(getCommand, nil, "APPLICATION HEALTHY", "VALDOPERATORRELEASE CLUSTERS", "COMPONENT TYPE")
	if out, code := w.wheel(getCommand(), "--watch"); code != 1 || !strings.Contains(out, "only one kind can be watched") {
		t.Errorf("all kinds are watched: %d %s", code, out)
	}
}

// As with kubectl, a context may name the namespace that is meant.
func TestTheContextChoosesTheNamespace(t *testing.T) {
	w := newWorld(t)
	w.oneOfEach()
	kubeconfig, err := clientcmd.LoadFromFile(os.Getenv("KUBECONFIG"))
	if err != nil {
		t.Fatal(err)
	}
	own := kubeconfig.Contexts[kubeconfig.CurrentContext].DeepCopy()
	own.Namespace = w.namespace
	kubeconfig.Contexts["own"] = own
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

func TestGetWatches(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.oneOfEach()
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "component"}}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	outputs, ended := map[string]*lockedBuffer{}, make(chan error)
	for _, format := range []string{"", "name"} {
		command, out := getCommand(), &lockedBuffer{}
		command.SetOut(out)
		command.SetArgs([]string{"component", "component", "-n", w.namespace, "--watch", "-o", format})
		outputs[format] = out
		go func() { ended <- command.ExecuteContext(ctx) }()
	}
	shows := func(format string, parts ...string) {
		t.Helper()
		testkit.Until(w.t, patience, "a change is shown", func() string { return missing(strings.Join(strings.Fields(outputs[format].String()), " "), parts...) })
	}
	const name = "component.core.wheelwright.dev/component"
	shows("", "NAME TYPE READY REASON AGE MESSAGE component site Unknown NotSeenYet")
	shows("name", name)
	w.patch(component, `{"spec": {"type": "shop"}}`)
	shows("", "component shop Unknown")
	if err := w.client.Delete(t.Context(), component, client.PropagationPolicy(metav1.DeletePropagationBackground)); err != nil {
		t.Fatal(err)
	}
	shows("", "component - False Deleted")
	shows("name", name+" "+name+" "+name)
	stop()
	for range outputs {
		if err := <-ended; err != nil {
			t.Errorf("an interruption, which is how it ends, is an error: %v", err)
		}
	}
}
