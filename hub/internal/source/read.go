package source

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
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxLine bounds the author and the subject of a commit, in bytes.
const maxLine = 256

// invalidError is the fault of a commit or of the Space's spec, so reading again does not help.
type invalidError struct{ error }

// read turns a commit into the files of a package, and remembers the result. An invalid commit is such a result, and no error.
func (r *Reconciler) read(ctx context.Context, f *facts, at head) (content.Files, error) {
	ctrl.LoggerFrom(ctx).Info("building commit", "commit", at.commit)
	parts := f.parts()
	read := &reading{generation: f.space.Generation, parts: manifestset.HashParts(parts), commit: packagev1alpha1.Commit{Repo: f.space.Spec.Git.Repo, ID: at.commit}}
	var folder *manifestset.Folder
	fetcher := r.fetcher(f)
	snapshot, err := at.remote.Snapshot(ctx, at.commit, f.selection())
	if err == nil {
		read.inputs = snapshot.Files.Hash()
		read.describe(at.commit, snapshot)
		folder, err = r.packageOf(ctx, fetcher, f.space, snapshot.Files, parts...)
	}
	if err == nil && parts == nil && !f.hasPublished(folder.Files) { // earlier releases published the files that are not delivered
		err = folder.Trim(ctx)
	}
	read.dependencies = fetcher.Records()
	switch {
	case errors.As(err, new(*dependency.Error)):
		return nil, err
	case errors.As(err, new(git.ContentError)), errors.As(err, new(invalidError)):
		f.memory.read, read.invalid = read, err
		return nil, nil
	case err != nil:
		return nil, err
	}
	read.commit.ContentHash = folder.Files.SourceHash()
	for _, line := range manifestset.Summary(folder.Notices) {
		read.skipped = append(read.skipped, diagnosis.Bound(line))
	}
	f.memory.read = read
	return folder.Files, nil
}

func (r *reading) describe(commit string, snapshot *git.Snapshot) {
	r.commit.ID, r.commit.Author, r.commit.Subject, r.commit.Time = commit, oneLine(snapshot.Author), oneLine(snapshot.Subject), nil
	if year := snapshot.Time.UTC().Year(); year > 1970 && year <= 9999 { // git takes any number, and the API does not
		r.commit.Time = &metav1.Time{Time: snapshot.Time}
	}
}

// hasPublished reports whether the newest revision from git has these files.
func (f *facts) hasPublished(files content.Files) bool {
	followed := newest(f.revisions, isFromCommit)
	return followed != nil && followed.Spec.Commit.ContentHash == files.SourceHash()
}

// selection names all that the package is built from.
func (f *facts) selection() git.Selection {
	selection := selectionOf(f.space.Spec.Git)
	if parts := f.parts(); parts != nil {
		selection.Optional = repositoryOf(f.space, parts).Paths()
	}
	return selection
}

// inRepository cleans a path of the spec. A leading slash is the root of the repository.
func inRepository(name string) string { return path.Clean(strings.TrimLeft(name, "/")) }

func selectionOf(spec *changev1alpha1.GitSource) git.Selection {
	selection := git.Selection{Paths: []string{inRepository(spec.Directory)}, References: manifestset.References}
	if spec.Helm != nil {
		for _, name := range spec.Helm.ValuesFiles {
			selection.Paths = append(selection.Paths, inRepository(name))
		}
	}
	return selection
}

// packageOf reads the Space's directory as wheel deploy does, from a checkout that has only regular files.
func (r *Reconciler) packageOf(
	ctx context.Context, fetcher *dependency.Fetcher, space *changev1alpha1.Space, repository content.Files, parts ...manifestset.Part,
) (*manifestset.Folder, error) {
	root, err := r.remotes.TempDir()
	if err != nil {
		return nil, fmt.Errorf("checking out the commit: %w", err)
	}
	defer func() { _ = os.RemoveAll(root) }()
	if root, err = checkOut(root, repository); err != nil {
		return nil, err
	}
	folder, err := readCheckout(ctx, manifestset.Reader{Within: root, Fetcher: fetcher}, space, repository, parts)
	if err == nil {
		err = folder.Complete(ctx, fetcher)
	}
	if err == nil && parts == nil && !folder.IsChart {
		err = checkNotEmpty(ctx, folder.Files, inRepository(space.Spec.Git.Directory))
	}
	if err == nil {
		err = folder.CheckParts(ctx)
	}
	if err == nil {
		err = content.Check(folder.Files)
	}
	switch failed := (*dependency.Error)(nil); {
	case err == nil:
		return folder, nil
	case errors.As(err, &failed):
		return nil, failed // without the context, which names the temporary directory
	case function.IsTemporary(err) || ctx.Err() != nil:
		return nil, errBusy
	}
	return nil, invalidError{errors.New(withoutRoot(err.Error(), root))}
}

// withoutRoot keeps the temporary directory out of messages, which would otherwise differ with each reading.
func withoutRoot(message, root string) string {
	return strings.NewReplacer(root+"/", "", root, ".").Replace(message)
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
			return "", invalidError{fmt.Errorf("%q is outside the repository", name)}
		}
		file := filepath.Join(root, name)
		if err = os.MkdirAll(filepath.Dir(file), 0o700); err == nil {
			err = os.WriteFile(file, []byte(files[name]), 0o600)
		}
		var failure *fs.PathError
		if errors.As(err, &failure) {
			if err = fmt.Errorf("checking out %.200q: %w", name, failure.Err); errors.Is(err, syscall.ENAMETOOLONG) {
				err = invalidError{err}
			}
		}
		if err != nil {
			return "", err
		}
	}
	return root, nil
}

func readCheckout(
	ctx context.Context, reader manifestset.Reader, space *changev1alpha1.Space, repository content.Files, parts []manifestset.Part,
) (*manifestset.Folder, error) {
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
		return repositoryOf(space, parts).Read(repository)
	case has(content.ChartFile) && !has(content.KptfileName):
		return readChart(ctx, chartRequest{Root: root, Directory: directory, Package: name, Space: space.Name, Helm: spec.Helm})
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

// checkNotEmpty refuses a directory without objects, which is usually a wrong path or a move, and would delete every workload.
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
	read, err := kptfile.Read(files)
	return err == nil && len(read.Pipeline.Mutators) > 0
}

// oneLine makes text from a commit safe to store and to print. An ellipsis marks where it was truncated.
func oneLine(text string) string {
	const ellipsis = "…"
	if len(text) > maxLine {
		text = strings.ToValidUTF8(text[:maxLine-len(ellipsis)], "") + ellipsis
	}
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
	return strings.TrimSpace(text)
}
