package cue

import (
	"strings"
	"testing"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/cuecontext"

	"wheelwright.dev/wheelwright/shared/patch"
)

func part(name string, value cue.Value) OpenOutput {
	return OpenOutput{Output: Output{Name: name}, Content: patch.NewObject(value, false)}
}

func TestDraftFinish(t *testing.T) {
	root := cuecontext.New().CompileString(`
sound: {apiVersion: "v1", kind: "Thing", n: *1 | int, big: 9007199254740993}
open: {apiVersion: "v1", kind: "Thing", n: int}
nameless: {apiVersion: "v1"}`)
	at := func(path string) cue.Value { return root.LookupPath(cue.ParsePath(path)) }

	objects, err := (&Draft{Parts: []OpenOutput{part("a", at("sound"))}}).Finish()
	if err != nil {
		t.Fatal(err)
	}
	if got := objects[0].Object.Object; got["n"] != int64(1) || got["big"] != int64(9007199254740993) {
		t.Errorf("got %v", got)
	}
	_, err = (&Draft{Parts: []OpenOutput{part("a", at("open")), part("b", at("nameless"))}}).Finish()
	for _, part := range []string{"open.n: incomplete value int", "the object has no kind"} {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got %v, want %q in it", err, part)
		}
	}
}

func TestDraftSeen(t *testing.T) {
	root := cuecontext.New().CompileString(`sound: {n: *1 | int}, open: {n: int}`)
	draft := &Draft{Parts: []OpenOutput{
		part("a", root.LookupPath(cue.ParsePath("sound"))), part("b", root.LookupPath(cue.ParsePath("open"))),
	}}
	if got, err := draft.Seen(0); err != nil || string(got) != `{"n":1}` {
		t.Errorf("got %s, %v", got, err)
	}
	if _, err := draft.Seen(1); err == nil || !strings.Contains(err.Error(), "open.n: incomplete value int") {
		t.Errorf("got %v", err)
	}
}
