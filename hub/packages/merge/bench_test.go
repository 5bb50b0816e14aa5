package merge_test

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
)

// BenchmarkUpgrade merges a package of 1,000 objects, some of them changed on both sides.
func BenchmarkUpgrade(b *testing.B) {
	for _, changed := range []int{50, 1000} {
		b.Run(fmt.Sprint(changed, "_changed"), func(b *testing.B) {
			sides := merge.Sides{Base: content.Files{}, Ours: content.Files{}, Theirs: content.Files{}}
			for i := range 1000 {
				name, text := fmt.Sprintf("web-%d.yaml", i), strings.Replace(deployment, "name: web", fmt.Sprintf("name: web-%d", i), 1)
				sides.Base[name], sides.Ours[name], sides.Theirs[name] = text, text, text
				if i < changed {
					sides.Ours[name] = strings.Replace(text, "replicas: 1", "replicas: 3", 1)
					sides.Theirs[name] = strings.Replace(text, "web:1", "web:2", 1)
				}
			}
			for b.Loop() {
				if merged, conflicts, err := merge.Upgrade(sides, merge.Options{}); err != nil || len(conflicts) > 0 || len(merged) != 1000 {
					b.Fatal(len(merged), conflicts, err)
				}
			}
		})
	}
}
