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

// A copy that has grown over time is made anew. A repository that is too large as it is is not fetched again and again.
func TestALargeRepositoryIsFetchedOnce(t *testing.T) {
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
	remotes.maxCopy = sizeOf(remote.dir) + 100<<10
	if err := os.WriteFile(filepath.Join(remote.dir, "old"), make([]byte, remotes.maxCopy), 0o600); err != nil {
		t.Fatal(err)
	}
	publish("web/v2")
	if found, err := remote.Read(t.Context(), "v2", "web"); err != nil || found.Files["a.yaml"] != "web/v2" {
		t.Errorf("what has grown over time is not made anew: %v, %v", found, err)
	}
	remotes.maxCopy = 10
	for range 2 {
		if _, err := remote.Read(t.Context(), "v2", "web"); !errors.Is(err, ErrTooLarge) {
			t.Errorf("got %v", err)
		}
		if err := stop(); err != nil { // nobody asks it the second time
			t.Fatal(err)
		}
	}
}

// All copies together fit on the volume: those that nobody uses go first, and then the largest that is fetched.
func TestCopiesMakeRoom(t *testing.T) {
	remotes := newRemotes(t)
	remotes.maxCopies = 100
	copies := map[string]*Remote{}
	for name, size := range map[string]int{"idle": 50, "small": 60, "large": 80} {
		remote, err := remotes.Get("http://example.com/"+name, Credentials{})
		if err != nil {
			t.Fatal(err)
		}
		copies[name], remote.dir = remote, filepath.Join(remotes.dir, "copy-"+name)
		if err := os.Mkdir(remote.dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(remote.dir, "pack"), make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		if name != "idle" {
			if err := remote.own.enter(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !remotes.hasRoom(copies["small"].dir) || remotes.hasRoom(copies["large"].dir) {
		t.Error("it is not the largest that has to go")
	}
	if left := sizeOf(remotes.dir); left != 140 {
		t.Errorf("%d bytes are left, want those that are in use", left)
	}
	copies["small"].release()
	copies["large"].release()
	if left := sizeOf(remotes.dir); left != 0 {
		t.Errorf("%d bytes are left of what was put aside while it was used", left)
	}
}

// What the library cannot cope with is an error of that repository, which can be used again.
func TestAPanicIsAnError(t *testing.T) {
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

// packed is an object of a pack, whose length is said to be something.
func packed(kind byte, length uint64, reference, content string) string {
	var made bytes.Buffer
	next := byte(length&0x0f) | kind<<4
	for length >>= 4; length > 0; length >>= 7 {
		made.WriteByte(next | 0x80)
		next = byte(length & 0x7f)
	}
	made.WriteByte(next)
	made.WriteString(reference)
	writer := zlib.NewWriter(&made)
	_, _ = writer.Write([]byte(content))
	_ = writer.Close()
	return made.String()
}

// What a server sends takes no more memory than there is, whatever it says about itself, and does not end the hub.
func TestAMaliciousPackIsAnError(t *testing.T) {
	const blob, tree, delta, namedDelta = 3, 2, 6, 7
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
	further := packed(delta, 4, "\x12", same) // a delta of the one before, which has 18 bytes too
	name := sha1.Sum([]byte("blob 100\x00" + strings.Repeat("a", 100)))
	for name, test := range map[string]struct {
		count   uint32
		objects string
		want    string
	}{
		"a length below zero":          {1, packed(blob, 1<<63, "", "a"), "integer overflow"},
		"a length beyond all memory":   {1, packed(blob, 1<<40, "", "a"), "has more than"},
		"more objects than memory":     {math.MaxUint32, base, "has more than"},
		"a folder that is too large":   {2, deltaOf(folder, size(100, maxFolder+1<<16)+strings.Repeat("\x80", maxFolder>>16+1)), "has more than"},
		"more than it says":            {1, packed(blob, 1, "", "aaa"), "exceeds declared size"},
		"less than it says":            {1, packed(blob, 3, "", "a"), "not as long as the pack says"},
		"a delta of too much":          {2, deltaOf(base, size(100, 1<<40)+copyAll), "has more than"},
		"a delta that makes more":      {2, deltaOf(base, size(100, 150)+copyAll+copyAll+copyAll), "something else than it says"},
		"a delta that goes on":         {2, deltaOf(base, same+copyAll), "goes on after its end"},
		"a delta without an end":       {2, deltaOf(base, size(100, 200)+copyAll), "a delta is not valid"},
		"a delta of what is not there": {1, packed(delta, 4, "\x7f", same), "invalid OFS delta offset"},
		"deltas of deltas without end": {1<<16 + 2, deltaOf(base, same) + strings.Repeat(further, 1<<16), "has more than"},
		"nothing malicious":            {3, deltaOf(base, same) + packed(namedDelta, 4, string(name[:]), same), ""},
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

// The hub does not listen for ever to a server that has no pack to send.
func TestALongAnswerIsCut(t *testing.T) {
	written := make(chan int, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusInternalServerError)
		total := 0
		for part := make([]byte, 1<<20); total < 4*maxAnswer; total += len(part) {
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
		t.Error("it is no error")
	}
	if total := <-written; total == 4*maxAnswer {
		t.Errorf("the hub has taken %d bytes", total)
	}
}

// Others can tag the commit of a publication. That revision is theirs, and of no ChangeOrder.
func TestOnlyThePublicationItselfIsForAnOrder(t *testing.T) {
	found := &Found{message: Publication{Tag: "web/v1", ID: "1", Order: "team/fix"}.message()}
	for tag, want := range map[string]string{"web/v1": "team/fix", "web/v2": ""} {
		if got := found.Order(tag); got != want {
			t.Errorf("%s is for %q, want %q", tag, got, want)
		}
	}
}
