// Command function-runner serves package functions to a hub over gRPC. It is a minimal reference implementation, and
// can replace Porch's runner if the functions are executables in a folder. Start at run.
package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/function/evaluator"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/worker"
)

func main() {
	workers.Serve()
	address := flag.String("address", ":9445", "Address to listen on.")
	programs := flag.String("functions", "", "Folder with programs that have the names of images, without registry and tag.")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *address, *programs); err != nil {
		fmt.Fprintln(os.Stderr, "function-runner:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, address, programs string) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return err
	}
	workers := function.NewWorkers(worker.Options{})
	defer workers.Close()
	server := grpc.NewServer(grpc.MaxRecvMsgSize(2*content.MaxSize), grpc.MaxSendMsgSize(2*content.MaxSize))
	evaluator.RegisterFunctionEvaluatorServer(server, &function.Server{Runtime: function.Builtin{Workers: workers}, Programs: programs})
	healthv1.RegisterHealthServer(server, health.NewServer())
	defer context.AfterFunc(ctx, server.GracefulStop)()
	fmt.Fprintln(os.Stderr, "listening on", listener.Addr())
	return server.Serve(listener)
}
