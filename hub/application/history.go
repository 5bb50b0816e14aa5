package application

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Labels of the ControllerRevisions of an Application.
const (
	// ApplicationUIDLabel marks all of them: stored revisions and locked definitions.
	ApplicationUIDLabel = revisions.UIDLabel
	// RevisionLabel marks those that hold an ApplicationRevision.
	RevisionLabel = revisions.NumberLabel
)

// defaultHistoryLimit applies to Applications that predate spec.revisionHistoryLimit.
const defaultHistoryLimit = 10

// History lists the stored revisions of an Application, oldest first.
func History(ctx context.Context, hubReader client.Reader, app *corev1alpha1.Application) ([]appsv1.ControllerRevision, error) {
	return revisions.List(ctx, hubReader, app)
}

// ReadRevision decodes a stored revision.
func ReadRevision(stored *appsv1.ControllerRevision) (*corev1alpha1.ApplicationRevision, error) {
	return revisions.Decode(stored)
}

// storeRevision stores the accepted spec and returns its revision number. A placement change alone creates no revision.
// account comes from the spec, because the hub's default can change.
func (r *Reconciler) storeRevision(ctx context.Context, app *corev1alpha1.Application, account string, locked locks) (int64, error) {
	return r.store().Keep(ctx, app, &corev1alpha1.ApplicationRevision{
		Components: app.Spec.Components, Parameters: app.Spec.Parameters, Overrides: app.Spec.Overrides, ServiceAccountName: account, Secrets: variants.SecretNames(app),
		DefinitionLocks: locked.components, TraitLocks: locked.traits, StepLocks: locked.steps, HealthRuleLocks: locked.healthRules,
	})
}

func (r *Reconciler) store() revisions.Store {
	return revisions.Store{HubClient: r.hubClient, HubReader: r.hubReader}
}

// withRevision is an Application with the components and Secrets of one of its revisions.
func withRevision(app *corev1alpha1.Application, content *corev1alpha1.ApplicationRevision) *corev1alpha1.Application {
	former := app.DeepCopy()
	former.Spec.Components, former.Spec.Parameters, former.Spec.Overrides = content.Components, content.Parameters, content.Overrides
	former.Spec.Secrets = nil
	for _, name := range content.Secrets {
		former.Spec.Secrets = append(former.Spec.Secrets, corev1alpha1.SecretReference{Name: name})
	}
	former, _ = variants.WithParameters(former) // it was accepted
	return former
}

// hasComponentsOf reports whether the spec asks for what a revision had, apart from definitions.
func hasComponentsOf(app *corev1alpha1.Application, content *corev1alpha1.ApplicationRevision) bool {
	return equality.Semantic.DeepEqual(
		corev1alpha1.ApplicationRevision{Components: app.Spec.Components, Parameters: app.Spec.Parameters, Overrides: app.Spec.Overrides},
		corev1alpha1.ApplicationRevision{Components: content.Components, Parameters: content.Parameters, Overrides: content.Overrides})
}

// builderOf loads a stored revision with its definitions.
func (r *Reconciler) builderOf(ctx context.Context, app *corev1alpha1.Application, content *corev1alpha1.ApplicationRevision) (*variants.Builder, []problem, error) {
	former := withRevision(app, content)
	resolver, misnamed := variants.NewResolver(former)
	definitions, missing, err := r.reader().loadDefinitions(ctx, variants.WithAllTraits(former), locksOfRevision(content))
	return variants.NewBuilder(resolver, definitions, r.checker, r.now), append(misnamed, missing...), err
}

// rebuilt is the content of a previous revision.
type rebuilt struct {
	// objects are delivered to clusters that join.
	objects []rollout.Object
	// contents are kept by clusters that already have the revision.
	contents rollout.Contents
	// protected becomes rollout.Former.Protected.
	protected rollout.Contents
	// variants replaces the other fields if the clusters differ.
	variants *formerVariants
}

