package helmchart

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

const (
	localPrefix = "file://"
	// maxDepth bounds the nesting of dependencies, and so breaks cycles.
	maxDepth = 16
	// maxMetadata bounds a Chart.yaml that is parsed outside a worker, in bytes.
	maxMetadata = 1 << 20
)

var errTooDeep = fmt.Errorf("dependencies are nested more than %d deep: check for charts that depend on each other", maxDepth)

// Resolver finds the dependencies of charts.
type Resolver struct {
	// Local returns the chart in a directory.
	Local func(dir string) (content.Files, error)
	// Remote returns the archive of a chart. If it has none yet, the chart stays incomplete, and the caller tries again.
	Remote func(repository, name, version string) (archive string, found bool)
}

// Complete returns the files to add to a chart, or to replace, so that it and all its subcharts have their dependencies. Dependencies that
// are already in charts/ stay as they are. dir is where file:// paths start, and is empty for a chart from an archive.
func (r Resolver) Complete(files content.Files, dir string) (content.Files, error) {
	added, err := r.complete(files, dir, 0)
	if errors.Is(err, errTooDeep) { // without the whole chain
		return nil, errTooDeep
	}
	return added, err
}

func (r Resolver) complete(files content.Files, dir string, depth int) (content.Files, error) {
	if depth > maxDepth {
		return nil, errTooDeep
	}
	loaded, err := load(files)
	if err != nil || isComplete(loaded) {
		return nil, err
	}
	added, err := r.completeSubcharts(files, dir, depth)
	if err != nil {
		return nil, err
	}
	done := map[[3]string]bool{} // a chart can be a dependency under many aliases
	for _, dependency := range missing(loaded) {
		key := [3]string{dependency.Repository, dependency.Name, dependency.Version}
		if done[key] {
			continue
		}
		done[key] = true
		if err := r.add(added, dependency, loaded.Lock, dir, depth); err != nil {
			return nil, fmt.Errorf("dependency %s of chart %s: %w", dependency.Name, loaded.Name(), err)
		}
	}
	return added, nil
}

// IsIncomplete reports whether a chart is valid, and it or one of its subcharts lacks a dependency.
func IsIncomplete(files content.Files) bool {
	loaded, err := load(files)
	return err == nil && !isComplete(loaded)
}

// missing returns the dependencies that have no chart of their name in charts/.
func missing(loaded *chart.Chart) []*chart.Dependency {
	return slices.DeleteFunc(slices.Clone(loaded.Metadata.Dependencies), func(dependency *chart.Dependency) bool {
		return slices.ContainsFunc(loaded.Dependencies(), func(sub *chart.Chart) bool { return sub.Name() == dependency.Name })
	})
}

func isComplete(loaded *chart.Chart) bool {
	return len(missing(loaded)) == 0 && !slices.ContainsFunc(loaded.Dependencies(), func(sub *chart.Chart) bool { return !isComplete(sub) })
}

// completeSubcharts completes the directories and archives in charts/.
func (r Resolver) completeSubcharts(files content.Files, dir string, depth int) (content.Files, error) {
	added := content.Files{}
	for _, name := range files.Paths() {
		parts := strings.Split(name, "/")
		switch {
		case len(parts) < 2 || parts[0] != chartutil.ChartsDir || strings.IndexAny(parts[1], "_.") == 0: // Helm skips these
		case len(parts) == 2 && path.Ext(name) == ".tgz":
			archive, _, err := r.completeArchive(files[name], depth+1)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			if archive != files[name] {
				added[name] = archive
			}
		case len(parts) == 3 && parts[2] == content.ChartFile:
			prefix, sub, subdir := path.Dir(name)+"/", content.Files{}, ""
			for name, data := range files {
				if relative, inside := strings.CutPrefix(name, prefix); inside {
					sub[relative] = data
				}
			}
			if dir != "" {
				subdir = filepath.Join(dir, prefix)
			}
			more, err := r.complete(sub, subdir, depth+1)
			if err != nil {
				return nil, err
			}
			for name, data := range more {
				added[prefix+name] = data
			}
		}
	}
	return added, nil
}

// CompleteArchive is Complete for a packed chart. It returns the same bytes if nothing is missing.
func (r Resolver) CompleteArchive(archive string) (string, error) {
	archive, _, err := r.completeArchive(archive, 0)
	return archive, err
}

func (r Resolver) completeArchive(archive string, depth int) (string, content.Files, error) {
	files, err := Unpack(archive)
	if err != nil {
		return "", nil, err
	}
	added, err := r.complete(files, "", depth)
	if err != nil || len(added) == 0 {
		return archive, files, err
	}
	maps.Copy(files, added)
	packed, err := Pack(files)
	return string(packed), files, err
}

