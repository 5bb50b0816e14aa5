package variants

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/lru"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/override"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// maxCachedComponents bounds the distinct components that are cached for one revision.
const maxCachedComponents = 1024

// A validation that exceeded a limit is repeated after a delay that doubles: the hub may only have been overloaded.
const FirstRetry, longestRetry = 30 * time.Second, 30 * time.Minute

// Builder validates and builds the variants of one revision. Variants share the components in which they do not differ.
type Builder struct {
	*variants
	Found      map[string]Definitions
	checker    Checker
	now        func() time.Time
	components *lru.Cache
	// Built are the variants of the selected clusters, by the key of their inputs.
	Built map[string]*Variant
}

// componentBuild is the result of building one distinct component: its content or a problem.
type componentBuild struct {
	content *dispatch.Content
	problem *Problem
	// retry is when it is validated again, after delay. It is zero if the result is final.
	retry time.Time
	delay time.Duration
}

// Variant is what clusters with the same inputs get. If it is blocked, its objects have only names.
type Variant struct {
	Objects []rollout.Object
	Blocked *Problem
	// retry is the retry time of the component that blocks the variant.
	retry time.Time
}

// NewBuilder returns a builder for an Application whose definitions are loaded.
func NewBuilder(resolver *variants, defs map[string]Definitions, checker Checker, now func() time.Time) *Builder {
	if resolver != nil {
		resolver.overrides.KeepsNullValues = func(component corev1alpha1.ApplicationComponent) bool {
			return override.KeepsNullValues(defs[component.Name].Components[component.Type])
		}
	}
	return &Builder{variants: resolver, Found: defs, checker: checker, now: now, components: lru.New(maxCachedComponents)}
}

func (b *Builder) isDue(retry time.Time) bool {
	return !retry.IsZero() && !b.now().Before(retry)
}

// Variant validates and builds what the clusters with these inputs get.
func (b *Builder) Variant(ctx context.Context, in Inputs) (*Variant, error) {
	app, problem := b.Resolve(in)
	if problem != nil {
		return b.blocked(in, problem), nil
	}
	built := make(map[string]*dispatch.Content, len(app.Spec.Components))
	for _, component := range app.Spec.Components {
		result, err := b.buildComponent(ctx, app, component)
		if err != nil {
			return nil, err
		}
		if result.problem != nil {
			blocked := b.blocked(in, result.problem)
			blocked.retry = result.retry
			return blocked, nil
		}
		built[component.Name] = result.content
	}
	ordered, _ := rollout.Order(Objects(app, built))
	return &Variant{Objects: ordered}, nil
}

func (b *Builder) blocked(in Inputs, problem *Problem) *Variant {
	app := b.shapeOf(in.Overrides).app
	if app == nil {
		app = b.App
	}
	return &Variant{Objects: Objects(app, nil), Blocked: problem}
}

func (b *Builder) buildComponent(ctx context.Context, app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) (componentBuild, error) {
	key := digestOf(component)
	cached, found := b.components.Get(key)
	last, _ := cached.(componentBuild)
	if found && !b.isDue(last.retry) {
		return last, nil
	}
	problem, err := b.validate(ctx, app, component, b.checker)
	if err != nil {
		return componentBuild{}, err
	}
	result := componentBuild{problem: problem}
	if problem != nil && problem.Reason == condition.ReasonEvaluationExceeded {
		result.delay = min(max(2*last.delay, FirstRetry), longestRetry)
		result.retry = b.now().Add(result.delay)
	}
	if problem == nil {
		if result.content, err = ContentOf(app, component, b.Found[component.Name]); err != nil {
			return componentBuild{}, err
		}
		if err := result.content.CheckSize(); err != nil {
			result.problem = &Problem{condition.ReasonTooLarge, fmt.Sprintf("component %q: %s", component.Name, err)}
		}
	}
	b.components.Add(key, result)
	return result, nil
}

func digestOf(component corev1alpha1.ApplicationComponent) [sha256.Size]byte {
	encoded, _ := json.Marshal(component) // it was decoded from JSON
	return sha256.Sum256(encoded)
}

func (b *Builder) validate(ctx context.Context, app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, checker Checker) (*Problem, error) {
	broken := map[string]Problem{}
	problems, err := classifyError(component, checkComponent(ctx, app, component, b.Found[component.Name], checker), broken)
	for _, name := range slices.Sorted(maps.Keys(broken)) {
		problems = append(problems, broken[name])
	}
	if err != nil || len(problems) == 0 {
		return nil, err
	}
	all := Summarize(problems)
	return &all, nil
}

