package helm

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	"wheelwright.dev/wheelwright/internal/platform/objectwatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	parallelReads = 8
	// assessTimeout keeps an unresponsive API from blocking a worker. The next assessment continues with the remaining objects.
	assessTimeout = time.Minute
)

// Monitor assesses the health of the releases that Components own, and corrects their drift. It reads an object from the API server
// once per revision and after each watch event, so a result is never older than Helm's last write, and an idle release costs no
// requests. It is safe for concurrent use, but calls for one Component must not overlap.
//
// For the objects that a revision leaves unchanged, one list of their kind can take the place of these reads.
type Monitor struct {
	helm      *Helm
	workers   reader.Workers
	hasher    keyedhash.Hasher
	agent     identity.Actor
	mapper    meta.RESTMapper
	watcher   *objectwatch.Watcher
	inspector *health.Inspector
	reverts   *takeover.Reverts

	mutex      sync.Mutex
	queue      workqueue.TypedRateLimitingInterface[reconcile.Request]
	components map[types.UID]*monitoredComponent
}

type monitoredComponent struct {
	// current is cleared when the records may have changed.
	current  atomic.Bool
	user     string
	rules    []corev1alpha1.HealthRule
	records  []recordInfo
	releases []*monitoredRelease
	watches  []*objectwatch.Subscription
}

// Subject is the Component whose releases are assessed.
type Subject struct {
	Component workflow.Component
	// Runs records the results of Jobs. If it is nil, a Job that is gone is missing.
	Runs *jobrun.Runs
	// Actor reads and repairs the objects.
	Actor   identity.Actor
	Ignored ignore.Fields
	// HealthRules are the user's rules for the objects of the releases.
	HealthRules []corev1alpha1.HealthRule
	// Repair allows drift correction and tests for the releases that request them.
	Repair bool
	// KeepDrift pauses drift correction, but not the tests.
	KeepDrift bool
	// ChangeID and Attempt are those of the Component's current workflow, if it has one.
	ChangeID string
	Attempt  int32
}

// NewMonitor returns the Monitor for the releases of h. It must be called before the first action runs.
func (h *Helm) NewMonitor(agent identity.Actor, processes reader.Processes) *Monitor {
	h.monitor = &Monitor{
		helm: h, workers: reader.Workers{Processes: processes}, hasher: h.hasher, reverts: takeover.NewReverts(),
		agent: agent, mapper: agent.Client.RESTMapper(), watcher: objectwatch.New(agent.Config),
		inspector: health.NewInspector(agent.Client, agent.Client.RESTMapper()), components: map[types.UID]*monitoredComponent{},
	}
	return h.monitor
}

// Start implements source.Source: it enqueues a Component when one of its releases or operations changes.
func (m *Monitor) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.queue = queue
	context.AfterFunc(ctx, m.watcher.Close)
	return nil
}

// String names the source in the controller's log.
func (m *Monitor) String() string { return "Helm releases" }

// Forget stops monitoring the releases of a Component. m may be nil.
func (m *Monitor) Forget(component types.UID) {
	if m == nil {
		return
	}
	m.mutex.Lock()
	state := m.components[component]
	delete(m.components, component)
	m.mutex.Unlock()
	if state != nil {
		cancelAll(state.watches)
		for _, monitored := range state.releases {
			monitored.close()
		}
	}
}

// Assess returns the state of the releases that a Component owns. If only some objects cannot be read or repaired, it returns both
// an assessment and an error.
func (m *Monitor) Assess(ctx context.Context, subject Subject) (*Assessment, error) {
	ctx, cancel := context.WithTimeout(ctx, assessTimeout)
	defer cancel()
	if !subject.Repair { // a successor must not have to wait for them
		m.helm.stopTests(subject.Component)
	}
	state := m.stateOf(subject.Component.UID)
	if !state.current.Swap(true) || state.user != subject.Actor.Config.Impersonate.UserName {
		if err := m.reload(ctx, subject, state); err != nil {
			state.current.Store(false)
			return nil, err
		}
	}
	rules, err := state.useRules(subject.HealthRules)
	if err != nil {
		return nil, err
	}
	// Helm writes a record before it touches objects, but the events may arrive in any order.
	unchanged := sync.OnceValues(func() (bool, error) {
		records, err := latestRecords(ctx, m.agent.Client, subject.Component)
		return slices.Equal(records, state.records), err
	})
	var group errgroup.Group
	group.SetLimit(parallelReads)
	for _, monitored := range state.releases {
		check := &releaseCheck{monitor: m, subject: subject, release: monitored, rules: rules, recordsUnchanged: unchanged}
		for _, member := range monitored.objects {
			group.Go(func() error {
				member.err = check.refresh(ctx, member)
				return nil
			})
		}
	}
	err = group.Wait()
	assessment := &Assessment{}
	for _, monitored := range state.releases {
		assessment.add(monitored)
		if monitored.isReadyForTests() {
			assessment.addTests(m.helm.testProblem(subject, monitored))
		}
		for _, member := range monitored.objects {
			err = cmp.Or(err, member.err) // in manifest order, because a changing message would cause endless status updates
		}
	}
	return assessment, err
}

