package handover

import (
	"encoding/json"
	"fmt"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
	"wheelwright.dev/wheelwright/shared/sign"
)

const (
	// Annotation has the signed Statement on a Component, and the plain one on its work. It is not part of the content: changing it
	// keeps the revision and the generation, and older agents ignore it.
	Annotation = "core.wheelwright.dev/handover"
	// Kind is the kind of the signed subject, so that a Statement cannot be mistaken for a spec.
	Kind = "Handover"
)

// Statement names the Components that may want the objects of one Component.
type Statement struct {
	// Sequence orders the statements on a cluster. A successor with a higher one belongs to a later change.
	Sequence int64 `json:"sequence"`
	// Release is set if the Component is about to be withdrawn. Others can adopt all its objects.
	Release bool `json:"release,omitempty"`
	// Successors must record their desired objects before the Component deletes anything.
	Successors []Successor `json:"successors,omitempty"`
	// Unknown are Applications of the same Space whose components are not known yet. The hub replaces such a statement once they are.
	Unknown []string `json:"unknown,omitempty"`
}

// Successor is a Component with a particular content.
type Successor struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Digest is the prefix of every revision of that content.
	Digest string `json:"digest"`
}

// Encode returns the annotation of a work. It is empty for nil.
func (s *Statement) Encode() string {
	if s == nil {
		return ""
	}
	encoded, _ := json.Marshal(s) // it has only plain types
	return string(encoded)
}

// Of returns the statement in the annotations of a work, or nil.
func Of(annotations map[string]string) *Statement {
	var statement *Statement
	if annotations[Annotation] == "" || json.Unmarshal([]byte(annotations[Annotation]), &statement) != nil {
		return nil
	}
	return statement
}

// Sign returns the annotation of a Component, which is valid for one revision.
func (s *Statement) Sign(ring *sign.Ring, cluster, namespace, name, revision string) (string, error) {
	envelope, err := ring.Sign(sign.Statement{
		Subject:  sign.Subject{Cluster: cluster, Kind: Kind, Namespace: namespace, Name: name},
		Revision: revision, Sequence: s.Sequence, Spec: gzipped.Encode([]byte(s.Encode())),
	})
	if err != nil {
		return "", err
	}
	encoded, err := json.Marshal(envelope)
	return string(encoded), err
}

// Open decodes the annotation of a Component. verify checks its signature.
func Open(annotation string, verify func(*corev1alpha1.Envelope) (*sign.Statement, error)) (Statement, error) {
	var statement Statement
	envelope := &corev1alpha1.Envelope{}
	if err := json.Unmarshal([]byte(annotation), envelope); err != nil {
		return statement, fmt.Errorf("decoding annotation %s: %w", Annotation, err)
	}
	signed, err := verify(envelope)
	if err == nil {
		err = signed.DecodeSpec(&statement)
	}
	return statement, err
}
