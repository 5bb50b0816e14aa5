package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/change/where"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// plannedRevision is the revision that a Space would have. PackageRevision is nil if there would be none.
type plannedRevision struct {
	*packagev1alpha1.PackageRevision
	// isNew is set if the checkout creates the revision.
	isNew bool
}

// diffBase adds the diff for the clusters of a base and its variants.
func (g *gitRun) diffBase(ctx context.Context, base *changev1alpha1.Space) error {
	ns := g.namespaces[base.Namespace]
	if base.Spec.Workflow != nil {
		for _, stage := range base.Spec.Workflow.Stages {
			g.report.stages = append(g.report.stages, stage.Name)
		}
	}
	if err := g.planStages(ctx, base); err != nil {
		return err
	}
	family, revisions := gitsource.Family(base, ns.spaces), map[string]plannedRevision{}
	isEdited := slices.ContainsFunc(family, g.isEdited)
	if !g.isRemoved(base) {
		revision, isKnown, err := g.revisionOfBase(ctx, base, isEdited)
		if err != nil {
			return err
		} else if isKnown {
			revisions[base.Name] = revision
		}
	}
	for _, space := range family {
		stage := stageOf(space, base, ns.spaces)
		upstream, isReached := revisions[space.Spec.Upstream]
		var err error
		switch {
		case g.isRemoved(space), space.Owner() == base.Name && g.isRemoved(base):
			err = g.diffRemoval(ctx, ns.stored[space.Name], stage, "is deleted once its removal is confirmed")
		case space == base:
		case !isReached || !space.DeletionTimestamp.IsZero() || space.Owner() != "" && stage == "": // orders skip a variant whose stage is gone
		case upstream.isNew || isEdited:
			err = g.inherit(ctx, space, stage, upstream, revisions)
		}
		if revision, isKnown := revisions[space.Name]; err == nil && isKnown && (revision.isNew || g.isEdited(space)) {
			err = g.diffMember(ctx, space, stage, revision)
		}
		if err != nil {
			return err
		}
	}
	if revisions[base.Name].isNew && len(family) > 1 && base.Spec.AutomaticOrders == nil && g.report.Differs() {
		g.report.notef("Space %s has no automaticOrders, so its variants need a ChangeOrder to get a new revision", base.Name)
	}
	return nil
}

func (g *gitRun) isEdited(space *changev1alpha1.Space) bool {
	return g.edited.Has(client.ObjectKeyFromObject(space))
}

func (g *gitRun) isRemoved(space *changev1alpha1.Space) bool {
	return g.removed.Has(client.ObjectKeyFromObject(space))
}

// planStages creates and updates the variants that the stages of an edited base describe.
func (g *gitRun) planStages(ctx context.Context, base *changev1alpha1.Space) error {
	if !g.isEdited(base) {
		return nil
	}
	var spaces []changev1alpha1.Space
	for _, name := range slices.Sorted(maps.Keys(g.namespaces[base.Namespace].spaces)) {
		spaces = append(spaces, *g.namespaces[base.Namespace].spaces[name])
	}
	variants, problems, notes := change.PreviewVariants(base, spaces)
	if base.Spec.Workflow != nil && len(problems) == 0 {
		problems = workflow.Check(workflow.Declared(base))
	}
	for _, problem := range problems {
		g.failed(base, errors.New(problem))
	}
	g.report.Notes = append(g.report.Notes, notes...)
	for _, variant := range variants {
		if err := g.edit(ctx, variant); err != nil {
			return err
		}
	}
	return nil
}

// stageOf returns the stage of its base's own workflow that selects a variant, or "".
func stageOf(space, base *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) string {
	if base.Spec.Workflow == nil || space == base {
		return ""
	}
	for _, stage := range workflow.Declared(base).Stages {
		if selector, err := where.Parse(stage.WhereSpace); err == nil && selector.Matches(gate.Attributes(space, spaces)) {
			return stage.Name
		}
	}
	return ""
}

// revisionOfBase returns the revision that a base would have. If that is unknown, it adds the reason to the report.
func (g *gitRun) revisionOfBase(ctx context.Context, base *changev1alpha1.Space, isEdited bool) (_ plannedRevision, isKnown bool, err error) {
	switch {
	case base.Spec.Upstream != "":
		g.failed(base, fmt.Errorf("its upstream %s does not exist, or leads to no base", base.Spec.Upstream))
		return plannedRevision{}, false, nil
	case g.usesCheckout(base):
		revision, isValid, err := g.publishCheckout(ctx, base, isEdited)
		if revision != nil || !isValid {
			return plannedRevision{revision, true}, isValid, err
		}
	case g.hasAnotherSource(base):
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf("Space %s gets files from %s%s that are not in this checkout",
			base.Name, gitsource.Location(base.Spec.Git.Repo), inParentheses(describeRef(base))))
		return plannedRevision{}, false, nil
	}
	if !isEdited {
		return plannedRevision{}, true, nil
	}
	published, err := g.historyOf(ctx, base)
	return plannedRevision{PackageRevision: published.latest}, true, err
}

