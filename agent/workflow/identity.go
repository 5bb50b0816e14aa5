package workflow

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// Identity uniquely identifies a step within a Component's change. It is stable across process restarts, so a step can
// find the objects that it created earlier.
type Identity struct {
	Component Component
	ChangeID  string
	Step      string
	// Call is the path of the action in the step's template, since one template may call several. Empty for the root.
	Call string
	// Attempt counts user restarts. A restarted step has a new identity.
	Attempt int32
}

// Replaces reports whether i supersedes before: it has the same Component, but a different change or attempt.
func (i Identity) Replaces(before Identity) bool {
	return i.Component.UID == before.Component.UID && (i.ChangeID != before.ChangeID || i.Attempt != before.Attempt)
}

// Hash returns the identity as 20 hex digits. Parts are length-prefixed to keep them unambiguous.
func (i Identity) Hash() string {
	sum := sha256.New()
	for _, part := range []string{string(i.Component.UID), i.ChangeID, i.Step, i.Call, fmt.Sprint(i.Attempt)} {
		fmt.Fprintf(sum, "%d:%s", len(part), part)
	}
	return hex.EncodeToString(sum.Sum(nil)[:10])
}
