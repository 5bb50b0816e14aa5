package main

import (
	"archive/tar"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/gzip"
)

// writeArchive writes the contents of dir as a tar file, compressed if its name ends in .gz.
func writeArchive(name, dir string) error {
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	if filepath.Ext(name) != ".gz" {
		return errors.Join(writeTar(file, dir), file.Close())
	}
	compressed := gzip.NewWriter(file)
	return errors.Join(writeTar(compressed, dir), compressed.Close(), file.Close())
}

// writeTar differs from tar.Writer.AddFS in omitting owners: root would extract files that belong to the builder's user ID.
func writeTar(out io.Writer, dir string) error {
	archive := tar.NewWriter(out)
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		header := &tar.Header{Name: name, Size: info.Size(), Mode: int64(0o644 | info.Mode()&0o111), ModTime: info.ModTime()}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		return readInto(archive, filepath.Join(dir, name))
	})
	return errors.Join(err, archive.Close())
}

// writeChecksums lists the files of dir in the format of sha256sum.
func writeChecksums(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var sums []byte
	for _, file := range files {
		hash := sha256.New()
		if err := readInto(hash, filepath.Join(dir, file.Name())); err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", hash.Sum(nil), file.Name())
	}
	return os.WriteFile(filepath.Join(dir, "checksums.txt"), sums, 0o644)
}

func readInto(out io.Writer, name string) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, file)
	return errors.Join(err, file.Close())
}