// useRules compiles the rules, and discards the results that were assessed with others.
func (c *monitoredComponent) useRules(rules []corev1alpha1.HealthRule) (*assessment.Rules, error) {
	if !slices.Equal(rules, c.rules) {
		c.rules = rules
		for _, monitored := range c.releases {
			for _, member := range monitored.objects {
				member.current.Store(false)
			}
		}
	}
	return assessment.Compile(rules)
}

func (m *Monitor) stateOf(component types.UID) *monitoredComponent {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.components[component] == nil {
		m.components[component] = &monitoredComponent{}
	}
	return m.components[component]
}

// reload reads the records that have changed.
func (m *Monitor) reload(ctx context.Context, subject Subject, state *monitoredComponent) error {
	records, err := m.watchRecords(ctx, subject.Component, state)
	if err != nil {
		return err
	}
	user := subject.Actor.Config.Impersonate.UserName
	var releases []*monitoredRelease
	for _, record := range records {
		known := slices.IndexFunc(state.releases, func(monitored *monitoredRelease) bool { return monitored.record == record })
		if known >= 0 && user == state.user {
			releases = append(releases, state.releases[known])
		} else if record.status != release.StatusUninstalled {
			loaded, err := m.load(ctx, subject, record)
			if err != nil {
				return fmt.Errorf("reading revision %d of Helm release %s: %w", record.revision, record.release, err)
			}
			releases = append(releases, loaded)
		}
	}
	for _, previous := range state.releases {
		if !slices.Contains(releases, previous) {
			for _, next := range releases {
				if user == state.user {
					next.keepUnchanged(ctx, subject.Actor.Client, previous)
				}
			}
			previous.close()
		}
	}
	state.user, state.records, state.releases = user, records, releases
	return nil
}

// watchRecords returns the latest records, and watches them and their successors. It lists again after it subscribes, so that no
// change is missed.
func (m *Monitor) watchRecords(ctx context.Context, component workflow.Component, state *monitoredComponent) ([]recordInfo, error) {
	defer cancelAll(state.watches)
	state.watches = nil
	var watched []recordInfo
	for {
		records, err := latestRecords(ctx, m.agent.Client, component)
		if err != nil || slices.Equal(records, watched) {
			return records, err
		}
		for _, record := range records {
			for _, name := range []string{record.secret, recordName(record.release, record.revision+1)} {
				watch, err := m.watcher.Subscribe(ctx, m.agent.Config, corev1.SchemeGroupVersion.WithResource("secrets"),
					client.ObjectKey{Namespace: component.Namespace, Name: name}, func() { m.recordsChanged(component) })
				if err != nil {
					return nil, fmt.Errorf("watching the records of Helm release %s: %w", record.release, err)
				}
				state.watches = append(state.watches, watch)
			}
		}
		watched = records
	}
}

// recordsChanged may be called on nil.
func (m *Monitor) recordsChanged(component workflow.Component) {
	if m == nil {
		return
	}
	m.mutex.Lock()
	if state := m.components[component.UID]; state != nil {
		state.current.Store(false)
	}
	m.mutex.Unlock()
	m.enqueue(component)
}

func (m *Monitor) enqueue(component workflow.Component) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.queue != nil {
		m.queue.Add(reconcile.Request{NamespacedName: client.ObjectKey{Namespace: component.Namespace, Name: component.Name}})
	}
}

func cancelAll(watches []*objectwatch.Subscription) {
	for _, watch := range watches {
		watch.Cancel()
	}
}
