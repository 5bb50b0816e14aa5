package content_test

import (
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

func TestCachedParsesShareNothing(t *testing.T) {
	text := configMap("a") + "first: &a old\nsecond: *a\npadding: " + strings.Repeat("x", 64<<10)
	for range 3 {
		resources, err := content.Parse("a.yaml", text)
		if err != nil {
			t.Fatal(err)
		}
		first, second := resources[0].Field("first").Value.YNode(), resources[0].Field("second").Value.YNode()
		if first.Value != "old" || second.Alias != first {
			t.Fatalf("got %+v and the alias %+v", first, second)
		}
		first.Value = "changed"
	}
}
