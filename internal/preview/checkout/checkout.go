package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/content"
)

// ErrNoCommit is returned if the checkout lacks a commit, as is common in shallow clones.
var ErrNoCommit = errors.New("the checkout does not have the commit")

// Checkout is a snapshot of a work tree. It is not safe for concurrent use.
type Checkout struct {
	// Remotes are the remote URLs. They can contain credentials.
	Remotes []string
	// IsModified is set if it differs from its HEAD.
	IsModified bool

	root string
	// scratch is a temporary directory for the index and the objects of uncommitted files.
	scratch string
	env     []string
	tree    plumbing.Hash
	objects objects
}

// Open reads the work tree that contains dir. The caller must close it before ctx is canceled.
func Open(ctx context.Context, dir string) (*Checkout, error) {
	c := &Checkout{root: dir}
	if err := c.open(ctx); err != nil {
		c.Close()
		return nil, fmt.Errorf("reading the git checkout in %s: %w", dir, err)
	}
	return c, nil
}

func (c *Checkout) open(ctx context.Context) (err error) {
	if c.root, err = c.git(ctx, "rev-parse", "--show-toplevel"); err != nil {
		return err
	}
	if err := c.readRemotes(ctx); err != nil {
		return err
	}
	if err := c.redirectWrites(ctx); err != nil {
		return err
	}
	// Without sparseCheckout, git adds new files outside the patterns, and still keeps the entries that are not checked out.
	if _, err := c.git(ctx, "-c", "core.sparseCheckout=false", "add", "--all"); err != nil {
		return err
	}
	tree, err := c.git(ctx, "write-tree")
	if err != nil {
		return err
	}
	if !plumbing.IsHash(tree) {
		return errors.New("it does not use SHA-1, so the hub cannot read it")
	}
	committed, _ := c.git(ctx, "rev-parse", "--verify", "--quiet", "HEAD^{tree}") // there may be no commit yet
	c.tree, c.IsModified = plumbing.NewHash(tree), tree != committed
	return c.objects.start(func(mode string) *exec.Cmd { return c.command(ctx, "cat-file", mode) })
}

// readRemotes records each URL both as configured and as rewritten by url.*.insteadOf.
func (c *Checkout) readRemotes(ctx context.Context) error {
	names, err := c.git(ctx, "remote")
	for _, name := range strings.Fields(names) {
		configured, _ := c.git(ctx, "config", "--get-all", "remote."+name+".url") // both fail for a remote without an address
		rewritten, _ := c.git(ctx, "remote", "get-url", "--all", "--", name)
		c.Remotes = append(c.Remotes, strings.FieldsFunc(configured+"\n"+rewritten, func(r rune) bool { return r == '\n' })...)
	}
	return err
}

// redirectWrites points later commands at a copy of the index, and at an object directory with the repository as an
// alternate.
func (c *Checkout) redirectWrites(ctx context.Context) error {
	objects, err := c.gitPath(ctx, "objects")
	if err != nil {
		return err
	}
	index, err := c.gitPath(ctx, "index")
	if err != nil {
		return err
	}
	if c.scratch, err = os.MkdirTemp("", "wheel-checkout-"); err != nil {
		return err
	}
	scratchObjects, scratchIndex := filepath.Join(c.scratch, "objects"), filepath.Join(c.scratch, "index")
	c.env = []string{"GIT_OBJECT_DIRECTORY=" + scratchObjects, "GIT_INDEX_FILE=" + scratchIndex}
	return errors.Join(
		os.MkdirAll(filepath.Join(scratchObjects, "info"), 0o700),
		os.WriteFile(filepath.Join(scratchObjects, "info", "alternates"), []byte(objects+"\n"), 0o600),
		copyIndex(index, scratchIndex),
	)
}

func (c *Checkout) gitPath(ctx context.Context, name string) (string, error) {
	path, err := c.git(ctx, "rev-parse", "--git-path", name)
	if !filepath.IsAbs(path) {
		path = filepath.Join(c.root, path)
	}
	return path, err
}

// copyIndex preserves the modification time, which git needs to detect a file that was edited in the same second as it
// was added.
func copyIndex(from, to string) error {
	info, err := os.Stat(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(to, data, 0o600), os.Chtimes(to, info.ModTime(), info.ModTime()))
}

// Close stops the git processes, and removes temporary files.
func (c *Checkout) Close() {
	c.objects.stop()
	if c.scratch != "" {
		_ = os.RemoveAll(c.scratch)
	}
}

// Files returns the files that the hub would read if the work tree were committed.
func (c *Checkout) Files(ctx context.Context, selection git.Selection) (content.Files, error) {
	return git.ReadTree(ctx, &c.objects, c.tree, selection)
}

// FilesAt returns the files that the hub reads from a commit, or ErrNoCommit.
func (c *Checkout) FilesAt(ctx context.Context, commit string, selection git.Selection) (content.Files, error) {
	if !plumbing.IsHash(commit) {
		return nil, ErrNoCommit
	}
	tree, err := c.objects.find(commit + "^{tree}")
	if errors.Is(err, plumbing.ErrObjectNotFound) {
		return nil, ErrNoCommit
	} else if err != nil {
		return nil, err
	}
	return git.ReadTree(ctx, &c.objects, tree.id, selection)
}

// Lacks reports whether a commit is known not to be in the history of HEAD. It is always false in a shallow clone.
func (c *Checkout) Lacks(ctx context.Context, commit string) bool {
	if isShallow, _ := c.git(ctx, "rev-parse", "--is-shallow-repository"); isShallow != "false" || !plumbing.IsHash(commit) {
		return false
	}
	_, err := c.git(ctx, "merge-base", "--is-ancestor", commit, "HEAD")
	return err != nil
}

func (c *Checkout) command(ctx context.Context, args ...string) *exec.Cmd {
	// A split index would be written to the repository, and a file system monitor would outlive the command.
	command := exec.CommandContext(ctx, "git", append([]string{"-C", c.root, "-c", "core.splitIndex=false", "-c", "core.fsmonitor="}, args...)...)
	command.Env = append(os.Environ(), c.env...)
	return command
}

func (c *Checkout) git(ctx context.Context, args ...string) (string, error) {
	output, err := c.command(ctx, args...).Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return "", cmp.Or(ctx.Err(), errors.New(cmp.Or(strings.TrimSpace(string(exit.Stderr)), "git: "+exit.String())))
	} else if errors.Is(err, exec.ErrNotFound) {
		return "", errors.New("the program git is not on the PATH: install it")
	}
	return strings.TrimSuffix(string(output), "\n"), err
}
