package chunk

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestSplit(t *testing.T) {
	random, text := make([]byte, 6<<20), []byte{}
	_, _ = rand.NewChaCha8([32]byte{}).Read(random)
	for i := 0; len(text) < 8<<20; i++ {
		text = fmt.Appendf(text, `{"field%d":{"type":"string"}},`, i)
	}
	for name, content := range map[string][]byte{"random": random, "text": text, "uniform": make([]byte, 9<<20), "tiny": {1}} {
		t.Run(name, func(t *testing.T) {
			before, chunks, err := Split(corev1alpha1.ContentObjects, content)
			if err != nil {
				t.Fatal(err)
			}
			var joined []byte
			for _, chunk := range chunks {
				piece, err := chunk.Open()
				if err != nil || len(chunk.Compressed) > maxCompressed {
					t.Fatalf("a chunk of %d bytes: %v", len(chunk.Compressed), err)
				}
				joined = append(joined, piece...)
			}
			if !bytes.Equal(joined, content) {
				t.Error("the chunks do not add up to the content")
			}
			after, _, err := Split(corev1alpha1.ContentObjects, slices.Concat([]byte("inserted"), content))
			if err != nil {
				t.Fatal(err)
			}
			if changed := sets.New(after.Chunks...).Delete(before.Chunks...); len(changed) > 2 {
				t.Errorf("%d of %d chunks changed", len(changed), len(chunks))
			}
		})
	}
}

func TestSplitRejectsOversizedContent(t *testing.T) {
	_, _, err := Split(corev1alpha1.ContentObjects, make([]byte, MaxContentBytes+1))
	if err == nil || !strings.Contains(err.Error(), "has 33554433 bytes, and the limit is 33554432") {
		t.Errorf("got %v", err)
	}
}
