// Package installation defines the layout that 'make install' writes. All paths are relative to bin/wheel, so an
// installation can be moved. Start with Find.
package installation

import (
	"os"
	"path/filepath"
)

// Prefix is the directory that contains bin/wheel.
type Prefix string

// Programs is the directory of the local fleet's programs. It is not on the PATH, where hub or etcd could hide other programs.
func (p Prefix) Programs() string { return filepath.Join(string(p), "libexec", "wheelwright") }

// Data is the directory of the examples, manifests and docs, which have the same paths in it as in a checkout.
func (p Prefix) Data() string { return filepath.Join(string(p), "share", "wheelwright") }

// CRDs is the directory of Open Cluster Management's CRDs, for the local fleet.
func (p Prefix) CRDs() string { return filepath.Join(p.Data(), "ocm-crds") }

// Find returns the installation that the running program is part of, if any.
func Find() (Prefix, bool) {
	self, err := os.Executable()
	if err == nil {
		self, err = filepath.EvalSymlinks(self) // macOS reports the link, such as kubectl-wheel
	}
	if err != nil {
		return "", false
	}
	prefix := Prefix(filepath.Dir(filepath.Dir(self)))
	_, err = os.Stat(prefix.Programs())
	return prefix, err == nil
}

// Path returns where the user finds a file of the checkout: in the installation, if there is one.
func Path(file string) string {
	if prefix, ok := Find(); ok {
		return filepath.Join(prefix.Data(), file)
	}
	return file
}
