package change

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/internal/hubtarget"
	"wheelwright.dev/wheelwright/hub/change/order"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/change/space"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Setup adds the Space and ChangeOrder controllers to the hub's manager, which must also run the package controllers.
func Setup(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, workers int) error {
	return SetupWithProtection(mgr, dispatcher, workers, application.Protection{})
}

// SetupWithProtection is Setup with the hub's default for deletion protection.
func SetupWithProtection(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, workers int, protection application.Protection) error {
	return SetupWithChecks(mgr, dispatcher, workers, protection, nil)
}

// SetupWithChecks is SetupWithProtection with the Prometheus servers that checks may query.
func SetupWithChecks(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, workers int, protection application.Protection, servers *promquery.Servers) error {
	return SetupWithOptions(mgr, dispatcher, space.Options{Workers: workers, Protection: protection}, servers)
}

// SetupWithOptions is SetupWithChecks with all defaults of Spaces.
func SetupWithOptions(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, options space.Options, servers *promquery.Servers) error {
	return errors.Join(space.SetupWithOptions(mgr, options), hubtarget.Setup(mgr), order.SetupWithChecks(mgr, dispatcher, options.Workers, servers))
}

// Guard rejects packages that their Spaces cannot deliver, and holds changes that an order has not admitted yet.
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
	if len(spaces) > 0 && !files.Layout().HasParts { // each part is checked when it is selected
		if err := manifestset.CheckEncryption(ctx, files); errors.As(err, new(manifestset.EncryptedError)) {
			return err.Error(), nil
		}
	}
	for _, s := range spaces {
		if s.TargetsHub() {
			if problem, err := hubtarget.Check(ctx, s, revision, files); err != nil || problem != "" {
				return problem, err
			}
			continue
		}
		// Orders need a clone to merge into, even if only a later revision has what the variant selects or overrides.
		if s.Spec.Target == nil || gate.IsPlainClone(revision) && (s.SelectsPart() || s.Owner() != "") {
			continue
		}
		if problem, err := g.checkRelease(ctx, s, files); err != nil || problem != "" {
			return problem, err
		}
	}
	return "", nil
}

// checkRelease builds and validates a release without delivering it.
func (g Guard) checkRelease(ctx context.Context, s *changev1alpha1.Space, files content.Files) (string, error) {
	_, selected, err := rollout.Select(ctx, g.HubClient, release.Namespace(s), *s.Spec.Target)
	if err != nil {
		return "", err
	}
	built, err := release.Of(ctx, s, contentstore.Contents{Files: files}, selected.Clusters)
	if err != nil && (function.IsTemporary(err) || ctx.Err() != nil) {
		return "", err
	}
	if err != nil {
		return fmt.Sprintf("Space %s cannot deliver it: %s", s.Name, err), nil
	}
	for _, app := range built.Applications {
		problems, err := application.Vet(ctx, app, g.HubClient, g.Checker)
		if err != nil {
			return "", err
		}
		if len(problems) > 0 {
			return fmt.Sprintf("Space %s cannot deliver it: Application %s: %s", s.Name, app.Name, strings.Join(problems, "; ")), nil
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
		if pkg := list.Items[i].Spec.Package; pkg.Repository == revision.Spec.Repository && pkg.Name == revision.Spec.PackageName {
			found = append(found, &list.Items[i])
		}
	}
	return found, nil
}

// Hold implements engine.Guard. A user's revision is held if it would overtake an order with the same change, or undo a
// revision published since it was drafted.
func (g Guard) Hold(ctx context.Context, revision *packagev1alpha1.PackageRevision) (string, error) {
	changeOrder := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: revision.Namespace, Name: revision.Labels[changev1alpha1.OrderLabel]}}
	spaces, err := g.spacesOf(ctx, revision)
	if err != nil || len(spaces) == 0 || changeOrder.Name == "" && revision.Status.Revision > 0 {
		return "", err
	}
	if changeOrder.Name != "" {
		if err := g.HubClient.Get(ctx, client.ObjectKeyFromObject(changeOrder), changeOrder); client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("reading ChangeOrder %s: %w", changeOrder.Name, err)
		}
	}
	facts, err := order.GatherWith(ctx, g.HubClient, changeOrder, time.Now(), spaces[0].Name) // the other Spaces share its package
	if err != nil {
		return "", err
	}
	return gate.Hold(facts, spaces, revision), nil
}
