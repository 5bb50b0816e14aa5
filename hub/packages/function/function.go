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

// ResourceList is the input and output of a function.
type ResourceList struct {
	// Items have paths relative to the package whose pipeline has the function.
	Items []*content.Resource
	// Config is the function's configuration: a ConfigMap, or an object of a kind that the function defines. It may be nil.
	Config *yaml.RNode
	// ConfigFile is the file that Config comes from, for messages. It may be empty.
	ConfigFile string
	// Results are the function's messages about the objects.
	Results []v1alpha1.ResultItem
}

// Runner runs one function, which modifies the list in place.
type Runner interface {
	Run(ctx context.Context, list *ResourceList) error
}

// Runtime resolves functions. It returns ErrNotFound for a function that it does not provide.
type Runtime interface {
	GetRunner(ctx context.Context, function kptfile.Function) (Runner, error)
}

// Failure is the exit code and standard error of a function that failed.
type Failure struct {
	ExitCode int32
	Stderr   string
}

func (f *Failure) Error() string { return f.Stderr }

// RunnerFunc adapts a Go function to a Runner.
type RunnerFunc func(ctx context.Context, list *ResourceList) error

// Run implements Runner. It converts a panic into a Failure.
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
