package deploy

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/registry"
	corev1 "k8s.io/api/core/v1"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// RemoteChart is a chart in a repository or an OCI registry. By default it is downloaded once, into the package, so that all clusters get
// the same bytes and need no access to the repository.
type RemoteChart struct {
	Name, Repository, Version, Digest string
	Access                            Access

	// PullOnClusters leaves the download to the agents, which use the two Secrets instead of Access.
	PullOnClusters              bool
	CredentialsSecret, CASecret string
}

// Access is how this machine reaches a chart, in addition to the user's Helm configuration.
type Access struct {
	Username, Password, CAFile string
	PlainHTTP                  bool
}

var exactVersion = regexp.MustCompile(`^v?\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?$`)

// resolve returns the properties that refer to the chart, and adds it to files unless the clusters pull it.
func (c RemoteChart) resolve(ctx context.Context, files content.Files) (helmProperties, error) {
	if registry.IsOCI(c.Repository) {
		c.Name, c.Repository = strings.TrimSuffix(c.Repository, "/")+"/"+c.Name, ""
	}
	switch {
	case c.Repository == "" && (!strings.Contains(c.Name, "/") || strings.HasPrefix(c.Name, ".") || filepath.IsAbs(c.Name)):
		return helmProperties{}, errors.New("set --repo, or pass the path of a local chart after NAME, without --chart")
	case !exactVersion.MatchString(c.Version):
		return helmProperties{}, fmt.Errorf("--version must be an exact version such as 1.2.3, or a range such as 1.x, got %q", c.Version)
	case c.PullOnClusters && c.Access != Access{}:
		return helmProperties{}, errors.New("with --pull-on-clusters, use --credentials-secret and --ca-secret instead of --username, --password, --ca-file and --plain-http")
	case c.PullOnClusters:
		return helmProperties{
			Chart: c.Name, Repository: c.Repository, Version: c.Version, Digest: c.Digest,
			CredentialsSecretRef: secretRef(c.CredentialsSecret), CASecretRef: secretRef(c.CASecret),
		}, nil
	case c.CredentialsSecret != "" || c.CASecret != "":
		return helmProperties{}, errors.New("--credentials-secret and --ca-secret need --pull-on-clusters")
	}
	archive, err := c.download(ctx)
	if err != nil {
		return helmProperties{}, err
	}
	if digest := fmt.Sprintf("sha256:%x", sha256.Sum256(archive)); c.Digest != "" && digest != c.Digest {
		return helmProperties{}, fmt.Errorf("its archive has the digest %s, not %s: check whether the version was published again", digest, c.Digest)
	}
	files[chartFile] = string(archive)
	return helmProperties{Chart: "./" + chartFile, Version: c.Version}, nil
}

func secretRef(name string) *corev1.LocalObjectReference {
	if name == "" {
		return nil
	}
	return &corev1.LocalObjectReference{Name: name}
}

func (c RemoteChart) download(ctx context.Context) ([]byte, error) {
	dir, err := os.MkdirTemp("", "wheel-chart-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	done := make(chan error, 1)
	go func() { done <- c.pull(dir) }() // Helm takes no context
	select {
	case err = <-done:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != 1 {
		return nil, errors.Join(errors.New("the download left no archive"), err)
	}
	file := filepath.Join(dir, entries[0].Name())
	if _, err := loader.LoadFile(file); err != nil {
		return nil, fmt.Errorf("the download is not a valid chart: %w", err)
	}
	return os.ReadFile(file)
}
