package dispatch

import (
	"context"
	"time"
)

const (
	// DefaultAnswerHolds is how long a cluster's answer opens any gate, unless the hub is configured otherwise.
	DefaultAnswerHolds = 10 * time.Second
	// MaxAnswerHolds is how long an answer stays valid for a gate that was waiting for it.
	MaxAnswerHolds = 5 * time.Minute
)

// Gate selects the answers that a decision accepts as proof that a cluster is alive. Its times come from this process's
// clock. The zero value accepts any recent answer.
type Gate struct {
	// WaitEnded is when the soak or approval that precedes the gate ended. Answers to earlier queries do not count.
	WaitEnded time.Time
	// Asking is when the gate began to wait only for answers. Later answers stay valid for MaxAnswerHolds. Otherwise,
	// slow feedback or a busy hub could let the first answer expire before the last one is read.
	Asking time.Time
}

// GateDispatcher is a Dispatcher that filters answers by when they were requested and received.
type GateDispatcher interface {
	// AnswersFor is Dispatcher.Answers for a gate.
	AnswersFor(ctx context.Context, cluster string, gate Gate) (bool, error)
}
