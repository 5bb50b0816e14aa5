// Package function runs the functions that configure packages.
//
// function.go says what a function and a runtime are, builtin.go has those that run in this process; the other files have one of these
// functions each.
package function

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// ErrNotFound is returned by a Runtime that does not have the function.
var ErrNotFound = errors.New("the function is not known: to run functions that are not built in, pass --function-runner to wheel pkg or to the hub manager")

// ResourceList is what a function works on.
type ResourceList struct {
	// Items have paths relative to the package whose pipeline has the function.
	Items []*content.Resource
	// Config is the function's configuration: a ConfigMap, or an object of a kind that the function defines. It may be nil.
	Config *yaml.RNode
	// ConfigFile is the file that Config comes from, for messages. It may be empty.
	ConfigFile string
	// Results are what the function has to say about the objects.
	Results []v1alpha1.ResultItem
}

// Runner runs one function. It changes the list that it is given.
type Runner interface {
	Run(ctx context.Context, list *ResourceList) error
}

// Runtime finds functions. It returns ErrNotFound for those of other runtimes.
type Runtime interface {
	GetRunner(ctx context.Context, function kptfile.Function) (Runner, error)
}

// Failure is an error of a function that ran, with its exit code and what it wrote.
type Failure struct {
	ExitCode int32
	Stderr   string
}

func (f *Failure) Error() string { return f.Stderr }

// RunnerFunc is a function in this process.
type RunnerFunc func(ctx context.Context, list *ResourceList) error

// Run implements Runner. A panic is an error of the function.
func (f RunnerFunc) Run(ctx context.Context, list *ResourceList) (err error) {
	defer func() {
		if panicked := recover(); panicked != nil {
			err = &Failure{ExitCode: 2, Stderr: fmt.Sprintf("the function panicked: %v\n%s", panicked, debug.Stack())}
		}
	}()
	if err := ctx.Err(); err != nil {
		return err
	}
	return f(ctx, list)
}
