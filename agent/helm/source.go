package helm

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/registry"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/outbound"
	"wheelwright.dev/wheelwright/agent/workflow"
)

// downloadLimit bounds how long fetching a chart takes, however slow its server is.
const downloadLimit = 2 * time.Minute

// schemaDownloadLimit is the same as in Helm.
const schemaDownloadLimit = 15 * time.Second

const ociPrefix = registry.OCIScheme + "://"

var chartName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

var digestSyntax = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// check validates the reference without any network access.
func (r chartReference) check() error {
	switch {
	case r.Chart == "":
		return errors.New("it has no chart: set chart to a name with a repository, an oci:// reference, or a path")
	case r.Digest != "" && !digestSyntax.MatchString(r.Digest):
		return fmt.Errorf("digest %q is not sha256: followed by 64 hexadecimal digits", r.Digest)
	case strings.HasPrefix(r.Repository, ociPrefix):
		return errors.New("repository is an OCI registry: remove it, and set chart to oci://host/path/name")
	case r.Repository != "" && !chartName.MatchString(r.Chart):
		return fmt.Errorf("chart %q is not a valid name in a repository", r.Chart)
	case strings.HasPrefix(r.Chart, ociPrefix) && r.Version == "":
		return errors.New("a chart from a registry needs a version")
	case strings.HasPrefix(r.Chart, ociPrefix) && strings.Contains(r.Chart, ".."):
		return fmt.Errorf("chart %q is not a reference such as oci://host/path/name", r.Chart)
	case !strings.HasPrefix(r.Chart, ociPrefix) && strings.Contains(r.Chart, "://"):
		return fmt.Errorf("chart %q has a scheme that is not allowed: use oci://, or a repository", r.Chart)
	}
	if r.Repository == "" {
		return nil
	}
	address, err := url.Parse(r.Repository)
	switch {
	case err != nil:
		return errors.New("repository is not a URL such as https://host/path")
	case address.User != nil:
		return errors.New("repository contains credentials: put them into a Secret and refer to it in credentialsSecretRef")
	}
	return nil
}

// source fetches charts for one operation.
type source struct {
	options   Options
	workers   reader.Workers
	component string // its UID
	reference chartReference
	packaged  func(context.Context) ([]byte, error)
	client    *http.Client
	username  string
	password  string
	// downloads is initialized from the cache.
	downloads *downloads
}

// fetchedChart is a complete chart of a type that can be installed.
type fetchedChart struct {
	*chart.Chart
	raw       reader.Chart
	downloads *downloads
	// isDowngrade is set if the release had a later version of the chart.
	isDowngrade bool
	// crdsApplied is set if nothing in the crds directories is left for Helm to install.
	crdsApplied bool
}

// chart fetches the chart that the step names. It is loaded only after a worker process has rendered it within the limits.
func (o *operation) chart(installOnly bool) (*fetchedChart, error) {
	source, err := o.helm.newSource(o.ctx, o.request, o.parameters.chartReference)
	if err != nil {
		return nil, err
	}
	source.client.Transport = observer{source.client.Transport, o.trace.recordRetryAfter}
	source.downloads = o.readCache(o.ctx)
	fetched, err := source.load(o.ctx, reader.Trial{
		Release: o.parameters.Release, Namespace: o.target(), Values: o.values(),
		InstallOnly: installOnly, Validate: !o.parameters.SkipSchemaValidation, FetchSchema: source.schema,
	})
	if errors.Is(err, outbound.ErrTooLarge) || errors.Is(err, reader.ErrSchema) {
		return nil, permanentf("chart %s: %w", o.parameters.Chart, err)
	}
	if err != nil {
		return nil, fmt.Errorf("chart %s: %w", o.parameters.Chart, err)
	}
	if kind := fetched.Metadata.Type; kind != "" && kind != "application" {
		return nil, permanentf("chart %s is of type %s: only applications can be installed", fetched.Name(), kind)
	}
	if err := action.CheckDependencies(fetched.Chart, fetched.Metadata.Dependencies); err != nil {
		return nil, permanentf("chart %s is incomplete: %w; run helm dependency build before you publish it", fetched.Name(), err)
	}
	return fetched, nil
}

