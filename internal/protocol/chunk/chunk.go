package chunk

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"k8s.io/client-go/util/workqueue"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

const (
	// MaxContentBytes limits the uncompressed content of one component.
	MaxContentBytes = 32 << 20
	// ParallelWrites is how many chunks of one component are written at a time.
	ParallelWrites = 4
	// maxCompressed lets a chunk fit into a ManifestWork in base64.
	maxCompressed = 360 << 10
	// nameDigits is the length of the digest prefix in object names. Verification uses the whole digest.
	nameDigits = 24
)

// Manifests compress well, so they are cut coarsely, which saves ManifestWorks. A piece that is still too large is cut again, into
// pieces that fit even if they do not compress at all.
var (
	coarse = cutter{minSize: 512 << 10, maxSize: 4 << 20, bits: 17}
	fine   = cutter{minSize: 192 << 10, maxSize: 350 << 10, bits: 16}
)

// Chunk is a piece of content.
type Chunk struct {
	// Digest is the SHA-256 of the uncompressed piece, so that it does not depend on the version of the compressor.
	Digest     string
	Compressed []byte
}

// CheckSize returns an error if size exceeds MaxContentBytes.
func CheckSize(size int64) error {
	if size > MaxContentBytes {
		return fmt.Errorf("the content has %d bytes, and the limit is %d (%d MiB): split it into several packages", size, MaxContentBytes, MaxContentBytes>>20)
	}
	return nil
}

// Split cuts content into chunks. The boundaries depend on the bytes next to them, so an edit changes only the chunks around it.
func Split(format corev1alpha1.ContentFormat, content []byte) (*corev1alpha1.ContentReference, []Chunk, error) {
	reference := &corev1alpha1.ContentReference{Format: format, Size: int64(len(content))}
	if err := CheckSize(reference.Size); err != nil {
		return nil, nil, err
	}
	pieces := coarse.cut(content)
	compressed := make([][]Chunk, len(pieces))
	workqueue.ParallelizeUntil(context.Background(), runtime.GOMAXPROCS(0), len(pieces), func(i int) { compressed[i] = compress(pieces[i]) })
	chunks := slices.Concat(compressed...)
	for _, chunk := range chunks {
		reference.Chunks = append(reference.Chunks, chunk.Digest)
	}
	return reference, chunks, nil
}

func compress(piece []byte) []Chunk {
	if compressed := gzipped.Encode(piece); len(compressed) <= maxCompressed {
		return []Chunk{{Digest(piece), compressed}}
	}
	var chunks []Chunk
	for _, part := range fine.cut(piece) {
		chunks = append(chunks, Chunk{Digest(part), gzipped.Encode(part)})
	}
	return chunks
}

// Open decompresses the chunk and verifies its digest.
func (c Chunk) Open() ([]byte, error) {
	piece, err := gzipped.Decode(c.Compressed, coarse.maxSize)
	if err != nil {
		return nil, err
	}
	if Digest(piece) != c.Digest {
		return nil, errors.New("it does not match its digest")
	}
	return piece, nil
}

// ID abbreviates a digest for names and annotations.
func ID(digest string) string { return digest[:min(len(digest), nameDigits)] }

// Digest returns the Chunk.Digest of an uncompressed piece.
func Digest(piece []byte) string {
	sum := sha256.Sum256(piece)
	return hex.EncodeToString(sum[:])
}

// cutter cuts pieces of minSize to maxSize bytes, at offsets where the top bits of a rolling gear hash (as in FastCDC)
// are zero.
type cutter struct{ minSize, maxSize, bits int }

// gear must not change: different boundaries would cause all content to be redelivered.
var gear = func() (table [256]uint64) {
	for i := range table {
		sum := sha256.Sum256([]byte{byte(i)})
		table[i] = binary.BigEndian.Uint64(sum[:])
	}
	return table
}()

func (c cutter) cut(content []byte) [][]byte {
	var pieces [][]byte
	for len(content) > 0 {
		end, hash := min(len(content), c.maxSize), uint64(0)
		for i := c.minSize; i < end; i++ {
			if hash = hash<<1 + gear[content[i]]; hash>>(64-c.bits) == 0 {
				end = i
			}
		}
		pieces, content = append(pieces, content[:end]), content[end:]
	}
	return pieces
}
