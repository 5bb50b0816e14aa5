package deploy

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/cli"
	"helm.sh/helm/v3/pkg/downloader"
	"helm.sh/helm/v3/pkg/getter"
	"helm.sh/helm/v3/pkg/registry"
	"helm.sh/helm/v3/pkg/repo"
	"k8s.io/client-go/transport"
	"oras.land/oras-go/v2/registry/remote/auth"

	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
)

// pull downloads the chart into a directory. It does not leave an index's oci:// URL to Helm, which would follow it without Access.
func (c RemoteChart) pull(dir string) error {
	if (c.Access.Username == "") != (c.Access.Password == "") {
		return errors.New("set both --username and --password, or neither")
	}
	settings := cli.New()
	address, trustedHost, err := c.locate(settings)
	if err != nil {
		return err
	}
	registries, err := c.Access.registryClient(settings, trustedHost, hostOf(address))
	if err != nil {
		return err
	}
	if registry.IsOCI(address) && !registry.IsOCI(c.Name) {
		return pullListed(registries, address, c.Version, dir)
	}
	if c.Repository == "" {
		address = c.Name // Helm finds the credentials of a configured repository by its name
	}
	pull := action.NewPullWithOpts(action.WithConfig(&action.Configuration{RegistryClient: registries}))
	pull.Settings, pull.DestDir, pull.Version = settings, dir, c.Version
	pull.Username, pull.Password, pull.CaFile, pull.PlainHTTP = c.Access.Username, c.Access.Password, c.Access.CAFile, c.Access.PlainHTTP
	_, err = pull.Run(address)
	return err
}

// locate returns the URL of the chart, and the host that the user named for it.
func (c RemoteChart) locate(settings *cli.EnvSettings) (address, trustedHost string, err error) {
	if c.Repository != "" {
		address, err = repo.FindChartInAuthRepoURL(c.Repository, c.Access.Username, c.Access.Password, c.Name, c.Version, "", "", c.Access.CAFile, getter.All(settings))
		return address, hostOf(c.Repository), err
	}
	if strings.Contains(c.Name, "://") {
		return c.Name, hostOf(c.Name), nil
	}
	resolver := downloader.ChartDownloader{Getters: getter.All(settings), RepositoryConfig: settings.RepositoryConfig, RepositoryCache: settings.RepositoryCache}
	resolved, err := resolver.ResolveChartVersion(c.Name, c.Version)
	if err != nil {
		return "", "", err
	}
	repositories, err := repo.LoadFile(settings.RepositoryConfig)
	if err != nil {
		return "", "", err
	}
	name, _, _ := strings.Cut(c.Name, "/")
	if entry := repositories.Get(name); entry != nil {
		trustedHost = hostOf(entry.URL)
	}
	return resolved.String(), trustedHost, nil
}

func hostOf(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return "" // Helm reports it
	}
	return parsed.Host
}

// pullListed downloads a chart that an index lists with an oci:// URL.
func pullListed(registries *registry.Client, address, version, dir string) error {
	chart, reference, err := chartrepo.SplitOCI(address, version)
	if err != nil {
		return err
	}
	separator := ":"
	if strings.Contains(reference, ":") { // a digest
		separator = "@"
	}
	pulled, err := registries.Pull(strings.TrimPrefix(chart, chartrepo.OCIPrefix) + separator + reference)
	if err != nil {
		return fmt.Errorf("the index of its repository refers to %s: %w", chart, err)
	}
	return os.WriteFile(filepath.Join(dir, chartFile), pulled.Chart.Data, 0o600)
}

// registryClient uses Username only if the registry is at the host that the user named, and otherwise the logins of Helm and Docker.
func (a Access) registryClient(settings *cli.EnvSettings, trustedHost, host string) (*registry.Client, error) {
	connection, err := transport.New(&transport.Config{TLS: transport.TLSConfig{CAFile: a.CAFile}})
	if err != nil {
		return nil, fmt.Errorf("reading --ca-file: %w", err)
	}
	client := &http.Client{Transport: connection}
	options := []registry.ClientOption{
		registry.ClientOptCredentialsFile(settings.RegistryConfig), registry.ClientOptHTTPClient(client), registry.ClientOptWriter(io.Discard),
	}
	if a.PlainHTTP {
		options = append(options, registry.ClientOptPlainHTTP())
	}
	if a.Username != "" && host == trustedHost { // Helm's own option for a user name applies only to logins
		credential := auth.StaticCredential(host, auth.Credential{Username: a.Username, Password: a.Password})
		options = append(options, registry.ClientOptAuthorizer(auth.Client{Client: client, Credential: credential}))
	}
	return registry.NewClient(options...)
}
