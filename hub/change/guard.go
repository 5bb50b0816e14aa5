// Package change puts together what moves changes through the fleet.
package change

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/order"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/change/space"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/contentstore"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Setup adds the controllers of Spaces and ChangeOrders to the hub's manager, which must have that of packages too.
func Setup(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, workers int) error {
	return errors.Join(space.Setup(mgr, workers), order.Setup(mgr, dispatcher, workers))
}

// Guard refuses packages that the Spaces which have them cannot deliver, and changes that an order does not let in yet.
type Guard struct {
	HubClient client.Client
	Checker   application.Checker
}

// Check implements engine.Guard.
func (g Guard) Check(ctx context.Context, revision *packagev1alpha1.PackageRevision, files content.Files) (string, error) {
	resources, err := files.Resources()
	if err != nil {
		return "", err
	}
	for _, resource := range resources {
		if !workflow.Is(resource) {
			continue
		}
		if _, err := workflow.Read(resource); err != nil {
			return err.Error(), nil
		}
	}
	spaces, err := g.spacesOf(ctx, revision)
	if err != nil {
		return "", err
	}
	for _, one := range spaces {
		if one.Spec.Target == nil {
			continue
		}
		if problem, err := g.checkRelease(ctx, one, files); err != nil || problem != "" {
			return problem, err
		}
	}
	return "", nil
}

// checkRelease does what a release does, but for the delivery.
func (g Guard) checkRelease(ctx context.Context, one *changev1alpha1.Space, files content.Files) (string, error) {
	_, selected, err := rollout.Select(ctx, g.HubClient, release.Namespace(one), *one.Spec.Target)
	if err != nil {
		return "", err
	}
	made, err := release.Of(ctx, one, contentstore.Contents{Files: files}, selected.Clusters)
	if err != nil && (function.IsTemporary(err) || ctx.Err() != nil) {
		return "", err
	}
	if err != nil {
		return fmt.Sprintf("Space %s cannot deliver it: %s", one.Name, err), nil
	}
	for _, app := range made.Applications {
		problems, err := application.Vet(ctx, app, g.HubClient, g.Checker)
		if err != nil {
			return "", err
		}
		if len(problems) > 0 {
			return fmt.Sprintf("Space %s cannot deliver it: Application %s: %s", one.Name, app.Name, strings.Join(problems, "; ")), nil
		}
	}
	return "", nil
}

func (g Guard) spacesOf(ctx context.Context, revision *packagev1alpha1.PackageRevision) ([]*changev1alpha1.Space, error) {
	list := &changev1alpha1.SpaceList{}
	if err := g.HubClient.List(ctx, list, client.InNamespace(revision.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing Spaces: %w", err)
	}
	var found []*changev1alpha1.Space
	for i := range list.Items {
		if of := list.Items[i].Spec.Package; of.Repository == revision.Spec.Repository && of.Name == revision.Spec.PackageName {
			found = append(found, &list.Items[i])
		}
	}
	return found, nil
}

// Hold implements engine.Guard. One that a person makes waits as long as an order that brings the same change does not let it in, and for good where it
// would undo what was published since it was begun.
func (g Guard) Hold(ctx context.Context, revision *packagev1alpha1.PackageRevision) (string, error) {
	made := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: revision.Namespace, Name: revision.Labels[changev1alpha1.OrderLabel]}}
	spaces, err := g.spacesOf(ctx, revision)
	if err != nil || len(spaces) == 0 || made.Name == "" && revision.Status.Revision > 0 {
		return "", err
	}
	if made.Name != "" {
		if err := g.HubClient.Get(ctx, client.ObjectKeyFromObject(made), made); client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("reading ChangeOrder %s: %w", made.Name, err)
		}
	}
	facts, err := order.Gather(ctx, g.HubClient, made, time.Now())
	if err != nil {
		return "", err
	}
	latest := facts.Latest(spaces[0])
	if made.Name != "" {
		if latest == nil || madeFrom(revision) != latest.Name { // it would take back what that one brings
			return "another revision was published since it was merged, so that it is merged anew", nil
		}
		return holdClosed(facts, spaces, revision), nil
	}
	if latest != nil && madeFrom(revision) != latest.Name && revision.CreationTimestamp.Before(arrival(latest)) {
		return fmt.Sprintf("revision %d was published since this draft was begun, and would be undone: delete the draft, and make another one with wheel pkg edit %s -n %s",
			latest.Status.Revision, latest.Name, latest.Namespace), nil
	}
	for _, one := range facts.Orders {
		for _, into := range spaces {
			if gate.Overtakes(facts, one, into, revision.Status.Upstream) {
				return fmt.Sprintf("ChangeOrder %s brings this change to Space %s: %s", one.Name, into.Name, said(one)), nil
			}
		}
	}
	return "", nil
}

// madeFrom names the revision of the same package that one was begun with, or "".
func madeFrom(revision *packagev1alpha1.PackageRevision) string {
	if len(revision.Spec.Tasks) == 0 {
		return ""
	}
	switch first := revision.Spec.Tasks[0]; {
	case first.Edit != nil:
		return first.Edit.Source.Name
	case first.Upgrade != nil:
		return first.Upgrade.LocalPackageRevisionRef.Name
	}
	return ""
}

// arrival is when the hub has published a revision, or has read it from git, where it can be much older.
func arrival(revision *packagev1alpha1.PackageRevision) *metav1.Time {
	if published := meta.FindStatusCondition(revision.Status.Conditions, condition.Published); published != nil {
		return &published.LastTransitionTime
	}
	return revision.Status.PublishTimestamp
}

// holdClosed holds a revision of an order that the order would not approve any more: its publication may have waited for a git server, while the gate
// has closed.
func holdClosed(facts gate.Facts, spaces []*changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) string {
	if facts.Order.Status.Workflow == nil || !gate.HasMade(facts.Order, revision) {
		return fmt.Sprintf("ChangeOrder %s, which has made it, is gone", facts.Order.Name)
	}
	for _, into := range spaces {
		if asMade, err := gate.Upgrade(facts, into); err == nil { // whatever people have changed in it, they have approved
			facts.Drafts[into.Name] = asMade
		}
	}
	decided := gate.Decide(facts)
	if slices.ContainsFunc(spaces, func(into *changev1alpha1.Space) bool { return slices.Contains(decided.Promote, into.Name) }) {
		return ""
	}
	return fmt.Sprintf("ChangeOrder %s does not let it in now: %s", facts.Order.Name, decided.Message)
}

func said(one *changev1alpha1.ChangeOrder) string {
	if ready := meta.FindStatusCondition(one.Status.Conditions, condition.Ready); ready != nil {
		return ready.Message
	}
	return "it is not planned yet"
}
