package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const followInterval = 3 * time.Second

var followers, followRounds = rounds(100, 5), rounds(5, 1)

// followGit measures the idle cost of Spaces that follow one repository. The baseline is the same number of git
// Repositories, which poll independently.
func (b *bench) followGit(ctx context.Context) (results []record, err error) {
	dir, err := os.MkdirTemp("", "wheelwright-git-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	server, err := gitserver.Start(ctx, dir, "", "")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, server.Stop()) }()
	backend, err := url.Parse(server.URL)
	if err != nil {
		return nil, err
	}
	var listings atomic.Int64
	proxy := httputil.NewSingleHostReverseProxy(backend)
	counting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if strings.HasSuffix(request.URL.Path, "/info/refs") {
			listings.Add(1)
		}
		proxy.ServeHTTP(w, request)
	}))
	defer counting.Close()
	// idle creates followers, counts once they are ready, and deletes them.
	idle := func(list client.ObjectList, object func(name string) client.Object) (float64, requests, error) {
		if err := b.createFollowers(ctx, list, object); err != nil {
			return 0, nil, err
		}
		perInterval, writes, err := b.countIdle(ctx, &listings)
		return perInterval, writes, errors.Join(err, b.hubClient.DeleteAllOf(ctx, object(""), client.InNamespace(namespace), client.HasLabels{followerLabel}))
	}
	if err := b.prepareFollowed(ctx, server); err != nil {
		return nil, err
	}
	repo, poll := counting.URL+"/followed.git", &metav1.Duration{Duration: followInterval}
	shared, writes, err := idle(&changev1alpha1.SpaceList{}, func(name string) client.Object {
		return &changev1alpha1.Space{Spec: changev1alpha1.SpaceSpec{
			Package: changev1alpha1.SpacePackage{Repository: "followed", Name: name}, Git: &changev1alpha1.GitSource{Repo: repo, Directory: name, Poll: poll},
		}}
	})
	if err != nil {
		return nil, err
	}
	unshared, _, err := idle(&packagev1alpha1.RepositoryList{}, func(string) client.Object {
		return &packagev1alpha1.Repository{Spec: packagev1alpha1.RepositorySpec{Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: repo, Poll: poll}}}
	})
	return []record{
		measured("follow-100-ref-requests", shared, "per interval").withBaseline(unshared, "100 Repositories of type git").atMost(1),
		measured("follow-100-idle-writes", writes.sum(), "writes").withNote(writes.String()).atMost(0),
	}, err
}

const followerLabel = "follower"

func followerName(n int) string { return fmt.Sprintf("follower-%d", n) }

// prepareFollowed commits a directory for each follower, and creates the Repository of their packages.
func (b *bench) prepareFollowed(ctx context.Context, server *gitserver.Server) error {
	files := map[string]string{}
	for n := range followers {
		files[followerName(n)+"/settings.yaml"] = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + followerName(n) + "}\n"
	}
	if _, err := server.Create(ctx, "followed"); err != nil {
		return err
	}
	if _, err := server.Commit(ctx, "followed", "Add the directories", files); err != nil {
		return err
	}
	return b.hubClient.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "followed"}})
}

// createFollowers creates Spaces or Repositories, and waits until all have read the repository.
func (b *bench) createFollowers(ctx context.Context, list client.ObjectList, object func(name string) client.Object) error {
	for n := range followers {
		follower := object(followerName(n))
		follower.SetNamespace(namespace)
		follower.SetName(followerName(n))
		follower.SetLabels(map[string]string{followerLabel: "true"})
		if err := b.hubClient.Create(ctx, follower); err != nil {
			return err
		}
	}
	ready := map[string]bool{}
	return awaitAll(ctx, b.hubClient, list, namespace, func(event watch.Event) bool {
		switch follower := event.Object.(type) {
		case *changev1alpha1.Space:
			if meta.IsStatusConditionTrue(follower.Status.Conditions, condition.SourceReady) && meta.IsStatusConditionTrue(follower.Status.Conditions, condition.Ready) {
				ready[follower.Name] = true
			}
		case *packagev1alpha1.Repository:
			if follower.Labels[followerLabel] != "" && meta.IsStatusConditionTrue(follower.Status.Conditions, condition.Ready) {
				ready[follower.Name] = true
			}
		}
		return len(ready) == followers
	})
}

// countIdle returns the requests for references per interval, and all writes to the hub's API, over a few intervals.
func (b *bench) countIdle(ctx context.Context, listings *atomic.Int64) (float64, requests, error) {
	time.Sleep(2 * followInterval) // let the startup Events pass
	before, err := served(ctx, b.fleet.Hub().Config, isWrite)
	if err != nil {
		return 0, nil, err
	}
	listings.Store(0)
	time.Sleep(time.Duration(followRounds) * followInterval)
	perInterval := float64(listings.Load()) / float64(followRounds)
	after, err := served(ctx, b.fleet.Hub().Config, isWrite)
	return perInterval, after.since(before), err
}
