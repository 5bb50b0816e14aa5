package deploy

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/registry"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Resolutions returns a line for each range, tag and branch that a package refers to, with what it resolved to.
func Resolutions(files content.Files) []string { return resolutions(dependency.Locked(files)) }

func resolutions(records []dependency.Record) (lines []string) {
	for _, record := range records {
		if record.Requested != record.Resolved {
			lines = append(lines, "Resolved: "+dependency.Describe(record))
		}
	}
	return lines
}

// location returns the chart as a Chart.yaml would name it.
func (c RemoteChart) location() (repository, name string) {
	dir, name := path.Split(c.Name)
	switch dir = strings.TrimSuffix(dir, "/"); {
	case c.Repository != "" || dir == "":
		return c.Repository, c.Name
	case registry.IsOCI(dir):
		return dir, name
	}
	return "@" + dir, name
}

// pin replaces a range with the highest version in it.
func (c RemoteChart) pin(ctx context.Context, fetcher *dependency.Fetcher) (_ RemoteChart, err error) {
	if repository, name := c.location(); repository != "" && dependency.IsRange(c.Version) {
		c.Version, err = fetcher.Version(ctx, repository, name, c.Version)
	}
	return c, err
}

// keepRendered keeps the objects of the charts whose inputs are the same as in the last revision.
func (d *Deployment) keepRendered(ctx context.Context, latest *packagev1alpha1.PackageRevision) error {
	if latest == nil || !d.Files.HasRendered() {
		return nil
	}
	earlier, err := d.Hub.Files(ctx, latest.Status.Resources)
	d.Files.KeepRendered(earlier)
	return err
}

// applyDependencySecrets replaces the credentials for dependencies, if the user has named any.
func (g *Git) applyDependencySecrets(source *v1alpha1.GitSource) error {
	if g.DependencySecrets == nil {
		return nil
	}
	access := ptr.Deref(source.Dependencies, v1alpha1.DependencyAccess{})
	access.Credentials = nil
	for _, pair := range slices.DeleteFunc(slices.Clone(g.DependencySecrets), func(pair string) bool { return pair == "" }) {
		address, secret, _ := strings.Cut(pair, "=")
		if _, err := dependency.ParseAddress(address); err != nil || secret == "" {
			return fmt.Errorf("--dependency-secret takes URL=SECRET: %w", cmp.Or(err, fmt.Errorf("%s has no Secret", address)))
		}
		access.Credentials = append(access.Credentials, v1alpha1.DependencyCredentials{URL: address, SecretRef: packagev1alpha1.SecretRef{Name: secret}})
	}
	if source.Dependencies = &access; len(access.Credentials)+len(access.Repositories) == 0 {
		source.Dependencies = nil
	}
	return nil
}
