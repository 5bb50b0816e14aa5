package ui

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

// tab opens a browser tab, and fails the test on any console error, such as a Content Security Policy violation.
func tab(t *testing.T, width, height int64, scheme string) context.Context {
	t.Helper()
	ctx, closeTab := chromedp.NewContext(shared.browser)
	messages, stopped := chromedp.Console(ctx), make(chan struct{})
	go func() {
		defer close(stopped)
		for message, err := range messages {
			if err == nil && (message.IsException() || message.Type == "error") {
				t.Errorf("console error: %s", message)
			}
		}
	}()
	t.Cleanup(func() {
		closeTab()
		<-stopped
	})
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	t.Cleanup(cancel)
	do(t, ctx, chromedp.EmulateViewport(width, height))
	_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
	testkit.Must(t, err)
	return ctx
}

func do(t *testing.T, ctx context.Context, steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	testkit.Must(t, chromedp.Do(ctx, steps...))
}

// read evaluates script in the page and returns the result.
func read[T any](t *testing.T, ctx context.Context, script string) T {
	t.Helper()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](script))
	testkit.Must(t, err)
	return value
}

func address(path string) string {
	link, err := url.Parse(shared.link)
	if err != nil {
		panic(err) // the link has already been opened
	}
	return "http://" + link.Host + path
}

// screenshot saves a screenshot of a tab.
func screenshot(t *testing.T, ctx context.Context, name string) {
	t.Helper()
	image, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	testkit.Must(t, err)
	testkit.Must(t, os.MkdirAll("pictures", 0o755))
	testkit.Must(t, os.WriteFile(filepath.Join("pictures", name+".png"), image, 0o600))
}

// Each page renders its content without errors or horizontal overflow, on a laptop and a phone.
func TestPages(t *testing.T) {
	for name, page := range map[string]struct{ path, shows string }{
		"fleet":        {"/", "Needs attention"},
		"cluster":      {"/clusters/prod-eu", "shop-prod"},
		"applications": {"/applications", "service-07"},
		"application":  {"/applications/shop-prod/shop", "History"},
		"many":         {"/applications/fleet/service-07", "3 progressing"},
		"difference":   {"/applications/shop-prod/shop?revision=2", "image"},
		"changes":      {"/changes", "less-memory-back"},
		"change":       {"/changes/team/more-memory", "staging cannot run it"},
		"complete":     {"/changes/team/new-image", "evidence of"},
		"waiting":      {"/changes/team/less-memory-again", "is waiting for promotion"},
		"deployments":  {"/deployments", "lacks revision 2"},
		"space":        {"/spaces/store/checkout", "checkout-2.1.0"},
		"variant":      {"/spaces/store/checkout-prod", "checkout-2.0.3"},
		"rejected":     {"/applications/store/bad-manifests", "Objects"},
		"objects":      {"/applications/shop-prod/shop/objects", "rendered from the current spec"},
		"approval":     {"/changes/store/checkout-2", "Reject for prod"},
		"valds":        {"/vald", "fleet/search"},
		"vald":         {"/vald/fleet/search", "Agents"},
		"packages":     {"/packages", "shop-prod"},
		"package":      {"/packages/team/shop.shop.new-image", "Differences from"},
		"unhealthy":    {"/clusters/" + simulated.Names(clusters)[400], "progressing"},
		"confirm":      {"/do/application/shop-prod/shop/pause", "No further cluster"},
	} {
		for _, screen := range []struct {
			name          string
			width, height int64
			scheme        string
		}{{"", 1400, 900, "light"}, {"-dark", 1400, 900, "dark"}, {"-phone", 390, 800, "light"}} {
			t.Run(name+screen.name, func(t *testing.T) {
				ctx := tab(t, screen.width, screen.height, screen.scheme)
				do(t, ctx, chromedp.Navigate(address(page.path)), chromedp.WaitVisible(chromedp.CSS("h1")))
				screenshot(t, ctx, name+screen.name)
				if text := read[string](t, ctx, `document.getElementById("main").textContent`); !strings.Contains(text, page.shows) {
					t.Errorf("the page does not show %q: %s", page.shows, text)
				}
				if read[bool](t, ctx, "document.documentElement.scrollWidth > innerWidth") {
					t.Error("the page is wider than the screen")
				}
			})
		}
	}
}

