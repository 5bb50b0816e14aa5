package packages

import (
	"bufio"
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// The addresses of Azure DevOps end with _git/NAME instead of .git.
var gitSourcePattern = regexp.MustCompile(`^(.+?\.git|https?://.+?/_git/[^/@]+)(/[^@]*)?(?:@(.+))?$`)

// ParseSource parses a package location: REPOSITORY.git[/DIR][@REF], or else a folder or a PackageRevision.
func ParseSource(text string) v1alpha1.UpstreamPackage {
	found := gitSourcePattern.FindStringSubmatch(text)
	if found == nil {
		return v1alpha1.UpstreamPackage{UpstreamRef: &v1alpha1.PackageRevisionRef{Name: text}}
	}
	repo, directory, ref := found[1], found[2], found[3]
	if ref == "" {
		ref = "main"
	}
	return v1alpha1.UpstreamPackage{Git: &v1alpha1.GitPackage{Repo: repo, Directory: strings.Trim(directory, "/"), Ref: ref}}
}

// Upstream returns the origin of the package in dir, in the format of ParseSource, or "" if none is recorded.
func Upstream(dir string) (string, error) {
	files, err := Read(dir)
	if err != nil {
		return "", err
	}
	kpt, err := kptfile.Read(files)
	if err != nil || kpt.UpstreamLock.Git.Repo == "" {
		return "", err
	}
	from := kpt.UpstreamLock.Git
	if !strings.HasSuffix(from.Repo, ".git") && !strings.Contains(from.Repo, "/_git/") {
		from.Repo += ".git"
	}
	return from.Repo + "/" + from.Directory + "@" + from.Commit, nil
}

// sources finds packages in folders and in git repositories.
type sources struct{ remotes *git.Remotes }

// Revision implements task.Source.
func (s sources) Revision(ctx context.Context, _ string, reference v1alpha1.PackageRevisionRef) (*task.Package, error) {
	if source := ParseSource(reference.Name); source.Git != nil {
		return s.Git(ctx, "", *source.Git)
	}
	if strings.Contains(reference.Name, "://") {
		return nil, errors.New("the address of a package in git must have the form REPOSITORY.git/DIR@REF")
	}
	path, err := filepath.Abs(reference.Name)
	if err != nil {
		return nil, err
	}
	files, err := Read(path)
	if err != nil {
		return nil, err
	}
	if _, ok := files[content.KptfileName]; !ok {
		return nil, fmt.Errorf("%s is not a package: it has no Kptfile", reference.Name)
	}
	if err := content.Check(files); err != nil {
		return nil, fmt.Errorf("in %s: %w", reference.Name, err)
	}
	return &task.Package{Files: files, Name: filepath.ToSlash(path), Published: true}, nil
}

// Git implements task.Source.
func (s sources) Git(ctx context.Context, _ string, reference v1alpha1.GitPackage) (*task.Package, error) {
	var found *git.Found
	err := AsCaller(ctx, s.remotes, reference.Repo, func(remote *git.Remote) (err error) {
		found, err = remote.Read(ctx, reference.Ref, reference.Directory)
		return err
	})
	if err != nil {
		return nil, err
	}
	lock := &v1alpha1.Locator{Type: "git", Git: &v1alpha1.GitLock{Repo: reference.Repo, Directory: reference.Directory, Ref: reference.Ref, Commit: found.Commit}}
	return &task.Package{Files: found.Files, Published: true, Lock: lock}, nil
}

// AsCaller calls use with a git remote. If the server needs credentials or a private CA, it retries with those from the
// user's git configuration.
func AsCaller(ctx context.Context, remotes *git.Remotes, address string, use func(*git.Remote) error) error {
	try := func(credentials git.Credentials) error {
		remote, err := remotes.Get(address, credentials)
		if err != nil {
			return err
		}
		return use(remote)
	}
	ca := ""
	err := try(git.Credentials{})
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		var caErr error
		if ca, caErr = configuredCA(ctx, address); caErr != nil {
			return caErr
		}
		if ca != "" {
			err = try(git.Credentials{CA: ca})
		}
	}
	if errors.Is(err, git.ErrCredentials) && strings.HasPrefix(address, "http") {
		if credentials, credentialsErr := gitCredentials(ctx, address); credentialsErr == nil {
			credentials.CA = ca
			err = try(credentials)
		}
	}
	return err
}

// configuredCA returns the CA bundle that git uses for an address, or "" if none is configured.
func configuredCA(ctx context.Context, address string) (string, error) {
	file := os.Getenv("GIT_SSL_CAINFO")
	if file == "" {
		out, _ := exec.CommandContext(ctx, "git", "config", "--type=path", "--get-urlmatch", "http.sslCAInfo", address).Output() // fails if it is not set
		if file = strings.TrimSpace(string(out)); file == "" {
			return "", nil
		}
	}
	bundle, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("reading the CA bundle that git is configured with: %w", err)
	}
	return string(bundle), nil
}

// gitCredentials returns the user name and password that git's credential helpers have for an address.
func gitCredentials(ctx context.Context, address string) (git.Credentials, error) {
	parsed, err := url.Parse(address)
	if err != nil {
		return git.Credentials{}, err
	}
	command := exec.CommandContext(ctx, "git", "credential", "fill")
	command.Env = append(command.Environ(), "GIT_TERMINAL_PROMPT=0")
	command.Stdin = strings.NewReader(fmt.Sprintf("protocol=%s\nhost=%s\npath=%s\n\n", parsed.Scheme, parsed.Host, strings.TrimPrefix(parsed.Path, "/")))
	out, err := command.Output()
	if err != nil {
		return git.Credentials{}, fmt.Errorf("asking git for credentials: %w", err)
	}
	var credentials git.Credentials
	for lines := bufio.NewScanner(bytes.NewReader(out)); lines.Scan(); {
		switch key, value, _ := strings.Cut(lines.Text(), "="); key {
		case "username":
			credentials.Username = value
		case "password":
			credentials.Password = value
		}
	}
	return credentials, nil
}
