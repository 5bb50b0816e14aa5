package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/process"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

var (
	// dashboardApps is the number of Applications. Each is on a tenth of the clusters.
	dashboardApps = rounds(100, 2)
	pageLoads     = rounds(20, 2)
)

// dashboard measures the load time of the fleet page and, if Chromium is installed, its first paint.
func (h *largeHub) dashboard(ctx context.Context) ([]record, error) {
	names := simulated.Names(clusters)
	err := forEach(ctx, dashboardApps, func(ctx context.Context, n int) error {
		app := h.newApplication(fmt.Sprintf("shown-%03d", n), 1)
		first := n * (clusters - clusters/10) / dashboardApps
		app.Spec.Placement.Clusters = names[first : first+max(clusters/10, 1)]
		if err := h.hubClient.Create(ctx, app); err != nil {
			return err
		}
		return h.awaitReady(ctx, app, bulkTimeout)
	})
	if err != nil {
		return nil, err
	}
	d, err := h.startDashboard(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = d.process.Kill() }() // the fleet is about to stop
	var pages, assets, changes []time.Duration
	for range pageLoads {
		page, _, err := d.get(ctx, "/")
		if err != nil {
			return nil, err
		}
		asset, _, err := d.get(ctx, "/assets/icon.svg")
		if err != nil {
			return nil, err
		}
		pages, assets = append(pages, page), append(assets, asset)
	}
	for n := range pageLoads {
		took, err := h.timeChange(ctx, d, n%2 == 1)
		if err != nil {
			return nil, err
		}
		changes = append(changes, took)
	}
	resident, err := residentOf(d.process.Pid())
	if err != nil {
		return nil, err
	}
	results := []record{
		measured("dashboard-page", percentile(pages, 90), "ms").withFloor(percentile(assets, 90), "a small static file").atMost(1000),
		measured("dashboard-change", percentile(changes, 90), "ms").atMost(300),
		measured("dashboard-memory", resident, "MiB").atMost(200),
	}
	if _, missing := exec.LookPath("chromium"); missing != nil {
		return results, nil
	}
	paint, err := d.timePaint(ctx)
	return append(results, paint), err
}

// dashboardSession is a running dashboard and an authenticated client.
type dashboardSession struct {
	process *process.Process
	client  *http.Client
	address string
	// link opens it in a browser.
	link string
}

var link = regexp.MustCompile(`http://(\S+)/\?token=\S+`)

func (h *largeHub) startDashboard(ctx context.Context) (*dashboardSession, error) {
	kubeconfig := h.fleet.Hub().Kubeconfig
	log := filepath.Join(filepath.Dir(kubeconfig), "dashboard.log")
	started, err := process.Start(ctx, process.Spec{
		Name: "the dashboard", Path: filepath.Join(h.binaries, "wheel"), LogFile: log, Args: []string{"dashboard", "--no-open"}, Env: append(os.Environ(), "KUBECONFIG="+kubeconfig),
	})
	if err != nil {
		return nil, err
	}
	var match [][]byte
	err = wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(context.Context) (bool, error) {
		text, err := os.ReadFile(log)
		match = link.FindSubmatch(text)
		return match != nil, err
	})
	if err != nil {
		return nil, err
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		return nil, err
	}
	d := &dashboardSession{process: started, client: &http.Client{Jar: jar}, address: "http://" + string(match[1]), link: string(match[0])}
	token, err := url.Parse(string(match[0]))
	if err != nil {
		return nil, err
	}
	_, _, err = d.get(ctx, "/?"+token.RawQuery)
	return d, err
}

func (d *dashboardSession) get(ctx context.Context, path string) (time.Duration, string, error) {
	start := time.Now()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, d.address+path, nil)
	if err != nil {
		return 0, "", err
	}
	response, err := d.client.Do(request)
	if err != nil {
		return 0, "", err
	}
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("the dashboard returned %s: %s", response.Status, text)
	}
	return time.Since(start), string(text), errors.Join(err, response.Body.Close())
}

// timeChange flips the health of one component on one cluster, and measures the time from the hub's status update until
// a live page shows it.
func (h *largeHub) timeChange(ctx context.Context, d *dashboardSession, healthy bool) (time.Duration, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cluster := simulated.Names(1)[0]
	square := regexp.MustCompile(`<a class="(\w+)" href="/clusters/` + cluster + `"`)
	displayed := make(chan error, 1)
	go func() {
		displayed <- d.follow(ctx, func(page string) bool { return (square.FindStringSubmatch(page)[1] == "healthy") == healthy })
	}()
	events, err := h.hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": "shown-000"})
	if err != nil {
		return 0, err
	}
	defer events.Stop()
	work := &metav1.PartialObjectMetadata{}
	work.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	if err := h.hubClient.Get(ctx, client.ObjectKey{Namespace: cluster, Name: dispatch.WorkName("Component", namespace, "shown-000-c000")}, work); err != nil {
		return 0, err
	}
	if err := simulated.Answer(ctx, h.hubClient, work, healthy); err != nil {
		return 0, err
	}
	for event := range events.ResultChan() {
		if app, ok := event.Object.(*corev1alpha1.Application); ok && meta.IsStatusConditionTrue(app.Status.Conditions, condition.Ready) == healthy {
			updatedAt := time.Now()
			err := <-displayed
			return max(time.Since(updatedAt), 0), err
		}
	}
	return 0, errors.New("the hub does not notice the change")
}

// follow reloads the page on each event, like the page's script, until isDone accepts it.
func (d *dashboardSession) follow(ctx context.Context, isDone func(page string) bool) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, d.address+"/events", nil)
	if err != nil {
		return err
	}
	stream, err := d.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Body.Close() }()
	for lines := bufio.NewScanner(stream.Body); lines.Scan(); {
		if !strings.HasPrefix(lines.Text(), "data:") {
			continue
		}
		if _, page, err := d.get(ctx, "/"); err != nil || isDone(page) {
			return err
		}
	}
	return errors.New("the dashboard ended the stream")
}
