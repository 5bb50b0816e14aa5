package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// namespace of everything that is measured.
const namespace = "bench"

type bench struct {
	fleet  *fleet.Embedded
	assets build.Assets
	// binaries is the folder of Wheelwright's programs.
	binaries    string
	spoke       string
	hubClient   client.WithWatch
	spokeClient client.WithWatch
	// user is this program's user name on the hub.
	user string
}

// unthrottled returns config without a client-side rate limit, so that only the cluster is measured.
func unthrottled(config *rest.Config) *rest.Config {
	config = rest.CopyConfig(config)
	config.QPS = -1
	return config
}

// newApplication returns an Application with n web services on the spoke.
func (b *bench) newApplication(name string, n int) *corev1alpha1.Application {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	app.Spec.Placement.Clusters = []string{b.spoke}
	for i := range n {
		app.Spec.Components = append(app.Spec.Components, corev1alpha1.ApplicationComponent{
			Name: fmt.Sprintf("c%03d", i), Type: "webservice", Properties: properties(0),
		})
	}
	return app
}

func properties(n int) *runtime.RawExtension {
	return &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"image":"registry.example/web:1","config":{"n":"%d"}}`, n)}
}

// awaitReady waits until the Application is Ready at its current generation.
func (b *bench) awaitReady(ctx context.Context, app *corev1alpha1.Application, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	wanted := app.Generation
	events, err := b.hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": app.Name})
	if err != nil {
		return err
	}
	defer events.Stop()
	for event := range events.ResultChan() {
		if current, ok := event.Object.(*corev1alpha1.Application); ok {
			current.DeepCopyInto(app)
			if event.Type != watch.Deleted && current.Generation >= wanted && ready(current) { // a watch can begin with an older state
				return nil
			}
		}
	}
	c := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	return fmt.Errorf("application %s did not become ready: %w: %+v", app.Name, ctx.Err(), c)
}

func ready(app *corev1alpha1.Application) bool {
	c := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	return c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == app.Generation
}

// remove deletes the Application and watches until it is gone.
func (b *bench) remove(ctx context.Context, app *corev1alpha1.Application) error {
	events, err := b.hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": app.Name})
	if err != nil {
		return err
	}
	defer events.Stop()
	if err := b.hubClient.Delete(ctx, app); err != nil {
		return err
	}
	for event := range events.ResultChan() {
		if event.Type == watch.Deleted {
			return nil
		}
	}
	return fmt.Errorf("waiting for the deletion of Application %s: %w", app.Name, ctx.Err())
}
