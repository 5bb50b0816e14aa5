package git

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-git/go-billy/v5/osfs"
	gogit "github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/config"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"golang.org/x/sync/semaphore"
	"k8s.io/utils/lru"
)

const (
	// maxRemotes is how many repositories are kept on disk.
	maxRemotes = 200
	// tooLargeBackoff is how long an oversized repository is not fetched again.
	tooLargeBackoff = time.Hour
	// objectCache and largeObject bound the memory that a repository takes: go-git would keep 96 MiB of objects for each.
	objectCache = 8 * cache.MiByte
	largeObject = 512 << 10
)

// ErrCredentials means that the server rejected the credentials.
var ErrCredentials = errors.New("refuses the credentials")

// Remotes manages local clones of repositories. It is safe for concurrent use.
type Remotes struct {
	dir string
	// insecure allows http and local paths, for tests and demonstrations.
	insecure bool
	// These limits equal the constants of the same names, except in tests.
	maxTotalSize, maxCloneSize, maxResponse int64

	memory *semaphore.Weighted // budget for indexing packs

	mutex   sync.Mutex
	opened  *lru.Cache
	servers *lru.Cache // limiters by host and port
	calls   *limiter
}

// NewRemotes stores clones in dir, which it empties first, or in a temporary directory if dir is "".
func NewRemotes(dir string, insecure bool) (*Remotes, error) {
	var err error
	if dir == "" {
		dir, err = os.MkdirTemp("", "wheelwright-git-")
	} else if err = os.RemoveAll(dir); err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return nil, fmt.Errorf("creating the directory for git repositories: %w", err)
	}
	return &Remotes{
		dir: dir, insecure: insecure, maxTotalSize: maxTotalSize, maxCloneSize: maxCloneSize, maxResponse: maxResponse, servers: lru.New(maxRemotes), calls: newLimiter(maxCalls),
		memory: semaphore.NewWeighted(maxMemory),
		opened: lru.NewWithEvictionFunc(maxRemotes, func(_ lru.Key, value any) { value.(*Remote).evict() }),
	}, nil
}

// Get returns the Remote for a URL and credentials. Clones are never shared between different credentials.
func (r *Remotes) Get(url string, credentials Credentials) (*Remote, error) {
	endpoint, err := r.endpoint(url)
	if err != nil {
		return nil, err
	}
	auth, err := credentials.authMethod(endpoint, r.dir)
	if err != nil {
		return nil, err
	}
	hash := sha256.Sum256(fmt.Appendf(nil, "%q %q", url, credentials))
	key := hex.EncodeToString(hash[:16])
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if found, ok := r.opened.Get(key); ok {
		return found.(*Remote), nil
	}
	roundTripper, err := credentials.roundTripper()
	if err == nil && credentials.usesApp(endpoint) {
		roundTripper, err = credentials.app().Transport(url, credentials.CA, r.insecure, roundTripper)
	}
	if err != nil {
		return nil, err
	}
	address := fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port)
	server, ok := r.servers.Get(address)
	if !ok {
		server = newLimiter(maxPerServer)
		r.servers.Add(address, server)
	}
	remote := &Remote{url: url, auth: auth, http: roundTripper, pool: r, server: server.(*limiter), lock: newLimiter(1)}
	r.opened.Add(key, remote)
	return remote, nil
}

// Remote is one repository and its local clone. Its calls are serialized.
type Remote struct {
	url  string
	auth transport.AuthMethod
	http http.RoundTripper
	pool *Remotes
	// defaultBranch is the server's default branch as of the last listing.
	defaultBranch atomic.Pointer[string]
	// listing is the last result of ListSince.
	listing atomic.Pointer[Listing]
	// lock serializes calls to this repository, and server limits calls to its host.
	lock, server *limiter
	// timedOutAt is the time of the last timeout.
	timedOutAt atomic.Pointer[time.Time]
	// deadline is when timer cancels the current call.
	deadline time.Time
	timer    *time.Timer
	// evicted means that the clone is deleted as soon as it is unused.
	evicted atomic.Bool

	// dir is the clone's directory, or "" if there is no clone.
	dir   string
	clone *gogit.Repository
	// fetched is set after the first complete fetch. tooLargeAt is when a fetch last exceeded the size limits.
	fetched    bool
	tooLargeAt time.Time
	// fetchCtx is the context of the fetch in progress.
	fetchCtx context.Context
}

