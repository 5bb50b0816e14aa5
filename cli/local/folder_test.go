package local

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestClaimIsExclusive(t *testing.T) {
	folder := At(filepath.Join(t.TempDir(), "fleet"))
	if folder.Running() {
		t.Fatal("a fleet runs in a folder that does not exist")
	}
	release, err := folder.Claim()
	if err != nil {
		t.Fatal(err)
	}
	if err := folder.Write(State{Pid: 42, Hub: "hub", Spokes: []string{"dev-eu"}}); err != nil {
		t.Fatal(err)
	}
	if !folder.Running() {
		t.Error("Running is false for a claimed folder")
	}
	var running *RunningError
	if _, err := folder.Claim(); !errors.As(err, &running) || running.State.Pid != 42 {
		t.Errorf("a second fleet got %v", err)
	}
	ended := make(chan error)
	go func() { ended <- folder.AwaitEnd() }()
	if err := release(); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil || folder.Running() {
		t.Errorf("after release: %v, running %v", err, folder.Running())
	}
}

func TestClaimClearsOldData(t *testing.T) {
	for name, setUp := range map[string]func(Folder) error{
		"with marker": func(folder Folder) error {
			release, err := folder.Claim()
			if err != nil {
				return err
			}
			return release()
		},
		"legacy state file": func(folder Folder) error { return folder.Write(State{Pid: 42}) },
	} {
		folder := At(t.TempDir())
		if err := setUp(folder); err != nil {
			t.Fatal(err)
		}
		oldData := filepath.Join(folder.Path(), "hub", "etcd")
		if err := os.MkdirAll(oldData, 0o700); err != nil {
			t.Fatal(err)
		}
		release, err := folder.Claim()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if _, err := os.Stat(oldData); !os.IsNotExist(err) {
			t.Errorf("%s: old data is still there: %v", name, err)
		}
		if err := errors.Join(release(), folder.Remove()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestUnrelatedFolderIsUntouched(t *testing.T) {
	for _, name := range []string{"notes.txt", "lock", "fleet.json"} {
		folder := At(t.TempDir())
		file := filepath.Join(folder.Path(), name)
		if err := os.WriteFile(file, []byte("{}"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := folder.Claim(); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("with %s, the claim got %v", name, err)
		}
		if err := folder.Remove(); err == nil {
			t.Errorf("with %s, the folder is removed", name)
		}
		entries, err := os.ReadDir(folder.Path())
		if err != nil || len(entries) != 1 {
			t.Errorf("with %s, there are %v, %v", name, entries, err)
		}
		if text, err := os.ReadFile(file); err != nil || string(text) != "{}" {
			t.Errorf("%s became %q, %v", name, text, err)
		}
	}
}
