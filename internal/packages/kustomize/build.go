// Package kustomize builds kustomizations in worker processes with bounded time and memory, without remote bases and plugins.
package kustomize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	"sigs.k8s.io/kustomize/api/krusty"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/worker"
)

// WorkerKind is the kind of the processes that builds run in.
const WorkerKind = "kustomize"

var (
	// Each worker runs one build and exits: kustomize keeps a kustomization's OpenAPI schema in global variables.
	pool = worker.NewPool[request, response](worker.Options{
		Kind: WorkerKind, Size: 2, MaxCalls: 1, Memory: 1 << 30, Deadline: 2 * time.Minute, SlowAfter: 10 * time.Second,
	})
	// builds saves building a package again for validation and for each Space.
	builds = bytecache.New[string, Output](2 * content.MaxSize)
)

// Output is the result of a build.
type Output struct {
	// Objects is a stream of JSON objects.
	Objects string
	// Used has the paths of the files that the build read.
	Used map[string]bool
}

// request names a directory in Files, or on disk.
type request struct {
	Files  content.Files
	Dir    string
	OnDisk bool
	// Within is a directory on disk that the build must not leave. It may be empty.
	Within string
}

type response struct {
	Output Output
	// Root is the innermost directory that no reference leaves.
	Root  string
	Error string
}

// Build builds the kustomization in a directory of a package. The program must call workers.Serve first thing in main.
func Build(ctx context.Context, files content.Files, dir string) (Output, error) {
	key := files.Hash() + dir
	if output, ok := builds.Get(key); ok {
		return output, nil
	}
	answer, err := call(ctx, key, request{Files: files, Dir: path.Join(mountPoint, dir)})
	if err != nil {
		return Output{}, err
	}
	output, size := Output{Objects: answer.Output.Objects, Used: map[string]bool{}}, len(key)+len(answer.Output.Objects)
	for name := range answer.Output.Used {
		output.Used[packagePath(name)] = true
		size += len(name)
	}
	builds.Add(key, output, size)
	return output, nil
}

// Inputs returns the files that the kustomization in a directory on disk needs, and the innermost directory that no reference leaves.
// All paths are absolute. Unless within is empty, nothing outside it is read; it must contain no links.
func Inputs(ctx context.Context, within, dir string) (root string, files map[string]bool, err error) {
	answer, err := call(ctx, dir, request{Dir: dir, OnDisk: true, Within: within})
	return answer.Root, answer.Output.Used, err
}

func call(ctx context.Context, key string, asked request) (response, error) {
	answer, err := pool.Call(ctx, key, asked)
	switch {
	case errors.As(err, new(*worker.Exceeded)):
		err = fmt.Errorf("kustomize %w", err)
	case err == nil && answer.Error != "":
		err = errors.New(answer.Error)
	}
	return answer, err
}

func init() {
	answer := func(asked request) response {
		// kustomize has no option against downloads. It uses the default transport, and git, which a worker has no PATH to find.
		http.DefaultTransport = offline{}
		files := newFileSystem(asked)
		objects, err := build(files, asked)
		if err = cmp.Or(files.refusal, err); err != nil {
			return response{Error: explain(err, asked)}
		}
		return response{Output: Output{Objects: objects, Used: files.used}, Root: files.root}
	}
	workers.Register(WorkerKind, func() { worker.Serve(WorkerKind, answer) })
}

func build(files *fileSystem, asked request) (string, error) {
	options := krusty.MakeDefaultOptions()            // built-in generators and transformers only
	options.Reorder = krusty.ReorderOptionUnspecified // as kubectl
	built, err := krusty.MakeKustomizer(options).Run(files, asked.Dir)
	if err != nil || asked.OnDisk {
		return "", err
	}
	var objects strings.Builder
	for _, resource := range built.Resources() {
		object, err := resource.MarshalJSON()
		if err != nil {
			return "", fmt.Errorf("%s %s: %w", resource.GetKind(), resource.GetName(), err)
		}
		objects.Write(object)
	}
	if objects.Len() > content.MaxSize {
		return "", fmt.Errorf("the built objects have %d bytes, and the limit is %d MiB: split the package", objects.Len(), content.MaxSize>>20)
	}
	return objects.String(), nil
}

func explain(err error, asked request) string {
	message := strings.Join(strings.Fields(err.Error()), " ")
	if strings.Contains(message, "external plugins disabled") {
		message = "kustomize plugins are not supported: deliver the output of kustomize build instead (" + message + ")"
	}
	if asked.OnDisk {
		return message
	}
	return strings.NewReplacer(mountPoint+"/", "", mountPoint, ".").Replace(message)
}

var errRemote = errors.New("remote references are not supported: copy the files into the folder, for example with kustomize localize")

type offline struct{}

func (offline) RoundTrip(*http.Request) (*http.Response, error) { return nil, errRemote }
