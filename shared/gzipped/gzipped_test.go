package gzipped

import (
	"bytes"
	"strings"
	"testing"
)

func TestRoundTrip(t *testing.T) {
	for _, content := range [][]byte{nil, []byte("{}"), bytes.Repeat([]byte("wheel"), 1000)} {
		got, err := Decode(Encode(content), 5000)
		if err != nil || !bytes.Equal(got, content) {
			t.Errorf("%d bytes come back as %d: %v", len(content), len(got), err)
		}
	}
}

func TestDecodeErrors(t *testing.T) {
	valid := Encode([]byte("wheel"))
	flipped := bytes.Clone(valid)
	flipped[len(flipped)-8] ^= 1 // the first byte of the checksum
	for name, c := range map[string]struct {
		compressed []byte
		wantErr    string
	}{
		"nothing": {nil, "not gzip"}, "plain": {[]byte("wheel"), "not gzip"},
		"truncated": {valid[:len(valid)-4], "cannot be decompressed"}, "flipped": {flipped, "cannot be decompressed"},
		"a bomb": {Encode(make([]byte, 1<<20)), "more than the 5 bytes"},
	} {
		if got, err := Decode(c.compressed, 5); err == nil || got != nil || !strings.Contains(err.Error(), c.wantErr) {
			t.Errorf("%s: got %d bytes and %v, want an error containing %q", name, len(got), err, c.wantErr)
		}
	}
}
