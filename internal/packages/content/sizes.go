package content

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// Sizes maps file paths to sizes in bytes.
type Sizes map[string]int64

// Sizes returns the size of each file.
func (f Files) Sizes() Sizes {
	sizes := make(Sizes, len(f))
	for name, data := range f {
		sizes[name] = int64(len(data))
	}
	return sizes
}

// Check is like CheckSize, but its error names the largest folder and files.
func (s Sizes) Check() error {
	var total int64
	for _, size := range s {
		total += size
	}
	err := CheckSize(len(s), total)
	if err == nil {
		return nil
	}
	if len(s) > MaxFiles {
		if dir, count := s.largestFolder(func(int64) int64 { return 1 }); dir != "" {
			return fmt.Errorf("%w; its largest folder is %s/ (%d files)", err, dir, count)
		}
		return err
	}
	if dir, size := s.largestFolder(func(size int64) int64 { return size }); dir != "" {
		err = fmt.Errorf("%w; its largest folder is %s/ (%d KiB)", err, dir, size>>10)
	}
	return fmt.Errorf("%w; %s", err, s.largestFiles())
}

// largestFolder returns the heaviest folder at the top, or the innermost one in it that has more than half of its weight.
func (s Sizes) largestFolder(weigh func(size int64) int64) (string, int64) {
	weights := map[string]int64{}
	for name, size := range s {
		for dir := path.Dir(name); dir != path.Dir(dir); dir = path.Dir(dir) {
			weights[dir] += weigh(size)
		}
	}
	var top, inner string
	for _, dir := range slices.Sorted(maps.Keys(weights)) { // parents come before their children
		switch {
		case path.Dir(dir) == "." && weights[dir] > weights[top]:
			top, inner = dir, dir
		case path.Dir(dir) == inner && weights[dir] > weights[top]/2:
			inner = dir
		}
	}
	return inner, weights[inner]
}

// largestFiles lists the three largest files, for error messages.
func (s Sizes) largestFiles() string {
	paths := slices.Sorted(maps.Keys(s))
	slices.SortStableFunc(paths, func(a, b string) int { return cmp.Compare(s[b], s[a]) })
	var named []string
	for _, name := range paths[:min(3, len(paths))] {
		named = append(named, fmt.Sprintf("%s (%d KiB)", name, s[name]>>10))
	}
	return "its largest files are " + strings.Join(named, ", ")
}
