package offline

import (
	"sync/atomic"

	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Workbench renders, vets and tests definitions without a cluster. As on a spoke, evaluation runs in worker processes,
// so a runaway definition is an error.
type Workbench struct {
	evaluator *evaluate.Evaluator
	readers   *worker.Pool[workerRequest, workerResponse]
	scans     atomic.Int64
}

// NewWorkbench returns a Workbench. The program must call ServeIfWorker first thing in main.
func NewWorkbench(options evaluate.Options) *Workbench {
	evaluator := evaluate.New(options)
	options.Kind = kindReader
	return &Workbench{evaluator: evaluator, readers: worker.NewPool[workerRequest, workerResponse](options)}
}

// Close stops the worker processes.
func (b *Workbench) Close() {
	b.evaluator.Close()
	b.readers.Close()
}

func init() {
	workers.Register(kindReader, func() { worker.Serve(kindReader, (&workerHandler{}).handle) })
}

// ServeIfWorker is evaluate.ServeIfWorker.
func ServeIfWorker() { evaluate.ServeIfWorker() }
