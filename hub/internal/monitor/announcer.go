package monitor

import (
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/state"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	"wheelwright.dev/wheelwright/shared/condition"
)

type outputs struct {
	recorder record.EventRecorder
	log      logr.Logger
	now      func() time.Time
}

// announcer handles the events of one informer, which calls it from one goroutine.
type announcer[T client.Object] struct {
	outputs
	kind      string
	summarize func(T) state.Summary
	// changed and gated hold the start times of the deliveries and gate waits in progress.
	changed, gated map[types.UID]time.Time
}

func newAnnouncer[T client.Object](out outputs, kind string, summarize func(T) state.Summary) *announcer[T] {
	return &announcer[T]{outputs: out, kind: kind, summarize: summarize, changed: map[types.UID]time.Time{}, gated: map[types.UID]time.Time{}}
}

// OnAdd skips what an earlier leader has announced. Other objects have a status only if the watch was interrupted.
func (a *announcer[T]) OnAdd(added any, isInInitialList bool) {
	if object := added.(T); !isInInitialList {
		a.announce(object, state.Summary{}, a.summarize(object))
	}
}

func (a *announcer[T]) OnUpdate(old, updated any) {
	before, after := old.(T), updated.(T)
	if before.GetUID() != after.GetUID() { // it was replaced while the watch was interrupted
		a.OnDelete(before)
		a.OnAdd(after, false)
		return
	}
	a.announce(after, a.summarize(before), a.summarize(after))
}

func (a *announcer[T]) OnDelete(deleted any) {
	if missed, ok := deleted.(toolscache.DeletedFinalStateUnknown); ok {
		deleted = missed.Obj
	}
	if object, ok := deleted.(T); ok {
		delete(a.changed, object.GetUID())
		delete(a.gated, object.GetUID())
		a.log.Info("deleted", "kind", a.kind, "namespace", object.GetNamespace(), "name", object.GetName())
	}
}

func (a *announcer[T]) announce(object T, before, after state.Summary) {
	for _, entered := range state.Changes(before, after) {
		typ, message := corev1.EventTypeNormal, condition.Message(entered.Message)
		if entered.IsWarning() {
			typ = corev1.EventTypeWarning
		}
		a.recorder.Event(object, typ, entered.Reason, message)
		a.log.Info("state changed", "kind", a.kind, "namespace", object.GetNamespace(), "name", object.GetName(),
			"state", entered.Name, "type", typ, "reason", entered.Reason, "message", message)
		metrics.StateChanges.WithLabelValues(a.kind, entered.Name).Inc()
	}
	a.measure(object.GetUID(), before, after)
}

func (a *announcer[T]) measure(uid types.UID, before, after state.Summary) {
	now := a.now()
	if after.Change != before.Change {
		delete(a.changed, uid)
		if !after.Delivered {
			a.changed[uid] = now
		}
	}
	if began, known := a.changed[uid]; known && after.Delivered {
		metrics.DeliveryDuration.WithLabelValues(a.kind).Observe(now.Sub(began).Seconds())
		delete(a.changed, uid)
	}
	if after.Gate == before.Gate && after.Stage == before.Stage {
		return
	}
	if began, known := a.gated[uid]; known {
		metrics.GateWait.WithLabelValues(before.Gate).Observe(now.Sub(began).Seconds())
		delete(a.gated, uid)
	}
	if after.Gate != "" {
		a.gated[uid] = now
	}
}
