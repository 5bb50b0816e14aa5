package ui

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// shows waits until an element that matches selector contains text.
func shows(selector, text string) chromedp.Action[chromedp.Void] {
	return until(fmt.Sprintf(`[...document.querySelectorAll(%q)].some(found => found.textContent.includes(%q))`, selector, text))
}

// confirm opens a page, clicks the button for verb and submits the confirmation. It returns the text of the
// confirmation page.
func confirm(t *testing.T, ctx context.Context, path, verb, reason string) string {
	t.Helper()
	button := chromedp.CSS(fmt.Sprintf(`.actions a[href*="/%s"]`, verb))
	do(t, ctx, chromedp.Navigate(address(path)), chromedp.WaitVisible(button), chromedp.Click(button), chromedp.WaitVisible(chromedp.CSS("form[method=post] button")))
	screenshot(t, ctx, "confirm-"+verb)
	prompt := read[string](t, ctx, `document.getElementById("main").textContent`)
	if reason != "" {
		do(t, ctx, chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`document.querySelector("input[name=reason]").value = %q`, reason)))
	}
	do(t, ctx, chromedp.Click(chromedp.CSS("form[method=post] button")), chromedp.WaitVisible(chromedp.CSS("h1 .health, .actions > a.button"))) // absent from confirmation pages
	return prompt
}

func TestMatrixShowsLaggingStages(t *testing.T) {
	ctx := tab(t, 1400, 900, "light")
	do(t, ctx, chromedp.Navigate(address("/deployments?q=store/")), shows(".matrix .decision", "needs approval"), shows(".list .failed", "failed"))
	screenshot(t, ctx, "matrix")
	got := read[[]string](t, ctx, `[...document.querySelectorAll(".matrix tbody tr")].map(line =>
		[...line.querySelectorAll(".cell")].map(cell => cell.querySelector(".version").textContent + (cell.matches(".lacking") ? " behind" : "")).join(", "))`)
	want := []string{
		"checkout-2.1.0, checkout-2.1.0, checkout-2.0.3 behind",
		"search-0.10.0, search-0.9.1 behind, search-0.9.1 behind",
		"cart-1.5.0, cart-1.5.0, cart-1.5.0",
		"web-3.2.0, web-3.2.0, web-3.2.0",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestRejectedObjectShowsCause(t *testing.T) {
	ctx := tab(t, 1300, 900, "light")
	for path, entry := range map[string]string{"/": ".attention li", "/applications": "tr", "/deployments": "tr"} {
		do(t, ctx, chromedp.Navigate(address(path)), shows(entry+":has(.health.failed)", `Invalid value: "not valid"`))
		screenshot(t, ctx, "cause"+strings.ReplaceAll(path, "/", "-"))
	}
}

func TestChangesOrderAndWordWrap(t *testing.T) {
	ctx := tab(t, 1300, 900, "light")
	do(t, ctx, chromedp.Navigate(address("/changes")), shows("tbody tr:first-child", "needs approval"), shows("tbody tr:last-child", "Complete"))
	broken := read[[]string](t, ctx, `[...document.querySelectorAll("td")].flatMap(cell => [...cell.childNodes]).filter(node => node instanceof Text).flatMap(node =>
		[...node.data.matchAll(/[A-Za-z]+/g)].filter(word => {
			const range = new Range();
			range.setStart(node, word.index);
			range.setEnd(node, word.index + word[0].length);
			return range.getClientRects().length > 1;
		}).map(word => word[0]))`)
	if len(broken) > 0 {
		t.Errorf("these words break: %q", broken)
	}
}

func TestApplicationLinks(t *testing.T) {
	ctx := tab(t, 1400, 900, "light")
	for _, link := range []struct{ selector, target, shows string }{
		{`.facts a[href^="/spaces/"]`, ".pipeline", "cart-1.5.0"},
		{`.facts a[href^="/packages/"]`, "table", "Published"},
		{`.facts a[href$="/objects"]`, ".objects details", "version: 1.5.0"},
	} {
		do(t, ctx, chromedp.Navigate(address("/applications/store/cart-prod")), chromedp.Click(chromedp.CSS(link.selector)), chromedp.WaitNotPresent(chromedp.CSS("svg.bar")),
			chromedp.WaitVisible(chromedp.CSS(link.target)), shows(link.target, link.shows))
	}
}

func TestUndoAndPauseSpace(t *testing.T) {
	ctx := tab(t, 1400, 900, "light")
	if prompt := confirm(t, ctx, "/applications/store/notes", "undo", ""); !strings.Contains(prompt, "wheel rollout undo space notes -n store") {
		t.Errorf("the confirmation lacks the command: %s", prompt)
	}
	screenshot(t, ctx, "result")
	do(t, ctx, shows("p.because", "rolls back to revision 1"), chromedp.Click(chromedp.CSS(".actions a")), chromedp.WaitVisible(chromedp.CSS(".facts")))
	do(t, ctx, shows(".facts", "notes-1.0.0"), shows("h1", "healthy"))
	for _, verb := range []string{"pause", "resume"} {
		confirm(t, ctx, "/spaces/store/notes", verb, "")
		testkit.Must(t, awaitSpace(ctx, "notes", func(space *changev1alpha1.Space) bool { return (space.Status.Pause != nil) == (verb == "pause") }))
	}
}

func TestRejectStage(t *testing.T) {
	ctx := tab(t, 1400, 900, "light")
	confirm(t, ctx, "/changes/team/less-memory-again", "reject", "not <b>today</b>")
	do(t, ctx, shows("p.because", "has rejected stage dev: not <b>today</b>"))
	confirm(t, ctx, "/changes/team/less-memory-again", "approve", "")
	do(t, ctx, shows("p.because", "is waiting for promotion"))
}
