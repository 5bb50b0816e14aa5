package task

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// upgrade merges the changes between two upstream revisions into the local revision. Given two revisions of the package
// itself, it reverts a change and keeps later ones.
func (h Handler) upgrade(ctx context.Context, spec v1alpha1.PackageUpgradeTaskSpec, config Config, report *Report) (*merge.Result, error) {
	var found [3]*Package
	for i, reference := range []v1alpha1.PackageRevisionRef{spec.OldUpstream, spec.LocalPackageRevisionRef, spec.NewUpstream} {
		revision, err := h.published(ctx, config.Namespace, reference)
		if err != nil {
			return nil, err
		}
		found[i] = revision
	}
	base, ours, theirs := found[0], found[1], found[2]
	if ours.Repository != config.Repository || ours.Name != config.Name {
		return nil, fmt.Errorf("%s is a revision of %s in %s, and not of this package", spec.LocalPackageRevisionRef.Name, ours.Name, ours.Repository)
	}
	isRevert := theirs.Repository == base.Repository && theirs.Name == base.Name && 0 < theirs.Number && theirs.Number < base.Number
	sides, isOwn := merge.Sides{Base: base.Files, Ours: ours.Files, Theirs: theirs.Files}, theirs.Repository == config.Repository && theirs.Name == config.Name
	options := merge.Options{Strategy: spec.Strategy, Conflict: spec.Conflict, Resolve: spec.Resolve, Cache: h.Merges}
	var renderBase merge.Render
	var err error
	if ours.Taken != nil && base.Revision == ours.Upstream && !isRevert {
		sides.Base, err = h.inheritedFiles(ctx, config.Namespace, ours, sides.Base)
	}
	if err == nil && !isOwn {
		renderBase = h.renderOld(ctx)
		sides, err = asClones(ctx, sides, spec, config)
	}
	var warnings []merge.Warning
	if err == nil && !isOwn && options.Strategy == "" {
		options.Strategy, warnings, err = strategyOf(ours.Files, base.Files)
	}
	if err != nil {
		return nil, err
	}
	merged, err := merge.UpgradeRendered(sides, options, renderBase)
	switch {
	case err != nil && options.Strategy != spec.Strategy:
		return nil, fmt.Errorf("with upstream.updateStrategy of the Kptfile: %w", err)
	case err != nil:
		return nil, err
	case len(merged.Conflicts) > 0:
		return nil, &ConflictError{Conflicts: merged.Conflicts}
	case merged.Files[content.KptfileName] == "":
		return nil, errors.New("the upgrade would delete the Kptfile")
	}
	merged.Warnings = append(warnings, merged.Warnings...)
	before := base.Revision
	report.Upstream, report.Lock = theirs.Revision, theirs.Lock
	if isOwn { // inherit the upstream of the package's own revision
		before, report.Upstream, report.Lock = base.Upstream, theirs.Upstream, nil
	}
	if isRevert && ours.Upstream != before { // later upgrades remain in effect
		report.Upstream, report.Lock = ours.Upstream, nil
	}
	return merged, kptfile.Edit(merged.Files, ".", upstreamEdits(report.Lock)...)
}

// strategyOf returns the update strategy in our Kptfile. It ignores a destructive strategy that was merely copied from
// upstream's Kptfile, because that must not discard local edits.
func strategyOf(ours, base content.Files) (v1alpha1.MergeStrategy, []merge.Warning, error) {
	local, err := kptfile.Read(ours)
	if err != nil {
		return "", nil, err
	}
	strategy := v1alpha1.MergeStrategy(local.Upstream.UpdateStrategy)
	if strategy != v1alpha1.ForceDeleteReplace && strategy != v1alpha1.CopyMerge {
		return strategy, nil, nil
	}
	if upstream, err := kptfile.Read(base); err == nil && upstream.Upstream != local.Upstream {
		return strategy, nil, nil
	}
	message := fmt.Sprintf("upstream.updateStrategy %s was copied from upstream, and is not applied: to discard your edits, name it as the strategy of the upgrade", strategy)
	return "", []merge.Warning{{File: content.KptfileName, Message: message}}, nil
}

// asClones transforms both upstream versions as a clone would, so that unchanged content is identical on all sides.
func asClones(ctx context.Context, sides merge.Sides, spec v1alpha1.PackageUpgradeTaskSpec, config Config) (merge.Sides, error) {
	own, err := content.Parse(content.KptfileName, sides.Ours[content.KptfileName])
	if err != nil {
		return sides, fmt.Errorf("in %s: %w", spec.LocalPackageRevisionRef.Name, err)
	}
	if sides.Base, err = asClone(ctx, sides.Base, own[0].GetName(), config); err != nil {
		return sides, fmt.Errorf("in %s: %w", spec.OldUpstream.Name, err)
	}
	if sides.Theirs, err = asClone(ctx, sides.Theirs, own[0].GetName(), config); err != nil {
		return sides, fmt.Errorf("in %s: %w", spec.NewUpstream.Name, err)
	}
	return sides, nil
}

