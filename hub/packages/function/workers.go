package function

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/kustomize"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/worker"
)

const (
	// workerKind is the kind of the worker processes that functions run in.
	workerKind = "function"
	// deadline is far more than a function needs for a package of the largest size.
	deadline = time.Minute
)

// Workers run functions in subprocesses, because a script or a few lines of configuration can use unbounded time and
// memory.
type Workers struct {
	pool *worker.Pool[workerRequest, workerResponse]
}

// workerRequest is the name of a built-in function and its input, as written by encodeNodes.
type workerRequest struct {
	Function string
	List     []byte
}

// workerResponse is the function's output, or its error and the results so far.
type workerResponse struct {
	List    []byte
	Error   string
	Results []v1alpha1.ResultItem
}

// NewWorkers returns a worker pool. The program must call ServeIfWorker first thing in main.
func NewWorkers(options worker.Options) *Workers {
	options.Kind, options.Deadline = workerKind, cmp.Or(options.Deadline, deadline)
	return &Workers{pool: worker.NewPool[workerRequest, workerResponse](options)}
}

// Start blocks until ctx is done, and then closes the Workers.
func (w *Workers) Start(ctx context.Context) error {
	<-ctx.Done()
	w.Close()
	return nil
}

// Close stops the processes.
func (w *Workers) Close() { w.pool.Close() }

// ServeIfWorker serves function, kustomize or dependency requests and then exits, if this process was started as such a
// worker. Otherwise it returns immediately. Unlike the other functions of this name, it leaves the evaluator to a later
// call, such as evaluate.ServeIfWorkerWith.
func ServeIfWorker() {
	workers.ServeKind(kustomize.WorkerKind)
	workers.ServeKind(dependency.WorkerKind)
	workers.ServeKind(workerKind)
}

func init() {
	handle := func(request workerRequest) workerResponse {
		list, err := decodeNodes(request.List)
		if err != nil {
			return workerResponse{Error: err.Error()}
		}
		output, err := runBounded(builtin[request.Function], list)
		if err != nil {
			return workerResponse{Error: err.Error(), Results: list.Results}
		}
		return workerResponse{List: output}
	}
	workers.Register(workerKind, func() { worker.Serve(workerKind, handle) })
}

func runBounded(function Runner, list *ResourceList) ([]byte, error) {
	limit := list.SizeLimit()
	if err := function.Run(context.Background(), list); err != nil {
		return nil, err
	}
	if err := list.CheckSizeWithin(limit); err != nil {
		return nil, err
	}
	return encodeNodes(list)
}

// run runs a built-in function in a worker. A function that exceeds a limit is killed and fails.
func (w *Workers) run(ctx context.Context, name string, list *ResourceList) error {
	sent, err := encodeNodes(list)
	if err != nil {
		return fmt.Errorf("send the objects to a worker process: %w", err)
	}
	key := sha256.Sum256(sent)
	response, err := w.pool.Call(ctx, string(key[:]), workerRequest{Function: name, List: sent})
	if exceeded := (*worker.Exceeded)(nil); errors.As(err, &exceeded) {
		return fmt.Errorf("the function %w", exceeded)
	}
	if err != nil {
		return err
	}
	if response.Error != "" {
		list.Results = response.Results
		return errors.New(response.Error)
	}
	returned, err := decodeNodes(response.List)
	if err != nil {
		return fmt.Errorf("decode the output of a worker process: %w", err)
	}
	list.Items, list.Results = returned.Items, returned.Results
	return nil
}
