package diagnosis

import (
	"strings"
	"testing"
	"unicode/utf8"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestRedact(t *testing.T) {
	// VALUE marks what must be redacted. All other text must stay.
	for template, value := range map[string]string{
		"CrashLoopBackOff: it exited with code 137 (OOMKilled): VALUE":     "line 1\nline 2",
		"cannot patch: patch: Invalid value: VALUE: illegal base64":        `"{\"data\":{\"a\":\"b\"}}"`,
		"-----BEGIN RSA PRIVATE KEY-----VALUE-----END RSA PRIVATE KEY":     "\nabc\n",
		"postgres://VALUE@db/shop is unreachable":                          "user:p@ss",
		`Get "https://charts.example/a.tgz?VALUE": EOF`:                    "sig=abc&b=c",
		"sent Bearer VALUE, and failed":                                    "abcdefgh1234",
		"VALUE has expired":                                                "eyJhbGc.eyJzdWI.c2ln",
		`DB_PASSWORD=VALUE and {"apiKey": VALUE}`:                          `"two words"`,
		`Secret shop/db-password: applying: secret "token" is not present`: "",
	} {
		if got, want := Redact(strings.ReplaceAll(template, "VALUE", value)), strings.ReplaceAll(template, "VALUE", "[redacted]"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestBoundKeepsBothEndsOnOneLine(t *testing.T) {
	for _, n := range []int{1, 337, 338, 339, 5000} {
		got := Bound("start\n\x1b\xff" + strings.Repeat("語", n) + "\tend")
		if len(got) > corev1alpha1.MaxCauseBytes || !utf8.ValidString(got) || !strings.HasPrefix(got, "start 語") || !strings.HasSuffix(got, "語 end") {
			t.Errorf("%d characters became %d bytes: %q", n, len(got), got)
		}
	}
}
