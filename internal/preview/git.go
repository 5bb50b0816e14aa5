package preview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	"wheelwright.dev/wheelwright/internal/preview/checkout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// GitOptions configures Differ.Git.
type GitOptions struct {
	Checkout *checkout.Checkout
	// Repositories are the URLs of the checkout's repository.
	Repositories []string
	// Namespaces are searched for Spaces that follow the repository. Empty means all namespaces.
	Namespaces []string
	// Fallback, if set, is searched if the user may not list Spaces in all namespaces.
	Fallback string
	// Branch, if set, skips Spaces that follow another branch or tags.
	Branch string
	// Access downloads dependencies.
	Access dependency.Access
}

// Result is the effect of a checkout on a Space and its variants.
type Result string

// Results.
const (
	// Changed means that objects change, or may change.
	Changed Result = "changed"
	// Failed means that the hub would refuse the change, or an agent could not render it.
	Failed Result = "failed"
	// Unaffected means that no object changes.
	Unaffected Result = "unaffected"
	// Skipped means that the Space does not follow GitOptions.Branch.
	Skipped Result = "skipped"
)

// SpaceResult is the result for one base Space.
type SpaceResult struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Follows names its branch or its range of tags.
	Follows string `json:"follows,omitempty"`
	Result  Result `json:"result"`
}

// gitRun holds the state of a checkout's diff.
type gitRun struct {
	*run
	GitOptions
	locations sets.Set[string]
	downloads *dependency.Cache
	// total accumulates the findings of all Spaces. run.report covers only the current Space.
	total *Report

	// namespaces caches the namespaces read so far. An entry is nil if access was forbidden.
	namespaces map[string]*namespace
	// edited and removed are the Spaces that the checkout changes, through a Space that targets the hub.
	edited, removed sets.Set[client.ObjectKey]
}

// namespace holds the Spaces and revisions of a hub namespace.
type namespace struct {
	// stored holds the Spaces before the change, and spaces after it.
	stored, spaces map[string]*changev1alpha1.Space
	// revisions is loaded on first use.
	revisions *packagev1alpha1.PackageRevisionList
}

// Git predicts the effect of committing a checkout on all Spaces that follow its repository, once the change has passed all stages.
func (d *Differ) Git(ctx context.Context, hubClient client.Client, options GitOptions) (*Report, error) {
	g := &gitRun{
		run: d.begin(hubClient), GitOptions: options, locations: sets.New[string](), downloads: dependency.NewCache(), total: &Report{Groups: []*Group{}},
		namespaces: map[string]*namespace{}, edited: sets.New[client.ObjectKey](), removed: sets.New[client.ObjectKey](),
	}
	for _, address := range options.Repositories {
		g.locations.Insert(gitsource.Location(address))
	}
	// 1. Find the Spaces that follow the repository.
	followers, err := g.findFollowers(ctx, options.Namespaces)
	if apierrors.IsForbidden(err) && len(options.Namespaces) == 0 && options.Fallback != "" {
		g.total.notef("you may not list the Spaces of all namespaces, so only namespace %s is searched: name others with --namespace", options.Fallback)
		followers, err = g.findFollowers(ctx, []string{options.Fallback})
	}
	if err != nil {
		return nil, err
	}
	// 2. Apply the Spaces that target the hub, since they can add, change and remove the others.
	if err := g.diffHub(ctx, followers); err != nil {
		return nil, err
	}
	// 3. Publish and deliver the others.
	for _, base := range g.bases(followers) {
		if err := g.reportFor(ctx, base, func() error { return g.diffBase(ctx, base) }); err != nil {
			return nil, err
		}
	}
	g.addCheckoutNotes()
	return g.total, nil
}

