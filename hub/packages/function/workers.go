package function

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"wheelwright.dev/wheelwright/internal/kustomize"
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

// question is a built-in function with a list as encodeNodes writes it, or the source of a script with one as encodeList does.
type question struct {
	Function string
	Source   string
	List     []byte
}

type finished struct {
	List  []byte
	Error string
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
func ServeIfWorker() {
	kustomize.ServeIfWorker()
	worker.Serve(workerKind, func(asked question) finished {
		answer := answerScript
		if asked.Function != "" {
			answer = answerFunction
		}
		list, err := answer(context.Background(), asked)
		if err != nil {
			return finished{Error: err.Error()}
		}
		return finished{List: list}
	})
}

func answerScript(ctx context.Context, asked question) ([]byte, error) {
	list, err := evaluateScript(ctx, asked.Source, asked.List)
	if limit := min(max(2*len(asked.List), minSizeLimit), maxSizeLimit); err == nil && len(list) > limit { // with its annotations
		return nil, fmt.Errorf("the script makes more than %d MiB", limit>>20)
	}
	return list, err
}

func answerFunction(ctx context.Context, asked question) ([]byte, error) {
	list, err := decodeNodes(asked.List)
	if err != nil {
		return nil, err
	}
	limit := list.SizeLimit()
	if err := builtin[asked.Function].Run(ctx, list); err != nil {
		return nil, err
	}
	if err := list.CheckSizeWithin(limit); err != nil {
		return nil, err
	}
	return encodeNodes(list)
}

// run has a worker run a built-in function.
func (w *Workers) run(ctx context.Context, name string, list *ResourceList) error {
	sent, err := encodeNodes(list)
	if err != nil {
		return fmt.Errorf("send the objects to a worker process: %w", err)
	}
	changed, err := w.ask(ctx, question{Function: name, List: sent})
	if err != nil {
		return err
	}
	returned, err := decodeNodes(changed)
	if err != nil {
		return fmt.Errorf("read the objects that a worker process made: %w", err)
	}
	list.Items, list.Results = returned.Items, returned.Results
	return nil
}

// ask has a worker run a function. What takes too much is ended, and is an error of the function.
func (w *Workers) ask(ctx context.Context, asked question) ([]byte, error) {
	key := sha256.Sum256(asked.List)
	answer, err := w.pool.Call(ctx, string(key[:]), asked)
	if exceeded := (*worker.Exceeded)(nil); errors.As(err, &exceeded) {
		return nil, fmt.Errorf("the function %w", exceeded)
	}
	if err != nil {
		return nil, err
	}
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return answer.List, nil
}
