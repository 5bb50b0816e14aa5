package e2e

import (
	"context"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// replicated returns properties whose pods must start before the component is healthy.
func replicated(image string) map[string]any {
	return map[string]any{"image": image, "replicas": 1, "config": map[string]any{"image": image}}
}

// awaitWaiting waits until the hub reports that a component waits for a dependency.
func awaitWaiting(t *testing.T, app *corev1alpha1.Application, component string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(app), app); err != nil {
			return err
		}
		for _, o := range app.Status.UnhealthyComponents {
			if app.Status.ObservedGeneration == app.Generation && o.Component == component && o.Reason == condition.ReasonWaitingForDependency {
				return nil
			}
		}
		return fmt.Errorf("%s does not wait: %s", component, dump(app))
	})
}

// awaitUnhealthy waits until the hub counts one unhealthy component.
func awaitUnhealthy(t *testing.T, app *corev1alpha1.Application) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(app), app); err != nil {
			return err
		}
		if app.Status.ObservedGeneration != app.Generation || app.Status.Counts.Unhealthy != 1 {
			return fmt.Errorf("nothing is unhealthy: %s", dump(app))
		}
		return nil
	})
}

func TestDependentWaitsForHealthyDependency(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	cordon(t, "dev-eu", true)
	t.Cleanup(func() { cordon(t, "dev-eu", false) })
	app := newApplication(t, namespace, "shop", onClusters("dev-eu", "prod-eu"),
		component("front", typ, web(), "back"), component("back", typ, replicated("back:1")))
	awaitUnhealthy(t, app)
	awaitWaiting(t, app, "front")
	if work, err := getWork(t, "dev-eu", namespace, "shop-front"); !apierrors.IsNotFound(err) {
		t.Errorf("front has a work on dev-eu, where back is not healthy: %v %v", work.Name, err)
	}
	// The other cluster does not wait for this one.
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		_, err := getWork(t, "prod-eu", namespace, "shop-front")
		return err
	})
	cordon(t, "dev-eu", false)
	awaitReady(t, app)
}

func TestDependentUpdateWaitsForDependency(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", onClusters("dev-eu"),
		component("back", typ, replicated("back:1")), component("front", typ, web("k", "old"), "back"))
	awaitReady(t, app)
	cordon(t, "dev-eu", true)
	t.Cleanup(func() { cordon(t, "dev-eu", false) })
	edit(t, app, func(app *corev1alpha1.Application) {
		setProperties("back", replicated("back:2"))(app)
		setProperties("front", web("k", "new"))(app)
	})
	awaitUnhealthy(t, app)
	awaitWaiting(t, app, "front")
	if got, err := spokeConfig(t.Context(), "dev-eu", namespace, "shop-front", "k"); err != nil || got != "old" {
		t.Errorf("front has %q (%v) while its dependency is not healthy", got, err)
	}
	cordon(t, "dev-eu", false)
	awaitReady(t, app)
	if got, err := spokeConfig(t.Context(), "dev-eu", namespace, "shop-front", "k"); err != nil || got != "new" {
		t.Errorf("front has %q (%v)", got, err)
	}
}
