// Package content holds the files of a package and the resources in them. Start at Files and Load. It forwards to
// internal/packages/content, which documents the methods.
package content

import (
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Limits of packages.
const (
	// MaxSize bounds the total size of a package's files. Parsed YAML takes up to 30 times as much memory.
	MaxSize = content.MaxSize
	// MaxFiles bounds the number of a package's files.
	MaxFiles = content.MaxFiles
	// MaxArchive bounds the archive in one object of the API server, which accepts 1.5 MiB.
	MaxArchive = content.MaxArchive
	// MaxUnpacked bounds an archive in the gzipped JSON format, once it is decompressed.
	MaxUnpacked = content.MaxUnpacked
)

// Archive packs a package of any allowed size. It uses gzipped JSON, which every release reads, whenever the files fit that format.
func Archive(files Files) ([]byte, error) {
	return content.Archive(files)
}

// Pack returns an archive that fits in one object: gzipped JSON, unless there are binary files.
func Pack(files Files) (packed []byte, err error) {
	return content.Pack(files)
}

// Of returns the files in stored contents. It fails for chunked contents.
func Of(stored *v1alpha1.PackageRevisionResources) (Files, error) {
	return content.Of(stored)
}

// Unpack reverses Archive and Pack. It aborts if an archive expands beyond the package size limit.
func Unpack(archive []byte) (Files, error) {
	return content.Unpack(archive)
}

// KptfileVersion is the version of Kptfiles that packages are written in.
const KptfileVersion = content.KptfileVersion

// Check validates the files of a package. Its error names the file and, if known, the line.
func Check(files Files) error {
	return content.Check(files)
}

// Load runs Check and returns the Kubernetes objects of a package.
func Load(files Files) ([]*Resource, error) {
	return content.Load(files)
}

// Files are the files of a package: their bytes by path, which need not be text. Paths are relative to the package and separated by "/".
type Files = content.Files

// IsBinary reports whether the data of a file is anything but UTF-8 text.
func IsBinary(data string) bool {
	return content.IsBinary(data)
}

// CheckSize refuses a package with too many files or bytes.
func CheckSize(files int, size int64) error {
	return content.CheckSize(files, size)
}

const (
	// IgnoreFile lists files that hold no objects of the package, in the format of .gitignore.
	IgnoreFile = content.IgnoreFile
	// ChartFile makes its directory a Helm chart.
	ChartFile = content.ChartFile
	// PathAnnotation on the Kptfile names the entry point: the directory that is delivered.
	PathAnnotation = content.PathAnnotation
)

// Role classifies a file within its package.
type Role = content.Role

// The roles of files. Only manifests and sources are parsed.
const (
	// RoleData is a file that is neither YAML nor JSON, or that a kustomization puts into a ConfigMap or Secret.
	RoleData = content.RoleData
	// RoleIgnored is a file that is listed in an IgnoreFile.
	RoleIgnored = content.RoleIgnored
	// RoleChart is a file of a Helm chart.
	RoleChart = content.RoleChart
	// RoleSource is YAML or JSON below a kustomization or outside the entry point. Its objects may be patches.
	RoleSource = content.RoleSource
	// RoleManifest is any other YAML or JSON.
	RoleManifest = content.RoleManifest
)

// Layout is the structure of a package.
type Layout = content.Layout

// IsManifestName reports whether a file of this name can have Kubernetes objects.
func IsManifestName(name string) bool {
	return content.IsManifestName(name)
}

// IsClutter reports whether a file is macOS metadata: .DS_Store, or the attributes of another file.
func IsClutter(name, data string) bool {
	return content.IsClutter(name, data)
}

// ExecutablesFile lists the executable files of a package, one per line. In folders and in git, file modes take its place. As an
// entry of Files it fits every archive format, and releases that do not know it keep it as an ordinary file.
const ExecutablesFile = content.ExecutablesFile

// KptfileName is the name of the file that makes a folder a package.
const KptfileName = content.KptfileName

// ContextFile tells functions which package they run for.
const ContextFile = content.ContextFile

// Resource is one Kubernetes object of a package.
type Resource = content.Resource

// Parse returns the Kubernetes objects in the text of a file, with Lists expanded. Errors name the file and the line.
func Parse(file, text string) ([]*Resource, error) {
	return content.Parse(file, text)
}

const (
	// MaxPath bounds a field path such as spec.ports[0].name, in bytes. Code that walks a document keeps one path per
	// level.
	MaxPath = content.MaxPath
)

// Indentation estimates the bytes of indentation that a value's comments and continuation lines need when it is written
// at a depth. Source text in flow style may have none.
func Indentation(node *yaml.Node, depth int) int {
	return content.Indentation(node, depth)
}