// findFollowers reads the namespaces to search, and fails if none of their Spaces follows the repository.
func (g *gitRun) findFollowers(ctx context.Context, namespaces []string) (sets.Set[client.ObjectKey], error) {
	searched, scope := sorted(namespaces), "in namespace "+strings.Join(sorted(namespaces), " or ")
	if len(searched) == 0 {
		searched, scope = []string{""}, "of the hub"
	}
	followers, others := sets.New[client.ObjectKey](), sets.New[string]()
	for _, name := range searched {
		spaces := &changev1alpha1.SpaceList{}
		if err := g.hub.List(ctx, spaces, client.InNamespace(name)); apierrors.IsForbidden(err) && name == "" {
			return nil, fmt.Errorf("you may not list the Spaces of all namespaces: name yours with --namespace, or ask for the ClusterRole wheelwright-viewer cluster-wide (%w)", err)
		} else if err != nil {
			_, err = g.finish(ctx, fmt.Errorf("listing Spaces: %w", err))
			return nil, err
		}
		for i := range spaces.Items {
			space := &spaces.Items[i]
			if g.store(space); g.follows(space) {
				followers.Insert(client.ObjectKeyFromObject(space))
			} else if space.Spec.Git != nil {
				others.Insert(gitsource.Location(space.Spec.Git.Repo))
			}
		}
	}
	if len(followers) > 0 {
		return followers, nil
	}
	advice := "none follows git, so check --context and --namespace"
	if len(others) > 0 {
		advice = "they follow " + firstFew(sets.List(others)) + "; if this is a checkout of one of these, pass its URL as --repo"
	}
	return nil, fmt.Errorf("no Space %s follows %s: %s", scope, strings.Join(sets.List(g.locations), " or "), advice)
}

func newNamespace() *namespace {
	return &namespace{stored: map[string]*changev1alpha1.Space{}, spaces: map[string]*changev1alpha1.Space{}}
}

func (g *gitRun) store(space *changev1alpha1.Space) {
	if g.namespaces[space.Namespace] == nil {
		g.namespaces[space.Namespace] = newNamespace()
	}
	g.namespaces[space.Namespace].stored[space.Name], g.namespaces[space.Namespace].spaces[space.Name] = space, space
}

// readNamespace loads the Spaces of a namespace. It returns nil if access is forbidden.
func (g *gitRun) readNamespace(ctx context.Context, name string) (*namespace, error) {
	if known, isRead := g.namespaces[name]; isRead {
		return known, nil
	}
	spaces := &changev1alpha1.SpaceList{}
	if err := g.hub.List(ctx, spaces, client.InNamespace(name)); apierrors.IsForbidden(err) {
		g.namespaces[name] = nil
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("listing the Spaces of namespace %s: %w", name, err)
	}
	g.namespaces[name] = newNamespace()
	for i := range spaces.Items {
		g.store(&spaces.Items[i])
	}
	return g.namespaces[name], nil
}

// edit replaces or adds a Space, in a namespace that has been read.
func (g *gitRun) edit(ctx context.Context, space *changev1alpha1.Space) error {
	g.namespaces[space.Namespace].spaces[space.Name] = space
	g.edited.Insert(client.ObjectKeyFromObject(space))
	return g.hub.Create(ctx, space)
}

func (g *gitRun) space(key client.ObjectKey) *changev1alpha1.Space {
	return g.namespaces[key.Namespace].spaces[key.Name]
}

func (g *gitRun) follows(space *changev1alpha1.Space) bool {
	return space.Spec.Git != nil && space.DeletionTimestamp.IsZero() && g.locations.Has(gitsource.Location(space.Spec.Git.Repo))
}

// usesCheckout reports whether a Space would get the files of the checkout. An unresolved default branch matches any
// branch.
func (g *gitRun) usesCheckout(space *changev1alpha1.Space) bool {
	return g.follows(space) && (g.Branch == "" || space.Spec.Git.Semver == "" && cmp.Or(branchOf(space), g.Branch) == g.Branch)
}

func branchOf(space *changev1alpha1.Space) string {
	if status := space.Status.Git; space.Spec.Git.Branch == "" && status != nil {
		if branch, isBranch := strings.CutPrefix(status.Ref, "refs/heads/"); isBranch {
			return branch
		}
	}
	return space.Spec.Git.Branch
}

