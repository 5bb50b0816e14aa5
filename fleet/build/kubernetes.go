package build

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

const kubernetesModule = "k8s.io/kubernetes"

// kubernetesPrograms are the programs of a control plane. go.mod names their packages as tools.
var kubernetesPrograms = []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"}

// sourceTimeout bounds one source. Each also gives up by itself within seconds if its server does not answer.
const sourceTimeout = 5 * time.Minute

// versionTimeout bounds one call of a program with --version.
const versionTimeout = 30 * time.Second

// source is a place that may have prebuilt programs of Kubernetes.
type source struct {
	name string // completes "Kubernetes from"
	// fetch puts kubernetesPrograms into an empty folder.
	fetch func(ctx context.Context, show *progress, dir string) error
}

// kubernetes puts the programs into dir. Compiling them takes longer than all the rest, so it is the last resort.
func kubernetes(ctx context.Context, out io.Writer, root, dir string) error {
	lines, err := moduleLines(root, kubernetesModule)
	if err != nil {
		return err
	}
	found, err := fetchKubernetes(ctx, out, sources(lines[0], runtime.GOOS+"/"+runtime.GOARCH), lines[0], dir)
	if found || err != nil {
		return err
	}
	return compileKubernetes(ctx, out, root, dir)
}

// sources returns the sources available on this machine, in order of preference.
func sources(version, platform string) []source {
	all := append(installedSources(), condaSources(version, platform)...)
	if strings.HasPrefix(platform, "linux/") { // Kubernetes releases its servers for Linux only
		all = append(all, release{url: releaseURL + version + "/bin/" + platform, stall: stallTimeout}.source())
	}
	return all
}

// fetchKubernetes tries the sources in turn, and reports why it skips one. It returns false if none has usable programs.
func fetchKubernetes(ctx context.Context, out io.Writer, sources []source, version, dir string) (bool, error) {
	for _, source := range sources {
		show := startProgress(out, isTerminal(out), "getting Kubernetes from "+source.name)
		err := source.install(ctx, show, version, dir)
		show.finish()
		switch {
		case ctx.Err() != nil:
			return false, fmt.Errorf("get Kubernetes from %s: %w", source.name, ctx.Err())
		case err == nil:
			fmt.Fprintf(out, "Got Kubernetes from %s in %s.\n", source.name, show.elapsed())
			return true, nil
		}
		fmt.Fprintf(out, "Cannot use Kubernetes from %s: %v\n", source.name, err)
	}
	return false, nil
}

// install adds the programs to dir only if all of them are usable.
func (s source) install(ctx context.Context, show *progress, version, dir string) error {
	ctx, cancel := context.WithTimeout(ctx, sourceTimeout)
	defer cancel()
	staging, err := os.MkdirTemp(dir, "kubernetes-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	if err := s.fetch(ctx, show, staging); err != nil {
		return err
	}
	for _, program := range kubernetesPrograms {
		if err := checkVersion(ctx, filepath.Join(staging, program), version); err != nil {
			return fmt.Errorf("%s %w", program, err)
		}
	}
	for _, program := range kubernetesPrograms {
		if err := os.Rename(filepath.Join(staging, program), filepath.Join(dir, program)); err != nil {
			return err
		}
	}
	return nil
}

// checkVersion runs a program, which may need a C library that this machine lacks. Any patch release of the version fits, because flags
// and APIs change only between minor releases.
func checkVersion(ctx context.Context, program, version string) error {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, program, "--version")
	command.WaitDelay = time.Second
	out, err := command.Output()
	if err != nil {
		return fmt.Errorf("does not run here: %w", err)
	}
	major, minor := majorMinor(version)
	if want := fmt.Sprintf("Kubernetes v%s.%s.", major, minor); !strings.HasPrefix(string(out), want) {
		return fmt.Errorf("is %.60q, not %sx", strings.TrimSpace(string(out)), want)
	}
	return nil
}

func majorMinor(version string) (major, minor string) {
	major, rest, _ := strings.Cut(strings.TrimPrefix(version, "v"), ".")
	minor, _, _ = strings.Cut(rest, ".")
	return major, minor
}

func writeProgram(path string, content io.Reader) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}

// compileKubernetes builds the programs from the module that go.mod requires.
func compileKubernetes(ctx context.Context, out io.Writer, root, dir string) error {
	module, err := moduleInfo(ctx, root, kubernetesModule)
	if err != nil {
		return err
	}
	return compile(ctx, out, target{
		name:     "Kubernetes " + module.Version,
		dir:      root,
		packages: kubernetesPackages(),
		flags:    []string{"-buildvcs=false", "-ldflags", "-s -w " + stampVersion(module.Version)},
		output:   dir + string(filepath.Separator),
		retry:    "make build",
	})
}

func kubernetesPackages() (packages []string) {
	for _, program := range kubernetesPrograms {
		packages = append(packages, "k8s.io/kubernetes/cmd/"+program)
	}
	return packages
}

// stampVersion returns the linker flags that set the programs' version. Without it they
// report v0.0.0-master, which ends up in ManagedCluster status and fails the version checks of
// Helm charts.
func stampVersion(version string) string {
	const variables = "k8s.io/component-base/version."
	major, minor := majorMinor(version)
	return fmt.Sprintf("-X %[1]sgitVersion=%[2]s -X %[1]sgitMajor=%[3]s -X %[1]sgitMinor=%[4]s -X %[1]sgitTreeState=clean -X %[1]sgitCommit=%[2]s",
		variables, version, major, minor)
}
