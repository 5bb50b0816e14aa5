package ui

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/dashboard"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// A page shows when it lost its connection, and recovers when the server returns.
func TestLostConnection(t *testing.T) {
	hubClient, err := live.Connect(shared.hubConfig)
	testkit.Must(t, err)
	viewer, err := dashboard.NewViewer(t.Context(), hubClient, "")
	testkit.Must(t, err)
	pages, err := dashboard.Handler(func(*http.Request) (*dashboard.Viewer, error) { return viewer, nil })
	testkit.Must(t, err)
	unavailable := atomic.Bool{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if unavailable.Load() { // simulate a proxy's sign-in page
			_, _ = io.WriteString(w, "<h1>Sign in</h1>")
			return
		}
		pages.ServeHTTP(w, r)
	}))
	address := server.Listener.Addr().String()
	ctx, closeTab := chromedp.NewContext(shared.browser) // not tab, because the failed connection logs console errors
	defer closeTab()
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	do(t, ctx, chromedp.Navigate(server.URL+"/applications"), until(`document.getElementById("connection").textContent === "live"`))
	unavailable.Store(true)
	do(t, ctx, chromedp.Evaluate[chromedp.Void]("void refresh()"), until(`document.getElementById("connection").textContent.startsWith("connection lost; this is from ")`))
	if title := read[string](t, ctx, `document.querySelector("#main h1")?.textContent ?? ""`); title != "Applications" {
		t.Errorf("the proxy's page changed the title to %q", title)
	}
	unavailable.Store(false)
	do(t, ctx, chromedp.Evaluate[chromedp.Void]("void refresh()"), until(`document.getElementById("connection").textContent === "live"`))
	server.CloseClientConnections()
	server.Close()
	do(t, ctx, until(`document.getElementById("connection").textContent.startsWith("connection lost; this is from ")`))
	restarted := httptest.NewUnstartedServer(pages)
	testkit.Must(t, restarted.Listener.Close())
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
	testkit.Must(t, err)
	restarted.Listener = listener
	restarted.Start()
	defer restarted.Close()
	defer restarted.CloseClientConnections()
	do(t, ctx, until(`document.getElementById("connection").textContent === "live"`))
}
