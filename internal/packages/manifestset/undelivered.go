package manifestset

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// sizesOf returns the sizes of files on disk, by their names in the package.
func sizesOf(paths map[string]string) (content.Sizes, error) {
	sizes := content.Sizes{}
	for name, file := range paths {
		info, err := os.Stat(file)
		if err != nil {
			return nil, err
		}
		if !info.Mode().IsRegular() {
			return nil, fmt.Errorf("%s is %s", file, reasonIrregular)
		}
		sizes[name] = info.Size()
	}
	return sizes, nil
}

// dropUndelivered leaves out the files that cannot be delivered, if a folder of manifests exceeds the limits with them. Other folders keep
// them, so that their hashes stay what earlier releases recorded.
func (f *Folder) dropUndelivered(paths map[string]string) error {
	sizes, err := sizesOf(paths)
	if err != nil || sizes.Check() == nil {
		return err
	}
	// The layout needs the names of all files, and the contents of few.
	outline, markers := NewFolder("outline"), map[string]string{}
	for name, file := range paths {
		if outline.Files[name] = ""; isMarker(name) {
			markers[name] = file
		}
	}
	if err := outline.load(markers); err != nil {
		return err
	}
	layout := outline.Files.Layout()
	for _, name := range slices.Sorted(maps.Keys(paths)) {
		reason := ""
		switch role := layout.Roles[name]; {
		case isMarker(name) || role == content.RoleChart || outline.Files.PackageOf(name) != ".":
		case role == content.RoleIgnored:
			reason = reasonIgnored
		case role == content.RoleData && path.Ext(name) != ".tgz":
			reason = reasonData
		case role == content.RoleManifest && sizes[name] <= content.MaxSize:
			text, err := os.ReadFile(paths[name])
			if err != nil {
				return err
			}
			if !manifestKey.Match(text) {
				reason = reasonNoObjects
			}
		}
		if reason != "" {
			delete(paths, name)
			f.Notices = append(f.Notices, Notice{name, reason})
		}
	}
	return nil
}

// isMarker reports whether the layout of a package can depend on a file.
func isMarker(name string) bool {
	return isPackageMetadata(name) || path.Base(name) == content.ChartFile || isKustomization(name)
}

func isKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}
