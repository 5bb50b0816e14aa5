package content

import (
	"fmt"
	"path"
)

// KptfileVersion is the version of Kptfiles that packages are written in.
const KptfileVersion = "kpt.dev/v1"

// Check validates the files of a package. Its error names the file and, if known, the line.
func Check(files Files) error {
	_, err := Load(files)
	return err
}

// Load returns the Kubernetes objects of a package, after the same checks.
func Load(files Files) ([]*Resource, error) {
	if err := files.checkSize(); err != nil {
		return nil, err
	}
	if err := files.checkPaths(); err != nil {
		return nil, err
	}
	resources, err := files.Resources()
	if err == nil {
		err = checkResources(files, resources)
	}
	if err != nil {
		return nil, err
	}
	return resources, nil
}

func checkResources(files Files, resources []*Resource) error {
	seen, layout := map[string]*Resource{}, files.Layout()
	for _, resource := range resources {
		if path.Base(resource.File) == KptfileName {
			if resource.GetKind() != KptfileName || resource.GetApiVersion() != KptfileVersion {
				return fmt.Errorf("%s: the Kptfile is %s %s, and must be %s %s", resource.Place(),
					resource.GetApiVersion(), resource.GetKind(), KptfileVersion, KptfileName)
			}
			continue
		}
		// Patches repeat the names of their targets. Duplicates in Lists and JSON are found at delivery, so that stored packages still open.
		if resource.IsLocal() || resource.GetName() == "" || resource.inList || layout.Explicit || !layout.isStrict(resource.File) {
			continue
		}
		// Subpackages are configured separately, and may use the same object names until then.
		id := files.PackageOf(resource.File) + " " + resource.Identity()
		if first, ok := seen[id]; ok {
			return fmt.Errorf("%s is in the package twice, at %s and at %s: remove one of them", resource.Identity(), first.Place(), resource.Place())
		}
		seen[id] = resource
	}
	return nil
}

// PackageOf returns the folder of the package that the file belongs to: the nearest one with a Kptfile, or "." for the root.
func (f Files) PackageOf(file string) string {
	folder := path.Dir(file)
	for folder != "." {
		if _, ok := f[path.Join(folder, KptfileName)]; ok {
			return folder
		}
		folder = path.Dir(folder)
	}
	return folder
}
