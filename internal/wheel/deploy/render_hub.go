package deploy

import (
	"cmp"
	"context"
	"fmt"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// RenderHub emits the objects as a Space with target.hub applies them. ACCOUNT stands for the name of its ServiceAccount.
func (r *Renderer) RenderHub(ctx context.Context, folder *manifestset.Folder) error {
	set, err := hubset.Of(ctx, folder.Files, hubset.Account{Namespace: cmp.Or(r.Options.Namespace, "default"), Name: "ACCOUNT"})
	if err != nil {
		return err
	}
	for _, line := range manifestset.Summary(append(folder.Notices, set.Notices...)) {
		r.Warn("not applied: " + line)
	}
	for _, field := range set.Replaced {
		r.Warn(field + " is replaced with the account that applies it: you can leave it out")
	}
	for _, object := range set.Objects {
		r.Emit("file: "+object.File, object.Unstructured)
	}
	return nil
}

// warnOfHubKinds points to --hub if a package has objects that no cluster can get.
func (r *Renderer) warnOfHubKinds(set *manifestset.Set) {
	for _, object := range set.Objects {
		if group := object.Group(); group == changev1alpha1.GroupVersion.Group || group == packagev1alpha1.GroupVersion.Group {
			r.Warn(fmt.Sprintf("%s %s cannot be delivered to clusters: add --hub to render the objects for the hub", object.GetKind(), object.GetName()))
			return
		}
	}
}
