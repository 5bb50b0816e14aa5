package gitsource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"syscall"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// InvalidError reports an invalid commit or Space spec. It is permanent unless function.IsTemporary matches its cause
// or the context is done.
type InvalidError struct {
	message string
	cause   error
}

func (e InvalidError) Error() string { return e.message }

// Unwrap returns the cause.
func (e InvalidError) Unwrap() error { return e.cause }

// invalid keeps the temporary directory out of the message, which would otherwise differ with each build.
func invalid(cause error, root string) error {
	return InvalidError{strings.NewReplacer(root+"/", "", root, ".").Replace(cause.Error()), cause}
}

// Build reads the files of the Selection as wheel deploy reads a directory. It writes them to dir, which must be empty. followed is the
// newest published revision from git, or nil. A failed download is a *dependency.Error.
func (s Source) Build(
	ctx context.Context, dir string, fetcher *dependency.Fetcher, repository content.Files, followed *packagev1alpha1.PackageRevision,
) (*manifestset.Folder, error) {
	root, err := checkOut(dir, repository)
	if err != nil {
		return nil, err
	}
	folder, err := s.read(ctx, manifestset.Reader{Within: root, Fetcher: fetcher}, repository)
	if err == nil {
		err = folder.Complete(ctx, fetcher)
	}
	if err == nil && s.Parts == nil && !folder.IsChart {
		err = checkNotEmpty(ctx, folder.Files, inRepository(s.Space.Spec.Git.Directory))
	}
	if err == nil {
		err = folder.CheckParts(ctx)
	}
	if err == nil {
		err = content.Check(folder.Files)
	}
	switch failed := (*dependency.Error)(nil); {
	case errors.As(err, &failed):
		return nil, failed // without the context, which names the temporary directory
	case err != nil:
		return nil, invalid(err, root)
	case s.Parts != nil || IsPublished(folder.Files, followed): // earlier releases published the files that are not delivered
		return folder, nil
	}
	return folder, folder.Trim(ctx)
}

// IsPublished reports whether the newest revision from git, which may be nil, has these files.
func IsPublished(files content.Files, followed *packagev1alpha1.PackageRevision) bool {
	return followed != nil && followed.Spec.Commit.ContentHash == files.SourceHash()
}

// checkOut writes files into a directory, and returns its absolute path without links.
func checkOut(dir string, files content.Files) (string, error) {
	root, err := filepath.Abs(dir)
	if err == nil {
		root, err = filepath.EvalSymlinks(root)
	}
	if err != nil {
		return "", err
	}
	for _, name := range files.Paths() {
		if !filepath.IsLocal(name) {
			return "", invalid(fmt.Errorf("%q is outside the repository", name), root)
		}
		file := filepath.Join(root, name)
		if err = os.MkdirAll(filepath.Dir(file), 0o700); err == nil {
			err = os.WriteFile(file, []byte(files[name]), 0o600)
		}
		var failure *fs.PathError
		if errors.As(err, &failure) {
			if err = fmt.Errorf("checking out %.200q: %w", name, failure.Err); errors.Is(err, syscall.ENAMETOOLONG) {
				err = invalid(err, root)
			}
		}
		if err != nil {
			return "", err
		}
	}
	return root, nil
}

func (s Source) read(ctx context.Context, reader manifestset.Reader, repository content.Files) (*manifestset.Folder, error) {
	space, parts := s.Space, s.Parts
	root, spec, name := reader.Within, space.Spec.Git, path.Base(space.Spec.Package.Name)
	directory := inRepository(spec.Directory)
	has := func(file string) bool {
		_, found := repository[path.Join(directory, file)]
		return found
	}
	switch {
	case has("."):
		return nil, fmt.Errorf("%s is a file: spec.git.directory must be a directory", directory)
	case parts != nil && !has(content.KptfileName):
		return s.repository().Read(repository)
	case has(content.ChartFile) && !has(content.KptfileName):
		return readChart(ctx, chartRequest{Root: root, Directory: directory, Package: name, Space: space.Name, Helm: spec.Helm})
	case spec.Build != nil:
		return nil, fmt.Errorf("spec.git.build does not apply to %s, which has a Kptfile: use its pipeline", directory)
	case spec.Helm != nil:
		return nil, fmt.Errorf("spec.git.helm applies only to charts, and %s is not one, or has a Kptfile", directory)
	}
	folder, err := reader.Read(ctx, filepath.Join(root, directory), name)
	if err != nil {
		return nil, err
	}
	folder.Parts = parts
	return folder, nil
}

// checkNotEmpty rejects a directory without objects, which is usually a wrong path or a move, and would delete every workload.
func checkNotEmpty(ctx context.Context, files content.Files, directory string) error {
	set, err := manifestset.Of(ctx, files)
	switch {
	case err != nil:
		return err
	case len(set.Objects) == 0 && set.Chart == "" && !hasPipeline(files):
		return fmt.Errorf("%s has nothing to deliver: check spec.git.directory, or delete the Space to uninstall", directory)
	}
	return nil
}

// hasPipeline reports whether functions may yet generate objects.
func hasPipeline(files content.Files) bool {
	var kptfile struct {
		Pipeline struct {
			Mutators []struct{} `json:"mutators"`
		} `json:"pipeline"`
	}
	return yaml.Unmarshal([]byte(files[content.KptfileName]), &kptfile) == nil && len(kptfile.Pipeline.Mutators) > 0
}
