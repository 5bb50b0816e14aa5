package preview

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestLargeObjectOmitsLineDiff(t *testing.T) {
	with := func(line string) map[string]*object {
		return map[string]*object{"a": newOutput(&unstructured.Unstructured{Object: map[string]any{"text": strings.Repeat(line, maxComparedLines)}})}
	}
	got := compareObjects(t.Context(), with("a\n"), with("b\n"))
	if len(got) != 1 || got[0].Action != Change || got[0].Diff != "" || !strings.Contains(got[0].Heading(), "too large") {
		t.Errorf("got %.200v", got)
	}
	if got := compareObjects(t.Context(), nil, with("b\n")); len(got) != 1 || got[0].Diff == "" {
		t.Error("a new object needs no comparison, and must be shown")
	}
}

func TestInParallelRecoversPanic(t *testing.T) {
	if err := inParallel(t.Context(), 2, func(int) { panic("broken") }); err == nil || !strings.Contains(err.Error(), "broken") {
		t.Errorf("got %v", err)
	}
}
