package rollouts

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Refresh updates all components of an Application to the hub's current definitions, in a normal rollout.
func Refresh(ctx context.Context, hubClient client.Client, key client.ObjectKey) error {
	return patchApplication(ctx, hubClient, key, func(app *corev1alpha1.Application) {
		app.Spec.RefreshTime, app.Spec.DefinitionRevision = &metav1.Time{Time: time.Now().UTC()}, nil
	})
}

// PreviewRefresh prints the diff of the rendered objects that Refresh would cause. file supplies cluster-specific
// values.
func PreviewRefresh(ctx context.Context, out io.Writer, hubClient client.Client, bench *offline.Workbench, key client.ObjectKey, file string) error {
	app := &corev1alpha1.Application{}
	if err := hubClient.Get(ctx, key, app); err != nil {
		return fmt.Errorf("reading Application %s: %w", key, err)
	}
	refreshed, err := application.Refresh(ctx, hubClient, app)
	if err != nil {
		return fmt.Errorf("finding the definitions of Application %s: %w", key, err)
	}
	for _, newer := range app.Status.NewerDefinitions {
		if newer.Kind == corev1alpha1.HealthRulesKind {
			fmt.Fprintf(out, "The hub's current health rules would apply to %s.\n", strings.Join(newer.Components, ", "))
		}
	}
	if len(refreshed) == 0 {
		_, err = fmt.Fprintln(out, "Every component uses the hub's definitions as they are.")
		return err
	}
	for _, component := range refreshed {
		lines, err := bench.Compare(ctx, component.Now, component.Then, file)
		if lines == nil && err != nil {
			return err
		}
		subject := "objects"
		if err != nil {
			subject = fmt.Sprintf("definitions, since it cannot be rendered here without --values (%v)", err)
		}
		fmt.Fprintf(out, "Component %s: %s\n", component.Name, subject)
		for _, line := range lines {
			if _, err := fmt.Fprintln(out, "  "+line); err != nil {
				return err
			}
		}
	}
	return nil
}
