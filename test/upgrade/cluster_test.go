package upgrade

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/pods"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/internal/released"
)

// Objects are read untyped, so that a change of this checkout's types cannot hide a change of the API.
var (
	application = schema.FromAPIVersionAndKind("core.wheelwright.dev/v1alpha1", "Application")
	component   = schema.FromAPIVersionAndKind("core.wheelwright.dev/v1alpha1", "Component")
	space       = schema.FromAPIVersionAndKind("change.wheelwright.dev/v1alpha1", "Space")
	changeOrder = schema.FromAPIVersionAndKind("change.wheelwright.dev/v1alpha1", "ChangeOrder")
	valdRelease = schema.FromAPIVersionAndKind("vald.vdaas.org/v1", "ValdOperatorRelease")
	work        = schema.FromAPIVersionAndKind("work.open-cluster-management.io/v1", "ManifestWork")
	lease       = schema.FromAPIVersionAndKind("coordination.k8s.io/v1", "Lease")
	deployment  = schema.FromAPIVersionAndKind("apps/v1", "Deployment")
	statefulSet = schema.FromAPIVersionAndKind("apps/v1", "StatefulSet")
	job         = schema.FromAPIVersionAndKind("batch/v1", "Job")
	service     = schema.FromAPIVersionAndKind("v1", "Service")
	configMap   = schema.FromAPIVersionAndKind("v1", "ConfigMap")
	secret      = schema.FromAPIVersionAndKind("v1", "Secret")
)

type cluster struct {
	fleet.Cluster
	client client.WithWatch
	pods   *pods.Deployment
}

func (c *cluster) connect() (err error) {
	c.client, err = live.Connect(c.Config)
	return err
}

// deployment names Wheelwright's Deployment, and its Lease.
func (c *cluster) deployment() client.ObjectKey {
	if c == hub {
		return client.ObjectKey{Namespace: fleet.HubNamespace, Name: fleet.HubDeployment}
	}
	return client.ObjectKey{Namespace: fleet.AgentNamespace, Name: fleet.AgentDeployment}
}

// read returns a file's content with pairs of old and new text replaced.
func read(t *testing.T, file string, replacements ...string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	testkit.Must(t, err)
	for i := 0; i < len(replacements); i += 2 {
		if !strings.Contains(string(content), replacements[i]) {
			t.Fatalf("%s does not contain %q", file, replacements[i])
		}
	}
	return strings.NewReplacer(replacements...).Replace(string(content))
}

func (c *cluster) apply(t *testing.T, file string, replacements ...string) {
	t.Helper()
	testkit.Must(t, apply.Stream(t.Context(), c.Config, strings.NewReader(read(t, file, replacements...))))
}

// get returns the object NAMESPACE/NAME, which is empty if it does not exist.
func (c *cluster) get(t *testing.T, kind schema.GroupVersionKind, key string) *unstructured.Unstructured {
	t.Helper()
	namespace, name, _ := strings.Cut(key, "/")
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind)
	testkit.Must(t, client.IgnoreNotFound(c.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, object)))
	return object
}

func (c *cluster) list(t *testing.T, kind schema.GroupVersionKind, options ...client.ListOption) []unstructured.Unstructured {
	t.Helper()
	list := listOf(kind)
	testkit.Must(t, c.client.List(t.Context(), list, options...))
	return list.Items
}

func listOf(kind schema.GroupVersionKind) *unstructured.UnstructuredList {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	return list
}

// set changes the field of an Application at a JSON pointer.
func set(t *testing.T, key, pointer, value string) {
	t.Helper()
	patch := fmt.Appendf(nil, `[{"op": "add", "path": %q, "value": %s}]`, pointer, value)
	testkit.Must(t, hub.client.Patch(t.Context(), hub.get(t, application, key), client.RawPatch(types.JSONPatchType, patch)))
}

// field prints the value at a dotted path, or "".
func field(object *unstructured.Unstructured, path string) string {
	if value, found, _ := unstructured.NestedFieldNoCopy(object.Object, strings.Split(path, ".")...); found {
		return fmt.Sprint(value)
	}
	return ""
}

// await waits until a field contains all texts.
func (c *cluster) await(t *testing.T, kind schema.GroupVersionKind, key, path string, texts ...string) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(context.Context) error {
		object := c.get(t, kind, key)
		for _, text := range texts {
			if got := field(object, path); !strings.Contains(got, text) {
				return fmt.Errorf("%s %s on %s: %s is %q, want %q; status: %s", kind.Kind, key, c.Name, path, got, text, field(object, "status"))
			}
		}
		return nil
	})
}

func isReady(object *unstructured.Unstructured) bool {
	var typed struct {
		Status struct{ Conditions []metav1.Condition }
	}
	encoded, _ := object.MarshalJSON() // it was decoded from JSON
	if json.Unmarshal(encoded, &typed) != nil {
		return false
	}
	ready := meta.FindStatusCondition(typed.Status.Conditions, condition.Ready)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == object.GetGeneration()
}

func (c *cluster) awaitReady(t *testing.T, kind schema.GroupVersionKind, key string) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(context.Context) error {
		if object := c.get(t, kind, key); !isReady(object) {
			return fmt.Errorf("%s %s on %s is not ready: %s", kind.Kind, key, c.Name, field(object, "status"))
		}
		return nil
	})
}

// wheel runs the version's command line tool in its folder. Words of line are arguments; more may contain spaces.
func (v version) wheel(t *testing.T, line string, more ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out, err := released.Output(ctx, v.dir, v.path("bin/wheel"), append(strings.Fields(line), more...)...)
	testkit.Must(t, err)
	return out
}
