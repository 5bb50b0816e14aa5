package gitsource

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/worker"
)

const workerKind = "chart"

// Charts are loaded in worker processes, because Helm unpacks nested archives without an overall limit.
var chartWorkers = worker.NewPool[chartRequest, chartResponse](worker.Options{
	Kind: workerKind, Size: 2, Memory: 1 << 30, Deadline: 2 * time.Minute, SlowAfter: 10 * time.Second,
})

// chartRequest names a chart in a checkout.
type chartRequest struct {
	Root, Directory string
	Package, Space  string
	Helm            *changev1alpha1.GitHelm
}

type chartResponse struct {
	Folder *manifestset.Folder
	Error  string
}

func init() {
	handle := func(request chartRequest) chartResponse {
		folder, err := loadChart(request)
		if err != nil {
			return chartResponse{Error: err.Error()}
		}
		return chartResponse{Folder: folder}
	}
	workers.Register(workerKind, func() { worker.Serve(workerKind, handle) })
}

func readChart(ctx context.Context, request chartRequest) (*manifestset.Folder, error) {
	response, err := chartWorkers.Call(ctx, request.Root, request)
	switch {
	case err != nil:
		return nil, fmt.Errorf("loading the chart: %w", err)
	case response.Error != "":
		return nil, errors.New(response.Error)
	}
	return response.Folder, nil
}

// loadChart returns a package with the chart and an Application for it.
func loadChart(request chartRequest) (*manifestset.Folder, error) {
	folder, err := manifestset.ReadWithin(context.Background(), request.Root, filepath.Join(request.Root, request.Directory), request.Package)
	if err != nil {
		return nil, err
	}
	if !folder.IsChart {
		return nil, fmt.Errorf("%s has a %s, but is not read as a chart: check its %s", request.Directory, content.ChartFile, content.IgnoreFile)
	}
	properties, err := manifestset.PropertiesOf(request.Helm, request.Space, func(name string) (string, error) {
		text, err := os.ReadFile(filepath.Join(request.Root, filepath.Clean("/"+name)))
		return string(text), err
	})
	if err != nil {
		return nil, err
	}
	return folder, manifestset.AddHelmApplication(folder.Files, request.Space, properties)
}
