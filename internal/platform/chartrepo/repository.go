package chartrepo

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/repo"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
)

// maxIndexSize bounds a repository's index. Large public indexes are about 20 MiB.
const maxIndexSize = 50 << 20

// FromRepository fetches the packed chart that an entry of a repository's index describes.
func (c *Client) FromRepository(ctx context.Context, repository string, entry Version) ([]byte, error) {
	if len(entry.URLs) == 0 {
		return nil, fmt.Errorf("the index of its repository has no URL for version %s", entry.Version)
	}
	address, err := repo.ResolveReferenceURL(repository, entry.URLs[0])
	if err != nil {
		return nil, errors.New("the index of its repository has an invalid URL")
	}
	var packed []byte
	var manifests []string
	if strings.HasPrefix(address, OCIPrefix) {
		packed, manifests, err = c.fromListedRegistry(ctx, repository, address, entry.Version)
	} else {
		packed, err = c.Get(ctx, repository, address, c.MaxChartSize)
	}
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(packed)
	if want := strings.TrimPrefix(entry.Digest, "sha256:"); want != "" && want != hex.EncodeToString(sum[:]) && !slices.Contains(manifests, "sha256:"+want) {
		return nil, fmt.Errorf("the download does not match its repository's index: its digest is %x, not %s", sum, want)
	}
	return packed, nil
}

// Index fetches the index of a chart repository.
func (c *Client) Index(ctx context.Context, repository string) ([]byte, error) {
	address, err := url.JoinPath(repository, "index.yaml")
	if err != nil {
		return nil, invalid("repository is not a URL such as https://host/path")
	}
	content, err := c.Get(ctx, repository, address, maxIndexSize)
	if err != nil {
		return nil, fmt.Errorf("the index of its repository: %w", err)
	}
	return content, nil
}

// Get downloads address. Credentials are sent only to the repository's host.
func (c *Client) Get(ctx context.Context, repository, address string, limit int64) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, errors.New("its URL is invalid")
	}
	if repoURL, err := url.Parse(repository); err == nil && c.Username != "" &&
		request.URL.Scheme == repoURL.Scheme && request.URL.Host == repoURL.Host {
		request.SetBasicAuth(c.Username, c.Password)
	}
	response, err := c.HTTP.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answered %s", request.URL.Host, response.Status)
	}
	return outbound.ReadAll(response.Body, limit)
}
