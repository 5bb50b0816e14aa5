// Package gzipped compresses content that is too large for a Kubernetes object. Encode is deterministic, and Decode
// limits the decompressed size of untrusted input.
package gzipped

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"sync"
)

// writers are pooled because each allocates about 1 MiB, and most content is small.
var writers = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// Encode compresses content deterministically.
func Encode(content []byte) []byte {
	var compressed bytes.Buffer
	writer := writers.Get().(*gzip.Writer)
	defer writers.Put(writer)
	writer.Reset(&compressed)
	_, _ = writer.Write(content) // writing to a bytes.Buffer cannot fail
	_ = writer.Close()
	return compressed.Bytes()
}

// Decode decompresses the result of Encode. It fails if the content exceeds maxBytes.
func Decode(compressed []byte, maxBytes int) ([]byte, error) {
	reader, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, fmt.Errorf("it is not gzip: %w", err)
	}
	content, err := io.ReadAll(io.LimitReader(reader, int64(maxBytes)+1))
	if err != nil {
		return nil, fmt.Errorf("it cannot be decompressed: %w", err)
	}
	if len(content) > maxBytes {
		return nil, fmt.Errorf("it has more than the %d bytes, decompressed, that are allowed", maxBytes)
	}
	return content, nil
}
