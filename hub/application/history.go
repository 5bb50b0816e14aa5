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
	// ApplicationUIDLabel marks all of them: those that hold its former revisions, and those that hold the definitions which they have locked.
	ApplicationUIDLabel = revisions.UIDLabel
	// RevisionLabel marks those that hold an ApplicationRevision.
	RevisionLabel = revisions.NumberLabel
)

// defaultHistoryLimit is for Applications from before there was a limit.
const defaultHistoryLimit = 10

// History lists the revisions of an Application that are kept, the oldest first.
func History(ctx context.Context, hubReader client.Reader, app *corev1alpha1.Application) ([]appsv1.ControllerRevision, error) {
	return revisions.List(ctx, hubReader, app)
}

// ReadRevision decodes what a revision holds.
func ReadRevision(of *appsv1.ControllerRevision) (*corev1alpha1.ApplicationRevision, error) {
	return revisions.Decode(of)
}

// keepRevision keeps what is accepted, and returns its number. What differs from the revision before in its placement alone is the same
// one. The account is the one that the spec names, since the hub's default may be another one soon.
func (r *Reconciler) keepRevision(ctx context.Context, app *corev1alpha1.Application, account string, locked locks) (int64, error) {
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
	of, misnamed := variants.NewResolver(former)
	found, missing, err := r.reader().loadDefinitions(ctx, variants.WithAllTraits(former), locksOfRevision(content))
	return variants.NewBuilder(of, found, r.checker, r.now), append(misnamed, missing...), err
}

// rebuilt is a former revision.
type rebuilt struct {
	// objects are what a cluster gets that joins.
	objects []rollout.Object
	// contents are what a cluster keeps that has the revision already.
	contents rollout.Contents
	// protected is that of rollout.Former.
	protected rollout.Contents
	// variants replaces the other fields if the clusters differ.
	variants *formerVariants
}

// former is what clusters have that keep it. A revision that cannot be built any more stays as it is where it is.
func (r *Reconciler) former(ctx context.Context, app *corev1alpha1.Application) (rollout.Former, error) {
	found := rollout.Former{Contents: rollout.Contents{}}
	nameless := *app
	nameless.Spec.ServiceAccountName = ""
	acting, err := r.withAccount(ctx, &nameless)
	if err != nil {
		return found, err
	}
	kept, err := History(ctx, r.hubClient, app)
	if err != nil {
		return found, err
	}
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return found, err
	}
	present, defaults := acting.Spec.ServiceAccountName, works.ValuesOf(defaultAccountAnnotation)
	wasProtected := works.ValuesOf(variants.ProtectedAnnotation).Has("true")
	if variants.IsProtected(app) {
		found.Protected = rollout.Contents{}
	}
	known, all := r.memory.Of(app.UID), make(map[string]rebuilt, len(kept))
	varying, written := map[int64]*formerVariants{}, works.Revisions()
	for i := range kept {
		key := strings.Join(append([]string{kept[i].Name, app.Spec.ServiceAccountName, present, fmt.Sprint(variants.IsProtected(app), wasProtected)}, sets.List(defaults)...), "/")
		built, there := known.formers[key]
		if !there {
			if built, err = r.rebuild(ctx, app, &kept[i], present, defaults, wasProtected); err != nil {
				return found, err
			}
		}
		all[key] = built
		if built.variants != nil {
			if varying[kept[i].Revision] = built.variants; !written.Has(strconv.FormatInt(kept[i].Revision, 10)) {
				clear(built.variants.kept)
			}
		}
		maps.Copy(found.Contents, built.contents)
		maps.Copy(found.Protected, built.protected)
		if rolled := app.Status.Rollout; rolled != nil && rolled.StableRevision == kept[i].Revision {
			found.Objects, found.Stable = built.objects, strconv.FormatInt(kept[i].Revision, 10)
		}
	}
	known.formers = all
	if shared := found; len(varying) > 0 {
		found.For = func(ctx context.Context, cluster string, works []dispatch.Work) (rollout.Former, error) {
			return r.formerOn(ctx, app, shared, varying, cluster, works)
		}
	}
	return found, nil
}

// rebuild builds a revision with each account that clusters may have it with: the hub's default and its exemptions come and go. They keep
// the account, unless it is the agent's or one of the defaults that they have got, and the present default is another one. One that the
// Application has come to name is its own. Deletion protection is not part of a revision either.
func (r *Reconciler) rebuild(
	ctx context.Context, app *corev1alpha1.Application, revision *appsv1.ControllerRevision, present string, defaults sets.Set[string], wasProtected bool,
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
		return r.rebuildVariant(app, former, builder.Found, content.ServiceAccountName, present, defaults, wasProtected)
	}
	if same := builder.Uniform(); same != nil {
		return rebuild(same)
	}
	return rebuilt{variants: &formerVariants{builder, rebuild, map[string]rebuilt{}}}, nil
}

