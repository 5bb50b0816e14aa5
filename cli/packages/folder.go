package packages

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// Read returns the files in a folder, except git and macOS metadata and the hub link file. It rejects symbolic links,
// which could point outside the package.
func Read(dir string) (content.Files, error) {
	files := content.Files{}
	var executables []string
	count, size := 0, int64(0)
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Name() == ".git" || entry.Name() == linkFile {
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		if entry.IsDir() {
			return nil
		}
		if !entry.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file: packages have no links", file)
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		count, size = count+1, size+info.Size()
		if content.CheckSize(count, size) != nil { // only count the rest, to report the full size
			return nil
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(dir, file)
		if err != nil {
			return err
		}
		if name = filepath.ToSlash(name); name == content.ExecutablesFile || content.IsClutter(name, string(text)) {
			return nil
		}
		if files[name] = string(text); info.Mode()&0o100 != 0 {
			executables = append(executables, name)
		}
		return nil
	})
	if err == nil {
		err = content.CheckSize(count, size)
	}
	if err != nil {
		return nil, fmt.Errorf("read the package in %s: %w", dir, err)
	}
	files.SetExecutables(executables)
	return files, nil
}

// Write changes the folder from one state to another, and returns how many files changed. Files that are the same are not touched.
func Write(dir string, before, after content.Files) (int, error) {
	changed, wasExecutable, isExecutable := 0, before.Executables(), after.Executables()
	before, after = maps.Clone(before), maps.Clone(after)
	delete(before, content.ExecutablesFile)
	delete(after, content.ExecutablesFile)
	// Remove conflicting files first: a file may become a folder, or be renamed only in case on a case-insensitive file
	// system.
	for _, name := range before.Paths() {
		if _, ok := after[name]; ok || !conflictsWith(name, after) {
			continue
		}
		if err := remove(dir, name); err != nil {
			return changed, err
		}
	}
	for _, name := range after.Paths() {
		if text, ok := before[name]; ok && text == after[name] && wasExecutable[name] == isExecutable[name] {
			continue
		}
		changed++
		file := filepath.Join(dir, filepath.FromSlash(name))
		err := writeAtomically(file, after[name])
		if err == nil && wasExecutable[name] != isExecutable[name] {
			err = setExecutable(file, isExecutable[name])
		}
		if err != nil {
			return changed, fmt.Errorf("write the package: %w", err)
		}
	}
	for _, name := range before.Paths() {
		if _, ok := after[name]; ok {
			continue
		}
		changed++
		if conflictsWith(name, after) {
			continue
		}
		if err := remove(dir, name); err != nil {
			return changed, err
		}
	}
	return changed, nil
}

// setExecutable copies the read bits to the execute bits, or clears the execute bits.
func setExecutable(file string, executable bool) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	mode := info.Mode().Perm() &^ 0o111
	if executable {
		mode |= mode & 0o444 >> 2
	}
	return os.Chmod(file, mode)
}

// conflictsWith reports whether a removed file would block writing one of others.
func conflictsWith(name string, others content.Files) bool {
	for other := range others {
		if strings.EqualFold(name, other) || strings.HasPrefix(other, name+"/") || strings.HasPrefix(name, other+"/") {
			return true
		}
	}
	return false
}

// remove deletes a file, and the folders that it leaves empty.
func remove(dir, name string) error {
	if err := os.Remove(filepath.Join(dir, filepath.FromSlash(name))); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("write the package: %w", err)
	}
	for folder := path.Dir(name); folder != "."; folder = path.Dir(folder) {
		if os.Remove(filepath.Join(dir, filepath.FromSlash(folder))) != nil { // it has other files
			break
		}
	}
	return nil
}

// writeAtomically replaces a file by renaming a temporary one.
func writeAtomically(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	temp, err := os.CreateTemp(filepath.Dir(path), ".wheel-*")
	if err != nil {
		return err
	}
	_, err = temp.WriteString(text)
	if err = errors.Join(err, temp.Chmod(mode), temp.Close()); err == nil {
		err = os.Rename(temp.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp.Name()))
	}
	return nil
}
