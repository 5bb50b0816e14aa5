// Package kustomize builds kustomizations in worker processes with bounded time and memory, without plugins. A build does not use the
// network, git or helm: remote bases, remote files and rendered charts are stored in the package. Start with Build. Complete produces
// the files to store.
package kustomize
