package checkout

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
)

// objects implements git.Objects with git cat-file, which also reads alternates and partial clones.
type objects struct{ headers, contents *batch }

func (o *objects) start(catFile func(mode string) *exec.Cmd) (err error) {
	if o.headers, err = startBatch(catFile("--batch-check")); err == nil {
		o.contents, err = startBatch(catFile("--batch"))
	}
	return err
}

func (o *objects) stop() {
	for _, process := range []*batch{o.headers, o.contents} {
		if process != nil {
			_, _ = process.in.Close(), process.command.Wait() // it only reads
		}
	}
}

func (o *objects) find(name string) (header, error) { return o.headers.query(name) }

func (o *objects) EncodedObjectSize(id plumbing.Hash) (int64, error) {
	found, err := o.find(id.String())
	return found.size, err
}

func (o *objects) EncodedObject(_ plumbing.ObjectType, id plumbing.Hash) (plumbing.EncodedObject, error) {
	found, err := o.contents.query(id.String())
	if err != nil {
		return nil, err
	}
	object := &plumbing.MemoryObject{}
	object.SetType(found.kind)
	if _, err = io.CopyN(object, o.contents.out, found.size); err == nil {
		_, err = o.contents.out.Discard(len("\n"))
	}
	if err != nil {
		return nil, fmt.Errorf("reading object %s from git: %w", id, err)
	}
	return object, nil
}

// batch is a running git cat-file.
type batch struct {
	command *exec.Cmd
	in      io.WriteCloser
	out     *bufio.Reader
}

type header struct {
	id   plumbing.Hash
	kind plumbing.ObjectType
	size int64
}

func startBatch(command *exec.Cmd) (*batch, error) {
	in, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		return nil, err
	}
	return &batch{command, in, bufio.NewReader(out)}, nil
}

func (b *batch) query(name string) (found header, err error) {
	var line, id, kind string
	if _, err = fmt.Fprintln(b.in, name); err == nil {
		line, err = b.out.ReadString('\n')
	}
	if strings.HasSuffix(line, " missing\n") {
		err = plumbing.ErrObjectNotFound
	}
	if err == nil {
		_, err = fmt.Sscan(line, &id, &kind, &found.size)
	}
	if err == nil {
		found.id = plumbing.NewHash(id)
		found.kind, err = plumbing.ParseObjectType(kind)
	}
	if err != nil {
		return found, fmt.Errorf("reading object %s from git: %w", name, err)
	}
	return found, nil
}
