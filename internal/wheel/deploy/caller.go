package deploy

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"

	"helm.sh/helm/v3/pkg/cli"
	"helm.sh/helm/v3/pkg/repo"
	"k8s.io/utils/ptr"
	"oras.land/oras-go/v2/registry/remote/credentials"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
)

// downloads caches dependencies, because a command may read its source twice.
var downloads = dependency.NewCache()

// tokenUser is the user name that registries expect with an identity token as the password.
const tokenUser = "00000000-0000-0000-0000-000000000000"

// caller downloads dependencies from any host, with the user's configuration of Helm, Docker and git.
type caller struct {
	// chart is set by --chart. Its access flags apply only to its own repository.
	chart   RemoteChart
	gitDir  string
	remotes *git.Remotes
	opened  map[string]*git.Remote
}

// CallerAccess returns an Access with the user's credentials, and a function that removes its temporary files.
func CallerAccess() (dependency.Access, func()) {
	access := &caller{}
	return access, access.close
}

func (c *caller) fetcher() *dependency.Fetcher {
	return &dependency.Fetcher{Access: c, Cache: downloads}
}

// close removes the copies of git repositories.
func (c *caller) close() {
	if c.gitDir != "" {
		_ = os.RemoveAll(c.gitDir)
	}
}

func (c *caller) Check(*url.URL) error { return nil }

// IsPlain is also true for a registry on this machine that has no TLS, as in Docker.
func (c *caller) IsPlain(ctx context.Context, host string) bool {
	address := url.URL{Scheme: "https", Host: host, Path: "/v2/"}
	if name := address.Hostname(); c.chart.Access.PlainHTTP || name != "localhost" && !net.ParseIP(name).IsLoopback() {
		return c.chart.Access.PlainHTTP
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, address.String(), nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err == nil {
		_ = response.Body.Close()
	}
	return errors.Is(err, http.ErrSchemeMismatch)
}

func helmRepositories() (*repo.File, error) {
	file, err := repo.LoadFile(cli.New().RepositoryConfig)
	if errors.Is(err, fs.ErrNotExist) {
		return repo.NewFile(), nil
	}
	return file, err
}

func (c *caller) Repository(name string) (string, error) {
	file, err := helmRepositories()
	if err != nil {
		return "", err
	}
	if entry := file.Get(name); entry != nil {
		return entry.URL, nil
	}
	return "", fmt.Errorf("the chart repository %s is unknown: run helm repo add %[1]s URL", name)
}

func (c *caller) Credentials(ctx context.Context, address *url.URL) (creds dependency.Credentials, err error) {
	caFile := ""
	if address.Scheme == "oci" {
		creds, err = registryLogin(ctx, address.Host)
	} else {
		creds, caFile, err = repositoryLogin(address)
	}
	if err != nil {
		return creds, err
	}
	if flags := c.chart.Access; c.isChartRepository(address) {
		if flags.Username != "" {
			creds.Username, creds.Password = flags.Username, flags.Password
		}
		if flags.CAFile != "" {
			caFile = flags.CAFile
		}
	}
	if caFile == "" {
		return creds, nil
	}
	bundle, err := os.ReadFile(caFile)
	creds.CA = string(bundle)
	return creds, err
}

// isChartRepository reports whether an address is in the repository of --chart.
func (c *caller) isChartRepository(address *url.URL) bool {
	repository, _ := c.chart.location()
	if name, isAlias := helmchart.RepositoryAlias(repository); isAlias {
		repository, _ = c.Repository(name) // the download reports the error
	}
	return dependency.Longest([]string{repository}, address) >= 0
}

// repositoryLogin returns the credentials that helm repo add stored for an address.
func repositoryLogin(address *url.URL) (creds dependency.Credentials, caFile string, err error) {
	file, err := helmRepositories()
	if err != nil {
		return creds, "", err
	}
	var prefixes []string
	for _, entry := range file.Repositories {
		prefixes = append(prefixes, ptr.Deref(entry, repo.Entry{}).URL)
	}
	i := dependency.Longest(prefixes, address)
	if i < 0 {
		return creds, "", nil
	}
	entry := file.Repositories[i]
	return dependency.Credentials{Username: entry.Username, Password: entry.Password}, entry.CAFile, nil
}

// registryLogin returns the credentials for a host from helm registry login, or else from docker login.
func registryLogin(ctx context.Context, host string) (dependency.Credentials, error) {
	helm, err := credentials.NewStore(cli.New().RegistryConfig, credentials.StoreOptions{})
	if err != nil {
		return dependency.Credentials{}, fmt.Errorf("reading Helm's logins: %w", err)
	}
	var store credentials.Store = helm
	if docker, err := credentials.NewStoreFromDocker(credentials.StoreOptions{}); err == nil { // Helm ignores the error too
		store = credentials.NewStoreWithFallbacks(helm, docker)
	}
	login, err := credentials.Credential(store)(ctx, host)
	if err != nil {
		return dependency.Credentials{}, fmt.Errorf("reading the login for %s: %w", host, err)
	}
	if login.RefreshToken != "" {
		return dependency.Credentials{Username: tokenUser, Password: login.RefreshToken}, nil
	}
	return dependency.Credentials{Username: login.Username, Password: login.Password}, nil
}

func (c *caller) Git(ctx context.Context, address string) (_ dependency.GitRepository, err error) {
	if c.remotes == nil {
		if c.gitDir, err = os.MkdirTemp("", "wheel-git-"); err != nil {
			return nil, err
		}
		if c.remotes, err = git.NewRemotes(c.gitDir, true); err != nil { // the user may read local repositories
			return nil, err
		}
		c.opened = map[string]*git.Remote{}
	}
	if remote := c.opened[address]; remote != nil {
		return remote, nil
	}
	err = packages.AsCaller(ctx, c.remotes, address, func(remote *git.Remote) error {
		if err := remote.ListSince(ctx, time.Time{}).Err; err != nil {
			return err
		}
		c.opened[address] = remote
		return nil
	})
	return c.opened[address], err
}
