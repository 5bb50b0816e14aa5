package manifestset

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// Notice explains why a file or object is not delivered.
type Notice struct {
	// File is a file, a directory with a trailing slash, or the file and line of one object.
	File   string
	Reason string
}

const (
	reasonData         = "not a .yaml, .yml or .json file"
	reasonNoObjects    = "no Kubernetes objects"
	reasonIgnored      = "listed in " + content.IgnoreFile
	reasonLocal        = "annotated as local-config"
	reasonOutside      = "outside the entry point"
	reasonReplaced     = "replaced by a later definition of the same object"
	reasonOverridden   = "replaced by a later value of the same key"
	reasonUnreferenced = "not referenced by the kustomization"
	reasonChart        = "a chart that no component refers to"
	reasonHelmIgnored  = "excluded by Helm's ignore rules"
	reasonHidden       = "hidden, and not a manifest"
	reasonIrregular    = "not a regular file"
	reasonFleet        = "Rancher Fleet's settings are not read: convert them with wheel import, or pass values with -f or --set, and choose clusters with --cluster-selector"
)

// Summary returns one line for each reason.
func Summary(notices []Notice) []string {
	files := map[string][]string{}
	for _, notice := range notices {
		if slices.Contains(fleetFiles, path.Base(notice.File)) {
			notice.Reason = reasonFleet
		}
		files[notice.Reason] = append(files[notice.Reason], notice.File)
	}
	var lines []string
	for _, reason := range slices.Sorted(maps.Keys(files)) {
		lines = append(lines, fmt.Sprintf("%s (%s)", Enumerate(files[reason]), reason))
	}
	return lines
}

// Enumerate lists the first few names.
func Enumerate(names []string) string {
	const limit = 20
	if len(names) > limit {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
	}
	return strings.Join(names, ", ")
}

// reportUnused adds a notice for each file that contributes nothing.
func (s *Set) reportUnused(files content.Files, layout *content.Layout, used map[string]bool) {
	charts := s.charts()
	for _, name := range files.Paths() {
		inChart := func(chart string) bool { return chart == "." || strings.HasPrefix(name+"/", chart+"/") }
		if used[name] || content.IsDependency(name) || isPackageMetadata(name) || slices.ContainsFunc(charts, inChart) {
			continue
		}
		notice := Notice{name, reasonNoObjects}
		switch role := layout.Roles[name]; {
		case role == content.RoleIgnored:
			notice.Reason = reasonIgnored
		case role == content.RoleChart:
			notice = Notice{layout.ChartOf(name) + "/", reasonChart}
		case layout.Kustomizations[layout.Entry] != "":
			notice.Reason = reasonUnreferenced
		case !layout.InEntry(name):
			notice.Reason = reasonOutside
		case role == content.RoleData:
			notice.Reason = reasonData
		}
		s.Notices = append(s.Notices, notice)
	}
	s.Notices = slices.Compact(s.Notices)
}
