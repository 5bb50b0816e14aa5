package git

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"os"
	"path/filepath"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/idxfile"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/storage/filesystem"
)

const (
	// maxMemory bounds the memory for all packs that are indexed concurrently, in bytes. go-git needs perObject for
	// each object, and perDelta for each level of a delta chain.
	maxMemory = 1 << 30
	perObject = 400
	perDelta  = 16 << 10
	// maxTreeSize bounds commit and tree objects, in bytes, since they are always loaded whole.
	maxTreeSize = 16 << 20
)

// storage overrides how go-git stores received packs. go-git would parse them in its own goroutine, where a panic
// crashes the hub, and without a memory limit.
type storage struct {
	*filesystem.Storage
	remote *Remote
}

// PackfileWriter implements storer.PackfileWriter.
func (s *storage) PackfileWriter() (io.WriteCloser, error) {
	file, err := os.CreateTemp(filepath.Join(s.remote.dir, "objects", "pack"), "tmp_pack_")
	if err != nil {
		return nil, err
	}
	return &pack{file: file, storage: s}, nil
}

// pack is a packfile being received.
type pack struct {
	file    *os.File
	storage *storage
}

func (p *pack) Write(buf []byte) (int, error) {
	p.storage.remote.extendDeadline(len(buf))
	return p.file.Write(buf)
}

// Read fails once the fetch is cancelled, because even a small pack can take arbitrarily long to parse.
func (p *pack) Read(buf []byte) (int, error) {
	if err := p.storage.remote.fetchCtx.Err(); err != nil {
		return 0, err
	}
	return p.file.Read(buf)
}

func (p *pack) Seek(offset int64, whence int) (int64, error) { return p.file.Seek(offset, whence) }

// Close indexes the complete pack and adds it to the clone.
func (p *pack) Close() error {
	defer func() {
		_ = p.file.Close()
		_ = os.Remove(p.file.Name()) // the temporary file only remains if the pack was rejected
	}()
	return p.add()
}

func (p *pack) add() error {
	memory, err := p.measure()
	if err != nil {
		return err
	}
	if err := p.storage.remote.pool.memory.Acquire(p.storage.remote.fetchCtx, memory); err != nil {
		return err
	}
	defer p.storage.remote.pool.memory.Release(memory)
	if _, err := p.Seek(0, io.SeekStart); err != nil {
		return err
	}
	objects := &idxfile.Writer{}
	parser, err := packfile.NewParser(packfile.NewScanner(p), objects)
	if err != nil {
		return err
	}
	sum, err := parser.Parse()
	if err != nil {
		return err
	}
	index, err := objects.Index()
	if err != nil {
		return err
	}
	name := filepath.Join(filepath.Dir(p.file.Name()), "pack-"+sum.String())
	file, err := os.Create(name + ".idx")
	if err != nil {
		return err
	}
	_, err = idxfile.NewEncoder(file).Encode(index)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	if err := os.Rename(p.file.Name(), name+".pack"); err != nil {
		return err
	}
	p.storage.Reindex()
	return nil
}

// measure estimates the memory needed to parse the pack, and rejects objects whose declared size is wrong. An object's
// cost includes its whole delta chain.
func (p *pack) measure() (int64, error) {
	if _, err := p.Seek(0, io.SeekStart); err != nil {
		return 0, err
	}
	type objectCost struct {
		memory int64
		isBlob bool
	}
	scanner, objects := packfile.NewScanner(p), map[int64]objectCost{}
	_, count, err := scanner.Header()
	if err != nil {
		return 0, err
	}
	overhead, largest, deltas, hasRefDeltas := int64(count)*perObject, int64(0), int64(0), false
	for range count {
		if overhead+largest > maxMemory {
			return 0, ErrTooLarge
		}
		header, size, err := scanObject(scanner)
		if err != nil {
			return 0, err
		}
		object := objectCost{size, header.Type == plumbing.BlobObject}
		if header.Type.IsDelta() {
			base, cost := objects[header.OffsetReference], header.Length+size+perDelta
			object = objectCost{cost + base.memory, base.isBlob}
			deltas += cost
			hasRefDeltas = hasRefDeltas || header.Type == plumbing.REFDeltaObject
		}
		if size > maxTreeSize && !object.isBlob {
			return 0, ErrTooLarge
		}
		objects[header.Offset], largest = object, max(largest, object.memory)
	}
	if hasRefDeltas { // the bases of ref deltas are unknown here, so assume the longest possible chain
		largest += deltas
	}
	if overhead+largest > maxMemory {
		return 0, ErrTooLarge
	}
	return overhead + largest, nil
}

// scanObject reads the next object, and returns its size after delta resolution.
func scanObject(scanner *packfile.Scanner) (header *packfile.ObjectHeader, size int64, err error) {
	if header, err = scanner.NextObjectHeader(); err != nil {
		return nil, 0, err
	}
	if header.Length < 0 || header.Length > maxMemory {
		return nil, 0, ErrTooLarge
	}
	content, err := scanner.ReadObject()
	if err != nil {
		return nil, 0, err
	}
	defer func() { err = errors.Join(err, content.Close()) }()
	limited := &io.LimitedReader{R: content, N: header.Length + 1}
	if size = header.Length; header.Type.IsDelta() {
		if size, err = deltaResultSize(bufio.NewReaderSize(limited, 64)); err != nil {
			return nil, 0, fmt.Errorf("a delta is not valid: %w", err)
		}
	}
	if _, err = io.Copy(io.Discard, limited); err == nil && limited.N != 1 {
		err = errors.New("an object is not of the declared size")
	}
	return header, size, err
}

// deltaResultSize validates a delta and returns the size of its result. go-git does not check that against the declared
// size.
func deltaResultSize(delta *bufio.Reader) (int64, error) {
	if _, err := binary.ReadUvarint(delta); err != nil { // base object size
		return 0, err
	}
	size, err := binary.ReadUvarint(delta)
	if err != nil {
		return 0, err
	}
	if size > maxMemory {
		return 0, ErrTooLarge
	}
	for produced := uint64(0); produced != size; {
		command, err := delta.ReadByte()
		if err != nil {
			return 0, err
		}
		length := uint64(command)
		if command < 0x80 { // insert instruction: literal bytes follow
			_, err = delta.Discard(int(command))
		} else { // copy instruction: up to four offset bytes and three size bytes follow
			length, err = copyLength(delta, command)
		}
		if produced += length; err != nil || length == 0 || produced > size {
			return 0, errors.Join(err, errors.New("its result does not match the declared size"))
		}
	}
	_, err = delta.ReadByte()
	if !errors.Is(err, io.EOF) {
		return 0, errors.Join(err, errors.New("it has trailing data"))
	}
	return int64(size), nil
}

func copyLength(delta *bufio.Reader, command byte) (uint64, error) {
	if _, err := delta.Discard(bits.OnesCount8(command & 0x0f)); err != nil {
		return 0, err
	}
	length := uint64(0)
	for i := range 3 {
		if command&(0x10<<i) != 0 {
			next, err := delta.ReadByte()
			if err != nil {
				return 0, err
			}
			length |= uint64(next) << (8 * i)
		}
	}
	if length == 0 {
		length = 1 << 16
	}
	return length, nil
}
