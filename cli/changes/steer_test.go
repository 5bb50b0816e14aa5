package changes

import (
	"testing"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestPromote(t *testing.T) {
	for name, row := range map[string]struct {
		promoted, next, to, want string
	}{
		"new":                {"", "", "", "dev"},
		"waiting":            {"dev", "staging", "", "staging"},
		"repeated":           {"staging", "staging", "", ""},
		"not reconciled yet": {"dev", "", "", ""},
		"promoted further":   {"prod", "staging", "", ""},
		"to a stage":         {"staging", "staging", "prod", "prod"},
		"unknown stage":      {"", "dev", "test", ""},
	} {
		order := &v1alpha1.ChangeOrder{}
		order.Spec.PromoteTo, order.Status.Next = row.promoted, row.next
		order.Status.Stages = []v1alpha1.StageStatus{{Name: "base", Members: 1, Taken: 1}, {Name: "dev", Members: 1}, {Name: "staging", Members: 1}, {Name: "prod", Members: 1}}
		err := Promote(order, "bob", row.to)
		if row.want == "" && (err == nil || order.Spec.PromoteTo != row.promoted) || row.want != "" && (err != nil || order.Spec.PromoteTo != row.want) {
			t.Errorf("%s: promoteTo is %q, %v, want %q", name, order.Spec.PromoteTo, err, row.want)
		}
	}
}
