// Package diagnosis sanitizes the message in which an agent reports why a Component is unhealthy. See Redact and Bound.
package diagnosis

import (
	"regexp"
	"strings"
	"unicode"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// sensitiveKey matches names that usually hold credentials.
const sensitiveKey = `[-\w.]*(?:password|passwd|token|secret|(?:api|access|secret|private)[-_]?key|credentials?)`

// quoted matches a double-quoted string, even if it is truncated.
const quoted = `"(?:[^"\\]|\\.)*"?`

// redactions match text that may hold credentials. The first group, and the second if there is one, are kept.
var redactions = []*regexp.Regexp{
	// A container's termination message may be the end of its log.
	regexp.MustCompile(`(?s)(exited with code -?\d+(?: \(\w+\))?: ).*`),
	// The API server repeats the whole object when it cannot decode a patch.
	regexp.MustCompile(`(patch: Invalid value: )` + quoted),
	regexp.MustCompile(`(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(-----END |$)`),
	regexp.MustCompile(`(\w://)[^/\s"]+(@)`),
	regexp.MustCompile(`(\w://[^\s"?]+\?)[^\s"]+`),
	regexp.MustCompile(`(?i)(\bbearer |authorization: basic )[-\w.~+/=]{8,}`),
	regexp.MustCompile(`()\beyJ[-\w]+\.[-\w]+\.[-\w]+`),
	regexp.MustCompile(`(?i)(` + sensitiveKey + `=)(?:` + quoted + `|'[^']*'|[^\s"]+)`),
	regexp.MustCompile(`(?i)("` + sensitiveKey + `": ?)` + quoted),
}

// Redact removes container output and text that looks like a credential. It is the second line of defense: the status of a Component
// already lacks the values that its properties took from Secrets.
func Redact(message string) string {
	for _, pattern := range redactions {
		message = pattern.ReplaceAllString(message, "${1}[redacted]${2}")
	}
	return message
}

// Bound returns one printable line of at most MaxCauseBytes. It omits the middle of a longer message, because the end has the pod's
// reason or the fix.
func Bound(message string) string {
	const head, gap = 400, " … "
	message = strings.Join(strings.FieldsFunc(strings.ToValidUTF8(message, ""), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
	if len(message) <= corev1alpha1.MaxCauseBytes {
		return message
	}
	tail := corev1alpha1.MaxCauseBytes - head - len(gap)
	return strings.ToValidUTF8(message[:head]+gap+message[len(message)-tail:], "")
}
