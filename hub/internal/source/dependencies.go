package source

import (
	"context"
	"net/url"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/gitsecret"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// fetcher returns the dependency fetcher for a Space. Its version and branch listings are as recent as the last poll.
func (r *Reconciler) fetcher(f *facts) *dependency.Fetcher {
	return &dependency.Fetcher{
		Access: &access{r: r, namespace: f.space.Namespace, spec: f.space.Spec.Git, secrets: map[string]git.Credentials{}},
		Cache:  r.downloads, Since: f.state.listed, Published: ptr.Deref(f.space.Status.Git, changev1alpha1.GitSourceStatus{}).Dependencies,
	}
}

// keepRendered keeps the objects of the charts whose inputs are the same as in an earlier revision, which may be nil.
func (r *Reconciler) keepRendered(ctx context.Context, files content.Files, earlier *packagev1alpha1.PackageRevision) error {
	if earlier == nil || !files.HasRendered() {
		return nil
	}
	stored, err := contentstore.Read(ctx, r.hubReader, client.ObjectKey{Namespace: earlier.Namespace, Name: earlier.Status.Resources})
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	files.KeepRendered(stored.Files)
	return nil
}

// access lets a Space download from the hosts that the hub lists, with the Secrets that the Space names.
type access struct {
	r         *Reconciler
	namespace string
	spec      *changev1alpha1.GitSource
	secrets   map[string]git.Credentials
}

func (a *access) Check(address *url.URL) error { return a.r.hosts.Check(address) }

func (a *access) IsPlain(_ context.Context, host string) bool { return a.r.hosts.IsPlain(host) }

func (a *access) settings() changev1alpha1.DependencyAccess {
	return ptr.Deref(a.spec.Dependencies, changev1alpha1.DependencyAccess{})
}

func (a *access) Repository(name string) (string, error) {
	return gitsource.ChartRepository(a.spec, name)
}

// secretFor returns the name of the Secret for an address, or "". The followed repository's Secret is used for no other
// repository, or any committer could read everything that its token can.
func (a *access) secretFor(address *url.URL) string {
	var prefixes, names []string
	for _, credentials := range a.settings().Credentials {
		prefixes, names = append(prefixes, credentials.URL), append(names, credentials.SecretRef.Name)
	}
	if a.spec.SecretRef != nil {
		prefixes, names = append(prefixes, a.spec.Repo), append(names, a.spec.SecretRef.Name)
	}
	if i := dependency.Longest(prefixes, address); i >= 0 {
		return names[i]
	}
	return ""
}

func (a *access) Credentials(ctx context.Context, address *url.URL) (dependency.Credentials, error) {
	name := a.secretFor(address)
	if _, isRead := a.secrets[name]; name != "" && !isRead {
		credentials, err := gitsecret.Read(ctx, a.r.hubReader, a.namespace, name)
		if err != nil {
			return dependency.Credentials{}, err
		}
		a.secrets[name] = credentials
	}
	return dependency.Credentials(a.secrets[name]), nil
}

func (a *access) Git(ctx context.Context, repository string) (dependency.GitRepository, error) {
	address, err := dependency.ParseAddress(repository)
	if err != nil {
		return nil, err
	}
	credentials, err := a.Credentials(ctx, address)
	if err != nil {
		return nil, err
	}
	return a.r.remotes.Get(repository, git.Credentials(credentials))
}
