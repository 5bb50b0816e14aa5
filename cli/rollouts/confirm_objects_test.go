package rollouts

import (
	"fmt"
	"strings"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestConfirmObjects(t *testing.T) {
	type removals = []corev1alpha1.ClusterRemoval
	earlier, pending := removals{{ID: "former"}, {ID: "1"}}, removals{{ID: "1", Object: "Namespace/a"}, {ID: "2", Object: "Space/a/b"}, {ID: "3", Object: "Space/a/c"}}
	var many removals
	for i := range maxConfirmations + 2 {
		many = append(many, corev1alpha1.ClusterRemoval{ID: fmt.Sprint("many", i), Object: "Space/a/b"})
	}
	for name, row := range map[string]struct {
		confirmation Confirmation
		pending      removals
		entries      int
		wantMessage  string
	}{
		"all":      {Confirmation{}, pending, 3, "the deletion of Space/a/c, Space/a/b is confirmed"},
		"some":     {Confirmation{Objects: []string{"Space/a/b"}}, pending, 2, "the deletion of Space/a/b is confirmed"},
		"again":    {Confirmation{Objects: []string{"Namespace/a"}}, pending, 1, "confirmed already"},
		"a typo":   {Confirmation{Objects: []string{"Space/b"}}, pending, 0, "choose from Namespace/a, Space/a/b, Space/a/c"},
		"clusters": {Confirmation{Clusters: []string{"a"}}, pending, 0, "--objects"},
		"none":     {Confirmation{}, nil, 0, "no removal waits"},
		"too many": {Confirmation{}, many, maxConfirmations, "again for the other 2"},
	} {
		confirmed, summary, err := row.confirmation.extend(earlier, row.pending, row.pending, true)
		if message := fmt.Sprint(summary, err); len(confirmed) != row.entries || !strings.Contains(message, row.wantMessage) {
			t.Errorf("%s: got %d entries and %q, want %d and %q", name, len(confirmed), message, row.entries, row.wantMessage)
		}
	}
}
