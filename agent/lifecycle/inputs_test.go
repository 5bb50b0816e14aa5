package lifecycle

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// A change needs the properties of its predecessor. Both sets and the spec must fit into the API server's object size
// limit.
func TestKeepProperties(t *testing.T) {
	const stored = 1536<<10 - 64<<10 // minus room for the Component's other fields
	text := func(content []byte) []byte { return fmt.Appendf(nil, "{%q:%q}", "text", content) }
	random := func(size int) []byte {
		bits := make([]byte, size)
		_, _ = rand.Read(bits) // never fails
		return text([]byte(base64.StdEncoding.EncodeToString(bits)[:size]))
	}
	for name, c := range map[string]struct {
		written     []byte
		spec        int
		kept, plain bool
	}{
		"none":             {nil, 0, true, true},
		"small":            {text([]byte("a")), 0, true, true},
		"a MiB of lines":   {text(bytes.Repeat([]byte("port = 80 "), 1<<20/10-10)), 1 << 20, true, false},
		"210 kB at random": {random(210_000), 1 << 20, true, false},
		"a MB at random":   {random(1_000_000), 1 << 20, false, true},
	} {
		inputs := corev1alpha1.ProcessedInputs{}
		keepProperties(&inputs, c.written)
		if kept := bytes.Equal(KeptProperties(inputs), c.written); kept != c.kept {
			t.Errorf("%s: kept is %v", name, kept)
		}
		if plain := inputs.CompressedProperties == nil; plain != c.plain {
			t.Errorf("%s: plain is %v", name, plain)
		}
		if total := c.spec + 2*base64.StdEncoding.EncodedLen(len(inputs.CompressedProperties)); total > stored {
			t.Errorf("%s: an API server would have to store %d bytes", name, total)
		}
	}
}
