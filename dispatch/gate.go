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

// Gate says which answers of a cluster a decision accepts as proof that it is alive. Its times are from the clock of this process. The zero
// value accepts any recent answer.
type Gate struct {
	// WaitEnded is when the soak or approval that precedes the gate ended. Answers to earlier questions do not count.
	WaitEnded time.Time
	// Asking is since when the gate lacks nothing but answers. Those that arrive from then on stay valid for MaxAnswerHolds. Otherwise, slow
	// feedback or a busy hub would let the first answer expire before the last one is read.
	Asking time.Time
}

// GateDispatcher is a Dispatcher that can tell answers apart by when they were asked for and given.
type GateDispatcher interface {
	// AnswersFor is Dispatcher.Answers for a gate.
	AnswersFor(ctx context.Context, cluster string, gate Gate) (bool, error)
}
