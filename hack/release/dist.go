package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"wheelwright.dev/wheelwright/fleet/build"
)

const (
	host = runtime.GOOS + "/" + runtime.GOARCH
	// placeholderImage is the repository in the charts' values. Nothing is published there.
	placeholderImage = "wheelwright/wheelwright"
)

var (
	allPlatforms = []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64"}
	imageTag     = regexp.MustCompile(`^v[\w.-]+$`)
	repository   = regexp.MustCompile(`^([a-z0-9.-]+:\d+/)?[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*$`)
)

// release describes what 'make dist' builds.
type release struct {
	version   string
	platforms []string
	image     string // with its tag
}

func newRelease(tag, platforms, image string) (release, error) {
	if _, err := version.ParseSemantic(tag); err != nil || !imageTag.MatchString(tag) {
		return release{}, fmt.Errorf("VERSION is %q: set it to a version such as v0.1.0 or v0.1.0-rc.1", tag)
	}
	if image = cmp.Or(image, placeholderImage); !repository.MatchString(image) {
		return release{}, fmt.Errorf("IMAGE is %q: set it to a lowercase repository without a tag, such as registry.example.com/wheelwright", image)
	}
	selected := strings.Fields(strings.ReplaceAll(platforms, ",", " "))
	for _, platform := range selected {
		if !slices.Contains(allPlatforms, platform) {
			return release{}, fmt.Errorf("PLATFORMS contains %q: choose from %s", platform, strings.Join(allPlatforms, ", "))
		}
	}
	if len(selected) == 0 {
		selected = allPlatforms
	}
	return release{version: tag, platforms: slices.Compact(slices.Sorted(slices.Values(selected))), image: image + ":" + tag}, nil
}

// write replaces dist/ in the checkout, unless the build fails.
func (r release) write(ctx context.Context, root string) error {
	work, err := os.MkdirTemp(filepath.Join(root, "bin"), "dist-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	b := builder{release: r, root: root, work: work, out: filepath.Join(work, "out")}
	if err := os.Mkdir(b.out, 0o755); err != nil {
		return err
	}
	if err := r.writeManifests(b.out); err != nil {
		return fmt.Errorf("packaging the charts: %w", err)
	}
	for _, step := range []func(context.Context) error{b.writePrograms, b.writeInstallation, b.writeImage} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if err := writeChecksums(b.out); err != nil {
		return err
	}
	dist := filepath.Join(root, "dist")
	if err := os.RemoveAll(dist); err != nil {
		return err
	}
	if err := os.Rename(b.out, dist); err != nil {
		return err
	}
	fmt.Printf("Wrote %s. The charts and install.yaml refer to the image %s; IMAGE sets its repository.\n", dist, r.image)
	return nil
}

// builder compiles the programs into work/OS/ARCH, and writes the files of a release to out.
type builder struct {
	release
	root, work, out string
}

func (b builder) fileName(product, variant string) string {
	return product + "_" + b.version + "_" + strings.ReplaceAll(variant, "/", "_")
}

func (b builder) writePrograms(ctx context.Context) error {
	for _, platform := range b.platforms {
		dir, programs, extension := filepath.Join(b.work, platform), []string{"wheel"}, ""
		if platform == host || strings.HasPrefix(platform, "linux/") {
			programs = append(programs, "hub", "agent")
		}
		if strings.HasPrefix(platform, "windows/") {
			extension = ".exe"
		}
		if err := build.Static(ctx, os.Stderr, platform, b.version, dir, programs...); err != nil {
			return err
		}
		if err := os.Link(filepath.Join(dir, "wheel"+extension), filepath.Join(b.out, b.fileName("wheel", platform)+extension)); err != nil {
			return err
		}
	}
	return nil
}

func (b builder) writeInstallation(ctx context.Context) error {
	if !slices.Contains(b.platforms, host) {
		fmt.Printf("Skipping the installation archive: PLATFORMS does not contain %s.\n", host)
		return nil
	}
	name, dir := b.fileName("wheelwright", host), filepath.Join(b.work, "installation")
	if err := installWithControlPlane(ctx, b.root, filepath.Join(b.work, host), filepath.Join(dir, name)); err != nil {
		return err
	}
	return writeArchive(filepath.Join(b.out, name+".tar.gz"), dir)
}

func (b builder) writeImage(ctx context.Context) error {
	programs, layout := filepath.Join(b.work, "linux"), filepath.Join(b.work, "image")
	if _, err := os.Stat(programs); os.IsNotExist(err) {
		fmt.Println("Skipping the image: PLATFORMS contains no Linux platform.")
		return nil
	}
	tool := exec.CommandContext(ctx, "go", "run", ".", b.image, programs, layout)
	tool.Dir, tool.Env, tool.Stderr = filepath.Join(b.root, "hack", "tools", "image"), append(os.Environ(), "GOWORK=off"), os.Stderr
	if err := tool.Run(); err != nil {
		return fmt.Errorf("building the image: %w", err)
	}
	return writeArchive(filepath.Join(b.out, b.fileName("wheelwright", "image")+".tar"), layout)
}