// A thousand clusters fit on one screen.
func TestFleetFitsOneScreen(t *testing.T) {
	ctx := tab(t, 1400, 900, "light")
	type squares struct {
		Count  int
		Bottom float64
	}
	do(t, ctx, chromedp.Navigate(address("/")), chromedp.WaitVisible(chromedp.CSS(".squares a")))
	got := read[squares](t, ctx, `(() => {
		const all = [...document.querySelectorAll(".squares a")];
		return {Count: all.length, Bottom: Math.max(...all.map(a => a.getBoundingClientRect().bottom))};
	})()`)
	if got.Count < clusters || got.Bottom > 900 {
		t.Errorf("%d clusters end at %.0f of 900 pixels", got.Count, got.Bottom)
	}
}

// Health changes appear without a reload, and the arrow keys move between clusters.
func TestLiveUpdatesAndKeyboard(t *testing.T) {
	ctx, name := tab(t, 1400, 900, "light"), simulated.Names(clusters)[200]
	square := fmt.Sprintf("document.querySelector('.squares a[href=\"/clusters/%s\"]')", name)
	do(t, ctx, chromedp.Navigate(address("/")), until(square+".className === 'healthy'"))
	do(t, ctx, chromedp.Evaluate[chromedp.Void]("window.stays = true; "+square+".focus()"))
	testkit.Must(t, reportHealth(ctx, name, false))
	do(t, ctx, until(square+".className === 'progressing'"))
	if !read[bool](t, ctx, "window.stays && document.activeElement === "+square) {
		t.Error("the page was reloaded, or has lost the focus")
	}
	testkit.Must(t, reportHealth(ctx, name, true))
	do(t, ctx, until(square+".className === 'healthy'"), chromedp.KeyEvent(kb.ArrowRight), chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(kb.ArrowUp), chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible(chromedp.CSS("h1 .health")))
	if got, want := read[string](t, ctx, "location.pathname"), "/clusters/"+simulated.Names(clusters)[201]; got != want {
		t.Errorf("the keys lead to %s, want %s", got, want)
	}
}

// An action asks for confirmation, and then runs with the user's permissions.
func TestActionConfirmation(t *testing.T) {
	ctx, app := tab(t, 1400, 900, "light"), &corev1alpha1.Application{}
	for _, verb := range []string{"Pause", "Resume"} {
		do(t, ctx, chromedp.Navigate(address("/applications/fleet/service-01")), until(`document.querySelector(".actions a")?.textContent === "`+verb+`"`),
			chromedp.Click(chromedp.CSS(".actions a")), chromedp.WaitVisible(chromedp.CSS("form button")))
		if text := read[string](t, ctx, `document.getElementById("main").textContent`); !strings.Contains(text, "wheel rollout "+strings.ToLower(verb)+" application service-01 -n fleet") {
			t.Errorf("the confirmation lacks the command: %s", text)
		}
		do(t, ctx, chromedp.Click(chromedp.CSS("form button")), chromedp.WaitVisible(chromedp.CSS("svg.bar"))) // only on the Application page
		testkit.Must(t, shared.hubClient.Get(ctx, client.ObjectKey{Namespace: "fleet", Name: "service-01"}, app))
		if app.Spec.Paused != (verb == "Pause") {
			t.Errorf("after %s, paused is %t", verb, app.Spec.Paused)
		}
	}
}

// A refresh must not replace the error page with a new confirmation, which the next click would submit.
func TestActionErrorSurvivesRefresh(t *testing.T) {
	ctx, closeTab := chromedp.NewContext(shared.browser) // not tab, because the rejection logs a console error
	defer closeTab()
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	do(t, ctx, chromedp.Navigate(address("/do/application/fleet/service-02/pause")), chromedp.WaitVisible(chromedp.CSS("form button")))
	do(t, ctx, chromedp.Evaluate[chromedp.Void](`document.querySelector("input[name=about]").value = "something else"`))
	const showsError = `document.querySelector("h1").textContent === "The request failed"`
	do(t, ctx, chromedp.Click(chromedp.CSS("form button")), chromedp.WaitVisible(chromedp.CSS("p.because + p a")), chromedp.Evaluate[chromedp.Void]("void refresh().then(() => window.refreshed = true)"))
	do(t, ctx, until("window.refreshed"))
	if !read[bool](t, ctx, showsError) {
		t.Errorf("the page shows %s", read[string](t, ctx, `document.getElementById("main").textContent`))
	}
}

// until waits until the JavaScript condition is true.
func until(condition string) chromedp.Action[chromedp.Void] {
	return chromedp.Poll[chromedp.Void](condition, chromedp.WithPollingTimeout(waitTimeout))
}
