package ocm

import (
	"context"
	"slices"
	"sync"
	"time"

	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

var _ dispatch.GateDispatcher = (*Dispatcher)(nil)

// heartbeats tracks each cluster's last answer and pending query. All times come from this process's clock, so clock
// skew does not matter. After a restart, all clusters are queried again.
type heartbeats struct {
	// ttl is how long an answer opens any gate.
	ttl       time.Duration
	mutex     sync.Mutex
	byCluster map[string]*heartbeat
}

// heartbeat is the liveness state of one cluster.
type heartbeat struct {
	ttl time.Duration
	// sending prevents concurrent callers from sending duplicate queries. If one fails to send, the next retries.
	sending sync.Mutex
	// mutex guards the fields below, and is only held briefly.
	mutex  sync.Mutex
	query  *dispatch.Delivery // the last query
	opened time.Time          // when the query was sent; zero once it is answered
	// asked is when the newest answered query was sent, and answered is when the newest answer arrived.
	asked, answered time.Time
	// writes are the times of this process's recent writes to the cluster, whose feedback has not arrived.
	writes []time.Time
}

func (h *heartbeats) forCluster(cluster string) *heartbeat {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if h.byCluster == nil {
		h.byCluster = map[string]*heartbeat{}
	}
	if h.byCluster[cluster] == nil {
		h.byCluster[cluster] = &heartbeat{ttl: h.ttl}
	}
	return h.byCluster[cluster]
}

// recordWrite records that a work is being written to the cluster.
func (h *heartbeat) recordWrite(now time.Time) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.writes = slices.DeleteFunc(h.writes, func(at time.Time) bool { return now.Sub(at) >= dispatch.MaxAnswerHolds })
	h.writes = append(h.writes[max(len(h.writes)-maxWrites+1, 0):], now)
}

// maxWrites bounds the writes to a cluster that are remembered. Forgetting one costs at most a query.
const maxWrites = 128

// indexOf returns the index of a recent write of this process, or -1. Others do not count: a previous leader whose clock was ahead
// leaves old works that look new. The caller holds the mutex.
func (h *heartbeat) indexOf(written, now time.Time) int {
	return slices.IndexFunc(h.writes, func(at time.Time) bool {
		return at.UnixMicro() == written.UnixMicro() && !at.After(now) && now.Sub(at) < dispatch.MaxAnswerHolds
	})
}

// recordArrival counts the first healthy feedback for a write as an answer that arrives now.
func (h *heartbeat) recordArrival(written, now time.Time) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if i := h.indexOf(written, now); i >= 0 {
		h.asked, h.answered = later(h.asked, h.writes[i]), later(h.answered, now)
		h.writes = slices.Delete(h.writes, i, i+1)
	}
}

// recordHealthy counts healthy feedback with an unknown arrival time as an answer at the time of its write.
func (h *heartbeat) recordHealthy(written, now time.Time) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if i := h.indexOf(written, now); i >= 0 && now.Sub(h.writes[i]) < h.ttl {
		h.asked, h.answered = later(h.asked, h.writes[i]), later(h.answered, h.writes[i])
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// opens reports whether a gate accepts the cluster's last answer.
func (h *heartbeat) opens(gate dispatch.Gate, now time.Time) bool {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	valid := h.ttl
	if !gate.Asking.IsZero() && !h.answered.Before(gate.Asking) {
		valid = dispatch.MaxAnswerHolds
	}
	age := now.Sub(h.answered)
	return age >= 0 && age < valid && !h.asked.Before(gate.WaitEnded)
}

func (h *heartbeat) open(query *dispatch.Delivery, now time.Time) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.query, h.opened = query, now
}

// close records the answer to the pending query, if any. The caller holds the mutex.
func (h *heartbeat) close(now time.Time) {
	if !h.opened.IsZero() {
		h.asked, h.answered, h.opened = later(h.asked, h.opened), now, time.Time{}
	}
}

// pendingQuery returns the unanswered query, or nil.
func (h *heartbeat) pendingQuery() *dispatch.Delivery {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if h.opened.IsZero() {
		return nil
	}
	return h.query
}

// IsAnswer reports whether a work's status answers the last heartbeat.
func (p *Dispatcher) IsAnswer(work *workv1.ManifestWork) bool {
	state := p.heartbeats.forCluster(work.Namespace)
	state.mutex.Lock()
	defer state.mutex.Unlock()
	if state.query == nil || !hasContent(work, state.query.Content) || !dispatch.IsHealthy(work) {
		return false
	}
	state.close(p.now())
	return true
}

func hasContent(work *workv1.ManifestWork, content *dispatch.Content) bool {
	return work.Name == content.WorkName() && content.Is(work.Annotations[dispatch.ContentHashAnnotation])
}

// Answers reports whether the cluster's work agent and Wheelwright agent have answered within Options.AnswerHolds. If
// not, it sends a heartbeat unless one is pending. The answer arrives as a work event for which IsAnswer is true.
func (p *Dispatcher) Answers(ctx context.Context, cluster string) (bool, error) {
	return p.AnswersFor(ctx, cluster, dispatch.Gate{})
}

// AnswersFor is Answers for a gate. All gates share one pending query per cluster, even if it is too old for this gate:
// with polling work agents, gates that replaced each other's queries might never get an answer.
func (p *Dispatcher) AnswersFor(ctx context.Context, cluster string, gate dispatch.Gate) (bool, error) {
	state := p.heartbeats.forCluster(cluster)
	if state.opens(gate, p.now()) {
		return true, nil
	}
	state.sending.Lock()
	defer state.sending.Unlock()
	if query := state.pendingQuery(); query != nil {
		feedback, err := p.Read(ctx, *query)
		if err == nil && feedback.Reason == dispatch.ReasonNotDispatched { // or the cache does not show it yet
			feedback, err = p.ReadLive(ctx, *query)
		}
		if err != nil {
			return false, err
		}
		if feedback.State == dispatch.Healthy {
			state.mutex.Lock()
			state.close(p.now())
			state.mutex.Unlock()
		} else if feedback.Reason != dispatch.ReasonNotDispatched {
			return false, nil
		}
	}
	if state.opens(gate, p.now()) {
		return true, nil
	}
	return false, p.sendHeartbeat(ctx, cluster, state)
}

func (p *Dispatcher) sendHeartbeat(ctx context.Context, cluster string, state *heartbeat) error {
	addon, err := p.addonOf(ctx, cluster)
	if err != nil || addon == nil { // no addon, no agent
		return err
	}
	now := p.now()
	query, err := newQuery(addon, corev1alpha1.QuestionAlive, now)
	if err != nil {
		return err
	}
	state.open(query, now) // before it is written, since the answer can come before the write returns
	// A cluster that accepts no new deliveries can still answer while its agent runs.
	return p.deliver(ctx, *query, func() error { return nil })
}