// Check validates a new spec: what all clusters have in common, each combination of overrides that one of the clusters has, and the
// overrides that none has. The values of a cluster are checked later, because they must not stop other clusters.
func (b *Builder) Check(ctx context.Context, clusters []*clusterv1.ManagedCluster) ([]Problem, error) {
	always := b.overrides.Unconditional()
	common, checker := b.shapeOf(always), b.checker
	if common.err != nil {
		return []Problem{{condition.ReasonInvalidProperties, common.err.Error()}}, nil
	}
	if len(always) < len(b.App.Spec.Overrides) {
		checker = partial{checker}
	}
	problems, err := CheckComponents(ctx, common.app, b.Found, checker)
	if err != nil || len(problems) > 0 || len(always) == len(b.App.Spec.Overrides) {
		return problems, err
	}
	report := func(location string, overrides []int, complete bool) error {
		problem, err := b.checkShape(ctx, b.shapeOf(overrides), common, complete)
		if problem != nil && !slices.ContainsFunc(problems, func(other Problem) bool { return strings.HasSuffix(other.Message, problem.Message) }) {
			problems = append(problems, Problem{problem.Reason, location + ": " + problem.Message})
		}
		return err
	}
	seen, used := sets.New[string](), sets.New(always...)
	for _, cluster := range clusters {
		overrides := b.overrides.Matching(cluster.Name, cluster.Labels)
		if key := fmt.Sprint(overrides); !seen.Has(key) {
			seen.Insert(key)
			used.Insert(overrides...)
			if err := report(fmt.Sprintf("on cluster %s, with overrides%s", cluster.Name, key), overrides, true); err != nil {
				return nil, err
			}
		}
	}
	for i := range b.App.Spec.Overrides {
		if used.Has(i) {
			continue
		}
		if err := report(fmt.Sprintf("with overrides[%d]", i), b.applicable(always, i), false); err != nil {
			return nil, err
		}
	}
	return problems, nil
}

// applicable returns a set of overrides with which the override at index can be validated. Its patch may need a field
// that an earlier override adds.
func (b *Builder) applicable(always []int, index int) []int {
	for earlier := index; earlier >= 0; earlier-- {
		if overrides := sets.List(sets.New(always...).Insert(earlier, index)); b.shapeOf(overrides).err == nil {
			return overrides
		}
	}
	return sets.List(sets.New(always...).Insert(index))
}

// checkShape returns the first problem of a shape. Unless it is complete, other overrides may still add required properties.
func (b *Builder) checkShape(ctx context.Context, shaped, common shape, complete bool) (*Problem, error) {
	if shaped.err != nil {
		return &Problem{condition.ReasonInvalidProperties, shaped.err.Error()}, nil
	}
	for _, component := range shaped.app.Spec.Components {
		isChecked := func(other corev1alpha1.ApplicationComponent) bool {
			return other.Name == component.Name && digestOf(other) == digestOf(component)
		}
		var result componentBuild
		var err error
		if complete {
			result, err = b.buildComponent(ctx, shaped.app, component)
		} else if !slices.ContainsFunc(common.app.Spec.Components, isChecked) {
			result.problem, err = b.validate(ctx, shaped.app, component, partial{b.checker})
		}
		if err != nil || result.problem != nil {
			return result.problem, err
		}
	}
	return nil, nil
}

// partial is a Checker that ignores missing required properties.
type partial struct{ Checker }

func (p partial) Check(ctx context.Context, work evaluate.Work) error {
	err := p.Checker.Check(ctx, work)
	propertiesErr := (*evaluate.PropertiesError)(nil)
	if !errors.As(err, &propertiesErr) {
		return err
	}
	if remaining := (&openProperties{open: []string{""}}).withoutOpen(propertiesErr.Err); remaining != nil {
		return &evaluate.PropertiesError{Err: remaining}
	}
	return nil
}

// BuildAll builds the variants for inputs, by their keys, and forgets the others.
func (b *Builder) BuildAll(ctx context.Context, wanted map[string]Inputs) error {
	built, missing := make(map[string]*Variant, len(b.Built)), map[string]Inputs{}
	for key, in := range wanted {
		if cached := b.Built[key]; cached != nil && !b.isDue(cached.retry) {
			built[key] = cached
		} else {
			missing[key] = in
		}
	}
	var mutex sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, key := range slices.Sorted(maps.Keys(missing)) {
		group.Go(func() error {
			result, err := b.Variant(ctx, missing[key])
			mutex.Lock()
			defer mutex.Unlock()
			built[key] = result
			return err
		})
	}
	b.Built = built // after an error, the next attempt continues
	return group.Wait()
}

// NextRetry returns the earliest time at which a built variant must be validated again, or zero.
func (b *Builder) NextRetry() (next time.Time) {
	for _, built := range b.Built {
		next = rollout.Earlier(next, built.retry)
	}
	return next
}
