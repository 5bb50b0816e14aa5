package delivery

import (
	"context"
	"errors"
	"time"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/internal/inuse"
	"wheelwright.dev/wheelwright/agent/object"
)

const (
	// maxUsers bounds the watches of one Component on users of its leftovers. The others are checked periodically.
	maxUsers = 8
	// userChangedRecheck is for a user that changed between the list and the start of its watch.
	userChangedRecheck = time.Second
)

// awaitUsers watches the pods and workloads that keep objects from being pruned.
func (d *Delivery) awaitUsers(ctx context.Context, left apply.Failures) {
	d.users = nil
	for _, failure := range left {
		var used *inuse.Error
		if !errors.As(failure.Err, &used) || len(d.users) == maxUsers {
			continue
		}
		d.users = append(d.users, used.User)
		seen, err := d.Watcher.Observe(ctx, d.name(), used.User.GroupVersionKind(), object.KeyOf(used.User))
		// Without a watch, the periodic check for leftovers applies.
		if err == nil && (seen == nil || seen.GetResourceVersion() != used.User.GetResourceVersion()) {
			d.recheckIn(userChangedRecheck)
		}
	}
}
