package build

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/posix"
)

const condaName = "kubernetes-server"

// condaPackage is one build of condaName in the channel conda-forge.
type condaPackage struct{ version, build, sha256 string }

// condaPackages has the release that go.mod requires, by platform.
var condaPackages = map[string]condaPackage{
	"linux/amd64": {"1.33.4", "hc050d84_0", "a961963d4f91b4763933e3ca79fe67572a9a3a3826b1dfea4e159d0aca2f4cb9"},
}

// condaTimeouts replace the clients' defaults, with which they retry an unreachable server for minutes.
var condaTimeouts = []string{
	"CONDA_REMOTE_CONNECT_TIMEOUT_SECS=5", "CONDA_REMOTE_READ_TIMEOUT_SECS=15", "CONDA_REMOTE_MAX_RETRIES=0",
	"MAMBA_REMOTE_CONNECT_TIMEOUT_SECS=5", "MAMBA_REMOTE_MAX_RETRIES=0",
}

// condaSources returns a source for each conda client on the PATH. The client's own configuration decides where the channel is served.
func condaSources(version, platform string) []source {
	pinned := condaPackages[platform]
	if "v"+pinned.version != version {
		return nil
	}
	var found []source
	for _, name := range []string{"micromamba", "mamba", "conda"} {
		if client, err := exec.LookPath(name); err == nil {
			found = append(found, pinned.source(client, stallTimeout))
		}
	}
	return found
}

func (p condaPackage) source(client string, stall time.Duration) source {
	return source{filepath.Base(client), func(ctx context.Context, _ *progress, dir string) error {
		prefix := filepath.Join(dir, "environment")
		if err := p.install(ctx, client, prefix, filepath.Join(dir, "downloads"), stall); err != nil {
			return err
		}
		if err := p.verify(prefix); err != nil {
			return err
		}
		return copyPrograms(filepath.Join(prefix, "bin"), dir)
	}}
}

// install stops the client if it has downloaded nothing after stall. Despite condaTimeouts, it would wait long for a silent server.
func (p condaPackage) install(ctx context.Context, client, prefix, downloads string, stall time.Duration) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watchdog := time.AfterFunc(stall, func() {
		if !hasDownloads(downloads) {
			cancel(fmt.Errorf("no data for %s", stall))
		}
	})
	defer watchdog.Stop()
	spec := condaName + "=" + p.version + "=" + p.build
	command := exec.CommandContext(ctx, client,
		"create", "--yes", "--quiet", "--no-deps", "--prefix", prefix, "--override-channels", "--channel", "conda-forge", spec)
	command.Env = slices.Concat(os.Environ(), condaTimeouts, []string{"CONDA_PKGS_DIRS=" + downloads})
	command.SysProcAttr = posix.NewGroup()
	command.Cancel = func() error { return posix.Kill(-command.Process.Pid, syscall.SIGKILL) }
	command.WaitDelay = time.Second
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("install %s: %w: %.1000s", spec, cmp.Or(context.Cause(ctx), err), strings.TrimSpace(string(out)))
	}
	return nil
}

// hasDownloads reports whether a folder has a file that is larger than a client's lock and state files.
func hasDownloads(dir string) (found bool) {
	const stateFileBytes = 1 << 10
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error { // the client moves files meanwhile
		if found = err == nil && info.Mode().IsRegular() && info.Size() > stateFileBytes; found {
			return filepath.SkipAll
		}
		return nil
	})
	return found
}

// verify compares the pinned checksum with the one in the environment's record, against which the client has verified the package.
func (p condaPackage) verify(prefix string) error {
	name := condaName + "-" + p.version + "-" + p.build
	content, err := os.ReadFile(filepath.Join(prefix, "conda-meta", name+".json"))
	if err != nil {
		return err
	}
	var record struct{ SHA256 string }
	if err := json.Unmarshal(content, &record); err != nil {
		return fmt.Errorf("read the record of %s: %w", name, err)
	}
	if record.SHA256 != p.sha256 {
		return fmt.Errorf("%s has the SHA-256 %q, not %q", name, record.SHA256, p.sha256)
	}
	return nil
}