// rebuildVariant is rebuild for former, the Application as some clusters got it. named is the account that its revision names.
func (r *Reconciler) rebuildVariant(
	app, former *corev1alpha1.Application, found map[string]variants.Definitions, named, present string, defaults sets.Set[string], wasProtected bool,
) (rebuilt, error) {
	own, accounts := app.Spec.ServiceAccountName, defaults.Union(sets.New("", r.defaultAccount, named))
	plain, err := withEachAccount(former, found, accounts, false)
	var protected map[string][]rollout.Object
	if err == nil && (wasProtected || variants.IsProtected(app)) {
		protected, err = withEachAccount(former, found, accounts, true)
	}
	if err != nil {
		return rebuilt{}, err
	}
	replace := func(contents rollout.Contents, from, to map[string][]rollout.Object) {
		for account, objects := range from {
			by := to[account]
			if present != "" && (account == "" || defaults.Has(account)) && (account != own || own == present) {
				by = byDefault(to[present], present)
			}
			contents.Replace(objects, by)
		}
	}
	made, as := rebuilt{contents: rollout.Contents{}}, plain
	replace(made.contents, plain, plain)
	replace(made.contents, protected, protected)
	if variants.IsProtected(app) {
		made.protected, as = maps.Clone(made.contents), protected
		replace(made.protected, plain, protected)
	}
	made.objects = as[named]
	if present != "" && named == "" {
		made.objects = byDefault(as[present], present)
	}
	return made, nil
}

// withEachAccount builds the objects of an Application by account.
func withEachAccount(
	app *corev1alpha1.Application, found map[string]variants.Definitions, accounts sets.Set[string], protected bool,
) (map[string][]rollout.Object, error) {
	as := make(map[string][]rollout.Object, len(accounts))
	for account := range accounts {
		app := variants.WithComponents(app, app.Spec.Components)
		app.Spec.ServiceAccountName, app.Spec.DeletionProtection = account, &protected
		built, err := variants.Contents(app, found)
		if err != nil {
			return nil, err
		}
		as[account], _ = rollout.Order(variants.Objects(app, built))
	}
	return as, nil
}

// inUse are the revisions that are kept whatever the limit: the newest and the stable one, the one that the spec takes its definitions from,
// and those that works were written for. Without these, the works could neither be signed anew nor lose revoked rights.
func (r *Reconciler) inUse(ctx context.Context, app *corev1alpha1.Application) (sets.Set[int64], error) {
	used := sets.New(app.Status.Rollout.Revision, app.Status.Rollout.StableRevision)
	if app.Spec.DefinitionRevision != nil {
		used.Insert(*app.Spec.DefinitionRevision)
	}
	works, err := r.engine.Works(ctx, ownerOf(app))
	for revision := range works.Revisions() {
		number, _ := strconv.ParseInt(revision, 10, 64) // 0 where the work is from before there was such an annotation
		used.Insert(number)
	}
	return used, err
}

// dropFormer deletes the revisions that are more than the limit allows and not in use, and definitions that no other one has. What the cache
// has not heard of yet must not lose its definitions.
func (r *Reconciler) dropFormer(ctx context.Context, app *corev1alpha1.Application) error {
	isTidy, err := r.hasNothingToDrop(ctx, app)
	if err != nil {
		return err
	}
	if isTidy {
		return r.collectChunks(ctx, client.ObjectKeyFromObject(app))
	}
	kept, err := History(ctx, r.hubReader, app)
	if err != nil {
		return err
	}
	used, err := r.usedAmong(ctx, app, kept)
	if err != nil {
		return err
	}
	return r.drop(ctx, app, used)
}

// hasNothingToDrop reports whether the cache has the accepted revision, and only ControllerRevisions that are used. That saves a live list,
// during which the rollout would wait.
func (r *Reconciler) hasNothingToDrop(ctx context.Context, app *corev1alpha1.Application) (bool, error) {
	kept, err := History(ctx, r.hubClient, app)
	if err != nil || len(kept) == 0 || kept[len(kept)-1].Revision != app.Status.Rollout.Revision {
		return false, err
	}
	used, err := r.usedAmong(ctx, app, kept)
	if err != nil {
		return false, err
	}
	all := &appsv1.ControllerRevisionList{}
	if err := r.hubClient.List(ctx, all, client.InNamespace(app.Namespace), client.MatchingLabels{ApplicationUIDLabel: string(app.UID)}); err != nil {
		return false, fmt.Errorf("listing the ControllerRevisions of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	numbers := sets.New[string]() // cluster values stay as long as their revision does
	for i := range kept {
		numbers.Insert(kept[i].Labels[RevisionLabel])
	}
	return !slices.ContainsFunc(all.Items, func(one appsv1.ControllerRevision) bool {
		return !used.Has(one.Name) && !numbers.Has(one.Labels[revisions.ValuesLabel])
	}), nil
}

// usedAmong returns what must stay of an Application that has these revisions.
func (r *Reconciler) usedAmong(ctx context.Context, app *corev1alpha1.Application, kept []appsv1.ControllerRevision) (sets.Set[string], error) {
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
	for i := range kept {
		if i < len(kept)-1-limit && !inUse.Has(kept[i].Revision) {
			continue
		}
		content, err := ReadRevision(&kept[i])
		if err != nil {
			return nil, err
		}
		used.Insert(revisions.Names(&kept[i])...)
		for _, lock := range locksOfRevision(content).all() {
			used.Insert(lock.RevisionName)
		}
	}
	return used, nil
}

// drop deletes the ControllerRevisions of an Application that are not used, and the chunks that only these referred to.
func (r *Reconciler) drop(ctx context.Context, app *corev1alpha1.Application, used sets.Set[string]) error {
	if err := r.store().Prune(ctx, app, used); err != nil {
		return err
	}
	return r.collectChunks(ctx, client.ObjectKeyFromObject(app))
}
