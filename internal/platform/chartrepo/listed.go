package chartrepo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"oras.land/oras-go/v2/registry"
)

// SplitOCI splits an index's URL such as oci://host/path/name:1.2.3 into the chart, and its tag or digest. The tag defaults to version.
func SplitOCI(address, version string) (chart, reference string, err error) {
	parsed, err := registry.ParseReference(tagOf(strings.TrimPrefix(address, OCIPrefix)))
	if err != nil {
		return "", "", errors.New("the index of its repository has an invalid oci:// URL")
	}
	return OCIPrefix + parsed.Registry + "/" + parsed.Repository, cmp.Or(parsed.Reference, tagOf(version)), nil
}

// tagOf writes the + of a version as _, as Helm does, because a tag cannot have it.
func tagOf(version string) string { return strings.ReplaceAll(version, "+", "_") }

// fromListedRegistry fetches a chart that an index lists with an oci:// URL. Credentials are sent only to the repository's host.
func (c *Client) fromListedRegistry(ctx context.Context, repository, address, version string) (archive []byte, manifests []string, err error) {
	chart, reference, err := SplitOCI(address, version)
	if err != nil {
		return nil, nil, err
	}
	host, _, _ := strings.Cut(strings.TrimPrefix(chart, OCIPrefix), "/")
	client := *c
	repoURL, err := url.Parse(repository)
	if isPlain := c.PlainHTTP != nil && c.PlainHTTP(host); err != nil || repoURL.Host != host || isPlain && repoURL.Scheme != "http" {
		client.Username, client.Password = "", ""
	}
	if archive, manifests, err = client.FromRegistry(ctx, chart, reference); err != nil {
		return nil, nil, fmt.Errorf("the index of its repository refers to %s: %w", chart, err)
	}
	return archive, manifests, nil
}
