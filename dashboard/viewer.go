package dashboard

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/dashboard/state"
)

// Viewer is an authenticated user and the objects visible to them.
type Viewer struct {
	// Client has the user's permissions.
	Client client.WithWatch
	State  *state.State
	User   string
	// done is closed when the watches stop.
	done <-chan struct{}
}

// NewViewer watches the objects that a user may see until ctx is done. fallback is the namespace for users without
// cluster-wide access.
func NewViewer(ctx context.Context, hubClient client.WithWatch, fallback string) (*Viewer, error) {
	user, err := packages.Hub{Client: hubClient}.User(ctx)
	if err != nil {
		return nil, err
	}
	namespace, err := state.Namespace(ctx, hubClient, fallback)
	if err != nil {
		return nil, err
	}
	watched, err := state.New(ctx, hubClient, namespace)
	if err != nil {
		return nil, err
	}
	return &Viewer{Client: hubClient, State: watched, User: user, done: ctx.Done()}, nil
}
