package build

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/installation"
	"wheelwright.dev/wheelwright/internal/platform/posix"
)

// Paths in the checkout: the control plane's programs, and the module that pins the release of the CRDs.
const (
	controlPlaneFolder = "fleet/controlplane"
	crdsFolder         = controlPlaneFolder + "/crds"
)

// programsFolder is where the programs are in the cache.
const programsFolder = "bin"

// Assets locates the programs and CRDs for Kubernetes control planes that serve OCM's API.
type Assets struct {
	// Programs is the folder of etcd, kube-apiserver, kube-controller-manager, kube-scheduler and kwok.
	Programs string
	// CRDs is the folder of Open Cluster Management's CRDs, with one subfolder for each side.
	CRDs string
}

// HubCRDs is the folder of the CRDs that a hub serves, one YAML file each.
func (a Assets) HubCRDs() string { return filepath.Join(a.CRDs, hubFolder) }

// SpokeCRDs is the folder of the CRDs that a managed cluster serves, one YAML file each.
func (a Assets) SpokeCRDs() string { return filepath.Join(a.CRDs, spokeFolder) }

// ControlPlane returns the assets of the embedded control planes, building them when this
// version of them is not in the user's cache folder yet. Several processes may call it at the
// same time: one builds, the others wait for it. An interrupted build leaves nothing behind
// but compiled packages in Go's own cache. An installed program gets the assets of its
// installation. progress may be nil.
func ControlPlane(ctx context.Context, progress io.Writer) (Assets, error) {
	if progress == nil {
		progress = io.Discard
	}
	if err := posix.Supported(); err != nil {
		return Assets{}, err
	}
	if prefix, ok := installation.Find(); ok {
		return Assets{Programs: prefix.Programs(), CRDs: prefix.CRDs()}, nil
	}
	root, err := Root()
	if err != nil {
		return Assets{}, fmt.Errorf("the programs of the local fleet are not installed ('make install' and the installation archive of a release include them), and cannot be built: %w", err)
	}
	id, err := fingerprint(root)
	if err != nil {
		return Assets{}, fmt.Errorf("identify the control plane's sources: %w", err)
	}
	cache, err := cacheFolder()
	if err != nil {
		return Assets{}, err
	}
	entry := filepath.Join(cache, id)
	assets := Assets{Programs: filepath.Join(entry, programsFolder), CRDs: filepath.Join(entry, "crds")}
	if inCache(entry) {
		return assets, nil
	}
	unlock, err := lock(ctx, entry+".lock", progress)
	if err != nil {
		return Assets{}, err
	}
	defer unlock()
	if inCache(entry) { // built by the process that we waited for
		return assets, nil
	}
	return assets, publish(entry, func(dir string) error { return buildAssets(ctx, progress, root, dir) })
}

// buildAssets writes the programs and CRDs to dir.
func buildAssets(ctx context.Context, progress io.Writer, root, dir string) error {
	programs := filepath.Join(dir, programsFolder)
	if err := os.Mkdir(programs, 0o755); err != nil {
		return err
	}
	if err := kubernetes(ctx, progress, root, programs); err != nil {
		return err
	}
	err := compile(ctx, progress, target{
		name:     "etcd and kwok",
		dir:      root,
		packages: []string{"./" + controlPlaneFolder + "/etcd", "./" + controlPlaneFolder + "/kwok"},
		flags:    []string{"-buildvcs=false", "-ldflags", "-s -w"},
		output:   programs + string(filepath.Separator),
		retry:    "make build",
	})
	if err != nil {
		return err
	}
	return copyCRDs(ctx, filepath.Join(root, crdsFolder), filepath.Join(dir, "crds"))
}

// controlPlaneModules are the modules whose versions determine a control plane's behavior.
var controlPlaneModules = []string{kubernetesModule, "go.etcd.io/etcd/server/v3", "sigs.k8s.io/kwok"}

// fingerprint identifies the assets by their platform, sources and releases. It leaves out the toolchain and the other modules, because
// updating those would rebuild the assets for no benefit.
func fingerprint(root string) (string, error) {
	hash := sha256.New()
	fmt.Fprintln(hash, runtime.GOOS, runtime.GOARCH, hubCRDs, spokeCRDs)
	for _, module := range controlPlaneModules {
		lines, err := moduleLines(root, module)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(hash, lines)
	}
	files, err := filepath.Glob(filepath.Join(root, controlPlaneFolder, "*", "*.go"))
	if err != nil {
		return "", err
	}
	for _, file := range append(files, filepath.Join(root, crdsFolder, "go.mod")) {
		content, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(hash, filepath.Base(file), len(content))
		hash.Write(content)
	}
	return hex.EncodeToString(hash.Sum(nil))[:16], nil
}

// moduleLines returns what follows the name of a module in the requirements and replacements of go.mod, without comments.
func moduleLines(root, module string) ([]string, error) {
	content, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		return nil, err
	}
	var lines []string
	for line := range strings.Lines(string(content)) {
		line, _, _ = strings.Cut(line, "//")
		fields := strings.Fields(line)
		if at := slices.Index(fields, module); at >= 0 {
			lines = append(lines, strings.Join(fields[at+1:], " "))
		}
	}
	if len(lines) == 0 {
		return nil, fmt.Errorf("go.mod does not require %s: run go mod tidy", module)
	}
	return lines, nil
}

// goModule is the output of `go mod download -json`.
type goModule struct {
	Version string
	Dir     string // its folder in the module cache
}

// moduleInfo downloads one of the modules that the module in dir requires.
func moduleInfo(ctx context.Context, dir, path string) (goModule, error) {
	out, err := (goTool{dir: dir}).run(ctx, "mod", "download", "-json", path)
	if err != nil {
		return goModule{}, fmt.Errorf("download module %s: %w", path, err)
	}
	var module goModule
	if err := json.Unmarshal([]byte(out), &module); err != nil {
		return goModule{}, fmt.Errorf("download module %s: %w", path, err)
	}
	return module, nil
}
