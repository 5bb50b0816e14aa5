package cue

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// Rendering with distinct values must not grow the heap. The test detects a leak of 16 bytes per render.
func TestMemoryStaysFlat(t *testing.T) {
	const renders, perRender = 5_000, 16
	grown := growth(t, renders, func(n int) string {
		return fmt.Sprintf(`{"config":{"key":"%s-%d"}}`, strings.Repeat("v", 500), n)
	})
	if grown > renders*perRender {
		t.Errorf("the heap grew by %d KiB", grown>>10)
	}
}

// CUE interns field names for the life of the process. Nothing else may be retained with them.
func TestMemoryGrowsByFieldNamesOnly(t *testing.T) {
	const renders, nameBytes, overhead = 3_000, 500, 200
	grown := growth(t, renders, func(n int) string {
		return fmt.Sprintf(`{"config":{"%s-%d":"value"}}`, strings.Repeat("k", nameBytes), n)
	})
	if allowed := int64(renders * (nameBytes + overhead)); grown > allowed {
		t.Errorf("the heap grew by %d KiB, more than the %d KiB that the names need", grown>>10, allowed>>10)
	}
}

// growth renders repeatedly with properties(n), and returns the heap growth in bytes.
func growth(t *testing.T, renders int, properties func(n int) string) int64 {
	t.Helper()
	template := compile(t, `
parameters: config: [string]: string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: parameters.config}}]`)
	render := func(n int) {
		if _, err := template.Render(Context{Name: "web"}, []byte(properties(n))); err != nil {
			t.Fatalf("Render: %v", err)
		}
	}
	for n := range 1_000 {
		render(n)
	}
	before := heap()
	for n := range renders {
		render(1_000 + n)
	}
	return int64(heap()) - int64(before)
}

func heap() uint64 {
	runtime.GC()
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

// With -race, this checks that evaluations of a template share no mutable state.
func TestParallelEvaluations(t *testing.T) {
	compiler := NewCompiler(Options{MaxUses: 5})
	def := webservice(t)
	var group sync.WaitGroup
	for worker := range 8 {
		group.Add(1)
		go func() {
			defer group.Done()
			for n := range 20 {
				if err := evaluateAll(compiler, def, worker*100+n); err != nil {
					t.Error(err)
				}
			}
		}()
	}
	group.Wait()
}