// open initializes the clone on first use.
func (r *Remote) open() error {
	if r.clone != nil {
		return nil
	}
	dir, err := os.MkdirTemp(r.pool.dir, "copy-") // an evicted clone may still be in use
	if err != nil {
		return fmt.Errorf("initializing a clone of %s: %w", r.url, err)
	}
	r.dir = dir
	files := filesystem.NewStorageWithOptions(osfs.New(r.dir), cache.NewObjectLRU(objectCache), filesystem.Options{LargeObjectThreshold: largeObject})
	opened, err := gogit.Init(&storage{Storage: files, remote: r}, nil)
	if err == nil {
		_, err = opened.CreateRemote(&config.RemoteConfig{Name: gogit.DefaultRemoteName, URLs: []string{r.url}})
	}
	if err != nil {
		return fmt.Errorf("initializing a clone of %s: %w", r.url, err)
	}
	r.clone = opened
	return nil
}

// drop deletes the clone.
func (r *Remote) drop() {
	_ = os.RemoveAll(r.dir)
	r.dir, r.clone, r.fetched = "", nil, false
}

// CommitOf returns the commit that a branch or tag points to.
func CommitOf(references map[string]string, name string) string {
	return cmp.Or(references[name+peeled], references[name])
}

// peeled is the suffix under which a server lists the commit of an annotated tag.
const peeled = "^{}"

// References returns the branches and tags that the server has, by their full names. See CommitOf for the commits of tags.
func (r *Remote) References(ctx context.Context) (map[string]string, error) {
	return call(ctx, r, r.references)
}

func (r *Remote) references(ctx context.Context) (map[string]string, error) {
	if err := r.open(); err != nil {
		return nil, err
	}
	remote, err := r.clone.Remote(gogit.DefaultRemoteName)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	listed, err := remote.ListContext(ctx, &gogit.ListOptions{Auth: r.auth, PeelingOption: gogit.AppendPeeled})
	if ctx.Err() != nil {
		return nil, fmt.Errorf("git repository %s does not answer: %w", r.url, ctx.Err())
	}
	if err != nil && !errors.Is(err, transport.ErrEmptyRemoteRepository) {
		return nil, r.explain(err)
	}
	references := make(map[string]string, len(listed))
	for _, reference := range listed {
		if reference.Type() == plumbing.HashReference {
			references[reference.Name().String()] = reference.Hash().String()
		} else if reference.Name() == plumbing.HEAD {
			branch := reference.Target().Short()
			r.defaultBranch.Store(&branch)
		}
	}
	return references, nil
}

// Fetch updates the local clone.
func (r *Remote) Fetch(ctx context.Context) error {
	_, err := call(ctx, r, func(ctx context.Context) (any, error) { return nil, r.fetch(ctx) })
	return err
}

func (r *Remote) fetch(ctx context.Context) error {
	if time.Since(r.tooLargeAt) < tooLargeBackoff {
		return fmt.Errorf("git repository %s %w", r.url, ErrTooLarge)
	}
	if err := r.open(); err != nil {
		return err
	}
	limited, stop := r.limitSize(ctx, r.dir)
	r.fetchCtx = limited
	err := r.clone.FetchContext(limited, &gogit.FetchOptions{
		Auth: r.auth, Tags: gogit.NoTags, Force: true,
		RefSpecs: []config.RefSpec{"+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*"},
	})
	stop()
	if errors.Is(err, gogit.NoErrAlreadyUpToDate) || errors.Is(err, transport.ErrEmptyRemoteRepository) {
		err = nil
	}
	switch isLarge := errors.Is(context.Cause(limited), ErrTooLarge) || errors.Is(err, ErrTooLarge); {
	case r.fetched && (isLarge || errors.As(err, new(*fs.PathError))): // a fresh clone drops accumulated objects and conflicting stale refs
		r.drop()
		return r.fetch(ctx)
	case isLarge:
		r.tooLargeAt = time.Now()
		r.drop()
		return fmt.Errorf("git repository %s %w", r.url, ErrTooLarge)
	case errors.Is(context.Cause(limited), errNoSpace):
		r.drop()
		return fmt.Errorf("git repository %s %w", r.url, errNoSpace)
	case err == nil:
		r.fetched = true
	case r.fetched && ctx.Err() == nil: // some servers, such as Azure DevOps, serve a fresh clone even if go-git's incremental negotiation fails
		if _, unreachable := r.references(ctx); unreachable == nil {
			r.drop()
			return r.fetch(ctx)
		}
	}
	return r.explain(err)
}

// explain adds advice to common errors.
func (r *Remote) explain(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, transport.ErrAuthenticationRequired), errors.Is(err, transport.ErrAuthorizationFailed), errors.Is(err, transport.ErrInvalidAuthMethod):
		return fmt.Errorf("%s %w (%w)", r.url, ErrCredentials, err)
	case errors.Is(err, transport.ErrRepositoryNotFound):
		return fmt.Errorf("there is no git repository %s, or the credentials may not see it", r.url)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("git repository %s: %w: on the hub, add its CA to the Secret as ca.crt; elsewhere, set git's http.sslCAInfo", r.url, err)
	default:
		return fmt.Errorf("git repository %s: %w", r.url, withBody(err))
	}
}
