package operations

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Operator acts on the deployments in a namespace of the hub. Its methods wait for the hub, so their context needs a deadline.
type Operator struct {
	// Client must not force gates, so it cannot be a client from package bypass.
	Client    client.WithWatch
	Namespace string
	// Report receives progress messages, one line at a time. It may be nil.
	Report func(string)
}

// PendingError means that an operation is stored on the hub, but needs something else to take effect or to last, such as an approval.
type PendingError struct{ Message string }

// Error implements error.
func (e *PendingError) Error() string { return e.Message }

func pendingf(format string, args ...any) error {
	return &PendingError{Message: fmt.Sprintf(format, args...)}
}

func (o Operator) reportf(format string, args ...any) {
	if o.Report != nil {
		o.Report(terminal.Clean(fmt.Sprintf(format, args...)))
	}
}

// hubFor returns a client for the packages and orders in a namespace. A Space and its Applications can be in different
// namespaces.
func (o Operator) hubFor(namespace string) changes.Hub {
	return changes.Hub{Hub: packages.Hub{Client: o.Client, Namespace: namespace}}
}

// command formats a wheel command for an object.
func command(verb string, object client.Object) string {
	return fmt.Sprintf("%s %s %s -n %s%s", terminal.Program, verb, object.GetName(), object.GetNamespace(), terminal.Context)
}

// annotateAuthor records the current user on a Space whose edits the hub audits.
func (o Operator) annotateAuthor(ctx context.Context, space *changev1alpha1.Space) error {
	if space.Status.Protection == nil {
		return nil
	}
	user, err := o.hubFor(space.Namespace).User(ctx)
	space.Annotations = labels.Merge(space.Annotations, labels.Set{
		changev1alpha1.ChangedByAnnotation: user, changev1alpha1.ChangedAtAnnotation: time.Now().UTC().Format(time.RFC3339Nano),
	})
	return err
}

// await returns an object as soon as done accepts it. After an error, it returns the last state that it saw, which may be nil.
func await[T any](ctx context.Context, hubClient client.WithWatch, kind kinds.Kind, object client.Object, done func(*T) bool) (last *T, err error) {
	errDone := errors.New("done")
	err = kinds.Follow(ctx, kind, hubClient, client.ObjectKeyFromObject(object), func(current *T) error {
		if last = current; done(current) {
			return errDone
		}
		return nil
	})
	switch {
	case errors.Is(err, errDone):
		return last, nil
	case ctx.Err() != nil:
		return last, fmt.Errorf("the request is stored, but the hub has not processed %s %s yet: check that its manager is running (%w)", kind.Kind, object.GetName(), ctx.Err())
	}
	return last, err
}

// checkDelivers rejects Spaces that cannot be paused or rolled back.
func checkDelivers(space *changev1alpha1.Space) error {
	switch {
	case space.DeletionTimestamp != nil:
		return fmt.Errorf("Space %s is being deleted", space.Name)
	case space.TargetsHub():
		return fmt.Errorf("Space %s always applies its newest commit to the hub: use git revert, or name a Space that it has applied", space.Name)
	}
	return nil
}
