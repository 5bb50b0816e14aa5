package kustomize

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path"
	"path/filepath"
	"strings"
	"time"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/types"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/worker"
)

// WorkerKind is the kind of the processes that builds run in.
const WorkerKind = "kustomize"

// UnrestrictedFile in a package lets its kustomizations use any file of the package, not only those below their own directories.
const UnrestrictedFile = ".wheel-unrestricted"

var (
	// Each worker runs one build and exits: kustomize keeps a kustomization's OpenAPI schema in global variables.
	pool = worker.NewPool[request, response](worker.Options{
		Kind: WorkerKind, Size: 2, MaxCalls: 1, Memory: 1 << 30, Deadline: 2 * time.Minute, SlowAfter: 10 * time.Second,
	})
	// builds caches outputs, so that validation and all Spaces share one build.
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
	// Completes allows the build to request downloads and render charts. Have holds the downloads so far.
	Completes bool
	Have      map[dependency.Request]dependency.Download
}

type response struct {
	Output Output
	// Root is the innermost directory that no reference leaves.
	Root string
	// Hashes holds the hashes of the files read from disk.
	Hashes map[string][sha256.Size]byte
	// Downloads holds the downloads that the build used. It must run again if any are Missing.
	Downloads    content.Files
	Missing      []dependency.Request
	Error        string
	IsIncomplete bool
}

// Build builds the kustomization in a directory of a package. The program must call workers.Serve first thing in main.
func Build(ctx context.Context, files content.Files, dir string) (Output, error) {
	files, key := keyOf(files, dir)
	if output, ok := builds.Get(key); ok {
		return output, nil
	}
	resp, err := call(ctx, key, request{Files: files, Dir: path.Join(mountPoint, dir)})
	if err != nil {
		return Output{}, err
	}
	return cacheOutput(key, resp.Output, packagePath), nil
}

func keyOf(files content.Files, dir string) (content.Files, string) {
	files = maps.Clone(files)
	delete(files, content.LockFile) // it is written after the first build
	return files, files.Hash() + dir
}

// cacheOutput caches a worker's output, with the paths that its files have in the package.
func cacheOutput(key string, built Output, inPackage func(string) string) Output {
	output, size := Output{Objects: built.Objects, Used: map[string]bool{}}, len(key)+len(built.Objects)
	for name := range built.Used {
		output.Used[inPackage(name)] = true
		size += len(name)
	}
	builds.Add(key, output, size)
	return output
}

// Complete returns the files that must be added to a package for Build to succeed.
func Complete(ctx context.Context, fetcher *dependency.Fetcher, files content.Files, dir string) (content.Files, error) {
	resp, err := resolve(ctx, fetcher, files.Hash()+dir, request{Files: files, Dir: path.Join(mountPoint, dir)})
	return resp.Downloads, err
}

// Gathered holds the inputs of a kustomization on disk.
type Gathered struct {
	// Files are absolute paths, and Root is the innermost directory that no reference leaves.
	Root  string
	Files map[string]bool
	// Downloads are named by their paths in the package.
	Downloads content.Files

	built  Output
	hashes map[string][sha256.Size]byte
}

// PathOf returns the path in the package of a file or directory on disk.
func (g Gathered) PathOf(name string) string {
	return filepath.ToSlash(filepath.Join(".", strings.TrimPrefix(name, g.Root)))
}

// Remember saves Build from repeating the build that gathered the files of a package. It does nothing if the result could differ:
// a file has changed since, or refers to the disk by an absolute path, or there are downloads.
func (g Gathered) Remember(files content.Files, dir string) {
	if len(g.Downloads) > 0 || g.built.Objects == "" {
		return
	}
	for name, hash := range g.hashes {
		if data, ok := files[g.PathOf(name)]; !ok || sha256.Sum256([]byte(data)) != hash || strings.Contains(data, g.Root) {
			return
		}
	}
	_, key := keyOf(files, dir)
	cacheOutput(key, g.built, g.PathOf)
}

