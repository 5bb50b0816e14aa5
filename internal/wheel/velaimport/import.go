package velaimport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	strictjson "sigs.k8s.io/json"

	"wheelwright.dev/wheelwright/internal/platform/yamlstream"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const velaGroup = "core.oam.dev"

// pauseLabel stops KubeVela from reconciling an Application while it is "true".
const pauseLabel = "controller.core.oam.dev/pause"

// Result is the outcome for one object of the input.
type Result struct {
	// Object is its kind and name.
	Object string
	// Applications replace it. There are several if it deploys to several namespaces, or to clusters that no single placement selects.
	Applications []*corev1alpha1.Application
	// Gaps are the parts that were not converted, each with its nearest equivalent. If there are any, the Applications are paused.
	Gaps []string
	// Notes are hints to read before applying the Applications, or the reason why an object was skipped.
	Notes []string
	// Err is why an object cannot be read or converted at all.
	Err error
}

// Convert converts the Applications among the documents, which can also hold the Policy and Workflow objects that they refer to.
// localCluster is the ManagedCluster that KubeVela calls local.
func Convert(input []yamlstream.Document, localCluster string) []Result {
	shared := map[string]*unstructured.Unstructured{}
	for _, document := range input {
		if object := (&unstructured.Unstructured{Object: document.Object}); isShared(object) {
			shared[sharedKey(object.GetKind(), object.GetNamespace(), object.GetName())] = object
		}
	}
	var results []Result
	referenced := map[string]bool{}
	for _, document := range input {
		object := &unstructured.Unstructured{Object: document.Object}
		result := Result{Object: strings.TrimSpace(object.GetKind() + " " + strings.TrimPrefix(object.GetNamespace()+"/"+object.GetName(), "/"))}
		switch kind := object.GroupVersionKind(); {
		case document.Err != nil:
			result.Err = document.Err
		case isShared(object):
			continue
		case kind.Group == velaGroup && kind.Kind == "Application":
			c := &converter{result: &result, shared: shared, referenced: referenced, localCluster: localCluster, applied: map[string][]string{}}
			result.Applications, result.Err = c.convert(object)
		case kind.Group == velaGroup && strings.HasSuffix(kind.Kind, "Definition"):
			result.Notes = []string{"use wheel def import for definitions"}
		default:
			result.Notes = []string{"it is not an Application of " + velaGroup}
		}
		results = append(results, result)
	}
	for _, key := range slices.Sorted(maps.Keys(shared)) {
		if !referenced[key] {
			results = append(results, Result{Object: key, Notes: []string{"no converted Application refers to it"}})
		}
	}
	return results
}

func isShared(object *unstructured.Unstructured) bool {
	kind := object.GroupVersionKind()
	return kind.Group == velaGroup && (kind.Kind == "Policy" || kind.Kind == "Workflow")
}

func sharedKey(kind, namespace, name string) string {
	return kind + " " + cmp.Or(namespace, "default") + "/" + name
}

// converter converts one Application.
type converter struct {
	result       *Result
	shared       map[string]*unstructured.Unstructured
	referenced   map[string]bool // the keys of shared that some Application has read
	localCluster string
	source       application

	// deployments are what the workflow does, in order.
	deployments []deployment
	// applied has the components that each step applies or waits for, by the step's name.
	applied map[string][]string
	// usedPolicies are the names of the policies that some deployment has used.
	usedPolicies []string
	// deploySteps counts the steps of type deploy, and appliesComponents is set if another step applies single components.
	deploySteps       int
	appliesComponents bool
	// unknownSteps is set if some step may deploy in a way that is not known.
	unknownSteps bool
}

func (c *converter) convert(object *unstructured.Unstructured) ([]*corev1alpha1.Application, error) {
	if version := object.GroupVersionKind().Version; version != "v1beta1" {
		return nil, fmt.Errorf("its version is %s: export it as %s/v1beta1", version, velaGroup)
	}
	encoded, err := object.MarshalJSON()
	if err == nil {
		err = c.decode("", encoded, &c.source)
	}
	if err != nil {
		return nil, err
	}
	if len(c.source.Spec.Components) == 0 {
		return nil, errors.New("it has no components; to run steps alone, use a WorkflowRun")
	}
	if err := c.checkComponents(); err != nil {
		return nil, err
	}
	c.checkPolicies()
	if err := c.followWorkflow(); err != nil {
		return nil, err
	}
	c.reportUnused()
	paused := c.source.Metadata.Labels[pauseLabel] == "true"
	if paused {
		c.note("it is paused, because it has the label %s: unset spec.paused to deliver it", pauseLabel)
	}
	delete(c.source.Metadata.Labels, pauseLabel) // already converted, so it must not be reported as left out
	applications, err := c.build()
	for _, app := range applications {
		app.Spec.Paused = paused || len(c.result.Gaps) > 0 // a gap can be an approval, or a policy that protects objects
	}
	return applications, err
}

// decode reads JSON, and reports each field that into does not have as a gap.
func (c *converter) decode(prefix string, encoded []byte, into any) error {
	if len(encoded) == 0 {
		return nil
	}
	unknown, err := strictjson.UnmarshalStrict(encoded, into, strictjson.DisallowUnknownFields)
	if err != nil {
		if typeErr := (*json.UnmarshalTypeError)(nil); errors.As(err, &typeErr) && typeErr.Type.Kind() == reflect.String {
			return fmt.Errorf("%s%s must be a string, not of type %s: put it in quotes", prefix, typeErr.Field, typeErr.Value)
		} else if typeErr != nil {
			return fmt.Errorf("%s%s cannot be of type %s", prefix, cmp.Or(typeErr.Field, "properties"), typeErr.Value)
		}
		return fmt.Errorf("%s%w", prefix, err)
	}
	for _, field := range unknown {
		c.gap("%s%v; it has no equivalent", prefix, field)
	}
	return nil
}

// sharedObject reads a Policy or a Workflow of the input.
func (c *converter) sharedObject(kind, name string, into any) error {
	key := sharedKey(kind, c.source.Metadata.Namespace, name)
	object := c.shared[key]
	if object == nil {
		return fmt.Errorf("it refers to %s, which is not in the input: add that object", key)
	}
	c.referenced[key] = true
	content := object.DeepCopy().Object
	for _, field := range []string{"apiVersion", "kind", "metadata"} {
		delete(content, field)
	}
	encoded, err := json.Marshal(content)
	if err != nil {
		return err
	}
	return c.decode(key+": ", encoded, into)
}

func (c *converter) gap(format string, args ...any) {
	c.result.Gaps = appendOnce(c.result.Gaps, fmt.Sprintf(format, args...))
}

func (c *converter) note(format string, args ...any) {
	c.result.Notes = appendOnce(c.result.Notes, fmt.Sprintf(format, args...))
}

func appendOnce(list []string, items ...string) []string {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}
