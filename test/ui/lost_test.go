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

// A page whose server has gone says so, and since when, and is live again when the server is back.
func TestALostConnectionIsSaid(t *testing.T) {
	hubClient, err := live.Connect(shared.hubConfig)
	testkit.Must(t, err)
	viewer, err := dashboard.NewViewer(t.Context(), hubClient, "")
	testkit.Must(t, err)
	pages, err := dashboard.Handler(func(*http.Request) (*dashboard.Viewer, error) { return viewer, nil })
	testkit.Must(t, err)
	isAway := atomic.Bool{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isAway.Load() { // and a proxy answers in its place
			_, _ = io.WriteString(w, "<h1>Sign in</h1>")
			return
		}
		pages.ServeHTTP(w, r)
	}))
	address := server.Listener.Addr().String()
	ctx, end := chromedp.NewContext(shared.browser) // whose console may have errors: the connection fails
	defer end()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	do(t, ctx, chromedp.Navigate(server.URL+"/applications"), until(`document.getElementById("connection").textContent === "live"`))
	isAway.Store(true)
	do(t, ctx, chromedp.Evaluate[chromedp.Void]("void refresh()"), until(`document.getElementById("connection").textContent.startsWith("connection lost; this is from ")`))
	if title := read[string](t, ctx, `document.querySelector("#main h1")?.textContent ?? ""`); title != "Applications" {
		t.Errorf("the page of a proxy has left %q", title)
	}
	isAway.Store(false)
	do(t, ctx, chromedp.Evaluate[chromedp.Void]("void refresh()"), until(`document.getElementById("connection").textContent === "live"`))
	server.CloseClientConnections()
	server.Close()
	do(t, ctx, until(`document.getElementById("connection").textContent.startsWith("connection lost; this is from ")`))
	again := httptest.NewUnstartedServer(pages)
	testkit.Must(t, again.Listener.Close())
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
	testkit.Must(t, err)
	again.Listener = listener
	again.Start()
	defer again.Close()
	defer again.CloseClientConnections()
	do(t, ctx, until(`document.getElementById("connection").textContent === "live"`))
}
