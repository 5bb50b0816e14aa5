package function

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"wheelwright.dev/wheelwright/hub/packages/function/evaluator"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
)

// Server is a gRPC function runner. It runs the functions of Runtime, or else the executable in Programs that is named
// after the image, without registry and tag. An executable reads a ResourceList from stdin and writes one to stdout.
type Server struct {
	evaluator.UnimplementedFunctionEvaluatorServer
	Runtime  Runtime
	Programs string
}

// EvaluateFunction implements the protocol of function runners.
func (s *Server) EvaluateFunction(ctx context.Context, request *evaluator.EvaluateFunctionRequest) (*evaluator.EvaluateFunctionResponse, error) {
	runner, err := s.Runtime.GetRunner(ctx, kptfile.Function{Image: request.GetImage()})
	if errors.Is(err, ErrNotFound) {
		return s.runProgram(ctx, request)
	}
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	list, err := decodeList(request.GetResourceList(), nil)
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	if err := runner.Run(ctx, list); err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	output, err := encodeList(list)
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	return &evaluator.EvaluateFunctionResponse{ResourceList: output}, nil
}

func (s *Server) runProgram(ctx context.Context, request *evaluator.EvaluateFunctionRequest) (*evaluator.EvaluateFunctionResponse, error) {
	image, _, _ := strings.Cut(path.Base(request.GetImage()), "@")
	name, _, _ := strings.Cut(image, ":")
	program := filepath.Join(s.Programs, filepath.Base(name))
	if info, err := os.Stat(program); s.Programs == "" || err != nil || !info.Mode().IsRegular() {
		return nil, status.Error(codes.NotFound, request.GetImage())
	}
	var out, log bytes.Buffer
	command := exec.CommandContext(ctx, program)
	command.Stdin, command.Stdout, command.Stderr = bytes.NewReader(request.GetResourceList()), &out, &log
	if err := command.Run(); err != nil {
		if ctx.Err() != nil {
			return nil, status.FromContextError(ctx.Err()).Err()
		}
		return nil, status.Error(codes.Internal, fmt.Sprintf("%v: %s", err, bytes.TrimSpace(log.Bytes())))
	}
	return &evaluator.EvaluateFunctionResponse{ResourceList: out.Bytes(), Log: log.Bytes()}, nil
}
