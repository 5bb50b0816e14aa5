package view

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

func TestPackagePageMasksSecrets(t *testing.T) {
	got := fmt.Sprint(shownFiles(content.Files{"a.yaml": "apiVersion: v1\nkind: Secret\nstringData: {password: hunter1}\n", "b.yaml": "\xff\xfehunter1"}))
	if strings.Contains(got, "hunter") || !strings.Contains(got, "password: '***'") {
		t.Errorf("shownFiles() = %s, want masked Secrets", got)
	}
}
