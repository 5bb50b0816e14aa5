package dispatch

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/spechash"
)

// NewObservedContent takes an object of another kind than ours, from which an operator on the cluster makes a Helm release. It cannot
// say at which revision it is, nor how that release is, so that an Observation travels with it, in the same work, which the agent
// answers.
//
// The place is what the object takes on its cluster, within its namespace. Of two owners that want one place the second is refused,
// whatever the names of their objects.
func NewObservedContent(object *unstructured.Unstructured, resource schema.GroupVersionResource, place string) (*Content, error) {
	content, err := NewContent(object, resource)
	if err != nil {
		return nil, err
	}
	if content.observation, err = newObservation(object); err != nil {
		return nil, err
	}
	content.workName = WorkName(object.GetKind(), object.GetNamespace(), place)
	sum := sha256.Sum256([]byte(content.digest + content.observation.digest))
	content.digest = hex.EncodeToString(sum[:])
	content.size += content.observation.size
	return content, nil
}

// newObservation is the Observation that speaks for an object.
func newObservation(object *unstructured.Unstructured) (*Content, error) {
	spec, _, err := unstructured.NestedFieldNoCopy(object.Object, "spec")
	if err != nil {
		return nil, fmt.Errorf("reading the spec of %s: %w", describe(object), err)
	}
	fields, _ := spec.(map[string]any)
	hash, err := spechash.Of(fields)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", describe(object), err)
	}
	return NewQuery(object.GetNamespace(), strings.ToLower(object.GetKind())+"-"+object.GetName(), corev1alpha1.ObservationSpec{
		Question: corev1alpha1.QuestionDeployed,
		Object:   &corev1alpha1.ObservedObject{APIVersion: object.GetAPIVersion(), Kind: object.GetKind(), Name: object.GetName(), SpecHash: hash},
	})
}