// newSource resolves the Secrets that the reference names, with the permissions of the request.
func (h *Helm) newSource(ctx context.Context, request workflow.Request, reference chartReference) (*source, error) {
	result := &source{
		options: h.options, workers: h.workers, component: string(request.Identity.Component.UID), reference: reference, packaged: request.Chart,
	}
	namespace := request.Identity.Component.Namespace
	if ref := reference.CredentialsSecretRef; ref != nil {
		secret, err := readSecret(ctx, request.Client, namespace, ref.Name, "username", "password")
		if err != nil {
			return nil, fmt.Errorf("credentialsSecretRef: %w", err)
		}
		result.username, result.password = string(secret["username"]), string(secret["password"])
	}
	var authorities []byte
	if ref := reference.CASecretRef; ref != nil {
		secret, err := readSecret(ctx, request.Client, namespace, ref.Name, corev1.ServiceAccountRootCAKey)
		if err != nil {
			return nil, fmt.Errorf("caSecretRef: %w", err)
		}
		authorities = secret[corev1.ServiceAccountRootCAKey]
	}
	var err error
	result.client, err = outbound.NewClient(outbound.Options{
		PlainHTTP: h.options.plainHTTP, LinkLocal: h.options.LinkLocal,
		CA: authorities, SkipVerify: reference.InsecureSkipTLSVerify,
	})
	if err != nil {
		return nil, fmt.Errorf("caSecretRef: %w", err)
	}
	return result, nil
}

func readSecret(ctx context.Context, reader client.Reader, namespace, name string, keys ...string) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret); err != nil {
		return nil, fmt.Errorf("reading the Secret: %w", err)
	}
	for _, key := range keys {
		if len(secret.Data[key]) == 0 {
			return nil, fmt.Errorf("there is no %s in Secret %s/%s", key, namespace, name)
		}
	}
	return secret.Data, nil
}

func (s *source) load(ctx context.Context, trial reader.Trial) (*fetchedChart, error) {
	raw, err := s.fetch(ctx)
	if err == nil {
		err = s.workers.Check(ctx, s.component, raw, trial)
	}
	if err != nil {
		return nil, err
	}
	loaded, err := raw.Load()
	return &fetchedChart{Chart: loaded, raw: raw, downloads: s.downloads}, err
}

func (s *source) fetch(ctx context.Context) (fetched reader.Chart, err error) {
	if s.downloads.Archive != nil {
		return reader.Chart{Archive: s.downloads.Archive}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, downloadLimit)
	defer cancel()
	var manifests []string
	switch {
	case s.reference.Repository != "":
		fetched.Archive, err = s.fromRepository(ctx)
	case strings.HasPrefix(s.reference.Chart, ociPrefix):
		fetched.Archive, manifests, err = s.fromRegistry(ctx)
	case s.packaged != nil:
		if fetched.Archive, err = s.packaged(ctx); err == nil && len(fetched.Archive) == 0 {
			err = errors.New("the archive that was delivered with the Component is empty")
		}
	default:
		fetched, err = s.fromDirectory()
	}
	if err != nil {
		return fetched, err
	}
	s.downloads.Archive, s.downloads.changed = fetched.Archive, true
	return fetched, s.reference.checkDigest(fetched.Archive, manifests)
}

// checkDigest accepts the digest of the archive, or that of an OCI manifest that leads to it.
func (r chartReference) checkDigest(archive []byte, manifests []string) error {
	if r.Digest == "" || slices.Contains(manifests, r.Digest) {
		return nil
	}
	if archive == nil {
		return permanentf("a directory has no digest: remove digest, or use a chart archive")
	}
	if actual := digestOf(archive); actual != r.Digest {
		return permanentf("its digest is %s, not %s: check whether the version was republished, and update digest", actual, r.Digest)
	}
	return nil
}

func digestOf(content []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(content)) }

// schema downloads a document that values.schema.json refers to.
func (s *source) schema(ctx context.Context, address string) ([]byte, error) {
	if document, ok := s.downloads.Schemas[address]; ok {
		return document, nil
	}
	ctx, cancel := context.WithTimeout(ctx, schemaDownloadLimit)
	defer cancel()
	document, err := s.remote().Get(ctx, s.reference.Repository, address, reader.MaxSchemaSize)
	if err == nil {
		s.downloads.Schemas[address], s.downloads.changed = document, true
	}
	return document, err
}
