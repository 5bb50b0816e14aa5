package cue

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// maxComponentName bounds the name of a Component, which is a label value too.
const maxComponentName = 63

// hashSuffix is the length of the suffix that Label appends.
const hashSuffix = 9

// Label converts text to a DNS label. Text that is invalid or longer than maxLen is sanitized, truncated to maxLen and
// suffixed with a hash.
func Label(text string, maxLen int) string {
	lower := strings.ToLower(text)
	if len(validation.IsDNS1123Label(lower)) == 0 && len(lower) <= maxLen {
		return lower
	}
	sanitized := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r == '-' {
			return r
		}
		return '-'
	}, lower)
	sum := sha256.Sum256([]byte(text))
	return strings.Trim(sanitized[:min(len(sanitized), maxLen)], "-") + "-" + hex.EncodeToString(sum[:4])
}

// childName returns the name of the nested Component for an output of parent.
func childName(parent, output string) string {
	name := parent + "-" + strings.ToLower(output)
	if len(name) <= maxComponentName && len(validation.IsDNS1123Subdomain(name)) == 0 {
		return name
	}
	return Label(parent+"-"+output, maxComponentName-hashSuffix)
}
