package hubtarget

import (
	"context"
	"fmt"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Check returns the reason why a Space with target.hub would reject a draft of its package, or "".
func Check(ctx context.Context, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision, files content.Files) (string, error) {
	if revision.Spec.Commit == nil {
		return fmt.Sprintf("Space %s applies this package to the hub, and takes only commits: push the change to its git repository", space.Name), nil
	}
	_, err := hubset.Of(ctx, files, hubset.AccountOf(space))
	if err == nil || function.IsTemporary(err) || ctx.Err() != nil {
		return "", err
	}
	return fmt.Sprintf("Space %s cannot apply it: %v", space.Name, err), nil
}
