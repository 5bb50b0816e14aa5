package dependency

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Record describes what a download resolved to.
type Record = changev1alpha1.Dependency

// Kind is the type of content that a Request refers to.
type Kind int

// The kinds of requests.
const (
	// Chart is the archive of a chart in the repository or registry at URL.
	Chart Kind = iota
	// File is a file with any content.
	File
	// Resource is a file with Kubernetes objects or a directory in git, as in the resources of a kustomization.
	Resource
)

// Request names a download.
type Request struct {
	Kind Kind
	URL  string
	// Name and Version identify a chart. Version can be a range.
	Name, Version string
}

// String never includes a password.
func (r Request) String() string {
	address := password.ReplaceAllString(r.URL, "://")
	if r.Kind == Chart {
		return fmt.Sprintf("chart %s %s from %s", r.Name, r.Version, address)
	}
	return address
}

var password = regexp.MustCompile(`://[^/@]*:[^/]*@`)

// Download is the result of a Request.
type Download struct {
	// Data is the archive of a chart, or a file.
	Data string
	// Files holds the files of a git repository, by their paths in the package.
	Files content.Files
}

// Downloads holds the downloads available to a worker, and collects the missing ones.
type Downloads struct {
	Have    map[Request]Download
	Missing []Request
}

// Get returns a download, or records that it is missing.
func (d *Downloads) Get(request Request) (Download, bool) {
	download, found := d.Have[request]
	if !found && !slices.Contains(d.Missing, request) {
		d.Missing = append(d.Missing, request)
	}
	return download, found
}

// Chart is Get for the archive of a chart.
func (d *Downloads) Chart(repository, name, version string) (string, bool) {
	download, found := d.Get(Request{Kind: Chart, URL: repository, Name: name, Version: version})
	return download.Data, found
}

// Error is the failure of a download. It is not the fault of the package alone, so a later attempt can succeed.
type Error struct {
	What string
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("downloading %s: %v", e.What, e.Err) }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// FilePath returns where a package stores a remote file. Stored packages depend on it.
func FilePath(address string) string {
	if parsed, err := url.Parse(address); err == nil { // as it is in a request
		address = parsed.String()
	}
	name, _, _ := strings.Cut(address, "?")
	return path.Join(content.DependenciesDir, "files", ShortHash(address)+"-"+SafeName(path.Base(name)))
}

// ShortHash returns a short hash for unique file names.
func ShortHash(parts ...string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

var unsafeInName = regexp.MustCompile(`[^a-z0-9._-]+`)

// SafeName sanitizes part of an address for use in a file name.
func SafeName(text string) string {
	return fmt.Sprintf("%.60s", unsafeInName.ReplaceAllString(strings.ToLower(text), "_"))
}

// Describe returns a record as one line.
func Describe(record Record) string {
	switch record.Type {
	case changev1alpha1.DependencyChart:
		version := record.Resolved
		if record.Followed {
			version = record.Requested + " is " + record.Resolved
		}
		return fmt.Sprintf("chart %s %s, from %s", record.Name, version, record.URL)
	case changev1alpha1.DependencyGit:
		if record.Requested == record.Resolved {
			return fmt.Sprintf("commit %.7s of %s", record.Resolved, record.URL)
		}
		return fmt.Sprintf("%s of %s is commit %.7s", cmp.Or(record.Requested, "HEAD"), record.URL, record.Resolved)
	}
	return fmt.Sprintf("file %s is %.19s", record.URL, record.Digest)
}

func digestOf(data string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(data))) }