// Inputs returns what the kustomization in a directory on disk needs. Unless within is empty, nothing outside it is read; it must contain
// no links.
func Inputs(ctx context.Context, fetcher *dependency.Fetcher, within, dir string) (Gathered, error) {
	resp, err := resolve(ctx, fetcher, dir, request{Dir: dir, OnDisk: true, Within: within})
	maps.DeleteFunc(resp.Output.Used, func(name string, _ bool) bool { return isStored(name) })
	return Gathered{Root: resp.Root, Files: resp.Output.Used, Downloads: resp.Downloads, built: resp.Output, hashes: resp.Hashes}, err
}

// resolve builds until no download is missing.
func resolve(ctx context.Context, fetcher *dependency.Fetcher, key string, req request) (resp response, err error) {
	req.Completes = true
	err = fetcher.Resolve(ctx, func(have map[dependency.Request]dependency.Download) ([]dependency.Request, error) {
		req.Have = have
		resp, err = call(ctx, key, req)
		return resp.Missing, err
	})
	return resp, err
}

// buildError is the message of a worker.
type buildError struct {
	message      string
	isIncomplete bool
}

func (e buildError) Error() string { return e.message }

func (e buildError) Is(target error) bool { return e.isIncomplete && target == ErrIncomplete }

func call(ctx context.Context, key string, req request) (response, error) {
	resp, err := pool.Call(ctx, key, req)
	switch {
	case errors.As(err, new(*worker.Exceeded)):
		err = fmt.Errorf("kustomize %w", err)
	case err == nil && resp.Error != "":
		err = buildError{resp.Error, resp.IsIncomplete}
	}
	return resp, err
}

func init() { workers.Register(WorkerKind, func() { worker.Serve(WorkerKind, serve) }) }

func serve(req request) response {
	files := newFileSystem(req)
	// kustomize has no option against downloads. It uses the default transport, and git, which a worker has no PATH to find.
	http.DefaultTransport = files
	objects, err := build(files, req)
	if err != nil && files.firstErr == nil && len(files.downloads.Missing) == 0 && files.hasChartGenerator {
		// Only on retry, because each nested build resets kustomize's OpenAPI schema.
		files.buildsGenerators = true
		objects, err = build(files, req)
	}
	if missing := files.downloads.Missing; len(missing) > 0 {
		return response{Missing: missing}
	}
	if err = cmp.Or(files.firstErr, err); err != nil {
		return response{Error: explain(err), IsIncomplete: errors.Is(err, ErrIncomplete)}
	}
	resp := response{Output: Output{Objects: objects, Used: files.used}, Root: files.root, Hashes: files.hashes}
	if req.Completes {
		resp.Downloads = files.usedDownloads()
	}
	return resp
}

func run(files *fileSystem, dir string) (resmap.ResMap, error) {
	options := krusty.MakeDefaultOptions()            // built-in generators and transformers only
	options.Reorder = krusty.ReorderOptionUnspecified // as kubectl
	if _, isUnrestricted := files.Files[UnrestrictedFile]; isUnrestricted && !files.OnDisk {
		options.LoadRestrictions = types.LoadRestrictionsNone
	}
	return krusty.MakeKustomizer(options).Run(files, dir)
}

func build(files *fileSystem, req request) (string, error) {
	built, err := run(files, req.Dir)
	if err != nil {
		return "", err
	}
	objects, err := encode(built)
	if req.Completes && (err != nil || !req.OnDisk) { // Build reports it
		return "", nil
	}
	return objects, err
}

func encode(built resmap.ResMap) (string, error) {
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

func explain(err error) string {
	message := strings.Join(strings.Fields(err.Error()), " ")
	if strings.Contains(message, "external plugins disabled") {
		message = "kustomize plugins are not supported: deliver the output of kustomize build instead (" + message + ")"
	}
	return strings.NewReplacer(mountPoint+"/", "", mountPoint, ".").Replace(message)
}
