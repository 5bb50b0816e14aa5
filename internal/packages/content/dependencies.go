package content

import (
	"maps"
	"path"
	"slices"
	"strings"
)

const (
	// DependenciesDir holds the downloads for kustomizations and the resolved version ranges. Publishing populates it.
	DependenciesDir = ".wheel-dependencies"
	// LockFile is a human-readable record of the downloads. No build reads it.
	LockFile = DependenciesDir + "/lock"
	// ChartsDir has a directory for each chart that a kustomization renders. It is named after the values, and has the objects in
	// RenderedFile, and the hash of the chart in SourceFile.
	ChartsDir    = DependenciesDir + "/charts"
	RenderedFile = "objects.yaml"
	SourceFile   = "source"
)

// IsDependency reports whether a file is in DependenciesDir.
func IsDependency(name string) bool { return strings.HasPrefix(name, DependenciesDir+"/") }

// SourceHash is Hash without the files that can differ although nothing to deliver has changed: the output of charts, which may be
// random, and the lock, which names the newest commit of a branch.
func (f Files) SourceHash() string {
	sources := maps.Clone(f)
	maps.DeleteFunc(sources, func(name, _ string) bool {
		return name == LockFile || IsRendered(name)
	})
	return sources.Hash()
}

// HasRendered reports whether a package has the objects of a kustomization's chart.
func (f Files) HasRendered() bool { return slices.ContainsFunc(f.Paths(), IsRendered) }

// KeepRendered takes the objects of each chart from an earlier revision, if that has rendered the same chart with the same values. A password
// or certificate that a chart generates thus changes only with that chart.
func (f Files) KeepRendered(earlier Files) {
	for name, objects := range earlier {
		source := path.Join(path.Dir(name), SourceFile)
		if hash, found := f[source]; found && IsRendered(name) && hash == earlier[source] {
			f[name] = objects
		}
	}
}

// IsRendered reports whether a file has the objects of a kustomization's chart.
func IsRendered(name string) bool {
	return path.Base(name) == RenderedFile && strings.HasPrefix(name, ChartsDir+"/")
}
