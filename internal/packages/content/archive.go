package content

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

// Limits of packages.
const (
	// MaxSize bounds the total size of a package's files. Parsed YAML takes up to 30 times as much memory.
	MaxSize = 32 << 20
	// MaxFiles bounds the number of a package's files.
	MaxFiles = 2000
	// MaxArchive bounds the archive in one object of the API server, which accepts 1.5 MiB.
	MaxArchive = 1 << 20
	// MaxUnpacked bounds an archive in the gzipped JSON format, once it is decompressed.
	MaxUnpacked = 12 << 20
)

// Archive packs a package of any allowed size. It uses gzipped JSON, which every release reads, whenever the files fit that format.
func Archive(files Files) ([]byte, error) {
	if err := files.checkSize(); err != nil {
		return nil, err
	}
	if files.Size() <= MaxUnpacked && !files.hasBinary() {
		packed, size, err := packJSON(files)
		if err != nil || size <= MaxUnpacked && len(packed) <= MaxArchive {
			return packed, err
		}
	}
	return packTar(files)
}

// Pack returns an archive that fits in one object: gzipped JSON, unless there are binary files.
func Pack(files Files) (packed []byte, err error) {
	if files.hasBinary() {
		packed, err = packTar(files)
	} else {
		packed, _, err = packJSON(files)
	}
	if len(packed) > MaxArchive {
		return nil, fmt.Errorf("the package takes %d KiB packed, and at most %d KiB can be stored: %s", len(packed)>>10, MaxArchive>>10, files.Sizes().largestFiles())
	}
	return packed, err
}

func packJSON(files Files) (packed []byte, unpackedSize int, err error) {
	var text bytes.Buffer
	if err := json.NewEncoder(&text).Encode(files); err != nil {
		return nil, 0, fmt.Errorf("pack the files: %w", err)
	}
	return gzipped.Encode(text.Bytes()), text.Len(), nil
}

// Of decodes the files of stored contents. It fails for chunked contents.
func Of(stored *v1alpha1.PackageRevisionResources) (Files, error) {
	if stored.Spec.Chunks != nil {
		return nil, fmt.Errorf("the contents %s are stored in chunks: read them with wheel pkg pull", stored.Name)
	}
	if stored.Spec.Archive == nil {
		return stored.Spec.Resources, nil
	}
	files, err := Unpack(stored.Spec.Archive)
	if err != nil {
		return nil, fmt.Errorf("reading the contents %s: %w", stored.Name, err)
	}
	return files, nil
}

// Unpack decodes the output of Archive or Pack. It stops with an error once the archive exceeds the size limit.
func Unpack(archive []byte) (Files, error) {
	if bytes.HasPrefix(archive, []byte(zstdMagic)) {
		files, err := unpackTar(archive)
		if err != nil {
			return nil, fmt.Errorf("unpack the files: %w", err)
		}
		return files, nil
	}
	reader, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return nil, fmt.Errorf("unpack the files: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(reader, MaxUnpacked+1))
	if err != nil {
		return nil, fmt.Errorf("unpack the files: %w", err)
	}
	if len(text) > MaxUnpacked {
		return nil, fmt.Errorf("unpack the files: they take more than %d MiB", MaxUnpacked>>20)
	}
	var files Files
	if err := json.Unmarshal(text, &files); err != nil {
		return nil, fmt.Errorf("unpack the files: %w", err)
	}
	return files, nil
}
