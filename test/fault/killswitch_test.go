package fault

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"

	"wheelwright.dev/wheelwright/test/gate"
)

// killPoints tracks the points at which an agent has been killed, by side effect and occurrence.
type killPoints struct {
	mutex sync.Mutex
	taken map[string]bool
}

func (p *killPoints) claim(point string) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.taken == nil {
		p.taken = map[string]bool{}
	}
	claimed := !p.taken[point]
	p.taken[point] = true
	return claimed
}

// killSwitch kills an agent at one of its side effects: an API write or a notification. No persistent state changes
// between side effects, so killing before and after each covers all cases. Their order varies, so it picks the first
// unclaimed point.
type killSwitch struct {
	points *killPoints
	// after selects whether to kill after or before the side effect.
	after bool
	kill  func()
	// killed is closed when the agent is dead.
	killed chan struct{}

	mutex   sync.Mutex
	effects []string
	dying   bool
	// disarmed prevents any further kill.
	disarmed bool
	// checkpoint is the checkpoint in the last tracker write.
	checkpoint string
}

func newKillSwitch(points *killPoints, after bool, kill func()) *killSwitch {
	return &killSwitch{points: points, after: after, kill: kill, killed: make(chan struct{})}
}

// intercept kills the agent if the side effect is at an unclaimed point. It reports whether the agent may proceed.
func (k *killSwitch) intercept(effect string, perform func()) bool {
	k.mutex.Lock()
	if k.dying || k.disarmed {
		defer k.mutex.Unlock()
		return !k.dying
	}
	k.effects = append(k.effects, effect)
	number := 0
	for _, earlier := range k.effects {
		if earlier == effect {
			number++
		}
	}
	k.dying = k.points.claim(fmt.Sprintf("%s %d", effect, number))
	dying := k.dying
	k.mutex.Unlock()
	if !dying {
		return true
	}
	if k.after {
		perform()
	}
	k.kill()
	close(k.killed)
	return false
}

// fired reports whether the agent was killed, and returns its side effects until then. It waits for a kill in progress,
// because the last effect can be visible before the agent is dead.
func (k *killSwitch) fired() (effects []string, ok bool) {
	k.mutex.Lock()
	dying := k.dying
	k.mutex.Unlock()
	if !dying {
		return nil, false
	}
	<-k.killed
	return k.effects, true
}

// disarm prevents the kill if it has not started.
func (k *killSwitch) disarm() {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	k.disarmed = true
}

// request is a gate.Fault that intercepts writes.
func (k *killSwitch) request(w http.ResponseWriter, r *http.Request, forward http.Handler) {
	if !gate.IsWrite(r) {
		forward.ServeHTTP(w, r)
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		gate.Drop()
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	effect := describe(r, body)
	if effect == effectTracker && k.changesCheckpoint(body) {
		effect = effectCheckpoint
	}
	if !k.intercept(effect, func() { gate.ForwardUnseen(r, forward) }) {
		gate.Drop()
	}
	forward.ServeHTTP(w, r)
}

// changesCheckpoint distinguishes a write of the workflow's checkpoint from one that records objects.
func (k *killSwitch) changesCheckpoint(body []byte) bool {
	var tracker struct {
		Spec struct{ Checkpoint map[string]any }
	}
	if json.Unmarshal(body, &tracker) != nil || tracker.Spec.Checkpoint == nil {
		return false
	}
	k.mutex.Lock()
	defer k.mutex.Unlock()
	last := k.checkpoint
	k.checkpoint = fmt.Sprint(tracker.Spec.Checkpoint) // with sorted keys
	return k.checkpoint != last
}

// notification is a receiver hook that intercepts notifications. They count as received even without a response.
func (k *killSwitch) notification(respond func()) {
	if !k.intercept(effectNotify, respond) {
		gate.Drop()
	}
	respond()
}

// Side effects of an agent.
const (
	effectStatus        = "status"
	effectFinalizer     = "finalizer"
	effectTracker       = "tracker"
	effectCheckpoint    = "checkpoint"
	effectTrackerDelete = "tracker deleted"
	effectApply         = "apply"
	effectDelete        = "delete"
	effectHelm          = "Helm"
	effectNotify        = "notification"
	effectJob           = "Job" // followed by the step name
	effectJobExpiry     = "Job's time to live"
)

// describe classifies a request as a side effect.
func describe(r *http.Request, body []byte) string {
	path := r.URL.Path
	switch {
	case strings.HasSuffix(path, "/status"):
		return effectStatus
	case strings.Contains(path, "/components/"):
		return effectFinalizer
	case strings.Contains(path, "/resourcetrackers") && r.Method == http.MethodDelete:
		return effectTrackerDelete
	case strings.Contains(path, "/resourcetrackers"):
		return effectTracker
	case strings.Contains(path, "/jobs/"):
		return effectJobExpiry
	case strings.HasSuffix(path, "/jobs"):
		for _, step := range []string{"before", "behind", "undo"} {
			if bytes.Contains(body, []byte(step)) {
				return effectJob + " " + step
			}
		}
	case r.URL.Query().Get("fieldManager") == "wheelwright-agent":
		return effectApply
	case strings.Contains(path, "/secrets") || strings.HasSuffix(path, "-chart") || bytes.Contains(body, []byte("-chart")):
		return effectHelm
	case r.Method == http.MethodDelete:
		return effectDelete
	}
	return r.Method + " " + path
}
