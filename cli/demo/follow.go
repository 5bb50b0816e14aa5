package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"wheelwright.dev/wheelwright/cli/rollouts"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// adviceDelay is how long a delivery may take before its progress includes troubleshooting advice.
const adviceDelay = 30 * time.Second

// follow watches the application until done returns true or an error.
func (d *demo) follow(ctx context.Context, done func(watch.EventType, *corev1alpha1.Application) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	return rollouts.Follow(ctx, d.hubClient, application, done)
}

// awaitReady watches the application until its current generation is ready. It calls observe, if set, on each update.
func (d *demo) awaitReady(ctx context.Context, title string, observe func(*corev1alpha1.Application) error) (*corev1alpha1.Application, error) {
	update, done := d.steps.Follow(title)
	var last *corev1alpha1.Application
	start := time.Now()
	err := d.follow(ctx, func(event watch.EventType, app *corev1alpha1.Application) (bool, error) {
		if event == watch.Deleted {
			return false, errors.New("application shop has been deleted unexpectedly")
		}
		last = app
		update(progress(app, time.Since(start)))
		if observe != nil {
			if err := observe(app); err != nil {
				return false, err
			}
		}
		return ready(app), nil
	})
	if err != nil {
		err = fmt.Errorf("application shop did not become ready: %w; the hub says: %s", err, summary(last))
	}
	done(err)
	return last, err
}

func ready(app *corev1alpha1.Application) bool {
	c := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	counts := app.Status.Counts
	return c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == app.Generation && counts.Healthy == counts.Desired
}

// progress returns a plain count, or the hub's full message if the delivery is late or has failed.
func progress(app *corev1alpha1.Application, elapsed time.Duration) string {
	c := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	if c == nil || c.ObservedGeneration != app.Generation || c.Reason != condition.ReasonProgressing || elapsed > adviceDelay {
		return summary(app)
	}
	return fmt.Sprintf("%d of %d healthy", app.Status.Counts.Healthy, app.Status.Counts.Desired)
}

func summary(app *corev1alpha1.Application) string {
	if app == nil {
		return "nothing yet"
	}
	c := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	if c == nil || c.ObservedGeneration != app.Generation {
		return "waiting for the hub"
	}
	return c.Message
}
