// Package workers is the registry of worker process kinds. Packages call Register in init, so a program serves exactly
// the kinds that it links. main must call Serve before anything else.
package workers

import (
	"bytes"
	"errors"
	"strings"
)

var (
	kinds    = map[string]func(){}
	handlers = map[string]func(request []byte) []byte{}
)

// Register adds the function that calls worker.Serve for the pools of a kind.
func Register(kind string, serve func()) {
	if kinds[kind] != nil {
		panic("worker kind " + kind + " is registered twice")
	}
	kinds[kind] = serve
}

// Serve handles requests and then exits if this process was started as a worker of a registered kind. Otherwise it
// returns immediately.
func Serve() {
	for _, serve := range kinds {
		serve()
	}
}

// ServeKind is Serve for one registered kind.
func ServeKind(kind string) { kinds[kind]() }

// RegisterHandler registers a handler for the Evaluator.Ask requests that start with prefix. Handlers share the
// evaluator's processes, and need no kind of their own.
func RegisterHandler(prefix string, handler func(request []byte) []byte) {
	for other := range handlers {
		if strings.HasPrefix(prefix, other) || strings.HasPrefix(other, prefix) {
			panic("the worker handlers for " + prefix + " and " + other + " overlap")
		}
	}
	handlers[prefix] = handler
}

// Handle dispatches a request to its handler.
func Handle(request []byte) ([]byte, error) {
	for prefix, handler := range handlers {
		if bytes.HasPrefix(request, []byte(prefix)) {
			return handler(request), nil
		}
	}
	return nil, errors.New("the worker process has no handler for the request: pass one to evaluate.ServeIfWorkerWith")
}