// hasAnotherSource reports whether edits make the hub read a Space's repository again.
func (g *gitRun) hasAnotherSource(space *changev1alpha1.Space) bool {
	ns := g.namespaces[space.Namespace]
	stored := ns.stored[space.Name]
	return space.Spec.Git != nil && (stored == nil || !equality.Semantic.DeepEqual(stored.Spec.Git, space.Spec.Git) ||
		manifestset.HashParts(gitsource.Of(stored, ns.stored).Parts) != manifestset.HashParts(gitsource.Of(space, ns.spaces).Parts))
}

// inherit records a variant's revision in revisions: the existing one, a clone of its upstream, or a merge of the
// upstream's change. Failures are added to the report.
func (g *gitRun) inherit(ctx context.Context, space *changev1alpha1.Space, stage string, upstream plannedRevision, revisions map[string]plannedRevision) error {
	published, err := g.historyOf(ctx, space)
	if err != nil {
		return err
	}
	next := nextRevision(space, published.latest)
	switch local := published.latest; {
	case local == nil && space.Spec.CloneUpstream && upstream.PackageRevision != nil:
		next.Spec.Tasks = []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeClone, Clone: &packagev1alpha1.PackageCloneTaskSpec{
			Upstream: packagev1alpha1.UpstreamPackage{UpstreamRef: &packagev1alpha1.PackageRevisionRef{Name: upstream.Name}},
		}}}
	case local == nil || !upstream.isNew:
		revisions[space.Name] = plannedRevision{PackageRevision: local}
		return nil
	case local.Status.Upstream == "":
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf("Space %s: its package was not cloned from its upstream, so an order cannot merge the change", space.Name))
		return nil
	default:
		next.Spec.Tasks = []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeUpgrade, Upgrade: &packagev1alpha1.PackageUpgradeTaskSpec{
			OldUpstream: packagev1alpha1.PackageRevisionRef{Name: local.Status.Upstream}, NewUpstream: packagev1alpha1.PackageRevisionRef{Name: upstream.Name},
			LocalPackageRevisionRef: packagev1alpha1.PackageRevisionRef{Name: local.Name},
		}}}
		if err := g.addBacklogNote(ctx, space, local); err != nil {
			return err
		}
	}
	if err := g.assumeRepository(ctx, space); err != nil {
		return err
	}
	if isMerged, err := g.merge(ctx, space, stage, next); !isMerged {
		return err
	}
	revisions[space.Name] = plannedRevision{next, true}
	return g.hub.Create(ctx, next)
}

// addBacklogNote adds a note if a variant's diff includes earlier upstream changes.
func (g *gitRun) addBacklogNote(ctx context.Context, space *changev1alpha1.Space, local *packagev1alpha1.PackageRevision) error {
	upstream, err := g.historyOf(ctx, g.namespaces[space.Namespace].spaces[space.Spec.Upstream])
	if upstream.latest != nil && upstream.latest.Name != local.Status.Upstream {
		g.report.notef("Space %s does not have revision %d of Space %s yet, so its diff includes earlier changes", space.Name, upstream.latest.Status.Revision, space.Spec.Upstream)
	}
	return err
}

// assumeRepository adds the Repository of a Space if it is missing. The hub creates the default one, and waits for any other.
func (g *gitRun) assumeRepository(ctx context.Context, space *changev1alpha1.Space) error {
	repository := &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: space.Namespace, Name: space.Spec.Package.Repository}}
	if err := g.hub.Get(ctx, client.ObjectKeyFromObject(repository), repository); !apierrors.IsNotFound(err) {
		return err
	}
	return g.hub.Create(ctx, repository)
}

// diffMember adds the diff for the clusters of one Space.
func (g *gitRun) diffMember(ctx context.Context, space *changev1alpha1.Space, stage string, revision plannedRevision) error {
	stored := cmp.Or(g.namespaces[space.Namespace].stored[space.Name], space)
	switch {
	case space.Spec.Target == nil && stored.Spec.Target != nil:
		return g.diffRemoval(ctx, stored, stage, "has no target any more")
	case space.Spec.Target == nil:
		return nil
	case revision.PackageRevision == nil:
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf("Space %s: its package %s has no published revision yet", space.Name, space.Spec.Package.Name))
		return nil
	case release.Namespace(stored) != release.Namespace(space):
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf(
			"Space %s leaves namespace %s: all its objects show as new, and the former ones are deleted unless they keep their namespace", space.Name, release.Namespace(stored)))
	}
	return g.diffContents(ctx, space, revision.Status.Resources, stage)
}

// diffRemoval adds the deletion of everything that a stored Space delivers.
func (g *gitRun) diffRemoval(ctx context.Context, space *changev1alpha1.Space, stage, reason string) error {
	if space.Spec.Target == nil {
		return nil
	}
	g.report.notef("Space %s %s, and then leaves all its clusters", space.Name, reason)
	if hidden, err := g.hideTarget(ctx, space); err != nil {
		return err
	} else if hidden {
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf("Space %s: you may not read namespace %s, so its deleted objects are not listed", space.Name, release.Namespace(space)))
		return nil
	}
	edits, err := g.editsOf(ctx, space, &release.Objects{})
	if err != nil {
		return err
	}
	origin := Group{Stage: stage, Spaces: []string{space.Name}}
	if err := g.diffValds(ctx, space, nil, nil, origin); err != nil {
		return err
	}
	return g.diffEdits(ctx, edits, origin)
}
