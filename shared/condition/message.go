package condition

import (
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/legacy"
)

// MaxMessage limits the length of a message. It is well below the API server's limit, because a rejected status would
// hide the condition.
const MaxMessage = 4096

// Message truncates text to MaxMessage bytes. Errors can quote user-supplied definitions and properties of any length.
func Message(text string) string {
	if len(text) <= MaxMessage {
		return text
	}
	return strings.ToValidUTF8(text[:MaxMessage], "") + "…"
}

// Count formats n with noun, adding an "s" unless n is 1.
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// NotJudged returns the message for a condition that was not evaluated because the condition other is not True.
func NotJudged(other string) string {
	return fmt.Sprintf("Not evaluated: condition %s is not True.", other)
}

// NotApplied is like NotJudged, for the Applied condition.
func NotApplied(other string) string {
	return fmt.Sprintf("Nothing was applied because condition %s is not True; what was applied before is kept.", other)
}

// IsReferral reports whether message came from NotJudged or NotApplied, and so refers to another condition.
//
// Deprecated: use status.skippedConditions of the Component.
func IsReferral(message string) bool { return legacy.IsReferral(message) }
