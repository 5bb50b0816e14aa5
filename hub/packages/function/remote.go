package function

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function/evaluator"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Remote is a Runtime that calls a gRPC function runner, such as Porch's. It accepts every function that has an image.
type Remote struct {
	connection *grpc.ClientConn
	client     evaluator.FunctionEvaluatorClient
}

// Connect returns the runner at an address, such as function-runner.porch-system:9445. It connects at the first call.
func Connect(address string) (*Remote, error) {
	limits := grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(2*content.MaxSize), grpc.MaxCallSendMsgSize(2*content.MaxSize))
	connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()), limits,
		grpc.WithStatsHandler(otelgrpc.NewClientHandler())) // propagates the trace
	if err != nil {
		return nil, fmt.Errorf("the address of the function runner: %w", err)
	}
	return &Remote{connection: connection, client: evaluator.NewFunctionEvaluatorClient(connection)}, nil
}

// Close closes the connection.
func (r *Remote) Close() error { return r.connection.Close() }

// GetRunner implements Runtime.
func (r *Remote) GetRunner(_ context.Context, function kptfile.Function) (Runner, error) {
	if function.Image == "" {
		return nil, ErrNotFound
	}
	image, err := imageOf(function)
	if err != nil {
		return nil, err
	}
	return RunnerFunc(func(ctx context.Context, list *ResourceList) error { return r.run(ctx, image, list) }), nil
}

// remoteTimeout bounds one function. The runner may have to pull its image first.
const remoteTimeout = 5 * time.Minute

func (r *Remote) run(ctx context.Context, image string, list *ResourceList) error {
	ctx, cancel := context.WithTimeout(ctx, remoteTimeout)
	defer cancel()
	input, err := encodeList(list)
	if err != nil {
		return err
	}
	response, err := r.client.EvaluateFunction(ctx, &evaluator.EvaluateFunctionRequest{ResourceList: input, Image: image})
	switch status.Code(err) {
	case codes.OK:
	case codes.NotFound:
		return fmt.Errorf("the function runner has no such image: %s", status.Convert(err).Message())
	case codes.DeadlineExceeded:
		return fmt.Errorf("the function timed out: %w", context.DeadlineExceeded)
	case codes.Unavailable, codes.Unknown: // Porch answers Internal if a function fails, and Unknown if its pod does not start
		return &UnavailableError{err}
	default:
		return &Failure{ExitCode: 1, Stderr: status.Convert(err).Message()}
	}
	returned, err := decodeList(response.GetResourceList(), list.Items)
	if err != nil {
		return fmt.Errorf("decoding its output: %w", err)
	}
	list.Items, list.Results = returned.Items, append(list.Results, returned.Results...)
	return nil
}

// UnavailableError is a transient error: the function runner is unreachable or cannot start the function.
type UnavailableError struct{ err error }

func (e *UnavailableError) Error() string {
	if status.Code(e.err) == codes.Unknown {
		return "the function runner could not start the function: " + status.Convert(e.err).Message()
	}
	return "the function runner cannot be reached: " + status.Convert(e.err).Message()
}

// IsTemporary reports whether an error is not the package's fault: the function runner is unavailable or timed out, no
// worker is free, or the operating system killed the worker.
func IsTemporary(err error) bool {
	if exceeded := (*worker.Exceeded)(nil); errors.As(err, &exceeded) {
		return exceeded.Limit == worker.LimitMachine
	}
	return errors.As(err, new(*UnavailableError)) || errors.Is(err, context.DeadlineExceeded) ||
		errors.Is(err, worker.ErrBusy) || errors.Is(err, worker.ErrNoWorker)
}

// Multi tries runtimes in order. It moves on to the next only on ErrNotFound.
type Multi []Runtime

// GetRunner implements Runtime.
func (m Multi) GetRunner(ctx context.Context, function kptfile.Function) (Runner, error) {
	for _, runtime := range m {
		runner, err := runtime.GetRunner(ctx, function)
		if err == nil || !errors.Is(err, ErrNotFound) {
			return runner, err
		}
	}
	return nil, ErrNotFound
}
