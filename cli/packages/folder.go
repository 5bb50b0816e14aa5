// Package packages works on packages in folders, as the hub does on those that it stores, and on those of the hub.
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

// Read returns the files in a folder, without those of git and macOS and without the link to the hub. Symbolic links are refused: they can lead out of the package.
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
	// A file can become a folder, or differ from another one in case only, which some file systems take for the same.
	for _, name := range before.Paths() {
		if _, ok := after[name]; ok || !inTheWay(name, after) {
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
		err := replace(file, after[name])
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
		if inTheWay(name, after) {
			continue
		}
		if err := remove(dir, name); err != nil {
			return changed, err
		}
	}
	return changed, nil
}

// setExecutable lets those execute a file who can read it, or nobody.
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

// inTheWay reports whether a file that goes keeps one of the others from being written.
func inTheWay(name string, others content.Files) bool {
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

// replace writes a file so that it has the old or the new text whenever the program ends.
func replace(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	written, err := os.CreateTemp(filepath.Dir(path), ".wheel-*")
	if err != nil {
		return err
	}
	_, err = written.WriteString(text)
	if err = errors.Join(err, written.Chmod(mode), written.Close()); err == nil {
		err = os.Rename(written.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(written.Name()))
	}
	return nil
}
