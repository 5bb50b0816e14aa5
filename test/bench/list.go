package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/dashboard"
	"wheelwright.dev/wheelwright/internal/wheel/inventory"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

// measureOverview measures reads, so it stores the statuses that a hub would, instead of waiting for 50,000 ManifestWorks.
func measureOverview(ctx context.Context, config *rest.Config) ([]record, error) {
	ctx, cancel := context.WithCancel(ctx) // stops the dashboard's watches
	defer cancel()
	admin, err := simulated.NewClient(unthrottled(config))
	if err != nil {
		return nil, err
	}
	if err := seedDeployments(ctx, admin); err != nil {
		return nil, err
	}
	var workRequests atomic.Int64
	config = rest.CopyConfig(config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return withoutWorks{next, &workRequests} })
	hubClient, err := live.Connect(config)
	if err != nil {
		return nil, err
	}
	rounds := rounds(21, 2)
	list, floor, err := compareWithLists(ctx, hubClient, rounds, func() error { return listOnce(ctx, hubClient) })
	if err != nil {
		return nil, err
	}
	if workRequests.Load() > 0 {
		return nil, errors.New("wheel list has asked for ManifestWorks")
	}
	viewer, err := dashboard.NewViewer(ctx, hubClient, "")
	if err != nil {
		return nil, err
	}
	pages, err := dashboard.Handler(func(*http.Request) (*dashboard.Viewer, error) { return viewer, nil })
	if err != nil {
		return nil, err
	}
	matrix, matrixFloor, err := compareWithLists(ctx, hubClient, rounds, func() error { return matrixOnce(ctx, pages) })
	const description = "listing the Spaces and Applications"
	return []record{
		measured("list-all", list, "ms").withFloor(floor, description).atMostTimes(2),
		measured("matrix-page", matrix, "ms").withFloor(matrixFloor, description).atMostTimes(2),
	}, err
}

// compareWithLists returns the median times of read and of its floor, in milliseconds. They alternate, after one
// warm-up round.
func compareWithLists(ctx context.Context, hubClient client.Client, rounds int, read func() error) (took, floor float64, err error) {
	var reads, lists []time.Duration
	for range rounds + 1 {
		start := time.Now()
		if err := read(); err != nil {
			return 0, 0, err
		}
		reads, start = append(reads, time.Since(start)), time.Now()
		if err := errors.Join(hubClient.List(ctx, &changev1alpha1.SpaceList{}), hubClient.List(ctx, &corev1alpha1.ApplicationList{})); err != nil {
			return 0, 0, err
		}
		lists = append(lists, time.Since(start))
	}
	return percentile(reads[1:], 50), percentile(lists[1:], 50), nil
}

// listOnce is wheel list -A after it has connected.
func listOnce(ctx context.Context, hubClient client.Client) error {
	rows, _, err := inventory.Rows(ctx, hubClient, inventory.Query{})
	if err != nil {
		return err
	}
	var out strings.Builder
	if err := inventory.PrintRows(&out, rows, inventory.Format{Namespaces: true, Now: time.Now()}); err != nil {
		return err
	}
	return checkVersions("the list", out.String())
}

func matrixOnce(ctx context.Context, pages http.Handler) error {
	page := httptest.NewRecorder()
	pages.ServeHTTP(page, httptest.NewRequestWithContext(ctx, http.MethodGet, "/deployments", nil))
	return checkVersions("the matrix", page.Body.String())
}

func checkVersions(view, text string) error {
	if got, want := strings.Count(text, listedVersion), listedApplications*len(listedStages); got < want {
		return fmt.Errorf("%s shows %d of %d versions:\n%.2000s", view, got, want, text)
	}
	return nil
}

// withoutWorks denies requests for ManifestWorks, as the hub does for a viewer. The dashboard watches them for other pages if it may.
type withoutWorks struct {
	next     http.RoundTripper
	requests *atomic.Int64
}

func (t withoutWorks) RoundTrip(request *http.Request) (*http.Response, error) {
	if !strings.Contains(request.URL.Path, "/manifestworks") {
		return t.next.RoundTrip(request)
	}
	t.requests.Add(1)
	return &http.Response{StatusCode: http.StatusForbidden, Header: http.Header{}, Body: http.NoBody, Request: request}, nil
}
