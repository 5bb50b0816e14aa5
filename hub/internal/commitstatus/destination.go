package commitstatus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/githost"
	"wheelwright.dev/wheelwright/hub/internal/gitsecret"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// destination is where the statuses of a Space go.
type destination struct {
	namespace, repo, name string
	spec                  changev1alpha1.CommitStatusSpec
	// repoSecret is the Secret used for fetching, or nil.
	repoSecret *packagev1alpha1.SecretRef
}

// destinationOf returns nil if a Space reports no statuses.
func destinationOf(space *changev1alpha1.Space) *destination {
	if !isEnabled(space) || space.DeletionTimestamp != nil {
		return nil
	}
	return newDestination(space)
}

func newDestination(space *changev1alpha1.Space) *destination {
	git := space.Spec.Git.DeepCopy()
	return &destination{
		namespace: space.Namespace, repo: git.Repo, name: cmp.Or(git.CommitStatus.Name, path.Join("wheelwright", space.Namespace, space.Name)),
		spec: *git.CommitStatus, repoSecret: git.SecretRef,
	}
}

// matches reports whether a report, which may be nil, belongs to this destination.
func (d *destination) matches(report *changev1alpha1.CommitStatusReport) bool {
	return report != nil && report.Repo == d.repo && report.Name == d.name
}

func (d *destination) nameOf(status *changev1alpha1.CommitStatus) string {
	if status.Stage == "" {
		return d.name
	}
	return d.name + "/" + status.Stage
}

func (d *destination) statusOf(commit *changev1alpha1.ReportedCommit, status *changev1alpha1.CommitStatus) githost.Status {
	return githost.Status{Commit: commit.ID, Ref: commit.Ref, Name: d.nameOf(status), State: status.State, Description: status.Description}
}

// open reads the Secret each time, so that a rotated token is used immediately.
func (d *destination) open(ctx context.Context, hubReader client.Reader, clients *githost.Clients) (*githost.Client, error) {
	repository, err := githost.Locate(d.spec.Provider, d.repo, d.spec.APIURL)
	if err != nil {
		return nil, fmt.Errorf("spec.git: %w", err)
	}
	secret := cmp.Or(d.spec.SecretRef, d.repoSecret)
	switch {
	case secret == nil:
		return nil, errors.New("statuses need credentials: set spec.git.secretRef or spec.git.commitStatus.secretRef")
	case d.spec.SecretRef == nil && !repository.HasOwnAPI():
		return nil, errors.New("apiURL is not on the repository's host, so the repository's Secret is not sent there: correct it, or set spec.git.commitStatus.secretRef")
	}
	creds, err := gitsecret.Read(ctx, hubReader, d.namespace, secret.Name)
	if err != nil {
		return nil, err
	}
	app := githost.App{ID: creds.GitHubAppID, InstallationID: creds.GitHubAppInstallationID, PrivateKey: creds.GitHubAppPrivateKey, BaseURL: creds.GitHubAppBaseURL}
	return clients.For(repository, githost.Credentials{Username: creds.Username, Password: creds.Password, Token: creds.BearerToken, App: app, CA: creds.CA})
}