func describeRef(space *changev1alpha1.Space) string {
	switch spec := space.Spec.Git; {
	case spec == nil:
		return ""
	case spec.Semver != "":
		return "tags " + spec.TagPrefix + spec.Semver
	case branchOf(space) != "":
		return "branch " + branchOf(space)
	}
	return ""
}

// bases returns the base of each Space that follows the repository or that the checkout edits, except those that target
// the hub.
func (g *gitRun) bases(followers sets.Set[client.ObjectKey]) []*changev1alpha1.Space {
	found := map[string]*changev1alpha1.Space{}
	for key := range followers.Union(g.edited).Union(g.removed) {
		space := g.space(key)
		if base := cmp.Or(gate.BaseOf(space, g.namespaces[key.Namespace].spaces), space); !base.TargetsHub() {
			found[base.Namespace+" "+base.Name] = base
		}
	}
	var bases []*changev1alpha1.Space
	for _, key := range slices.Sorted(maps.Keys(found)) {
		bases = append(bases, found[key])
	}
	return bases
}

// reportFor runs step, and adds its findings to the total under the given base Space.
func (g *gitRun) reportFor(ctx context.Context, base *changev1alpha1.Space, step func() error) error {
	g.report = &Report{}
	key := client.ObjectKeyFromObject(base)
	report, err := g.finish(ctx, step())
	if err != nil {
		return fmt.Errorf("previewing Space %s: %w", key, err)
	}
	add := func(to *[]string, texts []string) {
		for _, text := range texts {
			*to = append(*to, "namespace "+base.Namespace+": "+text)
		}
	}
	add(&g.total.Errors, report.Errors)
	add(&g.total.Unknown, report.Unknown)
	add(&g.total.Notes, report.Notes)
	for _, conflict := range report.Conflicts {
		conflict.Space = base.Namespace + "/" + conflict.Space
		g.total.Conflicts = append(g.total.Conflicts, conflict)
	}
	result := SpaceResult{Namespace: base.Namespace, Name: base.Name, Follows: describeRef(base), Result: Unaffected}
	switch {
	case report.Fails():
		result.Result = Failed
	case report.Differs():
		result.Result = Changed
	case g.follows(base) && !g.usesCheckout(base):
		result.Result = Skipped
	}
	for _, group := range report.Groups {
		if group.Source = key.String(); group.Hub {
			group.Clusters = []string{}
		}
		if report.Differs() { // unchanged stages are shown only if another stage changes
			g.total.Groups = append(g.total.Groups, group)
		}
	}
	g.total.Spaces = append(g.total.Spaces, result)
	return nil
}

// addCheckoutNotes notes how the checkout differs from what the Spaces would get.
func (g *gitRun) addCheckoutNotes() {
	if g.Checkout.IsModified {
		g.total.notef("the checkout has changes that are not committed, and the diff includes them")
	}
	refs := sets.New[string]()
	for _, result := range g.total.Spaces {
		if result.Follows != "" && g.follows(g.space(client.ObjectKey{Namespace: result.Namespace, Name: result.Name})) {
			refs.Insert(result.Follows)
		}
	}
	if len(refs) > 1 && g.Branch == "" {
		g.total.notef("the Spaces follow %s, and each is shown as if it got this checkout: pass the target of the pull request as --branch", firstFew(sets.List(refs)))
	}
}

// spaceLines summarizes the unaffected and skipped Spaces.
func (r *Report) spaceLines() (lines []string) {
	var unaffected, skipped []string
	for _, space := range r.Spaces {
		switch name := space.Namespace + "/" + space.Name; space.Result {
		case Unaffected:
			unaffected = append(unaffected, name)
		case Skipped:
			skipped = append(skipped, name+inParentheses(space.Follows))
		}
	}
	if len(unaffected) > 0 {
		lines = append(lines, condition.Count(len(unaffected), "Space")+" not affected: "+firstFew(unaffected))
	}
	if len(skipped) > 0 {
		lines = append(lines, condition.Count(len(skipped), "Space")+" not on this branch: "+firstFew(skipped))
	}
	return lines
}
