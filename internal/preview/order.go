package preview

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	clipackages "wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/task"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxUpgrades limits the revisions that one Space publishes for a change. A rollback can need several.
const maxUpgrades = 100

// Order predicts the remaining effect of a ChangeOrder in all of its stages. The order need not be stored.
func (d *Differ) Order(ctx context.Context, hubClient client.WithWatch, order *changev1alpha1.ChangeOrder) (*Report, error) {
	if order.Status.Workflow == nil {
		return nil, fmt.Errorf("ChangeOrder %s has no plan: see its status", order.Name)
	}
	facts, err := changes.Hub{Hub: clipackages.Hub{Client: hubClient, Namespace: order.Namespace}}.Facts(ctx, order)
	if err != nil {
		return nil, err
	}
	p := &promotion{run: d.begin(hubClient), facts: facts, stageOf: map[string]string{}, promoted: map[string]bool{}}
	if order.Status.Phase.HasEnded() {
		p.report.notef("ChangeOrder %s has ended", order.Name)
		return p.finish(ctx, nil)
	}
	var members []*changev1alpha1.Space
	for _, stage := range order.Status.Stages {
		p.report.stages = append(p.report.stages, stage.Name)
		for _, name := range sorted(slices.Concat(stage.Spaces, stage.Joined)) {
			if space := facts.Spaces[name]; space != nil && !slices.Contains(stage.Left, name) {
				p.stageOf[name], members = stage.Name, append(members, space)
			}
		}
	}
	for _, space := range members {
		promoted, err := p.promote(ctx, space)
		if promoted && space.Spec.Target != nil {
			err = p.diffContents(ctx, space, p.facts.Latest(space).Status.Resources, p.stageOf[space.Name])
		}
		if err != nil {
			return p.finish(ctx, fmt.Errorf("previewing Space %s: %w", space.Name, err))
		}
	}
	return p.finish(ctx, nil)
}

// promotion moves a change through Spaces in memory.
type promotion struct {
	*run
	facts   gate.Facts
	stageOf map[string]string
	// promoted records for each visited Space whether it has the change.
	promoted map[string]bool
}

// promote promotes the change to a Space's upstream, and then to the Space. Failures are added to the report.
func (p *promotion) promote(ctx context.Context, space *changev1alpha1.Space) (bool, error) {
	if promoted, visited := p.promoted[space.Name]; visited {
		return promoted, nil
	}
	p.promoted[space.Name] = false
	for range maxUpgrades {
		promoted, ahead := gate.Progress(p.facts, space)
		if ahead {
			p.report.notef("Space %s has a later change already", space.Name)
		}
		if promoted || ahead {
			p.promoted[space.Name] = promoted
			return promoted, nil
		}
		if upstream := p.facts.Spaces[space.Spec.Upstream]; upstream != nil && p.stageOf[upstream.Name] != "" && p.facts.Order.Spec.Reverts == "" {
			if _, err := p.promote(ctx, upstream); err != nil {
				return false, err
			}
		}
		if published, err := p.upgrade(ctx, space); err != nil || !published {
			return false, err
		}
	}
	p.failed(space, fmt.Errorf("it does not have the change after %d revisions", maxUpgrades))
	return false, nil
}

// upgrade publishes the next revision of a Space in memory. It reuses the order's draft, if current, to keep the user's
// conflict resolutions.
func (p *promotion) upgrade(ctx context.Context, space *changev1alpha1.Space) (published bool, err error) {
	revision, err := gate.Upgrade(p.facts, space)
	if err != nil {
		p.report.Unknown = append(p.report.Unknown, fmt.Sprintf("Space %s: %v", space.Name, err))
		return false, nil
	}
	if draft := p.facts.Drafts[space.Name]; draft != nil && gate.IsCurrent(p.facts, space, draft) {
		revision = draft.DeepCopy()
	}
	status := &revision.Status
	if status.Resources == "" || status.ObservedGeneration != revision.Generation || len(status.Conflicts) > 0 {
		if isMerged, err := p.merge(ctx, space, p.stageOf[space.Name], revision); !isMerged {
			return false, err
		}
	}
	status.Lifecycle, status.Revision = packagev1alpha1.Published, p.facts.Latest(space).Status.Revision+1
	revision.Spec.Approval = &packagev1alpha1.Approval{Spaces: gate.Clearance(space)}
	status.PublishTimestamp = &metav1.Time{Time: time.Now()}
	p.facts.Revisions[space.Spec.Package] = append(p.facts.Revisions[space.Spec.Package], revision)
	return true, p.hub.Create(ctx, revision)
}

// merge runs the task of a variant's next revision, and sets its contents. Failures are added to the report.
func (r *run) merge(ctx context.Context, space *changev1alpha1.Space, stage string, revision *packagev1alpha1.PackageRevision) (bool, error) {
	revision.UID = types.UID(revision.Name)
	result, err := packages.PreviewUpgrade(ctx, r.hub, r.runtime(), revision)
	if conflicts := (*task.ConflictError)(nil); errors.As(err, &conflicts) {
		for _, conflict := range conflicts.Conflicts {
			r.report.Conflicts = append(r.report.Conflicts, Conflict{stage, space.Name, conflict.File, conflict.Resource, conflict.Path})
		}
		return false, nil
	} else if errors.As(err, new(task.RetriableError)) {
		return false, err
	}
	if err == nil && result.Invalid != "" {
		err = errors.New(result.Invalid)
	}
	if err != nil {
		r.failed(space, err)
		return false, nil
	}
	revision.Status.Resources, revision.Status.Upstream = result.Resources, result.Upstream
	return true, nil
}
