package dependency

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/worker"
)

// WorkerKind is the kind of the processes that read indexes and charts.
const WorkerKind = "dependency"

// Indexes and charts are parsed in worker processes, because a few lines of YAML, or nested archives, can exhaust memory.
var pool = worker.NewPool[workerRequest, workerResponse](worker.Options{
	Kind: WorkerKind, Size: 2, Memory: 1 << 30, Deadline: 2 * time.Minute, SlowAfter: 10 * time.Second,
})

// workerRequest sets either Lookup or Chart.
type workerRequest struct {
	Lookup *lookup
	Chart  *PackagedChart
	Have   map[Request]Download
}

type lookup struct{ Index, Name, Version string }

type workerResponse struct {
	Entry   chartrepo.Version
	Added   content.Files
	Missing []Request
	Error   string
}

// PackagedChart is a chart in a package.
type PackagedChart struct {
	Package content.Files
	// Path is the chart's directory or archive in Package.
	Path string
	// Origin is the chart's directory on disk, where file:// paths start. If it is empty, they lead to directories of Package.
	Origin string
	// Within is a directory on disk that these paths must not leave. It may be empty.
	Within string
}

// CompleteChart returns the files to add to the package, or to replace, so that the chart has all its dependencies. It leaves an invalid
// chart for Helm to report. The program must call workers.Serve first thing in main.
func (f *Fetcher) CompleteChart(ctx context.Context, chart PackagedChart) (added content.Files, err error) {
	if !chart.mayHaveDependencies() {
		return nil, nil
	}
	key := chart.Package.Hash()
	err = f.Resolve(ctx, func(have map[Request]Download) ([]Request, error) {
		resp, err := callWorker(ctx, key, workerRequest{Chart: &chart, Have: have})
		added = resp.Added
		return resp.Missing, err
	})
	return added, err
}

// mayHaveDependencies is a cheap check that avoids a worker call for most charts.
func (c *PackagedChart) mayHaveDependencies() bool {
	for name, data := range c.Package {
		base, isInChart := filepath.Base(name), c.Path == "." || strings.HasPrefix(name+"/", c.Path+"/")
		isMetadata := base == content.ChartFile || base == "requirements.yaml"
		if isInChart && (filepath.Ext(base) == ".tgz" || isMetadata && strings.Contains(strings.ToLower(data), "dependencies")) {
			return true
		}
	}
	return false
}

func callWorker(ctx context.Context, key string, req workerRequest) (workerResponse, error) {
	resp, err := pool.Call(ctx, key, req)
	switch {
	case errors.As(err, new(*worker.Exceeded)):
		err = fmt.Errorf("reading it %w", err)
	case err == nil && resp.Error != "":
		err = errors.New(resp.Error)
	}
	return resp, err
}

func init() {
	handle := func(req workerRequest) (resp workerResponse) {
		var err error
		if req.Lookup != nil {
			resp.Entry, err = chartrepo.Find([]byte(req.Lookup.Index), req.Lookup.Name, req.Lookup.Version)
		} else {
			downloads := &Downloads{Have: req.Have}
			resp.Added, err = req.Chart.complete(downloads)
			resp.Missing = downloads.Missing
		}
		if err != nil {
			return workerResponse{Error: err.Error()}
		}
		return resp
	}
	workers.Register(WorkerKind, func() { worker.Serve(WorkerKind, handle) })
}

func (c *PackagedChart) complete(downloads *Downloads) (content.Files, error) {
	resolver := helmchart.Resolver{Local: c.local, Remote: downloads.Chart}
	if archive, isArchive := c.Package[c.Path]; isArchive {
		if files, err := helmchart.Unpack(archive); err != nil || !helmchart.IsIncomplete(files) {
			return nil, nil
		}
		complete, err := resolver.CompleteArchive(archive)
		return content.Files{c.Path: complete}, err
	}
	files, err := helmchart.FromPackage(c.Package, c.Path)
	if err != nil || !helmchart.IsIncomplete(files) {
		return nil, err
	}
	rules, err := helmchart.Rules(c.Package, c.Path)
	if err != nil {
		return nil, err
	}
	dir := c.Origin
	if dir == "" {
		dir = c.Path
	}
	added, err := resolver.Complete(files, dir)
	inPackage := content.Files{}
	for _, name := range added.Paths() {
		if helmchart.IsIgnored(rules, name) {
			return nil, fmt.Errorf("its .helmignore excludes the dependency %s: change the pattern, for example from *.tgz to /*.tgz", name)
		}
		inPackage[filepath.ToSlash(filepath.Join(c.Path, name))] = added[name]
	}
	return inPackage, err
}

func (c *PackagedChart) local(dir string) (content.Files, error) {
	if c.Origin == "" {
		return helmchart.FromPackage(c.Package, filepath.ToSlash(dir))
	}
	if relative, err := filepath.Rel(c.Within, dir); c.Within != "" && (err != nil || !filepath.IsLocal(relative)) {
		return nil, errors.New("the path is outside the repository")
	}
	return helmchart.FromDisk(dir)
}
