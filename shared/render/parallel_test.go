package render

import (
	"fmt"
	"sync"
	"testing"
)

// Concurrent renders of one compiled definition must not mix their inputs.
func TestRenderInParallel(t *testing.T) {
	for name, base := range map[string]Request{
		"KEP": request(t, shop, "", testTrait{typ: "label", source: `patch: outputs: [{name: "service", metadata: labels: of: context.parameters.image}]`}),
		"KubeVela v1": request(t, v1Schema, "", testTrait{typ: "label", source: `
parameter: {}
patch: metadata: labels: of: context.output.image`}),
	} {
		t.Run(name, func(t *testing.T) {
			var group sync.WaitGroup
			for n := range 16 {
				group.Go(func() {
					req := base
					req.Properties = fmt.Appendf(nil, `{"image":"i%d"}`, n)
					rendering, err := Render(req)
					if err != nil {
						t.Error(err)
						return
					}
					last := rendering.Objects[len(rendering.Objects)-1].Object
					if got := last.GetLabels()["of"]; got != fmt.Sprintf("i%d", n) {
						t.Errorf("component %d has the label of %s", n, got)
					}
				})
			}
			group.Wait()
		})
	}
}

func BenchmarkRenderV1(b *testing.B) {
	req := request(b, pod, "", testTrait{source: `patch: spec: {replicas: 3}`}, testTrait{typ: "side", source: `patch: spec: template: spec: {
	// +patchKey=name
	containers: [{name: "new", image: "c:1"}]
}`})
	for b.Loop() {
		if _, err := Render(req); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkRenderWithTraits(b *testing.B) {
	req := request(b, shop, `{"image":"a"}`, testTrait{typ: "label", source: `patch: outputs: [for o in context.outputs {name: o.name, metadata: labels: a: "b"}]`})
	for b.Loop() {
		if _, err := Render(req); err != nil {
			b.Fatal(err)
		}
	}
}
