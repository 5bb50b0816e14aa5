// Command build builds the programs of a fleet before they are needed, and prints where they
// are. Up-to-date programs are not rebuilt. run lists the targets.
//
//	go run ./hack/build               both of the following
//	go run ./hack/build controlplane  etcd, Kubernetes and kwok, into the user's cache
//	go run ./hack/build wheelwright   hub, agent and wheel, into bin/
//
// The binaries for the Dockerfile are built only on request, for both architectures, and stamped with VERSION:
//
//	VERSION=v0.1.0 go run ./hack/build image
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"wheelwright.dev/wheelwright/fleet/build"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	targets := os.Args[1:]
	if len(targets) == 0 {
		targets = []string{"wheelwright", "controlplane"}
	}
	for _, name := range targets {
		path, err := run(ctx, name)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		fmt.Println(path)
	}
}

// run builds one target and returns the path of the result.
func run(ctx context.Context, name string) (string, error) {
	switch name {
	case "controlplane":
		assets, err := build.ControlPlane(ctx, os.Stderr)
		return assets.Programs, err
	case "wheelwright":
		return build.Wheelwright(ctx, os.Stderr)
	case "image":
		version := cmp.Or(os.Getenv("VERSION"), "dev")
		return build.ImageFolder, errors.Join(build.Image(ctx, os.Stderr, "amd64", version), build.Image(ctx, os.Stderr, "arm64", version))
	default:
		return "", fmt.Errorf("unknown target %q: choose controlplane, wheelwright, image, or none for the first two", name)
	}
}
