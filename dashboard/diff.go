package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/dashboard/view"
	"wheelwright.dev/wheelwright/internal/preview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

const (
	// diffTTL is how long a diff is reused while its order and Spaces are unchanged. Clusters and definitions may
	// change in that time.
	diffTTL = 30 * time.Second
	// diffTimeout limits one diff, and diffWait how long a self-refreshing page waits for it.
	diffTimeout, diffWait   = 2 * time.Minute, 300 * time.Millisecond
	maxDiffs, parallelDiffs = 32, 2
)

// HandlerWithDiffs is Handler, and also shows what ChangeOrders would change and the objects of Applications, until ctx ends. It renders
// in worker processes, so the program must call ServeIfWorker first thing in main.
func HandlerWithDiffs(ctx context.Context, viewer func(*http.Request) (*Viewer, error)) (http.Handler, error) {
	differ := preview.New(preview.Options{Workers: worker.Options{Size: parallelDiffs, Deadline: 30 * time.Second}})
	context.AfterFunc(ctx, differ.Close)
	return newHandler(viewer, &diffs{baseCtx: ctx, differ: differ, cache: lru.New(maxDiffs), slots: make(chan struct{}, parallelDiffs)})
}

// ServeIfWorker is evaluate.ServeIfWorker.
func ServeIfWorker() { evaluate.ServeIfWorker() }

// diffs computes previews in the background, each with the permissions of its viewer. It downloads no charts.
type diffs struct {
	baseCtx context.Context
	differ  *preview.Differ
	slots   chan struct{}
	mutex   sync.Mutex
	cache   *lru.Cache // diffKey to *diffEntry
}

type diffKey struct {
	viewer  *Viewer
	subject types.UID
}

// diffJob is the preview of an order or an Application.
type diffJob struct {
	subject types.UID
	// inputs identifies the state that the preview is computed from.
	inputs string
	run    func(context.Context) (*preview.Report, error)
}

// previewResult holds a report, or the reason why there is none.
type previewResult struct {
	report  *preview.Report
	problem string
}

type diffEntry struct {
	inputs string
	done   chan struct{}
	// stale is the previous result for the same inputs. It is shown until done is closed.
	stale    previewResult
	result   previewResult
	finished time.Time
}

// forOrder returns the diff of an order, or a placeholder if ctx is done first. It returns nil if there is nothing to
// show.
func (d *diffs) forOrder(ctx context.Context, viewer *Viewer, order *changev1alpha1.ChangeOrder) *view.Diff {
	if d == nil || order.Status.Workflow == nil || order.Status.Phase.HasEnded() {
		return nil
	}
	found := d.await(ctx, viewer, diffJob{order.UID, inputsOf(viewer, order), func(ctx context.Context) (*preview.Report, error) {
		return d.differ.Order(ctx, viewer.Client, order)
	}})
	if found.report == nil {
		return &view.Diff{Problem: found.problem}
	}
	return view.NewDiff(found.report, order.Status.Next)
}

// await returns the result of a job, or the stale one if ctx is done first.
func (d *diffs) await(ctx context.Context, viewer *Viewer, job diffJob) previewResult {
	entry := d.start(viewer, job)
	select {
	case <-entry.done:
		return entry.result
	case <-ctx.Done():
		return entry.stale
	}
}

func (d *diffs) start(viewer *Viewer, job diffJob) *diffEntry {
	key := diffKey{viewer, job.subject}
	next := &diffEntry{inputs: job.inputs, done: make(chan struct{}), stale: previewResult{problem: "The preview is being computed."}}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if found, known := d.cache.Get(key); known && found.(*diffEntry).inputs == next.inputs {
		last := found.(*diffEntry)
		if last.finished.IsZero() || time.Since(last.finished) < diffTTL {
			return last
		}
		next.stale = last.result
	}
	d.cache.Add(key, next)
	go func() {
		next.result = d.compute(job, func() bool { found, _ := d.cache.Get(key); return found == next })
		d.mutex.Lock()
		next.finished = time.Now()
		d.mutex.Unlock()
		close(next.done)
		viewer.State.Notify()
	}()
	return next
}

func (d *diffs) compute(job diffJob, isWanted func() bool) (found previewResult) {
	d.slots <- struct{}{}
	defer func() {
		<-d.slots
		if cause := recover(); cause != nil { // net/http recovers only the goroutines of requests
			found = previewResult{problem: fmt.Sprintf("The preview cannot be shown: internal error: %v", cause)}
		}
	}()
	if !isWanted() {
		return previewResult{problem: "The preview is outdated: reload the page."}
	}
	ctx, cancel := context.WithTimeout(d.baseCtx, diffTimeout)
	defer cancel()
	report, err := job.run(ctx)
	if err != nil {
		return previewResult{problem: fmt.Sprintf("The preview cannot be shown: %v", err)}
	}
	return previewResult{report: report}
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

// order returns the page of an order with its diff. The page refreshes when the diff is ready.
func (d *diffs) order(viewer *Viewer, r *http.Request) (page, error) {
	p, err := order(viewer, r)
	if shown, ok := p.Value.(view.Order); ok && err == nil {
		ctx, cancel := context.WithTimeout(r.Context(), diffWait)
		defer cancel()
		shown.Diff = d.forOrder(ctx, viewer, shown.ChangeOrder)
		p.Value = shown
	}
	return p, err
}

// objects returns the page with an Application's objects. It refreshes once they are rendered.
func (d *diffs) objects(viewer *Viewer, r *http.Request) (page, error) {
	key := keyOf(r)
	app, exists := viewer.State.Applications.Get(key.Namespace, key.Name)
	if !exists {
		return page{}, errMissing
	}
	found := previewResult{problem: "This server does not render objects."}
	if d != nil {
		ctx, cancel := context.WithTimeout(r.Context(), diffWait)
		defer cancel()
		inputs := fmt.Sprint(app.Generation, app.Status.AcceptedGeneration, app.Status.Counts.Clusters)
		found = d.await(ctx, viewer, diffJob{app.UID, inputs, func(ctx context.Context) (*preview.Report, error) {
			return d.differ.Inventory(ctx, viewer.Client, app)
		}})
	}
	return page{Template: "objects", Title: "Objects of " + app.Name, Value: view.NewObjects(app, found.report, found.problem)}, nil
}

// confirm returns the confirmation page. For an approval it waits for the diff, because this page never refreshes.
func (d *diffs) confirm(viewer *Viewer, r *http.Request) (page, error) {
	p, err := confirm(viewer, r)
	if prompt, ok := p.Value.(Question); ok && err == nil && prompt.Kind == "changeorder" && prompt.Verb == "approve" {
		if order, found := viewer.State.Orders.Get(prompt.Namespace, prompt.Name); found {
			prompt.Diff = d.forOrder(r.Context(), viewer, order)
			p.Value = prompt
		}
	}
	return p, err
}
