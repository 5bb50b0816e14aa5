package build

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/goflags"
)

// ImageFolder is the checkout's folder with the binaries that the Dockerfile copies, by architecture.
const ImageFolder = "bin/image"

// Image builds the image's programs for an architecture into ImageFolder.
func Image(ctx context.Context, progress io.Writer, architecture, version string) error {
	root, err := Root()
	if err != nil {
		return err
	}
	return Static(ctx, progress, "linux/"+architecture, version, filepath.Join(root, ImageFolder, architecture), "hub", "agent")
}

// Static builds programs of cmd into a folder, without cgo, for a platform such as darwin/arm64.
func Static(ctx context.Context, progress io.Writer, platform, version, folder string, programs ...string) error {
	root, err := Root()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	var packages []string
	for _, program := range programs {
		packages = append(packages, "./cmd/"+program)
	}
	system, architecture, _ := strings.Cut(platform, "/")
	env := []string{"GOOS=" + system, "GOARCH=" + architecture}
	return compile(ctx, progress, target{
		name:     strings.Join(programs, ", ") + " for " + platform,
		dir:      root,
		packages: packages,
		flags:    []string{"-ldflags", "-s -w " + stampImage(version)},
		env:      env,
		output:   folder + string(filepath.Separator),
		retry:    strings.Join(slices.Concat(goflags.Env(), env, []string{"go build"}, goflags.Args(), packages), " "),
	})
}

// stampImage returns the linker flags that set the programs' version.
func stampImage(version string) string {
	return "-X " + modulePath + "/internal/platform/version.Version=" + version
}
