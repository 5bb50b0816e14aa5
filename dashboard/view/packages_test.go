package view

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

func TestThePageOfAPackageMasksSecrets(t *testing.T) {
	got := fmt.Sprint(shownFiles(content.Files{"a.yaml": "apiVersion: v1\nkind: Secret\nstringData: {password: hunter1}\n", "b.yaml": "\xff\xfehunter1"}))
	if strings.Contains(got, "hunter") || !strings.Contains(got, "password: '***'") {
		t.Errorf("it shows %s", got)
	}
}