// former rebuilds the stored revisions, for clusters that still run them. Works of a revision that can no longer be
// built are left unchanged.
func (r *Reconciler) former(ctx context.Context, app *corev1alpha1.Application) (rollout.Former, error) {
	result := rollout.Former{Contents: rollout.Contents{}}
	withoutAccount := *app
	withoutAccount.Spec.ServiceAccountName = ""
	effective, err := r.withAccount(ctx, &withoutAccount)
	if err != nil {
		return result, err
	}
	history, err := History(ctx, r.hubClient, app)
	if err != nil {
		return result, err
	}
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return result, err
	}
	currentDefault, defaults := effective.Spec.ServiceAccountName, works.ValuesOf(defaultAccountAnnotation)
	wasProtected := works.ValuesOf(variants.ProtectedAnnotation).Has("true")
	if variants.IsProtected(app) {
		result.Protected = rollout.Contents{}
	}
	cached, all := r.memory.Of(app.UID), make(map[string]rebuilt, len(history))
	varying, written := map[int64]*formerVariants{}, works.Revisions()
	for i := range history {
		key := strings.Join(append([]string{history[i].Name, app.Spec.ServiceAccountName, currentDefault, fmt.Sprint(variants.IsProtected(app), wasProtected)}, sets.List(defaults)...), "/")
		built, ok := cached.previous[key]
		if !ok {
			if built, err = r.rebuild(ctx, app, &history[i], currentDefault, defaults, wasProtected); err != nil {
				return result, err
			}
		}
		all[key] = built
		if built.variants != nil {
			if varying[history[i].Revision] = built.variants; !written.Has(strconv.FormatInt(history[i].Revision, 10)) {
				clear(built.variants.cache)
			}
		}
		maps.Copy(result.Contents, built.contents)
		maps.Copy(result.Protected, built.protected)
		if rolled := app.Status.Rollout; rolled != nil && rolled.StableRevision == history[i].Revision {
			result.Objects, result.Stable = built.objects, strconv.FormatInt(history[i].Revision, 10)
		}
	}
	cached.previous = all
	if shared := result; len(varying) > 0 {
		result.For = func(ctx context.Context, cluster string, works []dispatch.Work) (rollout.Former, error) {
			return r.formerOn(ctx, app, shared, varying, cluster, works)
		}
	}
	return result, nil
}

// rebuild builds a revision with every account that clusters may run it with, because the hub's default and its
// exemptions change over time. Clusters keep their account, unless it is the agent's or an earlier default, and the
// current default differs. An account that the spec now names no longer counts as a default. Deletion protection is not
// part of a revision either.
func (r *Reconciler) rebuild(
	ctx context.Context, app *corev1alpha1.Application, revision *appsv1.ControllerRevision, currentDefault string, defaults sets.Set[string], wasProtected bool,
) (rebuilt, error) {
	content, err := ReadRevision(revision)
	if err != nil {
		return rebuilt{}, err
	}
	builder, problems, err := r.builderOf(ctx, app, content)
	if err != nil || len(problems) > 0 {
		return rebuilt{}, err
	}
	rebuild := func(former *corev1alpha1.Application) (rebuilt, error) {
		return r.rebuildVariant(app, former, builder.Found, content.ServiceAccountName, currentDefault, defaults, wasProtected)
	}
	if uniform := builder.Uniform(); uniform != nil {
		return rebuild(uniform)
	}
	return rebuilt{variants: &formerVariants{builder, rebuild, map[string]rebuilt{}}}, nil
}

// rebuildVariant rebuilds one variant, former. specAccount is the account that its revision specifies.
func (r *Reconciler) rebuildVariant(
	app, former *corev1alpha1.Application, definitions map[string]variants.Definitions, specAccount, currentDefault string, defaults sets.Set[string], wasProtected bool,
) (rebuilt, error) {
	own, accounts := app.Spec.ServiceAccountName, defaults.Union(sets.New("", r.defaultAccount, specAccount))
	plain, err := withEachAccount(former, definitions, accounts, false)
	var protected map[string][]rollout.Object
	if err == nil && (wasProtected || variants.IsProtected(app)) {
		protected, err = withEachAccount(former, definitions, accounts, true)
	}
	if err != nil {
		return rebuilt{}, err
	}
	replace := func(contents rollout.Contents, from, to map[string][]rollout.Object) {
		for account, objects := range from {
			replacements := to[account]
			if currentDefault != "" && (account == "" || defaults.Has(account)) && (account != own || own == currentDefault) {
				replacements = markDefaultAccount(to[currentDefault], currentDefault)
			}
			contents.Replace(objects, replacements)
		}
	}
	result, byAccount := rebuilt{contents: rollout.Contents{}}, plain
	replace(result.contents, plain, plain)
	replace(result.contents, protected, protected)
	if variants.IsProtected(app) {
		result.protected, byAccount = maps.Clone(result.contents), protected
		replace(result.protected, plain, protected)
	}
	result.objects = byAccount[specAccount]
	if currentDefault != "" && specAccount == "" {
		result.objects = markDefaultAccount(byAccount[currentDefault], currentDefault)
	}
	return result, nil
}

