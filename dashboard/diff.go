package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/dashboard/view"
	"wheelwright.dev/wheelwright/internal/preview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

const (
	// diffHolds is how long a diff is shown again while neither its order nor a Space changes. Clusters and definitions may have.
	diffHolds = 30 * time.Second
	// diffTimeout bounds one diff, and diffPatience how long a page that refreshes itself waits for it.
	diffTimeout, diffPatience = 2 * time.Minute, 300 * time.Millisecond
	maxDiffs, parallelDiffs   = 32, 2
)

// HandlerWithDiffs is Handler, and also shows what ChangeOrders would change, until ctx ends. It renders in worker processes, so the
// program must call ServeIfWorker first thing in main.
func HandlerWithDiffs(ctx context.Context, viewer func(*http.Request) (*Viewer, error)) (http.Handler, error) {
	differ := preview.New(preview.Options{Workers: worker.Options{Size: parallelDiffs, Deadline: 30 * time.Second}})
	context.AfterFunc(ctx, differ.Close)
	return newHandler(viewer, &diffs{life: ctx, differ: differ, kept: lru.New(maxDiffs), turns: make(chan struct{}, parallelDiffs)})
}

// ServeIfWorker is evaluate.ServeIfWorker.
func ServeIfWorker() { evaluate.ServeIfWorker() }

// diffs computes the diffs of orders in the background, each with the permissions of its viewer. It downloads no charts.
type diffs struct {
	life   context.Context
	differ *preview.Differ
	turns  chan struct{}
	mutex  sync.Mutex
	kept   *lru.Cache // diffKey to *diffResult
}

type diffKey struct {
	viewer *Viewer
	order  string
}

type diffResult struct {
	// inputs identify the state of the order and the Spaces that it is for.
	inputs string
	done   chan struct{}
	// stale is shown until done is closed. It is for the same inputs, or nil.
	stale *view.Diff
	diff  *view.Diff
	ended time.Time
}

// of returns the diff of an order, or one that says that it is not ready when ctx ends. It is nil if there is nothing to show.
func (d *diffs) of(ctx context.Context, viewer *Viewer, order *changev1alpha1.ChangeOrder) *view.Diff {
	if d == nil || order.Status.Workflow == nil || order.Status.Phase.HasEnded() {
		return nil
	}
	result := d.start(viewer, order)
	select {
	case <-result.done:
		return result.diff
	case <-ctx.Done():
	}
	if result.stale != nil {
		return result.stale
	}
	return &view.Diff{Problem: "The changes are being computed."}
}

func (d *diffs) start(viewer *Viewer, order *changev1alpha1.ChangeOrder) *diffResult {
	key, next := diffKey{viewer, string(order.UID)}, &diffResult{inputs: inputsOf(viewer, order), done: make(chan struct{})}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if found, known := d.kept.Get(key); known && found.(*diffResult).inputs == next.inputs {
		last := found.(*diffResult)
		if last.ended.IsZero() || time.Since(last.ended) < diffHolds {
			return last
		}
		next.stale = last.diff
	}
	d.kept.Add(key, next)
	go func() {
		next.diff = d.compute(viewer, order, func() bool { found, _ := d.kept.Get(key); return found == next })
		d.mutex.Lock()
		next.ended = time.Now()
		d.mutex.Unlock()
		close(next.done)
		viewer.State.Notify()
	}()
	return next
}

func (d *diffs) compute(viewer *Viewer, order *changev1alpha1.ChangeOrder, isWanted func() bool) (diff *view.Diff) {
	d.turns <- struct{}{}
	defer func() {
		<-d.turns
		if cause := recover(); cause != nil { // net/http recovers only the goroutines of requests
			diff = &view.Diff{Problem: fmt.Sprintf("The changes cannot be shown: internal error: %v", cause)}
		}
	}()
	if !isWanted() {
		return &view.Diff{Problem: "The order has changed meanwhile: reload the page."}
	}
	ctx, cancel := context.WithTimeout(d.life, diffTimeout)
	defer cancel()
	report, err := d.differ.Order(ctx, viewer.Client, order)
	if err != nil {
		return &view.Diff{Problem: fmt.Sprintf("The changes cannot be shown: %v", err)}
	}
	return view.NewDiff(report, order.Status.Next)
}

func inputsOf(viewer *Viewer, order *changev1alpha1.ChangeOrder) string {
	var inputs strings.Builder
	fmt.Fprint(&inputs, order.Generation, order.Status.Contents, order.Status.Next)
	for _, held := range order.Status.Held {
		fmt.Fprint(&inputs, held.Space, held.PackageRevision, held.Reason)
	}
	for _, stage := range order.Status.Stages {
		fmt.Fprint(&inputs, stage.Members, stage.Taken, stage.Healthy)
		for _, name := range slices.Concat(stage.Spaces, stage.Joined) {
			if space, found := viewer.State.Spaces.Get(order.Namespace, name); found && space.Status.Release != nil {
				fmt.Fprint(&inputs, space.Generation, space.Status.Release.UID)
			}
		}
	}
	return inputs.String()
}

// order is the page of an order, with its diff. The page is refreshed when that is ready.
func (d *diffs) order(viewer *Viewer, r *http.Request) (page, error) {
	made, err := order(viewer, r)
	if shown, ok := made.Value.(view.Order); ok && err == nil {
		ctx, cancel := context.WithTimeout(r.Context(), diffPatience)
		defer cancel()
		shown.Diff = d.of(ctx, viewer, shown.ChangeOrder)
		made.Value = shown
	}
	return made, err
}

// confirm is the page that asks for a confirmation. It waits for the diff of what is approved, because it is never refreshed.
func (d *diffs) confirm(viewer *Viewer, r *http.Request) (page, error) {
	made, err := confirm(viewer, r)
	if asked, ok := made.Value.(Question); ok && err == nil && asked.Kind == "changeorder" && asked.Verb == "approve" {
		if order, found := viewer.State.Orders.Get(asked.Namespace, asked.Name); found {
			asked.Diff = d.of(r.Context(), viewer, order)
			made.Value = asked
		}
	}
	return made, err
}
