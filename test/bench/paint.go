package main

import (
	"context"
	"fmt"
	"time"

	"github.com/chromedp/chromedp"
)

// firstPaintScript evaluates to the milliseconds from navigation to first paint.
const firstPaintScript = `new Promise(done => new PerformanceObserver(list => done(list.getEntries()[0].startTime)).observe({type: "paint", buffered: true}))`

// timePaint measures the first paint of the fleet page in Chromium. The floor is an almost empty page.
func (d *dashboardSession) timePaint(ctx context.Context) (record, error) {
	allocator, cancel := chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, chromedp.WindowSize(1400, 900))...)
	defer cancel()
	tab, closeTab := chromedp.NewContext(allocator)
	defer closeTab()
	if err := chromedp.Do(tab, chromedp.Navigate(d.link)); err != nil {
		return record{}, fmt.Errorf("starting Chromium: %w", err)
	}
	took := map[string][]time.Duration{}
	for range pageLoads {
		for _, path := range []string{"/", "/no-such-page"} {
			if err := chromedp.Do(tab, chromedp.Navigate(d.address+path)); err != nil {
				return record{}, err
			}
			millis, err := chromedp.Run(tab, chromedp.Evaluate[float64](firstPaintScript, chromedp.EvalAwaitPromise))
			if err != nil {
				return record{}, err
			}
			took[path] = append(took[path], time.Duration(millis*float64(time.Millisecond)))
		}
	}
	return measured("dashboard-first-paint", percentile(took["/"], 90), "ms").
		withFloor(percentile(took["/no-such-page"], 90), "a Not Found page").atMost(1000), nil
}
