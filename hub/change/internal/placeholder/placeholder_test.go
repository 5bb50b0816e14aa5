package placeholder_test

import (
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/hub/change/internal/placeholder"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestExpandEscapesValues(t *testing.T) {
	space := &changev1alpha1.Space{}
	space.Name, space.Namespace, space.Labels = "shop.eu", "team", map[string]string{"odd": `a"b\{{ space }}`, "example.com/tier": "web"}
	for query, want := range map[string]string{
		`rate(up{a="{{space}}",b="{{ namespace }}"}[{{ interval }}])`: `rate(up{a="shop.eu",b="team"}[90s])`,
		`up{a=~ "{{ space }}-.*",b="{{ space }}",c!~"{{ space }}"}`:   `up{a=~ "shop\\.eu-.*",b="shop.eu",c!~"shop\\.eu"}`,
		`up{a="{{ labels.odd }}",b="{{ labels.example.com/tier }}"}`:  `up{a="a\"b\\{{ space }}",b="web"}`,
		`up{a='"',b="#\"{{ namespace }}"}`:                            `up{a='"',b="#\"team"}`,
		"# don't use {{ this }}\nup{a=~`\\d`,b=\"{{ space }}\"}":      "# don't use {{ this }}\nup{a=~`\\d`,b=\"shop.eu\"}",
	} {
		if got, err := placeholder.Expand(query, space, 90*time.Second); err != nil || got != want || placeholder.Check(query) != nil {
			t.Errorf("%s: got %s, %v; want %s", query, got, err, want)
		}
	}
	if _, err := placeholder.Expand(`up{a="{{ labels.region }}"}`, space, time.Second); err == nil || !strings.Contains(err.Error(), "needs the label region: set it on Space shop.eu") {
		t.Errorf("a missing label: %v", err)
	}
}

func TestCheckRejectsInvalidPlaceholders(t *testing.T) {
	for query, want := range map[string]string{
		`{{ space }}_errors`:       "inside a double-quoted string",
		`up{a='{{ space }}'}`:      "inside a double-quoted string",
		"up{a=`{{ space }}`}":      "inside a double-quoted string",
		`up{a="{{ space }}}`:       "is not closed",
		`up{a="{{ target }}"}`:     "unknown placeholder {{ target }}: use {{ space }}",
		`up{a="{{ space "}`:        "unknown placeholder",
		`up{a="{{ labels. }}"}`:    "unknown placeholder",
		`up{a="{{args.service}}"}`: "unknown placeholder {{ args.service }}",
	} {
		if err := placeholder.Check(query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", query, err, want)
		}
	}
}
