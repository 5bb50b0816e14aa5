// Package dependency downloads the dependencies of a package: charts, remote kustomize bases and remote files.
//
// Charts and kustomizations are read in worker processes without network access. A worker looks up its inputs in Downloads, which
// records the missing ones. Start with Fetcher.Resolve, which downloads them and reruns the worker.
package dependency
