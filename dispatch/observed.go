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

// NewObservedContent wraps a third-party object that an operator on the cluster turns into a Helm release. The object
// reports neither its revision nor the release's health, so the same work carries an Observation, which the agent
// answers.
//
// The slot identifies what the object occupies in its namespace. If two owners want the same slot, the second is
// rejected, even if their objects have different names.
func NewObservedContent(object *unstructured.Unstructured, resource schema.GroupVersionResource, slot string) (*Content, error) {
	content, err := NewContent(object, resource)
	if err != nil {
		return nil, err
	}
	if content.observation, err = newObservation(object); err != nil {
		return nil, err
	}
	content.workName = WorkName(object.GetKind(), object.GetNamespace(), slot)
	sum := sha256.Sum256([]byte(content.digest + content.observation.digest))
	content.digest = hex.EncodeToString(sum[:])
	content.size += content.observation.size
	return content, nil
}

// newObservation returns the Observation that reports an object's health.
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
