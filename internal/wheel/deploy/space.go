package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const defaultRepository = "default"

// spaceChange holds the current and desired state of a Space. current is nil if it does not exist.
type spaceChange struct{ current, desired *v1alpha1.Space }

func (c *spaceChange) changes() bool {
	return c.current == nil || !equality.Semantic.DeepEqual(c.current.Spec, c.desired.Spec) || c.current.AllowsVald() != c.desired.AllowsVald()
}

// prepare plans the Space, validates it with a dry run, and only then creates a missing Repository.
func (d *Deployment) prepare(ctx context.Context) (*spaceChange, error) {
	spaces, repositories := &v1alpha1.SpaceList{}, &packagev1alpha1.RepositoryList{}
	for _, list := range []client.ObjectList{spaces, repositories} {
		if err := d.Hub.Client.List(ctx, list, client.InNamespace(d.Hub.Namespace)); kinds.IsMissing(err) {
			return nil, fmt.Errorf("this cluster is not a Wheelwright hub: select the hub with --context (%w)", err)
		} else if err != nil {
			return nil, fmt.Errorf("reading namespace %s of the hub: %w", d.Hub.Namespace, err)
		}
	}
	space, err := d.plan(spaces.Items, repositories.Items)
	if err != nil {
		return nil, err
	}
	if err := d.planHub(space); err != nil {
		return nil, err
	}
	if err := d.planSource(ctx, space.desired); err != nil {
		return nil, err
	}
	d.planVald(ctx, space.desired)
	if space.desired.TargetsHub() {
		if err := d.bootstrap(ctx, space); err != nil {
			return nil, err
		}
	} else if space.desired.Spec.Target != nil {
		if err := checkBinding(ctx, d.Hub.Client, release.Namespace(space.desired)); err != nil {
			return nil, err
		}
	}
	if err := (&spaceChange{space.current, space.desired.DeepCopy()}).write(ctx, client.NewDryRunClient(d.Hub.Client)); err != nil {
		return nil, err
	}
	if name := space.desired.Spec.Package.Repository; !hasRepository(repositories.Items, name) {
		err := d.Hub.Client.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: d.Hub.Namespace, Name: name}})
		if client.IgnoreAlreadyExists(err) != nil {
			return nil, fmt.Errorf("creating Repository %s: %w", name, err)
		}
	}
	return space, nil
}

// plan decides what the Space should be, given the objects of its namespace.
func (d *Deployment) plan(spaces []v1alpha1.Space, repositories []packagev1alpha1.Repository) (*spaceChange, error) {
	space := &spaceChange{desired: &v1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: d.Hub.Namespace, Name: d.Name}}}
	if i := slices.IndexFunc(spaces, func(existing v1alpha1.Space) bool { return existing.Name == d.Name }); i >= 0 {
		space.current, space.desired = &spaces[i], spaces[i].DeepCopy()
	}
	spec := &space.desired.Spec
	repository, err := chooseRepository(cmp.Or(spec.Package.Repository, d.Repository), repositories)
	switch {
	case err != nil:
		return nil, err
	case space.current == nil && d.Target == nil:
		return nil, errors.New("a new deployment needs clusters: set --clusters or --cluster-selector")
	case space.desired.DeletionTimestamp != nil:
		return nil, fmt.Errorf("the Space %s is being deleted: deploy again when it is gone", d.Name)
	case spec.Upstream != "":
		return nil, fmt.Errorf("the Space %s gets its changes from Space %s: deploy to that one, and promote the change with a ChangeOrder", d.Name, spec.Upstream)
	case d.Repository != "" && d.Repository != repository:
		return nil, fmt.Errorf("the package of Space %s is in Repository %s and cannot move: omit --package-repository", d.Name, repository)
	}
	spec.Package = v1alpha1.SpacePackage{Repository: repository, Name: cmp.Or(spec.Package.Name, d.Name)}
	for _, other := range spaces {
		if other.Name != d.Name && other.Spec.Package == spec.Package {
			return nil, fmt.Errorf("the Space %s uses package %s, and would change too: choose another name", other.Name, spec.Package.Name)
		}
	}
	spec.ServiceAccountName = cmp.Or(d.ServiceAccount, spec.ServiceAccountName)
	spec.Secrets, spec.DependsOn = withSecrets(spec.Secrets, d.Secrets), withDependencies(spec.DependsOn, d.DependsOn)
	if space.current == nil { // existing Spaces keep their setting, so upgrading wheel does not change workloads
		spec.DeletionProtection = ptr.To(true)
	}
	spec.DeletionProtection = cmp.Or(d.DeletionProtection, spec.DeletionProtection)
	if d.Target != nil {
		spec.Target = cmp.Or(spec.Target, d.Target.DeepCopy()) // the rollout strategy stays
		spec.Target.Clusters, spec.Target.ClusterSelector, spec.Target.PlacementRef = d.Target.Clusters, d.Target.ClusterSelector, nil
	}
	return space, nil
}

// chooseRepository never picks or creates a Repository without review in a namespace that has one with review.
func chooseRepository(name string, repositories []packagev1alpha1.Repository) (string, error) {
	var reviewed []string
	for _, repository := range repositories {
		if repository.Spec.ApprovalPolicy == packagev1alpha1.ApprovalSecondPerson {
			reviewed = append(reviewed, repository.Name)
		}
	}
	switch {
	case len(reviewed) == 0 || hasRepository(repositories, name):
		return cmp.Or(name, defaultRepository), nil
	case name == "" && len(reviewed) == 1:
		return reviewed[0], nil
	}
	return "", fmt.Errorf("this namespace has Repositories that require a second person's approval (%s): choose one with --package-repository", strings.Join(reviewed, ", "))
}

func hasRepository(repositories []packagev1alpha1.Repository, name string) bool {
	return slices.ContainsFunc(repositories, func(repository packagev1alpha1.Repository) bool { return repository.Name == name })
}

func (d *Deployment) save(ctx context.Context, space *spaceChange) error {
	if !space.changes() {
		return nil
	}
	isUpdate := space.current != nil
	if err := space.write(ctx, d.Hub.Client); err != nil {
		return err
	}
	if isUpdate {
		d.reportf("The settings of %s are updated", d.Name)
	}
	return nil
}

func (c *spaceChange) write(ctx context.Context, hubClient client.Client) (err error) {
	if c.current == nil {
		err = hubClient.Create(ctx, c.desired)
	} else if c.changes() {
		err = hubClient.Patch(ctx, c.desired, client.MergeFrom(c.current))
	}
	if err != nil {
		return fmt.Errorf("writing Space %s: %w", c.desired.Name, err)
	}
	c.current = c.desired.DeepCopy()
	return nil
}
