package git

import (
	"bytes"
	"compress/zlib"
	"context"
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
)

func newRemotes(t *testing.T) *Remotes {
	t.Helper()
	remotes, err := NewRemotes(t.TempDir(), true)
	if err != nil {
		t.Fatal(err)
	}
	return remotes
}

// A clone that has grown too large is recreated. A repository that is too large even then is not fetched repeatedly.
func TestOversizedRepositoryIsFetchedOnce(t *testing.T) {
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	stop := sync.OnceValue(server.Stop)
	defer func() { _ = stop() }()
	url, err := server.Create(t.Context(), "large")
	if err != nil {
		t.Fatal(err)
	}
	publisher, err := newRemotes(t).Get(url, Credentials{})
	if err != nil {
		t.Fatal(err)
	}
	publish := func(tag string) {
		t.Helper()
		publication := Publication{Branch: "main", Directory: "web", Tag: tag, ID: tag, Author: "bob", Time: time.Unix(1_700_000_000, 0), Files: content.Files{"a.yaml": tag}}
		if _, err := publisher.Publish(t.Context(), publication); err != nil {
			t.Fatal(err)
		}
	}
	publish("web/v1")
	remotes := newRemotes(t)
	remote, err := remotes.Get(url, Credentials{})
	if err != nil {
		t.Fatal(err)
	}
	if err := remote.Fetch(t.Context()); err != nil {
		t.Fatal(err)
	}
	remotes.maxCloneSize = sizeOf(remote.dir) + 100<<10
	if err := os.WriteFile(filepath.Join(remote.dir, "old"), make([]byte, remotes.maxCloneSize), 0o600); err != nil {
		t.Fatal(err)
	}
	publish("web/v2")
	if found, err := remote.Read(t.Context(), "v2", "web"); err != nil || found.Files["a.yaml"] != "web/v2" {
		t.Errorf("the oversized clone was not recreated: %v, %v", found, err)
	}
	remotes.maxCloneSize = 10
	for range 2 {
		if _, err := remote.Read(t.Context(), "v2", "web"); !errors.Is(err, ErrTooLarge) {
			t.Errorf("got %v", err)
		}
		if err := stop(); err != nil { // the second read must not contact the server
			t.Fatal(err)
		}
	}
}

