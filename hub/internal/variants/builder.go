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

// maxPieces bounds the distinct components that are cached for one revision.
const maxPieces = 1024

// A validation that exceeded a limit is repeated after a delay that doubles: the hub may only have been overloaded.
const FirstRetry, longestRetry = 30 * time.Second, 30 * time.Minute

// Builder validates and builds the variants of one revision. Variants share the components in which they do not differ.
type Builder struct {
	*variants
	Found   map[string]Definitions
	checker Checker
	now     func() time.Time
	pieces  *lru.Cache
	// Built are the variants of the selected clusters, by the key of their inputs.
	Built map[string]*Variant
}

// piece is one distinct component: its content, or what is wrong with it.
type piece struct {
	content *dispatch.Content
	wrong   *Problem
	// retry is when it is validated again, after delay. It is zero if the result is final.
	retry time.Time
	delay time.Duration
}

// Variant is what clusters with the same inputs get. If it is blocked, its objects have only names.
type Variant struct {
	Objects []rollout.Object
	Blocked *Problem
	// retry is that of the piece that blocks it.
	retry time.Time
}

// NewBuilder returns a builder for an Application whose definitions are loaded.
func NewBuilder(of *variants, found map[string]Definitions, checker Checker, now func() time.Time) *Builder {
	if of != nil {
		of.overrides.KeepsNullValues = func(component corev1alpha1.ApplicationComponent) bool {
			return override.KeepsNullValues(found[component.Name].Components[component.Type])
		}
	}
	return &Builder{variants: of, Found: found, checker: checker, now: now, pieces: lru.New(maxPieces)}
}

func (b *Builder) isDue(retry time.Time) bool {
	return !retry.IsZero() && !b.now().Before(retry)
}

// Variant validates and builds what the clusters with these inputs get.
func (b *Builder) Variant(ctx context.Context, in Inputs) (*Variant, error) {
	app, wrong := b.Resolve(in)
	if wrong != nil {
		return b.blocked(in, wrong), nil
	}
	built := make(map[string]*dispatch.Content, len(app.Spec.Components))
	for _, component := range app.Spec.Components {
		made, err := b.piece(ctx, app, component)
		if err != nil {
			return nil, err
		}
		if made.wrong != nil {
			blocked := b.blocked(in, made.wrong)
			blocked.retry = made.retry
			return blocked, nil
		}
		built[component.Name] = made.content
	}
	ordered, _ := rollout.Order(Objects(app, built))
	return &Variant{Objects: ordered}, nil
}

func (b *Builder) blocked(in Inputs, wrong *Problem) *Variant {
	app := b.shapeOf(in.Overrides).app
	if app == nil {
		app = b.App
	}
	return &Variant{Objects: Objects(app, nil), Blocked: wrong}
}

func (b *Builder) piece(ctx context.Context, app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) (piece, error) {
	key := digestOf(component)
	known, found := b.pieces.Get(key)
	last, _ := known.(piece)
	if found && !b.isDue(last.retry) {
		return last, nil
	}
	wrong, err := b.validate(ctx, app, component, b.checker)
	if err != nil {
		return piece{}, err
	}
	made := piece{wrong: wrong}
	if wrong != nil && wrong.Reason == condition.ReasonEvaluationExceeded {
		made.delay = min(max(2*last.delay, FirstRetry), longestRetry)
		made.retry = b.now().Add(made.delay)
	}
	if wrong == nil {
		if made.content, err = ContentOf(app, component, b.Found[component.Name]); err != nil {
			return piece{}, err
		}
		if err := made.content.CheckSize(); err != nil {
			made.wrong = &Problem{condition.ReasonTooLarge, fmt.Sprintf("component %q: %s", component.Name, err)}
		}
	}
	b.pieces.Add(key, made)
	return made, nil
}

func digestOf(component corev1alpha1.ApplicationComponent) [sha256.Size]byte {
	encoded, _ := json.Marshal(component) // it was decoded from JSON
	return sha256.Sum256(encoded)
}

func (b *Builder) validate(ctx context.Context, app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, checker Checker) (*Problem, error) {
	broken := map[string]Problem{}
	wrong, err := sortProblems(component, checkComponent(ctx, app, component, b.Found[component.Name], checker), broken)
	for _, name := range slices.Sorted(maps.Keys(broken)) {
		wrong = append(wrong, broken[name])
	}
	if err != nil || len(wrong) == 0 {
		return nil, err
	}
	all := Summarize(wrong)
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
	report := func(where string, overrides []int, complete bool) error {
		wrong, err := b.checkShape(ctx, b.shapeOf(overrides), common, complete)
		if wrong != nil && !slices.ContainsFunc(problems, func(one Problem) bool { return strings.HasSuffix(one.Message, wrong.Message) }) {
			problems = append(problems, Problem{wrong.Reason, where + ": " + wrong.Message})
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

// applicable returns overrides with which one more can be tried. Its patch may need what an earlier one adds.
func (b *Builder) applicable(always []int, one int) []int {
	for earlier := one; earlier >= 0; earlier-- {
		if overrides := sets.List(sets.New(always...).Insert(earlier, one)); b.shapeOf(overrides).err == nil {
			return overrides
		}
	}
	return sets.List(sets.New(always...).Insert(one))
}

// checkShape returns the first problem of a shape. Unless it is complete, other overrides may still add required properties.
func (b *Builder) checkShape(ctx context.Context, shaped, common shape, complete bool) (*Problem, error) {
	if shaped.err != nil {
		return &Problem{condition.ReasonInvalidProperties, shaped.err.Error()}, nil
	}
	for _, component := range shaped.app.Spec.Components {
		isChecked := func(one corev1alpha1.ApplicationComponent) bool {
			return one.Name == component.Name && digestOf(one) == digestOf(component)
		}
		var made piece
		var err error
		if complete {
			made, err = b.piece(ctx, shaped.app, component)
		} else if !slices.ContainsFunc(common.app.Spec.Components, isChecked) {
			made.wrong, err = b.validate(ctx, shaped.app, component, partial{b.checker})
		}
		if err != nil || made.wrong != nil {
			return made.wrong, err
		}
	}
	return nil, nil
}

// partial is a Checker that does not miss required properties.
type partial struct{ Checker }

func (p partial) Check(ctx context.Context, work evaluate.Work) error {
	err := p.Checker.Check(ctx, work)
	given := (*evaluate.PropertiesError)(nil)
	if !errors.As(err, &given) {
		return err
	}
	if left := (&openProperties{open: []string{""}}).withoutOpen(given.Err); left != nil {
		return &evaluate.PropertiesError{Err: left}
	}
	return nil
}

// BuildAll builds the variants for inputs, by their keys, and forgets the others.
func (b *Builder) BuildAll(ctx context.Context, wanted map[string]Inputs) error {
	built, missing := make(map[string]*Variant, len(b.Built)), map[string]Inputs{}
	for key, in := range wanted {
		if known := b.Built[key]; known != nil && !b.isDue(known.retry) {
			built[key] = known
		} else {
			missing[key] = in
		}
	}
	var mutex sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, key := range slices.Sorted(maps.Keys(missing)) {
		group.Go(func() error {
			made, err := b.Variant(ctx, missing[key])
			mutex.Lock()
			defer mutex.Unlock()
			built[key] = made
			return err
		})
	}
	b.Built = built // after an error, the next attempt continues
	return group.Wait()
}

// NextRetry is when one of the built variants is to be validated again, or zero.
func (b *Builder) NextRetry() (next time.Time) {
	for _, built := range b.Built {
		next = rollout.Earlier(next, built.retry)
	}
	return next
}