// renderOld runs the mutators of an old version. If one fails, for instance because its image is gone, the pipeline's
// output cannot be identified. It then counts as a local edit, and is kept or reported.
func (h Handler) renderOld(ctx context.Context) merge.Render {
	return func(files content.Files) (content.Files, error) {
		runtime := mutatorsOf(files, h.Runtime)
		if len(runtime.images) == 0 {
			return files, nil
		}
		rendered, _, err := render.Render(ctx, files, runtime)
		if err != nil && ctx.Err() == nil && !function.IsTemporary(err) {
			return files, nil
		}
		return rendered, err
	}
}

// mutators is a Runtime that skips validators.
type mutators struct {
	function.Runtime
	images map[string]bool
}

func mutatorsOf(files content.Files, runtime function.Runtime) mutators {
	found := mutators{runtime, map[string]bool{}}
	for name, text := range files {
		if path.Base(name) != content.KptfileName {
			continue
		}
		if parsed, err := kptfile.Read(content.Files{content.KptfileName: text}); err == nil {
			for _, step := range parsed.Pipeline.Mutators {
				found.images[step.Image] = true
			}
		}
	}
	return found
}

// GetRunner implements function.Runtime.
func (m mutators) GetRunner(ctx context.Context, step kptfile.Function) (function.Runner, error) {
	if !m.images[step.Image] {
		return function.RunnerFunc(func(context.Context, *function.ResourceList) error { return nil }), nil
	}
	return m.Runtime.GetRunner(ctx, step)
}

// finish completes an upgrade once it is rendered, and lists its warnings before the results of the functions.
func finish(upgraded *merge.Result, rendered content.Files, status *v1alpha1.RenderStatus) (content.Files, error) {
	const maxWarnings = 100 // they are stored with the contents
	finished, err := upgraded.Finish(rendered)
	if err != nil || len(upgraded.Warnings) == 0 {
		return finished, err
	}
	item := v1alpha1.FunctionResult{Image: string(v1alpha1.TaskTypeUpgrade)}
	for _, warning := range upgraded.Warnings[:min(len(upgraded.Warnings), maxWarnings)] {
		item.Results = append(item.Results, v1alpha1.ResultItem{Severity: "warning", Message: fmt.Sprintf("%.500s", warning.Message), File: &v1alpha1.ResultFile{Path: warning.File}})
	}
	if more := len(upgraded.Warnings) - maxWarnings; more > 0 {
		item.Results = append(item.Results, v1alpha1.ResultItem{Severity: "warning", Message: fmt.Sprintf("%d more warnings are not shown", more)})
	}
	status.Result.Items = slices.Insert(status.Result.Items, 0, item)
	return finished, nil
}

// Taken describes the content that a package inherited from upstream, ignoring local edits: a revision, minus the
// changes reverted since. The result need not match any upstream revision.
type Taken struct {
	Revision  string
	GivenBack []Change
}

// Change is the difference between two upstream revisions.
type Change struct{ With, Without string }

// Without returns the inherited content after reverting the difference between two states of the package.
func (t Taken) Without(with, without Taken) Taken {
	if t.Revision == with.Revision && slices.Equal(t.GivenBack, with.GivenBack) { // no upgrade since
		return without
	}
	remaining := Taken{Revision: t.Revision}
	for _, change := range t.GivenBack {
		if !slices.Contains(with.GivenBack, change) {
			remaining.GivenBack = append(remaining.GivenBack, change)
		}
	}
	for _, change := range append([]Change{{with.Revision, without.Revision}}, without.GivenBack...) {
		if change.With != change.Without && !slices.Contains(remaining.GivenBack, change) {
			remaining.GivenBack = append(remaining.GivenBack, change)
		}
	}
	return remaining
}

// inheritedFiles returns the files that a package inherited from upstream, or base if it has reverted nothing. Reverted
// changes are excluded. Otherwise the revert would look like a local edit, and no upgrade would reapply the change.
func (h Handler) inheritedFiles(ctx context.Context, namespace string, ours *Package, base content.Files) (content.Files, error) {
	inherited, err := ours.Taken(ctx)
	if err != nil || inherited.Revision == ours.Upstream && len(inherited.GivenBack) == 0 {
		return base, err
	}
	files, err := h.upstreamFiles(ctx, namespace, inherited.Revision)
	if err != nil {
		return nil, err
	}
	for _, change := range inherited.GivenBack {
		with, err := h.upstreamFiles(ctx, namespace, change.With)
		if err != nil {
			return nil, err
		}
		without, err := h.upstreamFiles(ctx, namespace, change.Without)
		if err != nil {
			return nil, err
		}
		sides := merge.Sides{Base: with, Ours: files, Theirs: without}
		if files, _, err = merge.Upgrade(sides, merge.Options{Conflict: v1alpha1.ConflictTheirs}); err != nil {
			return nil, err
		}
	}
	return files, nil
}

func (h Handler) upstreamFiles(ctx context.Context, namespace, revision string) (content.Files, error) {
	found, err := h.published(ctx, namespace, v1alpha1.PackageRevisionRef{Name: revision})
	if err != nil {
		return nil, err
	}
	return withOrigins(found.Files)
}
