package worker

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

// noLimit is the threshold above which a cgroup v1 limit means unlimited.
const noLimit = 1 << 62

// memoryLimit returns the lowest memory limit of this process's cgroup and its ancestors, in bytes, or 0 if there is none.
func memoryLimit(root fs.FS) (lowest uint64) {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // only Linux has it
	for line := range strings.Lines(string(groups)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		var mount, file string
		switch {
		case len(fields) < 3:
			continue
		case fields[1] == "":
			mount, file = "sys/fs/cgroup", "memory.max"
		case slices.Contains(strings.Split(fields[1], ","), "memory"):
			mount, file = "sys/fs/cgroup/memory", "memory.limit_in_bytes"
		default:
			continue
		}
		// Without a cgroup namespace, the path is the host's, and the container's own group is the root of the mount.
		for group := path.Clean("/" + fields[2]); ; group = path.Dir(group) {
			content, _ := fs.ReadFile(root, path.Join(mount, group, file))
			limit, err := strconv.ParseUint(strings.TrimSpace(string(content)), 10, 64) // "max" is no limit
			if err == nil && limit < noLimit && (lowest == 0 || limit < lowest) {
				lowest = limit
			}
			if group == "/" {
				break
			}
		}
	}
	return lowest
}
