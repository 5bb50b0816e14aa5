package deploy

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/packages/mask"
	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Git is a directory for the hub to follow. Fields that are not set keep what an existing Space has.
type Git struct {
	Repo, Directory           string
	Branch, Semver, TagPrefix string
	Secret                    string
	Poll                      time.Duration
	// DependencySecrets have the form URL=SECRET.
	DependencySecrets []string
	// ValuesFiles are in the repository, whereas those of Release are local.
	ValuesFiles []string
	Release     Release
	// Changed reports whether a flag was set, to distinguish a disabled option of Release from an omitted one. It may
	// be nil.
	Changed func(flag string) bool
}

// applyOptions sets the options of the release that the user has named.
func (g *Git) applyOptions(helm *v1alpha1.GitHelm) error {
	options, err := g.Release.options()
	if err != nil {
		return err
	}
	changed := func(flag string) bool { return g.Changed != nil && g.Changed(flag) }
	if options.Patches != nil || changed("patches") {
		helm.Patches = options.Patches
	}
	if options.TargetNamespace != "" || changed("target-namespace") {
		helm.TargetNamespace, helm.CreateNamespace = options.TargetNamespace, helm.CreateNamespace && options.TargetNamespace != ""
	}
	if options.CreateNamespace || changed("create-namespace") {
		helm.CreateNamespace = options.CreateNamespace
	}
	if options.Test || changed("test") {
		if helm.Test = options.Test; !helm.Test {
			helm.TestTimeout = nil
		}
	}
	if options.TestTimeout != nil || changed("test-timeout") {
		helm.TestTimeout = options.TestTimeout
	}
	return checkOptions(manifestset.HelmOptionsOf(*helm))
}

// applyTo returns the source that a Space should have.
func (g *Git) applyTo(current *v1alpha1.GitSource) (*v1alpha1.GitSource, error) {
	source := cmp.Or(current.DeepCopy(), &v1alpha1.GitSource{})
	if source.Repo != g.Repo { // credentials are for one server
		source.Repo, source.SecretRef = g.Repo, nil
		if source.CommitStatus != nil {
			source.CommitStatus.SecretRef, source.CommitStatus.APIURL = nil, ""
		}
	}
	if g.Branch != "" || g.Semver != "" {
		source.Branch, source.Semver = g.Branch, g.Semver
	}
	if g.Branch != "" {
		source.TagPrefix = ""
	}
	source.Directory, source.TagPrefix = cmp.Or(g.Directory, source.Directory), cmp.Or(g.TagPrefix, source.TagPrefix)
	if g.Secret != "" {
		source.SecretRef = &packagev1alpha1.SecretRef{Name: g.Secret}
	}
	if g.Poll != 0 {
		source.Poll = &metav1.Duration{Duration: g.Poll}
	}
	if err := g.applyDependencySecrets(source); err != nil {
		return nil, err
	}
	helm := ptr.Deref(source.Helm, v1alpha1.GitHelm{})
	helm.ReleaseName, helm.TakeOver = cmp.Or(g.Release.Name, helm.ReleaseName), g.Release.TakeOver || helm.TakeOver
	if g.ValuesFiles != nil {
		helm.ValuesFiles = g.ValuesFiles
	}
	if err := g.applyOptions(&helm); err != nil {
		return nil, err
	}
	values, err := g.Release.Values.MergeValues(nil)
	if err != nil {
		return nil, fmt.Errorf("reading the values: %w", err)
	}
	if len(values) > 0 {
		helm.Values, helm.IntegerValues = &runtime.RawExtension{}, helmvalues.Integers(values)
		if helm.Values.Raw, err = json.Marshal(values); err != nil {
			return nil, fmt.Errorf("encoding the values: %w", err)
		}
	}
	if source.Helm != nil || !equality.Semantic.DeepEqual(helm, v1alpha1.GitHelm{}) {
		source.Helm = &helm
	}
	return source, nil
}

// planSource sets the source of the Space. The user who changes it becomes the proposer of its commits.
func (d *Deployment) planSource(ctx context.Context, space *v1alpha1.Space) error {
	if d.Git == nil {
		if space.Spec.Git != nil && !d.isDryRun { // a dry run can preview a checkout
			return fmt.Errorf("the Space %s follows %s: push a commit there, or remove its spec.git", d.Name, space.Spec.Git.Repo)
		}
		return nil
	}
	source, err := d.Git.applyTo(space.Spec.Git)
	if err != nil || equality.Semantic.DeepEqual(source, space.Spec.Git) {
		return err
	}
	space.Spec.Git = source
	space.Spec.ProposedBy, err = d.Hub.User(ctx)
	return err
}

// fetch saves the Space, requests an immediate fetch, and returns the published revision with the newest commit.
func (d *Deployment) fetch(ctx context.Context, change *spaceChange) (*packagev1alpha1.PackageRevision, error) {
	if err := d.save(ctx, change); err != nil {
		return nil, err
	}
	space, before := change.desired, change.desired.DeepCopy()
	metav1.SetMetaDataAnnotation(&space.ObjectMeta, v1alpha1.FetchAnnotation, rand.Text())
	if err := d.Hub.Client.Patch(ctx, space, client.MergeFrom(before)); err != nil {
		return nil, fmt.Errorf("asking Space %s to fetch: %w", d.Name, err)
	}
	var failure error
	_, err := d.follow(ctx, space, func() (rollouts.Outcome, string) {
		requested, status := space.Annotations[v1alpha1.FetchAnnotation], space.Status.Git
		ready := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady)
		switch {
		case ready == nil || ready.ObservedGeneration != space.Generation || ready.Reason == condition.ReasonProgressing:
			return "", ""
		case ready.Reason == condition.ReasonWaiting:
			return "", ready.Message
		case requested == before.Annotations[v1alpha1.FetchAnnotation] || status == nil || status.LastHandledFetch != requested:
			return "", ""
		case ready.Status == metav1.ConditionTrue:
			return rollouts.Healthy, ready.Message
		}
		failure = fmt.Errorf("%s. Space %s keeps following the repository", ready.Message, d.Name)
		return rollouts.Failed, ""
	})
	if err = errors.Join(err, failure); err != nil {
		return nil, err
	}
	change.current = space.DeepCopy()
	for _, line := range resolutions(space.Status.Git.Dependencies) {
		d.Report(line)
	}
	for _, line := range space.Status.Git.Skipped {
		d.Report("Not delivered: " + line)
	}
	revision, err := d.Hub.Get(ctx, space.Status.Git.PackageRevision)
	if err != nil {
		return nil, err
	}
	d.reportNotDelivered(revision)
	files, err := d.Hub.Files(ctx, revision.Status.Resources)
	for _, warning := range secretWarnings(mask.SecretFiles(files)) {
		d.Report("warning: " + warning)
	}
	return revision, err
}