// add stores a dependency under the name that helm dependency build gives it.
func (r Resolver) add(added content.Files, dependency *chart.Dependency, lock *chart.Lock, dir string, depth int) error {
	archive, files, err := r.find(dependency, lock, dir, depth)
	if err != nil || files == nil {
		return err
	}
	var found chart.Metadata
	if err := yaml.Unmarshal([]byte(TrimBOM(files[content.ChartFile])), &found); err != nil {
		return err
	}
	switch {
	case found.Name != dependency.Name:
		return fmt.Errorf("the chart at %s is named %s: correct the name, and set alias to use another", dependency.Repository, found.Name)
	case dependency.Version != "" && !chartutil.IsCompatibleRange(dependency.Version, found.Version):
		return fmt.Errorf("the chart at %s has version %s, which does not match %s", dependency.Repository, found.Version, dependency.Version)
	}
	name := path.Join(chartutil.ChartsDir, found.Name+"-"+found.Version+".tgz")
	if other, taken := added[name]; taken && other != archive {
		return fmt.Errorf("two different charts have version %s, and Helm cannot tell them apart: use one repository", found.Version)
	}
	added[name] = archive
	return nil
}

// find returns a complete dependency, packed and unpacked, or nothing if it is not downloaded yet.
func (r Resolver) find(dependency *chart.Dependency, lock *chart.Lock, dir string, depth int) (string, content.Files, error) {
	if dependency.Repository == "" {
		return "", nil, errors.New("it is missing in charts/, and has no repository: add the chart there, or set repository")
	}
	if target, isLocal := strings.CutPrefix(dependency.Repository, localPrefix); isLocal {
		return r.findLocal(dir, target, depth)
	}
	version, err := lockedVersion(dependency, lock)
	if err != nil {
		return "", nil, err
	}
	archive, found := r.Remote(dependency.Repository, dependency.Name, version)
	if !found {
		return "", nil, nil
	}
	return r.completeArchive(archive, depth+1)
}

func (r Resolver) findLocal(dir, target string, depth int) (string, content.Files, error) {
	if dir == "" {
		return "", nil, fmt.Errorf("it is missing in an archive, which cannot refer to %s%s: run helm dependency build before helm package", localPrefix, target)
	}
	if dir = filepath.Join(dir, target); filepath.IsAbs(target) {
		dir = filepath.Clean(target)
	}
	files, err := r.Local(dir)
	if err != nil {
		return "", nil, fmt.Errorf("reading %s%s: %w", localPrefix, target, err)
	}
	added, err := r.complete(files, dir, depth+1)
	if err != nil {
		return "", nil, err
	}
	files = maps.Clone(files)
	maps.Copy(files, added)
	packed, err := Pack(files)
	return string(packed), files, err
}

// lockedVersion returns the version in the lock, or without a lock the version or range of the dependency.
func lockedVersion(dependency *chart.Dependency, lock *chart.Lock) (string, error) {
	version := cmp.Or(dependency.Version, "*")
	if _, err := semver.NewConstraint(version); err != nil {
		return "", fmt.Errorf("version %q is neither a version such as 1.2.3 nor a range such as 1.x", version)
	}
	if lock == nil {
		return version, nil
	}
	_, isAlias := RepositoryAlias(dependency.Repository) // the lock has its URL
	for _, locked := range lock.Dependencies {
		if locked != nil && locked.Name == dependency.Name && chartutil.IsCompatibleRange(version, locked.Version) &&
			(isAlias || strings.TrimSuffix(locked.Repository, "/") == strings.TrimSuffix(dependency.Repository, "/")) {
			return locked.Version, nil
		}
	}
	return "", fmt.Errorf("the lock file has no version that matches %s from %s: run helm dependency update, or delete Chart.lock", version, dependency.Repository)
}

// RepositoryAlias returns the name in a repository of the form @name or alias:name.
func RepositoryAlias(repository string) (name string, isAlias bool) {
	if name, isAlias = strings.CutPrefix(repository, "@"); isAlias {
		return name, true
	}
	return strings.CutPrefix(repository, "alias:")
}

// References returns the directories of the file:// dependencies that a file declares, relative to the same root as its name.
func References(name, data string) []string {
	var metadata struct{ Dependencies []struct{ Repository string } }
	base := path.Base(name)
	if base != content.ChartFile && base != "requirements.yaml" || len(data) > maxMetadata || !strings.Contains(data, localPrefix) {
		return nil
	}
	_ = yaml.Unmarshal([]byte(data), &metadata) // loading the chart reports errors
	var dirs []string
	for _, dependency := range metadata.Dependencies {
		if target, isLocal := strings.CutPrefix(dependency.Repository, localPrefix); isLocal && !path.IsAbs(target) {
			dirs = append(dirs, path.Join(path.Dir(name), target))
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}
