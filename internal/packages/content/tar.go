package content

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

const (
	zstdMagic = "\x28\xb5\x2f\xfd"
	// maxTar leaves room for the headers of files with long paths.
	maxTar = MaxSize + MaxFiles*(8<<10)
)

// WriteTar writes the files as a tar archive. The output is deterministic.
func (f Files) WriteTar(out io.Writer) error {
	writer := tar.NewWriter(out)
	for _, name := range f.Paths() {
		err := writer.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644, Size: int64(len(f[name]))})
		if err == nil {
			_, err = io.WriteString(writer, f[name])
		}
		if err != nil {
			return fmt.Errorf("pack %s: %w", name, err)
		}
	}
	return writer.Close()
}

func packTar(files Files) ([]byte, error) {
	var packed bytes.Buffer
	writer, err := zstd.NewWriter(&packed, zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	if err := errors.Join(files.WriteTar(writer), writer.Close()); err != nil {
		return nil, err
	}
	return packed.Bytes(), nil
}

func unpackTar(archive []byte) (Files, error) {
	decompressed, err := zstd.NewReader(bytes.NewReader(archive), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxTar))
	if err != nil {
		return nil, err
	}
	defer decompressed.Close()
	limited := &io.LimitedReader{R: decompressed, N: maxTar}
	reader, files, size := tar.NewReader(limited), Files{}, int64(0)
	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		if _, repeated := files[header.Name]; repeated || header.Typeflag != tar.TypeReg {
			return nil, fmt.Errorf("%q is repeated, or is not a regular file", header.Name)
		}
		if header.Size > MaxSize-size || len(files) == MaxFiles {
			return nil, fmt.Errorf("the archive has more than %d files or %d MiB", MaxFiles, MaxSize>>20)
		}
		size += header.Size
		data := make([]byte, header.Size)
		if _, err := io.ReadFull(reader, data); err != nil {
			return nil, err
		}
		files[header.Name] = string(data)
	}
	if _, err := io.Copy(io.Discard, limited); err != nil { // the checksum is at the end
		return nil, err
	}
	if limited.N == 0 || limited.N == maxTar {
		return nil, fmt.Errorf("the archive is empty, or expands to more than %d MiB", maxTar>>20)
	}
	return files, nil
}
