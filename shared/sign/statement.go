package sign

import (
	"encoding/json"
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

const statementType = "application/vnd.wheelwright.dispatch+json"

// maxSpec limits the decompressed size of a spec, in bytes. A work holds 512 KiB of JSON.
const maxSpec = 8 << 20

// Subject identifies the only object that a statement is valid for.
type Subject struct {
	Cluster   string `json:"cluster"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

func (s Subject) String() string {
	return fmt.Sprintf("%s %s/%s on cluster %s", s.Kind, s.Namespace, s.Name, s.Cluster)
}

// Statement is the signed description of a dispatched object.
type Statement struct {
	Subject
	// Revision is the revision in the object's spec.
	Revision string `json:"revision"`
	// Sequence increases with each statement for a subject, to prevent replays.
	Sequence int64 `json:"sequence"`
	// Spec is the object's spec without its revision, as gzipped JSON.
	Spec []byte `json:"spec"`
	// Definitions is the digest of the chunk that has the spec's definitionSnapshot. If it is set, the spec has only the snapshot's name.
	Definitions string `json:"definitions,omitempty"`
	// Requires lists the capabilities without which an agent must reject the statement.
	Requires []string `json:"requires,omitempty"`
}

// payload is the encoded form of a Statement. Agents that predate Requires would ignore it, so a statement that requires anything has
// its spec in a field that they do not read. They fail to decode it, even if they do not verify signatures.
type payload struct {
	Statement
	GuardedSpec []byte `json:"guardedSpec,omitempty"`
}

func (s Statement) payload() payload {
	encoded := payload{Statement: s}
	if len(s.Requires) > 0 {
		encoded.Spec, encoded.GuardedSpec = nil, s.Spec
	}
	return encoded
}

// Verify returns the statement in envelope if a key of s signed it for subject.
func (s *KeySet) Verify(envelope *corev1alpha1.Envelope, subject Subject) (*Statement, error) {
	if err := verify(envelope, statementType, s.Keys); err != nil {
		return nil, err
	}
	statement, err := Unverified(envelope)
	if err == nil && statement.Subject != subject {
		return nil, fmt.Errorf("it was signed for %s", statement.Subject)
	}
	return statement, err
}

// Unverified returns the statement in envelope without checking its signatures.
func Unverified(envelope *corev1alpha1.Envelope) (*Statement, error) {
	decoded := &payload{}
	if err := json.Unmarshal(envelope.Payload, decoded); err != nil {
		return nil, fmt.Errorf("the signed statement cannot be read: %w", err)
	}
	if len(decoded.Requires) > 0 {
		decoded.Spec = decoded.GuardedSpec
	}
	return &decoded.Statement, nil
}

// DecodeSpec decodes the signed spec into spec.
func (s *Statement) DecodeSpec(spec any) error {
	if missing := capability.Missing(capability.Claim(), s.Requires...); len(missing) > 0 {
		return fmt.Errorf("the signed spec requires %s, which this version does not support: upgrade the agent", strings.Join(missing, ", "))
	}
	decompressed, err := gzipped.Decode(s.Spec, maxSpec)
	if err != nil {
		return fmt.Errorf("the signed spec: %w", err)
	}
	if err := json.Unmarshal(decompressed, spec); err != nil {
		return fmt.Errorf("the signed spec cannot be read: %w", err)
	}
	return nil
}