// withEachAccount builds the objects of an Application by account.
func withEachAccount(
	app *corev1alpha1.Application, definitions map[string]variants.Definitions, accounts sets.Set[string], protected bool,
) (map[string][]rollout.Object, error) {
	byAccount := make(map[string][]rollout.Object, len(accounts))
	for account := range accounts {
		app := variants.WithComponents(app, app.Spec.Components)
		app.Spec.ServiceAccountName, app.Spec.DeletionProtection = account, &protected
		built, err := variants.Contents(app, definitions)
		if err != nil {
			return nil, err
		}
		byAccount[account], _ = rollout.Order(variants.Objects(app, built))
	}
	return byAccount, nil
}

// inUse returns the revisions that are exempt from the history limit: the newest, the stable and the pinned one, and
// any that works were written for. These works could otherwise neither be re-signed nor lose revoked permissions.
func (r *Reconciler) inUse(ctx context.Context, app *corev1alpha1.Application) (sets.Set[int64], error) {
	used := sets.New(app.Status.Rollout.Revision, app.Status.Rollout.StableRevision)
	if app.Spec.DefinitionRevision != nil {
		used.Insert(*app.Spec.DefinitionRevision)
	}
	works, err := r.engine.Works(ctx, ownerOf(app))
	for revision := range works.Revisions() {
		number, _ := strconv.ParseInt(revision, 10, 64) // 0 if the work predates the annotation
		used.Insert(number)
	}
	return used, err
}

// pruneHistory deletes unused revisions beyond the limit, and definitions that no remaining revision locks. A revision
// that is not in the cache yet must not lose its definitions.
func (r *Reconciler) pruneHistory(ctx context.Context, app *corev1alpha1.Application) error {
	isTidy, err := r.hasNothingToPrune(ctx, app)
	if err != nil {
		return err
	}
	if isTidy {
		return r.collectChunks(ctx, client.ObjectKeyFromObject(app))
	}
	history, err := History(ctx, r.hubReader, app)
	if err != nil {
		return err
	}
	used, err := r.usedAmong(ctx, app, history)
	if err != nil {
		return err
	}
	return r.prune(ctx, app, used)
}

// hasNothingToPrune reports whether the cache has the accepted revision, and only ControllerRevisions that are used. That saves a live list,
// during which the rollout would wait.
func (r *Reconciler) hasNothingToPrune(ctx context.Context, app *corev1alpha1.Application) (bool, error) {
	history, err := History(ctx, r.hubClient, app)
	if err != nil || len(history) == 0 || history[len(history)-1].Revision != app.Status.Rollout.Revision {
		return false, err
	}
	used, err := r.usedAmong(ctx, app, history)
	if err != nil {
		return false, err
	}
	all := &appsv1.ControllerRevisionList{}
	if err := r.hubClient.List(ctx, all, client.InNamespace(app.Namespace), client.MatchingLabels{ApplicationUIDLabel: string(app.UID)}); err != nil {
		return false, fmt.Errorf("listing the ControllerRevisions of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	numbers := sets.New[string]() // cluster values stay as long as their revision does
	for i := range history {
		numbers.Insert(history[i].Labels[RevisionLabel])
	}
	return !slices.ContainsFunc(all.Items, func(item appsv1.ControllerRevision) bool {
		return !used.Has(item.Name) && !numbers.Has(item.Labels[revisions.ValuesLabel])
	}), nil
}

// usedAmong returns the names of the ControllerRevisions to keep, given the Application's history.
func (r *Reconciler) usedAmong(ctx context.Context, app *corev1alpha1.Application, history []appsv1.ControllerRevision) (sets.Set[string], error) {
	limit := defaultHistoryLimit
	if app.Spec.RevisionHistoryLimit != nil {
		limit = int(*app.Spec.RevisionHistoryLimit)
	}
	inUse, err := r.inUse(ctx, app)
	if err != nil {
		return nil, err
	}
	used := sets.New[string]()
	for _, lock := range locksOf(app.Status).all() {
		used.Insert(lock.RevisionName)
	}
	for i := range history {
		if i < len(history)-1-limit && !inUse.Has(history[i].Revision) {
			continue
		}
		content, err := ReadRevision(&history[i])
		if err != nil {
			return nil, err
		}
		used.Insert(revisions.Names(&history[i])...)
		for _, lock := range locksOfRevision(content).all() {
			used.Insert(lock.RevisionName)
		}
	}
	return used, nil
}

// prune deletes an Application's unused ControllerRevisions, and the chunks that only they referenced.
func (r *Reconciler) prune(ctx context.Context, app *corev1alpha1.Application, used sets.Set[string]) error {
	if err := r.store().Prune(ctx, app, used); err != nil {
		return err
	}
	return r.collectChunks(ctx, client.ObjectKeyFromObject(app))
}
