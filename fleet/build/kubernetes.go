package build

import (
	"archive/tar"
	"archive/zip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
)

// kubernetesPrograms are those of a control plane. go.mod names their packages as tools.
var kubernetesPrograms = []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"}

// archive is a package of conda-forge.
type archive struct{ url, sha256 string }

// kubernetesArchives have the programs for a platform, of the release that go.mod requires. To compile them takes longer than all the rest.
var kubernetesArchives = map[string]archive{
	"linux/amd64": {
		url:    "https://conda.anaconda.org/conda-forge/linux-64/kubernetes-server-1.33.4-hc050d84_0.conda",
		sha256: "a961963d4f91b4763933e3ca79fe67572a9a3a3826b1dfea4e159d0aca2f4cb9",
	},
}

// downloadTime is how long a download may take before the programs are compiled instead.
const downloadTime = 5 * time.Minute

// kubernetes puts the programs into dir: downloaded where somebody has built them for this platform, else compiled.
func kubernetes(ctx context.Context, out io.Writer, root, dir string) error {
	if archive, ok := kubernetesArchives[runtime.GOOS+"/"+runtime.GOARCH]; ok {
		err := archive.download(ctx, out, dir)
		if err == nil || ctx.Err() != nil {
			return err
		}
		fmt.Fprintf(out, "Kubernetes is compiled, since no download of it can be used: %v\n", err)
	}
	return compileKubernetes(ctx, out, root, dir)
}

// download puts the programs of the archive into dir.
func (a archive) download(ctx context.Context, out io.Writer, dir string) error {
	show := startProgress(out, isTerminal(out), "downloading Kubernetes")
	defer show.finish()
	limited, cancel := context.WithTimeout(ctx, downloadTime)
	defer cancel()
	file, err := os.CreateTemp(dir, "archive-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if err := a.fetch(limited, file, show); err != nil {
		return fmt.Errorf("%s: %w", a.url, err)
	}
	if err := unpack(file, dir); err != nil {
		return fmt.Errorf("%s: %w", a.url, err)
	}
	if err := tryPrograms(ctx, dir); err != nil {
		return fmt.Errorf("%s: %w", a.url, err)
	}
	show.say("Downloaded Kubernetes in %s.", show.elapsed())
	return nil
}

// tryPrograms runs the programs in dir. What somebody else has linked needs glibc, which not every Linux has.
func tryPrograms(ctx context.Context, dir string) error {
	for _, program := range kubernetesPrograms {
		if err := exec.CommandContext(ctx, filepath.Join(dir, program), "--version").Run(); err != nil {
			return fmt.Errorf("%s does not run here: %w", program, err)
		}
	}
	return nil
}

// fetch writes the archive into a file, and fails if its content is another than expected.
func (a archive) fetch(ctx context.Context, file io.Writer, show *progress) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, a.url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	hash := sha256.New()
	if _, err := io.Copy(io.MultiWriter(file, hash, &counter{show: show, total: response.ContentLength}), response.Body); err != nil {
		return err
	}
	if got := hex.EncodeToString(hash.Sum(nil)); got != a.sha256 {
		return fmt.Errorf("its SHA-256 is %s, not %s", got, a.sha256)
	}
	return nil
}

// counter shows how much has been written to it.
type counter struct {
	show           *progress
	written, total int64
}

func (c *counter) Write(content []byte) (int, error) {
	c.written += int64(len(content))
	c.show.set("downloaded %d of %d MB of Kubernetes", c.written>>20, c.total>>20)
	return len(content), nil
}

// unpack puts the programs of a package into dir. A package is a zip of compressed tar files: its metadata, and what it installs.
func unpack(file *os.File, dir string) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	parts, err := zip.NewReader(file, info.Size())
	if err != nil {
		return err
	}
	index := slices.IndexFunc(parts.File, func(part *zip.File) bool { return strings.HasPrefix(part.Name, "pkg-") })
	if index < 0 {
		return errors.New("it has no files to install")
	}
	installed, err := parts.File[index].Open()
	if err != nil {
		return err
	}
	defer installed.Close()
	decompressed, err := zstd.NewReader(installed)
	if err != nil {
		return err
	}
	defer decompressed.Close()
	return extract(tar.NewReader(decompressed), dir)
}

func extract(files *tar.Reader, dir string) error {
	missing := slices.Clone(kubernetesPrograms)
	for len(missing) > 0 {
		header, err := files.Next()
		if err != nil {
			return fmt.Errorf("look for %s: %w", strings.Join(missing, ", "), err)
		}
		index := slices.Index(missing, path.Base(header.Name))
		if header.Typeflag != tar.TypeReg || index < 0 {
			continue
		}
		program, err := os.OpenFile(filepath.Join(dir, missing[index]), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o755)
		if err != nil {
			return err
		}
		_, err = io.Copy(program, files)
		if err := errors.Join(err, program.Close()); err != nil {
			return err
		}
		missing = slices.Delete(missing, index, index+1)
	}
	return nil
}

// compileKubernetes builds the programs from the module that go.mod requires.
func compileKubernetes(ctx context.Context, out io.Writer, root, dir string) error {
	module, err := moduleInfo(ctx, root, "k8s.io/kubernetes")
	if err != nil {
		return err
	}
	return compile(ctx, out, target{
		name:     "Kubernetes " + module.Version,
		dir:      root,
		packages: kubernetesPackages(),
		flags:    []string{"-buildvcs=false", "-trimpath", "-ldflags", "-s -w " + stampVersion(module.Version)},
		output:   dir + string(filepath.Separator),
		duration: "about 6 minutes",
		retry:    "go run ./hack/build controlplane",
	})
}

func kubernetesPackages() (packages []string) {
	for _, program := range kubernetesPrograms {
		packages = append(packages, "k8s.io/kubernetes/cmd/"+program)
	}
	return packages
}

// stampVersion returns the linker flags that tell the programs their version. Without it they
// say v0.0.0-master, which ends up in ManagedCluster status and fails the version checks of
// Helm charts.
func stampVersion(version string) string {
	const variables = "k8s.io/component-base/version."
	major, rest, _ := strings.Cut(strings.TrimPrefix(version, "v"), ".")
	minor, _, _ := strings.Cut(rest, ".")
	return fmt.Sprintf("-X %[1]sgitVersion=%[2]s -X %[1]sgitMajor=%[3]s -X %[1]sgitMinor=%[4]s -X %[1]sgitTreeState=clean -X %[1]sgitCommit=%[2]s",
		variables, version, major, minor)
}
