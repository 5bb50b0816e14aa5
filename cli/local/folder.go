package local

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/posix"
)

// Folder is the state directory of a fleet. The fleet's process holds a file lock in it, which the kernel releases
// however the process exits.
type Folder struct{ path string }

// State describes a running fleet.
type State struct {
	// Pid of the process that runs the fleet.
	Pid int `json:"pid"`
	// Kubeconfig with a context for each cluster.
	Kubeconfig string `json:"kubeconfig"`
	Hub        string `json:"hub"`
	// Spokes by name.
	Spokes []string `json:"spokes"`
}

// At returns the Folder at path.
func At(path string) Folder { return Folder{path} }

// Path returns the folder's path.
func (f Folder) Path() string { return f.path }

// Log returns the log file of the fleet's in-process components.
func (f Folder) Log() string { return filepath.Join(f.path, "fleet.log") }

// RunningError indicates that a fleet is already running in the folder.
type RunningError struct {
	Folder string
	State  State
}

func (e *RunningError) Error() string {
	return fmt.Sprintf("a fleet is already running in %s (pid %d): use it, or stop it with '%s down --dir %s'", e.Folder, e.State.Pid, terminal.Program, e.Folder)
}

// marker is the content of the lock file, and identifies a fleet's folder.
const marker = "wheel clears and deletes this folder with its fleet.\n"

// Claim locks the folder for a new fleet and deletes the files of an earlier one. It returns a *RunningError if a fleet
// is running, and rejects a folder with unrelated files. The lock is held until release is called or the process exits.
func (f Folder) Claim() (release func() error, err error) {
	if err := os.MkdirAll(f.path, 0o700); err != nil {
		return nil, err
	}
	if err := f.check(); err != nil {
		return nil, err
	}
	lock, err := f.lock(posix.TryLock)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		state, _ := f.State() // the fleet may not have written it yet
		return nil, &RunningError{Folder: f.path, State: state}
	}
	if err != nil {
		return nil, err
	}
	if _, err := lock.WriteAt([]byte(marker), 0); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	if err := f.clear(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock.Close, nil
}

// check rejects a folder with unrelated files. Earlier versions wrote a state file but no marker.
func (f Folder) check() error {
	lockContent, err := os.ReadFile(f.lockFile())
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if state, err := f.State(); string(lockContent) == marker || err == nil && state.Pid != 0 {
		return nil
	}
	entries, err := os.ReadDir(f.path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.Name() != filepath.Base(f.lockFile()) || len(lockContent) > 0 {
			return fmt.Errorf("%s has files that are not a fleet's, such as %s: choose a new or empty folder with --dir, since the fleet clears it", f.path, entry.Name())
		}
	}
	return nil
}

// AwaitEnd blocks until no process holds the lock.
func (f Folder) AwaitEnd() error {
	lock, err := f.lock(posix.Lock)
	if err != nil {
		return err
	}
	return lock.Close()
}

// Running reports whether a fleet runs in the folder.
func (f Folder) Running() bool {
	if _, err := os.Stat(f.lockFile()); err != nil {
		return false
	}
	lock, err := f.lock(posix.TryLock)
	if err != nil {
		return errors.Is(err, syscall.EWOULDBLOCK)
	}
	return lock.Close() != nil
}

// Write stores state atomically.
func (f Folder) Write(state State) error {
	content, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		return err
	}
	temp := f.stateFile() + ".new"
	if err := os.WriteFile(temp, content, 0o600); err != nil {
		return err
	}
	return os.Rename(temp, f.stateFile())
}

// State reads the stored state.
func (f Folder) State() (State, error) {
	var state State
	content, err := os.ReadFile(f.stateFile())
	if err != nil {
		return state, err
	}
	if err := json.Unmarshal(content, &state); err != nil {
		return state, fmt.Errorf("reading %s: %w", f.stateFile(), err)
	}
	return state, nil
}

// Remove deletes the folder of a stopped fleet. It rejects a folder with unrelated files.
func (f Folder) Remove() error {
	if err := f.check(); err != nil {
		return err
	}
	return os.RemoveAll(f.path)
}

func (f Folder) stateFile() string { return filepath.Join(f.path, "fleet.json") }
func (f Folder) lockFile() string  { return filepath.Join(f.path, "lock") }

func (f Folder) lock(acquire func(*os.File) error) (*os.File, error) {
	file, err := os.OpenFile(f.lockFile(), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := acquire(file); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// clear removes everything but the lock.
func (f Folder) clear() error {
	entries, err := os.ReadDir(f.path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.Name() == filepath.Base(f.lockFile()) {
			continue
		}
		if err := os.RemoveAll(filepath.Join(f.path, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}
