package chartrepo

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"helm.sh/helm/v3/pkg/registry"
	"oras.land/oras-go/v2/content"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
)

// maxManifestSize bounds the manifest of a chart, which names its layers.
const maxManifestSize = 1 << 20

// maxManifests bounds the manifests that are read for one tag.
const maxManifests = 64

// registry opens a chart such as oci://host/path/name.
func (c *Client) registry(chart string) (*remote.Repository, error) {
	repository, err := remote.NewRepository(strings.TrimPrefix(chart, OCIPrefix))
	if err != nil {
		return nil, invalid("it is not a reference such as oci://host/path/name: %w", err)
	}
	if repository.Reference.Reference != "" {
		return nil, invalid("it contains a version or digest: use the parameters version and digest instead")
	}
	repository.PlainHTTP = c.PlainHTTP != nil && c.PlainHTTP(repository.Reference.Host())
	credentials := auth.Credential{Username: c.Username, Password: c.Password}
	repository.Client = &auth.Client{
		Client: c.HTTP, Credential: auth.StaticCredential(repository.Reference.Host(), credentials), Cache: auth.NewCache(),
	}
	return repository, nil
}

// FromRegistry fetches a chart archive from an OCI registry, and the digests of the manifests that lead to it. Unlike
// Helm's client, which reads without limit, it checks sizes up front and verifies digests.
func (c *Client) FromRegistry(ctx context.Context, chart, version string) (archive []byte, manifests []string, err error) {
	repository, err := c.registry(chart)
	if err != nil {
		return nil, nil, err
	}
	layer, manifests, err := findChartLayer(ctx, repository, tagOf(version))
	if err != nil {
		return nil, nil, err
	}
	if layer.Size > c.MaxChartSize {
		return nil, nil, fmt.Errorf("%w: it has %d bytes; at most %d are allowed", outbound.ErrTooLarge, layer.Size, c.MaxChartSize)
	}
	archive, err = content.FetchAll(ctx, repository, layer)
	return archive, manifests, err
}

// findChartLayer searches a tag for a chart, through image indexes. It also returns the digests of the manifests that lead to it.
func findChartLayer(ctx context.Context, repository *remote.Repository, tag string) (ocispec.Descriptor, []string, error) {
	type candidate struct {
		reference string
		parents   []string
	}
	queue := []candidate{{reference: tag}}
	for i := 0; i < min(len(queue), maxManifests); i++ {
		manifest, err := readManifest(ctx, repository, queue[i].reference)
		if err != nil {
			return ocispec.Descriptor{}, nil, err
		}
		path := append(slices.Clip(queue[i].parents), manifest.digest)
		for _, layer := range manifest.Layers {
			if layer.MediaType == registry.ChartLayerMediaType || layer.MediaType == registry.LegacyChartLayerMediaType {
				return layer, path, nil
			}
		}
		for _, child := range manifest.Manifests {
			queue = append(queue, candidate{child.Digest.String(), path})
		}
	}
	return ocispec.Descriptor{}, nil, invalid("version %s exists, but is not a Helm chart", tag)
}

// ociManifest is an image manifest or an image index.
type ociManifest struct {
	Layers    []ocispec.Descriptor `json:"layers"`
	Manifests []ocispec.Descriptor `json:"manifests"`
	digest    string
}

func readManifest(ctx context.Context, repository *remote.Repository, reference string) (*ociManifest, error) {
	descriptor, body, err := repository.Manifests().FetchReference(ctx, reference)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	if descriptor.Size > maxManifestSize {
		return nil, fmt.Errorf("its manifest has %d bytes; at most %d are allowed", descriptor.Size, maxManifestSize)
	}
	data, err := content.ReadAll(body, descriptor)
	if err != nil {
		return nil, err
	}
	manifest := &ociManifest{digest: descriptor.Digest.String()}
	if err := json.Unmarshal(data, manifest); err != nil {
		return nil, fmt.Errorf("its manifest is invalid: %w", err)
	}
	return manifest, nil
}
