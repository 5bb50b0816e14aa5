package definition

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
)

// hashVersion prefixes every hash, so that a change of algorithm is not mistaken for a change of content.
const hashVersion = "d1-"

// Hash returns a digest of the files and the API line. It excludes the name and the informational version. Hashes with
// the same prefix are stable across releases.
func (d Definition) Hash() string {
	sum := sha256.New()
	writeString(sum, d.APIVersion)
	for _, file := range d.FileNames() {
		writeString(sum, file)
		writeString(sum, d.Files[file])
	}
	return hashVersion + hex.EncodeToString(sum.Sum(nil)[:16])
}

// writeString writes s with a length prefix, which makes the encoding unambiguous.
func writeString(sum hash.Hash, s string) {
	var length [8]byte
	binary.BigEndian.PutUint64(length[:], uint64(len(s)))
	sum.Write(length[:]) // a hash.Hash never returns an error
	sum.Write([]byte(s))
}