// To fit on the volume, unused clones are evicted first, and then the largest fetch is cancelled.
func TestEnsureSpace(t *testing.T) {
	remotes := newRemotes(t)
	remotes.maxTotalSize = 100
	clones := map[string]*Remote{}
	for name, size := range map[string]int{"idle": 50, "small": 60, "large": 80} {
		remote, err := remotes.Get("http://example.com/"+name, Credentials{})
		if err != nil {
			t.Fatal(err)
		}
		clones[name], remote.dir = remote, filepath.Join(remotes.dir, "copy-"+name)
		if err := os.Mkdir(remote.dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(remote.dir, "pack"), make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		if name != "idle" {
			if err := remote.lock.acquire(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !remotes.ensureSpace(clones["small"].dir) || remotes.ensureSpace(clones["large"].dir) {
		t.Error("want only the largest clone to be stopped")
	}
	if remaining := sizeOf(remotes.dir); remaining != 140 {
		t.Errorf("%d bytes are left, want those that are in use", remaining)
	}
	clones["small"].release()
	clones["large"].release()
	if remaining := sizeOf(remotes.dir); remaining != 0 {
		t.Errorf("%d bytes of evicted clones remain after release", remaining)
	}
}

// A panic in go-git becomes an error, and the repository stays usable.
func TestCallRecoversFromPanic(t *testing.T) {
	remote, err := newRemotes(t).Get("http://example.com/a", Credentials{})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := call(t.Context(), remote, func(context.Context) (any, error) { panic("a broken pack") }); err == nil || !strings.Contains(err.Error(), "a broken pack") {
			t.Errorf("got %v", err)
		}
	}
}

// packed encodes a pack object with the given declared length.
func packed(kind byte, length uint64, reference, content string) string {
	var buf bytes.Buffer
	next := byte(length&0x0f) | kind<<4
	for length >>= 4; length > 0; length >>= 7 {
		buf.WriteByte(next | 0x80)
		next = byte(length & 0x7f)
	}
	buf.WriteByte(next)
	buf.WriteString(reference)
	writer := zlib.NewWriter(&buf)
	_, _ = writer.Write([]byte(content))
	_ = writer.Close()
	return buf.String()
}

// A malicious pack can neither exhaust memory nor crash the hub.
func TestMaliciousPack(t *testing.T) {
	const blob, tree, delta, refDelta = 3, 2, 6, 7
	size := func(sizes ...uint64) (written string) {
		for _, size := range sizes {
			written += string(binary.AppendUvarint(nil, size))
		}
		return written
	}
	base := packed(blob, 100, "", strings.Repeat("a", 100))
	folder := packed(tree, 100, "", strings.Repeat("a", 100))
	deltaOf := func(base, text string) string {
		return base + packed(delta, uint64(len(text)), string(rune(len(base))), text)
	}
	const copyAll = "\x90\x64" // 100 bytes from the beginning
	same := size(100, 100) + copyAll
	chained := packed(delta, 4, "\x12", same) // a delta against the previous object, which also has 18 bytes
	name := sha1.Sum([]byte("blob 100\x00" + strings.Repeat("a", 100)))
	for name, test := range map[string]struct {
		count   uint32
		objects string
		want    string
	}{
		"negative length":            {1, packed(blob, 1<<63, "", "a"), "integer overflow"},
		"huge length":                {1, packed(blob, 1<<40, "", "a"), "has more than"},
		"too many objects":           {math.MaxUint32, base, "has more than"},
		"oversized tree":             {2, deltaOf(folder, size(100, maxTreeSize+1<<16)+strings.Repeat("\x80", maxTreeSize>>16+1)), "has more than"},
		"longer than declared":       {1, packed(blob, 1, "", "aaa"), "exceeds declared size"},
		"shorter than declared":      {1, packed(blob, 3, "", "a"), "not of the declared size"},
		"huge delta result":          {2, deltaOf(base, size(100, 1<<40)+copyAll), "has more than"},
		"delta longer than declared": {2, deltaOf(base, size(100, 150)+copyAll+copyAll+copyAll), "does not match the declared size"},
		"trailing delta data":        {2, deltaOf(base, same+copyAll), "has trailing data"},
		"truncated delta":            {2, deltaOf(base, size(100, 200)+copyAll), "a delta is not valid"},
		"missing delta base":         {1, packed(delta, 4, "\x7f", same), "invalid OFS delta offset"},
		"long delta chain":           {1<<16 + 2, deltaOf(base, same) + strings.Repeat(chained, 1<<16), "has more than"},
		"valid":                      {3, deltaOf(base, same) + packed(refDelta, 4, string(name[:]), same), ""},
	} {
		t.Run(name, func(t *testing.T) {
			pack := "PACK" + string(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 2), test.count)) + test.objects
			sum := sha1.Sum([]byte(pack))
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
				if request.Method == http.MethodPost {
					_, _ = io.WriteString(w, "0008NAK\n"+pack+string(sum[:]))
					return
				}
				line := strings.Repeat("1", 40) + " refs/heads/main\x00\n"
				_, _ = fmt.Fprintf(w, "001e# service=git-upload-pack\n0000%04x%s0000", len(line)+4, line)
			}))
			defer server.Close()
			remote, err := newRemotes(t).Get(server.URL+"/a.git", Credentials{})
			if err != nil {
				t.Fatal(err)
			}
			if err := remote.Fetch(t.Context()); (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}

func TestResponseSizeIsLimited(t *testing.T) {
	written := make(chan int, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusInternalServerError)
		total := 0
		for part := make([]byte, 1<<20); total < 4*maxResponse; total += len(part) {
			if _, err := w.Write(part); err != nil {
				break
			}
		}
		written <- total
	}))
	defer server.Close()
	remote, err := newRemotes(t).Get(server.URL+"/a.git", Credentials{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := remote.References(t.Context()); err == nil {
		t.Error("want an error")
	}
	if total := <-written; total == 4*maxResponse {
		t.Errorf("the client read all %d bytes", total)
	}
}

// Another tag on a publication's commit is a separate revision, without a ChangeOrder.
func TestFoundOrder(t *testing.T) {
	found := &Found{message: Publication{Tag: "web/v1", ID: "1", Order: "team/fix"}.message()}
	for tag, want := range map[string]string{"web/v1": "team/fix", "web/v2": ""} {
		if got := found.Order(tag); got != want {
			t.Errorf("%s is for %q, want %q", tag, got, want)
		}
	}
}
