package apply

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/internal/drift"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/internal/component/retain"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Object is a desired object with its namespace resolved.
type Object struct {
	Output cue.Output
	Key    object.Key
	// Hash of the object's content.
	Hash string
	// Policy is parsed from the object's annotations.
	Policy Policy
	// Ignored are the fields that keep their live values.
	Ignored ignore.Paths
	// Applied is true for an apply-once object that has been applied.
	Applied bool
	// KeepsDrift preserves manual changes unless the rendering changes. With it, WasDelivered is set if the object was
	// applied for the current change.
	KeepsDrift, WasDelivered bool
	// Unwatched forces a live read, since the cache may not reflect a recent write.
	Unwatched bool
	// Runs is set for a Job that runs once for each version of its manifest.
	Runs *jobrun.Runs

	// mustBeNew makes an apply conflict with an existing object.
	mustBeNew bool
	// keepsAnnotations is set for a Deployment that is adopted, until its rendering changes.
	keepsAnnotations bool
}

// Resolve looks up the scope of each output, and defaults its namespace to the Component's. It returns a Failure for
// each output that has an unserved kind, duplicates another output, or has invalid annotations (*PolicyError), and
// resolves the rest.
func Resolve(mapper meta.RESTMapper, outputs []cue.Output, namespace string) ([]Object, []Failure) {
	var objects []Object
	var failures []Failure
	renderedBy := map[object.Key]string{}
	for _, output := range outputs {
		resolved, err := resolve(mapper, output, namespace)
		if first, taken := renderedBy[resolved.Key]; err == nil && taken {
			err = fmt.Errorf("is rendered by the outputs %s and %s: give one of them another name", first, output.Name)
		}
		if err != nil {
			failures = append(failures, Failure{Key: object.KeyOf(output.Object), Err: err})
			continue
		}
		renderedBy[resolved.Key] = output.Name
		objects = append(objects, resolved)
	}
	return objects, failures
}

// KeyFor returns the key of a rendered object on the cluster. An unknown kind is assumed to be namespaced.
func KeyFor(mapper meta.RESTMapper, rendered *unstructured.Unstructured, namespace string) object.Key {
	key, kind := object.KeyOf(rendered), rendered.GroupVersionKind()
	if mapping, err := mapper.RESTMapping(kind.GroupKind(), kind.Version); err == nil && mapping.Scope.Name() == meta.RESTScopeNameRoot {
		key.Namespace = ""
	} else if key.Namespace == "" {
		key.Namespace = namespace
	}
	return key
}

func resolve(mapper meta.RESTMapper, output cue.Output, namespace string) (Object, error) {
	kind := output.Object.GroupVersionKind()
	if output.Object.IsList() && strings.HasSuffix(kind.Kind, "List") {
		return Object{}, errors.New("is a list of objects: make each of its items an output")
	}
	mapping, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) {
		return Object{}, fmt.Errorf("the cluster serves no kind %s in %s: install its CustomResourceDefinition", kind.Kind, kind.GroupVersion())
	}
	if err != nil {
		return Object{}, fmt.Errorf("looking up kind %s: %w", kind, err)
	}
	switch namespaced := mapping.Scope.Name() == meta.RESTScopeNameNamespace; {
	case namespaced && output.Object.GetNamespace() == "":
		output.Object.SetNamespace(namespace)
	case !namespaced:
		output.Object.SetNamespace("")
	}
	encodeStringData(output.Object)
	policy, err := policyOf(output.Object.GetAnnotations())
	policy.Retain = policy.Retain || retain.Is(output.Object)
	if err != nil {
		return Object{}, err
	}
	hash, err := object.Hash(output.Object)
	if err != nil {
		return Object{}, err
	}
	drift.DropAggregatedRules(output.Object)
	return Object{Output: output, Key: object.KeyOf(output.Object), Hash: hash, Policy: policy}, nil
}

// encodeStringData moves a Secret's stringData to data, as the API server does. Otherwise no manager would own the
// keys, and removed keys would never be pruned. Non-string values are left for the API server to reject.
func encodeStringData(rendered *unstructured.Unstructured) {
	if rendered.GroupVersionKind() != corev1.SchemeGroupVersion.WithKind("Secret") {
		return
	}
	stringData, found, err := unstructured.NestedStringMap(rendered.Object, "stringData")
	data, ok := rendered.Object["data"].(map[string]any)
	if err != nil || !found || !ok && rendered.Object["data"] != nil {
		return
	}
	data = maps.Clone(data)
	if data == nil {
		data = map[string]any{}
	}
	for key, value := range stringData {
		data[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	delete(rendered.Object, "stringData")
	rendered.Object["data"] = data
}
