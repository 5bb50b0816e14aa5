package component

import (
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestDetailsStayWithinBounds(t *testing.T) {
	all := map[string]string{"a": strings.Repeat("é", 300), "b": strings.Repeat("é", 256)}
	for i := range 100 {
		all["c"+strconv.Itoa(i)] = "x"
	}
	got := truncateDetails(all)
	if len(got) != 32 {
		t.Errorf("got %d details, want 32", len(got))
	}
	if text := got["a"]; utf8.RuneCountInString(text) != 256 || !strings.HasSuffix(text, "é…") {
		t.Errorf("got %q", text)
	}
	if got["b"] != all["b"] {
		t.Error("a detail that fits was changed")
	}
}
