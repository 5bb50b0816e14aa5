package lifecycle

import (
	"bytes"
	"encoding/json"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/exact"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

// Size limits, in bytes, of the properties stored in the status for the next change.
const (
	// maxPlain is the limit for readable properties. Larger ones are compressed.
	maxPlain = 64 << 10
	// maxCompressed lets the base64 properties of two changes and a 1 MiB spec fit into the API server's limit of 1.5
	// MiB.
	maxCompressed = 160 << 10
)

// InputsOf returns the inputs that determine a Component's rendered output. work has the resolved properties, and
// written the unresolved ones from the spec.
func InputsOf(component types.UID, work evaluate.Work, written []byte, hasher keyedhash.Hasher) corev1alpha1.ProcessedInputs {
	owner := []byte(component)
	inputs := corev1alpha1.ProcessedInputs{
		APIVersion:     work.Definition.APIVersion,
		DefinitionHash: work.Definition.Hash(),
		PropertiesHash: hasher.Hash(owner, canonical(work.Properties)),
	}
	traits := [][]byte{owner}
	for _, trait := range work.Traits {
		traits = append(traits, []byte(trait.Type), []byte(trait.Definition.Hash()), canonical(trait.Properties))
	}
	if len(work.Traits) > 0 {
		inputs.TraitsHash = hasher.Hash(traits...)
	}
	keepProperties(&inputs, written)
	return inputs
}

// keepProperties stores the unresolved properties in inputs, unless they are too large.
func keepProperties(inputs *corev1alpha1.ProcessedInputs, written []byte) {
	if len(written) == 0 {
		return
	}
	if len(written) <= maxPlain {
		inputs.Properties = &runtime.RawExtension{Raw: written}
		return
	}
	if compressed := gzipped.Encode(written); len(compressed) <= maxCompressed {
		inputs.CompressedProperties = compressed
	}
}

// KeptProperties returns the unresolved properties, or nil if they were not stored.
func KeptProperties(inputs corev1alpha1.ProcessedInputs) []byte {
	if len(inputs.CompressedProperties) == 0 {
		return corev1alpha1.Raw(inputs.Properties)
	}
	written, _ := gzipped.Decode(inputs.CompressedProperties, cue.MaxPropertiesBytes) // treat corrupt data as absent
	return written
}

// canonical returns raw with sorted keys, so that equal values compare equal.
func canonical(raw []byte) []byte {
	var value any
	if len(raw) == 0 || exact.Decode(raw, &value) != nil {
		return raw
	}
	if fields, ok := value.(map[string]any); ok && len(fields) == 0 {
		return nil // an empty object equals absent properties
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		return raw
	}
	return encoded
}

// sameProperties compares the resolved properties, or the unresolved ones if the hashes have different keys.
func sameProperties(a, b corev1alpha1.ProcessedInputs) bool {
	if a.ContentHash != b.ContentHash {
		return false
	}
	if keyedhash.SameKey(a.PropertiesHash, b.PropertiesHash) {
		return a.PropertiesHash == b.PropertiesHash
	}
	return bytes.Equal(canonical(KeptProperties(a)), canonical(KeptProperties(b)))
}

// sameAsWritten reports whether inputs differ at most in the values that their properties take from elsewhere.
func sameAsWritten(a, b corev1alpha1.ProcessedInputs) bool {
	written := canonical(KeptProperties(a))
	return a.DefinitionHash == b.DefinitionHash && a.ContentHash == b.ContentHash && sameTraits(a, b) &&
		(len(written) > 0 || sameProperties(a, b)) && bytes.Equal(written, canonical(KeptProperties(b)))
}

// sameTraits treats hashes with different keys as equal, so that a lost key does not upgrade every Component.
func sameTraits(a, b corev1alpha1.ProcessedInputs) bool {
	if a.TraitsHash == "" || b.TraitsHash == "" || keyedhash.SameKey(a.TraitsHash, b.TraitsHash) {
		return a.TraitsHash == b.TraitsHash
	}
	return true
}
