package dispatch

import (
	"crypto/rand"
	"encoding/hex"
)

const (
	digestPart     = 10
	randomBytes    = 8
	revisionLength = digestPart + 2*randomBytes
)

// newRevision generates a revision: a digest prefix, which users can compare, and 64 random bits. Reverted content
// (A→B→A) thus gets a new revision, and cannot inherit its earlier health.
func newRevision(c *Content) string {
	random := make([]byte, randomBytes)
	rand.Read(random) // never fails: crypto/rand crashes rather than return weak bits
	return c.digest[:digestPart] + hex.EncodeToString(random)
}

// FeedbackName returns the name of the feedback value for a revision's health. OCM stores values by name, without a
// generation, so a name shared by two revisions would report the old value for the new revision.
func FeedbackName(revision string) string { return "isHealthy-" + revision }

// FeedbackPath selects the health of exactly one revision from an object's status. It yields nothing until the spoke has
// processed that revision.
func FeedbackPath(revision string) string {
	return `.status.health[?(@.revision=="` + revision + `")].isHealthy`
}
