package content

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Files maps the paths of a package to their contents, which may be binary. Paths are relative and slash-separated.
type Files map[string]string

// Paths returns the paths in order.
func (f Files) Paths() []string { return slices.Sorted(maps.Keys(f)) }

// Size returns the total size of the files, in bytes.
func (f Files) Size() int {
	size := 0
	for _, data := range f {
		size += len(data)
	}
	return size
}

// IsBinary reports whether the data of a file is anything but UTF-8 text.
func IsBinary(data string) bool { return !utf8.ValidString(data) || strings.ContainsRune(data, 0) }

func (f Files) hasBinary() bool { return slices.ContainsFunc(slices.Collect(maps.Values(f)), IsBinary) }

// CheckSize rejects a package with too many files or bytes.
func CheckSize(files int, size int64) error {
	switch {
	case files > MaxFiles:
		return fmt.Errorf("the package has %d files, and more than %d files cannot be stored: split it, or remove files", files, MaxFiles)
	case size > MaxSize:
		return fmt.Errorf("the package has %.1f MiB (%d bytes), and the limit is %d MiB: split it, or remove files", float64(size)/(1<<20), size, MaxSize>>20)
	}
	return nil
}

func (f Files) checkSize() error {
	if CheckSize(len(f), int64(f.Size())) == nil {
		return nil
	}
	return f.Sizes().Check()
}

// Hash returns the content hash. It hashes the files rather than an archive, whose bytes depend on the compression
// library's version.
func (f Files) Hash() string {
	hash := sha256.New()
	add := func(text string) {
		var size [8]byte
		binary.BigEndian.PutUint64(size[:], uint64(len(text)))
		hash.Write(size[:])
		hash.Write([]byte(text))
	}
	for _, name := range f.Paths() {
		add(name)
		add(f[name])
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// checkPaths rejects paths that escape the package, collide on a case-insensitive file system, or name both a file and
// a folder.
func (f Files) checkPaths() error {
	folded := map[string]string{} // lowercase path to original, for every file and folder
	files := map[string]bool{}
	for _, name := range f.Paths() {
		if reason := badPath(name); reason != "" {
			return fmt.Errorf("%q cannot be a file of a package: %s", name, reason)
		}
		files[name] = true
		for part := name; part != "."; part = path.Dir(part) {
			if part != name && files[part] {
				return fmt.Errorf("%s is a file, and a folder of %s: rename one of them", part, name)
			}
			lower := strings.ToLower(part)
			if other, ok := folded[lower]; ok && other != part {
				return fmt.Errorf("%s and %s differ only in case, and collide on some file systems: rename one of them", other, part)
			}
			folded[lower] = part
		}
	}
	return nil
}

// badPath returns why a path is invalid, or "".
func badPath(name string) string {
	switch {
	case name == "":
		return "it has no name"
	case path.IsAbs(name):
		return "the path must be relative to the package"
	case strings.Contains(name, `\`):
		return `the folders of a path are separated by "/"`
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return "the path has characters that cannot be printed"
	}
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case part == "..":
			return "the path leads out of the package"
		case part == "" || part == ".":
			return "the path must be written without empty parts and without \".\""
		case strings.EqualFold(part, ".git"):
			return "git keeps its own data under this name"
		case len(part) > 255:
			return "a name has at most 255 bytes"
		}
	}
	return ""
}
