// Package workers is the registry of what a program can do as a worker process. Packages register in init, so a program serves exactly
// what it links, with one call of Serve first thing in main.
package workers

import (
	"bytes"
	"errors"
	"strings"
)

var (
	kinds    = map[string]func(){}
	handlers = map[string]func(question []byte) []byte{}
)

// Register adds the function that calls worker.Serve for the pools of a kind.
func Register(kind string, serve func()) {
	if kinds[kind] != nil {
		panic("worker kind " + kind + " is registered twice")
	}
	kinds[kind] = serve
}

// Serve answers another process and then exits, if this one was started as a worker of a registered kind. Otherwise it returns at once.
func Serve() {
	for _, serve := range kinds {
		serve()
	}
}

// ServeKind is Serve for one registered kind.
func ServeKind(kind string) { kinds[kind]() }

// RegisterHandler adds the function that answers those questions of Evaluator.Ask that start with a prefix. They share the evaluator's
// processes, and need no kind of their own.
func RegisterHandler(prefix string, answer func(question []byte) []byte) {
	for other := range handlers {
		if strings.HasPrefix(prefix, other) || strings.HasPrefix(other, prefix) {
			panic("the worker handlers for " + prefix + " and " + other + " overlap")
		}
	}
	handlers[prefix] = answer
}

// Handle passes a question to its handler.
func Handle(question []byte) ([]byte, error) {
	for prefix, answer := range handlers {
		if bytes.HasPrefix(question, []byte(prefix)) {
			return answer(question), nil
		}
	}
	return nil, errors.New("the worker process has no handler for the request: pass one to evaluate.ServeIfWorkerWith")
}
