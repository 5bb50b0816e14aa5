// Package resident reads Linux's /proc to find processes (Processes) and measure their memory (WithChildren).
package resident

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Processes returns the command lines that contain folder, by PID.
func Processes(folder string) map[int]string {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // fails only for a malformed pattern
	commands := map[int]string{}
	for _, file := range files {
		line, err := os.ReadFile(file)
		if err != nil || !strings.Contains(string(line), folder) {
			continue // the process may have exited
		}
		if pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file))); err == nil {
			commands[pid] = strings.ReplaceAll(string(line), "\x00", " ")
		}
	}
	return commands
}

// WithChildren returns the proportional set size of a process and its children, such as workers, in bytes. Shared pages
// count once.
func WithChildren(pid int) (uint64, error) {
	sum, err := pss(strconv.Itoa(pid))
	if err != nil {
		return 0, err
	}
	lists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	if err != nil {
		return 0, err
	}
	for _, list := range lists {
		children, err := os.ReadFile(list)
		if err != nil {
			continue // the thread has exited
		}
		for _, child := range strings.Fields(string(children)) {
			if size, err := pss(child); err == nil { // the child may have exited
				sum += size
			}
		}
	}
	return sum, nil
}

func pss(process string) (uint64, error) {
	file, err := os.Open(filepath.Join("/proc", process, "smaps_rollup"))
	if err != nil {
		return 0, fmt.Errorf("memory can be watched on Linux only: %w", err)
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		if text, ok := strings.CutPrefix(lines.Text(), "Pss:"); ok {
			kibibytes, err := strconv.ParseUint(strings.TrimSuffix(strings.TrimSpace(text), " kB"), 10, 64)
			return kibibytes << 10, err
		}
	}
	return 0, fmt.Errorf("process %s has no Pss: %w", process, os.ErrNotExist)
}
