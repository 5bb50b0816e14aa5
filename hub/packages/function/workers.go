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

// Workers run functions in processes of their own: a script, or a few lines of configuration, can take any time and any memory.
type Workers struct {
	pool *worker.Pool[question, finished]
}

// question is a built-in function with a list as encodeNodes writes it.
type question struct {
	Function string
	List     []byte
}

// finished has the list that the function made, or its error and the results up to that.
type finished struct {
	List    []byte
	Error   string
	Results []v1alpha1.ResultItem
}

// NewWorkers makes Workers. The program must call ServeIfWorker first thing in main.
func NewWorkers(options worker.Options) *Workers {
	options.Kind, options.Deadline = workerKind, cmp.Or(options.Deadline, deadline)
	return &Workers{pool: worker.NewPool[question, finished](options)}
}

// Start keeps the Workers until ctx ends.
func (w *Workers) Start(ctx context.Context) error {
	<-ctx.Done()
	w.Close()
	return nil
}

// Close ends the processes.
func (w *Workers) Close() { w.pool.Close() }

// ServeIfWorker runs functions or kustomize for another process, where this one was started to do so, and ends it then. Otherwise it returns at once.
// Unlike the other functions of this name, it leaves the evaluator to a later call, such as evaluate.ServeIfWorkerWith.
func ServeIfWorker() {
	workers.ServeKind(kustomize.WorkerKind)
	workers.ServeKind(dependency.WorkerKind)
	workers.ServeKind(workerKind)
}

func init() {
	answer := func(asked question) finished {
		list, err := decodeNodes(asked.List)
		if err != nil {
			return finished{Error: err.Error()}
		}
		made, err := answer(builtin[asked.Function], list)
		if err != nil {
			return finished{Error: err.Error(), Results: list.Results}
		}
		return finished{List: made}
	}
	workers.Register(workerKind, func() { worker.Serve(workerKind, answer) })
}

func answer(function Runner, list *ResourceList) ([]byte, error) {
	limit := list.SizeLimit()
	if err := function.Run(context.Background(), list); err != nil {
		return nil, err
	}
	if err := list.CheckSizeWithin(limit); err != nil {
		return nil, err
	}
	return encodeNodes(list)
}

// run has a worker run a built-in function. What takes too much is ended, and is an error of the function.
func (w *Workers) run(ctx context.Context, name string, list *ResourceList) error {
	sent, err := encodeNodes(list)
	if err != nil {
		return fmt.Errorf("send the objects to a worker process: %w", err)
	}
	key := sha256.Sum256(sent)
	answer, err := w.pool.Call(ctx, string(key[:]), question{Function: name, List: sent})
	if exceeded := (*worker.Exceeded)(nil); errors.As(err, &exceeded) {
		return fmt.Errorf("the function %w", exceeded)
	}
	if err != nil {
		return err
	}
	if answer.Error != "" {
		list.Results = answer.Results
		return errors.New(answer.Error)
	}
	returned, err := decodeNodes(answer.List)
	if err != nil {
		return fmt.Errorf("read the objects that a worker process made: %w", err)
	}
	list.Items, list.Results = returned.Items, returned.Results
	return nil
}
