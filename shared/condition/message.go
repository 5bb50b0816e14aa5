package condition

import (
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/legacy"
)

// MaxMessage keeps a condition well below what the API server takes, since one that it refuses would never be seen.
const MaxMessage = 4096

// Message is text, cut where it is longer than a condition's message should be: what people put into a definition and its
// properties, and errors repeat, may be of any length.
func Message(text string) string {
	if len(text) <= MaxMessage {
		return text
	}
	return strings.ToValidUTF8(text[:MaxMessage], "") + "…"
}

// Count is a number with its noun, which takes an s where there is not exactly one.
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// NotJudged is what a condition says where another one, which is not True, kept the agent from judging it.
func NotJudged(other string) string {
	return fmt.Sprintf("Not evaluated: condition %s is not True.", other)
}

// NotApplied is what NotJudged is, for the condition Applied.
func NotApplied(other string) string {
	return fmt.Sprintf("Nothing was applied because condition %s is not True; what was applied before is kept.", other)
}

// IsReferral tells whether a message is one of NotJudged or NotApplied: another condition says what is wrong.
//
// Deprecated: use status.skippedConditions of the Component.
func IsReferral(message string) bool { return legacy.IsReferral(message) }
